package raft

import (
	"maps"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/spec"
)

// Each lie changes the messages that its description names, and no others.
func TestWhatEachLieChanges(t *testing.T) {
	entries := (&appendRequest{entryCount: 2}).encodeHead(nil)
	entries = encodeEntry(encodeEntry(entries, &consensus.Entry{Term: 1}), &logOf(1)[0])
	truths := map[string]consensus.Message{
		"request":   {Kind: KindRequestVote, Data: voteRequest{1, 1, false}.append(nil)},
		"vote":      {Kind: KindRequestVoteReply, Flags: replyFlags(true), Data: voteReply{true}.append(nil)},
		"no vote":   {Kind: KindRequestVoteReply, Flags: replyFlags(false), Data: voteReply{}.append(nil)},
		"entries":   {Kind: KindAppendEntries, Flags: consensus.FlagPayload, Data: entries},
		"heartbeat": {Kind: KindAppendEntries, Data: encodeRound((&appendRequest{}).encodeHead(nil), 1)},
		"success":   {Kind: KindAppendEntriesReply, Flags: replyFlags(true), Data: (&appendReply{success: true, prevIndex: 3, match: 4}).append(nil)},
		"rejection": {Kind: KindAppendEntriesReply, Flags: replyFlags(false), Data: (&appendReply{prevIndex: 3, conflictIndex: 1}).append(nil)},
		"piece":     {Kind: KindInstallSnapshot, Flags: consensus.FlagPayload, Data: (&installRequest{lastIncluded: position{1, 1}, totalSize: 1, data: []byte{0}}).append(nil)},
	}
	const granted, head = "term=2; voteGranted=true; ", "leaderId=N1; prevLogIndex=0; prevLogTerm=0; leaderCommit=0; entries[]=2; "
	for how, want := range map[spec.Lie]map[string]string{
		spec.TwoFaced:  {"entries": "term=2; " + head + "entries[0]=index 1, term 1: no-op; entries[1]=index 2, term 1: set k1 red (C1, request 101); "},
		spec.ClaimTerm: {"entries": "term=12; " + head + "entries[0]=index 1, term 12: no-op; entries[1]=index 2, term 12: set k1 t1 (C1, request 101); "},
		spec.VoteTwice: {"no vote": granted},
		spec.VoteAll:   {"no vote": granted, "rejection": "term=2; success=true; prevLogIndex=3; matchIndex=3; "},
		spec.Bluff:     {"request": "term=2; candidateId=N1; lastLogIndex=1048576; lastLogTerm=2; "},
	} {
		got := map[string]string{}
		for name, m := range truths {
			m.From, m.Term = 1, 2
			for _, told := range applyLie(how, m) {
				got[name] = fieldsText(Describe(told))
				if strings.Contains(got[name], "=true") && told.Flags != replyFlags(true) {
					t.Errorf("%v: the false yes instead of %q is not drawn as a yes", how, name)
				}
			}
		}
		if !maps.Equal(got, want) {
			t.Errorf("%v tells %q, want %q", how, got, want)
		}
	}
	no, _ := invertReply(truths["success"])
	if got := fieldsText(Describe(no)); got != "term=0; success=false; prevLogIndex=3; conflictTerm=0; conflictIndex=3; " || no.Flags != replyFlags(false) {
		t.Errorf("the contrary of a success is %q with the flags %b", got, no.Flags)
	}
}
