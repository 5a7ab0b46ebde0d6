package view

import (
	"cmp"
	"slices"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
)

// IsRunning reports whether a node is up and not paused.
func IsRunning(n *trace.Node) bool { return n.Up && !n.Pause.IsSet() }

// nodesWhere returns the nodes of a state that have a property.
func nodesWhere(st *trace.State, matches func(*trace.Node) bool) (set consensus.NodeSet) {
	for i := range st.Nodes {
		if n := &st.Nodes[i]; matches(n) {
			set.Add(n.ID)
		}
	}
	return set
}

// IsNetworkIntact reports whether the network has neither a partition nor a link that is cut.
func IsNetworkIntact(st *trace.State) bool {
	hasCut := func(cuts consensus.NodeSet) bool { return cuts.Len() > 0 }
	return len(st.Groups) == 0 && !slices.ContainsFunc(st.Cuts[:], hasCut)
}

// canSend reports whether messages from one node can arrive at another. The receiver must be running. A node
// always reaches itself.
func (run *Run) canSend(st *trace.State, from, to consensus.NodeID) bool {
	if from == to {
		return true
	}
	blocked := st.Partitioned(from, to) || st.Cuts[from].Has(to) || st.Nodes[from-1].Lies.To(to) == consensus.Silent
	return !blocked && IsRunning(&st.Nodes[to-1]) && run.Parameter(st, scenario.LossRate, from, to) < scenario.Million
}

// reachableFrom returns the nodes that can exchange messages with a node in both directions, and the node itself.
func (run *Run) reachableFrom(st *trace.State, id consensus.NodeID) consensus.NodeSet {
	narrowed := *st // each link reads all parameters, and there can be hundreds that do not matter here
	narrowed.Parameters = nil
	for _, change := range st.Parameters {
		concernsNode := change.To == consensus.None || change.To == id || change.From == id
		if change.Setting == uint8(scenario.LossRate) && concernsNode {
			narrowed.Parameters = append(narrowed.Parameters, change)
		}
	}
	return nodesWhere(st, func(o *trace.Node) bool { return run.canSend(&narrowed, id, o.ID) && run.canSend(&narrowed, o.ID, id) })
}

// receiversOf returns the nodes that get the messages of a node, and the node itself.
func (run *Run) receiversOf(st *trace.State, id consensus.NodeID) consensus.NodeSet {
	return nodesWhere(st, func(o *trace.Node) bool { return run.canSend(st, id, o.ID) })
}

// canDecide reports whether a leader reaches a quorum of its configuration.
func (run *Run) canDecide(st *trace.State, n *trace.Node) bool {
	return IsRunning(n) && run.QuorumsOf(st, n.Members).CanDecide(run.reachableFrom(st, n.ID))
}

// electableNodes returns the nodes that may lead, and can get a quorum of votes with the network as it is.
func (run *Run) electableNodes(st *trace.State) consensus.NodeSet {
	return nodesWhere(st, func(n *trace.Node) bool {
		mayLead := IsRunning(n) && n.Members.Kind(n.ID) == consensus.Voter
		return mayLead && run.QuorumsOf(st, n.Members).CanElect(run.reachableFrom(st, n.ID))
	})
}

// isOvertaken reports whether so many nodes have a newer term than the leader that it can no longer commit. The leader
// does not know that yet.
func isOvertaken(st *trace.State, leader *trace.Node, q consensus.Quorums) bool {
	return !q.CanDecide(nodesWhere(st, func(n *trace.Node) bool { return n.Up && n.Term <= leader.Term }))
}

// whyNobodyWins explains why none of the candidates can get enough votes in this attempt: too few nodes
// can answer, or their responses need longer than the timeout. It returns "" if a candidate can win.
func (run *Run) whyNobodyWins(st *trace.State, candidates consensus.NodeSet) (why string) {
	if run.protocol().Leaderless {
		return ""
	}
	for _, id := range candidates.Members() {
		n := st.Node(id)
		needed, reachesQuorum := run.timeToWin(st, n)
		timer, isTimerRunning := run.ArcTimer(n)
		givesUp := isTimerRunning && run.Protocol.TermBase == 0 // a proposer keeps its ballot after a timeout
		switch {
		case !reachesQuorum:
			why = cmp.Or(why, run.Lang.Count("status.too-few", candidates.Len(), "names", run.Names(candidates)))
		case givesUp && needed >= timer.Span:
			why = run.Lang.Count("status.too-slow", candidates.Len(), "names", run.Names(candidates),
				"way", formatTimeLeft(needed), "timeout", formatTimeLeft(timer.Span))
		default:
			return ""
		}
	}
	return why
}

// timeToWin returns how long a node needs to get the responses of a quorum. ok is false if it reaches too few nodes.
func (run *Run) timeToWin(st *trace.State, n *trace.Node) (needed consensus.Duration, ok bool) {
	roundTrip := func(o consensus.NodeID) consensus.Duration {
		return consensus.Duration(run.Parameter(st, scenario.Latency, n.ID, o) + run.Parameter(st, scenario.Latency, o, n.ID))
	}
	q := run.QuorumsOf(st, n.Members)
	voters := n.Tally.Union(consensus.SetOf(n.ID))
	others := run.reachableFrom(st, n.ID).Minus(voters).Members()
	slices.SortFunc(others, func(a, b consensus.NodeID) int { return cmp.Compare(roundTrip(a), roundTrip(b)) })
	for ; !q.CanElect(voters) && len(others) > 0; others = others[1:] {
		voters.Add(others[0])
		needed = roundTrip(others[0])
	}
	return needed, q.CanElect(voters)
}

// isSplitVote reports whether several nodes ask for votes in a term, and none of them can get enough any more.
func (run *Run) isSplitVote(st *trace.State, candidates consensus.NodeSet, term consensus.Term) bool {
	for _, id := range candidates.Members() {
		possibleVoters := nodesWhere(st, func(n *trace.Node) bool {
			if n.Term == term && n.Vote != consensus.None {
				return n.Vote == id
			}
			return n.Up && n.Term <= term
		})
		if run.QuorumsOf(st, st.Node(id).Members).CanElect(possibleVoters) {
			return false
		}
	}
	return candidates.Len() > 1
}

// isQuorumLostForever reports whether so many nodes were removed that the others can never decide again.
func (run *Run) isQuorumLostForever(st *trace.State) bool {
	q := run.Quorums(st)
	remaining := consensus.FirstNodes(len(st.Nodes)).Minus(st.Removed)
	_, leader := run.Leader(st)
	canHaveLeader := leader != consensus.None || q.CanElect(remaining)
	return st.Removed.Len() > 0 && (!q.CanDecide(remaining) || !canHaveLeader)
}
