package logimport

import (
	"parley/consensus"
	"parley/consensus/sim/trace"
)

// emitter has the state of each node according to the events so far. It compares that with the current state, and emits
// events for the differences. So a new emitter emits the whole state, which is how the shown part of a trace begins.
//
// Events have small indexes, and real logs have large ones. So an emitter subtracts indexShift from each index.
//
// Package plugin also turns states into changes, but it compares two complete logs. Here a log has gaps and entries that
// become known or unknown later, so logTail records what changed.
type emitter struct {
	indexShift uint64
	nodes      [nodesMax]emittedNode
}

// emittedNode is the state of a node according to the events so far.
type emittedNode struct {
	node
	lastIndex, snapshotIndex, appliedIndex uint64
}

// eventIndex converts an index of the real log to the index in events. It returns 0 for an index up to indexShift.
func (em *emitter) eventIndex(i uint64) uint32 { return uint32(max(i, em.indexShift) - em.indexShift) }

// emitTerm emits a change of the term. If the node is no longer the leader of its old term, it emits that first.
// Call it before emitLog. Otherwise the checker sees a leader truncate its log.
func (em *emitter) emitTerm(n *node, role uint8, emit func(trace.Event)) {
	emitted := &em.nodes[n.id-1]
	if emitted.role == leader && (role != leader || n.term != emitted.term) {
		em.emitRole(n, follower, emit)
	}
	if n.term != emitted.term {
		emitted.term = n.term
		emit(trace.Event{Kind: trace.Term, Node: n.id, Term: n.term})
	}
}

func (em *emitter) emitRole(n *node, role uint8, emit func(trace.Event)) {
	if emitted := &em.nodes[n.id-1]; role != emitted.role {
		emitted.role = role
		emit(trace.Event{Kind: trace.Role, Node: n.id, Sub: role, Term: n.term})
	}
}

// emitLog emits the changes of a node's log. The old entries from index firstRemoved on were removed. setData adds the
// data of an entry to its Entry event.
func (em *emitter) emitLog(n *node, firstRemoved uint64, setData func(*trace.Event, *logEntry), emit func(trace.Event)) {
	emitted, l := &em.nodes[n.id-1], &n.log
	if firstRemoved <= emitted.lastIndex {
		emitted.lastIndex = firstRemoved - 1
		emitted.snapshotIndex = min(emitted.snapshotIndex, emitted.lastIndex)
		emitted.appliedIndex = min(emitted.appliedIndex, emitted.lastIndex)
		emit(trace.Event{Kind: trace.Truncate, Node: n.id, A: max(em.eventIndex(firstRemoved), 1)})
	}
	snapshot := l.snapshotIndex
	if emitted.lastIndex < l.offset {
		snapshot = max(snapshot, l.offset)
	}
	if snapshot > max(emitted.snapshotIndex, em.indexShift) {
		emitted.snapshotIndex = snapshot
		emit(trace.Event{Kind: trace.Compact, Node: n.id, A: em.eventIndex(snapshot)})
	}
	firstChanged := min(emitted.lastIndex+1, l.firstUpdated.get(), l.firstUnknown.get())
	for i := max(firstChanged, l.offset+1, em.indexShift+1); i <= l.lastIndex(); i++ {
		e := trace.Event{Kind: trace.Entry, Node: n.id, A: em.eventIndex(i), Term: l.entryAt(i).term}
		setData(&e, l.entryAt(i))
		emit(e)
	}
	emitted.lastIndex = l.lastIndex()
}

// emitCommit emits a change of the commit index. That index is never beyond the end of a known log.
func (em *emitter) emitCommit(n *node, emit func(trace.Event)) {
	emitted, commit := &em.nodes[n.id-1], n.commitIndex
	if n.log.isEndKnown {
		commit = min(commit, n.log.lastIndex())
	}
	if commit != emitted.commitIndex {
		emitted.commitIndex = commit
		emit(trace.Event{Kind: trace.Commit, Node: n.id, A: em.eventIndex(commit)})
	}
}

// showNode emits the events that the page needs for the changes of a node.
func (b *builder) showNode(n *node) {
	p := &b.part
	if !p.isOpen() {
		return
	}
	if fits := b.fitIndexes(n); !fits {
		return
	}
	em, emitted := &p.emitter, &p.emitter.nodes[n.id-1]
	setData := func(e *trace.Event, entry *logEntry) { e.C = p.textNumber(entry.data) }
	b.showCrashAndBoot(n, emitted)
	em.emitTerm(n, n.role, b.emit)
	b.showVoters(n, emitted)
	em.emitLog(n, n.log.firstRemoved.get(), setData, b.emit)
	em.emitRole(n, n.role, b.emit)
	b.showElection(n, emitted)
	em.emitCommit(n, b.emit)
	if emitted.isUp && !n.isUp { // The node was down when the part began. It has just got a Boot, and needs a Crash too.
		b.showNode(n)
	}
}

func (b *builder) showCrashAndBoot(n *node, emitted *emittedNode) {
	if emitted.isUp && (!n.isUp || n.startCount != emitted.startCount) {
		b.emit(trace.Event{Kind: trace.Crash, Node: n.id})
		emitted.crash()
	}
	if emitted.startCount != n.startCount {
		b.emit(trace.Event{Kind: trace.Boot, Node: n.id})
		emitted.isUp = true
		emitted.startCount = n.startCount
		emitted.snapshotIndex = 0
		emitted.voters = consensus.FirstNodes(b.part.initialMemberCount)
	}
}

func (b *builder) showVoters(n *node, emitted *emittedNode) {
	if n.voters != emitted.voters && n.voters.Len() > 0 {
		emitted.voters = n.voters
		configIndex := max(b.part.emitter.eventIndex(n.log.lastIndex()), 1) // A Members event has an index in its field Term.
		b.emitWithNodeSet(trace.Event{Kind: trace.Members, Node: n.id, Term: consensus.Term(configIndex)}, n.voters)
	}
}

// showElection shows changes of a node's vote, of the votes that it has received, and of its leader.
func (b *builder) showElection(n *node, emitted *emittedNode) {
	if n.votedFor != emitted.votedFor {
		emitted.votedFor = n.votedFor
		b.emit(trace.Event{Kind: trace.Vote, Node: n.id, Peer: n.votedFor, Term: n.term})
	}
	if n.votesReceived != emitted.votesReceived {
		emitted.votesReceived = n.votesReceived
		b.emitWithNodeSet(trace.Event{Kind: trace.Tally, Node: n.id}, n.votesReceived)
	}
	if n.leader != emitted.leader {
		emitted.leader = n.leader
		b.emit(trace.Event{Kind: trace.Leader, Node: n.id, Peer: n.leader})
	}
}

func (b *builder) emitWithNodeSet(e trace.Event, set consensus.NodeSet) {
	e.SetNodeSet(set)
	b.emit(e)
}
