package raft

import (
	"errors"
	"slices"

	"parley/consensus"
	"parley/consensus/spec"
	"parley/internal/phrase"
)

// The operations, as positions in Protocol.Operations. Those up to opAddVoter add a member. Those up to opRemove
// change members, and can be combined. Add new ones at the end, because traces contain these numbers.
const (
	opAddLearner uint8 = iota
	opAddVoter
	opPromote
	opDemote
	opRemove
	opLeaveJoint
	opTransfer
	opSnapshot
	opForce
)

// kinds keeps the rows of operationTable short.
type kinds = []consensus.MemberKind

var operationTable = [...]spec.OperationInfo{
	opAddLearner: {
		Name: "add-learner", Label: "Add as a learner", Source: thesis + "section 4.2.1", AppliesTo: kinds{consensus.NonMember},
		ChangesMembers: true, NewKind: consensus.Learner,
		Description: "The node receives the log but does not vote yet. This is the safe way to add a node.",
	},
	opAddVoter: {
		Name: "add-voter", Label: "Add as a voter", Source: thesis + "section 4.1", AppliesTo: kinds{consensus.NonMember},
		ChangesMembers: true, NewKind: consensus.Voter,
		Description: "The node counts toward every majority immediately, although its log is still empty.",
	},
	opPromote: {
		Name: "promote", Label: "Promote to voter", Source: thesis + "section 4.2.1", AppliesTo: kinds{consensus.Learner},
		ChangesMembers: true, NewKind: consensus.Voter,
		Description: "A learner that has caught up becomes a voter.",
	},
	opDemote: {
		Name: "demote", Label: "Demote to learner", Source: thesis + "section 4.1", AppliesTo: kinds{consensus.Voter},
		ChangesMembers: true, NewKind: consensus.Learner,
		Description: "The node keeps receiving the log, but no longer votes.",
	},
	opRemove: {
		Name: "remove", Label: "Remove from the cluster", Source: thesis + "section 4.1", AppliesTo: kinds{consensus.Learner, consensus.Voter},
		ChangesMembers: true, NewKind: consensus.NonMember,
		Description: "The node is no longer a member. It keeps running, and nobody tells it.",
	},
	opLeaveJoint: {
		Name: "leave-joint", Label: "Leave the joint configuration", Source: paper + "section 6",
		Description: "From now on, only the new voters decide.",
	},
	opTransfer: {
		Name: "transfer", Label: "Transfer leadership", Source: thesis + "section 3.10", AppliesTo: kinds{consensus.Voter}, MakesLeader: true,
		Description: "The leader brings its successor up to date and tells it to start an election immediately.",
	},
	opSnapshot: {
		Name: "snapshot", Label: "Take a snapshot", Source: paper + "section 7", AppliesTo: kinds{consensus.Learner, consensus.Voter}, RunsOnNode: true,
		Description: "The node replaces its applied entries with a snapshot of its state.",
	},
	opForce: {
		Name: "force-new-cluster", Label: "Force a new cluster", Source: "etcd: --force-new-cluster; hashicorp/raft: RecoverCluster",
		AppliesTo: kinds{consensus.Learner, consensus.Voter}, RunsOnNode: true, Unsafe: true,
		Description: "A last resort when a majority is permanently lost: this node becomes the only voter. Any committed entries it is missing are lost.",
	},
}

// LeaderTerm returns the term that the server leads, or 0.
func (r *Raft) LeaderTerm() consensus.Term {
	if r.role != Leader {
		return 0
	}
	return r.term
}

// handleOperations carries out an operator's request. The host has checked it, but the server may have changed since.
func (r *Raft) handleOperations(operations []consensus.Operation, out *consensus.Effects) {
	if r.CheckOperations(operations) != nil {
		r.fire(out, ruleConfig, configRefused, consensus.None)
		return
	}
	switch first := operations[0]; first.Kind {
	case opSnapshot:
		r.compact(out)
	case opForce:
		r.forceNewCluster(out)
	case opTransfer:
		r.beginTransfer(first.Node, out)
	case opLeaveJoint:
		r.leaveJoint(jointLeft, out)
	default:
		next, _ := r.membershipAfter(operations)
		r.beginChange(next, out)
	}
}

