// Package suite has the tasks and results of package judge. Their texts are encoded by package phrase.
package suite

import (
	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/spec"
)

type (
	// Examine is one task of the judge.
	Examine struct {
		Script              string // for ShortenRun: the Script of a Bug
		Task                ExamineTask
		TestIndex, RunIndex uint32 // for TryRun; both count from 0
		Effort              uint32 // multiplies the number of runs; at least 1
	}
	// Examined is the result of an Examine.
	Examined struct {
		Tests         []Test // for ListTests
		MissReason    string // why the run did not reach the situation of its test; "": it did
		UnknownReason string // why the run has no verdict; "": it has one
		UnknownScript string // the run, if it has no verdict
		Bug           Bug
	}
)

// ExamineTask is the kind of work that an Examine asks for.
type ExamineTask uint8

// The tasks of the judge.
const (
	ListTests  ExamineTask = iota
	TryRun                 // execute one run of a test
	ShortenRun             // shrink the run of a Bug, and explain it
)

// Test is a group of runs that test an engine in one kind of situation.
type Test struct {
	ID, Name, Description string
	RunCount              uint32
	SkipReason            string // why the test has no runs; "" if it has some
}

// Bug is a run in which an engine does something wrong. The zero value is no bug.
type Bug struct {
	Key    string // equal for bugs that seem to have the same cause
	Kind   string // the ID of an invariant, or of another kind of bug
	Title  string
	Script string
	Size   uint32 // grows with the events and actions of the run; a smaller run is easier to understand

	Summary []SummaryLine // the last line describes the violation
	Output  string        // what the engine printed when it panicked, and where that was
	Advice  string        // the usual cause of such a bug
}

// SummaryLine is a sentence about a moment of a run.
type SummaryLine struct {
	At        consensus.Time
	Text      string
	Important bool // the line shows the mistake or the violation

	// The values for the placeholders in Text, if it describes an invariant; see spec.SentenceValues.
	Node, Peer consensus.NodeID
	Term       consensus.Term
	A, B       uint32
}

// Sentence returns the translated line, with its placeholders filled in.
func (l *SummaryLine) Sentence(translate func(string) string) string {
	values := spec.SentenceValues{Node: l.Node, Peer: l.Peer, Term: l.Term, A: l.A, B: l.B}
	return spec.FillSentence(translate(l.Text), values)
}

// MarkedScript returns the script of the run, with a marker for each important line of the summary. The first marker is
// the moment to show. The error is that of scenario.ParseCanonical.
func (f *Bug) MarkedScript(translate func(string) string) (scenario.Script, error) {
	script, err := scenario.ParseCanonical(f.Script)
	script.Title = translate(f.Title)
	for _, line := range f.Summary {
		marker := scenario.Marker{At: line.At, Caption: line.Sentence(translate)}
		if line.Important && marker.Validate() == nil {
			script.Markers = append(script.Markers, marker)
		}
	}
	return script, err
}
