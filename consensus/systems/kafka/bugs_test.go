package kafka_test

import (
	"slices"
	"strings"
	"testing"

	"parley/consensus/catalog"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/content/scenarios"
)

// Each run loses an acknowledged record. Switching on just that one rule saves it, and breaks nothing else.
func TestHistoricalBugs(t *testing.T) {
	for _, rule := range []string{"kafka.truncate-by-epoch", "kafka.eligible-replicas", "kafka.restart-leaves-isr"} {
		text, err := scenarios.Files.ReadFile(strings.Replace(rule, ".", "-without-", 1) + ".txt")
		if err != nil {
			t.Fatal(err)
		}
		s, err := scenario.ParseFor(string(text), catalog.Known())
		if err != nil {
			t.Fatal(err)
		}
		if got := outcomes(t, s); !strings.HasPrefix(got, "0, ") || !strings.HasSuffix(got, "kafka.durability, no record at offset 0") {
			t.Errorf("without %s: %s", rule, got)
		}
		s.Setup.RulesOff = slices.DeleteFunc(s.Setup.RulesOff, func(id string) bool { return id == rule })
		if got := outcomes(t, s); got != "0, 0: book" {
			t.Errorf("with %s: %s", rule, got)
		}
	}
}

// outcomes lists the responses and the violated invariants of a run, in order.
func outcomes(t *testing.T, s scenario.Script) string {
	w, events := playScript(t, s)
	var list []string
	for i := range events {
		switch e := &events[i]; e.Kind {
		case trace.Response:
			list = append(list, w.Text(e.TextID()))
		case trace.Violation:
			list = append(list, w.Protocol().Invariants[e.Invariant()].ID)
		}
	}
	return strings.Join(list, ", ")
}
