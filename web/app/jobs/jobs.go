// Package jobs runs long tests of an algorithm while the page keeps playing. A job has workers of its own, and consists
// of many short requests (frame.Job), so it can be stopped and continued at any time.
package jobs

import (
	"cmp"
	"slices"

	"parley/consensus/lab/judge/report"
	"parley/consensus/lab/whatif/result"
	"parley/live/frame"
	"parley/web/app/player"
	"parley/web/texts"
)

// FirstWorker is the number of the first worker for jobs. Lower numbers belong to the runs that are shown.
const FirstWorker = 2

// Job is a test of the cluster that Script describes, with its results so far.
type Job struct {
	frame.Job // without a seed or a task

	frame.Progress                // of all workers together
	Report         *report.Report // only for the test suite
	Rows           []result.Row   // only for frame.WhatIf
	Problem        string         // why the job has failed; "" if it has not

	shares []frame.Progress // by worker: its last answer
}

// record merges the answer of a worker into the results.
func (j *Job) record(worker int, request frame.Job, answer frame.Progress) {
	if j.Report != nil {
		j.Report.Record(request.Task, answer.Result)
		count, total := j.Report.Progress()
		j.Count, j.Total = uint64(count), uint64(total)
		j.Done = j.Report.Done()
		return
	}

	if len(answer.NewRows) > 0 {
		j.Rows = answer.NewRows
	}

	// An answer has the worker's totals so far, so it replaces that worker's previous share of each sum.
	merged, previous := answer, j.shares[worker]
	merged.Count += j.Count - previous.Count
	merged.WorkingRuns += j.WorkingRuns - previous.WorkingRuns
	merged.AllowedStalls += j.AllowedStalls - previous.AllowedStalls
	merged.AllowedReason = cmp.Or(j.AllowedReason, answer.AllowedReason)
	if j.UnknownReason != "" {
		merged.UnknownReason, merged.UnknownRun = j.UnknownReason, j.UnknownRun
	}

	hasShorterRun := j.Found.Script != "" && (answer.Found.Script == "" || answer.Found.Length > j.Found.Length)
	if hasShorterRun && !answer.Done { // a worker that is done has finished shrinking its run; the others have not
		merged.Found = j.Found
	}
	j.Progress, j.shares[worker] = merged, answer
}

// Pool runs one job at a time, and keeps the last job of each kind.
type Pool struct {
	ports      []player.Port
	onProgress func(*Job)

	jobs      map[frame.JobKind]*Job
	current   *Job             // the job that has the workers; nil if they have ended
	workers   []*player.Worker // an element is nil if that worker is lost
	isRunning bool
}

// NewPool returns a pool. ports has the ports of all workers of the page. onProgress is called after each answer that
// arrives while a job runs, including the last one.
func NewPool(ports []player.Port, onProgress func(*Job)) *Pool {
	return &Pool{ports: ports[FirstWorker:], onProgress: onProgress, jobs: map[frame.JobKind]*Job{}}
}

// Job returns the last job of the request's kind if it had the same request, and otherwise nil.
func (p *Pool) Job(request frame.Job) *Job {
	if j := p.jobs[request.Kind]; j != nil && j.Job == request {
		return j
	}
	return nil
}

// Running returns the job that is running, or nil.
func (p *Pool) Running() *Job {
	if !p.isRunning {
		return nil
	}
	return p.current
}

// CanContinue reports whether Start would continue a job. It cannot once another job has taken the workers.
func (p *Pool) CanContinue(j *Job) bool { return j != nil && j == p.current }

// Start begins a job, or continues it if it was stopped.
func (p *Pool) Start(request frame.Job) {
	if !p.CanContinue(p.Job(request)) {
		p.release()
		j := &Job{Job: request, shares: make([]frame.Progress, len(p.ports))}
		ports := p.ports
		switch j.Kind {
		case frame.TestSuite:
			j.Report = report.New(1)
		case frame.ModelChecking, frame.WhatIf: // they need all visited states, or the original run, in one place
			ports = ports[:1]
		}

		for _, port := range ports {
			port.Restart()
			p.workers = append(p.workers, player.NewWorker(port))
		}
		p.jobs[j.Kind], p.current = j, j
	}

	p.isRunning = true
	p.keepWorkersBusy()
}

// Stop sends no more requests. The results so far are kept.
func (p *Pool) Stop() { p.isRunning = false }

// release ends the workers, which frees their memory.
func (p *Pool) release() {
	for _, w := range p.workers {
		if w != nil {
			w.Stop()
		}
	}
	p.current, p.workers, p.isRunning = nil, nil, false
}

func (p *Pool) keepWorkersBusy() {
	j := p.current
	for i, w := range p.workers {
		if w == nil || w.IsBusy() {
			continue
		}
		request := j.Job
		request.Seed = uint64(i + 1)
		if j.Report != nil {
			var ok bool
			if request.Task, ok = j.Report.Next(); !ok {
				return
			}
		}
		player.Ask(w, request, func(answer frame.Progress) {
			wasRunning := p.isRunning
			j.record(i, request, answer)
			if j.Done {
				p.release()
			}
			if wasRunning {
				p.onProgress(j)
			}
			if p.isRunning {
				p.keepWorkersBusy()
			}
		}, p.fail)
	}
}

func (p *Pool) fail(why string) {
	p.current.Problem = why
	p.release()
}

// Receive handles a frame from a worker. request is the number of the request that the frame answers.
func (p *Pool) Receive(worker int, f frame.Frame, request uint32) {
	i := worker - FirstWorker
	if i >= len(p.workers) || p.workers[i] == nil {
		return // the job has ended, or the worker is lost
	}
	if _, failed := f.(frame.Failed); failed {
		p.HandleLoss(worker, "stopped")
	} else if r, valid := p.workers[i].MatchRequest(request); valid {
		r.Dispatch(f)
	}
}

// HandleLoss handles the loss of a worker. The text with the key "lost."+why gives the reason. The job continues with
// the other workers, except for the test suite, which needs the answer to every request.
func (p *Pool) HandleLoss(worker int, why string) {
	i := worker - FirstWorker
	if i >= len(p.workers) {
		return
	}
	p.workers[i] = nil
	anyLeft := slices.ContainsFunc(p.workers, func(w *player.Worker) bool { return w != nil })
	if p.current.Report != nil || !anyLeft {
		p.fail(texts.Get("lost." + why))
	}
}
