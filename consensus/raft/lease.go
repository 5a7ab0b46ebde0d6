package raft

import (
	"slices"

	"parley/consensus"
)

// A follower that answers a heartbeat votes for no other server during the shortest election timeout (see
// staysWithLeader). So after a quorum has answered, no other leader can be elected during that time, and the leader can
// answer reads alone. This depends on clocks, because the leader and each follower measure the time separately (thesis
// 6.4.1).

// lease is the state of a leader's lease.
type lease struct {
	isHeld        bool
	expiresAt     consensus.Time // on the leader's clock
	pendingRounds []roundStart   // the rounds that no quorum has answered yet, oldest first
	isForfeited   bool           // the leader takes no more leases in this term
}

// roundStart records when a round of heartbeats began.
type roundStart struct {
	round     uint32
	startedAt consensus.Time
}

// pendingRoundsMax is the largest number of rounds whose start a leader remembers.
const pendingRoundsMax = 64

// leaseDuration returns how long a lease lasts from the start of its round, or 0 if there are no leases. The lease ends in
// time even if the leader's clock is too slow and a follower's is too fast, each by leaseDriftPercent.
func (o *options) leaseDuration() consensus.Duration {
	if !o.leaseReads {
		return 0
	}
	return o.electionMin * consensus.Duration(100-o.leaseDriftPercent) / consensus.Duration(100+o.leaseDriftPercent)
}

// hasLease reports whether the leader may answer reads alone now.
func (r *Raft) hasLease() bool { return r.lease.isHeld && r.now < r.lease.expiresAt }

// renewLease begins a new round of heartbeats. The lease is extended when a quorum has answered that round.
func (r *Raft) renewLease(out *consensus.Effects) {
	if r.opt.leaseReads && !r.lease.isForfeited {
		r.beginRound(out)
	}
}

// recordRoundStart records that the latest round begins now. If the list is full, this round replaces the newest one.
func (r *Raft) recordRoundStart() {
	if l := &r.lease; r.opt.leaseReads && !l.isForfeited {
		l.pendingRounds = append(l.pendingRounds[:min(len(l.pendingRounds), pendingRoundsMax-1)], roundStart{r.round, r.now})
	}
}

// extendLease: the lease counts from the start of the last round that a quorum has answered, not from the responses.
func (r *Raft) extendLease(out *consensus.Effects) {
	l, confirmedRound := &r.lease, r.confirmedRound()
	confirmedCount := 0
	for confirmedCount < len(l.pendingRounds) && l.pendingRounds[confirmedCount].round <= confirmedRound {
		confirmedCount++
	}
	if confirmedCount == 0 {
		return
	}
	end := l.pendingRounds[confirmedCount-1].startedAt + r.opt.leaseDuration()
	l.pendingRounds = slices.Delete(l.pendingRounds, 0, confirmedCount)
	if end <= r.now {
		return
	}
	outcome := leaseExtended
	if !r.hasLease() {
		outcome = leaseGained
	}
	l.isHeld, l.expiresAt = true, end
	out.SetTimer(LeaseTimer, end-r.now)
	r.fire(out, ruleLease, outcome, consensus.None, milliseconds(end-r.now))
}

// expireLease ends the lease when its time is over. Reads wait for a round of heartbeats again.
func (r *Raft) expireLease(out *consensus.Effects) {
	r.lease.isHeld = false
	r.fire(out, ruleLease, leaseOver, consensus.None)
}

// dropLease ends the lease early. The next round of heartbeats brings a new one.
func (r *Raft) dropLease(out *consensus.Effects) {
	r.lease = lease{isForfeited: r.lease.isForfeited}
	out.CancelTimer(LeaseTimer)
}

// forfeitLease: when a leader hands over, followers vote for its successor at once. The TimeoutNow can arrive at any
// later time, so the leader trusts no lease for the rest of its term.
func (r *Raft) forfeitLease(out *consensus.Effects) {
	if r.opt.leaseReads && !r.lease.isForfeited {
		r.fire(out, ruleLease, leaseForfeited, r.transferee)
	}
	r.lease.isForfeited = true
	r.dropLease(out)
}
