package fuzz

import (
	"slices"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim/scenario"
	"parley/consensus/spec"
	"parley/internal/phrase"
)

// ByzantineNodes sets how many nodes lie in the runs of a fuzzer, and which lies they may use. With the zero value,
// nodes lie only if the algorithm tolerates Byzantine nodes, and never more of them than it tolerates.
type ByzantineNodes struct {
	Count int
	Lies  []spec.Lie // none: all lies of the algorithm
}

// ByzantineNodesOf returns the Byzantine nodes of a script, and the lies that they tell.
func ByzantineNodesOf(run *scenario.Script) (l ByzantineNodes) {
	var nodes consensus.NodeSet
	for _, a := range run.Actions {
		if lie := spec.Lie(a.Value); a.Kind == scenario.Byzantine && lie != spec.Honest {
			nodes.Add(a.Node)
			if !slices.Contains(l.Lies, lie) {
				l.Lies = append(l.Lies, lie)
			}
		}
	}
	l.Count = nodes.Len()
	return l
}

// SetByzantineNodes lets nodes lie in all runs. Call it before the first run. It returns an error if the number of
// Byzantine nodes or one of the lies does not fit the setup.
func (s *Fuzzer) SetByzantineNodes(l ByzantineNodes) error {
	if l.Count == 0 {
		return nil
	}
	if l.Count < 0 || l.Count >= s.setup.Nodes {
		return phrase.Errorf("with {1} nodes, 1 to {2} can be Byzantine", s.setup.Nodes, s.setup.Nodes-1)
	}
	for _, lie := range l.Lies {
		if s.protocol.LieInfo(lie) == nil {
			return phrase.Errorf("the lie {1} does not apply to {2}", lie.String(), s.protocol.Title)
		}
	}
	s.byzantineNodes = l
	s.usesWalker = false // A modelcheck.Walker has no Byzantine nodes.
	s.faults = commonFaults[:]
	s.operationKinds = nil // An operator would only distract from the lies.
	return nil
}

// ForbidByzantineNodes keeps all nodes honest, even if the algorithm tolerates Byzantine nodes. Call it instead of
// SetByzantineNodes.
func (s *Fuzzer) ForbidByzantineNodes() { s.forbidsByzantineNodes = true }

// drawNodeCount returns the number of nodes of a run. Small clusters show most bugs, and are easier to understand.
func (s *Fuzzer) drawNodeCount() int {
	switch small := s.oneIn(2); {
	case s.protocol.IsByzantine() && s.byzantineNodes.Count == 0 && small:
		return 4 + int(s.rand.Below(2)) // Among four nodes, a majority is also more than two thirds.
	case !s.protocol.IsByzantine() && small:
		return min(s.setup.Nodes, max(3, s.protocol.UsualNodes(), 2*s.byzantineNodes.Count+1))
	}
	return s.setup.Nodes
}

// addByzantineNodes makes some nodes lie. They often have the same audience (the nodes that they lie to), as if they
// had agreed on it. Now and then a Byzantine node changes its lie.
func (s *Fuzzer) addByzantineNodes(run *scenario.Script) {
	byzantineNodes := s.drawByzantineNodes(run)
	if byzantineNodes.Len() == 0 {
		return
	}

	lies := s.allowedLies()
	lie := drawElement(s, lies)
	audience := s.drawAudience(run, byzantineNodes)
	for _, id := range byzantineNodes.Members() {
		for at := consensus.Time(0); at < run.Duration; at += 1 + s.drawTime(4*consensus.Second) {
			if at > 0 || s.oneIn(4) {
				lie = drawElement(s, lies)
				audience = s.drawAudience(run, byzantineNodes)
			}

			a := scenario.NewByzantine(id, lie, audience)
			a.At = at
			if lie == spec.Invent {
				a.Groups = nil
			}
			run.Actions = append(run.Actions, a)
		}
	}
}

// drawByzantineNodes returns the nodes that lie in a run. The set may be empty.
func (s *Fuzzer) drawByzantineNodes(run *scenario.Script) (byzantineNodes consensus.NodeSet) {
	count := s.byzantineNodes.Count
	if count == 0 && !s.forbidsByzantineNodes && s.protocol.IsByzantine() && !s.oneIn(4) {
		count = spec.ByzantineMax(run.Setup.Nodes)
	}
	for byzantineNodes.Len() < count {
		byzantineNodes.Add(s.drawNode(run))
	}
	return byzantineNodes
}

// allowedLies returns the lies that SetByzantineNodes has chosen, or else all lies of the algorithm.
func (s *Fuzzer) allowedLies() (lies []spec.Lie) {
	if len(s.byzantineNodes.Lies) > 0 {
		return s.byzantineNodes.Lies
	}
	for _, info := range s.protocol.Lies {
		lies = append(lies, info.Lie)
	}
	return lies
}

// drawAudience returns a random set of honest nodes. An empty set selects the default, see scenario.Action.
func (s *Fuzzer) drawAudience(run *scenario.Script, byzantineNodes consensus.NodeSet) (audience consensus.NodeSet) {
	if s.oneIn(3) {
		return audience
	}
	for id := consensus.NodeID(1); int(id) <= run.Setup.Nodes; id++ {
		if !byzantineNodes.Has(id) && s.oneIn(2) {
			audience.Add(id)
		}
	}
	return audience
}

// nodeCountMin returns the smallest number of nodes to which a run may shrink. Among fewer nodes, the Byzantine nodes
// would be too many (f Byzantine nodes need 3f+1 nodes in a Byzantine algorithm, and 2f+1 to be a minority), so the run
// would prove nothing.
func nodeCountMin(run *scenario.Script) int {
	byzantineNodes := ByzantineNodesOf(run).Count
	if a, err := catalog.Algorithm(run.Setup.Engine); err == nil && a.Protocol.IsByzantine() {
		return max(4, min(run.Setup.Nodes, 3*byzantineNodes+1))
	}
	return max(2, 2*byzantineNodes+1)
}
