package paxos

import (
	"slices"

	"parley/consensus"
)

// multi is one node of Multi-Paxos: "Paxos Made Simple", section 3, with the roles of
// "Paxos Made Moderately Complex" in one node. Every node is an acceptor and a learner (a
// replica in the second paper). It can become the leader, the distinguished proposer, whose
// phase 1 covers all slots.
type multi struct {
	replica // term is the acceptor's promise for all slots
	opt     multiOptions

	highestSeen  consensus.Term   // highest ballot that the node has seen
	leaderBallot consensus.Term   // highest ballot of a leader that has sent a message
	leader       consensus.NodeID // the leader that the node follows, or None
	asking       bool             // the node has asked for decisions and waits for the reply

	// State of a proposer in phase 1 and of a leader, for its own ballot.
	ballot       consensus.Term
	promises     consensus.NodeSet // the acceptors that have promised the ballot
	preparedFrom consensus.Index   // the promises cover all slots from here on
	chosenBefore consensus.Index   // all slots up to here were chosen earlier, as the promises report
	recovered    []recoveredVote   // the accepted proposals that the promises reported, ascending by slot

	// State of a leader.
	nextSlot consensus.Index   // where the next value is proposed
	open     []inflight        // proposed but not yet chosen, ascending by slot
	match    []consensus.Index // for each of peers, the highest slot that it has accepted from this leader
	stalled  int               // the number of heartbeats for which catchUp has made no progress

	// gapMax is the largest number of empty slots in a row on a valid disk. It is SlotMax, because a new leader that is
	// far behind leaves such a gap. MultiPaxosEpoch1 has a lower limit.
	gapMax int
}

// CachedBytes implements consensus.Caching. A proposer also holds the commands that only other nodes have stored.
func (m *multi) CachedBytes() int {
	size := m.replica.CachedBytes()
	for i := range m.recovered {
		size += len(m.recovered[i].entry.Command)
	}
	return size
}

// recoveredVote is the accepted proposal with the highest ballot that phase 1 found in a slot.
type recoveredVote struct {
	slot       consensus.Index
	entry      consensus.Entry
	acceptedBy consensus.NodeSet // the acceptors of this value, with any ballot
}

// inflight is a slot in phase 2 (a commander, in Paxos Made Moderately Complex).
type inflight struct {
	slot    consensus.Index
	acks    consensus.NodeSet // the acceptors of the leader's ballot
	overdue bool              // a heartbeat has passed since the accept request was sent, so the next one repeats the request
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
)

// newMulti returns a node of Multi-Paxos that waits for InputStart.
func newMulti(c consensus.Config) consensus.Engine {
	m := &multi{replica: newReplica(&c), opt: readMultiOptions(c.Settings.Options, c.Nodes), gapMax: int(SlotMax)}
	m.lessor = consensus.Lessor{Timer: DeadlineTimer, Rule: ruleMultiTime}
	return m
}

// Step takes one input and adds what follows from it to out.
func (m *multi) Step(in *consensus.Input, out *consensus.Effects) {
	switch in.Kind {
	case consensus.InputStart:
		m.start(in.Disk, out)
	case consensus.InputMessage:
		m.receive(&in.Message, out)
	case consensus.InputTimer:
		m.handleTimer(in.Timer, in.Now, out)
	case consensus.InputRequest:
		m.handleRequest(&in.Request, out)
	case consensus.InputConfigure:
		m.configure(&in.Settings, out)
	}
	m.persistFirst(out)
	m.lessor.Update(m.machine, m.role == Leader, m.ballot, in.Now, 0, out)
}

