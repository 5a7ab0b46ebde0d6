package page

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
	voters, leader := s.Run.Quorums(s.State()).Voters(), s.Leader()
	if !voters.Has(leader) || voters.Len() < partialVotersMin || s.IsLeaderless() {
		return nil
	}
	lag := writeMessageDelays * (s.Parameter(scenario.Latency) + s.Parameter(scenario.Jitter))
	return fault.Cuts(voters, leader, s.Cursor.T, consensus.Duration(lag)+consensus.Millisecond)
}

// CanCutPartly reports whether the faults of partial connectivity are possible at the moment that is shown.
func (p *Page) CanCutPartly() bool { return partialCuts(p.Side(), scenario.Chained) != nil }

// CutPartly causes a fault of partial connectivity. In a comparison, each run gets the cuts that fit its leader.
func (p *Page) CutPartly(fault scenario.PartialFault) {
	p.Player.RoundCursor()
	if fault == scenario.ConstrainedElection {
		p.Requests.SendWrite(p.Side().Leader())
	}
	for _, side := range p.Player.Sides {
		for _, cut := range partialCuts(side, fault) {
			p.actOnEachSide(Act{}, func(s *player.Side) (scenario.Action, bool) {
				return cut, s == side && !s.State().Cuts[cut.Node].Has(cut.Peer)
			})
		}
	}
}

// ShowVariants opens the sweep that compares variants of the algorithms, and explains its results for one fault.
func (p *Page) ShowVariants(fault scenario.PartialFault) {
	p.Popover = Popover{Kind: PopoverVariants, X: noPosition, Y: noPosition}
	p.VariantsFault = fault
}
