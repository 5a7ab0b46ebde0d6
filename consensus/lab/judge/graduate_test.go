package judge

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"slices"

	"parley/consensus"
	"parley/consensus/plugin"
)

// durable is the state that a graduate persists. Its log begins after the index Base.
type durable struct {
	Term, Vote, Base, BaseTerm uint32
	Snapshot                   []byte
	Log                        []entry
}

// rpc is a request or a reply of any kind.
type rpc struct {
	kind, term          uint32
	yes                 bool
	Index, Term, Commit uint32
	Count               uint32 // of the entries that a reply acknowledges
	Entries             []entry
	Snapshot            []byte
}

func (m *rpc) encode() []byte {
	le, b := binary.LittleEndian, []byte{}
	for _, v := range []uint32{m.Index, m.Term, m.Commit, m.Count, uint32(len(m.Entries))} {
		b = le.AppendUint32(b, v)
	}
	for _, e := range m.Entries {
		for _, v := range []uint32{e.Term, e.Client, e.Number, uint32(len(e.Command))} {
			b = le.AppendUint32(b, v)
		}
		b = append(b, e.Command...)
	}
	return append(b, m.Snapshot...)
}

func (m *rpc) decode(b []byte) {
	u := func() uint32 { v := binary.LittleEndian.Uint32(b); b = b[4:]; return v }
	m.Index, m.Term, m.Commit, m.Count = u(), u(), u(), u()
	for range u() {
		e := entry{Term: u(), Client: u(), Number: u()}
		n := u()
		e.Command, b = string(b[:n]), b[n:]
		m.Entries = append(m.Entries, e)
	}
	m.Snapshot = b
}

// graduate is a second Raft for the judge, with snapshots and subtler mistakes than those of [student].
type graduate struct {
	guest
	state, written                durable // in memory, and on the disk
	role, leader, commit, applied uint32
	next, match                   [consensus.NodesMax + 1]uint32
	voters                        consensus.NodeSet
	electionTimer, heartbeatTimer uint32
	hasTornTail                   bool
	forgetsToPersist              bool   // in this step
	forgotten                     string // the summary of the state that it last forgot to persist
}

const (
	installSnapshot = appendReply + 1 + iota
	snapshotReply
)

const (
	applyTimer    = 2
	stopped       = ^uint32(0) // as the duration of a timer
	entriesMax    = 64         // in one message
	snapshotEvery = 16         // entries
)

func (g *graduate) lastIndex() uint32 { return g.state.Base + uint32(len(g.state.Log)) }

func (g *graduate) termAt(i uint32) (uint32, bool) {
	switch {
	case i < g.state.Base || i > g.lastIndex():
		return 0, false
	case i == g.state.Base:
		return g.state.BaseTerm, true
	}
	return g.state.Log[i-g.state.Base-1].Term, true
}

func (g *graduate) lastTerm() uint32 {
	if len(g.state.Log) == 0 && g.is("empty-log-term-0") {
		return 0
	}
	t, _ := g.termAt(g.lastIndex())
	return t
}

// quorum returns the size of a majority. With the given trait, half of the nodes are enough.
func (g *graduate) quorum(halfTrait string) int {
	if g.is(halfTrait) {
		return int(g.nodes+1) / 2
	}
	return int(g.nodes)/2 + 1
}

// change is a line on the disk. Its entries follow the first Keep entries of the log.
type change struct {
	durable
	Keep int
}

func (g *graduate) start(id, nodes, seed uint32, disk []byte) {
	g.id, g.nodes, g.rand = id, nodes, consensus.Rand(seed)
	g.electionTimer, g.heartbeatTimer = 0, 1
	if g.is("swapped-timers") {
		g.electionTimer, g.heartbeatTimer = 1, 0
	}

	for line := range bytes.Lines(disk) {
		var r change
		if !bytes.HasSuffix(line, []byte("\n")) || json.Unmarshal(line, &r) != nil {
			g.hasTornTail = true
			break
		}
		log := append(g.state.Log[:r.Keep], r.Log...)
		if r.Snapshot == nil {
			r.Snapshot = g.state.Snapshot
		}
		g.state = r.durable
		g.state.Log = log
	}

	g.written = g.state
	g.written.Log = slices.Clone(g.state.Log)
	if g.state.Base > 0 && !g.is("start-skips-load") {
		g.call("load", g.state.Snapshot)
	}
	if g.is("start-forgets-base-term") {
		g.state.BaseTerm = 0
	}
	g.commit, g.applied = g.state.Base, g.state.Base
	if g.is("start-commits-log") {
		g.commit = g.lastIndex()
	}
	g.resetTimer()
	if g.is("applies-on-timer") {
		g.call("set_timer", nil, applyTimer, 10_000)
	}
}

