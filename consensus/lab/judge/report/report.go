// Package report hands out the tasks of a judge (package judge), and collects their results. It runs nothing itself: the
// caller gives the tasks to goroutines or to web workers. The report does not depend on the number of workers, or on the
// order in which the tasks finish.
package report

import (
	"slices"

	"parley/consensus/lab/judge/suite"
)

// Verdict is the result of a test.
type Verdict string

// The verdicts.
const (
	Open      Verdict = "open" // some runs have no result yet
	Holds     Verdict = "holds"
	Fails     Verdict = "fails"
	Unknown   Verdict = "unknown"     // no bug was found, but the responses of a run could not be checked
	Unreached Verdict = "not-reached" // nothing broke, but no run is known to have reached the situation
	Skipped   Verdict = "not-tried"
)

// Report is what is known about an engine so far.
type Report struct {
	Tests []Test
	// Bugs has one bug for each suite.Bug.Key, in the order of the tests. It is filled when all tests are over. Then
	// a task for each bug replaces it with a shortened version.
	Bugs []suite.Bug

	effort           uint32
	listRequested    bool // the task that lists the tests was handed out
	runningTasks     int  // tasks that were handed out and have no result yet
	bugsCollected    bool
	nextBugToShorten int // index into Bugs
}

// Test is a group of runs that test one subject, with their results. It ends with its first run that has a bug.
type Test struct {
	suite.Test
	BugNumber int // position in Report.Bugs, from 1; 0 if there is no bug, or Report.Bugs does not list it yet

	results []*suite.Examined // one for each run that was handed out; nil until its result arrives
}

// New begins a report. effort multiplies the number of runs.
func New(effort uint32) *Report { return &Report{effort: effort} }

// Tally counts the finished runs in order. It stops before the first run without a result, or after the first bug.
// reachedRuns is the number of counted runs that reached the situation that the test aims at.
func (t *Test) Tally() (runs, reachedRuns int, lastResult suite.Examined) {
	for _, result := range t.results {
		if result == nil || lastResult.Bug.Key != "" {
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

// Verdict returns the result of the test. For Skipped, Unknown and Unreached, it also returns the reason.
func (t *Test) Verdict() (v Verdict, reason string) {
	switch runs, reachedRuns, lastResult := t.Tally(); {
	case t.SkipReason != "":
		return Skipped, t.SkipReason
	case lastResult.Bug.Key != "":
		return Fails, ""
	case runs < int(t.RunCount):
		return Open, ""
	case t.UnknownRun() != nil:
		return Unknown, t.UnknownRun().UnknownReason
	case reachedRuns == 0:
		return Unreached, lastResult.MissReason
	}
	return Holds, ""
}

// UnknownRun returns the first run that has no verdict, or nil.
func (t *Test) UnknownRun() *suite.Examined {
	for _, result := range t.results {
		if result != nil && result.UnknownReason != "" {
			return result
		}
	}
	return nil
}

// HasUnknown reports whether the verdict of a test is Unknown.
func (r *Report) HasUnknown() bool {
	return slices.ContainsFunc(r.Tests, func(t Test) bool { v, _ := t.Verdict(); return v == Unknown })
}

func (t *Test) needsAnotherRun() bool {
	hasBug := slices.ContainsFunc(t.results, func(r *suite.Examined) bool { return r != nil && r.Bug.Key != "" })
	return len(t.results) < int(t.RunCount) && !hasBug
}

// nextTestToRun returns the index of the first test that needs another run, or -1.
func (r *Report) nextTestToRun() int {
	return slices.IndexFunc(r.Tests, func(t Test) bool { return t.needsAnotherRun() })
}

// Next returns a task. It returns false if there is none until another result has come, or if the report is done.
func (r *Report) Next() (task suite.Examine, ok bool) {
	task = suite.Examine{Effort: r.effort}
	switch i := r.nextTestToRun(); {
	case !r.listRequested:
		task.Task = suite.ListTests
		r.listRequested = true
	case i >= 0:
		t := &r.Tests[i]
		task.Task = suite.TryRun
		task.TestIndex = uint32(i)
		task.RunIndex = uint32(len(t.results))
		t.results = append(t.results, nil)
	case r.nextBugToShorten < len(r.Bugs):
		task.Task = suite.ShortenRun
		task.Script = r.Bugs[r.nextBugToShorten].Script
		task.RunIndex = uint32(r.nextBugToShorten) // In this task, it is an index into Bugs.
		r.nextBugToShorten++
	default:
		return task, false
	}

	r.runningTasks++
	return task, true
}

// Record stores the result of a task that Next has handed out. When all tests are over, it fills Bugs. When all
// bugs are shortened, it merges those with the same cause.
func (r *Report) Record(task suite.Examine, result suite.Examined) {
	r.runningTasks--
	switch task.Task {
	case suite.ListTests:
		for _, t := range result.Tests {
			r.Tests = append(r.Tests, Test{Test: t})
		}
	case suite.TryRun:
		r.Tests[task.TestIndex].results[task.RunIndex] = &result
	case suite.ShortenRun:
		r.Bugs[task.RunIndex] = result.Bug
	}
	switch {
	case !r.bugsCollected && r.runningTasks == 0 && r.nextTestToRun() < 0:
		r.bugsCollected = true
		r.collectBugs((*Test).firstBug)
	case r.Done():
		r.mergeShortenedBugs()
	}
}

// Stop ends a report early. Bugs then has the bugs that were found so far, of which some may not be shortened.
func (r *Report) Stop() {
	if !r.bugsCollected {
		r.collectBugs((*Test).firstBug)
	}
}

// firstBug returns the bug that has ended the test. Its Key is empty if there is none.
func (t *Test) firstBug() suite.Bug {
	_, _, last := t.Tally()
	return last.Bug
}

// mergeShortenedBugs collects the bugs again, because short runs can show that two of them have the same cause.
func (r *Report) mergeShortenedBugs() {
	shortened := r.Bugs
	r.collectBugs(func(t *Test) suite.Bug {
		if t.BugNumber == 0 {
			return suite.Bug{}
		}
		return shortened[t.BugNumber-1]
	})
	r.nextBugToShorten = len(r.Bugs)
}

// collectBugs keeps the smallest bug for each key.
func (r *Report) collectBugs(bugOf func(*Test) suite.Bug) {
	r.Bugs = nil
	for i := range r.Tests {
		f := bugOf(&r.Tests[i])
		if f.Key == "" {
			continue
		}
		index := slices.IndexFunc(r.Bugs, func(other suite.Bug) bool { return other.Key == f.Key })
		if index < 0 {
			index = len(r.Bugs)
			r.Bugs = append(r.Bugs, f)
		} else if f.Size < r.Bugs[index].Size {
			r.Bugs[index] = f
		}
		r.Tests[i].BugNumber = index + 1
	}
}

// Done reports whether the report is complete.
func (r *Report) Done() bool {
	return r.bugsCollected && r.runningTasks == 0 && r.nextBugToShorten == len(r.Bugs)
}

// Progress returns the number of runs that are over or no longer needed, and the number of all runs.
func (r *Report) Progress() (done, total int) {
	for i := range r.Tests {
		t := &r.Tests[i]
		runs, _, last := t.Tally()
		if last.Bug.Key != "" {
			runs = int(t.RunCount)
		}
		done += runs
		total += int(t.RunCount)
	}
	return done, total
}
