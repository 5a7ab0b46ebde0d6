package kafka_test

import (
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/check"
	"parley/consensus/sim/trace"
	"parley/consensus/sim/trace/tracetest"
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
			return e.Kind == trace.Rule && strings.Contains(tracetest.Print(&e, w.Protocol(), nil), "NOT_ENOUGH_REPLICAS")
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

// Each broker has flushed a different amount when all nodes lose power. The restarted controller fences all three at
// once, and the last one leads. The others truncate their logs to match, although they had flushed more.
func TestARaceDecidesWhatSurvivesASiteOutage(t *testing.T) {
	s := topicScript(t, "clients 2; for 3s; "+
		"at 200ms request c1 via n2: produce a; at 300ms timeout n2 5; at 300ms timeout n3 5; at 300ms timeout n4 5; "+
		"at 400ms request c1 via n2: produce b; at 500ms timeout n3 5; at 500ms timeout n4 5; "+
		"at 600ms request c1 via n2: produce c; at 700ms timeout n4 5; "+
		"at 800ms crash n1; at 800ms crash n2; at 800ms crash n3; at 800ms crash n4; at 900ms restart n1; "+
		"at 1600ms restart n2; at 1600ms restart n3; at 1600ms restart n4; at 2500ms request c2: "+lastWrite)
	lostUnder := map[consensus.NodeID]int{2: 2, 3: 1, 4: 0}
	var leaders consensus.NodeSet
	for s.Setup.Seed = 1; s.Setup.Seed <= 20; s.Setup.Seed++ {
		w, _ := playScript(t, s)
		controller, _ := w.Inspect(1)
		leaders.Add(controller.Leader)
		var causes []check.LossCause
		if lostUnder[controller.Leader] > 0 {
			causes = append(causes, check.PowerFailures)
		}
		if a, err := auditRun(t, s); err != nil || a.missing != lostUnder[controller.Leader] || !slices.Equal(slices.Compact(a.causes), causes) {
			t.Errorf("seed %d, in which %v leads: %+v, %v", s.Setup.Seed, controller.Leader, a, err)
		}
	}
	if leaders != consensus.SetOf(2, 3, 4) {
		t.Errorf("only %v ever won the race", leaders)
	}
}

// The flush is due at about 1.7 seconds, whatever happens to the process.
func TestAKillDoesNotFlush(t *testing.T) {
	const before = "for 3s; at 100ms request c1 via n2: produce a; at 180ms timeout n2 5; at 200ms request c1: produce b; " +
		"at 300ms partition n2; at 300ms kill n2; "
	for faults, want := range map[string]int{
		"at 400ms restart n2; at 1600ms crash n2":                                                           1,
		"at 400ms restart n2; at 1800ms crash n2":                                                           2,
		"at 1800ms restart n2; at 1850ms crash n2":                                                          2,
		"at 400ms restart n2; at 500ms kill n2":                                                             2,
		"at 400ms restart n2; at 500ms kill n2; at 600ms restart n2; at 1s crash n2":                        1,
		"at 400ms restart n2; at 500ms timeout n2 5; at 600ms kill n2; at 700ms restart n2; at 1s crash n2": 2,
	} {
		w, _ := playScript(t, topicScript(t, before+faults+"; at 2s restart n2"))
		if n, _ := w.Inspect(2); len(n.Entries) != want {
			t.Errorf("%s: %d records survive, want %d", faults, len(n.Entries), want)
		}
	}
}

// The followers already have the record, so the retry must not append it again.
func TestAWaitingProducerNoticesAKill(t *testing.T) {
	const script = "latency 10ms jitter 0s patience 5s; for 3s; at 200ms cut n4 > n2; at 200ms request c1 via n2: produce a; at 300ms "
	for fault, want := range map[string]string{"kill n2": "0", "crash n2": ""} {
		if got := outcomes(t, topicScript(t, script+fault)); got != want {
			t.Errorf("%s: got %q, want %q", fault, got, want)
		}
	}
}

func TestWhoLeads(t *testing.T) {
	const (
		lag     = "clients 2; for 5s; at 200ms cut n3 > n2; at 200ms cut n4 > n2; at 300ms request c1 via n2: produce a; "
		slow    = "for 2s; at 150ms cut n2 > n1; at 250ms heal all; " // N2's session ends first.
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
		{"a starting broker waits for the controller", offline + "at 800ms crash n1; at 800ms restart n3; at 3600ms restart n1", 3},
		{"but not forever", offline + "at 800ms crash n1; at 800ms restart n3; at 3850ms restart n1", consensus.None},
		{"a paused controller fences a healthy broker", slow + "at 280ms pause n1 1s", 3},
		{"unless it wakes in time", slow + "at 280ms pause n1 200ms", 2},
		{"manual delivery is no pause", slow + "at 280ms manual; at 1s timeout n2 2; at 1100ms deliver-all; at 1200ms timeout n1", 2},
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
