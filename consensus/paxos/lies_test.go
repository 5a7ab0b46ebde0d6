package paxos

import (
	"maps"
	"testing"

	"parley/consensus"
	"parley/consensus/spec"
)

// Each lie changes the messages that its description names, and no others.
func TestWhatEachLieChanges(t *testing.T) {
	const promiseWithVotes, acceptX, acceptNoop, accepted, nack, learnX, acceptFence = 2, 3, 4, 5, 7, 9, 15 // places in someMessages
	truths := append(someMessages(), nackMsg(2, 3, b(2, 1), 7, b(1, 3), 1))
	for how, want := range map[spec.Lie]map[int]string{
		spec.TwoFaced: {
			acceptX: "ballot=2.N1; slot=7; value=red (C1, request 1); chosen up to=6",
			learnX:  "ballot=2.N1; all chosen up to=9; chosen=1; slot 3=red (C1, request 1), ballot 2.N1",
		},
		spec.ClaimTerm: {
			acceptX:     "ballot=12.N1; slot=7; value=x (C1, request 1); chosen up to=6",
			acceptNoop:  "ballot=12.N1; slot=1048576; value=no-op; chosen up to=0",
			acceptFence: "ballot=12.N2; slot=7; value=no-op; chosen up to=6; fence=slot 7, ballot 1.N2",
		},
		spec.VoteTwice: {nack: "ballot=1.N3; slot=7"},
		spec.VoteAll:   {nack: "ballot=1.N3; slot=7", len(truths) - 1: "ballot=1.N3; from slot=7; accepted=none"},
		spec.Bluff:     {promiseWithVotes: "ballot=2.N1; from slot=3; chosen up to=2; accepted=2; slot 3=red (C1, request 1), ballot 2.N1, chosen; slot 9=no-op, ballot 2.N100"},
		spec.Forget:    {promiseWithVotes: "ballot=2.N1; from slot=3; accepted=none"},
	} {
		got := map[int]string{}
		for i, m := range truths {
			for _, told := range applyLie(how, m) {
				got[i] = fieldsText(DescribeMulti(told))
			}
		}
		if !maps.Equal(got, want) {
			t.Errorf("%v tells %v, want %v", how, got, want)
		}
	}
	for i, want := range map[int]string{promiseWithVotes: "slot=3; rejected ballot=2.N1; in phase=1", accepted: "slot=7; rejected ballot=2.N1; in phase=2"} {
		truths[i].Flags = consensus.FlagYes | consensus.FlagPayload
		no, _ := invertReply(truths[i])
		if got := fieldsText(DescribeMulti(no)); got != "ballot=3.N1; "+want || no.Flags != consensus.FlagNo {
			t.Errorf("the contrary is %q with the flags %b, want %q", got, no.Flags, want)
		}
	}
}
