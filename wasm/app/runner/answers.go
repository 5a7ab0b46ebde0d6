package runner

import (
	"errors"

	"parley/consensus/catalog"
	"parley/consensus/check/linearizability"
	"parley/live/frame"
)

// responseChecker answers frame.CheckResponses. The page sends the history, because the World of a live room is on the
// relay.
type responseChecker struct{ checker *linearizability.Checker }

func (a *responseChecker) check(f frame.CheckResponses) (frame.Frame, error) {
	if f.FromStart {
		machine, err := catalog.Machine(f.Machine)
		if err != nil {
			return nil, err
		}
		algorithm, err := catalog.Algorithm(f.Algorithm)
		if err != nil {
			return nil, err
		}
		a.checker = linearizability.New(algorithm.Protocol.MachineFor(machine))
	}
	if a.checker == nil {
		return nil, errors.New("the start of the run is missing")
	}
	a.checker.Add(f.ClientEvents...)
	a.checker.CheckPending()
	return frame.ResponsesChecked(a.checker.Verdict), nil
}
