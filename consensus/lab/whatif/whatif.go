// Package whatif replays the faults of a run with another setting, to show what would have prevented a failure, and at
// what price.
//
// A [Table] first replays the run unchanged, and notes what each action hit. It then replays it once for each [Change].
// Actions keep their times and their nodes, and a row says where that makes them a different fault. After the last one,
// the load stops, delivery becomes automatic, and the cluster gets time to settle. Nothing is restarted or healed.
//
// A change that seems to help is then replayed for longer, and with other timings. What those replays show is judged in
// one place, by a function that runs nothing: start reading at judgment.go.
//
// The experiments of package recovery ask a similar question about a stall, but change a copy from the end of the run on.
//
// Where to look:
//
//	change.go   the changes of rules and options, and how one is applied
//	trial.go    which further changes are tried after a stall or an outage
//	margin.go   timeouts and sizes, which move in steps from the script's values
//	replay.go   one replay, and when it has settled
//	action.go   how an action carries over to a run that has diverged
//	outcome.go  what went wrong
//	downtime.go which downtime needs a cure
//	ending.go   what is kept of a replay, and how it becomes a row
//	judgment.go whether a change is a cure
//	needed.go   how long the outages are without each fault
//	suspect.go  the faults of a run, and their names
//	price.go    what works worse than before
//	script.go   the script of a row, and its lines to paste
//	real.go     how to make a change in the real system
//	timing.go   the variations of a run, which tell a cure from luck
//	shortened.go the remark on Parley's shortened timeouts
package whatif

import (
	"cmp"
	"slices"

	"parley/consensus/catalog"
	"parley/consensus/lab/whatif/result"
	"parley/consensus/sim/scenario"
	"parley/consensus/spec"
)

// Table computes its rows in small steps, so that the caller can show each at once, and can stop at any time.
type Table struct {
	// Rows has the unchanged run, and then the changes that have been replayed. An Unconfirmed row changes once more.
	Rows []result.Row

	script   scenario.Script
	protocol *spec.Protocol
	margins  []spec.Margin
	prices   map[string]string // see spec.Algorithm
	advises  bool              // it adds remedies when it knows the harm
	trials   []trial           // by row

	realSystems []spec.RealSystem

	original, current *replay
	evidence          []*evidence        // by row; nil for the first
	unconfirmed       []int              // the rows that need more timings
	controls          map[timing]*ending // the unchanged run with other timings, which all rows share
	inquiry           inquiry
}

// New returns the table of some changes to a script, which lasts until its End. It returns an error for the user if the
// script is invalid, or a change makes it so.
func New(s scenario.Script, changes []Change) (*Table, error) {
	config, err := catalog.Config(s.Setup)
	if err != nil {
		return nil, err
	}
	a := config.Algorithm
	t := &Table{script: s, protocol: a.Protocol, margins: a.Margins, prices: a.Prices, realSystems: a.RealSystems, controls: map[timing]*ending{}}
	return t, t.addChanges(slices.Concat([]Change{nil}, changes))
}

// Advise is like New, but chooses the changes: each disabled rule, the algorithm's remedies for safety, and, if the run
// turns out to stall or to have an outage, those for liveness and its timeouts. See [spec.Protocol.Remedies] and [spec.Margin].
func Advise(s scenario.Script) (*Table, error) {
	t, err := New(s, nil)
	if err != nil {
		return nil, err
	}
	t.advises = true
	return t, t.addChanges(ruleChanges(&s, t.protocol))
}

func (t *Table) addChanges(changes []Change) error {
	for _, c := range changes {
		if err := t.add(trial{change: c}); err != nil {
			return err
		}
	}
	return nil
}

// Progress returns how many replays are over or have become unnecessary, and how many there can be. The total may grow
// with the first row, and with each step of a margin.
func (t *Table) Progress() (count, total int) {
	count = len(t.Rows)*result.ReplaysPerRow - t.inquiry.remaining()
	for _, row := range t.unconfirmed {
		e := t.evidence[row]
		count -= result.Timings - result.Timings*len(e.others)/e.timings
	}
	return count, len(t.trials) * result.ReplaysPerRow
}

// Done reports whether all rows are final.
func (t *Table) Done() bool {
	return len(t.Rows) == len(t.trials) && len(t.unconfirmed) == 0 && t.current == nil && t.inquiry.remaining() == 0
}

