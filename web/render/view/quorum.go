package view

import (
	"cmp"

	"parley/consensus"
	"parley/consensus/sim/trace"
)

// Members returns the configuration that is in force, which is the leader's. Without a leader, it returns the
// configuration of the most up-to-date log, because that node is the likeliest winner of an election.
func (run *Run) Members(st *trace.State) consensus.Membership {
	if _, leader := run.Leader(st); leader != consensus.None {
		return st.Node(leader).Members
	}
	if n := mostUpToDateNode(st, consensus.FirstNodes(len(st.Nodes)).Minus(st.Removed)); n != nil {
		return n.Members
	}
	return consensus.Membership{Voters: st.InitialNodes}
}

// mostUpToDateNode returns the node of a set whose log is most up-to-date; nil if the set is empty.
func mostUpToDateNode(st *trace.State, among consensus.NodeSet) (best *trace.Node) {
	for i := range st.Nodes {
		n := &st.Nodes[i]
		if among.Has(n.ID) && (best == nil || compareLogs(st, n, best) > 0) {
			best = n
		}
	}
	return best
}

// compareLogs orders two logs by the term of their last entries, and then by their length.
func compareLogs(st *trace.State, a, b *trace.Node) int {
	return cmp.Or(cmp.Compare(lastLogTerm(st, a), lastLogTerm(st, b)), cmp.Compare(a.LastIndex(), b.LastIndex()))
}

// lastLogTerm returns the term of the last entry of a node's log. If the node has got that entry only in a snapshot,
// the term comes from a node that has committed it. It is 0 if there is none.
func lastLogTerm(st *trace.State, n *trace.Node) consensus.Term {
	last := n.LastIndex()
	if !isOnlyInSnapshot(n, last) {
		return n.At(last).Term
	}
	for i := range st.Nodes {
		if other := &st.Nodes[i]; other.At(last).HasEntry && max(other.Commit, other.SnapshotIndex) >= last {
			return other.At(last).Term
		}
	}
	return 0
}

// isOnlyInSnapshot reports whether a node has got an entry as part of a snapshot, and never by itself.
func isOnlyInSnapshot(n *trace.Node, i consensus.Index) bool {
	return i > 0 && i <= n.SnapshotIndex && !n.At(i).HasEntry
}

// Quorums returns the quorums that are in effect at a state.
func (run *Run) Quorums(st *trace.State) consensus.Quorums { return run.QuorumsOf(st, run.Members(st)) }

// QuorumsOf returns the quorums of a configuration, for example of a node's own configuration.
func (run *Run) QuorumsOf(st *trace.State, m consensus.Membership) consensus.Quorums {
	return run.cluster().Quorums(st, m)
}

// NewRunQuorums returns the quorums that a new run would have with the current settings.
func (run *Run) NewRunQuorums(st *trace.State) consensus.Quorums {
	return run.Protocol.Quorums(len(st.Nodes), func(i int) int64 { return run.Option(st, i) }, st.RulesOff)
}

// QuorumIssue explains why the quorum size that an option sets is not in effect: it was refused, or
// it applies only to a new run. It returns "" when the size is in effect, and for other options.
func (run *Run) QuorumIssue(st *trace.State, option int) string {
	names := &run.Protocol.Quorum
	current, next := run.Quorums(st), run.NewRunQuorums(st)
	var size, nextSize int
	switch run.Protocol.Options[option].Name {
	case "":
		return ""
	case names.ElectionOption:
		size, nextSize = current.ElectionSize, next.ElectionSize
	case names.DecisionOption:
		size, nextSize = current.DecisionSize, next.DecisionSize
	default:
		return ""
	}
	wanted := int(run.Option(st, option))
	switch {
	case wanted != 0 && wanted != nextSize:
		return run.Lang.Get("quorum.refused", "set", FormatInt(int64(wanted)),
			"n", FormatInt(int64(next.Acceptors.Len())), "is", FormatInt(int64(size)))
	case size != nextSize:
		return run.Lang.Get("quorum.later", "will", FormatInt(int64(nextSize)), "is", FormatInt(int64(size)))
	}
	return ""
}

// leaders returns the nodes that are up and consider themselves leaders.
func (run *Run) leaders(st *trace.State) consensus.NodeSet {
	return st.NodesWhere(func(n *trace.Node) bool { return n.Up && run.Role(n.Role).IsLeader })
}

// Leader returns the leader of the highest term. Without a leader it returns the highest term of
// a node that is up, and None.
func (run *Run) Leader(st *trace.State) (term consensus.Term, leader consensus.NodeID) {
	for i := range st.Nodes {
		n := &st.Nodes[i]
		if n.Up && run.Role(n.Role).IsLeader && (leader == consensus.None || n.Term > term) {
			term, leader = n.Term, n.ID
		}
	}
	if leader != consensus.None {
		return term, leader
	}
	for i := range st.Nodes {
		if n := &st.Nodes[i]; n.Up {
			term = max(term, n.Term)
		}
	}
	return term, consensus.None
}
