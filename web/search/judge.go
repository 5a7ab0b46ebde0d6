package search

import (
	"parley/consensus/frame"
	"parley/consensus/judge/report"
	"parley/consensus/scenario"
	"parley/web/player"
)

// Judge puts the engine of the run that is shown through the trials of package judge.
type Judge struct {
	Running bool

	player   *player.Player
	workers  *Workers
	isOwnRun func() bool
	engine   string         // the script of the engine that the report is about
	report   *report.Report // nil: there is none
}

// NewJudge returns a judge. own reports whether the run that is shown is the visitor's own, because only then it can judge.
func NewJudge(w *Workers, own func() bool) *Judge {
	return &Judge{player: w.player, workers: w, isOwnRun: own}
}

// shownEngine returns the engine of the run as a script, with its options and the rules that are off. It is "" if that cannot be judged.
func (j *Judge) shownEngine() string {
	s := j.player.Side()
	if !s.HasRun() || s.Traced || !j.isOwnRun() {
		return ""
	}
	shown, engine := s.Setup(), scenario.Defaults()
	engine.Engine, engine.File, engine.Earlier, engine.Options, engine.Off = shown.Engine, shown.File, shown.Earlier, shown.Options, shown.Off
	return engine.Text()
}

// Report returns the report on the engine with its current rules, or nil if there is none yet. ok is false if the engine
// cannot be judged.
func (j *Judge) Report() (r *report.Report, ok bool) {
	engine := j.shownEngine()
	if engine == j.engine {
		r = j.report
	}
	return r, engine != ""
}

// Start begins the trials, or continues where they were stopped.
func (j *Judge) Start() {
	r, ok := j.Report()
	if !ok || j.player.Phase != player.Running || r != nil && r.Done() {
		return
	}
	if r == nil || j.workers.task != j {
		j.workers.begin(j, len(j.workers.links))
		j.engine = j.shownEngine()
		j.report = report.New(j.engine, 1)
	}
	j.Running = true
	j.handOut()
}

// Stop stops after the runs that have begun.
func (j *Judge) Stop() { j.Running = false }

func (j *Judge) reset() { j.report = nil }

// handOut gives a task to each worker that is free.
func (j *Judge) handOut() {
	for i, worker := range j.workers.active {
		if worker.Busy() {
			continue
		}
		task, ok := j.report.Next()
		if !ok {
			return
		}
		ask(j.workers, i, task, func(result frame.Examined) {
			switch j.report.Take(task, result); {
			case j.report.Done():
				j.workers.end()
			case j.player.Phase == player.Running && j.shownEngine() != j.engine:
				j.Stop()
			case j.Running:
				j.handOut()
			}
		})
	}
}