func (g *graduate) resetTimer() {
	least, span := int64(150_000), int64(150_000)
	switch {
	case g.is("fast"):
		least, span = 60_000, 60_000
	case g.is("narrow"):
		least, span = 300_000, 50_000
	case g.is("second"):
		least, span = 1_000_000, 1_000_000
	case g.is("wide"):
		least, span = 150_000, 3_000_000
	}
	g.call("set_timer", nil, g.electionTimer, uint32(least+g.rand.Below(span)))
}

func (g *graduate) send(to uint32, m rpc) {
	var flags consensus.MessageFlags
	if m.kind%2 == 0 {
		if flags = consensus.FlagReply | consensus.FlagNo; m.yes {
			flags = consensus.FlagReply | consensus.FlagYes
		}
	}
	g.call("send", m.encode(), to, m.kind, g.state.Term, uint32(flags))
}

func (g *graduate) enterTerm(term uint32) {
	if g.role == plugin.Leader {
		g.call("set_timer", nil, g.heartbeatTimer, stopped)
		g.resetTimer()
	}
	g.state.Term, g.state.Vote, g.role, g.leader = term, 0, plugin.Follower, 0
}

func (g *graduate) timer(timer uint32) {
	switch {
	case timer == applyTimer:
		g.call("set_timer", nil, applyTimer, 10_000)
		g.applyAll()
	case timer == g.heartbeatTimer && g.role == plugin.Leader:
		g.sendAll()
	case timer == g.electionTimer && g.role != plugin.Leader:
		g.enterTerm(g.state.Term + 1)
		g.role, g.state.Vote = plugin.Candidate, g.id
		if g.is("no-self-vote") {
			g.state.Vote = 0
		}
		g.forgetsToPersist = g.is("candidate-not-persisted")
		g.resetTimer()
		term := g.lastTerm()
		if g.is("asks-with-current-term") {
			term = g.state.Term - 1
		}
		index := g.lastIndex()
		g.toOthers(func(to uint32) { g.send(to, rpc{kind: requestVote, Index: index, Term: term}) })
		if !g.is("keeps-old-votes") {
			g.voters = consensus.NodeSet{}
		}
		g.countVote(g.id)
	}
}

func (g *graduate) countVote(from uint32) {
	g.voters.Add(node(from))
	if g.role != plugin.Candidate || g.voters.Len() < g.quorum("half-elects") {
		return
	}

	g.role, g.leader, g.voters = plugin.Leader, g.id, consensus.NodeSet{}
	g.call("set_timer", nil, g.electionTimer, stopped)
	for i := range g.next {
		g.next[i] = g.lastIndex() + 1
		switch {
		case g.is("match-starts-at-end"):
			g.match[i] = g.lastIndex()
		case !g.is("keeps-old-match"):
			g.match[i] = 0
		}
	}

	if !g.is("no-noop") {
		g.state.Log = append(g.state.Log, entry{Term: g.state.Term})
	}
	g.sendAll()
}

func (g *graduate) sendAll() {
	g.toOthers(g.sendTo)
	beat := uint32(50_000)
	if g.is("fast") {
		beat = 10_000
	} else if g.is("second") || g.is("narrow") {
		beat = 100_000
	}
	g.call("set_timer", nil, g.heartbeatTimer, beat)
}

