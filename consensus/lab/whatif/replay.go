package whatif

import (
	"parley/consensus"
	"parley/consensus/lab/whatif/result"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/internal/phrase"
)

const (
	// settleTimeouts is how long a replay continues after the last fault or outcome; see recovery.Monitor.Timeout. That is
	// enough for a failover that needs several attempts.
	settleTimeouts = 10
	// eventsPerAdvance is the work of one call of Table.Advance.
	eventsPerAdvance = 4096
)

// eventBudget is the number of events that each replay may simulate. Tests lower it.
var eventBudget = 1_000_000

// replay is the run of one row. Its World gets the script's actions one by one, as their time comes.
type replay struct {
	outcome
	script     *scenario.Script // unchanged
	change     Change
	isOriginal bool
	targets    []target // by action; the original fills them in for the others

	nextAction           int
	done                 []*target // for each of the script's actions that the World has got
	hasEnded, hasSettled bool      // it has passed the script's end, and the time to settle
	impossible, misaimed remark
}

// advance does one batch of work, and reports whether the replay is over.
func (r *replay) advance() (isOver bool) {
	w := r.world
	for limit := w.EventCount() + eventsPerAdvance; w.EventCount() < limit; {
		if r.hasSettled || w.EventCount() >= eventBudget || w.LimitReached() {
			w.RunUntil(w.Now(), 0) // A script cannot end in the middle of a moment.
			r.observeEvents()
			return true
		}
		switch {
		case r.nextAction < len(r.script.Actions):
			if a := r.script.Actions[r.nextAction]; r.runUntil(a.At) {
				r.repeat(a, &r.targets[r.nextAction])
				r.nextAction++
			}
		case !r.hasEnded:
			if r.hasEnded = r.runUntil(r.script.End()); r.hasEnded {
				r.letSettle()
			}
		case w.Now() < r.quietUntil():
			r.runUntil(r.quietUntil())
		case len(r.open)+len(r.paused) > 0:
			r.runUntil(w.Now() + r.cluster.Timeout())
		default:
			r.hasSettled = true
		}
	}
	r.responses.CheckPending() // so that the last call is no longer than the others
	return false
}

// quietUntil returns how long nothing more must happen for the outcome to count as final.
func (r *replay) quietUntil() consensus.Time {
	return max(r.script.End(), r.changedAt, r.cluster.CalmAt) + r.cluster.ReactionTime() + settleTimeouts*r.cluster.Timeout()
}

// runUntil reports whether it has reached the time within one batch.
func (r *replay) runUntil(t consensus.Time) bool {
	hasReached := r.world.RunUntil(t, eventsPerAdvance)
	r.observeEvents()
	return hasReached
}

func (r *replay) observeEvents() {
	first, events := r.world.Drain()
	for i := range events {
		e := &events[i]
		r.observe(e, uint32(first+i))
		if e.Kind == trace.Refused {
			r.noteImpossible(e.ID, r.world.Text(e.TextID()))
		}
	}
}

// letSettle ends manual delivery and the load. Both would keep requests open.
func (r *replay) letSettle() {
	// These fail only if the run has no room for more actions. It then never settles, and its row says so.
	if r.cluster.HasLoad() {
		_ = r.world.Act(scenario.Action{Kind: scenario.SetParameter, Parameter: scenario.Pace})
	}
	if r.world.IsManual() {
		_ = r.world.Act(scenario.Action{Kind: scenario.Automatic})
	}
}

// row returns the result of a replay that is over.
func (r *replay) row() result.Row {
	w := r.world
	row := r.report()
	row.Label = r.change.label(w.Protocol())
	row.End = max(r.script.End(), r.changedAt) // Nobody wants to watch the idle time after that.
	if !r.hasSettled || w.IsManual() {
		row.End = w.Now()
		row.Remarks = append(row.Remarks, phrase.Format("The replay reached its limit at {1}, before the cluster had settled.", timeText(w.Now())))
	}
	row.Script = scenario.Script{Setup: *w.Setup(), Actions: w.Actions(), Duration: row.End}.String()

	differences := r.differences()
	switch {
	case len(row.Broken)+len(row.Harm) > 0:
		row.Verdict = result.Failed
	case len(row.Remarks) > 0:
		row.Verdict = result.Unknown
	case len(differences) > 0:
		row.Verdict = result.Diverged
	default:
		row.Verdict = result.Safe
	}
	row.Remarks = append(row.Remarks, differences...)
	return row
}

func timeText(t consensus.Time) string { return (t - t%consensus.Millisecond).String() }
