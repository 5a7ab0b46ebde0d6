package scenariotest

import (
	"parley/consensus"
	"parley/consensus/sim/scenario"
)

// LetSettle stops the load and manual delivery at the end of a script, and lets it go on until a later time.
func LetSettle(s *scenario.Script, until consensus.Time) {
	hasLoad, isManual := s.Setup.Parameters[scenario.Pace] > 0, false
	for _, a := range s.Actions {
		switch {
		case a.Kind == scenario.SetParameter && a.Parameter == scenario.Pace:
			hasLoad = a.Value > 0
		case a.Kind == scenario.Manual || a.Kind == scenario.Automatic:
			isManual = a.Kind == scenario.Manual
		}
	}

	end := s.End()
	if hasLoad {
		s.Actions = append(s.Actions, scenario.Action{At: end, Kind: scenario.SetParameter, Parameter: scenario.Pace})
	}
	if isManual {
		s.Actions = append(s.Actions, scenario.Action{At: end, Kind: scenario.Automatic})
	}
	s.Duration = until
}
