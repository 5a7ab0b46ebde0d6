package raft

import (
	"slices"

	"parley/consensus"
)

// Raft is one server. Only Step changes its state.
type Raft struct {
	id            consensus.NodeID
	initialVoters consensus.NodeSet
	diskWiped     bool // the disk was erased at some time
	opt           options
	rulesOff      consensus.RuleSet
	rand          consensus.Rand // draws the election timeouts
	now           consensus.Time // the server's clock during the present step

	// Persistent state on all servers (Figure 2), as on disk once the step is over.
	term            consensus.Term   // currentTerm
	vote            consensus.NodeID // votedFor, in term
	log             log              // log[]
	snapshot        snapshot         // replaces the log up to its index (§7)
	termOrVoteDirty bool             // term or vote has changed and is not yet in Effects.Write

	// Volatile state on all servers (Figure 2).
	// Invariant, while all rules are on: snapshot.index <= applied <= commit <= log.last().
	commit  consensus.Index // commitIndex
	applied consensus.Index // lastApplied
	role    uint8
	leader  consensus.NodeID // the leader of the current term, or None

	machine     consensus.Machine
	machineInfo *consensus.MachineInfo // may be nil
	sessions    consensus.Sessions
	lessor      consensus.Lessor // waits for the machine's deadlines while this server leads

	// State that is derived from the log and the snapshot.
	configs []configuration // the snapshot's configuration, then those in the log; the last one is in force

	trailingLogBytes int // size of the commands that the snapshot covers, but that stay in the in-memory log

	// Volatile state of a follower.
	leaderContact    leaderContact
	incomingSnapshot incomingSnapshot

	// Volatile state of a candidate.
	votes consensus.NodeSet // the servers that granted their vote in this term, or their pre-vote for the next one

	// Volatile state of a leader (Figure 2, reinitialized after election).
	progress        []progress       // nextIndex[] and matchIndex[] by NodeID, including the leader; nil when not leading
	pendingRequests []pendingRequest // requests that wait for their entry to be applied, ascending by index
	transferee      consensus.NodeID // the server that the leader is handing over to, or None
	round           uint32           // the number of the last round of heartbeats that confirms the leadership
	lease           lease

	pendingReads   []pendingRead   // reads that wait at a leader or a follower
	unsyncedWrites []unsyncedWrite // oldest first
	queuedWrite    []byte          // records that wait for those writes to end; see queueBehindSlowWrite
	diskBusySince  consensus.Time  // when the disk began or last finished one of those writes; only with heartbeatsWait
}

// The roles, as positions in Protocol.Roles.
const (
	Follower uint8 = iota
	Candidate
	Leader
	PreCandidate
)

// The timers, as positions in Protocol.Timers.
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
		id: c.ID, initialVoters: c.Nodes, diskWiped: c.Wiped, rand: consensus.Rand(c.Seed),
		opt: readOptions(c.Settings.Options), rulesOff: c.Settings.Off,
		machine: c.Machine, machineInfo: c.Info, lessor: consensus.Lessor{Timer: DeadlineTimer, Rule: ruleTimeThroughLog},
	}
	r.configs = []configuration{r.firstConfig()}
	return r
}

// Step handles one input and adds its effects to out.
func (r *Raft) Step(in *consensus.Input, out *consensus.Effects) {
	r.now = in.Now
	termBefore := r.term

	switch in.Kind {
	case consensus.InputStart:
		r.start(in.Disk, out)
	case consensus.InputMessage:
		r.receive(&in.Message, out)
	case consensus.InputTimer:
		r.handleTimer(in.Timer, out)
	case consensus.InputRequest:
		r.handleRequest(&in.Request, out)
	case consensus.InputConfigure:
		r.configure(&in.Settings, out)
	case consensus.InputDurable:
		r.finishWrite(out)
	case consensus.InputOperations:
		r.handleOperations(in.Operations, out)
	}

	// Many kinds of inputs can complete a read or a change of members, or make a snapshot due.
	if len(r.pendingReads) > 0 {
		r.serveReads(out)
	}
	if r.role == Leader && r.config().index > 0 {
		r.finishChange(out)
	}
	if r.opt.snapshotEvery > 0 {
		r.compactIfDue(out)
	}

	r.persistBeforeReply(r.term != termBefore, out)
	const noDelay = 0
	r.lessor.Update(r.machine, r.role == Leader, r.term, r.now, noDelay, out)
}

// receive passes a message to its handler. It ignores invalid messages, because messages can come from untrusted
// programs. The sender need not be a member, because the server's configuration may be out of date (thesis 4.1).
func (r *Raft) receive(m *consensus.Message, out *consensus.Effects) {
	validSender := m.From.IsNode() && m.From != r.id
	validTerm := m.Term <= TermMax && (m.Term > 0 || m.Kind == KindPreVoteReply)
	if !validSender || !validTerm || !r.dispatch(m, out) {
		r.fire(out, ruleMalformed, onlyOutcome, m.From)
	}
}

