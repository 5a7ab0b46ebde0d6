package scripttest

import (
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim"
	"parley/consensus/sim/replay"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
)

// LinkWithCopies returns a link of 7 KB, without "#", to a run in which a large message is copied 9,400 times.
func LinkWithCopies(t testing.TB) string {
	t.Helper()
	script := scenario.Script{Setup: scenario.Defaults(), Duration: 10 * consensus.Second}
	script.Setup.Clients, script.Setup.Nodes = consensus.ClientsMax, 2
	c, err := catalog.Config(script.Setup)
	if err != nil {
		t.Fatal(err)
	}
	h, err := sim.NewHistory(c, nil)
	if err != nil {
		t.Fatal(err)
	}

	act := func(a scenario.Action) {
		a.At = h.Head().Now()
		if err := h.Insert(a); err != nil {
			t.Fatal(err)
		}
	}
	wait := func(span consensus.Duration) { h.RunUntil(h.Head().Now()+span, 0) }

	wait(consensus.Second)
	text := "set x " + strings.Repeat("y", 900)
	for range 10 { // the requests wait at the clients, and then in the log of the leader
		for i := range consensus.ClientsMax {
			act(scenario.Action{Kind: scenario.Request, Node: consensus.Client(i + 1), Text: text})
		}
	}

	largest := trace.Event{}
	for largest.MessageSize() < 20_000 && h.Head().Now() < 5*consensus.Second {
		wait(consensus.Millisecond)
		_, events := h.Head().Drain()
		for _, e := range events {
			if e.Kind == trace.Send && e.MessageSize() > largest.MessageSize() {
				largest = e
			}
		}
	}

	now := h.Head().Now()
	script.Actions = slices.Clone(h.Actions())
	for range 9400 {
		script.Actions = append(script.Actions, scenario.Action{At: now, Kind: scenario.Copy, Message: largest.ID})
	}

	rec := replay.Recording{Epochs: c.Epochs(), Script: script, End: script.Duration, KnownDigits: 1}
	rec.Checks = make([]trace.Digest, len(script.Actions))
	code, err := rec.Link()
	if err != nil {
		t.Fatal(err)
	}
	return code
}
