package paxos

import (
	"slices"

	"parley/consensus"
	"parley/internal/threshold"
)

// replica is the part that Synod and Multi-Paxos share: the identity of the node, its
// slots, the values that it knows to be chosen, its state machine, and the clients that
// wait.
type replica struct {
	id            consensus.NodeID
	nodes         consensus.NodeSet
	peers         []consensus.NodeID // all others, ascending; never changes
	disabledRules consensus.RuleSet
	rand          consensus.Rand

	quorums           quorums // the quorums in use
	configuredQuorums quorums // the quorums that the options ask for
	initialQuorums    quorums // the quorums with which the cluster started, or would have with all rules on
	quorumsSaved      bool    `disk:"-"` // initialQuorums are on disk or in a pending write

	role           uint8
	promisedBallot consensus.Term // of the latest promise; the trace shows it as the node's term

	// The slots, as far as the node knows.
	// Invariant, while all rules are on: applied <= commit <= log.lastSlot.
	log    slotLog         // accepted proposals, and chosen values
	commit consensus.Index // all slots up to here are known to be chosen
	// inheritedCommit is the highest commit index that phase 1 has found (Multi-Paxos). A new leader proposes after it
	// while it still fetches the values before it.
	inheritedCommit consensus.Index
	notedCommit     consensus.Index // the commit index of the last note
	chosenAhead     slotSet         // slots beyond commit+1 that are known to be chosen
	unsavedRecords  []byte          // records of chosen slots, for the next write
	isLearner       bool            // only a learner executes chosen values
	// allowsSlotRequests is true if clients may ask for a slot by number (Synod). The value of
	// such a request is not executed.
	allowsSlotRequests bool

	applied         consensus.Index // all slots up to here are executed
	appliedAhead    slotSet         // later slots that are executed already; only while ruleInOrder is off
	machine         consensus.Machine
	sessions        consensus.Sessions
	lessor          consensus.Lessor // waits for the machine's deadlines
	pendingRequests []pendingRequest
}

// unsavedBytesMax is the size at which unsavedRecords are written without waiting for another write.
const unsavedBytesMax = 4096

func newReplica(c *consensus.Config) replica {
	r := replica{
		id: c.ID, nodes: c.Nodes, disabledRules: c.Settings.Off, rand: consensus.Rand(c.Seed),
		machine: c.Machine, isLearner: true,
	}
	r.peers = c.Nodes.Minus(consensus.SetOf(c.ID)).Members()
	return r
}

// clone returns an independent copy.
func (r *replica) clone() replica {
	c := *r
	c.log = r.log.clone()
	c.chosenAhead = slices.Clone(r.chosenAhead)
	c.appliedAhead = slices.Clone(r.appliedAhead)
	c.unsavedRecords = slices.Clone(r.unsavedRecords)
	c.machine = r.machine.Clone()
	c.sessions = r.sessions.Clone()
	c.lessor = r.lessor.Clone()
	c.pendingRequests = slices.Clone(r.pendingRequests)
	return c
}

// decodeAndValidate decodes a message. It reports whether the message comes from another node of the cluster and
// has a valid ballot for its kind. Messages can come from untrusted programs.
func (r *replica) decodeAndValidate(m *consensus.Message) (messageBody, bool) {
	body, ok := decode(m.Kind, m.Data)
	switch m.Kind {
	case KindPrepare, KindAccept, KindHeartbeat:
		ok = ok && isBallotOf(m.Term, m.From)
	case KindPromise, KindHeartbeatReply:
		ok = ok && isBallotOf(m.Term, r.id)
	case KindAccepted, KindNack:
		ok = ok && Round(m.Term) > 0
	}
	isFromPeer := r.nodes.Has(m.From) && m.From != r.id
	return body, ok && isFromPeer && m.Term < BallotMax
}

// Quorums.

// initialOptions returns the options with which the cluster started.
func initialOptions(c *consensus.Config) []int64 {
	if len(c.InitialOptions) == 0 {
		return c.Settings.Options
	}
	return c.InitialOptions
}

// setQuorums sets the quorums in use. A node keeps those with which the cluster started: other sizes
// could miss a chosen value. It replaces sizes whose quorums may not overlap with majorities
// (Flexible Paxos, section 3). While the rule is off, it uses any sizes for which there are enough acceptors.
func (r *replica) setQuorums(wanted quorums, out *consensus.Effects) {
	oldWanted, oldQuorums := r.configuredQuorums, r.quorums
	r.configuredQuorums = wanted
	switch {
	case !r.disabledRules.Has(ruleQuorumsOverlap):
		r.quorums = r.initialQuorums
	case wanted.arePossible():
		r.quorums = wanted
	default:
		r.quorums = majorities(wanted.acceptors)
	}

	switch {
	case wanted == oldWanted && r.quorums == oldQuorums: // nothing new to report
	case !r.quorums.overlap():
		r.fireOverlapRule(overlapOff, wanted, out)
	case r.quorums != wanted.orMajorities():
		r.fireOverlapRule(overlapKeepsInitial, wanted, out)
	case r.quorums != wanted:
		r.fireOverlapRule(overlapRefused, wanted, out)
	}
}

