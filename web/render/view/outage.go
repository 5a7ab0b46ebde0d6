package view

import (
	"sort"

	"parley/consensus"
)

// Outage is the time from a fault until clients are served again, in parts that follow one another.
type Outage struct {
	// Parts are the times needed to notice the fault, to elect a leader, for a client to find the leader, and to
	// commit its request.
	Parts  [4]consensus.Duration
	Served bool // clients were served again; if not, Parts holds only what is known so far
}

// Total returns the sum of the parts.
func (o *Outage) Total() (t consensus.Duration) {
	for _, p := range o.Parts {
		t += p
	}
	return t
}

// OutageOf returns an Outage from the times between a fault and the end of each part. A time of -1 means that the
// part has not ended, or that the algorithm does not have it.
func OutageOf(noticed, leader, lastSent, served consensus.Duration) Outage {
	o := Outage{Served: served >= 0}
	var previousEnd consensus.Duration
	for i, end := range [...]consensus.Duration{noticed, leader, lastSent, served} {
		if o.Served {
			end = min(end, served)
		}
		if end > previousEnd {
			o.Parts[i] = end - previousEnd
			previousEnd = end
		}
	}
	return o
}

// LastOutage returns the outage that began with the last fault.
func (m *Metrics) LastOutage() Outage {
	return OutageOf(m.NoticedAfter, m.LeaderAfter, m.LastSentAfter, m.ServedAfter)
}

// longestOutage returns the longest period in which clients asked and none of them got a response. It looks at the
// first n events, and ends an open wait at time t. The period ends when the last client gives up. It goes on if a
// client asks again at once, or if a later request is given up too.
func (run *Run) longestOutage(eventCount int, t consensus.Time) (longest consensus.Duration) {
	requests, responses, giveUpEvents := run.index.requests, run.index.metrics.responses, run.index.giveUpEvents
	// nextWait returns the first moment after some events and answers at which a client waits, or else t.
	nextWait := func(events, answered int) consensus.Time {
		invoked := sort.Search(len(requests), func(i int) bool { return int(requests[i].invokeEvent) >= events })
		switch {
		case invoked > answered+countBefore(giveUpEvents, events): // a client is already waiting
			return run.Event(events - 1).T
		case invoked < len(requests) && int(requests[invoked].invokeEvent) < eventCount:
			return run.Event(int(requests[invoked].invokeEvent)).T
		}
		return t
	}
	// Each iteration measures the events from first to end, which lie between two responses.
	for answered, first := 0, 0; first <= eventCount; answered++ {
		end, endTime := eventCount, t
		if answered < len(responses) && int(responses[answered].event) < eventCount {
			end = int(responses[answered].event)
			endTime = run.Event(end).T
		}
		since := nextWait(first, answered)
		if k := countBefore(giveUpEvents, end); k > 0 && int(giveUpEvents[k-1]) >= first {
			giveUp := int(giveUpEvents[k-1])
			if gaveUpAt, askedAt := run.Event(giveUp).T, nextWait(giveUp+1, answered); askedAt > gaveUpAt {
				longest, since = max(longest, gaveUpAt-since), askedAt
			}
		}
		longest, first = max(longest, endTime-since), end+1
	}
	return longest
}
