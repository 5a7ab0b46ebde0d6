package foreign

import (
	"parley/consensus"
	"parley/consensus/trace"
)

// mirror has the state of each node according to the events so far. It compares that with the current state, and emits
// events for the differences. So a new mirror emits the whole state, which is how the shown part of a trace begins.
//
// Events have small indexes, and real logs have large ones. So a mirror subtracts indexShift from each index.
type mirror struct {
	indexShift uint64
	nodes      [nodesMax]mirroredNode
}

// mirroredNode is the state of a node according to the events so far.
type mirroredNode struct {
	node
	lastIndex, snapshotIndex, appliedIndex uint64
}

// eventIndex converts an index of the real log to the index in events. It returns 0 for an index up to indexShift.
func (m *mirror) eventIndex(i uint64) uint32 { return uint32(max(i, m.indexShift) - m.indexShift) }

// emitTerm emits a change of the term. If the node is no longer the leader of its old term, it emits that first.
// Call it before emitLog.
func (m *mirror) emitTerm(n *node, role uint8, emit func(trace.Event)) {
	mirrored := &m.nodes[n.id-1]
	if mirrored.role == leader && (role != leader || n.term != mirrored.term) {
		m.emitRole(n, follower, emit)
	}
	if n.term != mirrored.term {
		mirrored.term = n.term
		emit(trace.Event{Kind: trace.Term, Node: n.id, Term: n.term})
	}
}

func (m *mirror) emitRole(n *node, role uint8, emit func(trace.Event)) {
	if mirrored := &m.nodes[n.id-1]; role != mirrored.role {
		mirrored.role = role
		emit(trace.Event{Kind: trace.Role, Node: n.id, Sub: role, Term: n.term})
	}
}

// emitLog emits the changes of a node's log. The old entries from index firstRemoved on were removed. setData adds the
// data of an entry to its Entry event.
func (m *mirror) emitLog(n *node, firstRemoved uint64, setData func(*trace.Event, *logEntry), emit func(trace.Event)) {
	mirrored, l := &m.nodes[n.id-1], &n.log
	if firstRemoved <= mirrored.lastIndex {
		mirrored.lastIndex = firstRemoved - 1
		mirrored.snapshotIndex = min(mirrored.snapshotIndex, mirrored.lastIndex)
		mirrored.appliedIndex = min(mirrored.appliedIndex, mirrored.lastIndex)
		emit(trace.Event{Kind: trace.Truncate, Node: n.id, A: max(m.eventIndex(firstRemoved), 1)})
	}
	snapshot := l.snapshotIndex
	if mirrored.lastIndex < l.offset {
		snapshot = max(snapshot, l.offset)
	}
	if snapshot > max(mirrored.snapshotIndex, m.indexShift) {
		mirrored.snapshotIndex = snapshot
		emit(trace.Event{Kind: trace.Compact, Node: n.id, A: m.eventIndex(snapshot)})
	}
	firstChanged := min(mirrored.lastIndex+1, l.firstUpdated.get(), l.firstUnknown.get())
	for i := max(firstChanged, l.offset+1, m.indexShift+1); i <= l.lastIndex(); i++ {
		e := trace.Event{Kind: trace.Entry, Node: n.id, A: m.eventIndex(i), Term: l.entryAt(i).term}
		setData(&e, l.entryAt(i))
		emit(e)
	}
	mirrored.lastIndex = l.lastIndex()
}

// emitCommit emits a change of the commit index. That index is never beyond the end of a known log.
func (m *mirror) emitCommit(n *node, emit func(trace.Event)) {
	mirrored, commit := &m.nodes[n.id-1], n.commitIndex
	if n.log.isEndKnown {
		commit = min(commit, n.log.lastIndex())
	}
	if commit != mirrored.commitIndex {
		mirrored.commitIndex = commit
		emit(trace.Event{Kind: trace.Commit, Node: n.id, A: m.eventIndex(commit)})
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
	m, mirrored := &p.mirror, &p.mirror.nodes[n.id-1]
	setData := func(e *trace.Event, entry *logEntry) { e.C = p.textNumber(entry.data) }
	b.showCrashAndBoot(n, mirrored)
	m.emitTerm(n, n.role, b.emit)
	b.showVoters(n, mirrored)
	m.emitLog(n, n.log.firstRemoved.get(), setData, b.emit)
	m.emitRole(n, n.role, b.emit)
	b.showElection(n, mirrored)
	m.emitCommit(n, b.emit)
	if mirrored.isUp && !n.isUp { // The node was down when the part began. It has just got a Boot, and needs a Crash too.
		b.showNode(n)
	}
}

func (b *builder) showCrashAndBoot(n *node, mirrored *mirroredNode) {
	if mirrored.isUp && (!n.isUp || n.startCount != mirrored.startCount) {
		b.emit(trace.Event{Kind: trace.Crash, Node: n.id})
		mirrored.crash()
	}
	if mirrored.startCount != n.startCount {
		b.emit(trace.Event{Kind: trace.Boot, Node: n.id})
		mirrored.isUp = true
		mirrored.startCount = n.startCount
		mirrored.snapshotIndex = 0
		mirrored.voters = consensus.FirstNodes(b.part.initialMemberCount)
	}
}

func (b *builder) showVoters(n *node, mirrored *mirroredNode) {
	if n.voters != mirrored.voters && n.voters.Len() > 0 {
		mirrored.voters = n.voters
		configIndex := max(b.part.mirror.eventIndex(n.log.lastIndex()), 1) // A Members event has an index in its field Term.
		b.emitWithNodeSet(trace.Event{Kind: trace.Members, Node: n.id, Term: consensus.Term(configIndex)}, n.voters)
	}
}

// showElection shows changes of a node's vote, of the votes that it has received, and of its leader.
func (b *builder) showElection(n *node, mirrored *mirroredNode) {
	if n.votedFor != mirrored.votedFor {
		mirrored.votedFor = n.votedFor
		b.emit(trace.Event{Kind: trace.Vote, Node: n.id, Peer: n.votedFor, Term: n.term})
	}
	if n.votesReceived != mirrored.votesReceived {
		mirrored.votesReceived = n.votesReceived
		b.emitWithNodeSet(trace.Event{Kind: trace.Tally, Node: n.id}, n.votesReceived)
	}
	if n.leader != mirrored.leader {
		mirrored.leader = n.leader
		b.emit(trace.Event{Kind: trace.Leader, Node: n.id, Peer: n.leader})
	}
}

func (b *builder) emitWithNodeSet(e trace.Event, set consensus.NodeSet) {
	e.SetNodeSet(set)
	b.emit(e)
}
