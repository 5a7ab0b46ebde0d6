package raft

import (
	"slices"

	"parley/consensus"
)

// Raft is one server. Only Step changes its state.
type Raft struct {
	id       consensus.NodeID
	founders consensus.NodeSet // the voters with which the cluster began
	wiped    bool              // the disk was erased at some time
	opt      options
	off      consensus.RuleSet // rules that are switched off
	rand     consensus.Rand    // of the election timeouts
	now      consensus.Time    // the server's clock during the present step

	// Persistent state on all servers (Figure 2), as on disk once the step is over.
	term     consensus.Term   // currentTerm
	vote     consensus.NodeID // votedFor, in term
	log      log              // log[]
	snapshot snapshot         // replaces the log up to its index (§7)
	unsaved  bool             // term or vote changed and are not yet in Effects.Write

	// Volatile state on all servers (Figure 2).
	// Invariant, while all rules are on: snapshot.index <= applied <= commit <= log.last().
	commit  consensus.Index // commitIndex
	applied consensus.Index // lastApplied
	role    uint8
	leader  consensus.NodeID // of term, if known

	machine  consensus.Machine
	info     *consensus.MachineInfo // may be nil
	sessions consensus.Sessions
	lessor   consensus.Lessor // of the machine's deadlines, while this server leads

	// What follows from the log and the snapshot.
	configs []configuration // that of the snapshot, then those in the log; the last one is in force
	stubs   bool            // the server has got entries or a snapshot without data; see witness.go

	// Volatile state of a follower.
	contact  leaderContact
	incoming incomingSnapshot

	// Volatile state of a candidate.
	votes consensus.NodeSet // the servers that voted for it in term, or would vote for it in the next one

	// Volatile state of a leader (Figure 2, reinitialized after election).
	progress   []progress       // by NodeID, its own included; nil when not leading; nextIndex[] and matchIndex[]
	pending    []waiting        // requests that wait for their entry to be applied, ascending by index
	transferee consensus.NodeID // the server that the leader is handing over to, or None
	round      uint32           // the number of the last round of heartbeats that confirms the leadership
	lease      lease

	reads       []read     // reads that wait at a leader or a follower
	unconfirmed []position // the end of the log at each write that is not durable yet, oldest first
}

// The roles, as places in Protocol.Roles.
const (
	Follower uint8 = iota
	Candidate
	Leader
	PreCandidate
)

// The timers, as places in Protocol.Timers.
const (
	ElectionTimer consensus.TimerID = iota
	HeartbeatTimer
	DeadlineTimer
	QuorumTimer
	TransferTimer
	LeaseTimer
)

// New returns a server that waits for InputStart.
func New(c consensus.Config) consensus.Engine {
	r := &Raft{
		id: c.ID, founders: c.Nodes, wiped: c.Wiped, rand: consensus.Rand(c.Seed),
		opt: readOptions(c.Settings.Options), off: c.Settings.Off,
		machine: c.Machine, info: c.Info, lessor: consensus.Lessor{Timer: DeadlineTimer, Rule: ruleTime},
	}
	r.configs = []configuration{r.firstConfig()}
	return r
}

// Step takes one input and adds what follows from it to out.
func (r *Raft) Step(in *consensus.Input, out *consensus.Effects) {
	r.now = in.Now
	termBefore := r.term
	switch in.Kind {
	case consensus.InputStart:
		r.start(in.Disk, out)
	case consensus.InputMessage:
		r.receive(&in.Message, out)
	case consensus.InputTimer:
		r.expire(in.Timer, out)
	case consensus.InputRequest:
		r.request(&in.Request, out)
	case consensus.InputConfigure:
		r.configure(&in.Settings, out)
	case consensus.InputDurable:
		r.countOwnCopy(out)
	case consensus.InputOperations:
		r.operate(in.Operations, out)
	}
	// Many inputs can make these three due.
	if len(r.reads) > 0 {
		r.serveReads(out)
	}
	if r.role == Leader && r.config().index > 0 {
		r.finishChange(out)
	}
	if r.opt.snapshotEvery > 0 {
		r.compactIfDue(out)
	}
	r.persistFirst(r.term != termBefore, out)
	r.lessor.Update(r.machine, r.role == Leader, r.term, r.now, 0, out)
}

// receive passes a message to its handler. The sender need not be in the server's configuration,
// because that may be out of date (thesis 4.1). It ignores invalid messages, because messages can come
// from untrusted programs.
func (r *Raft) receive(m *consensus.Message, out *consensus.Effects) {
	valid := m.From.IsNode() && m.From != r.id && m.Term <= TermMax && (m.Term > 0 || m.Kind == KindPreVoteReply)
	if !valid || !r.dispatch(m, out) {
		r.fire(out, ruleMalformed, 0, m.From)
	}
}

