package availability

import (
	"cmp"
	"slices"
	"sort"

	"parley/consensus"
)

// FindingKind says what a Finding is about.
type FindingKind uint8

// The kinds of findings, in the order in which they are told.
const (
	FoundOutage     FindingKind = iota // requests waited or failed, and no write was served
	FoundNoQuorum                      // no node could reach a quorum for most of the longest outage
	FoundStarvation                    // the longest wait of one client that no outage explains
	FoundDeposition                    // a serving leader lost its office; Ongoing until another is usable
	FoundStraggler                     // a voter has not caught up, although a leader has long reached it
	findingKindCount
)

// Finding is one way in which a cluster did not work. It is a fact about the run, and no violation.
type Finding struct {
	Kind FindingKind
	Outage
	Who    string     // the client that starved, or the node that is behind
	Quorum QuorumLoss // for FoundNoQuorum
}

// Findings are all that a report may say about the availability of a run. They are sorted by kind, and then by time.
type Findings []Finding

// Findings returns the findings of a window, from the first leader or the first fault on. Its cost grows with the number of
// long waits, and not with that of events or requests.
func (m *Meter) Findings(w Window) Findings {
	w = m.counted(w)
	outages := m.outages(w)

	list := m.appendQuorumLoss(outages, outages.Longest(), w)
	list = m.appendStarvation(list, outages, w)
	list = m.appendDepositions(list, w)
	return m.appendStraggler(list, w)
}

// appendStarvation adds the longest wait of a client of which the outages explain at most half.
func (m *Meter) appendStarvation(list, outages Findings, w Window) Findings {
	longest := Finding{Kind: FoundStarvation}
	for i := range m.clients {
		for _, o := range m.outagesOf(m.clients[i].waits.periods, w, Outage{From: w.From, To: w.To}) {
			if o.Duration() <= longest.Duration() {
				continue
			}

			// After an ordinary crash, a client that has asked the dead node waits a little longer than the others.
			rest := o.Duration() - outages.overlap(o.Outage)
			if 2*rest >= o.Duration() && m.isOutage(Outage{From: o.From, To: o.From + rest/2}) {
				id := consensus.Client(i + 1)
				longest.Outage, longest.Who = o.Outage, cmp.Or(m.cluster.Setup.ClientName(id), id.String())
			}
		}
	}

	if longest.Duration() == 0 {
		return list
	}
	return append(list, longest)
}

// overlap returns how much of a period lies within findings that follow one another.
func (fs Findings) overlap(o Outage) (sum consensus.Duration) {
	for i := sort.Search(len(fs), func(i int) bool { return fs[i].To > o.From }); i < len(fs) && fs[i].From < o.To; i++ {
		sum += o.overlap(fs[i].Outage)
	}
	return sum
}

// Of returns the findings of one kind.
func (fs Findings) Of(kind FindingKind) Findings {
	from := sort.Search(len(fs), func(i int) bool { return fs[i].Kind >= kind })
	to := sort.Search(len(fs), func(i int) bool { return fs[i].Kind > kind })
	return fs[from:to:to]
}

// Last returns the latest finding of a kind, and whether there is one.
func (fs Findings) Last(kind FindingKind) (Finding, bool) {
	if list := fs.Of(kind); len(list) > 0 {
		return list[len(list)-1], true
	}
	return Finding{}, false
}

// HasLong reports whether a finding of a kind IsLong. Such a finding gets a notice on the page, and remedies in what-if.
func (fs Findings) HasLong(kind FindingKind) bool {
	return slices.ContainsFunc(fs.Of(kind), func(f Finding) bool { return f.IsLong })
}

// Total returns the length of all outages together.
func (fs Findings) Total() (sum consensus.Duration) {
	for _, f := range fs.Of(FoundOutage) {
		sum += f.Duration()
	}
	return sum
}

// Longest returns the longest outage, or the zero value.
func (fs Findings) Longest() (longest Outage) {
	for _, f := range fs.Of(FoundOutage) {
		if f.Duration() > longest.Duration() {
			longest = f.Outage
		}
	}
	return longest
}

// IsOngoing reports whether an outage lasted until the end of the window.
func (fs Findings) IsOngoing() bool {
	last, _ := fs.Last(FoundOutage)
	return last.Ongoing
}