func (g *graduate) sendTo(to uint32) {
	prev := min(g.next[to]-1, g.lastIndex())
	term, ok := g.termAt(prev)
	if !ok {
		g.send(to, rpc{kind: installSnapshot, Index: g.state.Base, Term: g.state.BaseTerm, Snapshot: g.state.Snapshot})
		if g.is("snapshot-assumed-received") {
			g.match[to], g.next[to] = g.state.Base, g.state.Base+1
		}
		return
	}

	entries, limit := g.state.Log[prev-g.state.Base:], entriesMax
	if g.is("one-entry") {
		limit = 1
	}
	entries = entries[:min(limit, len(entries))]
	g.send(to, rpc{kind: appendEntries, Index: prev, Term: term, Commit: g.commit, Entries: entries})
	if g.is("pipelines") {
		g.next[to] = prev + uint32(len(entries)) + 1
	}
}

func (g *graduate) receive(from uint32, m rpc) {
	isReply := m.kind%2 == 0
	switch {
	case m.term <= g.state.Term:
	case isReply && g.is("ignores-term-of-replies"):
		return
	case isReply && g.is("reply-raises-term-only"):
		g.state.Term, g.state.Vote = m.term, 0
	case m.kind == requestVote && g.is("vote-request-raises-term-only"):
		g.state.Term, g.state.Vote = m.term, 0
	case m.kind == installSnapshot && g.is("snapshot-keeps-term"):
		m.term = g.state.Term
	default:
		g.forgetsToPersist = m.kind == appendEntries && len(m.Entries) == 0 && g.is("heartbeat-term-not-persisted")
		g.enterTerm(m.term)
	}

	current := m.term == g.state.Term
	switch m.kind {
	case requestVote:
		g.vote(from, m, current)
	case voteReply:
		if current && m.yes {
			g.countVote(from)
		}
	case appendEntries:
		if !current {
			g.send(from, rpc{kind: appendReply})
			return
		}
		g.role, g.leader = plugin.Follower, from
		g.resetTimer()
		g.send(from, g.appendEntries(m))
	case installSnapshot:
		if current || g.is("obeys-old-snapshot") {
			if g.role == plugin.Leader {
				g.call("set_timer", nil, g.heartbeatTimer, stopped)
			}
			g.role, g.leader = plugin.Follower, from
			g.resetTimer()
			g.install(m)
			g.send(from, rpc{kind: snapshotReply, yes: true, Index: m.Index})
		} else {
			g.send(from, rpc{kind: snapshotReply})
		}
	case appendReply, snapshotReply:
		g.countReply(from, m, current)
	}
}

func (g *graduate) vote(from uint32, m rpc, current bool) {
	lastTerm, lastIndex := g.lastTerm(), g.lastIndex()
	if g.is("voter-forgets-base") {
		lastIndex = uint32(len(g.state.Log))
	}
	upToDate := m.Term > lastTerm || m.Term == lastTerm && m.Index >= lastIndex
	switch {
	case g.is("compares-terms-only"):
		upToDate = m.Term >= lastTerm
	case g.is("needs-term-and-length"):
		upToDate = m.Term >= lastTerm && m.Index >= lastIndex
	case g.is("term-or-length"):
		upToDate = m.Term > lastTerm || m.Index >= lastIndex
	case g.is("compares-with-commit"):
		commitTerm, _ := g.termAt(g.commit)
		upToDate = m.Term > commitTerm || m.Term == commitTerm && m.Index >= g.commit
	}

	yes := (current || g.is("votes-in-old-terms")) && upToDate && (g.state.Vote == 0 || g.state.Vote == from)
	if yes {
		g.state.Vote = from
	}
	if yes || g.is("any-request-resets-timer") && g.role != plugin.Leader {
		g.resetTimer()
	}
	g.send(from, rpc{kind: voteReply, yes: yes})
}

