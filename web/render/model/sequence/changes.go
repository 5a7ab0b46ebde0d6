package sequence

import (
	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
)

// Change says how an event changes the conditions of a run.
type Change uint8

// The changes.
const (
	NoChange Change = iota
	Benign          // a repair, a setting, or an operator's request
	Fault
)

// ChangeAt classifies event i. It alone decides which actions the flow shows, folded or not, and which of them are red.
func ChangeAt(run *view.Run, i int) Change {
	switch e := run.Event(i); e.Kind {
	case trace.Crash, trace.Signal, trace.Pause, trace.Wipe, trace.Cut, trace.Lie:
		return Fault
	case trace.Wake, trace.Heal, trace.Operate:
		return Benign
	case trace.Partition:
		return faultIf(e.NodeSet().Len() > 0)
	case trace.Byzantine:
		return faultIf(e.Lie() != consensus.Honest)
	case trace.Clock:
		return faultIf(e.ClockOffset() != 0 || e.DriftPPM() != 0)
	case trace.Parameter:
		return faultIf(isWorseThanSetup(run, e))
	case trace.Boot, trace.Option, trace.Switch:
		if isSetup := e.T == 0 && e.ID == 0; !isSetup {
			return faultIf(e.Kind == trace.Switch && e.IsOff())
		}
	case trace.Loss:
		if e.Cause() == trace.CauseDropped {
			return Fault
		}
	case trace.Removed:
		// A running node crashes first, and that event stands for both.
		if previous := run.Event(max(0, i-1)); previous.Kind != trace.Crash || previous.ID != e.ID {
			return Fault
		}
	}
	return NoChange
}

func faultIf(isFault bool) Change {
	if isFault {
		return Fault
	}
	return Benign
}

// isWorseThanSetup reports whether a Parameter event makes the network or a machine worse than the run's setup does.
func isWorseThanSetup(run *view.Run, e *trace.Event) bool {
	parameter := scenario.Parameter(e.Setting())
	if info := parameter.Info(); info == nil || info.Scope == scenario.PerRun { // these describe the clients
		return false
	}
	usual := run.Setup.Parameters[parameter]
	if parameter == scenario.Bandwidth { // 0 means unlimited
		return e.Value() != 0 && (usual == 0 || e.Value() < usual)
	}
	return e.Value() > usual
}

// kindOfChange returns the kind of step that shows a change while it is not folded.
func kindOfChange(e *trace.Event) Kind {
	if e.Node.IsNode() {
		switch e.Kind {
		case trace.Boot, trace.Crash, trace.Signal, trace.Pause, trace.Wake, trace.Wipe, trace.Removed:
			return Lifecycle
		case trace.Loss:
			return Loss
		}
	}
	return Condition
}
