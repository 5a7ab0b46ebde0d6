package player

import (
	"slices"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/live/frame"
)

// The World of a single decision never becomes idle, because its learn timers always restart. The run is finished once
// only they remain. Playing pauses there, so that the page stops drawing.

// finishMargin is how long a finished run plays on, in addition to a round trip. The message flow takes its final form only
// after a round trip without messages.
const finishMargin = 10 * consensus.Millisecond

// IsFinished reports whether the cursor is at the end of a single decision that has nothing more to show.
func (p *Player) IsFinished() bool {
	finish, ok := p.finishTime()
	return ok && p.T() >= finish
}

// finishTime returns the moment at which a finished run pauses. It is never before the frontier, so a link or a replay
// plays to its end. ok is false if the run has more to show after the cursor.
func (p *Player) finishTime() (t consensus.Time, ok bool) {
	s := p.Side()
	mayFinish := p.Stops.AtFinish && !p.IsComparing() && s.HasRun()
	if !mayFinish || !s.Run.IsSingleDecision(s.State()) {
		return 0, false
	}
	isComputedAhead := s.Head.State == frame.Running && s.Head.Time >= p.T()+lookaheadMin/2 && !s.HasPendingAction()
	lastBeat, _, hasNextBeat := s.Run.BeatsAround(p.T())
	if !isComputedAhead || hasNextBeat || s.hasWorkInProgress() {
		return 0, false
	}
	// The script can reach beyond what is computed.
	isAhead := func(a scenario.Action) bool { return a.At > p.T() }
	if p.AdjacentMarker(1) >= 0 || slices.ContainsFunc(scenario.ActionsOf(s.Script), isAhead) {
		return 0, false
	}
	roundTrip := 2 * consensus.Duration(s.Parameter(scenario.Latency)+s.Parameter(scenario.Jitter))
	return max(lastBeat.BusyUntil+roundTrip+finishMargin, p.frontier), true
}

// hasWorkInProgress reports whether a message is in flight, or a client or a node waits for something. Of the timers, only
// those that are drawn count, such as a proposer's retry timer.
func (s *Side) hasWorkInProgress() bool {
	clientWaits := func(c trace.ClientState) bool { return c.HasRequest || c.Pause.IsSet() }
	nodeWaits := func(n *trace.Node) bool {
		for i, timer := range s.Run.Protocol.Timers {
			if timer.DrawnAsArc && n.Timers[i].IsSet() {
				return true
			}
		}
		return n.Writing || n.Pause.IsSet()
	}
	st := s.State()
	return len(st.Messages) > 0 || slices.ContainsFunc(st.Clients, clientWaits) || st.NodesWhere(nodeWaits).Len() > 0
}
