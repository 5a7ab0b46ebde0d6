package paxos

import (
	"errors"
	"slices"

	"parley/consensus"
)

// multi is one node of Multi-Paxos: "Paxos Made Simple", section 3, with the roles of
// "Paxos Made Moderately Complex" in one node. Every node is an acceptor and a learner (a
// replica in the second paper). It can become the leader, the distinguished proposer, whose
// phase 1 covers all slots.
type multi struct {
	replica     // replica.promisedBallot is the acceptor's promise for all slots
	opt         multiOptions
	machineInfo *consensus.MachineInfo // may be nil
	now         consensus.Time         // of the current input

	highestBallot   consensus.Term   // the highest one that the node has seen
	leaderBallot    consensus.Term   // highest ballot of a leader that has sent a message
	leader          consensus.NodeID // the leader that the node follows, or None
	awaitsDecisions bool             // an ask message has no reply yet
	catchUpRetries  int              // how often catchUp has run phase 1 again since it last succeeded

	grantedUntil      consensus.Time // see grantLease
	fence             Fence          // the one with the highest ballot that the node knows of
	snapshot          Snapshot       // up to log.base
	incomingSnapshot  incomingSnapshot
	outgoingSnapshots []Snapshot // for each of peers, the one that it was sent last; may be nil

	// State of a proposer in phase 1 and of a leader, for its own ballot.
	ballot         consensus.Term
	promisedBy     consensus.NodeSet // the acceptors that have promised the ballot
	preparedFrom   consensus.Index   // the promises cover all slots from here on
	recoveredVotes []recoveredVote   // the accepted proposals that the promises reported, ascending by slot

	// State of a leader.
	nextSlot          consensus.Index   // where the next value is proposed
	openSlots         []openSlot        // proposed but not yet chosen, ascending by slot
	matchSlots        []consensus.Index // for each of peers, the highest slot that it has accepted from this leader
	stalledHeartbeats int               // the number of heartbeat intervals in which catchUp has made no progress
	takeoverSlot      consensus.Index   // the last slot that phase 1 found in use, or else that of the leader's fence

	// The numbered rounds of heartbeats with which a leader confirms that it still leads.
	round, confirmedRound uint32             // the last one that was sent, and that a quorum has acknowledged
	ackedRounds           []uint32           // for each of peers, the last one that it has acknowledged
	unconfirmedTime       consensus.Duration // the heartbeat intervals since confirmedRound last grew
	lease                 consensus.Lease
	pendingReads          []pendingRead
}

// CachedBytes implements consensus.MemoryReporter. A proposer also holds the commands that only other nodes have stored.
func (m *multi) CachedBytes() int {
	size := m.replica.CachedBytes() + m.snapshotBytesInMemory()
	for i := range m.pendingReads {
		size += len(m.pendingReads[i].command)
	}
	for i := range m.recoveredVotes {
		size += len(m.recoveredVotes[i].entry.Command)
	}
	return size
}

// recoveredVote is the accepted proposal with the highest ballot that phase 1 found in a slot.
type recoveredVote struct {
	slot       consensus.Index
	entry      consensus.Entry
	acceptedBy consensus.NodeSet // the acceptors of this value, with any ballot
}

// openSlot is a slot in phase 2 (a commander, in Paxos Made Moderately Complex).
type openSlot struct {
	slot       consensus.Index
	acceptedBy consensus.NodeSet // the acceptors of the leader's ballot
	overdue    bool              // a heartbeat has passed since the accept request was sent, so the next one repeats the request
}

// The roles of a Multi-Paxos node, as positions in Protocol.Roles.
const (
	Acceptor uint8 = iota
	Proposer
	Leader
)

// The timers of Multi-Paxos, as positions in Protocol.Timers.
const (
	ElectionTimer consensus.TimerID = iota
	HeartbeatTimer
	DeadlineTimer
	LeaseTimer
)

