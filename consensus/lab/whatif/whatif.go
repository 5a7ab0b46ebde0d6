// Package whatif replays the faults of a run with another setting, to show what would have prevented a failure, and at
// what price.
//
// A [Table] first replays the run unchanged, and notes what each action hit. It then replays it once for each [Change].
// Actions keep their times and their nodes, and a row says where that makes them a different fault. After the last one,
// the load stops, delivery becomes automatic, and the cluster gets time to settle. Nothing is restarted or healed.
//
// The experiments of package recovery ask a similar question about a stall, but change a copy from the end of the run on.
//
// Where to look:
//
//	change.go   which changes are tried, and how one is applied
//	replay.go   one replay, and when it has settled
//	action.go   how an action carries over to a run that has diverged
//	outcome.go  what a row reports
package whatif

import (
	"slices"

	"parley/consensus/catalog"
	"parley/consensus/lab/whatif/result"
	"parley/consensus/sim/scenario"
)

// Table computes its rows in small steps, so that the caller can show each at once, and can stop at any time.
type Table struct {
	Rows []result.Row // those that are complete; the first is the unchanged run

	pending []*replay
}

// New returns the table for a script, which lasts until its End. It returns an error for the user if the script is
// invalid, or a change makes it so.
func New(s scenario.Script, changes []Change) (*Table, error) {
	config, err := catalog.Config(s.Setup)
	if err != nil {
		return nil, err
	}
	t, targets := &Table{}, make([]target, len(s.Actions))
	for i, c := range slices.Concat([]Change{nil}, changes) {
		setup, err := c.apply(s, config.Algorithm.Protocol)
		if err != nil {
			return nil, err
		}
		world, err := catalog.Start(scenario.Script{Setup: setup})
		if err != nil {
			return nil, err
		}
		t.pending = append(t.pending, &replay{outcome: newOutcome(world), script: &s, change: c, targets: targets, isOriginal: i == 0})
	}
	return t, nil
}

// Len returns the number of rows of the complete table.
func (t *Table) Len() int { return len(t.Rows) + len(t.pending) }

// Advance simulates a few thousand events, and adds at most one row. It reports whether the table is complete.
func (t *Table) Advance() (done bool) {
	if len(t.pending) > 0 && t.pending[0].advance() {
		t.Rows = append(t.Rows, t.pending[0].row())
		t.pending = slices.Delete(t.pending, 0, 1)
	}
	return len(t.pending) == 0
}
