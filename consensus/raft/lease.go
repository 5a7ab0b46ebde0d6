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
	held      bool
	end       consensus.Time // on the leader's clock
	rounds    []roundStart   // the rounds that no quorum has answered yet, oldest first
	forfeited bool           // the leader takes no more leases in this term
}

// roundStart says when a round of heartbeats began.
type roundStart struct {
	round uint32
	at    consensus.Time
}

// roundsMax is the largest number of rounds whose start a leader remembers.
const roundsMax = 64

// leaseSpan returns how long a lease lasts from the start of its round, or 0 if there are no leases. It ends in time even
// if the leader's clock is too slow and a follower's is too fast, each by the drift of the option.
func (o *options) leaseSpan() consensus.Duration {
	if !o.leases {
		return 0
	}
	return o.electionMin * consensus.Duration(100-o.leaseDrift) / consensus.Duration(100+o.leaseDrift)
}

// hasLease reports whether the leader may answer reads alone now.
func (r *Raft) hasLease() bool { return r.lease.held && r.now < r.lease.end }

// renewLease makes the next heartbeats a new round.
func (r *Raft) renewLease(out *consensus.Effects) {
	if r.opt.leases && !r.lease.forfeited {
		r.beginRound(out)
	}
}

// noteRoundStart remembers that the latest round begins now.
func (r *Raft) noteRoundStart() {
	if l := &r.lease; r.opt.leases && !l.forfeited {
		l.rounds = append(l.rounds[:min(len(l.rounds), roundsMax-1)], roundStart{r.round, r.now})
	}
}

// extendLease: the lease counts from the start of the last round that a quorum has answered, not from the answers.
func (r *Raft) extendLease(out *consensus.Effects) {
	l, confirmed := &r.lease, r.confirmedRound()
	answered := 0
	for answered < len(l.rounds) && l.rounds[answered].round <= confirmed {
		answered++
	}
	if answered == 0 {
		return
	}
	end := l.rounds[answered-1].at + r.opt.leaseSpan()
	l.rounds = slices.Delete(l.rounds, 0, answered)
	if end <= r.now {
		return
	}
	outcome := leaseExtended
	if !r.hasLease() {
		outcome = leaseGained
	}
	l.held, l.end = true, end
	out.Set(LeaseTimer, end-r.now)
	r.fire(out, ruleLease, outcome, consensus.None, milliseconds(end-r.now))
}

// expireLease ends the lease when its time is over. Reads wait for a round of heartbeats again.
func (r *Raft) expireLease(out *consensus.Effects) {
	r.lease.held = false
	r.fire(out, ruleLease, leaseOver, consensus.None)
}

// dropLease ends the lease early. The next round of heartbeats brings a new one.
func (r *Raft) dropLease(out *consensus.Effects) {
	r.lease = lease{forfeited: r.lease.forfeited}
	out.Cancel(LeaseTimer)
}

// forfeitLease: after a TimeoutNow, followers vote for the successor at once. The message can arrive at any later
// time, so the leader trusts no lease for the rest of its term.
func (r *Raft) forfeitLease(out *consensus.Effects) {
	if r.opt.leases && !r.lease.forfeited {
		r.fire(out, ruleLease, leaseForfeited, r.transferee)
	}
	r.lease.forfeited = true
	r.dropLease(out)
}
