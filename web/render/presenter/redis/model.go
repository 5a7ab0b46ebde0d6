package redis

import (
	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
)

// sentinelCount returns the number of monitors, which are the first nodes.
func sentinelCount(run *view.Run) int { return run.Protocol.Tiers[0].Size }

func isSentinel(run *view.Run, id consensus.NodeID) bool { return int(id) <= sentinelCount(run) }

// Leader returns the primary that the most monitors name, since primaries have no terms to compare.
func (p *Presenter) Leader(run *view.Run, st *trace.State) (consensus.Term, consensus.NodeID) {
	backers := func(id consensus.NodeID) int {
		return st.NodesWhere(func(n *trace.Node) bool { return n.Leader == id && isSentinel(run, n.ID) }).Len()
	}
	term, leader := p.Presenter.Leader(run, st)
	for i := range st.Nodes {
		if n := &st.Nodes[i]; n.Up && run.Role(n.Role).IsLeader && backers(n.ID) > backers(leader) {
			leader = n.ID
		}
	}
	return term, leader
}

// NodeHue returns the hue of the writes of the node's primary.
func (*Presenter) NodeHue(run *view.Run, _ view.Cursor, n *trace.Node) int {
	return view.TermHue(consensus.Term(max(0, int(n.Leader)-sentinelCount(run))))
}

// QuorumsFor makes a monitor count the replies of the other monitors.
func (*Presenter) QuorumsFor(run *view.Run, st *trace.State, n *trace.Node) consensus.Quorums {
	q := run.QuorumsOf(st, n.Members)
	if isSentinel(run, n.ID) {
		q.Acceptors = q.Electors
	}
	return q
}

// IsTerm excludes the zero of the servers, which know no epochs.
func (*Presenter) IsTerm(term consensus.Term) bool { return term > 0 }

// HasTerm returns false: an entry's term only identifies the primary that accepted it.
func (*Presenter) HasTerm(trace.Cell) bool { return false }

// Classify treats the monitors' polls of one another as heartbeats, because they go on throughout an outage.
func (*Presenter) Classify(run *view.Run, s view.Sending) view.Sending {
	if e := s.Event; isSentinel(run, e.Node) && isSentinel(run, e.Peer) && !run.MessageInfo(e.MessageKind()).IsHeartbeat {
		s.IsHeartbeat = s.StepClass <= view.ClassRule && (!s.HasCause || s.AnswersHeartbeat)
		s.IsStepNews = s.IsStepNews && !s.IsHeartbeat
	}
	return s
}

func (*Presenter) Polls() bool { return true }
