package page

import (
	"parley/consensus"
	"parley/consensus/scenario"
	"parley/web/player"
	"parley/web/view"
)

// partialCuts returns the cuts of a fault on a side. It returns nil without a leader and two more voters.
func partialCuts(s *player.Side, fault scenario.PartialFault) []scenario.Action {
	voters, leader := s.Run.Quorums(s.State()).Voters(), s.Leader()
	if !voters.Has(leader) || voters.Len() < 3 || s.Leaderless() {
		return nil
	}
	lag := 5 * (s.Dial(scenario.Latency) + s.Dial(scenario.Jitter)) // a request, a redirection, and the entry on its way
	return fault.Cuts(voters, leader, s.Cursor.T, consensus.Duration(lag)+consensus.Millisecond)
}

// CanCutPartly reports whether the faults of partial connectivity are possible at the moment that is shown.
func (p *Page) CanCutPartly() bool { return partialCuts(p.Side(), scenario.Chained) != nil }

// CutPartly causes a fault of partial connectivity. In a comparison, each run gets the cuts that fit its leader.
func (p *Page) CutPartly(fault scenario.PartialFault) {
	p.Player.RoundCursor()
	if fault == scenario.ConstrainedElection {
		p.Request(p.Side().Leader())
	}
	for _, side := range p.Player.Sides {
		for _, cut := range partialCuts(side, fault) {
			p.doEach(Act{}, func(s *player.Side) (scenario.Action, bool) {
				return cut, s == side && !s.State().Cuts[cut.Node].Has(cut.Peer)
			})
		}
	}
}

// ShowVariants opens the table of variants for a fault.
func (p *Page) ShowVariants(fault scenario.PartialFault) {
	p.Popover = Popover{Kind: PopoverVariants, X: -1, Y: -1}
	p.Variants.Show(p.Player.Sides[0], fault)
}

// variantSpeed is 1/20 of real time. The variants differ only after several election timeouts, which would take a minute
// at the default speed.
const variantSpeed view.Speed = 7

// OpenVariant plays the run of a variant from just before the fault, beside the first variant. The first one itself
// plays beside the last.
func (p *Page) OpenVariant(i int) {
	all := p.Variants.Results()
	if p.Player.Phase != player.Running || i >= len(all) || !p.mayReplace() {
		return
	}
	if i == 0 {
		i = len(all) - 1
	}
	p.replace([]string{all[0].First.Script, all[i].First.Script})
	p.SetSpeed(max(p.Player.Speed, variantSpeed))
	at := all[i].At - 20*consensus.Millisecond
	p.Player.Goal = &player.Goal{Cursor: at, Frontier: at, Playing: true}
}
