package paxos

import (
	"slices"

	"parley/consensus"
)

// replica is the part that Synod and Multi-Paxos share: the identity of the node, its
// slots, the values that it knows to be chosen, its state machine, and the clients that
// wait.
type replica struct {
	id    consensus.NodeID
	nodes consensus.NodeSet
	peers []consensus.NodeID // all others, ascending; never changes
	off   consensus.RuleSet  // rules that are switched off
	rand  consensus.Rand

	quorums           quorums // the quorums in use
	configuredQuorums quorums // the quorums that the options ask for
	firstQuorums      quorums // the quorums with which the node first ran; zero before its first start
	quorumsSaved      bool    // firstQuorums are on disk or in a pending write

	role uint8
	// term is the ballot of the latest promise.
	term consensus.Term

	// The slots, as far as the node knows.
	// Invariant, while all rules are on: applied <= commit <= log.last.
	log         slots           // accepted proposals, and chosen values
	commit      consensus.Index // all slots up to here are known to be chosen
	notedCommit consensus.Index // the commit index of the last note
	chosenAhead indexSet        // slots beyond commit+1 that are known to be chosen
	unsaved     []byte          // records of chosen slots, for the next write
	executes    bool            // the node is a learner and executes chosen values
	// slotRequests says that clients may ask for a slot by number (Synod). The value of such a
	// request is not executed.
	slotRequests bool

	applied      consensus.Index // all slots up to here are executed
	appliedAhead indexSet        // later slots that are executed already; only while the rule of order is off
	machine      consensus.Machine
	sessions     consensus.Sessions
	lessor       consensus.Lessor // waits for the machine's deadlines
	waiting      []pendingRequest
}

// unsavedMax is the size in bytes at which unsaved records are written without waiting for another write.
const unsavedMax = 4096

func newReplica(c *consensus.Config) replica {
	r := replica{
		id: c.ID, nodes: c.Nodes, off: c.Settings.Off, rand: consensus.Rand(c.Seed),
		machine: c.Machine, executes: true,
	}
	r.peers = c.Nodes.Minus(consensus.SetOf(c.ID)).Members()
	return r
}

// clone returns an independent copy.
func (r *replica) clone() replica {
	c := *r
	c.log = r.log.share()
	c.chosenAhead, c.appliedAhead = slices.Clone(r.chosenAhead), slices.Clone(r.appliedAhead)
	c.unsaved = slices.Clone(r.unsaved)
	c.machine = r.machine.Clone()
	c.sessions = r.sessions.Clone()
	c.lessor = r.lessor.Clone()
	c.waiting = slices.Clone(r.waiting)
	return c
}

// validate decodes a message. It reports whether the message comes from another node of the cluster and
// has a ballot that its kind may have. Messages can come from untrusted programs.
func (r *replica) validate(m *consensus.Message) (messageBody, bool) {
	body, ok := decode(m.Kind, m.Data)
	switch m.Kind {
	case KindPrepare, KindAccept, KindHeartbeat:
		ok = ok && isBallot(m.Term, m.From)
	case KindPromise:
		ok = ok && isBallot(m.Term, r.id)
	case KindAccepted, KindNack:
		ok = ok && Round(m.Term) > 0
	}
	return body, ok && r.nodes.Has(m.From) && m.From != r.id && m.Term < BallotMax
}

// Quorums.

// setQuorums chooses the quorums. A node keeps those with which it first ran: other sizes
// could miss a chosen value. It replaces sizes whose quorums may not overlap with majorities
// (Flexible Paxos, section 3). If the rule is off, it uses the options as they are.
func (r *replica) setQuorums(wanted quorums, out *consensus.Effects) {
	changed := wanted != r.configuredQuorums
	r.configuredQuorums = wanted
	before := r.quorums
	switch {
	case r.off.Has(ruleQuorumsMeet) && wanted.arePossible():
		r.quorums = wanted
		if !wanted.overlap() && before != r.quorums {
			r.noteQuorums(meetOff, wanted, out)
		}
	case r.firstQuorums.phase1 > 0:
		r.quorums = r.firstQuorums
		if wanted != r.firstQuorums && (changed || before != r.quorums) {
			r.noteQuorums(meetFixed, wanted, out)
		}
	case !wanted.arePossible() || !wanted.overlap():
		r.quorums = majorities(wanted.acceptors)
		r.noteQuorums(meetRefused, wanted, out)
	default:
		r.quorums = wanted
	}
	if r.firstQuorums.phase1 == 0 {
		r.firstQuorums = r.quorums
	}
}

// noteQuorums fires the rule that quorums overlap. The outcome decides what {c} and {d} mean in its sentence.
func (r *replica) noteQuorums(outcome uint8, wanted quorums, out *consensus.Effects) {
	c, d := uint32(wanted.acceptors.Len()), uint32(r.quorums.phase1)
	if outcome == meetFixed {
		c, d = uint32(r.quorums.phase1), uint32(r.quorums.phase2)
	}
	r.fire(out, ruleQuorumsMeet, outcome, consensus.None, uint32(wanted.phase1), uint32(wanted.phase2), c, d)
}

// The disk.

