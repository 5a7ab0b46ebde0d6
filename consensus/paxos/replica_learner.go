package paxos

import (
	"parley/consensus"
	"parley/internal/threshold"
)

// Learning what is chosen.

// isChosen reports whether the node knows the slot to be chosen.
func (r *replica) isChosen(slot consensus.Index) bool {
	return slot <= r.commit || r.chosenAhead.has(slot)
}

// firstUnchosen returns the first slot that is not known to be chosen.
func (r *replica) firstUnchosen() consensus.Index { return r.commit + 1 }

// learn stores that a value is chosen in a slot, and reports whether it did. It does nothing if it knows that already,
// or if the slot is too far ahead. Call executeChosen after the last value of a step.
func (r *replica) learn(slot consensus.Index, e consensus.Entry, out *consensus.Effects) bool {
	if r.isChosen(slot) || slot > max(r.commit, r.inheritedCommit)+aheadMax {
		return false
	}
	r.storeChosenValue(slot, e, out)
	if slot != r.firstUnchosen() {
		r.chosenAhead.add(slot)
		out.Note(consensus.Note{Kind: consensus.NoteChosen, A: uint32(slot)})
		return true
	}
	r.commit = slot
	r.advanceCommit()
	return true
}

// advanceCommit moves the commit index past the slots that were already known to be chosen.
func (r *replica) advanceCommit() {
	for r.chosenAhead.removeIfFirst(r.firstUnchosen()) {
		r.commit++
	}
}

// lastChosen returns the highest slot that is known to be chosen.
func (r *replica) lastChosen() consensus.Index {
	if n := len(r.chosenAhead); n > 0 {
		return r.chosenAhead[n-1]
	}
	return r.commit
}

// storeChosenValue writes a chosen value to the log and the disk. If both hold the value already, it only queues
// a short record that marks the value as chosen.
func (r *replica) storeChosenValue(slot consensus.Index, e consensus.Entry, out *consensus.Effects) {
	if stored := r.log.entryAt(slot); stored.Term > 0 && sameValue(stored, e) {
		r.unsavedRecords = appendBallotRecord(r.unsavedRecords, recordChosenBallot, slot, stored.Term)
		return
	}
	e = withCopiedCommand(e)
	r.log.set(slot, e)
	out.Write = diskMark.AppendEntry(out.Write, recordChosenValue, slot, &e)
	const justAccepted = false
	r.noteEntry(slot, justAccepted, out)
}

// executeChosen notes the new commit index and executes the chosen slots.
func (r *replica) executeChosen(out *consensus.Effects) {
	r.noteCommit(out)
	r.executeInOrder(out)
}

// Executing.

// executeInOrder: a learner executes the chosen commands in the order of their slots, up to the
// first open one (Paxos Made Simple, section 3; Paxos Made Moderately Complex, section 2.1,
// R2 and R3).
func (r *replica) executeInOrder(out *consensus.Effects) {
	if !r.isLearner {
		return
	}
	if r.disabledRules.Has(ruleInOrder) {
		r.executeOutOfOrder(out)
	}
	first := r.applied + 1
	for r.applied < r.commit {
		r.applied++
		if !r.appliedAhead.removeIfFirst(r.applied) {
			r.executeSlot(r.applied, out)
		}
	}
	if r.applied >= first {
		outcome := orderOne
		if r.applied > first {
			outcome = orderMany
		}
		r.fire(out, ruleInOrder, outcome, consensus.None, uint32(first), uint32(r.applied))
	}
}

// executeOutOfOrder executes the chosen slots that follow an open one. It runs only if ruleInOrder is off.
func (r *replica) executeOutOfOrder(out *consensus.Effects) {
	for _, slot := range r.chosenAhead {
		if !r.appliedAhead.has(slot) {
			r.appliedAhead.add(slot)
			r.fire(out, ruleInOrder, orderOff, consensus.None, uint32(slot), uint32(r.firstUnchosen()))
			r.executeSlot(slot, out)
		}
	}
}

