package runner

import (
	"parley/consensus/catalog"
	"parley/consensus/lab/judge"
	"parley/consensus/sim/scenario"
	"parley/internal/frame"
)

// examiner runs the tasks that test an engine. It caches the judge of the last engine, because creating a judge
// costs a whole run.
type examiner struct {
	engineScript string
	judge        *judge.Judge
}

func (e *examiner) examine(task frame.Examine) (frame.Frame, error) {
	if e.judge == nil || e.engineScript != task.Engine {
		script, err := scenario.ParseFor(task.Engine, catalog.Known())
		if err != nil {
			return nil, err
		}
		j, err := judge.New(script.Setup)
		if err != nil {
			return nil, err
		}
		e.engineScript, e.judge = task.Engine, j
	}
	return e.judge.Do(task)
}