func (g *graduate) countReply(from uint32, m rpc, current bool) {
	if g.role != plugin.Leader || !current && (m.kind != snapshotReply || !g.is("counts-old-snapshot-replies")) {
		return
	}
	if m.yes {
		if m.kind == snapshotReply && g.is("snapshot-reply-matches-base") {
			m.Index = g.state.Base
		}
		if m.kind == snapshotReply && g.is("snapshot-reply-matches-log") {
			m.Index = g.lastIndex()
		}
		if m.kind == appendReply && g.is("reply-adds-to-next") { // nextIndex += len(entries)
			m.Index = min(g.next[from]-1+m.Count, g.lastIndex())
		}
		if m.Index > g.lastIndex() {
			return
		}
		grew := m.Index > g.match[from]
		g.match[from] = max(g.match[from], m.Index)
		g.next[from] = max(g.next[from], m.Index+1)
		g.advanceCommit()
		if grew && g.next[from] <= g.lastIndex() && !g.is("lazy") && (m.kind == snapshotReply || m.Count == entriesMax || g.is("one-entry")) {
			g.sendTo(from)
		}
		return
	}

	if m.kind == snapshotReply || m.Index == 0 {
		return
	}
	next := m.Index
	if g.is("steps-back-by-one") {
		next = g.next[from] - 1
	}
	// With these mistakes, matchIndex can be too high. As a lower bound, it would give them away by a stall.
	overestimates := []string{"match-starts-at-end", "keeps-old-match", "snapshot-assumed-received", "snapshot-reply-matches-base", "reply-adds-to-next"}
	if !slices.ContainsFunc(overestimates, g.is) {
		next = max(next, g.match[from]+1)
	}
	if next = max(next, 1); next < g.next[from] {
		if g.next[from] = next; !g.is("lazy") {
			g.sendTo(from)
		}
	}
}

func (g *graduate) advanceCommit() {
	matches := []uint32{g.lastIndex()}
	g.toOthers(func(to uint32) { matches = append(matches, min(g.match[to], g.lastIndex())) })
	slices.Sort(matches)
	n := matches[len(matches)-g.quorum("half-commits")]
	t, _ := g.termAt(n)
	if g.is("checks-term-of-last-entry") {
		t = g.lastTerm()
	}
	if n > g.commit && (t == g.state.Term || g.is("commits-old")) {
		g.commit = n
	}
}

func (g *graduate) appendEntries(m rpc) rpc {
	t, ok := g.termAt(m.Index)
	unchecked := len(m.Entries) == 0 && g.is("heartbeat-unchecked")
	if m.Index > g.state.Base && (!ok || t != m.Term) && !unchecked {
		hint := g.lastIndex() + 1
		if ok {
			for hint = m.Index; hint > g.commit+1; hint-- {
				if before, _ := g.termAt(hint - 1); before != t {
					break
				}
			}
		}
		if g.is("commits-on-reject") {
			g.commit = max(g.commit, min(m.Commit, g.lastIndex()))
		}
		return rpc{kind: appendReply, Index: hint}
	}

	end := m.Index + uint32(len(m.Entries))
	for k, e := range m.Entries {
		i := m.Index + 1 + uint32(k)
		t, ok := g.termAt(i)
		switch {
		case i <= g.state.Base || ok && t == e.Term:
		case ok && g.is("overwrites-in-place"):
			g.state.Log[i-g.state.Base-1] = e
		default:
			g.forgetsToPersist = g.forgetsToPersist || ok && g.is("truncation-not-persisted")
			g.state.Log = append(g.state.Log[:i-g.state.Base-1], e)
		}
	}

	verified := min(end, g.lastIndex())
	if g.is("commits-to-log-end") {
		verified = g.lastIndex()
	}
	g.commit = max(g.commit, min(m.Commit, verified))
	if g.is("acks-log-end") {
		end = g.lastIndex()
	}
	return rpc{kind: appendReply, yes: true, Index: end, Count: uint32(len(m.Entries))}
}

func (g *graduate) install(m rpc) {
	if m.Index <= g.commit {
		return
	}

	var log []entry
	if t, ok := g.termAt(m.Index); ok && (t == m.Term || g.is("snapshot-keeps-any-suffix")) && !g.is("snapshot-drops-suffix") {
		log = slices.Clone(g.state.Log[m.Index-g.state.Base:])
	}
	if !g.is("install-skips-load") {
		g.call("load", m.Snapshot)
	}
	g.state.Log, g.state.Base, g.state.BaseTerm, g.state.Snapshot = log, m.Index, m.Term, m.Snapshot
	if g.is("install-takes-current-term") {
		g.state.BaseTerm = g.state.Term
	}
	g.commit, g.applied = m.Index, m.Index
	g.forgetsToPersist = g.is("install-not-persisted")
}