// dispatch decodes a message and handles it. It returns false if the message is invalid.
func (r *Raft) dispatch(m *consensus.Message, out *consensus.Effects) bool {
	switch m.Kind {
	case KindAppendEntries:
		body, ok := decodeAppendRequest(m.Data, m.Term)
		if ok {
			r.adoptNewerTerm(m, out)
			r.handleAppendEntries(m, &body, out)
		}
		return ok
	case KindAppendEntriesReply:
		body, ok := decodeAppendReply(m.Data)
		if ok && r.acceptReply(m, body.round, out) {
			r.handleAppendReply(m.From, &body, out)
		}
		return ok
	case KindRequestVote:
		body, ok := decodeVoteRequest(m.Data)
		if ok && !r.staysWithLeader(m, body, out) {
			r.adoptNewerTerm(m, out)
			r.handleRequestVote(m, body, out)
		}
		return ok
	case KindRequestVoteReply:
		body, ok := decodeVoteReply(m.Data)
		if ok && !r.adoptNewerTerm(m, out) {
			r.countVote(m, body, out)
		}
		return ok
	case KindPreVote:
		// The sender has not started the term that it asks about, so that term is not adopted.
		body, ok := decodeVoteRequest(m.Data)
		if ok {
			r.handlePreVote(m, body, out)
		}
		return ok
	case KindPreVoteReply:
		// A grant repeats the term that was asked about, so countPreVote adopts only the term of a refusal.
		body, ok := decodeVoteReply(m.Data)
		if ok {
			r.countPreVote(m, body, out)
		}
		return ok
	case KindInstallSnapshot:
		body, ok := decodeInstallRequest(m.Data, m.Term)
		if ok {
			r.adoptNewerTerm(m, out)
			r.handleInstallSnapshot(m, &body, out)
		}
		return ok
	case KindInstallSnapshotReply:
		body, ok := decodeInstallReply(m.Data)
		if ok && r.acceptReply(m, body.round, out) {
			r.handleInstallReply(m.From, &body, out)
		}
		return ok
	case KindReadIndex, KindReadIndexReply:
		body, ok := decodeReadMessage(m.Data)
		if ok {
			r.adoptNewerTerm(m, out)
			r.receiveRead(m, body, out)
		}
		return ok
	case KindTimeoutNow:
		ok := len(m.Data) == 0
		if ok {
			r.adoptNewerTerm(m, out)
			r.handleTimeoutNow(m, out)
		}
		return ok
	}
	return false
}

// handleTimer handles a timer. It ignores a timer that belongs to the server's earlier role.
func (r *Raft) handleTimer(t consensus.TimerID, out *consensus.Effects) {
	if r.role != Leader {
		if t == ElectionTimer {
			r.handleElectionTimeout(out)
		}
		return
	}
	switch t {
	case HeartbeatTimer:
		r.sendHeartbeats(out)
	case DeadlineTimer:
		r.expireDeadlines(out)
	case QuorumTimer:
		r.checkQuorum(out)
	case TransferTimer:
		r.abortTransfer(out)
	case LeaseTimer:
		r.expireLease(out)
	}
}

// configure applies new settings. A timer restarts if its duration changed.
func (r *Raft) configure(s *consensus.Settings, out *consensus.Effects) {
	old := r.opt
	r.opt = readOptions(s.Options)
	r.rulesOff = s.Off
	if r.opt.heartbeatsWait && !old.heartbeatsWait { // nobody has timed the write that may be under way
		r.diskBusySince = r.now
	}

	if r.role != Leader {
		if r.opt.electionMin != old.electionMin || r.opt.electionMax != old.electionMax {
			r.resetElectionTimer(out)
		}
		return
	}
	if r.opt.heartbeat != old.heartbeat {
		out.SetTimer(HeartbeatTimer, r.opt.heartbeat)
	}
	if r.opt.checkQuorum != old.checkQuorum || r.opt.leaderLease != old.leaderLease {
		r.beginQuorumCheck(out)
	}
	if r.opt.leaseDuration() != old.leaseDuration() {
		r.dropLease(out)
	}
}

// Clone returns an independent copy. The log is shared; see log. Snapshots and the lists in a
// configuration never change.
func (r *Raft) Clone() consensus.Engine {
	c := *r
	c.log = r.log.sharedCopy()
	c.machine = r.machine.Clone()
	c.sessions = r.sessions.Clone()
	c.lessor = r.lessor.Clone()
	c.incomingSnapshot.data = slices.Clip(r.incomingSnapshot.data)
	c.configs = slices.Clip(r.configs)
	c.progress = slices.Clone(r.progress)
	c.pendingRequests = slices.Clone(r.pendingRequests)
	c.lease.Lease = r.lease.Clone()
	c.pendingReads = slices.Clone(r.pendingReads)
	c.unsyncedWrites = slices.Clone(r.unsyncedWrites)
	c.queuedWrite = slices.Clip(r.queuedWrite)
	return &c
}

// send sends a message with the server's term. The caller builds data by appending to out.Buffer().
func (r *Raft) send(
	out *consensus.Effects, to consensus.NodeID, kind consensus.MessageKind, flags consensus.MessageFlags, data []byte,
) {
	out.Send(consensus.Message{From: r.id, To: to, Kind: kind, Flags: flags, Term: r.term}, data)
}

const noFlags consensus.MessageFlags = 0

// replyFlags returns the flags of a reply that grants or refuses.
func replyFlags(granted bool) consensus.MessageFlags {
	if granted {
		return consensus.FlagReply | consensus.FlagYes
	}
	return consensus.FlagReply | consensus.FlagNo
}

// milliseconds returns a duration as an argument for a rule's sentence. It returns 0 for a negative duration, which a
// clock that was set back can cause.
func milliseconds(d consensus.Duration) uint32 { return uint32(max(d, 0) / consensus.Millisecond) }
