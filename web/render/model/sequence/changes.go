package sequence

import (
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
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
		return faultIf(e.NodeSet().Len() > 0) // an empty group cuts nobody off
	case trace.Byzantine:
		return faultIf(e.Lie() != spec.Honest)
	case trace.Clock:
		return faultIf(e.ClockOffset() != 0 || e.DriftPPM() != 0)
	case trace.Parameter:
		return faultIf(isWorseThanSetup(run, e))
	case trace.Boot, trace.Option, trace.Switch:
		if isSetup := e.T == 0 && e.ID == 0; !isSetup {
			return faultIf(e.Kind == trace.Switch && e.IsOff()) // a rule is turned off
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

// RepairsOf returns those of some later steps that end a step's fault, or a part of it.
func (d *Diagram) RepairsOf(step int, later []int) (repairs []int) {
	s := &d.Steps[step]
	if s.Change != Fault {
		return nil
	}
	for i, end := s.Event, d.BandEnd(s); i < end; i++ {
		fault := d.run.Event(i)
		for _, k := range later {
			if d.hasRepair(&d.Steps[k], fault) {
				repairs = append(repairs, k)
				if fault.Kind != trace.Parameter && fault.Kind != trace.Byzantine { // These can end link by link.
					break
				}
			}
		}
	}
	return repairs
}

func (d *Diagram) hasRepair(s *Step, fault *trace.Event) bool {
	if s.Change != Benign {
		return false
	}
	for i, end := s.Event, d.BandEnd(s); i < end; i++ {
		if undoes(d.run.Event(i), fault) {
			return true
		}
	}
	return false
}

// undoes reports whether a benign event is the opposite of a fault.
func undoes(e, fault *trace.Event) bool {
	isSameKind := e.Kind == fault.Kind
	isSameNode := e.Node == fault.Node
	switch fault.Kind {
	case trace.Crash, trace.Signal, trace.Wipe:
		return e.Kind == trace.Boot && isSameNode
	case trace.Pause:
		return (e.Kind == trace.Wake || e.Kind == trace.Boot) && isSameNode
	case trace.Cut:
		return e.Kind == trace.Heal && isSameNode && e.Peer == fault.Peer
	case trace.Switch:
		return isSameKind && e.RuleNumber() == fault.RuleNumber()
	case trace.Parameter: // on any node, because nodes share their links
		return isSameKind && e.Setting() == fault.Setting()
	}
	return isSameKind && isSameNode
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
