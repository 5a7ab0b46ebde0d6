package raft

import "parley/consensus"

// quorumTimeout returns how long a leader waits for a majority. hashicorp/raft's lease is half of its election timeout, and
// never exceeds it. Its heartbeats shrink with that timeout. Ours may not, so the lease leaves room for two of them.
func (o *options) quorumTimeout() consensus.Duration {
	if !o.leaderLease {
		return o.electionMin
	}
	return min(max(o.electionMin/2, 2*o.heartbeat), o.electionMin)
}

// recordContact counts a follower as heard from now.
func (r *Raft) recordContact(p *progress) {
	p.repliedSinceCheck = r.opt.checkQuorum
	if r.opt.leaderLease {
		p.contactAt = r.now
	}
}

// beginQuorumCheck starts a period in which a majority must answer the leader.
func (r *Raft) beginQuorumCheck(out *consensus.Effects) {
	if !r.opt.checkQuorum {
		return
	}
	for _, peer := range r.config().peers {
		r.recordContact(&r.progress[peer]) // a lease begins whole
		r.progress[peer].repliedSinceCheck = false
	}
	out.SetTimer(QuorumTimer, r.opt.quorumTimeout())
}

// checkQuorum: a leader steps down if no majority has answered it during an election timeout. Then its heartbeats
// no longer prevent an election, and its clients look for another server (thesis 6.2).
func (r *Raft) checkQuorum(out *consensus.Effects) {
	if !r.opt.checkQuorum {
		return
	}
	if r.opt.leaderLease {
		r.checkLeaderLease(out)
		return
	}

	c, active := r.config(), consensus.SetOf(r.id)
	for _, peer := range c.peers {
		if r.progress[peer].repliedSinceCheck {
			active.Add(peer)
		}
	}
	if c.IsQuorum(active) {
		r.fire(out, ruleCheckQuorum, quorumActive, consensus.None)
		r.beginQuorumCheck(out)
		return
	}
	r.fire(out, ruleCheckQuorum, quorumLost, consensus.None, milliseconds(r.opt.electionMin))
	r.stepDown(out)
}

// checkLeaderLease: in hashicorp/raft, the wait counts from the last replies of a majority, and not in fixed periods. So
// the next check is due when the oldest of those replies expires.
func (r *Raft) checkLeaderLease(out *consensus.Effects) {
	timeout := r.opt.quorumTimeout()
	r.progress[r.id].contactAt = r.now
	for _, peer := range r.config().peers { // a clock that was set back must not prolong the lease by as much
		r.progress[peer].contactAt = min(r.progress[peer].contactAt, r.now)
	}

	millisecondsLeft := r.reachedByQuorum(func(p *progress) uint32 { return milliseconds(p.contactAt + timeout - r.now) })
	if millisecondsLeft > 0 {
		r.fire(out, ruleLeaderLease, quorumActive, consensus.None)
		out.SetTimer(QuorumTimer, consensus.Duration(millisecondsLeft)*consensus.Millisecond)
		return
	}
	r.fire(out, ruleLeaderLease, quorumLost, consensus.None, milliseconds(timeout))
	r.stepDown(out)
}
