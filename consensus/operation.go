package consensus

// Operation is something that an operator asks of a cluster, such as to add a member.
type Operation struct {
	Kind uint8  // index into Protocol.Operations
	Node NodeID // the node to which it applies, or None
}

// OperationInfo describes a kind of operation.
type OperationInfo struct {
	Name        string // "add-learner": in scripts
	Label       string // "Add as a learner": in the menu of a node
	Source      string
	Description string
	// For lists the kinds of members to which the operation applies. It is empty if the operation names no node.
	For []MemberKind
	// Changes says that the operation changes the configuration. Makes is then the node's new kind of membership.
	Changes bool
	Makes   MemberKind
	// Leads says that the operation makes its node the leader.
	Leads bool
	// Local says that the named node carries the operation out. Otherwise the leader does.
	Local bool
	// Unsafe says that the algorithm promises nothing after the operation.
	Unsafe bool
}

// Operable is an Engine that takes InputOperations.
type Operable interface {
	Engine
	// LeaderTerm returns the term that the node leads, or 0.
	LeaderTerm() Term
	// CheckOperations returns an error if the node would refuse the operations now. It changes nothing.
	CheckOperations([]Operation) error
}
