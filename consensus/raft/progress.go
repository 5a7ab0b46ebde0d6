package raft

import (
	"parley/consensus"
	"parley/internal/phrase"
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
	// inflightEnds holds the last index of each AppendEntries in flight, ascending. It is used only in the state
	// Replicate, and does not include heartbeats.
	inflightEnds  [inflightMax]consensus.Index
	inflightCount uint8 // how many of inflightEnds are in use
	isProbing     bool
	awaitsReply   bool // a probe is in flight

	snapshot       *snapshot // the snapshot that is being sent; nil in the other states
	snapshotOffset uint32    // how many bytes of that snapshot the follower has

	// A follower is catching up from the start of a snapshot until it has the whole log; see retainEntries.
	isCatchingUp bool
	repliedAt    consensus.Time // its last reply while catching up, on the leader's clock

	ackedRound        uint32 // the last round of heartbeats that the follower has answered; see read.go
	repliedSinceCheck bool   // reset by each check of the quorum; see checkquorum.go

	contactAt consensus.Time // its last reply, on the leader's clock; only with leaderLease
}

func (p *progress) stateName() string {
	switch {
	case p.snapshot != nil:
		return phrase.Format("snapshot")
	case p.isProbing:
		return phrase.Format("probe")
	}
	return phrase.Format("replicate")
}

// newProgress returns the progress at the start of a leader's term, when its log ends at
// lastIndex (Figure 2, volatile state on leaders).
func newProgress(lastIndex consensus.Index) progress {
	return progress{next: lastIndex + 1, isProbing: true}
}

// maySend reports whether the leader may send another AppendEntries with entries.
func (p *progress) maySend(inflightLimit int) bool {
	if p.isProbing {
		return !p.awaitsReply
	}
	return int(p.inflightCount) < inflightLimit
}

// recordSent records that the leader sent entries up to index end.
func (p *progress) recordSent(end consensus.Index) {
	if p.isProbing {
		p.awaitsReply = true
		return
	}
	p.inflightEnds[p.inflightCount] = end
	p.inflightCount++
	p.next = end + 1
}

// recordMatch records that the follower's log matches the leader's up to match.
func (p *progress) recordMatch(match consensus.Index) {
	ackedCount := uint8(0)
	for ackedCount < p.inflightCount && p.inflightEnds[ackedCount] <= match {
		ackedCount++
	}
	copy(p.inflightEnds[:], p.inflightEnds[ackedCount:p.inflightCount])
	p.inflightCount -= ackedCount
	p.match = max(p.match, match)
	p.next = max(p.next, p.match+1)
	p.isProbing, p.awaitsReply = false, false
	if p.snapshot != nil && p.match >= p.snapshot.index {
		p.snapshot = nil
	}
}

// isStaleRejection reports whether a rejection of entries after prevIndex is outdated. The leader's log is compacted
// up to logBase.
func (p *progress) isStaleRejection(prevIndex, logBase consensus.Index) bool {
	if p.snapshot != nil {
		return true
	}
	if p.isProbing {
		// Each compaction moves nextIndex forward. If that happens more than once per round trip, no reply is about the
		// latest probe. The reply to an earlier one still shows that the follower needs a snapshot.
		needsSnapshot := p.match < prevIndex && prevIndex < logBase
		return prevIndex != p.next-1 && !needsSnapshot
	}
	return prevIndex <= p.match || prevIndex >= p.next
}

// contradictsMatch reports whether a rejection shows that the follower lacks an entry that it has acknowledged: its log
// ends before that entry, or has another one in its place.
func (p *progress) contradictsMatch(rejection *appendReply) bool {
	isShort := rejection.conflictTerm == 0
	return rejection.conflictIndex <= p.match && (isShort || rejection.prevIndex <= p.match)
}

// becomeProbe enters the state Probe and forgets the messages in flight. The leader tries again from next.
func (p *progress) becomeProbe(next consensus.Index) {
	p.next = max(next, p.match+1)
	p.isProbing, p.awaitsReply = true, false
	p.inflightEnds, p.inflightCount = [inflightMax]consensus.Index{}, 0
	p.snapshot, p.snapshotOffset = nil, 0
}
