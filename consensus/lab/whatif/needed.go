package whatif

import (
	"cmp"

	"parley/consensus/check/availability"
	"parley/consensus/sim/scenario"
	"parley/internal/phrase"
	"parley/internal/sorting"
)

// suspectsMax is the number of faults that an inquiry tries.
const suspectsMax = 8

// inquiry measures the outages without each fault of the original run. The zero value is done.
//
// A replay leaves out only the actions that begin the fault. Its repair then does nothing, unless it ends another fault too.
type inquiry struct {
	suspects []suspect // in the order of their beginnings
	untried  int       // further ones

	tried   int
	current *replay
	lines   []string // a phrase for each that made a difference, or whose replay was cut short
}

// newInquiry returns the inquiry into a finished original run. There is nothing to ask unless it has an outage and several faults.
func newInquiry(original *replay) (q inquiry) {
	outages := original.findings.Of(availability.FoundOutage)
	if len(outages) == 0 || !original.hasEnded {
		return q
	}
	q.suspects = original.faults.suspects(original.world, original.script)
	if len(q.suspects) < 2 {
		return inquiry{}
	}

	if q.untried = max(0, len(q.suspects)-suspectsMax); q.untried > 0 {
		onset := outages[0].From
		sorting.StableFunc(q.suspects, func(a, b suspect) int {
			return cmp.Or(cmp.Compare(a.distance(onset), b.distance(onset)), cmp.Compare(b.Events[0], a.Events[0]))
		})
		q.suspects = q.suspects[:suspectsMax]
		sorting.StableFunc(q.suspects, func(a, b suspect) int { return cmp.Compare(a.Events[0], b.Events[0]) })
	}
	return q
}

// remaining returns the number of replays that are not over.
func (q *inquiry) remaining() int { return len(q.suspects) - q.tried }

// inquire does one batch of the inquiry's work. After the last, it writes the answer into the first row, and returns true.
func (t *Table) inquire() (hasChanged bool, err error) {
	q := &t.inquiry
	s := &q.suspects[q.tried]
	if q.current == nil {
		if q.current, err = t.start(0, timing{}); err != nil {
			return false, err
		}
		q.current.leftOut = s.Actions
	}

	r := q.current
	isOver := r.advance()
	findings := r.findings
	if !r.hasEnded {
		findings = r.measure()
	}

	// How long an outage lasts is partly chance, so a fault has to account for a tenth of the total, or for a long outage.
	total, left := t.original.findings.Total(), findings.Total()
	switch {
	case total-left < min(total/10, availability.LongOutage):
	case r.hasEnded:
		figure := phrase.Format("no outage")
		if left > 0 {
			figure = scenario.FormatLength(left)
		}
		if len(r.misaimed) > 0 {
			figure = phrase.Format("{1}, but a later fault then misses the leader", figure)
		}
		q.lines = append(q.lines, phrase.Format("Without {1}: {2}.", s.name, figure))
	case isOver:
		q.lines = append(q.lines, phrase.Format("The replay without {1} reached its limit, so it shows nothing.", s.name))
	default:
		return false, nil
	}

	q.current = nil
	if q.tried++; q.remaining() > 0 {
		return false, nil
	}
	if q.untried > 0 {
		q.lines = append(q.lines, phrase.Format("The {1} faults nearest to the outage were tried; {2} more went untried.", q.tried, q.untried))
	}
	t.Rows[0].Causes = q.lines
	return true, nil
}
