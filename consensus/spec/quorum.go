package spec

import "parley/consensus"

// QuorumInfo names the options that set the sizes of an algorithm's quorums. The page uses
// it to show how many nodes are still missing. The zero value means majorities of all
// nodes.
type QuorumInfo struct {
	// ElectionOption sets the size of a quorum that elects a leader (phase 1). DecisionOption sets the size of a quorum
	// that decides a value (phase 2). See QuorumSizes. With TermTimestamp, they are the levels of reads and writes.
	// With LeaderAppointed, DecisionOption is the minimum number of in-sync replicas.
	ElectionOption, DecisionOption string
	// AcksOption makes an appointed leader confirm a write without waiting for a decision, while its value is 1.
	AcksOption string
	// UncleanOption makes every replica eligible for appointment, while it is on.
	UncleanOption string
	// MinReplicasOption and WaitOption count replicas besides an appointed leader: those that must be connected before it
	// accepts a write, and those that must have the write before it responds. They replace DecisionOption.
	MinReplicasOption, WaitOption string
	// OverlapRule is the ID of the rule that rejects sizes with which two quorums can be disjoint. If it is empty, all
	// sizes are allowed.
	OverlapRule string
}

// Quorums are the acceptors and the sizes of the quorums among them.
type Quorums struct {
	Acceptors                  consensus.NodeSet
	ElectionSize, DecisionSize int
	Outgoing                   consensus.NodeSet // in a joint configuration, a quorum also needs a majority of these
	Electors                   consensus.NodeSet // if not empty, ElectionSize counts these nodes instead of the acceptors
	Eligible                   consensus.NodeSet // the nodes that may become the leader, or propose
}

// IsJoint reports whether these are the quorums of a joint configuration.
func (q Quorums) IsJoint() bool { return q.Outgoing != consensus.NodeSet{} }

// Voters returns the nodes that count in a quorum.
func (q Quorums) Voters() consensus.NodeSet { return q.Acceptors.Union(q.Outgoing) }

// CanElect reports whether the nodes are enough to elect a leader.
func (q Quorums) CanElect(nodes consensus.NodeSet) bool {
	if q.Electors.Len() > 0 {
		return nodes.Intersect(q.Electors).Len() >= q.ElectionSize
	}
	return q.isQuorum(nodes, q.ElectionSize)
}

// CanDecide reports whether the nodes are enough for a decision.
func (q Quorums) CanDecide(nodes consensus.NodeSet) bool { return q.isQuorum(nodes, q.DecisionSize) }

// isQuorum reports whether the nodes include size acceptors, and in a joint configuration also a majority of the
// outgoing voters.
func (q Quorums) isQuorum(nodes consensus.NodeSet, size int) bool {
	return nodes.Intersect(q.Acceptors).Len() >= size &&
		(!q.IsJoint() || 2*nodes.Intersect(q.Outgoing).Len() > q.Outgoing.Len())
}

// QuorumSizes returns the sizes of quorums among n nodes. A requested size of 0 becomes the
// smallest size that always overlaps the other quorum. If both are 0 they become majorities
// (Flexible Paxos, section 4).
func QuorumSizes(n, election, decision int) (electionSize, decisionSize int) {
	switch {
	case election == 0 && decision == 0:
		return n/2 + 1, n/2 + 1
	case election == 0:
		election = max(n+1-decision, 1)
	case decision == 0:
		decision = max(n+1-election, 1)
	}
	return election, decision
}

// LevelQuorum is the consistency level that asks for a majority. Any other level is a number of replicas.
const LevelQuorum = 0

// LevelSize returns how many of n replicas a consistency level asks for, from 1 to n.
func LevelSize(level int64, n int) int {
	if level == LevelQuorum {
		return n/2 + 1
	}
	return min(int(level), n)
}

// Quorums returns the quorums of a cluster with the given number of nodes. The function option returns the value of
// option i at the start of the cluster, and off is the set of rules that are off. Like the engines, Quorums falls back to
// majorities if the rule QuorumInfo.OverlapRule exists and the sizes are impossible, or if it rejects them. If the rule
// p.Byzantine.QuorumRule is on, both sizes are TwoThirds of the acceptors. An appointment takes at least a majority of the
// electors.
func (p *Protocol) Quorums(nodeCount int, option func(i int) int64, off consensus.RuleSet) Quorums {
	isOn := func(id string) bool {
		rule, exists := p.Rule(id)
		return exists && !off.Has(rule)
	}

	q := Quorums{Acceptors: p.NodesWith(Acknowledges, nodeCount, option), Eligible: p.NodesWith(Leads, nodeCount, option)}
	n := q.Acceptors.Len()
	if isOn(p.Byzantine.QuorumRule) {
		q.ElectionSize, q.DecisionSize = TwoThirds(n), TwoThirds(n)
		return q
	}

	election := p.optionByName(p.Quorum.ElectionOption, option)
	decision := p.optionByName(p.Quorum.DecisionOption, option)
	if p.Leadership == LeaderAppointed {
		q.Electors = p.NodesWith(Elects, nodeCount, option)
		q.ElectionSize = max(int(election), q.Electors.Len()/2+1)
		q.DecisionSize = max(min(int(decision), n), 1)
		q.DecisionSize += int(max(p.optionByName(p.Quorum.MinReplicasOption, option), p.optionByName(p.Quorum.WaitOption, option)))
		return q
	}

	if p.TermFormat == TermTimestamp {
		q.ElectionSize = LevelSize(election, n)
		q.DecisionSize = LevelSize(decision, n)
		return q
	}

	if p.Quorum.OverlapRule == "" { // Such an engine takes a size above the cluster's to mean all nodes.
		election, decision = min(election, int64(n)), min(decision, int64(n))
	}
	q.ElectionSize, q.DecisionSize = QuorumSizes(n, int(election), int(decision))

	possible := min(q.ElectionSize, q.DecisionSize) >= 1 && max(q.ElectionSize, q.DecisionSize) <= n
	canBeDisjoint := q.ElectionSize+q.DecisionSize <= n
	if !possible || (canBeDisjoint && isOn(p.Quorum.OverlapRule)) {
		q.ElectionSize, q.DecisionSize = QuorumSizes(n, 0, 0) // majorities
	}
	return q
}

// optionByName returns the value of an option, clamped to its range. It returns 0 if there is none, or option is nil.
func (p *Protocol) optionByName(name string, option func(i int) int64) int64 {
	if i := p.OptionIndex(name); i >= 0 && option != nil {
		return min(max(option(i), p.Options[i].Min), p.Options[i].Max)
	}
	return 0
}