// fireOverlapRule fires ruleQuorumsOverlap. The meaning of {c} and {d} in its sentence depends on the outcome.
func (r *replica) fireOverlapRule(outcome uint8, wanted quorums, out *consensus.Effects) {
	c := uint32(wanted.acceptors.Len())
	d := uint32(r.quorums.phase1)
	if outcome == overlapKeepsInitial {
		c, d = uint32(r.quorums.phase1), uint32(r.quorums.phase2)
	}
	r.fire(out, ruleQuorumsOverlap, outcome, consensus.None, uint32(wanted.phase1), uint32(wanted.phase2), c, d)
}

// The disk.

// restore loads the state from the disk, notes it, and executes the chosen values. The
// caller has noted the promises before.
func (r *replica) restore(d *Disk, out *consensus.Effects) {
	r.quorumsSaved = d.Phase1 > 0
	if r.quorumsSaved {
		r.initialQuorums = quorums{d.Acceptors, d.Phase1, d.Phase2}.orMajorities()
	}
	r.loadSlots(d.Slots)
	r.noteSlots(r.firstUnchosen(), out)
	r.executeInOrder(out)
}

// loadSlots fills the log, and records which slots are chosen.
func (r *replica) loadSlots(slots []Slot) {
	for i := range slots {
		s, slot := &slots[i], r.log.base+consensus.Index(i+1)
		if s.Accepted.Term == 0 {
			continue
		}
		r.log.set(slot, s.Accepted)
		switch {
		case s.Chosen && slot == r.commit+1:
			r.commit = slot
		case s.Chosen:
			r.chosenAhead.add(slot)
		}
	}
}

// noteSlots notes all slots after a start or a new snapshot. The trace may still show entries from firstStale on that
// the node no longer has, so it removes those first.
func (r *replica) noteSlots(firstStale consensus.Index, out *consensus.Effects) {
	out.Note(consensus.Note{Kind: consensus.NoteTruncate, A: uint32(firstStale)})
	if r.log.base > 0 {
		out.Note(consensus.Note{Kind: consensus.NoteCompact, A: uint32(r.log.base)})
	}
	for i := r.log.base + 1; i <= r.log.lastSlot; i++ {
		if r.log.entryAt(i).Term > 0 {
			const justAccepted = false // the entry comes from the disk
			r.noteEntry(i, justAccepted, out)
		}
	}
	for _, i := range r.chosenAhead {
		out.Note(consensus.Note{Kind: consensus.NoteChosen, A: uint32(i)})
	}
	r.noteCommit(out)
}

// persistBeforeReply ends each step: an acceptor writes its promises and accepted proposals
// before it replies (Paxos Made Simple, section 2.5). The host holds the messages back
// until the write is durable, unless the rule is off. Records of chosen slots wait for the
// next write, because the node can learn them again.
func (r *replica) persistBeforeReply(out *consensus.Effects) {
	if len(out.Write) == 0 && len(r.unsavedRecords) < threshold.Of(unsavedBytesMax, 64) {
		return
	}
	if !r.quorumsSaved {
		out.Write = appendQuorums(out.Write, r.initialQuorums)
		r.quorumsSaved = true
	}
	if !out.Replace {
		out.Write = append(out.Write, r.unsavedRecords...)
	}
	r.unsavedRecords = r.unsavedRecords[:0]
	outcome := persistDone
	if r.disabledRules.Has(rulePersist) {
		out.AsyncWrite = true
		outcome = persistOff
	}
	r.fire(out, rulePersist, outcome, consensus.None, uint32(len(out.Write)))
}

// storeAccepted stores an accepted proposal in a slot.
func (r *replica) storeAccepted(slot consensus.Index, e consensus.Entry, out *consensus.Effects) {
	r.log.set(slot, e)
	out.Write = diskMark.AppendEntry(out.Write, recordAccept, slot, &e)
	const justAccepted = true
	r.noteEntry(slot, justAccepted, out)
}

// finishRestart notes how the node started. If the end of the disk is broken, it writes the
// disk again, because nothing can be appended after a broken record.
func (r *replica) finishRestart(d *Disk, diskBytes, validBytes int, err error, out *consensus.Effects) {
	outcome := restartEmpty
	switch {
	case err != nil:
		outcome = restartDamaged
	case validBytes < diskBytes:
		outcome = restartTorn
	case diskBytes > 0:
		outcome = restartWhole
	}
	r.fire(out, ruleRestart, outcome, consensus.None, uint32(r.commit), uint32(r.log.lastSlot), uint32(diskBytes-validBytes))
	if validBytes < diskBytes {
		out.Write = append(d.Encode(), out.Write...)
		out.Replace = true
	}
}