// newMulti returns a node of Multi-Paxos that waits for InputStart.
func newMulti(c consensus.Config) consensus.Engine {
	m := &multi{replica: newReplica(&c), opt: readMultiOptions(c.Settings.Options, c.Nodes), machineInfo: c.Info}
	m.initialQuorums = readMultiOptions(initialOptions(&c), c.Nodes).quorums.orMajorities()
	m.lessor = consensus.Lessor{Timer: DeadlineTimer, Rule: ruleMultiDeadline}
	return m
}

// Step handles one input and adds its effects to out.
func (m *multi) Step(in *consensus.Input, out *consensus.Effects) {
	if in.Now < m.now { // The clock was set back. The grant keeps the time that it had left.
		m.grantedUntil -= m.now - in.Now
	}
	m.now = in.Now
	switch in.Kind {
	case consensus.InputStart:
		m.start(in.Disk, out)
	case consensus.InputMessage:
		m.receive(&in.Message, out)
	case consensus.InputTimer:
		m.handleTimer(in.Timer, out)
	case consensus.InputRequest:
		m.handleRequest(&in.Request, out)
	case consensus.InputConfigure:
		m.configure(&in.Settings, out)
	}
	if len(m.pendingReads) > 0 {
		m.serveReads(out)
	}
	if m.opt.snapshotEvery > 0 {
		m.compactIfDue(out)
	}
	m.persistBeforeReply(out)
	const deadlineDelay = 0 // only the leader proposes expiries, so it need not wait for other nodes
	m.lessor.Update(m.machine, m.role == Leader, m.ballot, in.Now, deadlineDelay, out)
}

// start starts the node as an acceptor, with the state on its disk.
func (m *multi) start(disk []byte, out *consensus.Effects) {
	d, validBytes, err := readDisk(disk, int(SlotMax)) // a new leader that is far behind leaves a gap of any size
	if d.Snapshot.Slot > 0 && !m.loadSnapshot(d.Snapshot) {
		d.Snapshot, d.Slots = Snapshot{}, nil
		validBytes = 0
		err = errors.New("invalid snapshot")
	}

	m.promisedBallot, m.fence = d.Promised, d.Fence
	out.Note(consensus.Note{Kind: consensus.NoteRole, Sub: m.role})
	out.Note(consensus.Note{Kind: consensus.NoteTerm, Term: m.promisedBallot})
	out.Note(consensus.Note{Kind: consensus.NoteLeader, Peer: m.leader})
	m.restore(&d, out)

	m.highestBallot = m.promisedBallot
	for i := m.firstUnchosen(); i <= m.log.lastSlot; i++ {
		m.highestBallot = max(m.highestBallot, m.log.entryAt(i).Term)
	}

	m.setQuorums(m.opt.quorums, out)
	m.finishRestart(&d, len(disk), validBytes, err, out)
	m.assumeLeaseAfterRestart(out)
	m.resetElectionTimer(out)
}

// receive passes a message to its handler. It ignores invalid messages.
func (m *multi) receive(msg *consensus.Message, out *consensus.Effects) {
	body, ok := m.decodeAndValidate(msg)
	if !ok || msg.Kind == KindAccepted && !isBallotOf(msg.Term, m.id) {
		m.fire(out, ruleMalformed, onlyOutcome, msg.From)
		return
	}
	switch msg.Kind {
	case KindPrepare:
		m.handlePrepare(msg, &body, out)
	case KindPromise:
		m.countPromise(msg, &body, out)
	case KindAccept:
		m.handleAccept(msg, &body, out)
	case KindAccepted:
		m.countAccepted(msg, &body, out)
	case KindNack:
		m.handleNack(msg, &body, out)
	case KindHeartbeat:
		m.handleHeartbeat(msg, &body, out)
	case KindLearn:
		m.handleLearn(msg, &body, out)
	case KindHeartbeatReply:
		m.countAcknowledgment(msg, body.round, out)
	case KindSnapshot:
		m.handleChunk(msg, &body, out)
	case KindAsk:
		if body.slot <= m.snapshot.Slot {
			m.sendChunk(msg.From, &body, out)
		} else if sentValues := m.sendChosen(msg.From, &body, out); sentValues > 0 {
			m.fire(out, ruleAsk, askAnswered, msg.From, uint32(body.slot), uint32(sentValues))
		}
	}
}

