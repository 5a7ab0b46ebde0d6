package raft

import (
	"slices"

	"parley/consensus"
)

// configuration is a Membership, with sets and lists that are derived from it. It never changes.
type configuration struct {
	consensus.Membership
	index                   consensus.Index    // the index of the entry or snapshot that holds it; 0 for the first configuration
	members                 consensus.NodeSet  // the old and the new voters, and the learners
	voterList, outgoingList []consensus.NodeID // ascending
	peers                   []consensus.NodeID // all members but this server, ascending
}

// newConfig returns the configuration of the entry or snapshot at index i.
func (r *Raft) newConfig(m consensus.Membership, i consensus.Index) configuration {
	return configuration{
		Membership: m, index: i, members: m.All(), voterList: m.Voters.Members(), outgoingList: m.Outgoing.Members(),
		peers: m.All().Minus(consensus.SetOf(r.id)).Members(),
	}
}

// firstConfig returns the configuration with which the cluster began.
func (r *Raft) firstConfig() configuration {
	return r.newConfig(consensus.Membership{Voters: r.initialVoters}, 0)
}

// config returns the configuration in force: the latest one in the log, whether it is committed or not (§6).
func (r *Raft) config() *configuration { return &r.configs[len(r.configs)-1] }

// countConfigsUpTo returns how many of the configurations are at index i or before it; at least the first one.
func (r *Raft) countConfigsUpTo(i consensus.Index) int {
	n := len(r.configs)
	for n > 1 && r.configs[n-1].index > i {
		n--
	}
	return n
}

// noteConfig adds the notes about a configuration that has just come into force.
func (r *Raft) noteConfig(out *consensus.Effects) {
	c := r.config()
	out.NoteMembers(&c.Membership, c.index)
	if r.role != Leader {
		r.fire(out, ruleConfig, configAdopted, consensus.None, uint32(c.index))
	}
}

// revertConfig: when entries from index i on are removed, the configuration before them is in force again (thesis 4.1).
func (r *Raft) revertConfig(i consensus.Index, out *consensus.Effects) {
	if n := r.countConfigsUpTo(i - 1); n < len(r.configs) {
		removedIndex := r.config().index
		r.configs = slices.Clip(r.configs[:n]) // a clone may use the rest
		out.NoteMembers(&r.config().Membership, r.config().index)
		r.fire(out, ruleConfig, configReverted, consensus.None, uint32(removedIndex))
	}
}

// configSeq returns the Entry.Seq of a configuration's entry.
func configSeq(m *consensus.Membership) uint32 {
	if m.IsJoint() {
		return consensus.SeqJoint
	}
	return consensus.SeqMembership
}

// appendConfig: the leader appends a configuration like any other entry, and uses it at once. It sends nothing
// more to a server that the configuration leaves out (§6; thesis 4.1).
func (r *Raft) appendConfig(m consensus.Membership, out *consensus.Effects) {
	previousLast := r.log.lastIndex()
	r.appendAsLeader(out, &consensus.Entry{Term: r.term, Seq: configSeq(&m), Command: m.Append(nil)})
	r.trackPeers(previousLast, out)
	r.dropLease(out) // the quorum that confirmed the lease may no longer be one
	r.replicateAll(out)
	r.advanceCommit(out)
}

// trackPeers creates the progress of each new member, with nextIndex after lastIndex, and clears that of non-members.
func (r *Raft) trackPeers(lastIndex consensus.Index, out *consensus.Effects) {
	c := r.config()
	for id := range r.progress {
		if peer := consensus.NodeID(id); peer != r.id && !c.members.Has(peer) {
			r.progress[id] = progress{}
		}
	}
	for _, peer := range c.peers {
		for len(r.progress) <= int(peer) {
			r.progress = append(r.progress, progress{})
		}
		if r.progress[peer].next == 0 {
			r.progress[peer] = newProgress(lastIndex)
			r.recordContact(&r.progress[peer]) // a new member has had no time to reply
			r.noteProgress(out, peer)
		}
	}
}

