package raft

import (
	"parley/consensus"
	"parley/consensus/phrase"
)

// progress is a leader's view of one follower.
//
// A follower is in one of three states, which have the names that etcd gives them:
//
//   - Probe, after an election and after each rejection. The leader does not know where the logs differ,
//     and has one AppendEntries in flight at a time.
//   - Replicate, after a success. The leader advances nextIndex as soon as it sends entries, and has a limited
//     number of messages in flight (pipelining, thesis 10.2.2). If one is lost, the follower rejects the
//     next one or a heartbeat.
//   - Snapshot, while the entry at nextIndex is no longer in the leader's log.
type progress struct {
	next  consensus.Index // nextIndex: the first entry to send next
	match consensus.Index // matchIndex: the last entry known to match; match < next
	// ends holds the last index of each AppendEntries with entries that is in flight in the
	// state replicate, ascending.
	ends          [inflightMax]consensus.Index
	inflightCount uint8 // how many of ends are in use
	probing       bool
	awaitsReply   bool // a probe is in flight

	snapshot *snapshot // the snapshot that is being sent; nil in the other states
	offset   uint32    // how many of its bytes the follower has

	round      uint32 // the last round of heartbeats that the follower has answered; see read.go
	active     bool   // it has answered since the last check of the quorum; see checkquorum.go
	responsive bool   // it has answered since the last heartbeat; see transfer.go
}

// state returns the name of the follower's state.
func (p *progress) state() string {
	switch {
	case p.snapshot != nil:
		return phrase.Format("snapshot")
	case p.probing:
		return phrase.Format("probe")
	}
	return phrase.Format("replicate")
}

// newProgress returns the progress at the start of a leader's term, when its log ends at
// last (Figure 2, volatile state on leaders).
func newProgress(last consensus.Index) progress {
	return progress{next: last + 1, probing: true}
}

// maySend reports whether the leader may send another AppendEntries with entries.
func (p *progress) maySend(inflight int) bool {
	if p.probing {
		return !p.awaitsReply
	}
	return int(p.inflightCount) < inflight
}

// recordSent records that the leader sent entries up to index end.
func (p *progress) recordSent(end consensus.Index) {
	if p.probing {
		p.awaitsReply = true
		return
	}
	p.ends[p.inflightCount] = end
	p.inflightCount++
	p.next = end + 1
}

// recordMatch records that the follower's log matches the leader's up to match.
func (p *progress) recordMatch(match consensus.Index) {
	done := uint8(0)
	for done < p.inflightCount && p.ends[done] <= match {
		done++
	}
	copy(p.ends[:], p.ends[done:p.inflightCount])
	p.inflightCount -= done
	p.match = max(p.match, match)
	p.next = max(p.next, p.match+1)
	p.probing, p.awaitsReply = false, false
	if p.snapshot != nil && p.match >= p.snapshot.index {
		p.snapshot = nil
	}
}

// isStaleRejection reports whether a rejection of entries after prev is outdated.
func (p *progress) isStaleRejection(prev consensus.Index) bool {
	if p.snapshot != nil {
		return true
	}
	if p.probing {
		return prev != p.next-1
	}
	return prev <= p.match || prev >= p.next
}

// probe enters the state Probe and forgets the messages in flight. The leader tries again from next.
func (p *progress) probe(next consensus.Index) {
	p.next, p.probing, p.awaitsReply = max(next, p.match+1), true, false
	p.ends, p.inflightCount, p.snapshot, p.offset = [inflightMax]consensus.Index{}, 0, nil, 0
}
