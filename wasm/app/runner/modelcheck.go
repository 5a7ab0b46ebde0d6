package runner

import (
	"errors"

	"parley/consensus"
	"parley/consensus/lab/modelcheck"
	"parley/internal/frame"
)

const (
	// statesMax bounds the states of a model check. They need up to 70 MB, and briefly twice as much.
	statesMax = 300_000
	// statesPerAnswer is the number of states after which the page gets an answer.
	statesPerAnswer = 5000
)

// modelCheckBounds returns the limits of a model check. An algorithm without a leader needs two requests, so that two
// nodes can propose different values.
func modelCheckBounds(p *consensus.Protocol) modelcheck.Bounds {
	if p.Leaderless {
		return modelcheck.Bounds{Timeouts: 1, Requests: 2, Crashes: 1, States: statesMax}
	}
	return modelcheck.Bounds{Timeouts: 2, Requests: 1, Crashes: 1, States: statesMax}
}

// modelCheck starts a model check of all states if the command has a script. Otherwise it continues the last one.
func (r *Runner) modelCheck(f frame.ModelCheck) (frame.Frame, error) {
	if f.Script != "" {
		if err := r.beginModelCheck(f.Script); err != nil {
			return nil, err
		}
	}
	modelChecker := r.modelChecker
	if modelChecker == nil {
		return nil, errors.New("no search has begun")
	}
	modelChecker.Run(statesPerAnswer)
	answer := frame.ModelChecked{
		StateCount: uint32(modelChecker.StateCount), Depth: uint32(modelChecker.Depth),
		Done: modelChecker.Done, Exhausted: modelChecker.VisitedAll(),
	}
	counterexample, err := modelChecker.Counterexample()
	if counterexample != nil {
		answer.Script = counterexample.Script.String()
		answer.MoveCount = uint32(counterexample.MoveCount)
		answer.At = counterexample.Script.Duration
	}
	return answer, err
}

func (r *Runner) beginModelCheck(scriptText string) error {
	script, config, err := parseScript(scriptText)
	if err != nil {
		return err
	}
	r.modelChecker, err = modelcheck.New(script.Setup, modelCheckBounds(config.Algorithm.Protocol))
	return err
}
