// Package whatif replays the faults of a run with another setting, to show what would have prevented a failure, and at
// what price.
//
// A [Table] first replays the run unchanged, and notes what each action hit. It then replays it once for each [Change].
// Actions keep their times and their nodes, and a row says where that makes them a different fault. After the last one,
// the load stops, delivery becomes automatic, and the cluster gets time to settle. Nothing is restarted or healed.
//
// A change that seems to help is then replayed with other timings, until the same kind of harm returns in one of them. A cure
// for a stall or an outage must first hold while the load goes on, and leave a cluster that can replace its leader.
//
// The experiments of package recovery ask a similar question about a stall, but change a copy from the end of the run on.
//
// Where to look:
//
//	change.go   the changes of rules and options, and how one is applied
//	trial.go    which further changes are tried after a stall or an outage
//	margin.go   timeouts and sizes, which are raised in steps or lowered
//	replay.go   one replay, and when it has settled
//	action.go   how an action carries over to a run that has diverged
//	outcome.go  what went wrong
//	downtime.go when an outage needs a cure, and what earns that name
//	price.go    what works worse than before
//	timing.go   how a cure is told from luck
//	shortened.go the remark on Parley's shortened timeouts
package whatif

import (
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

	original, current *replay
	unconfirmed       []confirmation
}

// New returns the table of some changes to a script, which lasts until its End. It returns an error for the user if the
// script is invalid, or a change makes it so.
func New(s scenario.Script, changes []Change) (*Table, error) {
	config, err := catalog.Config(s.Setup)
	if err != nil {
		return nil, err
	}
	t := &Table{script: s, protocol: config.Algorithm.Protocol, margins: config.Algorithm.Margins, prices: config.Algorithm.Prices}
	if err := t.addChanges(slices.Concat([]Change{nil}, changes)); err != nil {
		return nil, err
	}
	return t, nil
}

// Advise is like New, but chooses the changes: each disabled rule, the algorithm's remedies for safety, and, if the run
// turns out to stall or to have an outage, those for liveness and its timeouts. See [spec.Protocol.Remedies] and [spec.Margin].
func Advise(s scenario.Script) (*Table, error) {
	t, err := New(s, nil)
	if err != nil {
		return nil, err
	}
	t.advises = true
	return t, t.addChanges(slices.Concat(ruleChanges(&s, t.protocol), optionChanges(&s, t.protocol, spec.TroubleSafety)))
}

func (t *Table) addChanges(changes []Change) error {
	for _, c := range changes {
		if err := t.add(trial{change: c}); err != nil {
			return err
		}
	}
	return nil
}

// Lines returns the lines of a script that make the change of a row. They take the place of any that set the same.
func (t *Table) Lines(row int) []string { return t.trials[row].change.lines(t.protocol) }

// Progress returns how many replays are over or have become unnecessary, and how many there can be. The total may grow
// with the first row, and with each step of a margin.
func (t *Table) Progress() (count, total int) {
	count = len(t.Rows) * result.ReplaysPerRow
	for _, c := range t.unconfirmed {
		count -= result.Timings - c.tried
	}
	return count, len(t.trials) * result.ReplaysPerRow
}

// Done reports whether all rows are final.
func (t *Table) Done() bool {
	return len(t.Rows) == len(t.trials) && len(t.unconfirmed) == 0 && t.current == nil
}

// Advance simulates a few thousand events, and probes the cluster if a replay ends. It reports whether Rows has changed.
// Every change gets its row before any is confirmed. It fails if the catalog cannot start a replay.
func (t *Table) Advance() (hasChanged bool, err error) {
	switch {
	case t.Done():
		return false, nil
	case t.current != nil:
	case len(t.Rows) < len(t.trials):
		t.current, err = t.start(len(t.Rows), timing{})
	default:
		t.current, err = t.start(t.unconfirmed[0].row, t.unconfirmed[0].nextTiming())
	}
	if err != nil || !t.current.advance() {
		return false, err
	}

	r := t.current
	t.current = nil
	switch {
	case r.timing.isProlonged:
		r.recordProlonged(&t.Rows[len(t.Rows)-1])
		t.finishRow(r)
		return true, nil
	case r.timing.number == 0:
		return true, t.addRow(r)
	case t.unconfirmed[0].row == 0:
		return t.recordControl(r), nil
	}

	c := &t.unconfirmed[0]
	if !c.record(&t.Rows[c.row], r) {
		return false, nil
	}
	t.raiseUnlessCured(c.row)
	t.unconfirmed = t.unconfirmed[1:]
	return true, nil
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

	r := &replay{outcome: newOutcome(world), script: &t.script, trial: t.trials[row], timing: timing, firstIntervention: firstIntervention(&t.script)}
	if t.original == nil {
		t.original = r
		r.targets, r.lowered = make([]target, len(t.script.Actions)), t.loweredTimeouts()
	}
	r.original = t.original
	if r.firstIntervention < 0 {
		r.varyLatencies()
	}
	return r, nil
}

// addRow adds the row of a change's first replay. If that seems to cure a stall or an outage, its prolonged replay comes next.
func (t *Table) addRow(r *replay) (err error) {
	row, _ := r.row()
	t.Rows = append(t.Rows, row)
	if r.isOriginal() && t.advises {
		t.addRemedies(r)
	}

	if row.Effect == result.Unconfirmed && t.original.hasOnlyDowntime() {
		t.current, err = t.start(len(t.Rows)-1, timing{isProlonged: true})
		return err
	}
	t.finishRow(r)
	return nil
}

// finishRow queues what follows from the last row.
func (t *Table) finishRow(r *replay) {
	row := len(t.Rows) - 1
	switch {
	case t.Rows[row].Effect != result.Unconfirmed:
		t.raiseUnlessCured(row)
	case t.original.onlyWaits && len(t.unconfirmed) == 0:
		t.unconfirmed = []confirmation{{}, {row: row, otherHarm: r.harm}} // see recordControl
	default:
		t.unconfirmed = append(t.unconfirmed, confirmation{row: row, otherHarm: r.harm})
	}
	t.dropNeedlessPair()
}

// raiseUnlessCured tries the next step of a margin whose row is final.
func (t *Table) raiseUnlessCured(row int) {
	if effect := t.Rows[row].Effect; !effect.Helps() && effect != result.Unknown {
		t.raise(t.trials[row].margin, t.trials[row].steps+1)
	}
}
