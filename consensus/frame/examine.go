package frame

import (
	"parley/consensus"
	"parley/consensus/scenario"
)

// The frames of package judge. Their texts are phrases.
type (
	// Examine is one task of the judge.
	Examine struct {
		Engine     string // a script with the engine, its options and the rules that are off
		Script     string // for ShortenRun: the Script of a Fault
		Task       ExamineTask
		Trial, Run uint32 // for TryRun: the indexes of the trial and of its run, from 0
		Effort     uint32 // multiplies the number of runs; at least 1
	}
	// Examined answers Examine.
	Examined struct {
		Trials []Trial // for ListTrials
		Missed string  // why the run did not reach the situation of its trial; "": it did
		Fault  Fault
	}
)

// ExamineTask says what an Examine asks for.
type ExamineTask uint8

// The tasks of the judge.
const (
	ListTrials ExamineTask = iota
	TryRun
	ShortenRun
)

// Trial is a group of runs that ask one question about an engine.
type Trial struct {
	ID, Name, Description string
	Runs                  uint32
	Skipped               string // why it has no runs
}

// Fault is a run in which an engine does something wrong. The zero value is no fault.
type Fault struct {
	Key    string // equal for faults that seem to have the same cause
	Broke  string // the ID of an invariant, or of another kind of fault
	Title  string
	Script string
	Size   uint32 // grows with the events and actions of the run; a smaller run is easier to understand

	// The following fields are set only after ShortenRun.
	Story  []StoryLine // the last line says what broke
	Output string      // what the engine printed when it panicked, and where that was
	Advice string      // the usual cause of such a fault
}

// Unexplained is the Key of a broken promise whose cause was not seen.
const Unexplained = "unexplained"

// StoryLine is a sentence about a moment of a run.
type StoryLine struct {
	At      consensus.Time
	Text    string
	Matters bool // it shows the mistake, or what broke

	// The values for the sentence of an invariant.
	Node, Peer consensus.NodeID
	Term       consensus.Term
	A, B       uint32
}

// Sentence returns the line for people. say translates a phrase.
func (l *StoryLine) Sentence(say func(string) string) string {
	return consensus.FillSentence(say(l.Text), consensus.SentenceValues{Node: l.Node, Peer: l.Peer, Term: l.Term, A: l.A, B: l.B})
}

// Marked returns the script of the run, with a marker for each line of the story that matters. The first marker is the
// moment to show. say translates a phrase. The error is that of scenario.Parse.
func (f *Fault) Marked(say func(string) string) (scenario.Script, error) {
	script, err := scenario.Parse(f.Script)
	script.Title = say(f.Title)
	for _, line := range f.Story {
		m := scenario.Marker{At: line.At, Caption: line.Sentence(say)}
		if line.Matters && m.Validate() == nil {
			script.Markers = append(script.Markers, m)
		}
	}
	return script, err
}
