// Package lab goes from a script to its verdict. The packages below it examine many runs, or other people's.
//
// Run is not in package verdict, because the page imports that, and must not depend on the engines.
package lab

import (
	"errors"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/lab/verdict"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/internal/phrase"
)

// Run parses a script, runs it and returns its verdict, as parley run does, and within the same limits.
//
// A violation is not an error: see [verdict.Verdict.Status]. An error means that the script is invalid, or that the run is
// incomplete. The status is then never Passed: it is NotRun for an invalid script, and Unknown for an incomplete run,
// unless the part that did run has Failed.
func Run(script string) (verdict.Verdict, error) {
	script = strings.TrimPrefix(script, "\ufeff") // the byte order mark of a file that the caller has read
	s, err := scenario.ParseFor(script, catalog.Known())
	if err != nil {
		return verdict.Verdict{}, err
	}
	if err := scenario.CheckHandwritten(script, catalog.Known()); err != nil {
		return verdict.Verdict{}, err
	}
	w, err := catalog.Start(s)
	if err != nil {
		return verdict.Verdict{}, err
	}
	m := verdict.NewMonitor(w)
	for done := false; !done; {
		_, done = m.Advance(s.End())
	}
	v := m.Probe()
	err = CheckComplete(w, s.End())
	if err != nil && v.Invariants.Status == verdict.Passed { // The rest of the run could have violated one.
		v.Invariants = verdict.Check{Status: verdict.Unknown, Why: err.Error()}
	}
	return v, err
}

// CheckComplete returns an error if a run has halted or reached a size limit before its end, or if an action still waits
// for the message that triggers it.
func CheckComplete(w *sim.World, end consensus.Time) error {
	now := w.Now().String()
	switch waiting := w.WaitingActions(); {
	case w.HaltReason() != "":
		return errors.New("the run ends at " + now + ": " + phrase.English(w.HaltReason()))
	case w.HoldsTooMuch():
		return errors.New("the run hit a limit at " + now + ": its messages and disks exceed " + strconv.Itoa(sim.HeldMax>>20) +
			" MiB; use a shorter run, or fewer and smaller messages")
	case w.Now() < end:
		return errors.New("the run hit a limit at " + now + ": it has " + strconv.Itoa(w.EventCount()) +
			" events; use a shorter run or a lighter load")
	case len(waiting) > 0:
		action := w.Actions()[waiting[0]-1]
		return errors.New(strconv.Quote(action.String()) + " never happened: no such message was sent by " + end.String())
	}
	return nil
}