// beginChange begins a change of the configuration. If one voter is added or removed, all old and new majorities
// overlap, so one entry is enough (thesis 4.1). Otherwise the cluster goes through a joint configuration, in which each
// decision needs a majority of the old voters and one of the new voters (§6).
func (r *Raft) beginChange(next consensus.Membership, out *consensus.Effects) {
	if !r.hasCommittedInTerm() { // see checkChange
		r.fire(out, ruleChangeAfterCommit, onlyOutcome, consensus.None)
	}
	oldVoters := r.config().Voters
	index := uint32(r.log.lastIndex() + 1)
	changedVoterCount := oldVoters.Minus(next.Voters).Len() + next.Voters.Minus(oldVoters).Len()
	if changedVoterCount > 1 || changedVoterCount == 1 && r.opt.alwaysJoint {
		next.Outgoing = oldVoters
		r.fire(out, ruleJoint, jointEntered, consensus.None, index, uint32(oldVoters.Len()), uint32(next.Voters.Len()))
	} else {
		r.fire(out, ruleConfig, configAppended, consensus.None, index, uint32(next.Voters.Len()), uint32(next.Voters.Len()/2+1))
	}
	r.appendConfig(next, out)
}

// finishChange completes a change of the configuration once its entry is committed.
func (r *Raft) finishChange(out *consensus.Effects) {
	r.leaveJointIfDue(out)
	r.stepDownIfRemoved(out)
}

// leaveJointIfDue: the leader appends the new configuration only when the joint one is committed. From then on,
// no server can be elected by the old voters alone (§6).
func (r *Raft) leaveJointIfDue(out *consensus.Effects) {
	switch c := r.config(); {
	case !c.IsJoint() || !r.opt.autoLeave || r.log.lastIndex() >= LogMax:
		return
	case r.transferee != consensus.None: // the successor will do it; see beginTransfer
		return
	case r.commit >= c.index && r.hasCommittedInTerm():
		r.leaveJoint(jointLeft, out)
	case r.rulesOff.Has(ruleJointCommitted):
		r.leaveJoint(jointLeftEarly, out)
	}
}

// leaveJoint appends the configuration that has only the new voters of the joint one.
func (r *Raft) leaveJoint(outcome uint8, out *consensus.Effects) {
	next := r.config().Membership
	next.Outgoing = consensus.NodeSet{}
	r.fire(out, ruleJointCommitted, outcome, consensus.None, uint32(r.log.lastIndex()+1), uint32(r.config().index))
	r.appendConfig(next, out)
}

// stepDownIfRemoved: a leader that is no longer a voter keeps leading, without counting itself, until that
// configuration is committed. Then it steps down (§6; thesis 4.2.2). If it is handing over, it first waits until it has
// sent TimeoutNow.
func (r *Raft) stepDownIfRemoved(out *consensus.Effects) {
	if c := r.config(); !c.HasVote(r.id) && r.commit >= c.index && !r.isSuccessorBehind() {
		r.fire(out, ruleLeaderRemoved, onlyOutcome, consensus.None, uint32(c.index))
		r.broadcastHeartbeat(out) // so that the followers learn the commit index
		r.stepDown(out)
	}
}

// mayStartElection: only a voter starts an election. A former voter may also start one until it
// knows that its removal is committed, because it can be the only server with the latest entries (thesis 4.2.2).
func (r *Raft) mayStartElection(out *consensus.Effects) bool {
	c, n := r.config(), len(r.configs)
	isLosingVote := n > 1 && c.index > r.commit && r.configs[n-2].HasVote(r.id)
	outcome := votersOnlyNonMember
	switch {
	case c.HasVote(r.id) || isLosingVote:
		return true
	case c.Learners.Has(r.id):
		outcome = votersOnlyLearner
	}
	r.fire(out, ruleVotersOnly, outcome, consensus.None)
	return false
}

// fireJoint fires the rule of joint consensus, with the votes among the old voters and among the new ones.
func (r *Raft) fireJoint(out *consensus.Effects, outcome uint8, peer consensus.NodeID, votes consensus.NodeSet) {
	c := r.config()
	r.fire(out, ruleJoint, outcome, peer,
		uint32(votes.Intersect(c.Outgoing).Len()), uint32(len(c.outgoingList)),
		uint32(votes.Intersect(c.Voters).Len()), uint32(len(c.voterList)))
}

// forceNewCluster makes this server the only voter and the leader, without asking anybody. This is not Raft. It is what
// operators do when a majority is lost permanently. Committed entries that this server lacks are lost.
func (r *Raft) forceNewCluster(out *consensus.Effects) {
	r.becomeFollower(out)
	r.setTerm(out, r.term+1)
	r.fire(out, ruleForce, onlyOutcome, consensus.None, uint32(r.log.lastIndex()))
	r.setVote(out, r.id)
	alone := consensus.Membership{Voters: consensus.SetOf(r.id)}
	out.SetRole(&r.role, Candidate)
	r.addEntry(out, &consensus.Entry{Term: r.term, Seq: configSeq(&alone), Command: alone.Append(nil)})
	out.SetTally(&r.votes, alone.Voters)
	r.winIfElected(out)
}
