package sequence

import (
	"parley/consensus"
	"parley/consensus/sim/trace"
)

// Outcome is what a step of a node has achieved, as far as its events do not tell without the state before them.
type Outcome struct {
	Term       consensus.Term // the node's, after the step
	RaisesTerm bool
	TimedOut   bool
	Leads      bool // the node has become the leader
	StepsDown  bool
	IsLate     bool // its cause acknowledges only entries that are already committed
	Count      Count
	Revealed   uint32 // the routine message for whose sake the step is shown, or 0

	Decided, Deleted Entries

	changesState bool
	repliesTo    consensus.NodeID // the last client that it answers
}

// Entries describes some entries of a log.
type Entries struct {
	Len  int
	Last trace.Cell
}

// Count is the state of a node's tally after it has counted a reply. It is zero if the step counted none.
type Count struct {
	Have, Of int
	Role     uint8 // in which it counted
	IsQuorum bool  // this reply has completed it
}

// applyEffects applies the events of a step to the state.
func (d *Diagram) applyEffects(first, end int, in input) Outcome {
	n := d.state.Node(d.run.Event(first).Node)
	o := Outcome{TimedOut: in.isTimeout}
	cause, role := d.run.Event(in.event), n.Role
	isFromPeer := in.message != 0 && cause.Peer.IsNode()
	// A node that starts reports what is on its disk, which is not a change.
	isStart := in == input{} && d.run.Event(first).T == n.UpOrDownSince
	for i := first; i < end; i++ {
		e := d.run.Event(i)
		if !isStart {
			o.addChange(d, n, e)
		}
		switch {
		case e.Kind == trace.Send && e.Peer.IsClient():
			o.repliesTo = e.Peer
		case !isFromPeer:
		case e.Kind == trace.Tally && o.Count.Have == 0 && d.run.Role(role).CollectsVotes:
			o.Count = d.countTally(n, role, cause.Peer, e.NodeSet())
		case e.Kind == trace.Progress && e.Peer == cause.Peer && cause.Flags&consensus.FlagYes != 0:
			o.IsLate = !o.changesState && e.MatchIndex() <= n.Commit && !d.run.IsHeartbeat(cause.ID)
		case d.run.Presenter.IsDecision(e) && o.Count.Have == 0 && d.run.Role(role).IsLeader && !d.run.Source.FromLogs:
			q, acks := d.run.QuorumsFor(d.state, n), d.run.Acks(d.run.CursorAfter(end), n, e.Index())
			if acks.Has(cause.Peer) && q.CanDecide(acks) {
				o.Count = Count{Have: acks.Intersect(q.Voters()).Len(), Of: q.Voters().Len(), Role: role, IsQuorum: true}
			}
		}
		d.state.Apply(e)
	}
	o.Term = n.Term
	o.IsLate = o.IsLate && !o.changesState
	return o
}

// addChange records what an event is about to change at node n.
func (o *Outcome) addChange(d *Diagram, n *trace.Node, e *trace.Event) {
	switch e.Kind {
	case trace.Rule, trace.Progress, trace.Send, trace.TimerSet, trace.TimerCancel:
		return
	case trace.Term:
		o.RaisesTerm = o.RaisesTerm || e.Term > n.Term
	case trace.Role:
		led, leads := isLeading(d.run.Role(n.Role)), isLeading(d.run.Role(e.Role()))
		o.Leads = leads && !led
		o.StepsDown = !leads && (led || o.StepsDown)
	case trace.Truncate:
		if n.At(e.Index()).HasEntry {
			o.Deleted = Entries{Len: int(n.LastIndex()-e.Index()) + 1, Last: n.At(n.LastIndex())}
		}
	}
	o.changesState = true
	if !d.run.Presenter.IsDecision(e) {
		return
	}
	from := n.Commit + 1
	if e.Kind == trace.Chosen {
		from = max(from, e.Index())
	}
	for i := from; i <= min(e.Index(), n.LastIndex()); i++ {
		if c := n.At(i); c.HasEntry && !c.Chosen {
			o.Decided = Entries{Len: o.Decided.Len + 1, Last: c}
		}
	}
}

// isLeading tells a leader from a proposer, which has to collect replies for each value anew.
func isLeading(role consensus.RoleInfo) bool { return role.IsLeader && !role.CollectsVotes }

// countTally returns the count of a node whose tally is about to change, if that adds the sender of its input.
func (d *Diagram) countTally(n *trace.Node, role uint8, sender consensus.NodeID, tally consensus.NodeSet) Count {
	q := d.run.QuorumsFor(d.state, n)
	isQuorum := q.CanElect
	if d.run.Role(role).IsLeader {
		isQuorum = q.CanDecide
	}
	if n.Tally.Has(sender) || !tally.Has(sender) || isQuorum(n.Tally) {
		return Count{}
	}
	return Count{Have: tally.Intersect(q.Voters()).Len(), Of: q.Voters().Len(), Role: role, IsQuorum: isQuorum(tally)}
}
