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
	"parley/consensus/sim/cutoff"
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
	if sentence := ExplainCutoff(w, end, func() bool { return true }); sentence != "" {
		return errors.New(phrase.English(sentence))
	}
	if waiting := w.WaitingActions(); len(waiting) > 0 {
		action := w.Actions()[waiting[0]-1]
		return errors.New(strconv.Quote(action.String()) + " never happened: no such message was sent by " + end.String())
	}
	return nil
}

// ExplainCutoff returns a phrase that says where and why a run has ended before end, or "" if no limit has stopped it. While
// hasTime returns true, it runs the script with lighter loads, to name one that fits. See package cutoff.
func ExplainCutoff(w *sim.World, end consensus.Time, hasTime func() bool) string {
	if !w.LimitReached() {
		return ""
	}
	config, err := catalog.Config(*w.Setup())
	c := cutoff.Of(w, config, end)
	if c == nil {
		return ""
	}

	for isDone := err != nil; !isDone && hasTime(); { // A World from outside the catalog cannot be started again.
		isDone = c.Advance()
	}
	return c.Phrase()
}