func (g *graduate) applyAll() {
	for g.applied < min(g.commit, g.lastIndex()) {
		g.applied++
		e := g.state.Log[g.applied-g.state.Base-1]
		result := g.read(g.call("apply", []byte(e.Command), g.applied, e.Client, e.Number))
		if e.Client != 0 && (g.role == plugin.Leader || g.is("all-answer")) {
			g.call("answer", result, e.Client, e.Number)
		}
	}
}

func (g *graduate) compact() {
	if n := g.applied - g.state.Base; n >= snapshotEvery {
		g.state.BaseTerm = g.state.Log[n-1].Term
		if g.is("compact-takes-current-term") {
			g.state.BaseTerm = g.state.Term
		}
		g.state.Snapshot = slices.Clone(g.read(g.call("save", nil)))
		g.state.Base, g.state.Log = g.applied, slices.Clone(g.state.Log[n:])
		if g.is("compact-drops-whole-log") && g.role != plugin.Leader {
			g.state.Log = nil
			g.commit = min(g.commit, g.applied)
		}
	}
}

func (g *graduate) finishStep() {
	if !g.is("compacts-at-once") {
		g.compact()
	}
	if !g.is("applies-on-timer") {
		g.applyAll()
	}
	if g.is("compacts-at-once") {
		g.compact()
	}
	g.persist()
	g.note()
}

func (g *graduate) persist() {
	d, w := &g.state, &g.written
	same := 0
	for same < min(len(d.Log), len(w.Log)) && d.Log[same] == w.Log[same] {
		same++
	}
	changed := d.Term != w.Term || d.Vote != w.Vote || d.Base != w.Base || same != len(d.Log) || same != len(w.Log)

	// People persist wherever the state changes. So only the next change makes up for a forgotten call.
	if g.forgetsToPersist {
		g.forgetsToPersist, g.forgotten = false, g.summary()
	}
	if changed && (g.forgotten == "" || g.forgotten != g.summary()) {
		g.forgotten = ""
		r, call := change{*d, 0}, "replace"
		if !g.hasTornTail && d.Base == w.Base {
			r.Snapshot, r.Log, r.Keep, call = nil, d.Log[same:], same, "append"
		}
		line, _ := json.Marshal(r)
		g.call(call, append(line, '\n'))
		g.hasTornTail, g.written = false, *d
		g.written.Log = slices.Clone(d.Log)
	}
}

func (g *graduate) note() {
	d := &g.state
	if g.is("silent") {
		return
	}
	g.call("note", nil, g.role, d.Term, d.Vote, g.leader, g.commit)
	if g.is("no-log-notes") {
		return
	}
	cells := []byte{}
	for _, e := range d.Log {
		le := binary.LittleEndian
		cells = le.AppendUint32(le.AppendUint32(le.AppendUint32(cells, e.Term), e.Client), e.Number)
	}
	g.memory = cells
	g.call("note_log", nil, d.Base+1, 0, uint32(len(d.Log)))
}

// summary returns a text that differs after each change of the durable state.
func (g *graduate) summary() string {
	t, _ := g.termAt(g.lastIndex())
	return fmt.Sprint(g.state.Term, g.state.Vote, g.state.Base, len(g.state.Log), t)
}

func (g *graduate) Call(name string, a ...uint32) (err error) {
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("panic: %v", r)
		}
	}()
	switch name {
	case "parley_start":
		g.start(a[0], a[1], a[2], g.read(a[3]))
	case "parley_message":
		m := rpc{kind: a[1], term: a[2], yes: consensus.MessageFlags(a[3])&consensus.FlagYes != 0}
		m.decode(g.read(a[4]))
		g.receive(a[0], m)
	case "parley_timer":
		g.timer(a[0])
	case "parley_request":
		e := entry{g.state.Term, a[0], a[1], string(g.read(a[2]))}
		switch {
		case g.role == plugin.Leader:
			g.state.Log, g.forgetsToPersist = append(g.state.Log, e), g.is("leader-append-not-persisted")
			if !g.is("lazy") && !g.is("batches") {
				g.sendAll()
			}
		case g.is("never-redirects"):
		case g.is("names-no-leader"):
			g.call("refuse", nil, e.Client, e.Number, 0)
		default:
			g.call("refuse", nil, e.Client, e.Number, g.leader)
		}
	}
	g.finishStep()
	return nil
}
