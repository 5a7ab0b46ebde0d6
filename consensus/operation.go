package consensus

// Operation is an operator's request to a cluster, for example to add a member.
type Operation struct {
	Kind uint8  // index into spec.Protocol.Operations
	Node NodeID // the node to which it applies, or None
}

// Operable is an Engine that takes InputOperations.
type Operable interface {
	Engine
	// LeaderTerm returns the node's term if it is the leader, and 0 otherwise.
	LeaderTerm() Term
	// CheckOperations returns an error if the node would refuse the operations now. It changes nothing.
	CheckOperations([]Operation) error
}
