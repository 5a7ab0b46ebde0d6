package frame

import (
	"parley/consensus"
	"parley/consensus/sim/scenario"
)

// IsLessonRunning reports whether the run belongs to a lesson that has steps left.
func (f Room) IsLessonRunning() bool { return f.Lesson != "" && !f.LessonEnded }

// GuestRights returns what members other than owners may do now. During a lesson, an action could change the correct answers.
func (f Room) GuestRights() Rights {
	if f.IsLessonRunning() {
		return MayWatch
	}
	return f.Rights
}

// Allows reports whether a member with these rights may do an action. ownNodes are the nodes that the member runs.
// heldFor is the receiver of the message numbered a.Message if manual delivery holds it, and None otherwise.
// The relay enforces the result, and the page offers only the allowed actions.
func (r Rights) Allows(a *scenario.Action, ownNodes consensus.NodeSet, heldFor consensus.NodeID) bool {
	if a.Kind == scenario.Manual || a.Kind == scenario.Automatic { // like pausing the room, this is for owners
		return false
	}
	if r == MayAct {
		return true
	}
	controlsNode := r >= MayControlNode && ownNodes.Has(a.Node)
	switch a.Kind {
	case scenario.Crash, scenario.Stop, scenario.Kill, scenario.Restart, scenario.Timeout, scenario.SetClock:
		return controlsNode
	case scenario.Cut, scenario.Heal, scenario.SetParameter: // only for the member's node or its links, not for the whole cluster
		return controlsNode || r >= MayControlNode && ownNodes.Has(a.Peer)
	case scenario.Pause, scenario.Wake:
		return r >= MayRequest && a.Node.IsClient() || controlsNode
	case scenario.Deliver, scenario.Drop, scenario.Copy:
		return r >= MayControlNode && ownNodes.Has(heldFor)
	case scenario.Request, scenario.Retry:
		return r >= MayRequest
	}
	return false
}
