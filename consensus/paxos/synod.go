package paxos

import (
	"slices"

	"parley/consensus"
)

// synod is one node of the Synod protocol. It runs the algorithm of "Paxos Made Simple",
// section 2, independently for each slot. The options say whether a node is a proposer, an
// acceptor, a learner, or several of these.
type synod struct {
	replica
	opt synodOptions

	// The state of the acceptor and the learner in undecided slots: openSlots[i] belongs to slot
	// baseSlot+1+i. All slots up to baseSlot are decided.
	baseSlot  consensus.Index
	openSlots []instance

	// The proposer has at most one state for a slot, ascending by slot.
	proposerStates []proposerState
	retry          retryTimer
	proposeDepth   int // how many calls of proposePendingRequests are running; 0 between steps

	nextPeerToAsk int // a position in peers
}

// instance is the state of a slot that the node does not know to be decided.
type instance struct {
	// promisedBallot is the acceptor's highest promise. Invariant, while all rules are on:
	// promisedBallot >= ballot of the accepted proposal.
	promisedBallot consensus.Term
	// highestBallot is the highest one that the node has seen in this slot.
	highestBallot consensus.Term
	// acceptedBy is the set of acceptors that accepted value with its ballot, as far as this
	// learner knows.
	acceptedBy   consensus.NodeSet
	value        consensus.Entry
	idleTicks    uint8 // ticks of the learn timer since the last message about the slot; wraps around
	emptyProbes  uint8 // how often phase 1 has found no value to propose in the slot
	mayBeDecided bool  // another node knows of this slot or of a later one
}

// The roles of a Synod node, as positions in Protocol.Roles. A role is what the node is
// doing now. The options define what it may do.
const (
	SynodIdle uint8 = iota
	SynodPreparing
	SynodProposing
)

// The timers of Synod, as positions in Protocol.Timers.
const (
	RetryTimer consensus.TimerID = iota
	LearnTimer
	SynodDeadlineTimer
)

// newSynod returns a node of Synod that waits for InputStart.
func newSynod(c consensus.Config) consensus.Engine {
	s := &synod{replica: newReplica(&c)}
	s.allowsSlotRequests = true
	s.lessor = consensus.Lessor{Timer: SynodDeadlineTimer, Rule: ruleSynodDeadline}
	s.opt = readSynodOptions(c.Settings.Options, c.Nodes)
	s.initialQuorums = readSynodOptions(initialOptions(&c), c.Nodes).quorums.orMajorities()
	s.isLearner = s.opt.learners.Has(s.id)
	return s
}

// Step handles one input and adds its effects to out.
func (s *synod) Step(in *consensus.Input, out *consensus.Effects) {
	switch in.Kind {
	case consensus.InputStart:
		s.start(in.Disk, out)
	case consensus.InputMessage:
		s.receive(&in.Message, out)
	case consensus.InputTimer:
		s.handleTimer(in.Timer, in.Now, out)
	case consensus.InputRequest:
		s.handleRequest(&in.Request, out)
	case consensus.InputConfigure:
		s.configure(&in.Settings, out)
	}
	s.noteRole(out)
	s.persistBeforeReply(out)
	s.retry.update(in.Now, s.proposerStates, out)
	s.lessor.Update(s.machine, s.isProposer() && s.isLearner, s.promisedBallot, in.Now, s.deadlineDelay(), out)
}

// deadlineDelay returns how long this node waits before it proposes the command for a passed deadline of the state
// machine. There is no leader, so nodes with higher IDs wait longer: usually only the first live proposer proposes it.
func (s *synod) deadlineDelay() consensus.Duration {
	return consensus.Duration(s.id-1) * s.opt.retryInterval
}

// start starts the node with the state on its disk.
func (s *synod) start(disk []byte, out *consensus.Effects) {
	state, validBytes, err := readDisk(disk, AheadMax)
	out.Note(consensus.Note{Kind: consensus.NoteRole, Sub: s.role})
	out.Note(consensus.Note{Kind: consensus.NoteTerm})
	s.restore(&state, out)
	s.baseSlot = s.commit
	s.restoreBallots(&state, out)
	s.setQuorums(s.opt.quorums, out)
	s.finishRestart(&state, len(disk), validBytes, err, out)
	s.startLearnTimer(out)
}