// Advance simulates a few thousand events, and probes the cluster if a replay ends. It reports whether Rows has changed.
// Every change gets its row before any is confirmed. It fails if the catalog cannot start a replay.
func (t *Table) Advance() (hasChanged bool, err error) {
	switch {
	case t.Done():
		return false, nil
	case t.inquiry.remaining() > 0:
		return t.inquire()
	case t.current != nil:
	case len(t.Rows) < len(t.trials):
		t.current, err = t.start(len(t.Rows), timing{})
	default:
		row, timing := t.unconfirmed[0], t.evidence[t.unconfirmed[0]].nextTiming()
		if t.unchanged(timing) == nil { // The run to compare with comes first.
			row = 0
		}
		t.current, err = t.start(row, timing)
	}
	if err != nil || !t.current.advance() {
		return false, err
	}

	r := t.current
	t.current = nil
	r.finish()
	switch {
	case r.isOriginal():
		t.addOriginal(r)
		return true, nil
	case r.rowIndex == 0:
		t.controls[r.timing] = r.ending
		return false, nil
	}
	return t.record(r)
}

// unchanged returns the run with which another timing is compared, or nil if that has yet to be replayed. See [pair].
func (t *Table) unchanged(timing timing) *ending {
	if t.original.concern() != downtime {
		return t.original.ending
	}
	return t.controls[timing]
}

// start begins a replay for the row with the given index.
func (t *Table) start(row int, timing timing) (*replay, error) {
	setup := t.trials[row].setup
	if timing.hasNewSeed {
		setup.Seed ^= uint64(timing.number)
	}
	world, err := catalog.Start(scenario.Script{Setup: setup})
	if err != nil {
		return nil, err
	}

	r := &replay{
		outcome: newOutcome(world), ending: &ending{hasLoad: hasLoad(&t.script)}, script: &t.script, trial: t.trials[row], rowIndex: row,
		timing: timing, firstIntervention: slices.IndexFunc(t.script.Actions, isIntervention),
	}
	if t.original == nil {
		t.original = r
		r.targets = make([]target, len(t.script.Actions))
	}
	r.original = t.original
	if r.firstIntervention < 0 {
		r.varyLatencies()
	}
	return r, nil
}

// addOriginal adds the row of the user's run.
func (t *Table) addOriginal(r *replay) {
	row := r.rowFor(judgeOriginal(r.ending), r.ending)
	row.Timings = timingsFor(cmp.Or(r.eventsToEnd, r.world.EventCount()))
	t.Rows, t.evidence = append(t.Rows, row), append(t.evidence, nil)
	if t.advises {
		t.addRemedies(r)
		t.inquiry = newInquiry(r)
	}
}

// record adds a replay to the evidence of a row, judges it anew, and queues what it still needs.
func (t *Table) record(r *replay) (hasChanged bool, err error) {
	row, replayed, tr := r.rowIndex, r.timing, r.trial
	longestRaised, lowers := t.timeoutsIn(tr.change)
	switch {
	case replayed.number > 0:
		t.evidence[row].others = append(t.evidence[row].others, pair{t.unchanged(replayed), r.ending})
	case replayed.prolongation > 0:
		t.evidence[row].prolonged = r.ending
	default:
		t.Rows, t.evidence = append(t.Rows, result.Row{}), append(t.evidence, &evidence{
			own: pair{t.original.ending, r.ending}, timings: t.Rows[0].Timings, lowersTimeouts: lowers, risksWrites: tr.risksWrites,
			isManual: slices.ContainsFunc(t.script.Actions, func(a scenario.Action) bool { return a.Kind == scenario.Manual }),
		})
		t.evidence[row].isFragile = judge(t.evidence[row]).effect.Helps() && r.stopsAfterOneCrash()
	}

	e := t.evidence[row]
	j := judge(e)
	isFinal := j.effect != result.Unconfirmed
	if replayed.number > 0 && !isFinal {
		return false, nil
	}
	t.Rows[row] = j.row(e.own, tr.prices)
	t.addRealSettings(&t.Rows[row], tr.change)

	switch {
	case replayed.number > 0:
		t.unconfirmed = t.unconfirmed[1:]
		t.moveOn(row)
		return true, nil
	case isFinal:
		t.moveOn(row)
	case replayed.prolongation == 0 && e.needsProlonged():
		t.current, err = t.start(row, timing{prolongation: max(prolongationMin, expiries*longestRaised)})
		return true, err
	default:
		t.unconfirmed = append(t.unconfirmed, row)
	}
	t.dropNeedlessPair()
	return true, nil
}
