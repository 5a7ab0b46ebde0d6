package view

import (
	"cmp"
	"slices"

	"parley/consensus"
	"parley/consensus/scenario"
	"parley/consensus/trace"
	"parley/web/texts"
)

// Runs reports whether a node is up and not paused.
func Runs(n *trace.Node) bool { return n.Up && !n.Pause.Running() }

// nodesThat returns the nodes of a state that have a property.
func nodesThat(st *trace.State, has func(*trace.Node) bool) (set consensus.NodeSet) {
	for i := range st.Nodes {
		if n := &st.Nodes[i]; has(n) {
			set.Add(n.ID)
		}
	}
	return set
}

// canSend reports whether messages from one node can arrive at another, which must run. A node always reaches
// itself.
func (s *Run) canSend(st *trace.State, from, to consensus.NodeID) bool {
	if from == to {
		return true
	}
	blocked := st.Partitioned(from, to) || st.Cuts[from].Has(to) || st.Nodes[from-1].Lies.To(to) == consensus.Silent
	return !blocked && Runs(&st.Nodes[to-1]) && s.Dial(st, scenario.LossRate, from, to) < scenario.Million
}

// reachable returns the nodes that can exchange messages with a node in both directions, and the node itself.
func (s *Run) reachable(st *trace.State, id consensus.NodeID) consensus.NodeSet {
	return nodesThat(st, func(o *trace.Node) bool { return s.canSend(st, id, o.ID) && s.canSend(st, o.ID, id) })
}

// listeners returns the nodes that get the messages of a node, and the node itself.
func (s *Run) listeners(st *trace.State, id consensus.NodeID) consensus.NodeSet {
	return nodesThat(st, func(o *trace.Node) bool { return s.canSend(st, id, o.ID) })
}

// canDecide reports whether a leader reaches a quorum of its configuration.
func (s *Run) canDecide(st *trace.State, n *trace.Node) bool {
	return Runs(n) && s.QuorumsOf(st, n.Members).Decides(s.reachable(st, n.ID))
}

// electable returns the nodes that may lead, and can get a quorum of votes with the network as it is.
func (s *Run) electable(st *trace.State) consensus.NodeSet {
	return nodesThat(st, func(n *trace.Node) bool {
		return Runs(n) && n.Members.Kind(n.ID) == consensus.Voter && s.QuorumsOf(st, n.Members).Elects(s.reachable(st, n.ID))
	})
}

// isOvertaken reports whether so many nodes have a newer term than the leader that it can no longer commit. The leader
// does not know that yet.
func isOvertaken(st *trace.State, leader *trace.Node, q consensus.Quorums) bool {
	return !q.Decides(nodesThat(st, func(n *trace.Node) bool { return n.Up && n.Term <= leader.Term }))
}

// whyNobodyWins says why none of the nodes that ask for votes can get them in this attempt: too few nodes
// can answer, or their answers need longer than the timeout. It returns "" if one of them can.
func (s *Run) whyNobodyWins(st *trace.State, seekers consensus.NodeSet) (why string) {
	if s.protocol().Leaderless {
		return ""
	}
	for _, id := range seekers.Members() {
		n := st.Node(id)
		needed, ok := s.timeToWin(st, n)
		timer, runs := s.ArcTimer(n)
		givesUp := runs && s.Protocol.TermBase == 0 // a proposer keeps its ballot after a timeout
		switch {
		case !ok:
			why = cmp.Or(why, texts.Count("status.too-few", seekers.Len(), "names", s.Names(seekers)))
		case givesUp && needed >= timer.Span:
			why = texts.Count("status.too-slow", seekers.Len(), "names", s.Names(seekers), "way", formatLeft(needed), "timeout", formatLeft(timer.Span))
		default:
			return ""
		}
	}
	return why
}

// timeToWin returns how long a node needs to get the answers of a quorum. ok is false if it reaches too few nodes.
func (s *Run) timeToWin(st *trace.State, n *trace.Node) (needed consensus.Duration, ok bool) {
	roundTrip := func(o consensus.NodeID) consensus.Duration {
		return consensus.Duration(s.Dial(st, scenario.Latency, n.ID, o) + s.Dial(st, scenario.Latency, o, n.ID))
	}
	q, have := s.QuorumsOf(st, n.Members), n.Tally.Union(consensus.SetOf(n.ID))
	others := s.reachable(st, n.ID).Minus(have).Members()
	slices.SortFunc(others, func(a, b consensus.NodeID) int { return cmp.Compare(roundTrip(a), roundTrip(b)) })
	for ; !q.Elects(have) && len(others) > 0; others = others[1:] {
		have.Add(others[0])
		needed = roundTrip(others[0])
	}
	return needed, q.Elects(have)
}

// isSplitVote reports whether several nodes ask for votes in a term, and none of them can get enough any more.
func (s *Run) isSplitVote(st *trace.State, seekers consensus.NodeSet, term consensus.Term) bool {
	for _, id := range seekers.Members() {
		possible := nodesThat(st, func(n *trace.Node) bool {
			if n.Term == term && n.Vote != consensus.None {
				return n.Vote == id
			}
			return n.Up && n.Term <= term
		})
		if s.QuorumsOf(st, st.Node(id).Members).Elects(possible) {
			return false
		}
	}
	return seekers.Len() > 1
}

// isMajorityGone reports whether the machines that are left can never decide again.
func (s *Run) isMajorityGone(st *trace.State) bool {
	q, left := s.Quorums(st), consensus.FirstNodes(len(st.Nodes)).Minus(st.Removed)
	_, leader := s.Leader(st)
	return st.Removed.Len() > 0 && (!q.Decides(left) || leader == consensus.None && !q.Elects(left))
}
