package redis

import (
	"strings"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/web/render/model/view"
	"parley/web/render/text/shape"
)

// presenterOf returns the presenter of a run of this system.
func presenterOf(run *view.Run) *Presenter { return run.Presenter.(*Presenter) }

func (p *Presenter) Reset(*view.Run) {
	*p = Presenter{acks: map[view.NetworkLink]*view.History[consensus.Time]{}}
}

func (p *Presenter) Observe(run *view.Run, i int, e *trace.Event) {
	n := run.Head().Node(e.Node)
	if n == nil {
		return
	}

	isRefusing := p.refusedAt[n.ID].After(i) > n.UpOrDownSince
	if r := run.Rule(e.RuleNumber()); e.Kind == trace.Rule && !isRefusing && r != nil && r.ID == "redis.min-replicas" {
		p.refusedAt[n.ID].Add(i, e.T)
	} else if e.Kind == trace.Entry && isRefusing {
		p.refusedAt[n.ID].Add(i, 0)
	}

	switch {
	case e.Kind == trace.Rule && run.Rule(e.RuleNumber()) != nil && e.Peer.IsNode():
		switch run.Rule(e.RuleNumber()).ID {
		case "redis.sync-delay":
			p.waitingSince[e.Peer].Add(i, e.T)
		case "redis.full-resync", "redis.partial-resync":
			p.waitingSince[n.ID].Add(i, 0)
		}
	case e.Kind == trace.Leader && e.Peer.IsNode() && isMonitor(run, n.ID):
		if last := p.appointments.After(i); e.Term > last.Term {
			p.appointments.Add(i, appointment{Primary: e.Peer, By: n.ID, Term: e.Term, Votes: n.Tally})
		} else if last.Primary == consensus.None {
			p.appointments.Add(i, appointment{Primary: e.Peer})
		}
	case e.Kind == trace.Deliver && !e.IsClientMessage() && strings.HasPrefix(run.MessageInfo(e.MessageKind()).Name, "REPLCONF ACK"):
		link := view.NetworkLink{e.Peer, n.ID}
		if p.acks[link] == nil {
			p.acks[link] = new(view.History[consensus.Time])
		}
		p.acks[link].Add(i, e.T)
	case e.Kind == trace.Entry && p.tails[n.ID].After(i).RemovedAt == e.T:
		// A full resynchronization replaces the tail in the same step.
	default:
		p.tails.Observe(n, i, e)
	}
}

// An appointment is the monitors' choice of a primary. The first primary has only that field set.
type appointment struct {
	Primary, By consensus.NodeID
	Term        consensus.Term
	Votes       consensus.NodeSet // for By
}

// lastAppointment returns the appointment with the highest term. It is zero until a monitor has started.
func lastAppointment(m shape.Moment) appointment {
	return presenterOf(m.Run).appointments.After(m.Cursor.Events)
}

// monitorCountOf returns the number of monitors, which are the first nodes.
func monitorCountOf(run *view.Run) int { return run.Protocol.Tiers[0].Size }

func isMonitor(run *view.Run, id consensus.NodeID) bool { return int(id) <= monitorCountOf(run) }

// Leader returns the primary that the most monitors name, since primaries have no terms to compare.
func (p *Presenter) Leader(run *view.Run, st *trace.State) (consensus.Term, consensus.NodeID) {
	backers := func(id consensus.NodeID) int {
		return st.NodesWhere(func(n *trace.Node) bool { return n.Leader == id && isMonitor(run, n.ID) }).Len()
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
	return view.TermHue(consensus.Term(max(0, int(n.Leader)-monitorCountOf(run))))
}

// QuorumsFor makes a monitor count the replies of the other monitors.
func (*Presenter) QuorumsFor(run *view.Run, st *trace.State, n *trace.Node) spec.Quorums {
	q := run.QuorumsOf(st, n.Members)
	if isMonitor(run, n.ID) {
		q.Acceptors = q.Electors
	}
	return q
}

// Site puts the first monitor beside the first server, and so on.
func (*Presenter) Site(run *view.Run, server consensus.NodeID) consensus.NodeSet {
	if monitor := server - consensus.NodeID(monitorCountOf(run)); isMonitor(run, monitor) {
		return consensus.SetOf(server, monitor)
	}
	return consensus.SetOf(server)
}

// IsTerm excludes the zero of the servers, which know no epochs.
func (*Presenter) IsTerm(term consensus.Term) bool { return term > 0 }

// HasTerm returns false: an entry's term only identifies the primary that accepted it.
func (*Presenter) HasTerm(trace.Cell) bool { return false }

// Classify treats the monitors' polls of one another as heartbeats, because they go on throughout an outage.
func (*Presenter) Classify(run *view.Run, s view.Sending) view.Sending {
	if e := s.Event; isMonitor(run, e.Node) && isMonitor(run, e.Peer) && !run.MessageInfo(e.MessageKind()).IsHeartbeat {
		s.IsHeartbeat = s.StepClass <= view.ClassRule && (!s.HasCause || s.AnswersHeartbeat)
		s.IsStepNews = s.IsStepNews && !s.IsHeartbeat
	}
	return s
}

func (*Presenter) Polls() bool { return true }

// IsDecision returns false, because no write is ever final.
func (*Presenter) IsDecision(*trace.Event) bool { return false }