// Rules of both algorithms.

// adoptHighest: of the reported proposals for a slot, the one with the highest ballot counts,
// in whatever order they arrive (Paxos Made Simple, section 2.2, P2c; pmax in Figure 7 of
// Paxos Made Moderately Complex). If the rule is off, the last one counts.
func (r *replica) adoptHighest(
	highest *consensus.Entry, slot consensus.Index, from consensus.NodeID, e consensus.Entry, out *consensus.Effects,
) {
	// Several acceptors may report one proposal. Then it makes no difference whether the rule is on.
	isSameProposal := e.Term == highest.Term && sameValue(e, *highest)

	switch {
	case e.Term > highest.Term:
		outcome := highestTaken
		if from == r.id {
			outcome = highestOwn
		}
		out.Fire(ruleAdoptHighest, outcome, from, e.Term, uint32(slot))
		*highest = withCopiedCommand(e)
	case r.disabledRules.Has(ruleAdoptHighest) && !isSameProposal:
		out.Fire(ruleAdoptHighest, highestOff, from, e.Term, uint32(slot), uint32(highest.Term))
		*highest = withCopiedCommand(e)
	default:
		out.Fire(ruleAdoptHighest, highestKept, from, highest.Term, uint32(slot), uint32(e.Term))
	}
}

// refuseAccept: an acceptor refuses an accept request if it has promised a higher ballot (Paxos Made Simple,
// section 2.2, P1a). The result reports whether it has refused.
func (r *replica) refuseAccept(m *consensus.Message, slot consensus.Index, promised consensus.Term, out *consensus.Effects) bool {
	if m.Term >= promised {
		return false
	}
	if r.disabledRules.Has(ruleKeepPromise) {
		out.Fire(ruleKeepPromise, keepOff, m.From, m.Term, uint32(slot), uint32(promised))
		return false
	}
	out.Fire(ruleKeepPromise, keepRefusedAccept, m.From, m.Term, uint32(slot), uint32(promised))
	r.sendNack(m, slot, promised, phaseTwo, out)
	return true
}

// Messages.

// broadcast sends the same message to all other nodes of a set, and returns their number.
func (r *replica) broadcast(receivers consensus.NodeSet, m consensus.Message, data []byte, out *consensus.Effects) int {
	sent := 0
	m.From = r.id
	for _, peer := range r.peers {
		if !receivers.Has(peer) {
			continue
		}
		m.To = peer
		if sent == 0 {
			out.Send(m, data)
		} else {
			out.Resend(m)
		}
		sent++
	}
	return sent
}

// sendNack informs a proposer that the acceptor has promised a higher ballot (Paxos Made Simple, section 2.2).
func (r *replica) sendNack(
	m *consensus.Message, slot consensus.Index, promised consensus.Term, phase byte, out *consensus.Effects,
) {
	if r.disabledRules.Has(ruleNack) {
		out.Fire(ruleNack, nackOff, m.From, promised, uint32(slot), uint32(m.Term))
		return
	}
	out.Fire(ruleNack, nackSent, m.From, promised, uint32(slot), uint32(m.Term))
	const flags = consensus.FlagReply | consensus.FlagNo
	nack := consensus.Message{From: r.id, To: m.From, Kind: KindNack, Term: promised, Flags: flags}
	out.Send(nack, appendNack(out.Buffer(), slot, m.Term, phase))
}

// Notes. Each change of a variable adds a note to the trace, so that the notes of a run describe the whole state.

// onlyOutcome is the outcome of a rule that has only one sentence.
const onlyOutcome uint8 = 0

// unusedNumber fills the position of a placeholder that the sentence of a rule does not have.
const unusedNumber = 0

// fire records in the trace that a rule was applied. The outcome selects one of its sentences, and the numbers fill
// the placeholders {a}, {b} and so on. A rule that is about a ballot other than the node's own calls out.Fire itself.
func (r *replica) fire(out *consensus.Effects, rule consensus.RuleNumber, outcome uint8, peer consensus.NodeID, numbers ...uint32) {
	out.Fire(rule, outcome, peer, r.promisedBallot, numbers...)
}

// noteEntry notes the value of a slot. justAccepted is false if the node has learned the value or read it from its disk.
func (r *replica) noteEntry(slot consensus.Index, justAccepted bool, out *consensus.Effects) {
	note := r.log.entryAt(slot).Note(consensus.NoteEntry, slot)
	note.Sub = boolToByte(!justAccepted)
	out.Note(note)
}

func (r *replica) noteCommit(out *consensus.Effects) {
	if r.notedCommit != r.commit {
		r.notedCommit = r.commit
		out.Note(consensus.Note{Kind: consensus.NoteCommit, A: uint32(r.commit)})
	}
}
