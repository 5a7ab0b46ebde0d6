package runner

import (
	"errors"

	"parley/consensus"
	"parley/consensus/lab/modelcheck"
	"parley/internal/frame"
)

const (
	// statesMax bounds the states of an exploration. They need up to 70 MB, and briefly twice as much.
	statesMax = 300_000
	// statesPerAnswer is the number of states after which the page gets an answer.
	statesPerAnswer = 5000
)

// exploreBounds returns the limits of an exploration. An algorithm without a leader needs two requests, so that two
// nodes can propose different values.
func exploreBounds(p *consensus.Protocol) modelcheck.Bounds {
	if p.Leaderless {
		return modelcheck.Bounds{Timeouts: 1, Requests: 2, Crashes: 1, States: statesMax}
	}
	return modelcheck.Bounds{Timeouts: 2, Requests: 1, Crashes: 1, States: statesMax}
}

// explore starts an exploration of all states if the command has a script. Otherwise it continues the last one.
func (r *Runner) explore(f frame.Explore) (frame.Frame, error) {
	if f.Script != "" {
		if err := r.beginExploration(f.Script); err != nil {
			return nil, err
		}
	}
	explorer := r.explorer
	if explorer == nil {
		return nil, errors.New("no search has begun")
	}
	explorer.Run(statesPerAnswer)
	answer := frame.Explored{
		StateCount: uint32(explorer.StateCount), Depth: uint32(explorer.Depth),
		Done: explorer.Done, Exhausted: explorer.VisitedAll(),
	}
	counterexample, err := explorer.Counterexample()
	if counterexample != nil {
		answer.Script = counterexample.Script.String()
		answer.MoveCount = uint32(counterexample.MoveCount)
		answer.At = counterexample.Script.Duration
	}
	return answer, err
}

func (r *Runner) beginExploration(scriptText string) error {
	script, config, err := parseScript(scriptText)
	if err != nil {
		return err
	}
	r.explorer, err = modelcheck.New(script.Setup, exploreBounds(config.Algorithm.Protocol))
	return err
}
