package consensus

// QuorumInfo names the options that set the sizes of an algorithm's quorums. The page uses
// it to show how many nodes are still missing. The zero value means majorities of all
// nodes.
type QuorumInfo struct {
	// Lead names the option for the size of a quorum that elects a leader (phase 1). Decide names the option for the
	// size of a quorum that decides a value (phase 2). See QuorumSizes.
	Lead, Decide string
	// Among names the option for the set of acceptors. Its value is a sum: 1 for N1, 2 for
	// N2, 4 for N3 and so on. All nodes are acceptors if the value is 0 or there is no such
	// option.
	Among string
	// Meet is the ID of the rule that rejects sizes with which two quorums may not overlap. If it is empty, all sizes
	// are allowed.
	Meet string
}

// Quorums are the acceptors and the sizes of the quorums among them.
type Quorums struct {
	Among        NodeSet
	Lead, Decide int
	Outgoing     NodeSet // in a joint configuration, a quorum also needs a majority of these
}

// Joint reports whether these are the quorums of a joint configuration.
func (q Quorums) Joint() bool { return q.Outgoing != NodeSet{} }

// Voters returns the nodes that count in a quorum.
func (q Quorums) Voters() NodeSet { return q.Among.Union(q.Outgoing) }

// Elects reports whether the nodes are enough to make a leader.
func (q Quorums) Elects(nodes NodeSet) bool { return q.isQuorum(nodes, q.Lead) }

// Decides reports whether the nodes are enough for a decision.
func (q Quorums) Decides(nodes NodeSet) bool { return q.isQuorum(nodes, q.Decide) }

// isQuorum reports whether the nodes include size acceptors, and in a joint configuration also a majority of the
// outgoing voters.
func (q Quorums) isQuorum(nodes NodeSet, size int) bool {
	return nodes.Intersect(q.Among).Len() >= size && (!q.Joint() || 2*nodes.Intersect(q.Outgoing).Len() > q.Outgoing.Len())
}

// QuorumSizes returns the sizes of quorums among n nodes. A requested size of 0 becomes the
// smallest size that always overlaps the other quorum. If both are 0 they become majorities
// (Flexible Paxos, section 4).
func QuorumSizes(n, lead, decide int) (int, int) {
	switch {
	case lead == 0 && decide == 0:
		return n/2 + 1, n/2 + 1
	case lead == 0:
		lead = max(n+1-decide, 1)
	case decide == 0:
		decide = max(n+1-lead, 1)
	}
	return lead, decide
}

// Quorums returns the quorums of a cluster with the given number of nodes. The function option returns the value of
// option i at the start of the cluster, and off is the set of rules that are off. Like the engines, it falls back to
// majorities if the sizes are impossible or the rule QuorumInfo.Meet rejects them.
func (p *Protocol) Quorums(nodes int, option func(i int) int64, off RuleSet) Quorums {
	value := func(name string) int64 {
		for i := range p.Options {
			if p.Options[i].Name == name {
				return min(max(option(i), p.Options[i].Min), p.Options[i].Max)
			}
		}
		return 0
	}
	isOn := func(id string) bool {
		rule, exists := p.Rule(id)
		return exists && !off.Has(rule)
	}
	q := Quorums{Among: FirstNodes(nodes).Masked(value(p.Quorum.Among))}
	n := q.Among.Len()
	if isOn(p.Byzantine.Quorum) {
		q.Lead, q.Decide = TwoThirds(n), TwoThirds(n)
		return q
	}
	q.Lead, q.Decide = QuorumSizes(n, int(value(p.Quorum.Lead)), int(value(p.Quorum.Decide)))
	possible := min(q.Lead, q.Decide) >= 1 && max(q.Lead, q.Decide) <= n
	if !possible || isOn(p.Quorum.Meet) && q.Lead+q.Decide <= n {
		q.Lead, q.Decide = QuorumSizes(n, 0, 0)
	}
	return q
}
