// Package frame is the protocol between a program that runs a World and one that shows it: commands
// in one direction, events in the other. The page uses it with the engine in the Web Worker. In a live
// room, the relay uses it with every tab, and also has the tabs run its nodes. A frame is one encoded message.
//
// A plugin is an engine that a user has written (package plugin). A phrase is a text that can be translated
// (package phrase).
//
// # Where to look
//
//	frame.go     the frames of a run in a worker
//	action.go    the frame for an action
//	job.go       the frames of long tests
//	room.go      the frames of live rooms
//	tab.go       the frames with which a tab connects and runs nodes; close codes
//	effects.go   the encoding of an engine's effects
//	question.go  the questions that a room asks
//	rights.go    which actions a member may do
//	shortcode.go the short code of a room
//	codec.go     the encoding; bounds.go has what Decode checks
//
// # Encoding
//
//	byte 0     Version
//	byte 1     type: its position in the list in codec.go
//	bytes 2-5  request number, little-endian: chosen for each command and repeated in its
//	           answer, with Partial set in all but the last frame; 0 in frames that answer nothing
//	rest       the fields of the type, as wire.Coder.Value encodes them
//
// So a new field needs no encoding code. It does need a new Version, because a page that was loaded yesterday may
// talk to the relay of today. Decode does not know the run: the receiver has to check, for example, that
// the node of an action exists.
//
// # Page and worker
//
// The worker begins with one Ready. The answers to commands are:
//
//	Open              Opened, Events (the first ones), Head
//	OpenLink          Linked, then as for Open
//	Advance           any number of Events, then one Head
//	ActLine           Acted, Events, Head
//	Inspect           Detail
//	GetLink           Link
//	CheckScript       ScriptChecked
//	CheckLogs         LogsChecked
//	GetLibrary        Library
//	Generate, Solve   Solved
//	Verify            Verdict
//	CheckResponses    ResponsesChecked
//	GetCutoff         Cutoff
//	Job               Progress
//	LoadFile          LoadFile
//	GetRun            Link
//
// Each command can also be answered by Refused, with the reason. Failed can come at
// any time and is the last frame of a worker.
//
// OpenLink opens a link or the text of a recording. The worker then runs the recording a second
// time, in pieces, to compare it with the digests in the link: send Verify again as long as the
// Verdict is Checking.
//
// # Live rooms
//
// Join enters a live room, whose World runs at the relay. The answers are ConnStatus whenever the
// connection changes, Wanted if the room needs another engine, or Joined and Room and then the
// frames of Open. After that, the relay sends Events and Head as time goes on, Room after each
// change of the room, and Did for each action, before the events that follow from it. A room has no
// Advance and no Verify. An ActLine happens when it arrives, whatever its At, and is
// answered by Acted or Refused. Conduct and Load are answered by Room or Refused. After Load, the
// frames of Open begin again. The relay sends Questions after each change of them. Choose is answered by
// Questions or Refused. ClosedQuestions carries the results of the class.
//
// On the WebSocket, a tab (package tab) begins with Hello. The relay answers with Joined, Room and the part of the trace
// that the tab lacks; or with Wanted; or it closes the socket with one of the Close codes. Opened precedes the trace if
// the tab has none of it (TextCount is 0), or if its counts do not fit this room. The only text messages are Ping, which
// a tab sends at the interval that Joined gives, and Pong. They have no version and do not depend on the room, so a
// proxy can answer them while the relay sleeps.
//
// # Nodes in tabs
//
// The relay sends a tab one input for one node, and the tab answers with the effects of the step:
//
//	World.NextWork -> Work -> tab: Engine.Step -> Done -> World.Complete -> events to everybody
//
// The relay takes the same step with a copy of the engine. If the effects differ, it uses its own and takes the node
// from the tab, so a tab cannot change the run. The World applies effects in the order in which it created the work, so
// the recording of a room has the same digest when it is replayed in a single tab. A tab stores nothing: the disks
// belong to the World, and the Work that starts a node carries its disk.
//
// A tab that reconnects reports the Place of each of its nodes. If its Instance is unchanged, it still has their
// engines: the relay resends the unanswered Work, and the tab repeats its last Done instead of taking the step twice.
package frame

