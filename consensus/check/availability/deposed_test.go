package availability

import (
	"testing"

	"parley/consensus"
	"parley/consensus/sim/trace"
)

func TestALeaderThatServesNobodyIsNotDeposed(t *testing.T) {
	for waited, want := range map[consensus.Duration]int{10 * ms: 1, 900 * ms: 0} {
		const stepsDownAt = consensus.Second
		m, w := observeAfterElection(3, 0,
			clientEvent(trace.Invoke, 1, stepsDownAt-waited), trace.Event{Kind: trace.Role, T: stepsDownAt, Node: 1})
		w.To = stepsDownAt
		if got := m.appendDepositions(nil, w); len(got) != want {
			t.Errorf("a write has waited for %d ms: found %+v, want %d depositions", waited/ms, got, want)
		}
	}
}
