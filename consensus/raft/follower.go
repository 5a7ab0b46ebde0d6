package raft

import "parley/consensus"

// handleAppendEntries checks an AppendEntries, stores its entries and replies (Figure 2, receiver implementation).
func (r *Raft) handleAppendEntries(m *consensus.Message, request *appendRequest, out *consensus.Effects) {
	if r.rejectStale(m, request, out) || !r.acceptLeader(m, out) || !r.checkConsistency(m.From, request, out) {
		return
	}
	lastNew := r.storeEntries(m.From, request, out)
	r.truncateTailIfRuleOff(m.From, lastNew, out)
	r.followCommit(m.From, request.commit, lastNew, out)
	match := request.prevIndex + consensus.Index(request.entryCount) // equals lastNew, unless the consistency check is off
	r.sendAppendReply(m.From, &appendReply{success: true, prevIndex: request.prevIndex, match: match, round: request.round}, out)
}

// acceptLeader follows the sender of entries or of a snapshot. It returns false if the server leads this term itself.
// A term has one leader, unless a rule is off or a node is malicious.
func (r *Raft) acceptLeader(m *consensus.Message, out *consensus.Effects) bool {
	if r.role == Leader {
		r.fire(out, ruleLeaderAppendOnly, appendOnlyRival, m.From)
		return false
	}
	r.followLeader(m, out)
	return true
}

// rejectStale: an AppendEntries with an older term comes from a deposed leader. The follower rejects it with the newer
// term (§5.1; Figure 2, receiver 1). The result reports whether it did.
func (r *Raft) rejectStale(m *consensus.Message, request *appendRequest, out *consensus.Effects) bool {
	if m.Term >= r.term {
		return false
	}
	if r.rulesOff.Has(ruleTermStale) {
		r.fire(out, ruleTermStale, staleAccepted, m.From, uint32(m.Term))
		return false
	}
	r.fire(out, ruleTermStale, staleAppend, m.From, uint32(m.Term))
	// A rejection with prevIndex 0 would be an invalid message.
	r.sendAppendReply(m.From, &appendReply{prevIndex: max(request.prevIndex, 1), conflictIndex: r.log.lastIndex() + 1}, out)
	return true
}

// checkConsistency: a follower accepts entries only if its log matches the leader's just before them. Otherwise it
// replies with a rejection (§5.3; Figure 2, receiver 2). The result reports whether the entries are accepted.
func (r *Raft) checkConsistency(leader consensus.NodeID, request *appendRequest, out *consensus.Effects) bool {
	ownTerm := r.log.term(request.prevIndex)
	// The entries in a snapshot are committed, so they match the leader's.
	if ownTerm == request.prevTerm || request.prevIndex < r.snapshot.index {
		return true
	}
	if r.rulesOff.Has(ruleConsistency) {
		r.fire(out, ruleConsistency, consistencyOff, leader, uint32(request.prevIndex), uint32(request.prevTerm))
		return true
	}
	r.rejectEntries(leader, request, ownTerm, out)
	return false
}

// rejectEntries replies with the place where the logs differ. ownTerm is the term of the follower's entry at
// prevIndex, or 0 if it has none.
func (r *Raft) rejectEntries(leader consensus.NodeID, request *appendRequest, ownTerm consensus.Term, out *consensus.Effects) {
	rejection := appendReply{
		prevIndex: request.prevIndex, conflictTerm: ownTerm, conflictIndex: r.log.lastIndex() + 1,
		wiped: r.diskWiped, round: request.round,
	}
	if ownTerm == 0 {
		r.fire(out, ruleConsistency, consistencyShortLog, leader, uint32(request.prevIndex), uint32(r.log.lastIndex()))
	} else {
		rejection.conflictIndex = r.firstIndexOfTerm(request.prevIndex)
		// The leader resends its log to a wiped follower. If that cannot remove the conflict, the exchange would never end.
		if request.prevIndex <= r.snapshot.index || r.rulesOff.Has(ruleTruncate) {
			rejection.wiped = false
		}
		r.fire(out, ruleConsistency, consistencyWrongTerm, leader,
			uint32(request.prevIndex), uint32(ownTerm), uint32(request.prevTerm))
	}
	r.sendAppendReply(leader, &rejection, out)
}