import (
	"parley/consensus"
	"parley/consensus/check/linearizability"
	"parley/consensus/lab/initial/logtable"
	"parley/consensus/lab/practice/problem"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/tracestream"
)

// Version is the version of the protocol. Decode refuses all others.
const Version = 81

// Partial is a bit of the request number. It is set in each frame of an answer that more frames follow. The first frame
// without it ends the answer, whatever its type, and whether it comes from a worker or from a room.
const Partial uint32 = 1 << 31

// Bounds of a frame.
const (
	// SizeMax is the largest size of a frame in bytes.
	SizeMax = tracestream.SizeMax
	// TextMax is the largest size of the text of an action in bytes.
	TextMax = 16 << 10
	// RecordingMax is the largest size of a recording as text in bytes, and of a link.
	RecordingMax = 2 << 20
)

// Frame is one of the types that codec.go lists. Hello, Work and Done are passed as pointers, all others as values.
type Frame = any

// Commands.
type (
	// Open starts the run that Script describes (package scenario's text form).
	Open struct{ Script string }
	// Advance runs the World up to the virtual time Until, but for at most EventLimit events.
	Advance struct {
		Until      consensus.Time
		EventLimit uint32
	}
	// Inspect asks for all fields of a node or of a message in flight (one of them is set), after
	// the first AfterEvents events.
	Inspect struct {
		AfterEvents uint32
		Node        consensus.NodeID
		MessageID   uint32
	}
	// OpenLink starts the run of a link, or of the text of a recording.
	OpenLink struct{ Link string }
	// Verify continues the comparison of the opened run with the digests in its link, for about
	// EventLimit events.
	Verify struct{ EventLimit uint32 }
	// GetCutoff asks why the run has reached a limit before End. Send it again until the answer is final.
	GetCutoff struct{ End consensus.Time }
	// GetLink asks for a link to the run up to a moment, with this title and these markers.
	GetLink struct {
		Until   consensus.Time
		Title   string
		Markers []scenario.Marker
	}
	// CheckResponses asks whether a single machine could have given the answers that clients got. ClientEvents has the
	// events since the last CheckResponses. If FromStart is set, it has those from the beginning of the run.
	CheckResponses struct {
		Algorithm    string
		Machine      string
		FromStart    bool
		ClientEvents linearizability.EventList
	}
	// CheckScript asks whether OpenLink would accept a link, a script or a recording. The open run stays open.
	CheckScript struct {
		Text         string
		ListsSkipped bool // the text was typed: also look for typos, and run it to fill in ScriptChecked.Warnings
	}
	// CheckLogs asks what could happen in a cluster that starts from the given logs. The open run stays open.
	CheckLogs struct {
		Setup       string         // a script, whose size and disks are replaced
		Rows        []logtable.Row // by node; if empty, the logs of the open run after AfterEvents events
		AfterEvents uint32
	}
	// GetLibrary asks for the scenarios that come with Parley.
	GetLibrary struct{}
	// Generate asks for a new practice problem.
	Generate struct {
		Case  problem.Case
		Seed  uint64
		Index uint8 // below Case.Size(); the two problems of a pair have the same Seed
	}
	// Solve asks for the solution of a problem, given in the form of [problem.Problem.String].
	Solve struct{ Problem string }
)

// Answers that other packages declare.
type (
	Opened      = tracestream.Opened
	Events      = tracestream.Events
	Head        = tracestream.Head
	LogsChecked = logtable.Analysis
)

