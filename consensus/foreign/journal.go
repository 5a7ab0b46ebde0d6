package foreign

import (
	"bytes"
	"io"
	"regexp"
	"slices"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/journal"
	"parley/consensus/phrase"
	"parley/consensus/registry"
	"parley/consensus/scenario"
	"parley/consensus/trace"
)

// journalMax is the largest size of a journal in bytes. It is read as a whole.
const journalMax = 64 << 20

var journalBegin = regexp.MustCompile(`^\s*\{[^\n]*"kind"\s*:\s*"begin"`)

func isJournal(head []byte) bool { return journalBegin.Match(head) }

// readJournal is Read for a journal. If the digest does not fit the events, the journal is foreign and is judged again.
func readJournal(r io.Reader, show func(frame.Frame)) (source frame.Source, err error) {
	var text bytes.Buffer
	if _, err := text.ReadFrom(io.LimitReader(r, journalMax+1)); err != nil {
		return source, err
	}
	if text.Len() > journalMax {
		return source, phrase.Errorf("a journal has at most {1} MiB", journalMax>>20)
	}
	j, err := journal.Read(text.Bytes(), func(engine string) *consensus.Protocol {
		a, _ := registry.Algorithm(engine) // journal.Read reports an engine that is missing
		return a.Protocol
	})
	if err != nil {
		return source, err
	}
	if show != nil && j.Setup.Nodes > scenario.NodesShown {
		return source, phrase.Errorf("the page shows at most {1} nodes, and this journal has {2}", scenario.NodesShown, j.Setup.Nodes)
	}
	config, err := registry.ConfigWithoutFile(j.Setup)
	if err != nil {
		return source, err
	}
	script, _ := scenario.Parse(j.Script) // journal.Read has parsed it too
	source = frame.Source{Format: "journal", Title: script.Title, HasRoles: true, Done: true, Percent: 100}
	events := j.Log.Events(0, j.Log.Len())
	if j.Check() != nil {
		source.Foreign, source.Missing = true, []string{phrase.Format("The journal has no digest that fits its events. So it was written or changed outside Parley.")}
		events = judgeAgain(events, j.Setup.Nodes, config.Watch)
	}
	if len(events) > 0 {
		source.Length = events[len(events)-1].T
	}
	if j.End != nil {
		source.Length = min(max(source.Length, j.End.Time), scenario.RunMax)
	}
	source.Until, source.Checks = source.Length, checksOf(j.Protocol, events)
	if show != nil {
		show(frame.Opened{
			Protocol: *j.Protocol, Machine: *config.Machine.Info, Script: j.Script, Setup: script.Setup,
			Title: script.Title, For: script.For, Markers: script.Markers,
		})
		show(source)
		new(sender).send(show, events, j.Log.Texts())
		show(frame.Head{Time: source.Length, Events: uint32(len(events)), Digest: uint64(j.Digest), State: frame.Idle})
	}
	return source, nil
}

// judgeAgain returns the events with the violations that the checks find, in place of those that the journal claims. If
// the journal starts no node, all start at the beginning.
func judgeAgain(events []trace.Event, nodes int, checks trace.Watcher) (judged []trace.Event) {
	if !slices.ContainsFunc(events, func(e trace.Event) bool { return e.Kind == trace.Boot }) {
		for _, id := range consensus.FirstNodes(nodes).Members() {
			judged = append(judged, trace.Event{Kind: trace.Boot, Node: id})
		}
	}
	for _, e := range events {
		if e.Kind != trace.Violation {
			judged = append(judged, e)
			checks.Observe(&e, func(v trace.Event) { judged = append(judged, v) })
		}
	}
	return judged
}

// checksOf returns the verdicts for the Violation events of a journal.
func checksOf(p *consensus.Protocol, events []trace.Event) (checks []frame.Check) {
	for i, invariant := range p.Invariants {
		c := frame.Check{Name: invariant.Name}
		first := slices.IndexFunc(events, func(e trace.Event) bool { return e.Kind == trace.Violation && int(e.Sub) == i })
		if first >= 0 {
			c.At, c.Broken = events[first].T, []string{events[first].Sentence(p)}
		}
		if first >= 0 || invariant.Name != linearizability { // Events do not show that answers are linearizable.
			checks = append(checks, c)
		}
	}
	return checks
}
