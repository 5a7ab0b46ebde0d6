package verdict

import (
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/check/linearizability"
	"parley/consensus/lab/recovery"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
)

// The invariants of protocol.
const (
	guaranteed = iota
	linearizable
	expected
)

var protocol = &spec.Protocol{Invariants: []spec.Invariant{
	guaranteed:   {Name: "Agreement", Kind: spec.Agreement},
	linearizable: {Name: "Linearizability", Kind: spec.Linearizability},
	expected:     {Name: "Durability", Kind: spec.Durability, NotGuaranteed: true},
}}

func verdictOn(e Evidence) Verdict {
	if e.Protocol == nil {
		e.Protocol = protocol
	}
	e.ResponseTime = func(event uint32) consensus.Time { return 10 * consensus.Time(event) }
	return Of(e)
}

func history(unknownReason string, anomalies ...linearizability.Anomaly) linearizability.Verdict {
	return linearizability.Verdict{Anomalies: anomalies, UnknownReason: unknownReason}
}

func TestOf(t *testing.T) {
	local := linearizability.Anomaly{Kind: spec.StaleRead, IsAllowed: true, IsLocal: true}
	stale := linearizability.Anomaly{Kind: spec.StaleRead, IsAllowed: true}
	invented := linearizability.Anomaly{Kind: spec.InventedValue}
	safe := &spec.Protocol{}
	appends := &spec.Protocol{Invariants: []spec.Invariant{{Kind: spec.AtLeastOnce}}}
	probe := func(o recovery.Outcome) recovery.Verdict { return recovery.Verdict{Outcome: o, Why: "why"} }
	for _, c := range []struct {
		name     string
		evidence Evidence
		checks   string // invariants, responses, writes, recovery
		status   Status
	}{
		{"nothing", Evidence{Probe: probe(recovery.Works)}, "ok ok ok ok", Passed},
		{"no linearizability", Evidence{Protocol: appends}, "ok - ok -", Passed},
		{"an allowed loss", Evidence{Violations: []Violation{{Invariant: expected}}, WorstFate: trace.FateLost}, "allowed ok allowed -", Failed},
		{"a loss after a bug", Evidence{Violations: []Violation{{Invariant: guaranteed}, {Invariant: expected}}, WorstFate: trace.FateLost}, "failed ok failed -", Failed},
		{"a loss without an invariant", Evidence{Protocol: safe, WorstFate: trace.FateLost}, "ok ok failed -", Failed},
		{"an invariant out of range", Evidence{Protocol: safe, Violations: []Violation{{}}}, "failed ok ok -", Failed},
		{"a loss of replaced writes", Evidence{WorstFate: trace.FateConfirmed, Lost: 9}, "ok ok ok -", Passed},
		{"a missing write", Evidence{WorstFate: trace.FateMissing}, "ok ok allowed -", Passed},
		{"an uncertain write", Evidence{WorstFate: trace.FateUncertain}, "ok ok unknown -", Unknown},
		{"a stale local read", Evidence{History: history("", local)}, "ok allowed ok -", Passed},
		{"and unchecked responses", Evidence{History: history("why", local)}, "ok unknown ok -", Unknown},
		{"an allowed stale read", Evidence{History: history("why", stale, local)}, "ok allowed ok -", Failed},
		{"an invented value", Evidence{Protocol: safe, History: history("", invented, stale)}, "ok failed ok -", Failed},
		{"a stall", Evidence{WorstFate: trace.FateUncertain, Probe: probe(recovery.Stalled)}, "ok ok unknown failed", Failed},
		{"an allowed stall", Evidence{Probe: probe(recovery.Allowed)}, "ok ok ok allowed", Passed},
		{"a violation in the copy", Evidence{Probe: recovery.Verdict{Outcome: recovery.Allowed, Violation: "x"}}, "ok ok ok failed", Failed},
		{"a spent probe", Evidence{Probe: probe(recovery.Unknown)}, "ok ok ok unknown", Unknown},
		{"a halted run", Evidence{Probe: probe(recovery.Unknown), IsCutShort: true}, "ok ok ok -", Passed},
	} {
		v := verdictOn(c.evidence)
		var words []string
		for _, check := range v.Checks() {
			word := [...]string{NotRun: "-", Passed: "ok", Unknown: "unknown", Failed: "failed"}[check.Status]
			if check.IsAllowed {
				word = "allowed"
			}
			words = append(words, word)
		}
		if got := strings.Join(words, " "); got != c.checks || v.Status() != c.status {
			t.Errorf("%s: got %q and status %d, want %q and %d", c.name, got, v.Status(), c.checks, c.status)
		}
		if why := v.UnknownReason(); (why != "") != slices.Contains(words, "unknown") {
			t.Errorf("%s: the reason is %q", c.name, why)
		}
	}
}

func TestBrokenIsInTheOrderOfTheTrace(t *testing.T) {
	v := verdictOn(Evidence{
		Violations: []Violation{{expected, 2, 20}, {expected, 3, 30}, {guaranteed, 7, 70}},
		History:    history("", linearizability.Anomaly{ResponseEvent: 9}, linearizability.Anomaly{ResponseEvent: 5}),
	})
	if want := []Violation{{expected, 2, 20}, {linearizable, 5, 50}, {guaranteed, 7, 70}}; !slices.Equal(v.Broken, want) {
		t.Errorf("got %v, want %v", v.Broken, want)
	}
}
