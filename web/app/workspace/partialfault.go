package workspace

import (
	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/web/app/player"
)

const (
	partialVotersMin   = 3 // a fault of partial connectivity needs a leader and two more voters
	writeMessageDelays = 5 // enough for a request, its redirection, and the sending of its entry
)

// partialCuts returns the actions that cut the links for a fault on a side, or nil if the fault is not possible there.
func partialCuts(s *player.Side, fault scenario.PartialFault) []scenario.Action {
	voters := s.Run.Quorums(s.State()).Voters()
	leader := s.Leader()
	if !voters.Has(leader) || voters.Len() < partialVotersMin || s.IsLeaderless() {
		return nil
	}
	lag := writeMessageDelays * (s.Parameter(scenario.Latency) + s.Parameter(scenario.Jitter))
	return fault.Cuts(voters, leader, s.Cursor.T, consensus.Duration(lag)+consensus.Millisecond)
}

// CanCutPartly reports whether the faults of partial connectivity are possible at the moment that is shown.
func (ac *Actions) CanCutPartly() bool { return partialCuts(ac.ws.Side(), scenario.Chained) != nil }

// CutPartly causes a fault of partial connectivity. In a comparison, each run gets the cuts that fit its leader.
func (ac *Actions) CutPartly(fault scenario.PartialFault) {
	ac.ws.InTurn(func() {
		ac.ws.Player.RoundCursor()
		if fault == scenario.ConstrainedElection {
			if ac.ws.NeedsPlayground(func() { ac.CutPartly(fault) }) { // some cuts come later, and a room acts only now
				return
			}
			ac.ws.Requests.SendWrite(ac.ws.Side().Leader())
		}
		for _, side := range ac.ws.Player.Sides {
			for _, cut := range partialCuts(side, fault) {
				ac.actOnEachSide(Act{}, func(s *player.Side) (scenario.Action, bool) {
					return cut, s == side && !s.State().Cuts[cut.Node].Has(cut.Peer)
				})
			}
		}
	})
}
