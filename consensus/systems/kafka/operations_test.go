package kafka_test

import (
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/trace"
)

func TestHastyRollingRestartLosesNothing(t *testing.T) {
	s := topicScript(t, "clients 2; pace 20/s; for 4s; at 500ms stop n2; at 900ms restart n2; at 950ms stop n3; "+
		"at 1350ms restart n3; at 1400ms stop n4; at 1800ms restart n4; at 3s pace 0/s; at 3500ms request c1: "+lastWrite)
	refusals := 0
	for s.Setup.Seed = 1; s.Setup.Seed <= 20; s.Setup.Seed++ {
		if a, err := auditRun(t, s); err != nil || len(a.causes) > 0 || a.confirmed < 10 {
			t.Errorf("seed %d: %+v, %v", s.Setup.Seed, a, err)
		}
		w, events := playScript(t, s)
		if slices.ContainsFunc(events, func(e trace.Event) bool {
			return e.Kind == trace.Rule && strings.Contains(trace.Print(&e, w.Protocol(), nil), "NOT_ENOUGH_REPLICAS")
		}) {
			refusals++
		}
	}
	if refusals == 0 {
		t.Error("no write was refused")
	}
}

func TestEveryBrokerGoesDown(t *testing.T) {
	const script = "clients 2; for 3s; at 200ms request c1: produce a; at 500ms DOWN n2; at 500ms DOWN n3; at 500ms DOWN n4; " +
		"at 1200ms restart n2; at 1200ms restart n3; at 1200ms restart n4; at 2s request c2: fetch 0"
	for way, want := range map[string]string{"stop": "0, 0: a", "kill": "0, 0: a", "crash": "0, kafka.no-loss, no record at offset 0"} {
		if got := outcomes(t, topicScript(t, strings.ReplaceAll(script, "DOWN", way))); got != want {
			t.Errorf("%s: got %q, want %q", way, got, want)
		}
	}
}

func TestWhoLeads(t *testing.T) {
	const (
		lag     = "clients 2; for 5s; at 200ms cut n3 > n2; at 200ms cut n4 > n2; at 300ms request c1 via n2: produce a; "
		offline = "for 4s; at 200ms stop n4; at 400ms stop n3; at 600ms stop n2; "
	)
	for _, c := range []struct {
		name, script string
		leader       consensus.NodeID
	}{
		{"a stop hands over at once", "for 250ms; at 200ms stop n2", 3},
		{"a kill waits for the session", "for 500ms; at 200ms kill n2", 2},
		{"laggards leave together, so N4 is eligible", lag + "at 2500ms crash n2; at 2500ms crash n3; at 2500ms heal all", 4},
		{"and so is N3", lag + "at 2500ms crash n2; at 2500ms crash n4; at 2500ms heal all", 3},
		{"a stopped replica stays eligible", offline + "at 2s restart n3", 3},
		{"but not the first to stop", offline + "at 2s restart n4", consensus.None},
		{"a clean shutdown counts only once", offline + "at 2s restart n3; at 2500ms kill n3; at 3s restart n3", consensus.None},
	} {
		w, _ := playScript(t, topicScript(t, c.script))
		if controller, _ := w.Inspect(1); controller.Leader != c.leader {
			t.Errorf("%s: %v leads, want %v", c.name, controller.Leader, c.leader)
		}
	}
}

func TestHowLongAStopTakes(t *testing.T) {
	for faults, from := range map[string]consensus.Time{
		"at 250ms stop n3":                    250 * consensus.Millisecond,
		"at 250ms crash n4; at 250ms stop n2": 650 * consensus.Millisecond, // N4 never confirms the new leader.
		"at 250ms crash n1; at 250ms stop n2": 15250 * consensus.Millisecond,
	} {
		w, _ := playScript(t, topicScript(t, "for 250ms; "+faults))
		hasStoppedBy := func(at consensus.Time) bool {
			w.RunUntil(at, 0)
			_, events := w.Drain()
			return slices.ContainsFunc(events, func(e trace.Event) bool { return e.Kind == trace.Crash && e.Exit() == trace.ExitStopped })
		}
		if hasStoppedBy(from) || !hasStoppedBy(from+150*consensus.Millisecond) {
			t.Errorf("%s: the broker does not stop soon after %v", faults, from)
		}
	}
}