// Other answers.
type (
	// Solved is a practice problem with its solution.
	Solved struct {
		Problem  problem.Problem
		Solution problem.Solution
	}
	// Ready reports that the worker has started. Build names its algorithms with their epochs, the default first:
	// "parley raft/1 synod/1". Machines are its state machines.
	Ready struct {
		Build              string
		ByzantineAlgorithm string
		DiskAlgorithms     []string // those that accept initial disks
		RegisterAlgorithms []string // those with spec.StoreRegisters
		Machines           []consensus.MachineInfo
	}
	// Acted reports that an action is now part of the recording. Line is the action as a line of a script.
	// Forked is set if later events or actions were dropped.
	Acted struct {
		Line   string
		Forked bool
	}
	// Refused explains why a command was not carried out, in a sentence.
	Refused struct {
		Why string
		// Script is set if an Open or OpenLink failed only because the file of a plugin is missing. For a
		// recording, Until is then its end.
		Script string
		Until  consensus.Time
	}
	// LoadFile asks the worker to compile the file of a plugin, which it got from the page. The worker
	// answers with a LoadFile too.
	LoadFile struct{ Digest uint64 }
	// Detail answers Inspect.
	Detail struct {
		AfterEvents uint32
		Node        consensus.NodeID
		MessageID   uint32
		Fields      []consensus.Field
	}
	// Failed reports that the worker has ended because of a bug. The page writes the details to the browser's console.
	Failed struct{ Why, Stack string }
	// Wanted names the engine that a room needs, if the tab does not have it.
	Wanted struct {
		Engine                  string
		EngineEpoch, WorldEpoch uint32
	}
	// Linked describes the link whose run is opened next.
	Linked struct {
		IsRecording bool           // it is a recording, which Verify can check; otherwise a scenario
		OtherEpoch  bool           // this program does not have the epochs of the recording, so the run may differ
		End         consensus.Time // end of the recording, or how long to watch the scenario
		RunEnd      consensus.Time // where the command line ends a script, which is after End if it has no "for"; otherwise 0
		At          consensus.Time // the moment to show first
		HasAt       bool
		Until       consensus.Time // where to stop; 0: not given
		View        []string       // the parts of the page to show; empty: not given
		Warning     string         // a phrase about a moment that is ignored, or ""
	}
	// Verdict answers Verify. It reports whether the run is still the same as when it was recorded.
	Verdict struct {
		State      VerdictState
		Action     uint32         // if Differs: the first action with another digest, from 1; 0: after the last action
		At         consensus.Time // if Differs: the time of that action; otherwise the time compared so far
		SameUntil  consensus.Time // up to this time, the run is the same
		EventCount uint32         // number of events in the comparison
	}
	// Cutoff answers GetCutoff.
	Cutoff struct {
		Phrase  string // where the run ends, and why; "" if no limit has ended it early
		IsFinal bool   // otherwise a later phrase may name a pace with which the script fits
	}
	// ResponsesChecked answers CheckResponses with the verdict on the whole run so far.
	ResponsesChecked linearizability.Verdict
	// Link is a recording, as the code of a link and as text. Unless FitsInLink is set, the page offers the text
	// as a file. Code is empty if it is too long even to be stored behind a short link.
	Link struct {
		Code       string
		FitsInLink bool
		Text       string
	}
	// ScriptChecked answers CheckScript.
	ScriptChecked struct {
		Canonical string   // the script as in Opened
		Readable  string   // the same with log lines in place of bytes
		Why       string   // a phrase, set if the text cannot be run
		Line      uint32   // the line that Why is about, from 1; 0: none
		Warnings  []string // a phrase for each of the first actions that cannot happen
	}
	// Library lists the scenarios. The address of a scenario is #s=Name.
	Library struct{ Entries []LibraryEntry }
)

// LibraryEntry is a scenario that comes with Parley.
type LibraryEntry struct{ Name, Engine, Machine, Title, Summary string }

// VerdictState is the result of running a recording again.
type VerdictState uint8

// The results.
const (
	Checking VerdictState = iota // the same so far
	Equal                        // the same, event by event
	Differs                      // the runs differ from some moment on
	Stopped                      // the recording has more events than this program runs
)

// The states of a Head.
const Running, Idle, Full, TooLarge = tracestream.Running, tracestream.Idle, tracestream.Full, tracestream.TooLarge
