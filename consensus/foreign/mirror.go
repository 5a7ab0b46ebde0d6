package foreign

import (
	"parley/consensus"
	"parley/consensus/trace"
)

// mirror has the state of each node according to the events so far, and makes events for the differences. So a new
// mirror makes events for the whole state. A part of a trace begins with those events.
//
// Events have small indexes, and real logs have large ones. So a mirror subtracts shift from each index.
type mirror struct {
	shift uint64
	nodes [nodesMax]mirroredNode
}

// mirroredNode is the state of a node according to the events so far.
type mirroredNode struct {
	node
	last, snapshot, applied uint64
}

// index returns an index as events have it; 0 if it is too low for them.
func (m *mirror) index(i uint64) uint32 { return uint32(max(i, m.shift) - m.shift) }

// emitTerm makes the events that come before changes of the log. A leader steps down first.
func (m *mirror) emitTerm(n *node, role uint8, out func(trace.Event)) {
	seen := &m.nodes[n.id-1]
	if seen.role == leader && (role != leader || n.term != seen.term) {
		m.emitRole(n, follower, out)
	}
	if n.term != seen.term {
		seen.term = n.term
		out(trace.Event{Kind: trace.Term, Node: n.id, Term: n.term})
	}
}

func (m *mirror) emitRole(n *node, role uint8, out func(trace.Event)) {
	if seen := &m.nodes[n.id-1]; role != seen.role {
		seen.role = role
		out(trace.Event{Kind: trace.Role, Node: n.id, Sub: role, Term: n.term})
	}
}

// emitLog makes the events for a log. The entries from index removed on are new. entry completes an Entry event.
func (m *mirror) emitLog(n *node, removed uint64, entry func(*trace.Event, *cell), out func(trace.Event)) {
	seen, l := &m.nodes[n.id-1], &n.log
	if removed <= seen.last {
		seen.last, seen.snapshot, seen.applied = removed-1, min(seen.snapshot, removed-1), min(seen.applied, removed-1)
		out(trace.Event{Kind: trace.Truncate, Node: n.id, A: max(m.index(removed), 1)})
	}
	snapshot := l.snapshot
	if seen.last < l.before {
		snapshot = max(snapshot, l.before)
	}
	if snapshot > max(seen.snapshot, m.shift) {
		seen.snapshot = snapshot
		out(trace.Event{Kind: trace.Compact, Node: n.id, A: m.index(snapshot)})
	}
	first := min(seen.last+1, l.changed.get(), l.forgotten.get())
	for i := max(first, l.before+1, m.shift+1); i <= l.last(); i++ {
		e := trace.Event{Kind: trace.Entry, Node: n.id, A: m.index(i), Term: l.at(i).term}
		entry(&e, l.at(i))
		out(e)
	}
	seen.last = l.last()
}

// emitCommit makes the event for a new commit index. That index is never beyond the end of a known log.
func (m *mirror) emitCommit(n *node, out func(trace.Event)) {
	seen, commit := &m.nodes[n.id-1], n.commit
	if n.log.known {
		commit = min(commit, n.log.last())
	}
	if commit != seen.commit {
		seen.commit = commit
		out(trace.Event{Kind: trace.Commit, Node: n.id, A: m.index(commit)})
	}
}

// show makes the events that the page needs for the changes of a node.
func (b *builder) show(n *node) {
	p := &b.part
	if !p.isOpen() || !b.makeRoomForIndexes(n) {
		return
	}
	m, seen := &p.mirror, &p.mirror.nodes[n.id-1]
	if seen.up && (!n.up || n.starts != seen.starts) {
		b.emit(trace.Event{Kind: trace.Crash, Node: n.id})
		seen.crash()
	}
	if seen.starts != n.starts {
		b.emit(trace.Event{Kind: trace.Boot, Node: n.id})
		seen.up, seen.starts, seen.snapshot, seen.voters = true, n.starts, 0, consensus.FirstNodes(p.founders)
	}
	m.emitTerm(n, n.role, b.emit)
	if n.voters != seen.voters && n.voters.Len() > 0 {
		seen.voters = n.voters
		b.emitSet(trace.Event{Kind: trace.Members, Node: n.id, Term: consensus.Term(max(m.index(n.log.last()), 1))}, n.voters)
	}
	m.emitLog(n, n.log.removed.get(), func(e *trace.Event, c *cell) { e.C = p.textNumber(c.data) }, b.emit)
	m.emitRole(n, n.role, b.emit)
	if n.vote != seen.vote {
		seen.vote = n.vote
		b.emit(trace.Event{Kind: trace.Vote, Node: n.id, Peer: n.vote, Term: n.term})
	}
	if n.tally != seen.tally {
		seen.tally = n.tally
		b.emitSet(trace.Event{Kind: trace.Tally, Node: n.id}, n.tally)
	}
	if n.leader != seen.leader {
		seen.leader = n.leader
		b.emit(trace.Event{Kind: trace.Leader, Node: n.id, Peer: n.leader})
	}
	m.emitCommit(n, b.emit)
	if seen.up && !n.up { // The node was down when the part began. It has just got a Boot, and needs a Crash too.
		b.show(n)
	}
}

// emitSet adds an event that carries a set of nodes.
func (b *builder) emitSet(e trace.Event, set consensus.NodeSet) {
	e.SetNodeSet(set)
	b.emit(e)
}
