package raft

import (
	"slices"

	"parley/consensus"
)

// advanceCommit: an entry of the leader's term is committed once a majority has it. All
// entries before it are committed too (§5.3, §5.4.2; Figure 2, leaders).
func (r *Raft) advanceCommit(out *consensus.Effects) {
	c := r.config()
	if r.countCopies(c.voterList, r.commit+1) < majority(c.voterList) && !r.rulesOff.Has(ruleCommitMajority) {
		return // No majority has the next entry. This usual case avoids the sorting below.
	}
	newCommit := r.log.lastIndex() // if the rule is off, the leader's own copy is enough
	if !r.rulesOff.Has(ruleCommitMajority) {
		newCommit = consensus.Index(r.reachedByQuorum(func(p *progress) uint32 { return uint32(p.match) }))
	}
	if r.opt.heartbeatsWait { // the loop that would apply the entries is still writing them
		newCommit = min(newCommit, r.progress[r.id].match)
	}
	if newCommit <= r.commit || !r.mayCountCopies(newCommit, out) {
		return
	}
	r.setCommit(out, newCommit)
	r.fireCommitted(newCommit, out)
	r.apply(out)
}

// fireCommitted fires the rule by which the leader has committed index i, with the number of its copies.
func (r *Raft) fireCommitted(i consensus.Index, out *consensus.Effects) {
	c := r.config()
	copies := r.countCopies(c.voterList, i)
	oldCopies := r.countCopies(c.outgoingList, i)

	switch {
	case copies < majority(c.voterList):
		r.fire(out, ruleCommitMajority, commitMajorityOff, consensus.None, uint32(i), uint32(copies), uint32(len(c.voterList)))
	case c.IsJoint() && oldCopies < majority(c.outgoingList):
		r.fire(out, ruleCommitMajority, commitMajorityOff, consensus.None, uint32(i), uint32(oldCopies), uint32(len(c.outgoingList)))
	case c.IsJoint():
		r.fire(out, ruleJoint, jointCommitted, consensus.None, uint32(i), uint32(oldCopies), uint32(copies))
	default:
		r.fire(out, ruleCommitMajority, commitMajority, consensus.None, uint32(i), uint32(copies), uint32(len(c.voterList)))
	}
}

// majority returns how many of the voters are more than half.
func majority(voters []consensus.NodeID) int { return len(voters)/2 + 1 }

// reachedByQuorum returns the highest value that a quorum of the configuration has reached.
func (r *Raft) reachedByQuorum(value func(*progress) uint32) uint32 {
	c := r.config()
	reached := r.reachedByMajority(c.voterList, value)
	if c.IsJoint() {
		return min(reached, r.reachedByMajority(c.outgoingList, value))
	}
	return reached
}

// reachedByMajority returns the highest value that a majority of the voters has reached.
func (r *Raft) reachedByMajority(voters []consensus.NodeID, value func(*progress) uint32) uint32 {
	const usualVotersMax = 16 // up to this many values stay on the stack
	values := make([]uint32, 0, usualVotersMax)
	for _, id := range voters {
		values = append(values, value(&r.progress[id]))
	}
	slices.Sort(values)
	return values[len(values)-majority(voters)]
}

// countCopies returns how many of the voters are known to have index i.
func (r *Raft) countCopies(voters []consensus.NodeID, i consensus.Index) (n int) {
	for _, id := range voters {
		if r.progress[id].match >= i {
			n++
		}
	}
	return n
}

// hasCommittedInTerm reports whether the leader has committed an entry of its own term. Only then does it know
// everything that is committed (§8).
func (r *Raft) hasCommittedInTerm() bool { return r.log.term(r.commit) == r.term }

// mayCountCopies: a leader counts copies only for entries of its own term. Older entries are
// committed together with the first entry of its own term after them. An older entry can
// still be overwritten even if a majority has it (§5.4.2, Figure 8).
func (r *Raft) mayCountCopies(i consensus.Index, out *consensus.Effects) bool {
	term := r.log.term(i)
	if term == r.term {
		return true
	}
	outcome := currentTermWaits
	if r.rulesOff.Has(ruleCommitCurrent) {
		outcome = currentTermOff
	} else if r.rulesOff.Has(ruleCommitMajority) {
		outcome = currentTermNoMajority
	}
	r.fire(out, ruleCommitCurrent, outcome, consensus.None, uint32(i), uint32(term))
	return outcome == currentTermOff
}

// followCommit: a follower advances its commitIndex to the leader's, but not past the last
// entry known to match the leader's log (§5.3; Figure 2, receiver 5).
func (r *Raft) followCommit(leader consensus.NodeID, leaderCommit, lastNew consensus.Index, out *consensus.Effects) {
	i := min(leaderCommit, lastNew)
	if i <= r.commit {
		return
	}
	r.setCommit(out, i)
	r.fire(out, ruleFollowerCommit, onlyOutcome, leader, uint32(i))
	r.apply(out)
}

// apply: a server applies committed entries in the order of the log (§5.3; Figure 2, all
// servers).
func (r *Raft) apply(out *consensus.Effects) {
	first := r.applied + 1
	for r.applied < r.commit {
		r.applied++
		r.applyEntry(r.applied, out)
	}
	if r.applied >= first {
		outcome := appliedOne
		if r.applied > first {
			outcome = appliedMany
		}
		r.fire(out, ruleApplyInOrder, outcome, consensus.None, uint32(first), uint32(r.applied))
	}
}

// applyEntry applies the entry at index i, and answers its client if the request is pending.
func (r *Raft) applyEntry(i consensus.Index, out *consensus.Effects) {
	var e consensus.Entry
	r.log.readEntry(i, &e)
	if e.Client == consensus.None { // a no-op or a configuration
		out.NoteEntry(consensus.NoteApply, i, &e)
		return
	}
	result, repeated := r.applyOnce(i, &e, out)
	if note := out.NoteEntry(consensus.NoteApply, i, &e); repeated {
		note.Sub = consensus.ApplyRepeated
	}
	r.respondToClient(i, result, out)
}

// applyOnce: a command can be in the log twice if its client sent it twice. It is applied
// once; the second time only its response is repeated (§8).
func (r *Raft) applyOnce(i consensus.Index, e *consensus.Entry, out *consensus.Effects) (result []byte, repeated bool) {
	if r.rulesOff.Has(ruleApplyOnce) && r.sessions.LastSeq(e.Client) >= e.Seq {
		r.fire(out, ruleApplyOnce, onceOff, e.Client, uint32(i), e.Seq)
		return out.Metered(r.machine).Apply(e.Command), false
	}
	result, repeated = r.sessions.Apply(out.Metered(r.machine), consensus.Request{Client: e.Client, Seq: e.Seq, Command: e.Command})
	if repeated {
		r.fire(out, ruleApplyOnce, onceSkipped, e.Client, uint32(i), e.Seq)
	}
	return result, repeated
}