// CheckOperations returns why the server refuses the operations now, or nil.
func (r *Raft) CheckOperations(operations []consensus.Operation) error {
	mustBeAlone := func(o consensus.Operation) bool { return o.Kind > opRemove }
	if len(operations) == 0 || len(operations) > 1 && slices.ContainsFunc(operations, mustBeAlone) {
		return errors.New("only membership changes can be combined")
	}

	first, name := operations[0], r.id.String()
	isAtLimit := r.term >= TermMax || r.log.lastIndex() >= LogMax-1 // an operation can need a new term and two entries
	switch {
	case int(first.Kind) >= len(operationTable) || isAtLimit:
		return phrase.Errorf("{1} cannot do this", name)
	case first.Kind == opSnapshot && !r.canCompact():
		return phrase.Errorf("{1} has applied nothing since its last snapshot", name)
	case first.Kind == opSnapshot && r.hasTooLongResponses():
		return phrase.Errorf("the client sessions are too large for a snapshot of {1}", name)
	case operationTable[first.Kind].RunsOnNode:
		return nil
	case r.role != Leader:
		return phrase.Errorf("{1} is not the leader", name)
	case r.transferee != consensus.None:
		return phrase.Errorf("{1} is transferring leadership to {2}; wait until that finishes", name, r.transferee.String())
	case first.Kind == opTransfer:
		return r.checkTransfer(first.Node)
	}

	leavesJoint := first.Kind == opLeaveJoint
	if err := r.checkChange(leavesJoint); err != nil || leavesJoint {
		return err
	}
	_, err := r.membershipAfter(operations)
	return err
}

// checkTransfer returns why the leader cannot hand over to a server.
func (r *Raft) checkTransfer(to consensus.NodeID) error {
	switch c := r.config(); {
	case to == r.id:
		return phrase.Errorf("{1} is already the leader", to.String())
	case c.Kind(to) == consensus.Learner:
		return phrase.Errorf("{1} is a learner, and only a voter can lead; promote it first", to.String())
	case !c.Voters.Has(to):
		return phrase.Errorf("{1} is not a voter", to.String())
	}
	return nil
}

// checkChange returns why the leader cannot change the configuration now. Changes happen one at a time (thesis 4.1).
// A new leader first commits an entry of its term. Until then, an earlier leader's change can still win, and the two
// new configurations need not overlap. Ongaro found this in 2015, after the thesis.
func (r *Raft) checkChange(leavesJoint bool) error {
	switch c := r.config(); {
	case c.index > r.commit:
		return phrase.Errorf("the change at index {1} is not committed yet, and only one change can be in progress", int(c.index))
	case !r.hasCommittedInTerm() && !r.rulesOff.Has(ruleChangeAfterCommit):
		return phrase.Errorf("{1} has not committed an entry from its own term yet; try again in a moment", r.id.String())
	case c.IsJoint() && !leavesJoint:
		return errors.New("the cluster is in a joint configuration; leave it first")
	case !c.IsJoint() && leavesJoint:
		return errors.New("the cluster is not in a joint configuration")
	}
	return nil
}

// membershipAfter returns the configuration after some changes, or an error if they are not possible.
func (r *Raft) membershipAfter(operations []consensus.Operation) (consensus.Membership, error) {
	m := r.config().Membership
	var seen consensus.NodeSet
	for _, o := range operations {
		if seen.Has(o.Node) || !o.Node.IsNode() {
			return m, errors.New("a change can name each node only once")
		}
		if err := r.checkMember(o); err != nil {
			return m, err
		}
		seen.Add(o.Node)
		m.Voters.Remove(o.Node)
		m.Learners.Remove(o.Node)
		switch o.Kind {
		case opAddLearner, opDemote:
			m.Learners.Add(o.Node)
		case opAddVoter, opPromote:
			m.Voters.Add(o.Node)
		}
	}
	if m.Voters.Len() == 0 {
		return m, errors.New("a cluster needs at least one voter")
	}
	return m, nil
}

// checkMember returns an error if an operation does not apply to its server.
func (r *Raft) checkMember(o consensus.Operation) error {
	c, name := r.config(), o.Node.String()
	addsMember := o.Kind <= opAddVoter
	switch kind := c.Kind(o.Node); {
	case kind == consensus.NonMember && !addsMember:
		return phrase.Errorf("{1} is not a member", name)
	case kind != consensus.NonMember && addsMember:
		return phrase.Errorf("{1} is already a member", name)
	case o.Kind == opPromote && kind != consensus.Learner:
		return phrase.Errorf("{1} is already a voter", name)
	case o.Kind == opDemote && kind != consensus.Voter:
		return phrase.Errorf("{1} is not a voter", name)
	case o.Kind == opPromote && !r.isLearnerCaughtUp(o.Node):
		return phrase.Errorf("{1} has not caught up yet: it has {2} of {3} committed entries",
			name, int(r.progress[o.Node].match), int(r.commit))
	}
	return nil
}

// isLearnerCaughtUp reports whether a learner has nine tenths of the committed entries, as etcd demands.
func (r *Raft) isLearnerCaughtUp(id consensus.NodeID) bool {
	return 10*r.progress[id].match >= 9*r.commit
}
