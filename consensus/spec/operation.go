package spec

import (
	"slices"

	"parley/consensus"
)

// OperationInfo describes a kind of operation.
type OperationInfo struct {
	Name        string // "add-learner": in scripts
	Label       string // "Add as a learner": in the menu of a node
	Source      string // the paper or system that describes the operation
	Description string
	// AppliesTo lists the kinds of nodes that the operation can name. It is empty if the operation names no node.
	AppliesTo []consensus.MemberKind
	// ChangesMembers is set if the operation changes the configuration. NewKind is then the node's kind afterwards.
	ChangesMembers bool
	NewKind        consensus.MemberKind
	// MakesLeader is set if the named node becomes the leader.
	MakesLeader bool
	// RunsOnNode is set if the named node executes the operation. Otherwise the leader does.
	RunsOnNode bool
	// Unsafe is set if the algorithm guarantees nothing after the operation.
	Unsafe bool
}

// ChangesMembers reports whether an operator can change the configuration.
func (p *Protocol) ChangesMembers() bool {
	return slices.ContainsFunc(p.Operations, func(o OperationInfo) bool { return o.ChangesMembers })
}
