// Package tester tests an algorithm for a page: with the test suite, with random faults, by model checking, or by replaying
// a run with other settings. It is the worker's side of package jobs, and needs no browser.
package tester

import (
	"errors"
	"slices"
	"strings"

	"parley/consensus/catalog"
	"parley/consensus/lab/fuzz"
	"parley/consensus/lab/judge"
	"parley/consensus/lab/judge/suite"
	"parley/consensus/lab/modelcheck"
	"parley/consensus/lab/whatif"
	"parley/consensus/sim/replay"
	"parley/consensus/sim/scenario"
	"parley/internal/phrase"
	"parley/live/frame"
)

const (
	// eventsPerAnswer and statesPerAnswer keep a step of a job short, so that the page can stop it.
	eventsPerAnswer = 20_000
	statesPerAnswer = 5000
	// statesMax bounds the states of a model check. They need up to 70 MB, and briefly twice as much.
	statesMax = 300_000
)

var errNoSuchJob = errors.New("there is no such job")

// jobStep does the next piece of a job. Only the test suite looks at the task.
type jobStep func(task suite.Examine) (frame.Progress, error)

// Tester works on one job at a time. It is not safe for concurrent use.
type Tester struct {
	post func([]byte)
	job  frame.Job // the current job, without a task
	step jobStep   // nil: no job has begun
}

// New returns a Tester without a job. It sends frames with post.
func New(post func([]byte)) *Tester { return &Tester{post: post} }

// Receive answers a frame.Job with Progress. If the job fails or the bytes are anything else, the answer is Refused.
func (t *Tester) Receive(b []byte) {
	var answer frame.Frame
	request, f, err := frame.Decode(b)
	if err == nil {
		answer, err = t.stepJob(f)
	}
	if err != nil {
		answer = frame.Refused{Why: phrase.Of(err)}
	}
	t.post(frame.Append(nil, request, answer))
}

// stepJob continues the current job if the frame is about it, and otherwise begins a new one.
func (t *Tester) stepJob(f frame.Frame) (frame.Frame, error) {
	request, ok := f.(frame.Job)
	if !ok {
		return nil, errNoSuchJob
	}
	task := request.Task
	request.Task = suite.Examine{}
	if t.step == nil || request != t.job {
		step, err := beginJob(request)
		if err != nil {
			return nil, err
		}
		t.job, t.step = request, step
	}
	return t.step(task)
}

func beginJob(request frame.Job) (jobStep, error) {
	if request.Kind == frame.WhatIf {
		return beginWhatIf(request)
	}
	script, err := scenario.ParseFor(request.Script, catalog.Known())
	if err != nil {
		return nil, err
	}
	config, err := catalog.Config(script.Setup)
	if err != nil {
		return nil, err
	}
	switch request.Kind {
	case frame.RandomFaults:
		script.Setup.Seed = request.Seed
		return beginFuzzing(&script)
	case frame.ModelChecking:
		return beginModelCheck(script.Setup, modelcheck.DefaultBounds(config.Algorithm.Protocol, statesMax))
	case frame.TestSuite:
		j, err := judge.New(script.Setup)
		return func(task suite.Examine) (frame.Progress, error) {
			result, err := j.Do(task)
			return frame.Progress{Result: result}, err
		}, err
	}
	return nil, errNoSuchJob
}

func beginFuzzing(script *scenario.Script) (jobStep, error) {
	c, err := fuzz.NewCampaign(script.Setup, script.Setup.Seed)
	if err != nil {
		return nil, err
	}
	if err := c.SetByzantineNodes(fuzz.ByzantineNodesOf(script)); err != nil {
		return nil, err
	}
	if slices.ContainsFunc(script.Actions, func(a scenario.Action) bool { return a.Kind == scenario.Wipe }) {
		c.AllowWipes()
	}

	return func(suite.Examine) (frame.Progress, error) {
		for limit := c.EventCount + eventsPerAnswer; !c.Done && c.EventCount < limit; {
			if err := c.Next(); err != nil {
				if c.Best == nil {
					return frame.Progress{}, err
				}
				c.Done = true // A refusal would hide the finding.
			}
		}

		progress := frame.Progress{
			Count: uint64(c.RunCount), Done: c.Done, UnknownReason: c.UnknownReason,
			WorkingRuns: uint64(c.WorkingRuns), AllowedStalls: uint64(c.AllowedStalls), AllowedReason: c.AllowedReason,
		}
		if run := &c.UnknownScript; c.UnknownRuns > 0 {
			progress.UnknownRun = frame.Found{Script: run.String(), End: run.Duration}
		}
		if best := c.Best; best != nil {
			progress.Found = frame.Found{
				Script: best.Script.String(), End: best.At, Length: uint32(len(best.Script.Actions)),
				ViolatesInvariant: best.InvariantNumber > 0, InvariantNumber: best.InvariantNumber,
			}
			if best.IsStall() {
				progress.Found.StallReason = strings.ReplaceAll(best.Failure, " ", "-")
			}
		}
		return progress, nil
	}, nil
}

func beginModelCheck(setup scenario.Setup, bounds modelcheck.Bounds) (jobStep, error) {
	c, err := modelcheck.New(setup, bounds)
	return func(suite.Examine) (frame.Progress, error) {
		c.Run(statesPerAnswer)
		progress := frame.Progress{
			Count: uint64(c.StateCount), Total: statesMax, Done: c.Done, Depth: uint32(c.Depth), Exhausted: c.VisitedAll(),
			Bounds: c.DescribeBounds(), UnknownReason: c.UnknownReason(),
		}
		run, err := c.Counterexample()
		if run != nil {
			progress.Found = frame.Found{
				Script: run.Script.String(), End: run.Script.Duration, Length: uint32(run.MoveCount), ViolatesInvariant: true,
			}
		}
		return progress, err
	}, err
}

func beginWhatIf(request frame.Job) (jobStep, error) {
	recording, _, err := replay.ReadTextFor(request.Script, catalog.Known())
	if err != nil {
		return nil, err
	}
	script := recording.Script
	script.Duration = max(script.Duration, request.Until)
	table, err := newTable(script, request.Change)
	return func(suite.Examine) (frame.Progress, error) {
		hasChanged, err := table.Advance()
		count, total := table.Progress()
		progress := frame.Progress{Count: uint64(count), Total: uint64(total), Done: table.Done()}
		if hasChanged {
			progress.NewRows = table.Rows
		}
		return progress, err
	}, err
}

// newTable interprets [frame.Job.Change].
func newTable(script scenario.Script, lines string) (*whatif.Table, error) {
	if lines == "" {
		return whatif.Advise(script)
	}
	parsed, err := scenario.ParseCanonical(script.Setup.Text() + lines)
	if err != nil {
		return nil, err
	}
	return whatif.New(script, []whatif.Change{parsed.Actions})
}
