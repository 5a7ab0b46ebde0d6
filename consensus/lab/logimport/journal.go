package logimport

import (
	"bytes"
	"io"
	"regexp"
	"slices"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/check/linearizability"
	"parley/consensus/lab/verdict"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/sim/trace/journal"
	"parley/consensus/sim/tracestream"
	"parley/internal/phrase"
)

// journalBytesMax bounds a journal, because the whole file is read into memory.
const journalBytesMax = 64 << 20

var journalFirstLine = regexp.MustCompile(`^\s*\{[^\n]*"kind"\s*:\s*"begin"`)

func isJournal(head []byte) bool { return journalFirstLine.Match(head) }

// readJournal is Read for a journal. If the journal is incomplete or was changed, it marks the source as imported and
// checks the invariants itself.
func readJournal(r io.Reader, show func(any)) (source tracestream.Source, err error) {
	text, err := readJournalText(r)
	if err != nil {
		return source, err
	}
	parsed, err := journal.Read(text, func(engine string) *consensus.Protocol {
		a, _ := catalog.Algorithm(engine) // journal.Read reports an engine that is missing
		return a.Protocol
	})
	if err != nil {
		return source, err
	}
	if show != nil && parsed.Setup.Nodes > scenario.ShownNodesMax {
		return source, phrase.Errorf("the page shows at most {1} nodes, and this journal has {2}",
			scenario.ShownNodesMax, parsed.Setup.Nodes)
	}
	config, err := catalog.ConfigWithoutFile(parsed.Setup)
	if err != nil {
		return source, err
	}
	script, _ := scenario.Parse(parsed.Script) // journal.Read has parsed it too
	source = tracestream.Source{Format: "journal", Title: script.Title, HasRoles: true, Done: true, PercentRead: 100}
	events := parsed.Log.Events(0, parsed.Log.Len())
	if parsed.Check() != nil {
		source.Imported = true
		source.Missing = []string{
			phrase.Format("The journal's digest is missing or does not match its events, so it was written or edited outside Parley."),
		}
		events = recomputeViolations(events, parsed.Setup.Nodes, config.Watch, parsed.Log.Texts())
	}
	if len(events) > 0 {
		source.Length = events[len(events)-1].T
	}
	if parsed.End != nil {
		source.Length = min(max(source.Length, parsed.End.Time), scenario.RunMax)
	}
	source.Until = source.Length
	source.Checks = journalVerdicts(parsed.Protocol, events, &config, parsed.Log.Texts())
	if show != nil {
		show(tracestream.Opened{
			Protocol: *parsed.Protocol, Machine: *config.Machine.Info, Script: parsed.Script, Setup: script.Setup,
			Title: script.Title, Duration: script.Duration, Markers: script.Markers,
		})
		show(source)
		new(frameSender).sendEvents(show, events, parsed.Log.Texts())
		show(tracestream.Head{Time: source.Length, EventCount: uint32(len(events)), Digest: uint64(parsed.Digest), State: tracestream.Idle})
	}
	return source, nil
}

func readJournalText(r io.Reader) ([]byte, error) {
	var text bytes.Buffer
	if _, err := text.ReadFrom(io.LimitReader(r, journalBytesMax+1)); err != nil {
		return nil, err
	}
	if text.Len() > journalBytesMax {
		return nil, phrase.Errorf("a journal is limited to {1} MiB", journalBytesMax>>20)
	}
	return text.Bytes(), nil
}

