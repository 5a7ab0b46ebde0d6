// Package journal writes and reads a run as lines of JSON, for other programs. `parley run -format
// json` prints a journal, the page exports one, and `parley link` reads one.
//
// A journal is UTF-8 text with one JSON object on each line: the first line begins it, the last one
// ends it, and each line between them is one event:
//
//	{"kind":"begin","version":1,"engine":"raft","epoch":1,"script":"nodes 3\n…"}
//	{"kind":"boot","event":0,"time":0,"node":"N1","disk":"new","bytes":0}
//	…
//	{"kind":"end","time":450000000,"events":1024,"violations":0,"digest":"0123456789abcdef"}
//
// In the first line, version is the version of this format, engine is the name of the
// algorithm, epoch its spec.Protocol.Epoch, and script is what was run (see scenario.Script). If the
// algorithm has ballots instead of terms, the line also has the field ballots: a ballot is round*ballots + the number
// of the proposer. In the last line, time is the end of the run, events the number of events,
// violations the number of violations among them, and digest their trace.Digest. A journal without a
// last line is not complete.
//
// In an event, kind is its name (see package trace), event its number from 0, time the virtual time
// in nanoseconds, and node the node or client where it happened. [Kinds] lists the other fields. Times and
// numbers are integers. Nodes and clients are strings ("N1", "C1"), sets of nodes are lists of
// them. Fields without a value are left out.
//
// These names do not change. A later version may add fields, which readers must ignore. New kinds
// need a new version.
//
// A journal contains everything that a trace contains. So the reader gets equal events and can
// check the digest.
//
// journal.go has the types, kinds.go the table of fields for both directions, field.go the forms of fields,
// names.go the names of numbers, write.go and read.go the writer and the reader.
package journal

import (
	"errors"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/internal/phrase"
)

// Version is the version that is written, and the latest that can be read.
const Version = 1

// Bounds of a journal that is read.
const (
	// LineMax is the largest size of a line in bytes. The first line may be longer, because it has
	// the script.
	LineMax = 256 << 10
	// EventsMax is the largest number of events, which is that of a run.
	EventsMax = 4_000_000
	// lastStepEventsMax is how many more are read, because a run finishes the step that reaches its limit.
	lastStepEventsMax = 1 << 16
	// TextBytesMax is the largest size of all different texts together. A run ends when it holds half as much (sim.HeldMax),
	// and its last step cannot add as much again.
	TextBytesMax = 128 << 20
	// bytesPerEventMax is what the lines of a journal may take on average, besides the first occurrence of each text. Only a
	// command occurs again, and the other fields and a sentence need less than it.
	bytesPerEventMax = 2 * escapedMax * consensus.CommandMax
	// blankBytesPerEventMax leaves room for a program that doubles the ends of lines. Parley writes no blank line.
	blankBytesPerEventMax = 16
	// escapedMax is the largest number of bytes that JSON needs for one.
	escapedMax = 6
)

// Begin is the first line.
type Begin struct {
	Kind    string `json:"kind"`
	Version int    `json:"version"`
	Engine  string `json:"engine"`
	Epoch   uint32 `json:"epoch"`
	Ballots uint32 `json:"ballots,omitempty"`
	Script  string `json:"script"`
	Cutoff  string `json:"cutoff,omitempty"` // where and why the run ends before its script, if it does
}

// End is the last line.
type End struct {
	Kind       string         `json:"kind"`
	Time       consensus.Time `json:"time"`
	Events     int            `json:"events"`
	Violations int            `json:"violations"`
	Anomalies  []AnomalyCount `json:"anomalies,omitempty"` // in the order of their first appearance
	Missing    int            `json:"missing,omitempty"`   // confirmed writes that end with this trace.Fate
	Uncertain  int            `json:"uncertain,omitempty"` // likewise
	Lost       int            `json:"lost,omitempty"`      // likewise
	Unknown    string         `json:"unknown,omitempty"`   // why the check of linearizability has no verdict
	Checked    string         `json:"checked,omitempty"`   // the checks that ran in its place, if any
	Recovery   string         `json:"recovery,omitempty"`  // the recovery.Outcome of a probe, unless the cluster worked
	Reason     string         `json:"reason,omitempty"`    // what explains Recovery
	Digest     string         `json:"digest"`              // 16 hexadecimal digits
}

// AnomalyCount counts the responses of one kind that are not linearizable. Allowed ones are counted separately.
type AnomalyCount struct {
	Kind    string `json:"kind"` // the name of a spec.AnomalyKind
	Allowed bool   `json:"allowed"`
	Count   int    `json:"count"`
	First   uint32 `json:"first"` // the index of the first such event
}

// Journal is a journal that was read.
type Journal struct {
	Begin
	Protocol *spec.Protocol
	Setup    scenario.Setup // of the script
	Log      trace.Log
	Digest   trace.Digest // of the events that were read
	End      *End         // nil if the journal has no last line
}

// Error describes what is wrong in a journal. Line counts from 1, and is 0 if the error belongs to no line.
type Error struct {
	Line int
	Why  string
}

// Error returns "line 7: what is wrong".
func (e *Error) Error() string { return phrase.English(e.Phrase()) }

// Phrase returns the message for a translation.
func (e *Error) Phrase() string {
	if e.Line == 0 {
		return e.Why
	}
	return phrase.Format("line {1}: {2}", e.Line, e.Why)
}

// ErrDigest is the error of Check for events that were changed.
var ErrDigest = errors.New("the events do not match the digest in the last line: the journal was modified, or written by another version of Parley")

// Check returns an error for users if the journal is incomplete or was changed.
func (j *Journal) Check() error {
	switch {
	case j.End == nil:
		return phrase.Errorf("the journal is incomplete: it ends after {1} events", j.Log.Len())
	case j.End.Events != j.Log.Len():
		return phrase.Errorf("the last line says {1} events, but the journal has {2}", j.End.Events, j.Log.Len())
	case j.End.Digest != j.Digest.String():
		return ErrDigest
	}
	return nil
}
