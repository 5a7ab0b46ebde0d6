package whatif

import (
	"cmp"
	"slices"

	"parley/consensus/check/availability"
	"parley/internal/phrase"
	"parley/internal/sorting"
)

// suspectsMax is the number of faults that an inquiry tries.
const suspectsMax = 8

// inquiry finds out which faults the original run's outage needed, with one replay without each. The zero value is done.
//
// A replay leaves out only the actions that begin the fault. Its repair then does nothing, unless it ends another fault too.
type inquiry struct {
	suspects []suspect // in the order of their beginnings
	untried  int       // further ones

	tried   int
	current *replay
	lines   []string // a phrase for each that was needed, or whose replay was cut short
}

// newInquiry returns the inquiry into a finished original run. There is nothing to ask unless it has an outage and several faults.
func newInquiry(original *replay) (q inquiry) {
	outages := original.findings.Of(availability.FoundOutage)
	if len(outages) == 0 || !original.hasEnded {
		return q
	}
	all := original.faults.suspects(original.world, original.script)
	if len(all) < 2 {
		return q
	}

	// Without a fault, the run is the same up to its beginning. If it has an outage by then, the answer needs no replay.
	q.suspects = slices.DeleteFunc(all, func(s suspect) bool {
		return original.meter.Findings(availability.Window{To: s.Periods[0].From, Events: s.Events[0]}).Total() > 0
	})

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

	switch {
	case findings.Total() > 0: // How long it lasts is chance, so the rest of the replay would tell nothing.
	case r.hasEnded:
		q.lines = append(q.lines, phrase.Format("No outage without {1}.", s.name))
	case isOver:
		q.lines = append(q.lines, phrase.Format("The replay without {1} reached its limit, so it shows nothing.", s.name))
	default:
		return false, nil
	}

	q.current = nil
	if q.tried++; q.remaining() > 0 {
		return false, nil
	}
	t.Rows[0].Causes = q.answer()
	return true, nil
}

// answer returns the sentences of an inquiry that is done.
func (q *inquiry) answer() []string {
	switch {
	case q.untried > 0 && len(q.lines) == 0:
		return []string{phrase.Format("An outage remains without any one of the {1} faults nearest to it; {2} more went untried.", q.tried, q.untried)}
	case q.untried > 0:
		return append(q.lines, phrase.Format("The {1} faults nearest to the outage were tried; {2} more went untried.", q.tried, q.untried))
	case len(q.lines) == 0:
		return []string{phrase.Format("An outage remains without any one of the faults.")}
	}
	return q.lines
}
