// Package report hands out the tasks of a judge (package judge), and collects their results. It runs nothing itself: the
// caller gives the tasks to goroutines or to web workers. The report does not depend on the number of workers, or on the
// order in which the tasks finish.
package report

import (
	"slices"

	"parley/internal/frame"
)

// Verdict is the result of a trial.
type Verdict string

// The verdicts.
const (
	Open      Verdict = "open" // some runs have no result yet
	Holds     Verdict = "holds"
	Fails     Verdict = "fails"
	Unreached Verdict = "not-reached" // nothing broke, but no run is known to have reached the situation
	Skipped   Verdict = "not-tried"
)

// Report is what is known about an engine so far.
type Report struct {
	Trials []Trial
	// Faults has one fault for each cause, in the order of the trials. It is filled when all trials are over. Then
	// a task for each fault replaces it with a shortened version.
	Faults []frame.Fault

	engineScript       string
	effort             uint32
	listRequested      bool // the task that lists the trials was handed out
	runningTasks       int  // tasks that were handed out and have no result yet
	faultsCollected    bool
	nextFaultToShorten int // index into Faults
}

// Trial is a group of runs that test one subject, with their results. It ends with its first run that has a fault.
type Trial struct {
	frame.Trial
	FaultNumber int // position in Report.Faults, from 1; 0 if there is no fault, or Report.Faults does not list it (yet)

	results []*frame.Examined // one for each run that was handed out; nil until its result arrives
}

// New begins a report. engine is a script that names the engine. effort multiplies the number of runs.
func New(engine string, effort uint32) *Report { return &Report{engineScript: engine, effort: effort} }

// Tally counts the finished runs in order. It stops before the first run without a result, or after the first fault.
// reachedRuns is the number of counted runs that reached the situation that the trial tests.
func (t *Trial) Tally() (runs, reachedRuns int, lastResult frame.Examined) {
	for _, result := range t.results {
		if result == nil || lastResult.Fault.Key != "" {
			break
		}
		runs++
		lastResult = *result
		if lastResult.MissReason == "" {
			reachedRuns++
		}
	}
	return runs, reachedRuns, lastResult
}

// Verdict returns the result of the trial. For Skipped and Unreached, it also returns the reason.
func (t *Trial) Verdict() (v Verdict, reason string) {
	switch runs, reachedRuns, lastResult := t.Tally(); {
	case t.SkipReason != "":
		return Skipped, t.SkipReason
	case lastResult.Fault.Key != "":
		return Fails, ""
	case runs < int(t.RunCount):
		return Open, ""
	case reachedRuns == 0:
		return Unreached, lastResult.MissReason
	}
	return Holds, ""
}

func (t *Trial) needsAnotherRun() bool {
	hasFault := slices.ContainsFunc(t.results, func(r *frame.Examined) bool { return r != nil && r.Fault.Key != "" })
	return len(t.results) < int(t.RunCount) && !hasFault
}

// nextTrialToRun returns the index of the first trial that needs another run, or -1.
func (r *Report) nextTrialToRun() int {
	return slices.IndexFunc(r.Trials, func(t Trial) bool { return t.needsAnotherRun() })
}

// Next returns a task. It returns false if there is none until another result has come, or if the report is done.
func (r *Report) Next() (task frame.Examine, ok bool) {
	task = frame.Examine{Engine: r.engineScript, Effort: r.effort}
	switch i := r.nextTrialToRun(); {
	case !r.listRequested:
		task.Task = frame.ListTrials
		r.listRequested = true
	case i >= 0:
		t := &r.Trials[i]
		task.Task = frame.TryRun
		task.TrialIndex, task.RunIndex = uint32(i), uint32(len(t.results))
		t.results = append(t.results, nil)
	case r.nextFaultToShorten < len(r.Faults):
		task.Task = frame.ShortenRun
		task.Script = r.Faults[r.nextFaultToShorten].Script
		task.RunIndex = uint32(r.nextFaultToShorten) // In this task, it is an index into Faults.
		r.nextFaultToShorten++
	default:
		return task, false
	}
	r.runningTasks++
	return task, true
}

// Record stores the result of a task that Next has handed out. When all trials are over, it fills Faults. When all
// faults are shortened, it merges those with the same cause.
func (r *Report) Record(task frame.Examine, result frame.Examined) {
	r.runningTasks--
	switch task.Task {
	case frame.ListTrials:
		for _, t := range result.Trials {
			r.Trials = append(r.Trials, Trial{Trial: t})
		}
	case frame.TryRun:
		r.Trials[task.TrialIndex].results[task.RunIndex] = &result
	case frame.ShortenRun:
		r.Faults[task.RunIndex] = result.Fault
	}
	switch {
	case !r.faultsCollected && r.runningTasks == 0 && r.nextTrialToRun() < 0:
		r.faultsCollected = true
		r.collectFaults((*Trial).firstFault)
	case r.Done():
		r.mergeShortenedFaults()
	}
}

// firstFault returns the fault that has ended the trial. Its Key is empty if there is none.
func (t *Trial) firstFault() frame.Fault {
	_, _, last := t.Tally()
	return last.Fault
}

// mergeShortenedFaults collects the faults again, because short runs can show that two of them have the same cause.
func (r *Report) mergeShortenedFaults() {
	shortened := r.Faults
	r.collectFaults(func(t *Trial) frame.Fault {
		if t.FaultNumber == 0 {
			return frame.Fault{}
		}
		return shortened[t.FaultNumber-1]
	})
	r.nextFaultToShorten = len(r.Faults)
}

// collectFaults keeps the smallest fault of each cause. Faults without a known cause are left out while others have one.
func (r *Report) collectFaults(faultOf func(*Trial) frame.Fault) {
	r.Faults = nil
	anyExplained := slices.ContainsFunc(r.Trials, func(t Trial) bool {
		key := faultOf(&t).Key
		return key != "" && key != frame.Unexplained
	})
	for i := range r.Trials {
		f := faultOf(&r.Trials[i])
		if f.Key == "" || f.Key == frame.Unexplained && anyExplained {
			r.Trials[i].FaultNumber = 0
			continue
		}
		index := slices.IndexFunc(r.Faults, func(other frame.Fault) bool { return other.Key == f.Key })
		if index < 0 {
			index = len(r.Faults)
			r.Faults = append(r.Faults, f)
		} else if f.Size < r.Faults[index].Size {
			r.Faults[index] = f
		}
		r.Trials[i].FaultNumber = index + 1
	}
}

// Done reports whether the report is complete.
func (r *Report) Done() bool {
	return r.faultsCollected && r.runningTasks == 0 && r.nextFaultToShorten == len(r.Faults)
}

// Progress returns the number of runs that are over or no longer needed, and the number of all runs.
func (r *Report) Progress() (done, total int) {
	for i := range r.Trials {
		t := &r.Trials[i]
		runs, _, last := t.Tally()
		if last.Fault.Key != "" {
			runs = int(t.RunCount)
		}
		done += runs
		total += int(t.RunCount)
	}
	return done, total
}
