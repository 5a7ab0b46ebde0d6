// Package whatif replays the faults of a run with another setting, to show what would have prevented a failure, and at
// what price.
//
// A [Table] first replays the run unchanged, and notes what each action hit. It then replays it once for each [Change].
// Actions keep their times and their nodes, and a row says where that makes them a different fault. After the last one,
// the load stops, delivery becomes automatic, and the cluster gets time to settle. Nothing is restarted or healed.
//
// A change that seems to help is then replayed with other timings, until the same kind of harm returns in one of them.
//
// The experiments of package recovery ask a similar question about a stall, but change a copy from the end of the run on.
//
// Where to look:
//
//	change.go   which changes are tried, and how one is applied
//	replay.go   one replay, and when it has settled
//	action.go   how an action carries over to a run that has diverged
//	outcome.go  what went wrong
//	price.go    what works worse than before
//	timing.go   how a cure is told from luck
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

	script    scenario.Script
	protocol  *spec.Protocol
	changes   []Change         // by row
	setups    []scenario.Setup // by row
	ifStalled []Change         // further changes, which get rows only if the unchanged run stalls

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
	t := &Table{script: s, protocol: config.Algorithm.Protocol}
	if err := t.add(slices.Concat([]Change{nil}, changes)); err != nil {
		return nil, err
	}
	return t, nil
}

// Advise is like New, but chooses the changes: each disabled rule, the algorithm's remedies for safety, and, if the run
// turns out to stall, those for liveness. See [spec.Protocol.Remedies].
func Advise(s scenario.Script) (*Table, error) {
	t, err := New(s, nil)
	if err != nil {
		return nil, err
	}
	t.ifStalled = optionChanges(&s, t.protocol, spec.TroubleLiveness)
	return t, t.add(slices.Concat(ruleChanges(&s, t.protocol), optionChanges(&s, t.protocol, spec.TroubleSafety)))
}

func (t *Table) add(changes []Change) error {
	for _, c := range changes {
		setup, err := c.apply(t.script, t.protocol)
		if err != nil {
			return err
		}
		t.changes = append(t.changes, c)
		t.setups = append(t.setups, setup)
	}
	return nil
}

// Progress returns how many replays are over or have become unnecessary, and how many there can be. The total may grow
// with the first row.
func (t *Table) Progress() (count, total int) {
	count = len(t.Rows) * result.ReplaysPerRow
	for _, c := range t.unconfirmed {
		count -= result.Timings - c.tried
	}
	return count, len(t.changes) * result.ReplaysPerRow
}

// Done reports whether all rows are final.
func (t *Table) Done() bool { return len(t.Rows) == len(t.changes) && len(t.unconfirmed) == 0 }

// Advance simulates a few thousand events, and probes the cluster if a replay ends. It reports whether Rows has changed.
// Every change gets its row before any is confirmed. It fails if the catalog cannot start a replay.
func (t *Table) Advance() (hasChanged bool, err error) {
	switch {
	case t.Done():
		return false, nil
	case t.current != nil:
	case len(t.Rows) < len(t.changes):
		t.current, err = t.start(len(t.Rows), timing{})
	default:
		t.current, err = t.start(t.unconfirmed[0].row, t.unconfirmed[0].nextTiming())
	}
	if err != nil || !t.current.advance() {
		return false, err
	}
	r := t.current
	t.current = nil
	if r.timing.number == 0 {
		return true, t.addRow(r)
	}
	c := &t.unconfirmed[0]
	if !c.record(&t.Rows[c.row], r) {
		return false, nil
	}
	t.unconfirmed = t.unconfirmed[1:]
	return true, nil
}

// start begins a replay for the row with the given index.
func (t *Table) start(row int, timing timing) (*replay, error) {
	setup := t.setups[row]
	if timing.hasNewSeed {
		setup.Seed ^= uint64(timing.number)
	}
	world, err := catalog.Start(scenario.Script{Setup: setup})
	if err != nil {
		return nil, err
	}

	r := &replay{outcome: newOutcome(world), script: &t.script, change: t.changes[row], timing: timing, firstFault: firstFault(&t.script)}
	if row == 0 {
		t.original = r
		r.targets = make([]target, len(t.script.Actions))
	}
	r.original = t.original
	if r.firstFault < 0 {
		r.varyLatencies()
	}
	return r, nil
}

func (t *Table) addRow(r *replay) error {
	row, _ := r.row()
	if row.Effect == result.Unconfirmed {
		t.unconfirmed = append(t.unconfirmed, confirmation{row: len(t.Rows), otherHarm: r.harm})
	}
	t.Rows = append(t.Rows, row)
	if r.isOriginal() && (harm{kind: stall}).isAmong(r.harm) {
		return t.add(t.ifStalled)
	}
	return nil
}
