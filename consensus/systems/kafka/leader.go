package kafka

import (
	"cmp"
	"slices"

	"parley/consensus"
	"parley/internal/threshold"
)

// leadership is what a leader keeps in memory during its epoch.
type leadership struct {
	epochStart  offset     // the end of the log that it inherited
	appended    state      // as of the end of the log
	followers   []follower // all other replicas
	producers   []producer // at most one per client
	pending     isrChange  // requested from the controller; zero if there is none
	nextLaggard deadline
}

// follower is what the leader knows about another replica. All of it comes from that replica's fetches.
type follower struct {
	id                       consensus.NodeID
	brokerEpoch, fetchNumber uint32 // of its last fetch
	hasMatched               bool   // it has fetched in this epoch, from a log that does not diverge
	logEnd, sentEnd          offset
	isWaiting                bool // its fetch is held until there are records

	lastFetchAt      consensus.Time
	leaderEndAtFetch offset
	lagDeadline      consensus.Time // when it was last caught up, plus replica.lag.time.max.ms
}

// isrChange asks the controller to replace the ISR of a partition epoch. It adds one replica, or removes any number.
type isrChange struct {
	isr            consensus.NodeSet
	partitionEpoch uint32
	brokerEpoch    uint32 // of the replica that it adds
}

func (l *leadership) isChangingISR() bool { return l.pending != isrChange{} }

// lead begins an epoch. The leader keeps its whole log, committed or not.
func (b *broker) lead(out *consensus.Effects) {
	b.epochStart, b.appended = b.logEnd(), b.committed.clone()
	for i := b.highWatermark; i < b.logEnd(); i++ {
		b.appended.apply(&b.log[i], out)
	}
	for _, id := range b.replicas {
		if id == b.id {
			continue
		}
		f := follower{id: id}
		if b.isr.Has(id) {
			f.lagDeadline = b.now + b.opt.lagTimeMax
		}
		b.followers = append(b.followers, f)
		f.noteProgress(0, out)
	}
	b.noteISR(out)
}

func (b *broker) resign(out *consensus.Effects) {
	out.SetRole(&b.role, Follower)
	out.SetReplicas(&b.notedSets[consensus.AwaitedReplicas], consensus.AwaitedReplicas, consensus.NodeSet{})
	out.CancelTimer(lagTimer)
	for _, p := range b.producers {
		b.redirect(p.request, out)
	}
	b.leadership = leadership{}
}

func (b *broker) follower(id consensus.NodeID) *follower {
	return &b.followers[slices.IndexFunc(b.followers, func(f follower) bool { return f.id == id })]
}

// handleFetch serves a follower. The fetch is also its acknowledgment: it has every record below the offset.
func (b *broker) handleFetch(from consensus.NodeID, fetch *message, out *consensus.Effects) {
	response := message{kind: kindFetchResponse, brokerEpoch: fetch.brokerEpoch, fetchNumber: fetch.fetchNumber}
	if response.err = b.checkLeaderEpoch(from, fetch.leaderEpoch, out); response.err != errNone {
		b.send(from, &response, out)
		return
	}
	f := b.follower(from)
	if cmp.Or(cmp.Compare(fetch.brokerEpoch, f.brokerEpoch), cmp.Compare(fetch.fetchNumber, f.fetchNumber)) < 0 {
		return // A later fetch has overtaken it.
	}
	f.brokerEpoch, f.fetchNumber = fetch.brokerEpoch, fetch.fetchNumber

	epoch, end := b.endOfEpoch(fetch.lastEpoch)
	if b.rulesOff.Has(ruleTruncateByEpoch) { // Only an offset beyond the end of the log is noticed.
		if fetch.offset <= b.logEnd() && (epoch < fetch.lastEpoch || end < fetch.offset) {
			b.fire(out, ruleTruncateByEpoch, truncateUnnoticed, from)
		}
		epoch, end = fetch.lastEpoch, b.logEnd()
	}
	if epoch < fetch.lastEpoch || end < fetch.offset {
		b.fire(out, ruleTruncateByEpoch, truncateDiverges, from, uint32(epoch), uint32(end))
		f.isWaiting = false
		response.diverges, response.lastEpoch, response.offset = true, epoch, end
		b.send(from, &response, out)
		return
	}

	// The offset counts as an acknowledgment only now that the follower's log is known not to diverge.
	b.recordFetch(f, fetch.offset, out)
	b.expandISR(f, out)
	b.advanceHighWatermark(out)
	if f.logEnd < b.logEnd() {
		b.sendRecords(f, out)
		return
	}

	// All held fetches share one timer. Setting it again would delay the answer to those that are already waiting.
	if !slices.ContainsFunc(b.followers, func(f follower) bool { return f.isWaiting }) {
		out.SetTimer(fetchTimer, b.opt.fetchWaitMax)
	}
	f.isWaiting = true
}

// checkLeaderEpoch rejects a fetch unless both brokers agree on who leads, and in which epoch.
func (b *broker) checkLeaderEpoch(from consensus.NodeID, epoch consensus.Term, out *consensus.Effects) errorCode {
	switch {
	case epoch < b.leaderEpoch:
		b.fire(out, ruleFetchEpoch, epochFenced, from, uint32(epoch))
		return errFencedLeaderEpoch
	case epoch > b.leaderEpoch:
		b.fire(out, ruleFetchEpoch, epochUnknown, from, uint32(epoch))
		return errUnknownLeaderEpoch
	case b.role != Leader:
		b.fire(out, ruleNotLeader, onlyOutcome, from)
		return errNotLeader
	}
	return errNone
}

