package ring

import (
	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/picture"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/display"
	"parley/web/render/text/shape"
)

func (l *layout) Update() {
	l.quorums = talliesOf(l.Drawing)
	l.makeWayForEmphasis()
	l.updateCaptions()
}

func talliesOf(d *cluster.Drawing) []shape.Tally {
	return shape.Tallies(d.Scene, d.State, func(value string) string { return display.ShortenCommand(value, 110, 13) })
}

func (l *layout) DrawBackdrop() {
	l.drawQuorumShades()
	l.DrawNetwork()
	if l.IsAnimated { // they change together with the shades, so one sprite has both
		l.drawQuorumLabels()
	}
}

func (*layout) DrawTimers() {}

func (l *layout) DrawLabels() {
	if !l.IsAnimated {
		l.drawQuorumLabels()
	}
}

func (l *layout) Describe() (descriptions []string) {
	for i := range l.quorums {
		if q := &l.quorums[i]; !q.IsFaded {
			descriptions = append(descriptions, l.describeQuorum(q))
		}
	}
	return descriptions
}

func (l *layout) Symbols() (all []picture.Symbol) {
	for i := range l.State.Nodes {
		n := &l.State.Nodes[i]
		card := l.nodeCard(n)
		all = append(all, l.NodeSymbols(n, card.roleBox, l.cardSymbols(&card))...)
	}
	for i, label := range l.quorumLabels() {
		name := "quorum"
		halfSize := display.Pt(label.W/2, label.H/2)
		if l.Members.IsJoint() {
			name = "joint"
		}
		if !l.quorums[i].IsRemark {
			all = append(all, picture.Symbol{Name: name, Center: display.Pt(label.X, label.Y).Add(halfSize), HalfSize: halfSize})
		}
	}
	return all
}

func (l *layout) MayAffect(e *trace.Event, id consensus.NodeID) bool {
	switch e.Kind {
	case trace.Deliver, trace.Loss, trace.Duplicate, trace.Delay, trace.Lie, trace.Rule, trace.Cut, trace.Heal, trace.Partition:
		return false
	case trace.Response: // one client's response can show that another's write is lost
		return id.IsClient()
	case trace.Members, trace.Removed, trace.Role: // the configuration may have changed
		return true
	case trace.Apply, trace.Compact, trace.Register, trace.Invoke, trace.Crash, trace.Boot: // which data the nodes show, and whether it disagrees
		return id == e.Node || id.IsNode()
	case trace.Entry, trace.Commit, trace.Chosen, trace.Truncate, trace.Switch:
		if l.Shape().Traits().CardsShareSlot {
			return id.IsNode()
		}
	}
	return id == e.Node
}

func (*layout) HasTimerArc(consensus.NodeID) bool { return true }

func (*layout) ShowsTerms() bool { return true }

func (*layout) Covers(consensus.NodeID, display.Point) bool { return false }
