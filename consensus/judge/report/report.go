// Package report hands out the tasks of a judge (package judge), and collects their results. It runs nothing itself, so
// goroutines can do the tasks, or the workers of a page. The report does not depend on how many there are, or on the order
// in which they finish.
package report

import (
	"slices"

	"parley/consensus/frame"
)

// Verdict is the result of a trial.
type Verdict string

// The verdicts.
const (
	Open      Verdict = "open" // runs are still to come
	Holds     Verdict = "holds"
	Fails     Verdict = "fails"
	Unreached Verdict = "not-reached" // nothing broke, but no run is known to have reached the situation
	Skipped   Verdict = "not-tried"
)

// Report is what is known about an engine so far.
type Report struct {
	Trials []Trial
	// Faults are in the order of the trials, each cause once. They are set when all trials are over, and get
	// their stories later.
	Faults []frame.Fault

	engine    string
	effort    uint32
	listAsked bool // the task that lists the trials was handed out
	running   int  // tasks that were handed out and have no result yet
	collected bool // Faults is filled
	shortened int  // the number of Faults that were handed out
}

// Trial is a trial with its results. It ends with its first run that has a fault.
type Trial struct {
	frame.Trial
	Fault int // the place of its fault in Report.Faults, from 1; 0: none, not known yet, or left out

	results []*frame.Examined // by run, as far as they were handed out; nil: it has no result yet
}

// New begins a report. engine is a script that names the engine. effort multiplies the number of runs.
func New(engine string, effort uint32) *Report { return &Report{engine: engine, effort: effort} }

// Tally returns how many runs count so far, how many of them reached their situation, and the last of them.
func (t *Trial) Tally() (runs, reached int, last frame.Examined) {
	for _, result := range t.results {
		if result == nil || last.Fault.Key != "" {
			break
		}
		if runs, last = runs+1, *result; last.Missed == "" {
			reached++
		}
	}
	return runs, reached, last
}

// Verdict returns the result of the trial. The phrase says why it was not tried or not reached.
func (t *Trial) Verdict() (v Verdict, why string) {
	switch runs, reached, last := t.Tally(); {
	case t.Skipped != "":
		return Skipped, t.Skipped
	case last.Fault.Key != "":
		return Fails, ""
	case runs < int(t.Runs):
		return Open, ""
	case reached == 0:
		return Unreached, last.Missed
	}
	return Holds, ""
}

// wantsRun reports whether another run is to be handed out.
func (t *Trial) wantsRun() bool {
	hasFault := slices.ContainsFunc(t.results, func(r *frame.Examined) bool { return r != nil && r.Fault.Key != "" })
	return len(t.results) < int(t.Runs) && !hasFault
}

// Next returns a task. It returns false if there is none until another result has come, or if the report is done.
func (r *Report) Next() (task frame.Examine, ok bool) {
	task = frame.Examine{Engine: r.engine, Effort: r.effort}
	switch i := slices.IndexFunc(r.Trials, func(t Trial) bool { return t.wantsRun() }); {
	case !r.listAsked:
		r.listAsked = true
	case i >= 0:
		t := &r.Trials[i]
		task.Task, task.Trial, task.Run = frame.TryRun, uint32(i), uint32(len(t.results))
		t.results = append(t.results, nil)
	case r.shortened < len(r.Faults):
		task.Task, task.Script, task.Run = frame.ShortenRun, r.Faults[r.shortened].Script, uint32(r.shortened)
		r.shortened++
	default:
		return task, false
	}
	r.running++
	return task, true
}

// Take records the result of a task that Next has handed out.
func (r *Report) Take(task frame.Examine, result frame.Examined) {
	r.running--
	switch task.Task {
	case frame.ListTrials:
		for _, t := range result.Trials {
			r.Trials = append(r.Trials, Trial{Trial: t})
		}
	case frame.TryRun:
		r.Trials[task.Trial].results[task.Run] = &result
	case frame.ShortenRun:
		r.Faults[task.Run] = result.Fault
	}
	if !r.collected && r.running == 0 && !slices.ContainsFunc(r.Trials, func(t Trial) bool { return t.wantsRun() }) {
		r.collected = true
		r.collect(func(t *Trial) frame.Fault {
			_, _, last := t.Tally()
			return last.Fault
		})
		return
	}
	if faults := r.Faults; r.Done() { // A short run can show that two faults have the same cause.
		r.collect(func(t *Trial) frame.Fault {
			if t.Fault == 0 {
				return frame.Fault{}
			}
			return faults[t.Fault-1]
		})
		r.shortened = len(r.Faults)
	}
}

// collect keeps the smallest fault of each cause. Faults without a known cause are left out while others have one.
func (r *Report) collect(faultOf func(*Trial) frame.Fault) {
	r.Faults = nil
	explained := slices.ContainsFunc(r.Trials, func(t Trial) bool {
		key := faultOf(&t).Key
		return key != "" && key != frame.Unexplained
	})
	for i := range r.Trials {
		f := faultOf(&r.Trials[i])
		if f.Key == "" || f.Key == frame.Unexplained && explained {
			r.Trials[i].Fault = 0
			continue
		}
		place := slices.IndexFunc(r.Faults, func(other frame.Fault) bool { return other.Key == f.Key })
		if place < 0 {
			place, r.Faults = len(r.Faults), append(r.Faults, f)
		} else if f.Size < r.Faults[place].Size {
			r.Faults[place] = f
		}
		r.Trials[i].Fault = place + 1
	}
}

// Done reports whether the report is complete.
func (r *Report) Done() bool { return r.collected && r.running == 0 && r.shortened == len(r.Faults) }

// Progress returns how many runs are over or no longer needed, and how many there are.
func (r *Report) Progress() (done, all int) {
	for i := range r.Trials {
		t := &r.Trials[i]
		runs, _, last := t.Tally()
		if last.Fault.Key != "" {
			runs = int(t.Runs)
		}
		done, all = done+runs, all+int(t.Runs)
	}
	return done, all
}
