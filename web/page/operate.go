package page

import (
	"slices"

	"parley/consensus"
	"parley/consensus/scenario"
	"parley/web/player"
	"parley/web/view"
)

// TurnPopover shows another page of a node's menu, in the same place.
func (p *Page) TurnPopover(kind PopoverKind) {
	s := p.Side()
	p.Popover = Popover{Kind: kind, X: p.Popover.X, Y: p.Popover.Y, Group: s.Run.Members(s.State()).Voters}
}

// Operate asks the cluster for some operations together. It first adds the machines that they name, if those do not
// exist yet. If the cluster refuses, the menu opens again and says why.
func (p *Page) Operate(operations ...consensus.Operation) {
	s, menu := p.Side(), p.Popover
	menu.Problem = ""
	var act Act
	if menu.Kind != PopoverNone {
		act.OnRefusal = func(why string) {
			if menu.Problem == "" { // later refusals follow from the first
				menu.Problem = why
				p.Popover = menu
			}
		}
	}
	machines := consensus.NodeID(len(s.State().Nodes))
	for _, o := range operations {
		for ; machines < o.Node; machines++ {
			p.act(scenario.Action{Kind: scenario.Add, Node: machines + 1}, act)
		}
	}
	p.act(scenario.NewOperate(s.Run.Protocol, operations...), act)
}

// SpareMachine returns the machine for a new member: one that was added and has never got an entry, or else the next.
func (p *Page) SpareMachine() consensus.NodeID {
	st := p.Side().State()
	members := p.Side().Run.Members(st)
	for i := range st.Nodes {
		if n := &st.Nodes[i]; n.Up && n.Last() == 0 && members.Kind(n.ID) == consensus.NonMember {
			return n.ID
		}
	}
	return consensus.NodeID(len(st.Nodes) + 1)
}

// VoterChanges returns the operations that change the voters to the nodes chosen in the menu.
func (p *Page) VoterChanges() (all []consensus.Operation) {
	run := &p.Side().Run
	members, chosen := run.Members(p.Side().State()), p.Popover.Group
	for _, id := range chosen.Minus(members.Voters).Union(members.Voters.Minus(chosen)).Members() {
		makes := consensus.NonMember
		if chosen.Has(id) {
			makes = consensus.Voter
		}
		kind := slices.IndexFunc(run.Protocol.Operations, func(o consensus.OperationInfo) bool {
			return o.Changes && o.Makes == makes && slices.Contains(o.For, members.Kind(id))
		})
		if kind >= 0 {
			all = append(all, consensus.Operation{Kind: uint8(kind), Node: id})
		}
	}
	return all
}

// SetOptions gives options of the algorithm new values, by their indexes in its table. The small panel stays open.
func (p *Page) SetOptions(values []int64) {
	for _, a := range p.Side().Run.OptionChanges(p.Side().State(), values) {
		p.Adjust(a)
	}
	clear(p.Forms.Options)
}

// Cure returns an option or operation that solves a problem of the visitor's own run. ok is false if there is none, or if
// the visitor has closed the notice about it.
func (p *Page) Cure() (cure view.Cure, ok bool) {
	s := p.Side()
	if !p.Traits().Compare || p.Player.Phase != player.Running || p.Player.Comparing() || s.Traced || p.Quiz() != nil {
		return cure, false
	}
	if p.Player.AdjacentMarker(1) >= 0 { // the author's next caption may be about the cure
		return cure, false
	}
	cure, ok = s.Run.Cure(s.Cursor)
	return cure, ok && !slices.Contains(p.declinedCures, cure.Trouble)
}

// DeclineCure closes the notice about a cure, for as long as this run is open.
func (p *Page) DeclineCure(cure view.Cure) { p.declinedCures = append(p.declinedCures, cure.Trouble) }

// ApplyCure switches an option on just before it is needed, and plays the same faults from there.
func (p *Page) ApplyCure(cure view.Cure) {
	if cure.Since == nil {
		p.Operate(cure.Operation)
		return
	}
	p.Player.RoundCursor()
	s, since := p.Side(), cure.Since()
	st := s.Run.State(s.Run.Before(since))
	p.replace([]string{player.WithEarlierActions(s.Script, since, s.Run.OptionChanges(st, s.Run.OptionsWith(st, cure.Option, 1)))})
	p.Player.Goal = &player.Goal{Cursor: since, Frontier: since, Playing: true}
}
