package narrate

import (
	"cmp"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/internal/sorting"
	"parley/web/render/model/view"
)

// receiversOf returns the nodes that get the messages of a node, and the node itself.
func receiversOf(run *view.Run, st *trace.State, id consensus.NodeID) consensus.NodeSet {
	return st.NodesWhere(func(o *trace.Node) bool { return run.Cluster().CanSend(st, id, o.ID) })
}

// isOvertaken reports whether so many nodes have a newer term than the leader that it can no longer commit. The leader
// does not know that yet.
func isOvertaken(st *trace.State, leader *trace.Node, q spec.Quorums) bool {
	return !q.CanDecide(st.NodesWhere(func(n *trace.Node) bool { return n.Up && n.Term <= leader.Term }))
}

// whyNobodyWins explains why none of the candidates can get enough votes in this attempt: too few nodes
// can answer, or their responses need longer than the timeout. It returns "" if a candidate can win.
func whyNobodyWins(run *view.Run, st *trace.State, candidates consensus.NodeSet) (why string) {
	for _, id := range candidates.Members() {
		n := st.Node(id)
		needed, reachesQuorum := timeToWin(run, st, n)
		timer, isTimerRunning := run.ArcTimer(n)
		givesUp := isTimerRunning && candidatesShareTerms(run) // a proposer keeps its ballot after a timeout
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
func timeToWin(run *view.Run, st *trace.State, n *trace.Node) (needed consensus.Duration, ok bool) {
	return timeToHear(run, st, n, n.Tally, run.QuorumsOf(st, n.Members).CanElect)
}

// timeToHear returns how long a node that has heard from some nodes needs to hear from enough of them.
func timeToHear(run *view.Run, st *trace.State, n *trace.Node, heard consensus.NodeSet, areEnough func(consensus.NodeSet) bool) (needed consensus.Duration, ok bool) {
	roundTrip := func(o consensus.NodeID) consensus.Duration {
		return consensus.Duration(run.Parameter(st, scenario.Latency, n.ID, o) + run.Parameter(st, scenario.Latency, o, n.ID))
	}
	voters := heard.Union(consensus.SetOf(n.ID))
	others := run.Cluster().Reachable(st, n.ID).Minus(voters).Members()
	sorting.Func(others, func(a, b consensus.NodeID) int { return cmp.Compare(roundTrip(a), roundTrip(b)) })
	for ; !areEnough(voters) && len(others) > 0; others = others[1:] {
		voters.Add(others[0])
		needed = roundTrip(others[0])
	}
	return needed, areEnough(voters)
}

// isSplitVote reports whether several nodes ask for votes in a term, and none of them can get enough any more.
func isSplitVote(run *view.Run, st *trace.State, candidates consensus.NodeSet, term consensus.Term) bool {
	for _, id := range candidates.Members() {
		possibleVoters := st.NodesWhere(func(n *trace.Node) bool {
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
func isQuorumLostForever(run *view.Run, st *trace.State) bool {
	q := run.Quorums(st)
	remaining := consensus.FirstNodes(len(st.Nodes)).Minus(st.Removed)
	_, leader := run.Leader(st)
	canHaveLeader := leader != consensus.None || q.CanElect(remaining)
	return st.Removed.Len() > 0 && (!q.CanDecide(remaining) || !canHaveLeader)
}