// recomputeViolations replaces the reports in a journal with those that the checks find. If the journal has no Boot
// event, it adds one for each node at the beginning.
func recomputeViolations(events []trace.Event, nodeCount int, checks trace.Watcher, texts []string) (checked []trace.Event) {
	if !slices.ContainsFunc(events, func(e trace.Event) bool { return e.Kind == trace.Boot }) {
		for _, id := range consensus.FirstNodes(nodeCount).Members() {
			checked = append(checked, trace.Event{Kind: trace.Boot, Node: id})
		}
	}
	events = slices.DeleteFunc(slices.Clone(events), func(e trace.Event) bool { return e.Kind.IsReport() })
	watcher, watchesSteps := checks.(trace.StepWatcher)
	for i, e := range events {
		add := func(report trace.Event) {
			report.T = e.T
			checked = append(checked, report)
		}
		if watchesSteps && e.Kind == trace.Invoke {
			watcher.ObserveCommand(e, texts[e.TextID()])
		} else if watchesSteps && e.Kind == trace.Response {
			watcher.ObserveResponse(e, []byte(texts[e.TextID()]))
		}
		checked = append(checked, e)
		checks.Observe(&e, add)
		if watchesSteps && endsStep(events[i:]) {
			watcher.EndStep(e.Node, add)
		}
	}
	return checked
}

// endsStep reports whether the first of the events is the last of a node's step.
func endsStep(events []trace.Event) bool {
	isEffect := func(k trace.Kind) bool {
		return k.IsNote() || k == trace.Send || k == trace.TimerSet || k == trace.TimerCancel
	}
	e := &events[0]
	continues := len(events) > 1 && events[1].Node == e.Node && (isEffect(events[1].Kind) || events[1].Kind == trace.Write)
	return (isEffect(e.Kind) || e.Kind == trace.Deliver) && !continues
}

// journalVerdicts returns the verdict on each invariant. It adds linearizability and durability if the algorithm does not list
// them and they may not hold.
func journalVerdicts(p *consensus.Protocol, events []trace.Event, config *sim.Config, texts []string) []tracestream.Check {
	text := func(id uint32) string { return texts[id] }
	evidence := verdict.Evidence{
		Protocol: p, History: linearizability.CheckTrace(events, p, config.Machine, text, &config.Setup),
		ResponseTime: func(event uint32) consensus.Time { return events[event].T },
	}
	var writes trace.Writes
	for i := range events {
		e := &events[i]
		writes.Observe(e, config.Machine.Info, text)
		if e.Kind == trace.Violation && e.Invariant() < len(p.Invariants) {
			evidence.Violations = append(evidence.Violations, verdict.Violation{Invariant: e.Invariant(), Event: i, At: e.T})
		}
	}
	evidence.Uncertain, evidence.Lost = writes.Count(trace.FateUncertain), writes.Count(trace.FateLost)
	v := verdict.Of(evidence)

	checks := make([]tracestream.Check, len(p.Invariants))
	for i, invariant := range p.Invariants {
		checks[i].Name = invariant.Name
	}
	findOrAdd := func(kind consensus.InvariantKind, name string) *tracestream.Check {
		i := slices.IndexFunc(p.Invariants, func(listed consensus.Invariant) bool { return listed.Kind == kind })
		if i < 0 {
			i, checks = len(checks), append(checks, tracestream.Check{Name: name})
		}
		return &checks[i]
	}
	for _, b := range v.Broken {
		if e := &events[b.Event]; e.Kind == trace.Violation {
			checks[b.Invariant].ViolatedAt, checks[b.Invariant].Violation = b.At, []string{e.Sentence(p)}
		} else {
			c := findOrAdd(consensus.Linearizability, linearizableName)
			c.ViolatedAt, c.Violation = b.At, []string{phrase.Format("No order of the requests explains the response to {1}.", e.Node.String())}
		}
	}
	if v.Responses.Status == verdict.Unknown {
		findOrAdd(consensus.Linearizability, linearizableName).UnknownReason = v.Responses.Why
	}
	switch {
	case v.Writes.Status == verdict.Unknown:
		findOrAdd(consensus.Durability, "Durability").UnknownReason = v.Writes.Why
	case v.Writes.IsViolation && !v.Invariants.IsViolation:
		lost := writes.All[slices.IndexFunc(writes.All, func(w trace.ClientWrite) bool { return w.Fate == trace.FateLost })]
		c := findOrAdd(consensus.Durability, "Durability")
		c.ViolatedAt, c.Violation = lost.Since, []string{phrase.Format("A confirmed write of {1} is lost.", lost.Client.String())}
	}
	return checks
}