// dispatch decodes a message and handles it. It returns false if the message is invalid.
func (r *Raft) dispatch(m *consensus.Message, out *consensus.Effects) bool {
	switch m.Kind {
	case KindAppendEntries:
		q, ok := decodeAppendRequest(m.Data, m.Term)
		if ok {
			r.seeTerm(m, out)
			r.appendEntries(m, &q, out)
		}
		return ok
	case KindAppendEntriesReply:
		q, ok := decodeAppendReply(m.Data)
		if ok && r.acceptsReply(m, q.round, out) {
			r.appendAnswered(m.From, &q, out)
		}
		return ok
	case KindRequestVote:
		q, ok := decodeVoteRequest(m.Data)
		if ok && !r.staysWithLeader(m, q, out) {
			r.seeTerm(m, out)
			r.requestVote(m, q, out)
		}
		return ok
	case KindRequestVoteReply:
		q, ok := decodeVoteReply(m.Data)
		if ok && !r.seeTerm(m, out) {
			r.countVote(m, q, out)
		}
		return ok
	case KindPreVote:
		q, ok := decodeVoteRequest(m.Data)
		if ok {
			r.preVote(m, q, out)
		}
		return ok
	case KindPreVoteReply:
		q, ok := decodeVoteReply(m.Data)
		if ok {
			r.countPreVote(m, q, out)
		}
		return ok
	case KindInstallSnapshot:
		q, ok := decodeInstallRequest(m.Data, m.Term)
		if ok {
			r.seeTerm(m, out)
			r.installSnapshot(m, &q, out)
		}
		return ok
	case KindInstallSnapshotReply:
		q, ok := decodeInstallReply(m.Data)
		if ok && r.acceptsReply(m, q.round, out) {
			r.installAnswered(m.From, &q, out)
		}
		return ok
	case KindReadIndex, KindReadIndexReply:
		q, ok := decodeReadMessage(m.Data)
		if ok {
			r.seeTerm(m, out)
			r.receiveRead(m, q, out)
		}
		return ok
	case KindTimeoutNow:
		ok := len(m.Data) == 0
		if ok {
			r.seeTerm(m, out)
			r.timeoutNow(m, out)
		}
		return ok
	}
	return false
}

// expire handles a timer. It ignores one that no longer belongs to the role.
func (r *Raft) expire(t consensus.TimerID, out *consensus.Effects) {
	if r.role != Leader {
		if t == ElectionTimer {
			r.electionTimedOut(out)
		}
		return
	}
	switch t {
	case HeartbeatTimer:
		r.sendHeartbeats(out)
		r.yieldToPriority(out)
	case DeadlineTimer:
		for _, q := range r.lessor.HandleTimer(r.machine, r.term, r.now, out) {
			r.propose(&q, out)
		}
	case QuorumTimer:
		r.checkQuorum(out)
	case TransferTimer:
		r.abortTransfer(out)
	case LeaseTimer:
		r.leaseExpired(out)
	}
}

// configure applies new settings. A timer restarts if its time changed.
func (r *Raft) configure(s *consensus.Settings, out *consensus.Effects) {
	old := r.opt
	r.opt, r.off = readOptions(s.Options), s.Off
	if r.role != Leader {
		if r.opt.electionMin != old.electionMin || r.opt.electionMax != old.electionMax {
			r.waitForLeader(out)
		}
		return
	}
	if r.opt.heartbeat != old.heartbeat {
		out.Set(HeartbeatTimer, r.opt.heartbeat)
	}
	if r.opt.checkQuorum != old.checkQuorum {
		r.beginQuorumCheck(out)
	}
	if r.opt.leaseSpan() != old.leaseSpan() {
		r.dropLease(out)
	}
}

// Clone returns an independent copy. The log is shared; see log. Snapshots and the lists in a
// configuration never change.
func (r *Raft) Clone() consensus.Engine {
	c := *r
	c.log = r.log.share()
	c.machine = r.machine.Clone()
	c.sessions = r.sessions.Clone()
	c.lessor = r.lessor.Clone()
	c.incoming.data = slices.Clip(r.incoming.data)
	c.configs = slices.Clip(r.configs)
	c.progress = append([]progress(nil), r.progress...)
	c.pending = append([]waiting(nil), r.pending...)
	c.lease.rounds = append([]roundStart(nil), r.lease.rounds...)
	c.reads = append([]read(nil), r.reads...)
	c.unconfirmed = append([]position(nil), r.unconfirmed...)
	return &c
}

// send sends a message of the server's term. Its data was appended to out.Buffer.
func (r *Raft) send(out *consensus.Effects, to consensus.NodeID, kind consensus.MessageKind, flags consensus.MessageFlags, data []byte) {
	out.Send(consensus.Message{From: r.id, To: to, Kind: kind, Flags: flags, Term: r.term}, data)
}