// recordFetch updates a follower's progress. Under steady load a follower never reaches the end of the log, so it also
// counts as caught up, as of its previous fetch, if it has all that the leader had then.
func (b *broker) recordFetch(f *follower, from offset, out *consensus.Effects) {
	switch {
	case from == b.logEnd():
		f.lagDeadline = b.now + b.opt.lagTimeMax
	case f.hasMatched && from >= f.leaderEndAtFetch:
		f.lagDeadline = max(f.lagDeadline, f.lastFetchAt+b.opt.lagTimeMax)
	}

	if from != f.logEnd || from < b.logEnd() {
		b.fire(out, ruleFetch, fetchReceived, f.id, uint32(from))
		f.logEnd = from
		f.noteProgress(from, out)
	}

	f.hasMatched = true
	f.lastFetchAt = b.now
	f.leaderEndAtFetch = b.logEnd()
}

// sendRecords answers a follower's fetch.
func (b *broker) sendRecords(f *follower, out *consensus.Effects) {
	end := min(b.logEnd(), f.logEnd+offset(threshold.Of(batchMax, 4)))
	f.isWaiting = false
	b.send(f.id, &message{
		kind: kindFetchResponse, brokerEpoch: f.brokerEpoch, fetchNumber: f.fetchNumber,
		offset: f.logEnd, records: b.log[f.logEnd:end], highWatermark: b.highWatermark,
	}, out)
	if end > f.logEnd {
		f.noteProgress(end, out)
	}
}

// releaseFetches answers the fetches that were waiting for records.
func (b *broker) releaseFetches(out *consensus.Effects) {
	out.CancelTimer(fetchTimer)
	for i := range b.followers {
		if f := &b.followers[i]; f.isWaiting {
			b.sendRecords(f, out)
		}
	}
}

// maximalISR returns the replicas that the controller may consider in sync, whatever has become of the pending change.
func (b *broker) maximalISR() consensus.NodeSet {
	return b.isr.Union(b.pending.isr)
}

// advanceHighWatermark commits the records that the whole ISR has. The minimum is a threshold, not a quorum size.
func (b *broker) advanceHighWatermark(out *consensus.Effects) {
	if b.isUnderMinISR() {
		return
	}
	lowest, isr := b.logEnd(), b.maximalISR()
	for i := range b.followers {
		// Also wait for a follower that is about to join. Otherwise it might chase the high watermark forever.
		if f := &b.followers[i]; isr.Has(f.id) || b.now < f.lagDeadline && b.mayJoinISR(f) {
			lowest = min(lowest, f.logEnd)
		}
	}
	if lowest > b.highWatermark {
		b.fire(out, ruleHighWatermark, watermarkRaised, consensus.None, uint32(lowest))
		b.commit(lowest, out)
	}
}

// mayJoinISR reports whether a follower is active and has not restarted since its last fetch.
func (b *broker) mayJoinISR(f *follower) bool {
	return b.brokers[f.id].isActive() && b.brokers[f.id].epoch == f.brokerEpoch
}

// expandISR asks to add a follower that has every committed record. A new leader's high watermark may be behind its
// predecessor's, so the follower must also have reached the start of the epoch (KAFKA-7128).
func (b *broker) expandISR(f *follower, out *consensus.Effects) {
	if !b.isChangingISR() && !b.isr.Has(f.id) && b.mayJoinISR(f) && f.logEnd >= max(b.highWatermark, b.epochStart) {
		b.fire(out, ruleExpandISR, onlyOutcome, f.id)
		b.requestChange(isrChange{isr: b.isr.Union(consensus.SetOf(f.id)), brokerEpoch: f.brokerEpoch}, out)
		b.noteISR(out)
	}
}

// mayLag reports whether a member of the ISR has to catch up. One with the whole log does not, however long it is silent.
func (b *broker) mayLag(f *follower) bool {
	return b.isr.Has(f.id) && (!f.hasMatched || f.logEnd < b.logEnd())
}

// watchLag sets the lag timer for the first check that would find a laggard. Kafka checks twice per
// replica.lag.time.max.ms, so followers that fall behind together usually leave together, and all stay eligible.
func (b *broker) watchLag(out *consensus.Effects) {
	period, earliest := b.opt.lagTimeMax/2, b.now
	if b.nextLaggard.broker != consensus.None { // An overdue check must not be put off.
		earliest = min(earliest, b.nextLaggard.at)
	}
	var next deadline
	for i := range b.followers {
		if f := &b.followers[i]; !b.isChangingISR() && b.mayLag(f) {
			periods := (max(f.lagDeadline, earliest) + period - 1) / period
			next.consider(f.id, periods*period)
		}
	}
	b.nextLaggard.schedule(lagTimer, next, b.now, out)
}

// shrinkISR asks to remove all laggards. The leader keeps waiting for them until the controller has agreed.
func (b *broker) shrinkISR(out *consensus.Effects) {
	isr := b.isr
	for i := range b.followers {
		if f := &b.followers[i]; b.mayLag(f) && f.lagDeadline <= max(b.now, b.nextLaggard.at) {
			b.fire(out, ruleShrinkISR, onlyOutcome, f.id)
			f.lagDeadline = b.now
			isr.Remove(f.id)
		}
	}
	b.requestChange(isrChange{isr: isr}, out)
}

func (b *broker) requestChange(change isrChange, out *consensus.Effects) {
	change.partitionEpoch = b.partitionEpoch
	b.pending = change
	b.send(controllerID, &message{kind: kindAlterPartition, change: change}, out)
}
