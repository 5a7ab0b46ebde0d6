package raft

import (
	"testing"

	"parley/consensus"
	"parley/internal/phrase"
)

// outcomeOf returns why a server refuses an operation. If it does not, it returns the configuration after the operation.
func outcomeOf(r *Raft, kind uint8, about consensus.NodeID) string {
	operations := []consensus.Operation{{Kind: kind, Node: about}}
	if err := r.CheckOperations(operations); err != nil {
		return phrase.English(err.Error())
	}
	r = r.Clone().(*Raft)
	r.Step(&consensus.Input{Kind: consensus.InputOperations, Operations: operations}, new(consensus.Effects))
	return r.config().Membership.String()
}

func TestEachOperationOnEachKindOfMember(t *testing.T) {
	c := led(t, 2, nil)
	c.join(opAddLearner)
	c.join(opAddVoter)
	c.settle(1)
	const voter, learner, stranger = 2, 3, 6
	const unchanged = "voters: N1, N2, N4; learners: N3"
	for _, test := range []struct {
		at    consensus.NodeID
		kind  uint8
		about consensus.NodeID
		want  string
	}{
		{1, opAddLearner, stranger, "voters: N1, N2, N4; learners: N3, N6"},
		{1, opAddVoter, stranger, "voters: N1, N2, N4, N6; learners: N3"},
		{1, opAddLearner, voter, "N2 is already a member"},
		{1, opAddVoter, learner, "N3 is already a member"},
		{1, opAddVoter, consensus.Client(1), "a change can name each node only once"},
		{1, opPromote, learner, "voters: N1, N2, N3, N4"},
		{1, opPromote, stranger, "N6 is not a member"},
		{1, opDemote, voter, "voters: N1, N4; learners: N2, N3"},
		{1, opDemote, learner, "N3 is not a voter"},
		{1, opRemove, learner, "voters: N1, N2, N4"},
		{1, opRemove, 4, "voters: N1, N2; learners: N3"},
		{1, opRemove, stranger, "N6 is not a member"},
		{1, opTransfer, stranger, "N6 is not a voter"},
		{1, uint8(len(operationTable)), voter, "N1 cannot do this"},
		{learner, opSnapshot, learner, unchanged},
		{learner, opForce, learner, "voters: N3"},
	} {
		if got := outcomeOf(c.raft(test.at), test.kind, test.about); got != test.want {
			t.Errorf("operation %d about %v: %q, want %q", test.kind, test.about, got, test.want)
		}
	}
	if c.raft(1).CheckOperations(nil) == nil {
		t.Error("a request without operations is accepted")
	}
	c.operate(voter, opRemove, learner)
	c.wantSaid(voter, "N2 drops the operator's request")
	c.wantMembers(voter, unchanged)
	c.message(consensus.Message{From: 1, To: voter, Kind: KindTimeoutNow, Term: TermMax})
	if got := outcomeOf(c.raft(voter), opForce, voter); got != "N2 cannot do this" {
		t.Errorf("in the last term: %q", got)
	}
}

func TestALearnerIsPromotedWithNineTenthsOfTheCommittedEntries(t *testing.T) {
	c := led(t, 1, nil)
	c.join(opAddLearner)
	c.write(7)
	c.crash(2)
	for _, want := range []string{"voters: N1, N2", "N2 has not caught up yet: it has 9 of 11 committed entries"} {
		c.write(1)
		if got := outcomeOf(c.raft(1), opPromote, 2); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func TestOnlyAChangeOfVotersNeedsAJointConfiguration(t *testing.T) {
	c := led(t, 2, values{optJoint: 1, optAutoLeave: 0})
	c.join(opAddLearner)
	c.wantMembers(3, "voters: N1, N2; learners: N3")
	c.operate(1, opPromote, 3)
	c.flush()
	c.wantMembers(3, "voters: N1, N2, N3; outgoing: N1, N2")

	// A new leader knows that the joint configuration is committed. It still commits an entry of its own term first.
	c.settle(1)
	c.crash(1)
	c.change(values{optAutoLeave: 1})
	c.start(1)
	c.timeout(2)
	c.exchange(2, 1)
	c.wantRole(2, Leader, 2)
	c.wantMembers(2, "voters: N1, N2, N3; outgoing: N1, N2")
	c.flush()
	c.wantMembers(3, "voters: N1, N2, N3")
	c.restart(3)
	c.wantMembers(3, "voters: N1, N2, N3")
}

func TestAConfigurationGoesWithItsEntry(t *testing.T) {
	c := led(t, 5, nil)
	c.operate(1, opRemove, 5)
	c.drop(nil)
	c.restart(1)
	c.wantMembers(1, "voters: N1, N2, N3, N4")
	before := c.raft(1).Clone().(*Raft)
	c.elect(2)
	c.wantMembers(1, "voters: N1, N2, N3, N4, N5")
	c.operate(2, opRemove, 3)
	c.flush()
	c.wantMembers(1, "voters: N1, N2, N4, N5")
	if got := before.config().Voters; got != consensus.SetOf(1, 2, 3, 4) {
		t.Errorf("an earlier clone now has the voters %v", got)
	}
}

// A node can come back with an empty disk, so the leader must not remember what it once confirmed.
func TestALeaderForgetsTheProgressOfARemovedServer(t *testing.T) {
	c := led(t, 3, nil)
	c.write(2)
	c.heartbeat(1)
	c.operate(1, opRemove, 3)
	c.exchange(1, 3)
	c.wantSaid(1, "N1 ignores a reply from N3, which is no longer a member.")
	c.flush()
	c.nodes[2] = &node{id: 3}
	c.start(3)
	c.operate(1, opAddVoter, 3)
	c.settle(1)
	c.wantSameMachine(3)
}

func TestALearnerThatNeverVotedStartsNoElection(t *testing.T) {
	c := led(t, 1, nil)
	c.operate(1, opAddLearner, c.addNode())
	c.flush()
	c.restart(2) // it no longer knows that the change is committed
	c.timeout(2)
	c.wantRole(2, Follower, 1)
	c.settle(1)
	c.timeout(2)
	c.request(2, 1, 1, "get x")
	c.wantSaid(2, "it is not the leader and does not know who is")
	c.timeout(c.addNode())
	c.wantRole(3, Follower, 0)
}

func TestWithoutItsRuleANewLeaderChangesMembersAtOnce(t *testing.T) {
	c := led(t, 3, nil, "raft.noop-at-start", "raft.change-after-commit")
	c.operate(1, opRemove, 3)
	c.wantSaid(1, "N1 changes the configuration before committing an entry from term 1")
}

func TestALeaderThatForcesANewClusterBeginsANewTerm(t *testing.T) {
	c := led(t, 3, nil)
	c.request(1, 1, 1, "set x 1")
	c.operate(1, opForce, 1)
	c.wantRole(1, Leader, 2)
	c.request(1, 2, 1, "get x")
	c.wantReplies("C1 #1 not leader", "C2 #1 done 1")
	if vote := c.raft(1).vote; vote != 1 {
		t.Errorf("it has voted for %v", vote)
	}
}
