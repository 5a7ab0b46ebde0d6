package frame

import (
	"parley/consensus"
	"parley/consensus/scenario"
)

// Allows reports whether a member with these rights may do an action. own has the nodes that the member runs. The relay
// enforces the result, and the page offers only the allowed actions.
func (r Rights) Allows(a *scenario.Action, own consensus.NodeSet) bool {
	if r == MayAct {
		return true
	}
	switch a.Kind {
	case scenario.Crash, scenario.Restart, scenario.Timeout, scenario.SetClock:
		return r >= MayNode && own.Has(a.Node)
	case scenario.Cut, scenario.Heal, scenario.Turn: // only for an own node or its links, not for the whole cluster
		return r >= MayNode && (own.Has(a.Node) || own.Has(a.Peer))
	case scenario.Pause, scenario.Wake:
		return r >= MayAsk && a.Node.IsClient() || r >= MayNode && own.Has(a.Node)
	case scenario.Request:
		return r >= MayAsk
	}
	return false
}
