package scenario

import "parley/consensus"

// PartialFault is one of the three faults of partial connectivity in Ng, Haridi and Carbone, "Omni-Paxos: Breaking
// the Barriers of Partial Connectivity", EuroSys 2023. In each of them one node, the hub, still reaches a quorum.
type PartialFault uint8

// The kinds of partial connectivity.
const (
	QuorumLoss          PartialFault = iota // all other nodes reach only the hub
	ConstrainedElection                     // like QuorumLoss, but the leader is cut off, and the hub's log is behind the others
	Chained                                 // the leader and one other node do not reach each other
)

// PartialFaultNames has the name of each fault in scripts, indexed by PartialFault.
var PartialFaultNames = [...]string{"quorum-loss", "constrained-election", "chained"}

// Cuts returns the actions that cause the fault. It needs at least three nodes. The hub is the next node after the
// leader. In a constrained election, the link between the hub and the leader is cut at time at, and the other links
// are cut lag later. A client must write in between, so that the hub's log falls behind.
func (f PartialFault) Cuts(
	nodes consensus.NodeSet, leader consensus.NodeID, at consensus.Time, lag consensus.Duration,
) (actions []Action) {
	cutBothWays := func(a, b consensus.NodeID) {
		actions = append(actions, Action{At: at, Kind: Cut, Node: a, Peer: b}, Action{At: at, Kind: Cut, Node: b, Peer: a})
	}
	// The order begins after the leader and wraps around, so the leader is last.
	upToLeader := consensus.FirstNodes(int(leader))
	order := append(nodes.Minus(upToLeader).Members(), nodes.Intersect(upToLeader).Members()...)
	hub, others := order[0], order[1:]
	switch f {
	case Chained:
		cutBothWays(leader, others[0])
		return actions
	case ConstrainedElection:
		cutBothWays(leader, hub)
		at += lag
	}
	for i, a := range others {
		for _, b := range others[:i] {
			cutBothWays(a, b)
		}
	}
	return actions
}
