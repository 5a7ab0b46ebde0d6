package paxos_test

import (
	"fmt"
	"slices"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
)

// responsesAfter runs a script, and returns the responses that clients get after a time.
func responsesAfter(t *testing.T, after consensus.Time, text string) (responses []string) {
	t.Helper()
	script, err := scenario.ParseFor(text, catalog.Known())
	if err != nil {
		t.Fatal(err)
	}
	w, err := catalog.Start(script)
	if err != nil {
		t.Fatal(err)
	}
	w.RunUntil(script.Duration, 0)
	_, events := w.Drain()
	for _, e := range events {
		switch {
		case e.Kind == trace.Violation:
			t.Errorf("%s is violated at %v", w.Protocol().Invariants[e.Invariant()].Name, e.T)
		case e.Kind == trace.Response && e.T > after:
			responses = append(responses, w.Text(e.TextID()))
		}
	}
	return responses
}

func TestALaggingLeaderGetsItsSnapshotHoweverManyHeartbeatsAChunkTakes(t *testing.T) {
	const script = `
		engine multipaxos
		nodes 3
		clients 2
		latency 120ms jitter 0s
		patience 1s pace 4/s
		option heartbeat %s
		option election-timeout-min 1s
		option election-timeout-max 2s
		option snapshot-every 5
		option snapshot-piece 16
		for 20s
		at 5ms crash n3
		at 10ms timeout n1
		at 8s crash n1
		at 8s restart n3
		at 8.01s timeout n3`
	for _, heartbeat := range []string{"50ms", "10ms", "2ms"} {
		if len(responsesAfter(t, 9*consensus.Second, fmt.Sprintf(script, heartbeat))) == 0 {
			t.Errorf("with a heartbeat every %s, the new leader never responds", heartbeat)
		}
	}
}

func TestSettingAnAcceptorsClockBackCausesNoStaleRead(t *testing.T) {
	got := responsesAfter(t, consensus.Second, `
		engine multipaxos
		nodes 3
		clients 2
		latency 1ms jitter 0s
		option leader-lease on
		option lease-reads on
		for 2s
		at 10ms timeout n1
		at 100ms request c1 via n1: set x old
		at 200ms cut n1 > n3
		at 200ms cut n3 > n1
		at 1020ms partition n1 | n2 n3
		at 1021ms clock n2 offset -40ms drift 0ppm
		at 1022ms timeout n3
		at 1040ms request c1 via n3: set x new
		at 1060ms request c2 via n1: get x`)
	if want := []string{"old", "ok"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q: the write must wait for the old leader's lease", got, want)
	}
}

// A lease holder overtakes a rival ballot with a full round of Paxos (Paxos Made Live, section 5.2). With flexible
// quorums, that can take more nodes than it needed to keep leading.
func TestOvertakingABallotNeedsAPhase1Quorum(t *testing.T) {
	const script = `
		engine multipaxos
		nodes 5
		clients 2
		pace 5/s
		option phase2-quorum 2
		option leader-lease on
		for 8s
		at 10ms timeout n1
		at 1s crash n4
		at 1s crash n5
		at 2s cut n1 > n3
		at 2.5s heal all`
	if got := responsesAfter(t, 3*consensus.Second, script); len(got) > 0 {
		t.Errorf("%d responses without a phase-1 quorum", len(got))
	}
	if len(responsesAfter(t, 5*consensus.Second, script+"\nat 5s restart n4")) == 0 {
		t.Error("no response after the phase-1 quorum is back")
	}
}
