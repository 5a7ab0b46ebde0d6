package search

import (
	"slices"

	"parley/consensus"
	"parley/consensus/phrase"
	"parley/consensus/registry"
	"parley/consensus/scenario"
)

// Liars says how many nodes lie in the runs of a search, and which lies they may tell. With the zero value, only an
// algorithm that tolerates liars gets any, and at most as many as it tolerates.
type Liars struct {
	Count int
	Lies  []consensus.Lie // none: all lies of the algorithm
}

// LiarsOf returns the liars of a script, and the lies that they tell.
func LiarsOf(x *scenario.Script) (l Liars) {
	var nodes consensus.NodeSet
	for _, a := range x.Actions {
		if lie := consensus.Lie(a.Value); a.Kind == scenario.Liar && lie != consensus.Honest {
			nodes.Add(a.Node)
			if !slices.Contains(l.Lies, lie) {
				l.Lies = append(l.Lies, lie)
			}
		}
	}
	l.Count = nodes.Len()
	return l
}

// SetLiars lets nodes lie in all runs. Call it before the first run. The error says why they cannot.
func (s *Search) SetLiars(l Liars) error {
	if l.Count == 0 {
		return nil
	}
	if l.Count < 0 || l.Count >= s.setup.Nodes {
		return phrase.Errorf("among {1} nodes, 1 to {2} can lie", s.setup.Nodes, s.setup.Nodes-1)
	}
	for _, lie := range l.Lies {
		if s.protocol.LieInfo(lie) == nil {
			return phrase.Errorf("the lie {1} has no meaning in {2}", lie.String(), s.protocol.Title)
		}
	}
	s.liars, s.walks = l, false             // A way cannot express lies.
	s.faults, s.operations = faults[:], nil // An operator would only distract from the lies.
	return nil
}

// drawNodes returns the number of nodes of a run. Small clusters show most faults, and are easier to understand.
func (s *Search) drawNodes() int {
	switch small := s.rand.Below(2) == 0; {
	case s.protocol.IsByzantine() && s.liars.Count == 0 && small:
		return 4 + int(s.rand.Below(2)) // Among four nodes, a majority is also more than two thirds.
	case !s.protocol.IsByzantine() && small:
		return min(s.setup.Nodes, max(3, 2*s.liars.Count+1))
	}
	return s.setup.Nodes
}

// addLiars makes some nodes lie. They often have the same audience, as if they had agreed on it. Now and then one
// of them changes its lie.
func (s *Search) addLiars(x *scenario.Script) {
	count, lies := s.liars.Count, s.liars.Lies
	if count == 0 && s.protocol.IsByzantine() && s.rand.Below(4) > 0 {
		count = consensus.LiarsMax(x.Setup.Nodes)
	}
	if count == 0 {
		return
	}
	if len(lies) == 0 {
		for _, info := range s.protocol.Lies {
			lies = append(lies, info.Lie)
		}
	}
	var liars consensus.NodeSet
	for liars.Len() < count {
		liars.Add(s.drawNode(x))
	}
	lie, audience := lies[s.rand.Below(int64(len(lies)))], s.drawAudience(x, liars)
	for _, id := range liars.Members() {
		for at := consensus.Time(0); at < x.For; at += 1 + s.drawTime(4*consensus.Second) {
			if at > 0 || s.rand.Below(4) == 0 {
				lie, audience = lies[s.rand.Below(int64(len(lies)))], s.drawAudience(x, liars)
			}
			a := scenario.NewLiar(id, lie, audience)
			a.At = at
			if lie == consensus.Invent {
				a.Groups = nil
			}
			x.Actions = append(x.Actions, a)
		}
	}
}

// drawAudience returns a random set of honest nodes. An empty set means the usual audience of a lie.
func (s *Search) drawAudience(x *scenario.Script, liars consensus.NodeSet) (audience consensus.NodeSet) {
	if s.rand.Below(3) == 0 {
		return audience
	}
	for id := consensus.NodeID(1); int(id) <= x.Setup.Nodes; id++ {
		if !liars.Has(id) && s.rand.Below(2) == 0 {
			audience.Add(id)
		}
	}
	return audience
}

// fewestNodes returns the smallest number of nodes to which a run may shrink. Among fewer nodes, no algorithm of that
// kind could tolerate the liars, so the run would prove nothing.
func fewestNodes(x *scenario.Script) int {
	liars := LiarsOf(x).Count
	if a, err := registry.Algorithm(x.Setup.Engine); err == nil && a.Protocol.IsByzantine() {
		return max(4, min(x.Setup.Nodes, 3*liars+1))
	}
	return max(2, 2*liars+1)
}