// start starts the node with the state on its disk. It does not lead.
func (m *multi) start(disk []byte, out *consensus.Effects) {
	d, validBytes, err := readDisk(disk, m.gapMax)
	m.term = d.Promised
	out.Note(consensus.Note{Kind: consensus.NoteRole, Sub: m.role})
	out.Note(consensus.Note{Kind: consensus.NoteTerm, Term: m.term})
	out.Note(consensus.Note{Kind: consensus.NoteLeader, Peer: m.leader})
	m.restore(&d, out)
	m.highestSeen = m.term
	for i := m.firstUnchosen(); i <= m.log.last; i++ {
		m.highestSeen = max(m.highestSeen, m.log.at(i).Term)
	}
	m.setQuorums(m.opt.quorums, out)
	m.noteRestart(&d, len(disk), validBytes, err, out)
	m.waitForLeader(out)
}

// receive passes a message to its handler. It ignores invalid messages.
func (m *multi) receive(msg *consensus.Message, out *consensus.Effects) {
	body, ok := m.validate(msg)
	if !ok || msg.Kind == KindAccepted && !isBallot(msg.Term, m.id) {
		m.fire(out, ruleMalformed, 0, msg.From)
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
	case KindAsk:
		if n := m.sendChosen(msg.From, &body, out); n > 0 {
			m.fire(out, ruleAsk, askAnswered, msg.From, uint32(body.slot), uint32(n))
		}
	}
}

// handleTimer handles a timer. It ignores one that no longer belongs to the role.
func (m *multi) handleTimer(t consensus.TimerID, now consensus.Time, out *consensus.Effects) {
	switch {
	case t == ElectionTimer && m.role == Acceptor:
		outcome := detectorSilent
		if m.leader == consensus.None {
			outcome = detectorNobody
		}
		m.fire(out, ruleDetector, outcome, m.leader)
		m.startPhase1(out)
	case t == ElectionTimer && m.role == Proposer:
		m.prepareAgain(out)
	case t == HeartbeatTimer && m.role == Leader:
		m.handleHeartbeatTimer(out)
	case t == DeadlineTimer && m.role == Leader:
		m.queueExpiries(m.lessor.HandleTimer(m.machine, m.ballot, now, out))
		m.fillWindow(out)
	}
}

// configure applies new settings. A timer restarts if its time changed. The sizes of the
// quorums never change, unless the rule that quorums overlap is off.
func (m *multi) configure(settings *consensus.Settings, out *consensus.Effects) {
	old := m.opt
	m.off, m.opt = settings.Off, readMultiOptions(settings.Options, m.nodes)
	m.setQuorums(m.opt.quorums, out)
	switch {
	case m.role == Leader && m.opt.heartbeat != old.heartbeat:
		out.Set(HeartbeatTimer, m.opt.heartbeat)
	case m.role != Leader && (m.opt.electionMin != old.electionMin || m.opt.electionMax != old.electionMax):
		m.waitForLeader(out)
	}
	m.settle(out)
	m.fillWindow(out)
}

// Clone returns an independent copy.
func (m *multi) Clone() consensus.Engine {
	c := *m
	c.replica = m.replica.clone()
	c.recovered = slices.Clone(m.recovered)
	c.open = slices.Clone(m.open)
	c.match = slices.Clone(m.match)
	return &c
}

// setTerm makes a ballot the acceptor's promise.
func (m *multi) setTerm(b consensus.Term, out *consensus.Effects) {
	m.term = b
	m.highestSeen = max(m.highestSeen, b)
	out.Write = appendPair(out.Write, recordPromise, 0, b)
	out.Note(consensus.Note{Kind: consensus.NoteTerm, Term: b})
}

func (m *multi) setLeader(id consensus.NodeID, out *consensus.Effects) {
	if m.leader != id {
		m.leader = id
		out.Note(consensus.Note{Kind: consensus.NoteLeader, Peer: id})
	}
}

func (m *multi) setPromises(set consensus.NodeSet, out *consensus.Effects) {
	if m.promises != set {
		m.promises = set
		out.Tally(set)
	}
}

// waitForLeader restarts the election timer with a random timeout, so that two nodes rarely
// time out together.
func (m *multi) waitForLeader(out *consensus.Effects) {
	spread := m.rand.Below(int64(m.opt.electionMax-m.opt.electionMin) + 1)
	out.Set(ElectionTimer, m.opt.electionMin+consensus.Duration(spread))
}
