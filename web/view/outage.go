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

// longestOutage returns the longest period in which clients waited and none of them got an answer. It looks at the
// first eventCount events, and ends an open wait at time t.
func (run *Run) longestOutage(n int, t consensus.Time) (longest consensus.Duration) {
	requests, answers, giveUpEvents := run.index.requests, run.index.metrics.answers, run.index.giveUpEvents
	afterLastAnswer := 0 // an event number
	// Each iteration measures the wait for one answer. invoked, answered and abandoned count the requests before that wait.
	for answered, abandoned := 0, 0; ; answered++ {
		invoked := sort.Search(len(requests), func(i int) bool { return int(requests[i].invokeEvent) >= afterLastAnswer })
		for abandoned < len(giveUpEvents) && int(giveUpEvents[abandoned]) < afterLastAnswer {
			abandoned++
		}
		var waitingSince consensus.Time
		switch {
		case invoked > answered+abandoned: // a client is already waiting
			waitingSince = run.Event(afterLastAnswer - 1).T
		case invoked < len(requests) && int(requests[invoked].invokeEvent) < n:
			waitingSince = run.Event(int(requests[invoked].invokeEvent)).T
		default:
			return longest // no client waits any more
		}
		if answered == len(answers) || int(answers[answered].event) >= n {
			return max(longest, t-waitingSince)
		}
		afterLastAnswer = int(answers[answered].event) + 1
		longest = max(longest, run.Event(afterLastAnswer-1).T-waitingSince)
	}
}
