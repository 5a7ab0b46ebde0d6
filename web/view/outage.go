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

// Total returns the whole time.
func (o *Outage) Total() (t consensus.Duration) {
	for _, p := range o.Parts {
		t += p
	}
	return t
}

// OutageOf returns an Outage from the times between a fault and the end of each part. A time of -1 means that the
// part has not ended, or that the algorithm does not have it.
func OutageOf(noticed, leader, asked, served consensus.Duration) Outage {
	o := Outage{Served: served >= 0}
	var before consensus.Duration
	for i, end := range [...]consensus.Duration{noticed, leader, asked, served} {
		if o.Served {
			end = min(end, served)
		}
		if end > before {
			o.Parts[i], before = end-before, end
		}
	}
	return o
}

// LastOutage returns the time since the last fault.
func (m *Metrics) LastOutage() Outage {
	return OutageOf(m.NoticedAfter, m.LeaderAfter, m.AskedAfter, m.ServedAgainIn)
}

// longestOutage returns the longest period before event n and time t in which clients waited and none of them got an
// answer.
func (s *Run) longestOutage(n int, t consensus.Time) (longest consensus.Duration) {
	ops, answers, gaveUp := s.index.ops, s.index.metrics.answers, s.index.gaveUp
	next := 0 // the event after the last answer
	// Each round measures the wait for one answer. It counts the requests that were made and ended before that wait.
	for answered, abandoned := 0, 0; ; answered++ {
		asked := sort.Search(len(ops), func(i int) bool { return int(ops[i].invoked) >= next })
		for abandoned < len(gaveUp) && int(gaveUp[abandoned]) < next {
			abandoned++
		}
		var since consensus.Time
		switch {
		case asked > answered+abandoned: // a client is already waiting
			since = s.Event(next - 1).T
		case asked < len(ops) && int(ops[asked].invoked) < n:
			since = s.Event(int(ops[asked].invoked)).T
		default:
			return longest // no client waits any more
		}
		if answered == len(answers) || int(answers[answered].event) >= n {
			return max(longest, t-since)
		}
		next = int(answers[answered].event) + 1
		longest = max(longest, s.Event(next-1).T-since)
	}
}
