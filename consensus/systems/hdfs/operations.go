package hdfs

import (
	"errors"

	"parley/consensus"
	"parley/consensus/spec"
	"parley/internal/phrase"
)

// The operations, as positions in Protocol.Operations.
const (
	opActivate = iota
	opRoll
)

var operationTable = [...]spec.OperationInfo{
	opActivate: {
		Name: "activate", Label: "Make active", Source: "hdfs haadmin -transitionToActive",
		AppliesTo: []consensus.MemberKind{consensus.Voter}, MakesLeader: true, RunsOnNode: true,
		Description: "Makes a standby take over, without telling the other NameNode. Automatic failover must be off.",
	},
	opRoll: {
		Name: "roll", Label: "Roll the edit log", Source: "hdfs dfsadmin -rollEdits",
		Description: "Finalizes the current segment and starts a new one, which skipped JournalNodes can join.",
	},
}

// LeaderTerm implements consensus.Operable.
func (n *node) LeaderTerm() consensus.Term { return 0 }

// CheckOperations implements consensus.Operable.
func (n *node) CheckOperations([]consensus.Operation) error {
	return phrase.Errorf("{1} is not a NameNode; choose N2 or N3", n.id.String())
}

// LeaderTerm implements consensus.Operable.
func (n *nameNode) LeaderTerm() consensus.Term {
	if n.role != Active {
		return 0
	}
	return n.epoch
}

// CheckOperations implements consensus.Operable.
func (n *nameNode) CheckOperations(operations []consensus.Operation) error {
	if len(operations) != 1 {
		return errors.New("a NameNode takes one operation at a time")
	}
	switch activates := operations[0].Kind == opActivate; {
	case activates && n.opt.automaticFailover:
		return errors.New("ZooKeeper chooses the active NameNode; switch dfs.ha.automatic-failover.enabled off first")
	case activates && n.role != Standby:
		return phrase.Errorf("{1} is not a standby", n.id.String())
	case !activates && n.role != Active:
		return phrase.Errorf("{1} is not active", n.id.String())
	}
	return nil
}

func (n *nameNode) operate(operations []consensus.Operation, out *consensus.Effects) {
	switch {
	case n.CheckOperations(operations) != nil: // Its role has changed while the request was waiting.
	case operations[0].Kind == opActivate:
		n.takeOver(out)
	default:
		n.shouldRoll = true
	}
}
