// Package export writes a run in formats for other programs: pictures and moving pictures (SVG), Mermaid sequence
// diagrams, logs for ShiViz, and journals (JSON). It needs only a trace and no browser, so the page and the commands
// of the server write the same files. It escapes untrusted texts, so that they never become markup.
package export

import (
	"slices"
	"strings"

	"parley/consensus"
	"parley/consensus/journal"
	"parley/consensus/scenario"
	"parley/consensus/trace"
	"parley/web/texts"
	"parley/web/view"
)

// Range is a time range of a run, including both ends.
type Range struct{ From, Until consensus.Time }

// Annotations holds an author's title and captions for a run.
type Annotations struct {
	Title   string
	Markers []scenario.Marker // in the order of time
}

// Journal returns the journal of the run up to a moment. script is the text of the recording. The
// last line has the digest of the journal.
func Journal(run *view.Run, script string, until consensus.Time) []byte {
	eventCount := run.CountEventsUntil(until)
	w := journal.NewWriter(run.Protocol, run.Text)
	b := w.Begin(nil, script)
	var digest trace.Digest
	violations := 0
	for i := range eventCount {
		e := run.Event(i)
		if e.Kind == trace.Violation {
			violations++
		}
		digest = digest.Add(e)
		b = w.Event(b, e)
	}
	return w.End(b, until, violations, digest)
}

// commandsMax is the largest number of commands that are listed after a sentence.
const commandsMax = 3

// describeEvent returns the sentence about an event. If the event appends or commits entries, their commands follow in
// brackets.
func describeEvent(run *view.Run, i int) string {
	commands := commandsOf(run, i)
	if len(commands) == 0 {
		return run.Sentence(i)
	}
	return texts.Get("list.aside", "before", run.Sentence(i), "aside", strings.Join(commands, ", "))
}

// commandsOf returns the last commandsMax commands that event i appends or commits. If there are more, the list begins
// with "…". It reads the trace backwards, because the events of the entries come right before event i.
func commandsOf(run *view.Run, i int) []string {
	var commands []string
	described := run.Event(i)
	for k := i; k >= 0 && len(commands) <= commandsMax; k-- {
		e := run.Event(k)
		client, seq, ok := requestOf(run, k)
		isSameStep := e.Node == described.Node && e.T == described.T
		if !isSameStep || (!ok && k != i) {
			break
		}
		if command := run.Command(client, seq); ok && client != consensus.None && command != "" {
			commands = append(commands, command)
		}
	}
	if len(commands) > commandsMax {
		commands[commandsMax] = "…"
	}
	slices.Reverse(commands)
	return commands
}

// requestOf returns the client and the number of the request that event i appends or commits. ok is false for other
// events.
func requestOf(run *view.Run, i int) (client consensus.NodeID, seq uint32, ok bool) {
	switch e := run.Event(i); e.Kind {
	case trace.Entry:
		return e.Peer, e.B, true
	case trace.Commit, trace.Chosen:
		if n := run.State(i + 1).Node(e.Node); n != nil {
			c := n.At(consensus.Index(e.A))
			return c.Client, c.Seq, true
		}
	}
	return 0, 0, false
}

// oneLine replaces line breaks and other control characters with spaces.
func oneLine(text string) string {
	return strings.Map(func(c rune) rune {
		const asciiDelete = 0x7f
		if c < ' ' || c == asciiDelete {
			return ' '
		}
		return c
	}, text)
}

// String returns the range as "12.3 ms – 1.2 s".
func (r Range) String() string { return view.FormatTime(r.From) + " – " + view.FormatTime(r.Until) }

// eventRange returns the events of a time range, as a half-open range of their numbers.
func (r Range) eventRange(run *view.Run) (first, end int) {
	return run.CountEventsUntil(r.From - 1), run.CountEventsUntil(r.Until)
}
