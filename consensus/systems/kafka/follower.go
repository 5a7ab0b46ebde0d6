package kafka

import "parley/consensus"

// follow starts to fetch from a new leader. The follower keeps its log until the leader says where they diverge.
func (b *broker) follow(out *consensus.Effects) {
	if b.rulesOff.Has(ruleTruncateByEpoch) && b.highWatermark < b.logEnd() {
		// A follower learns the high watermark one fetch late, so this can delete committed records.
		b.fire(out, ruleTruncateByEpoch, truncateToWatermark, consensus.None, uint32(b.highWatermark))
		b.truncate(b.highWatermark, out)
	}
	b.fetchNumber++
	b.sendFetch(out)
}

// shouldFetch reports whether there is a leader to keep up with. A stopping broker cannot rejoin the ISR.
func (b *broker) shouldFetch() bool {
	return b.leader != consensus.None && (!b.isStopping || b.isr.Has(b.id))
}

// sendFetch asks for the records after the end of the log. The timer repeats a fetch that fails or gets no response.
func (b *broker) sendFetch(out *consensus.Effects) {
	if !b.shouldFetch() {
		return
	}
	b.send(b.leader, &message{
		kind: kindFetch, brokerEpoch: b.brokers[b.id].epoch, fetchNumber: b.fetchNumber,
		offset: b.logEnd(), lastEpoch: b.lastEpoch(),
	}, out)
	out.SetTimer(fetchTimer, b.opt.fetchWaitMax+b.opt.heartbeatInterval)
}

// handleFetchResponse appends the leader's records or removes diverging ones, and fetches again.
func (b *broker) handleFetchResponse(from consensus.NodeID, response *message, out *consensus.Effects) {
	isOutstanding := response.brokerEpoch == b.brokers[b.id].epoch && response.fetchNumber == b.fetchNumber
	switch {
	case b.role != Follower || !b.shouldFetch() || from != b.leader || !isOutstanding:
		return
	case response.err != errNone:
		out.SetTimer(fetchTimer, fetchBackoff)
		return
	case response.diverges:
		// The follower may not have that epoch. Its next fetch then names an earlier one, until both share an epoch.
		_, ownEnd := b.endOfEpoch(response.lastEpoch)
		end := min(ownEnd, response.offset)
		b.fire(out, ruleTruncateByEpoch, truncateDone, from, uint32(end))
		b.truncate(end, out)
	default:
		for _, record := range response.records {
			b.appendRecord(record, out)
		}
		if len(response.records) > 0 {
			b.fire(out, ruleFetch, fetchAppended, from, uint32(b.logEnd()-1))
		}
		if watermark := min(response.highWatermark, b.logEnd()); watermark > b.highWatermark {
			b.fire(out, ruleHighWatermark, watermarkLearned, from, uint32(watermark))
			b.commit(watermark, out)
		}
	}
	b.fetchNumber++
	b.sendFetch(out)
}