// executeSlot executes the command of one slot and answers its client.
func (r *replica) executeSlot(slot consensus.Index, out *consensus.Effects) {
	e := r.log.entryAt(slot)
	if isNoop(e) || r.allowsSlotRequests && isSlotCommand(e.Command) {
		out.NoteEntry(consensus.NoteApply, slot, &e)
		return
	}
	result, repeated := r.executeOnce(slot, e, out)
	if note := out.NoteEntry(consensus.NoteApply, slot, &e); repeated {
		note.Sub = consensus.ApplyRepeated
	}
	r.respondToExecutedRequest(e.Client, e.Seq, slot, result, out)
}

// executeOnce: a command can be chosen in two slots if its client sent it twice. It is
// executed only once (Paxos Made Moderately Complex, section 2.1: a replica performs a
// command for the first slot and skips it in others).
func (r *replica) executeOnce(slot consensus.Index, e consensus.Entry, out *consensus.Effects) (result []byte, repeated bool) {
	if r.disabledRules.Has(ruleExecuteOnce) && r.sessions.LastSeq(e.Client) >= e.Seq {
		r.fire(out, ruleExecuteOnce, onceOff, e.Client, uint32(slot), e.Seq)
		return out.Metered(r.machine).Apply(e.Command), false
	}
	result, repeated = r.sessions.Apply(out.Metered(r.machine), consensus.Request{Client: e.Client, Seq: e.Seq, Command: e.Command})
	if repeated {
		r.fire(out, ruleExecuteOnce, onceSkipped, e.Client, uint32(slot), e.Seq)
	}
	return result, repeated
}

// Asking for chosen values, and sending them.

// askForChosen asks a peer for chosen values that this node does not know. received is the part of the peer's snapshot
// that it has so far, if any.
func (r *replica) askForChosen(peer consensus.NodeID, highestSeenSlot consensus.Index, received Snapshot, out *consensus.Effects) {
	knownMask := uint64(0)
	for _, slot := range r.chosenAhead {
		if offset := slot - r.firstUnchosen(); offset < chosenMaskBits {
			knownMask |= 1 << offset
		}
	}
	b := appendAsk(out.Buffer(), r.firstUnchosen(), highestSeenSlot, knownMask)
	if received.Slot > 0 {
		b = appendNumber(appendIndex(b, received.Slot), uint32(len(received.Data)))
	}
	out.Send(consensus.Message{From: r.id, To: peer, Kind: KindAsk, Term: r.promisedBallot}, b)
}

// sendChosen sends chosen values that the other node does not know, as many as fit into a
// message. It returns their number.
func (r *replica) sendChosen(peer consensus.NodeID, body *messageBody, out *consensus.Effects) int {
	b := appendLearn(out.Buffer(), r.commit)
	valueCount, commandBytes := 0, 0
	for slot := body.slot; slot <= r.lastChosen(); slot++ {
		offset := slot - body.slot
		isFull := valueCount >= threshold.Of(learnValuesMax, 2) || commandBytes >= learnBytesMax
		if isFull || offset >= aheadMax {
			break
		}
		peerKnows := offset < chosenMaskBits && body.chosenMask>>offset&1 == 1
		if !r.isChosen(slot) || peerKnows {
			continue
		}
		e := r.log.entryAt(slot)
		b = appendVote(b, vote{slot: slot, entry: e, chosen: true})
		valueCount++
		commandBytes += len(e.Command)
	}
	if valueCount > 0 {
		out.Send(consensus.Message{
			From: r.id, To: peer, Kind: KindLearn, Term: r.promisedBallot,
			Flags: consensus.FlagReply | consensus.FlagYes | consensus.FlagPayload,
		}, setVoteCount(b, KindLearn, valueCount))
	}
	return valueCount
}