// firstIndexOfTerm returns the first index with the same term as entry i.
func (r *Raft) firstIndexOfTerm(i consensus.Index) consensus.Index {
	for i > r.log.base+1 && r.log.term(i-1) == r.log.term(i) {
		i--
	}
	return i
}

// storeEntries appends the entries that the log lacks (Figure 2, receiver 3 and 4). It returns the index of the
// request's last entry, which the paper calls the last new entry.
func (r *Raft) storeEntries(leader consensus.NodeID, request *appendRequest, out *consensus.Effects) (lastNew consensus.Index) {
	i := min(request.prevIndex, r.log.lastIndex()) // prevIndex, unless the consistency check is off
	rest := request.entries
	firstAppended := consensus.Index(0)
	for range request.entryCount {
		var e consensus.Entry
		rest = decodeEntry(rest, &e)
		i++
		if !r.resolveConflict(leader, i, e.Term, out) {
			continue
		}
		r.addEntry(out, &e)
		if firstAppended == 0 {
			firstAppended = r.log.lastIndex()
		}
	}
	switch {
	case firstAppended == r.log.lastIndex() && firstAppended > 0:
		r.fire(out, ruleAppendNew, appendNewOne, leader, uint32(firstAppended))
	case firstAppended > 0:
		r.fire(out, ruleAppendNew, appendNewMany, leader, uint32(firstAppended), uint32(r.log.lastIndex()))
	case request.entryCount > 0:
		r.fire(out, ruleAppendNew, appendNewDuplicate, leader, uint32(request.entryCount), uint32(i))
	default:
		r.fire(out, ruleHeartbeat, heartbeatReceived, leader)
	}
	return i
}

// truncateTailIfRuleOff: a follower keeps its entries after lastNew. The AppendEntries may be old, and the follower may
// have confirmed those entries already (§5.5: a repeated AppendEntries does no harm). If ruleAppendNew is off, the
// follower removes them.
func (r *Raft) truncateTailIfRuleOff(leader consensus.NodeID, lastNew consensus.Index, out *consensus.Effects) {
	if first := max(lastNew, r.snapshot.index) + 1; r.rulesOff.Has(ruleAppendNew) && first <= r.log.lastIndex() {
		r.fire(out, ruleAppendNew, appendNewOff, leader, uint32(first), uint32(r.log.lastIndex()))
		r.truncateLog(out, first)
	}
}

// resolveConflict reports whether to append the entry with this index and term. If an existing
// entry there has another term, it is removed together with all that follow it (§5.3;
// Figure 2, receiver 3). If the rule is off, the existing entry stays and the leader's is
// skipped.
func (r *Raft) resolveConflict(
	leader consensus.NodeID, i consensus.Index, term consensus.Term, out *consensus.Effects,
) (mustAppend bool) {
	if i > r.log.lastIndex() {
		return true
	}
	ownTerm := r.log.term(i)
	if ownTerm == term || i <= r.snapshot.index {
		return false
	}
	if r.rulesOff.Has(ruleTruncate) {
		r.fire(out, ruleTruncate, truncateOff, leader, uint32(i), uint32(ownTerm), uint32(term))
		return false
	}
	outcome := truncateOne
	if i < r.log.lastIndex() {
		outcome = truncateMany
	}
	r.fire(out, ruleTruncate, outcome, leader, uint32(i), uint32(ownTerm), uint32(term), uint32(r.log.lastIndex()))
	r.truncateLog(out, i)
	return true
}

func (r *Raft) sendAppendReply(leader consensus.NodeID, reply *appendReply, out *consensus.Effects) {
	r.send(out, leader, KindAppendEntriesReply, replyFlags(reply.success), reply.append(out.Buffer()))
}
