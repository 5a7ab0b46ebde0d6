package fuzz

import (
	"maps"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/catalog/library"
	"parley/consensus/check/linearizability"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/internal/phrase"
)

// runScript tells which guarantee broke first and when. With a rule off, it ignores what the algorithm never guaranteed.
func TestWhatARunFinds(t *testing.T) {
	const twoLeaders = "nodes 3\njitter 0s\ndisk 0s\nfor 100ms\nat 1ms timeout n1\nat 2ms timeout n2\n"
	known := func(name string, off ...string) scenario.Script {
		x, _ := library.Script(name, catalog.Known())
		x.Setup.RulesOff = append(x.Setup.RulesOff, off...)
		return x
	}
	for name, c := range map[string]struct {
		script scenario.Script
		broke  string
		other  bool
	}{
		"all rules":                {parse(t, twoLeaders), "", false},
		"the promise of the rule":  {parse(t, "off raft.majority-wins\n"+twoLeaders), "raft.election-safety", false},
		"a wrong answer":           {known("raft-without-apply-once"), "raft.linearizability", false},
		"no rule is off":           {known("raft-liar"), "raft.log-matching", false},
		"another promise":          {known("raft-liar", "raft.vote-once"), "raft.log-matching", true},
		"what people expect":       {known("primary-backup-two-primaries"), "primary-backup.one-primary", false},
		"it is not about the rule": {known("primary-backup-two-primaries", "primary-backup.once"), "", false},
	} {
		run, err := runScript(c.script, seekViolations)
		f := run.finding
		if err != nil || (f == nil) != (c.broke == "") || f != nil && (f.Failure != c.broke || f.UnrelatedInvariant != c.other) {
			t.Errorf("%s: %+v, %v", name, f, err)
		} else if f != nil {
			wantFoundAt(t, f)
		}
	}
}

func TestLossesAndLiesAreNoFiredRules(t *testing.T) {
	var run runResult
	for i, kind := range []trace.Kind{trace.Rule, trace.Loss, trace.Send, trace.Rule} {
		run.observeRule(&trace.Event{Kind: kind, Node: 1, Rule: consensus.RuleNumber(i + 1)})
	}
	if got := run.firedPairs.firstTimes; !maps.Equal(got, map[rulePair]consensus.Time{{0, 1}: 0, {1, 4}: 0}) {
		t.Errorf("the pairs are %v", got)
	}
}

// wantFoundAt plays a run that was found, and checks that its guarantee breaks at the event and the time that it tells.
func wantFoundAt(t *testing.T, f *Finding) {
	t.Helper()
	w, err := catalog.Start(f.Script)
	if err != nil {
		t.Fatal(err)
	}
	j := linearizability.NewMonitor(w)
	w.RunUntil(f.Script.Duration, 0)
	_, events := w.Drain()
	for i := range events {
		j.Observe(&events[i], uint32(i))
	}
	e := events[f.EventCount]
	shown := e.Kind == trace.Violation && e.Sub == f.InvariantNumber-1
	j.CheckPending()
	if w.Protocol().InvariantKind(f.Failure) == spec.Linearizability {
		shown = len(j.Violations()) > 0 && int(j.Violations()[0].ResponseEvent) == f.EventCount
	}
	if !shown || e.T != f.At || w.Protocol().Invariants[f.InvariantNumber-1].ID != f.Failure {
		t.Errorf("%s, number %d, is said to break at %d, but event %d is %+v", f.Failure, f.InvariantNumber, f.At, f.EventCount, e)
	}
}

// A node is removed only if the members of that moment can do without it. Otherwise, a write that is lost with the node is
// a finding, which shrinks like any other.
func TestRemovalsSpareAQuorum(t *testing.T) {
	const start = "clients 1\nfor 2s\nat 1ms timeout n1\nat 400ms request c1 via n1: set x 1\n"
	for name, c := range map[string]struct {
		nodes, actions string
		removed        int  // with spareQuorum
		isLost         bool // without it
	}{
		"the only member":     {"1", "at 600ms add n2\nat 1s remove n1\n", 0, true},
		"the last member":     {"2", "at 500ms operator: remove n2\nat 700ms request c1 via n1: set y 1\nat 1s remove n1\n", 0, true},
		"no member":           {"1", "at 600ms add n2\nat 1s remove n2\n", 1, false},
		"a former member":     {"2", "at 500ms operator: remove n2\nat 1s remove n2\n", 1, false},
		"a learner":           {"1", "at 600ms add n2\nat 700ms operator: add-learner n2\nat 1s remove n2\n", 1, false},
		"one of two":          {"2", "at 1s remove n2\n", 0, false},
		"one after the other": {"3", "at 1s remove n1\nat 1s remove n2\nat 1s remove n3\n", 1, true},
		"uncommitted removal": {"3", "at 600ms partition n1\nat 601ms operator: remove n3\nat 700ms remove n2\n", 0, false},
	} {
		script := parse(t, "nodes "+c.nodes+"\n"+start+c.actions)
		spared, err := runScript(script, seekViolations|spareQuorum)
		if text := spared.played.String(); err != nil || spared.finding != nil || spared.unknownReason != "" || strings.Count(text, "s remove n") != c.removed {
			t.Errorf("%s: %+v, %q, %v:\n%s", name, spared.finding, spared.unknownReason, err, text)
		}
		run, err := runScript(script, seekViolations)
		if err != nil || (run.finding != nil) != c.isLost || run.unknownReason != "" {
			t.Errorf("%s, unspared: %+v, %q, %v", name, run.finding, run.unknownReason, err)
		}
		if run.finding == nil {
			continue
		}
		s := NewShrinker(*run.finding)
		for s.Next() {
		}
		if f := s.Best; f.IsStall() || phrase.English(f.Failure) != "a confirmed write is lost" || f.Script.Duration >= consensus.Second {
			t.Errorf("%s: %+v:\n%s", name, f, f.Script.String())
		}
	}
}