// restoreBallots restores the ballots of the undecided slots, and the node's latest promise.
func (s *synod) restoreBallots(state *Disk, out *consensus.Effects) {
	for i := range state.Slots {
		slot, stored := consensus.Index(i+1), &state.Slots[i]
		if slot > s.commit {
			inst := s.ensureInstance(slot)
			inst.promisedBallot = stored.Promised
			inst.highestBallot = max(inst.promisedBallot, stored.LastTried, stored.Accepted.Term)
		}
		isLastSlot := i == len(state.Slots)-1
		if stored.Promised > 0 && (slot > s.commit || isLastSlot) {
			s.setPromisedBallot(stored.Promised, slot, out)
		}
	}
}

// receive passes a message to its handler. It ignores invalid messages.
func (s *synod) receive(m *consensus.Message, out *consensus.Effects) {
	body, ok := s.decodeAndValidate(m)
	if !ok || m.Kind == KindHeartbeat {
		s.fire(out, ruleMalformed, onlyOutcome, m.From)
		return
	}
	switch m.Kind {
	case KindPrepare:
		s.handlePrepare(m, &body, out)
	case KindPromise:
		s.countPromise(m, &body, out)
	case KindAccept:
		s.handleAccept(m, &body, out)
	case KindAccepted:
		s.countAccepted(m, &body, out)
	case KindNack:
		s.handleNack(m, &body, out)
	case KindLearn:
		s.handleLearn(m, &body, out)
	case KindAsk:
		s.replyToAsk(m, &body, out)
	}
}

func (s *synod) handleTimer(t consensus.TimerID, now consensus.Time, out *consensus.Effects) {
	switch t {
	case RetryTimer:
		s.retry.expire(s.proposerStates)
		s.retryProposals(out)
	case LearnTimer:
		s.findMissedDecisions(out)
		s.startLearnTimer(out)
	case SynodDeadlineTimer:
		s.queueExpiries(s.lessor.HandleTimer(s.machine, s.promisedBallot, now, out))
		s.executeAndPropose(out)
	}
}

// configure applies new settings. The acceptors and the sizes of the quorums never change,
// unless the rule that quorums overlap is off.
func (s *synod) configure(settings *consensus.Settings, out *consensus.Effects) {
	old := s.opt
	s.disabledRules = settings.Off
	s.opt = readSynodOptions(settings.Options, s.nodes)
	s.isLearner = s.opt.learners.Has(s.id)
	s.setQuorums(s.opt.quorums, out)
	if s.opt.learnInterval != old.learnInterval {
		s.startLearnTimer(out)
	}
	s.executeChosen(out)
}

// Clone returns an independent copy.
func (s *synod) Clone() consensus.Engine {
	c := *s
	c.replica = s.replica.clone()
	c.openSlots = slices.Clone(s.openSlots)
	c.proposerStates = slices.Clone(s.proposerStates)
	return &c
}

// isProposer reports whether the options let the node propose.
func (s *synod) isProposer() bool { return s.opt.proposers.Has(s.id) }

// isAcceptor reports whether the node is one of the acceptors.
func (s *synod) isAcceptor() bool { return s.quorums.acceptors.Has(s.id) }

// ensureInstance returns the state of a slot, and creates it if necessary. The slot must be 1 to AheadMax slots beyond
// the commit index.
func (s *synod) ensureInstance(slot consensus.Index) *instance {
	for len(s.openSlots) < int(slot)-int(s.baseSlot) {
		s.openSlots = append(s.openSlots, instance{})
	}
	return &s.openSlots[slot-s.baseSlot-1]
}

// isInReach reports whether a slot is at most AheadMax beyond the commit index. If not, it fires ruleTooFarAhead.
func (s *synod) isInReach(slot consensus.Index, from consensus.NodeID, out *consensus.Effects) bool {
	if slot <= s.commit+aheadMax {
		return true
	}
	s.fire(out, ruleTooFarAhead, onlyOutcome, from, uint32(slot), uint32(s.commit+aheadMax))
	return false
}

// setPromisedBallot makes a ballot the node's latest promise.
func (s *synod) setPromisedBallot(ballot consensus.Term, slot consensus.Index, out *consensus.Effects) {
	s.promisedBallot = ballot
	out.Note(consensus.Note{Kind: consensus.NoteTerm, Term: ballot, A: uint32(slot)})
}

// noteRole notes the role of the node: that of its most advanced proposal.
func (s *synod) noteRole(out *consensus.Effects) {
	role := SynodIdle
	for i := range s.proposerStates {
		switch s.proposerStates[i].phase {
		case phaseTwo:
			role = SynodProposing
		case phaseOne:
			role = max(role, SynodPreparing)
		}
	}
	out.SetRole(&s.role, role)
}