// handleTimer handles a timer. It ignores one that no longer belongs to the role.
func (m *multi) handleTimer(t consensus.TimerID, out *consensus.Effects) {
	switch {
	case t == ElectionTimer && m.role == Acceptor:
		if m.isBoundByLease(m.id, out) {
			m.resetElectionTimer(out)
			return
		}
		outcome := detectorLeaderSilent
		if m.leader == consensus.None {
			outcome = detectorNoLeader
		}
		m.fire(out, ruleFailureDetector, outcome, m.leader)
		m.startPhase1(out)
	case t == ElectionTimer && m.role == Proposer:
		m.resendPrepare(out)
	case t == HeartbeatTimer && m.role == Leader:
		m.handleHeartbeatTimer(out)
	case t == DeadlineTimer && m.role == Leader:
		m.queueExpiries(m.lessor.HandleTimer(m.machine, m.ballot, m.now, out))
		m.fillWindow(out)
	case t == LeaseTimer && m.lease.IsHeld:
		m.lease.IsHeld = false
		m.fire(out, ruleLease, leaseOver, consensus.None)
	}
}

// configure applies new settings. A timer restarts if its duration changed. The sizes of the
// quorums never change, unless the rule that quorums overlap is off.
func (m *multi) configure(settings *consensus.Settings, out *consensus.Effects) {
	old := m.opt
	m.disabledRules = settings.Off
	m.opt = readMultiOptions(settings.Options, m.nodes)
	m.setQuorums(m.opt.quorums, out)
	if m.opt.leaderLease != old.leaderLease || m.opt.leaseDuration != old.leaseDuration {
		m.dropLease(out)
	}
	timeoutChanged := m.opt.electionTimeoutMin != old.electionTimeoutMin || m.opt.electionTimeoutMax != old.electionTimeoutMax
	switch {
	case m.role == Leader && m.opt.heartbeatInterval != old.heartbeatInterval:
		out.SetTimer(HeartbeatTimer, m.opt.heartbeatInterval)
	case m.role != Leader && timeoutChanged:
		m.resetElectionTimer(out)
	}
	m.executeChosen(out)
	m.fillWindow(out)
}

// Clone returns an independent copy.
func (m *multi) Clone() consensus.Engine {
	c := *m
	c.replica = m.replica.clone()
	c.recoveredVotes = slices.Clone(m.recoveredVotes)
	c.openSlots = slices.Clone(m.openSlots)
	c.matchSlots = slices.Clone(m.matchSlots)
	c.incomingSnapshot.Data = slices.Clip(m.incomingSnapshot.Data)
	c.outgoingSnapshots = slices.Clone(m.outgoingSnapshots)
	c.ackedRounds = slices.Clone(m.ackedRounds)
	c.lease = m.lease.Clone()
	c.pendingReads = slices.Clone(m.pendingReads)
	return &c
}

// setPromisedBallot changes the acceptor's promise, and writes it to the disk.
func (m *multi) setPromisedBallot(b consensus.Term, out *consensus.Effects) {
	m.promisedBallot = b
	m.highestBallot = max(m.highestBallot, b)
	out.Write = appendBallotRecord(out.Write, recordPromise, allSlots, b)
	out.Note(consensus.Note{Kind: consensus.NoteTerm, Term: b})
}

// resetElectionTimer restarts the election timer with a random timeout, so that two nodes rarely
// time out together.
func (m *multi) resetElectionTimer(out *consensus.Effects) {
	spread := m.rand.Below(int64(m.opt.electionTimeoutMax-m.opt.electionTimeoutMin) + 1)
	out.SetTimer(ElectionTimer, m.opt.electionTimeoutMin+consensus.Duration(spread))
}
