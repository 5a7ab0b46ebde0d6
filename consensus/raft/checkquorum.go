package raft

import "parley/consensus"

// beginQuorumCheck starts a period in which a majority must answer the leader.
func (r *Raft) beginQuorumCheck(out *consensus.Effects) {
	if !r.opt.checkQuorum {
		return
	}
	for _, peer := range r.config().peers {
		r.progress[peer].repliedSinceCheck = false
	}
	out.SetTimer(QuorumTimer, r.opt.electionMin)
}

// checkQuorum: a leader steps down if no majority has answered it during an election timeout. Then its heartbeats
// no longer prevent an election, and its clients look for another server (thesis 6.2).
func (r *Raft) checkQuorum(out *consensus.Effects) {
	if !r.opt.checkQuorum {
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