// replyFlags returns the flags of a reply that says yes or no.
func replyFlags(yes bool) consensus.MessageFlags {
	if yes {
		return consensus.FlagReply | consensus.FlagYes
	}
	return consensus.FlagReply | consensus.FlagNo
}

// milliseconds returns a span for a sentence. A clock that was set back can make a span negative.
func milliseconds(d consensus.Duration) uint32 { return uint32(max(d, 0) / consensus.Millisecond) }

// Each change of a variable adds a note, so that the notes of a run describe the whole
// state.

func (r *Raft) fire(out *consensus.Effects, rule consensus.RuleID, outcome uint8, peer consensus.NodeID, numbers ...uint32) {
	out.Fire(rule, outcome, peer, r.term, numbers...)
}

func (r *Raft) setRole(out *consensus.Effects, role uint8) {
	if r.role != role {
		r.role = role
		out.Note(consensus.Note{Kind: consensus.NoteRole, Sub: role})
	}
}

// setTerm starts a newer term, in which the server has not voted and knows no leader.
func (r *Raft) setTerm(out *consensus.Effects, term consensus.Term) {
	r.term, r.unsaved = term, true
	out.Note(consensus.Note{Kind: consensus.NoteTerm, Term: term})
	r.setVote(out, consensus.None)
	r.setLeader(out, consensus.None)
	r.turnAwayReads(out)
	r.contact.recent = r.contact.recent && r.opt.leases // a lease does not end with its term
}

func (r *Raft) setVote(out *consensus.Effects, to consensus.NodeID) {
	if r.vote != to {
		r.vote, r.unsaved = to, true
		out.Note(consensus.Note{Kind: consensus.NoteVote, Peer: to, Term: r.term})
	}
}

func (r *Raft) setLeader(out *consensus.Effects, leader consensus.NodeID) {
	if r.leader != leader {
		r.leader = leader
		out.Note(consensus.Note{Kind: consensus.NoteLeader, Peer: leader})
	}
}

func (r *Raft) setVotes(out *consensus.Effects, votes consensus.NodeSet) {
	if r.votes != votes {
		r.votes = votes
		out.Tally(votes)
	}
}

func (r *Raft) setCommit(out *consensus.Effects, i consensus.Index) {
	if r.commit != i {
		r.commit = i
		out.Note(consensus.Note{Kind: consensus.NoteCommit, A: uint32(i)})
	}
}

// addEntry appends an entry to the log and to the disk.
func (r *Raft) addEntry(out *consensus.Effects, e *consensus.Entry) {
	r.save(out)
	r.log.add(e)
	i := r.log.last()
	out.Write = mark.AppendEntry(out.Write, recordEntry, i, e)
	noteEntry(out, e, i)
	if e.Client == consensus.None && e.Seq != consensus.SeqNoOp && r.readEntry(e, i) {
		r.configChanged(out)
	}
}

// readEntry takes note of a new entry without a client. It reports whether the entry is a configuration.
func (r *Raft) readEntry(e *consensus.Entry, i consensus.Index) bool {
	if e.Seq == seqStub {
		r.stubs = true
		return false
	}
	members, ok := consensus.DecodeMembership(e.Command)
	if ok {
		r.configs = append(r.configs, r.newConfig(members, i))
	}
	return ok
}

// removeFrom removes the entries from index i on.
func (r *Raft) removeFrom(out *consensus.Effects, i consensus.Index) {
	r.save(out)
	r.log.truncate(i)
	out.Write = appendTruncate(out.Write, i)
	out.Note(consensus.Note{Kind: consensus.NoteTruncate, A: uint32(i)})
	// Committed entries never conflict with a leader's (sections 5.3, 5.4), unless a rule
	// is off.
	r.setCommit(out, min(r.commit, i-1))
	r.revertConfig(i, out)
}

// tellAll adds notes of all variables after a start.
func (r *Raft) tellAll(out *consensus.Effects) {
	out.Note(consensus.Note{Kind: consensus.NoteRole, Sub: r.role})
	out.Note(consensus.Note{Kind: consensus.NoteTerm, Term: r.term})
	out.Note(consensus.Note{Kind: consensus.NoteVote, Peer: r.vote, Term: r.term})
	out.Note(consensus.Note{Kind: consensus.NoteLeader, Peer: r.leader})
	out.Note(consensus.Note{Kind: consensus.NoteTruncate, A: uint32(r.log.last()) + 1})
	if r.snapshot.index > 0 {
		out.Note(consensus.Note{Kind: consensus.NoteCompact, A: uint32(r.snapshot.index)})
		out.Note(consensus.Note{Kind: consensus.NoteCommit, A: uint32(r.commit)})
	}
	for i := r.log.base + 1; i <= r.log.last(); i++ {
		e := r.log.at(i)
		noteEntry(out, &e, i)
	}
	if c := r.config(); c.index > 0 {
		out.Members(&c.Membership, c.index)
	}
}