// restore loads the state from the disk, notes it, and executes the chosen values. The
// caller has noted the promises before. A Truncate note removes entries that the trace
// still shows but the disk has lost.
func (r *replica) restore(d *Disk, out *consensus.Effects) {
	r.firstQuorums = quorums{d.Acceptors, d.Phase1, d.Phase2}
	r.quorumsSaved = d.Phase1 > 0
	for i := range d.Slots {
		if s, slot := &d.Slots[i], consensus.Index(i+1); s.Accepted.Term > 0 {
			r.log.set(slot, s.Accepted)
			switch {
			case !s.Chosen:
			case slot == r.commit+1:
				r.commit = slot
			default:
				r.chosenAhead.add(slot)
			}
		}
	}
	out.Note(consensus.Note{Kind: consensus.NoteTruncate, A: uint32(r.commit + 1)})
	for i := consensus.Index(1); i <= r.log.last; i++ {
		if r.log.at(i).Term > 0 {
			r.noteEntry(i, false, out)
		}
	}
	for _, i := range r.chosenAhead {
		out.Note(consensus.Note{Kind: consensus.NoteChosen, A: uint32(i)})
	}
	r.noteCommit(out)
	r.execute(out)
}

// persistFirst ends each step: an acceptor writes its promises and accepted proposals
// before it replies (Paxos Made Simple, section 2.5). The host holds the messages back
// until the write is durable, unless the rule is off. Records of chosen slots wait for the
// next write, because the node can learn them again.
func (r *replica) persistFirst(out *consensus.Effects) {
	if len(out.Write) == 0 && len(r.unsaved) < unsavedMax {
		return
	}
	if !r.quorumsSaved {
		out.Write = appendQuorums(out.Write, r.firstQuorums)
		r.quorumsSaved = true
	}
	if !out.Replace {
		out.Write = append(out.Write, r.unsaved...)
	}
	r.unsaved = r.unsaved[:0]
	outcome := persistDone
	if r.off.Has(rulePersist) {
		out.Loose = true
		outcome = persistOff
	}
	r.fire(out, rulePersist, outcome, consensus.None, uint32(len(out.Write)))
}

// storeAccepted stores an accepted proposal in a slot.
func (r *replica) storeAccepted(slot consensus.Index, e consensus.Entry, out *consensus.Effects) {
	r.log.set(slot, e)
	out.Write = diskMark.AppendEntry(out.Write, recordAccept, slot, &e)
	r.noteEntry(slot, true, out)
}

// noteRestart notes how the node started. If the end of the disk is broken, it writes the
// disk again, because nothing can be appended after a broken record.
func (r *replica) noteRestart(d *Disk, size, validBytes int, err error, out *consensus.Effects) {
	outcome := restartEmpty
	switch {
	case err != nil:
		outcome = restartDamaged
	case validBytes < size:
		outcome = restartTorn
	case size > 0:
		outcome = restartWhole
	}
	r.fire(out, ruleRestart, outcome, consensus.None, uint32(r.commit), uint32(r.log.last), uint32(size-validBytes))
	if validBytes < size {
		out.Write = append(d.Encode(), out.Write...)
		out.Replace = true
	}
}

// Messages.

// broadcast sends the same message to all other nodes of a set, and returns their number.
func (r *replica) broadcast(set consensus.NodeSet, m consensus.Message, data []byte, out *consensus.Effects) int {
	count := 0
	m.From = r.id
	for _, peer := range r.peers {
		if !set.Has(peer) {
			continue
		}
		m.To = peer
		if count == 0 {
			out.Send(m, data)
		} else {
			out.Resend(m)
		}
		count++
	}
	return count
}

// sendNack tells a proposer that the acceptor has promised a higher ballot (section 2.5).
func (r *replica) sendNack(m *consensus.Message, slot consensus.Index, promised consensus.Term, phase byte, out *consensus.Effects) {
	if r.off.Has(ruleNack) {
		r.fireBallot(out, ruleNack, nackOff, m.From, promised, uint32(slot), uint32(m.Term))
		return
	}
	r.fireBallot(out, ruleNack, nackSent, m.From, promised, uint32(slot), uint32(m.Term))
	out.Send(consensus.Message{From: r.id, To: m.From, Kind: KindNack, Term: promised, Flags: consensus.FlagReply | consensus.FlagNo},
		appendNack(out.Buffer(), slot, m.Term, phase))
}

// Each change of a variable adds a note, so that the notes of a run describe the whole
// state.

func (r *replica) fire(out *consensus.Effects, rule consensus.RuleID, outcome uint8, peer consensus.NodeID, numbers ...uint32) {
	out.Fire(rule, outcome, peer, r.term, numbers...)
}

// fireBallot is like fire, for a rule that is about another ballot than the node's own.
func (r *replica) fireBallot(out *consensus.Effects, rule consensus.RuleID, outcome uint8, peer consensus.NodeID, ballot consensus.Term, numbers ...uint32) {
	out.Fire(rule, outcome, peer, ballot, numbers...)
}

// highestOutcome returns the outcome for a new highest proposal, accepted by the given node.
func (r *replica) highestOutcome(from consensus.NodeID) uint8 {
	if from == r.id {
		return highestOwn
	}
	return highestTaken
}

func (r *replica) setRole(out *consensus.Effects, role uint8) {
	if r.role != role {
		r.role = role
		out.Note(consensus.Note{Kind: consensus.NoteRole, Sub: role})
	}
}

// noteEntry notes the value of a slot. Sub 0 says that the node has just accepted it; Sub
// 1, that it learned the value or found it on its disk.
func (r *replica) noteEntry(slot consensus.Index, accepted bool, out *consensus.Effects) {
	note := r.log.at(slot).Note(consensus.NoteEntry, slot)
	note.Sub = flag(!accepted)
	out.Note(note)
}

func (r *replica) noteCommit(out *consensus.Effects) {
	if r.notedCommit != r.commit {
		r.notedCommit = r.commit
		out.Note(consensus.Note{Kind: consensus.NoteCommit, A: uint32(r.commit)})
	}
}
