package search

import (
	"parley/consensus/lab/judge/report"
	"parley/consensus/sim/scenario"
	"parley/internal/frame"
	"parley/web/app/player"
)

// Judge puts the engine of the run that is shown through the tests of package judge.
type Judge struct {
	Running bool

	*Workers
	judgedScript string         // the script of the engine that the report is about
	report       *report.Report // nil: no report yet
}

// shownEngineScript returns the engine of the run as a script, with its options and the rules that are off.
// It returns "" if the engine cannot be judged.
func (j *Judge) shownEngineScript() string {
	s := j.player.Side()
	if !s.HasRun() || s.IsTrace || !j.isOwnRun() {
		return ""
	}
	shown, engine := s.Setup(), scenario.Defaults()
	engine.Engine, engine.File, engine.EarlierEpochs = shown.Engine, shown.File, shown.EarlierEpochs
	engine.Options, engine.RulesOff = shown.Options, shown.RulesOff
	return engine.Text()
}

// Report returns the report on the engine with its current rules, or nil if there is none yet. ok is false if the engine
// cannot be judged.
func (j *Judge) Report() (r *report.Report, ok bool) {
	engine := j.shownEngineScript()
	if engine == j.judgedScript {
		r = j.report
	}
	return r, engine != ""
}

// Start begins the tests, or continues where they were stopped.
func (j *Judge) Start() {
	r, ok := j.Report()
	isDone := r != nil && r.Done()
	if !ok || j.player.Phase != player.Running || isDone {
		return
	}
	if r == nil || j.task != j {
		j.beginTask(j, len(j.ports))
		j.judgedScript = j.shownEngineScript()
		j.report = report.New(j.judgedScript, 1)
	}
	j.Running = true
	j.assignTasks()
}

// Stop assigns no more tasks. The workers finish their current ones.
func (j *Judge) Stop() { j.Running = false }

func (j *Judge) reset() { j.report = nil }

// assignTasks gives a task to each worker that is free.
func (j *Judge) assignTasks() {
	for i, worker := range j.active {
		if worker.IsBusy() {
			continue
		}
		task, ok := j.report.Next()
		if !ok {
			return
		}
		askWorker(j.Workers, i, task, func(result frame.Examined) {
			j.report.Record(task, result)
			j.continueOrFinish()
		})
	}
}

func (j *Judge) continueOrFinish() {
	switch {
	case j.report.Done():
		j.endTask()
	case j.player.Phase == player.Running && j.shownEngineScript() != j.judgedScript:
		j.Stop() // The engine or its rules have changed, so the report would not be shown.
	case j.Running:
		j.assignTasks()
	}
}
