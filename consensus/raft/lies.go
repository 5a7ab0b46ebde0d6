package raft

import (
	"bytes"

	"parley/consensus"
	"parley/consensus/spec"
)

// invertReply turns a grant into a refusal, and the reverse. It returns false for other messages. A forged success
// claims that the logs match up to the request's prevIndex, so the leader counts the server for those entries.
func invertReply(m consensus.Message) (consensus.Message, bool) {
	switch m.Kind {
	case KindRequestVoteReply:
		body, ok := decodeVoteReply(m.Data)
		if !ok {
			return m, false
		}
		m.Data = voteReply{!body.granted}.append(nil)
	case KindAppendEntriesReply:
		body, ok := decodeAppendReply(m.Data)
		if !ok {
			return m, false
		}
		lie := appendReply{success: !body.success, prevIndex: body.prevIndex, match: body.prevIndex}
		if body.success {
			lie = appendReply{prevIndex: max(body.prevIndex, 1), conflictIndex: max(body.prevIndex, 1)}
		}
		m.Data = lie.append(nil)
	default:
		return m, false
	}
	m.Flags ^= consensus.FlagYes | consensus.FlagNo
	return m, true
}

var lieTable = []spec.LieInfo{
	{Lie: spec.TwoFaced, Title: "Equivocate", Description: "As the leader, it sends conflicting commands: some nodes get the value “red” instead of the real one."},
	{Lie: spec.VoteTwice, Title: "Vote twice", Description: "It grants its vote to every candidate, even after it has already voted."},
	{Lie: spec.VoteAll, Title: "Say yes to everything", Description: "It grants every vote, and acknowledges entries that it has rejected."},
	spec.SilentInfo,
	{Lie: spec.ClaimTerm, Title: "Claim a later term", Description: "As the leader, it claims a later term for its entries, so they overwrite the real leader's."},
	{Lie: spec.Bluff, Title: "Claim a longer log", Description: "As a candidate, it claims the most up-to-date log possible, so it can win without the committed entries."},
	spec.InventInfo,
}

// claimedTermJump is the number of terms that the lie ClaimTerm adds.
const claimedTermJump = 10

// applyLie returns the messages that a Byzantine node sends instead of m, or nil if the lie does not change m.
func applyLie(kind spec.Lie, m consensus.Message) []consensus.Message {
	honestData := m.Data
	refuses := m.Flags&consensus.FlagNo != 0
	hasEntries := m.Kind == KindAppendEntries && m.Flags&consensus.FlagPayload != 0
	refusesVote := refuses && m.Kind == KindRequestVoteReply
	switch {
	case kind == spec.TwoFaced && hasEntries:
		m.Data = rewriteEntries(&m, func(e *consensus.Entry) {
			if e.Client.IsClient() {
				e.Command = spec.Forge(e.Command)
			}
		})
	case kind == spec.VoteTwice && refusesVote, kind == spec.VoteAll && refuses:
		m, _ = invertReply(m)
	case kind == spec.ClaimTerm && hasEntries:
		m.Term = min(m.Term+claimedTermJump, TermMax)
		m.Data = rewriteEntries(&m, func(e *consensus.Entry) { e.Term = m.Term })
	case kind == spec.Bluff && m.Kind == KindRequestVote:
		m.Data = voteRequest{lastIndex: LogMax, lastTerm: m.Term}.append(nil)
	}
	if bytes.Equal(m.Data, honestData) {
		return nil
	}
	return []consensus.Message{m}
}

// rewriteEntries returns the body of an AppendEntries after a change to each of its entries.
func rewriteEntries(m *consensus.Message, change func(*consensus.Entry)) []byte {
	body, ok := decodeAppendRequest(m.Data, m.Term)
	if !ok {
		return m.Data
	}
	data := body.encodeHead(nil)
	for rest := body.entries; len(rest) > 0; {
		var e consensus.Entry
		rest = decodeEntry(rest, &e)
		change(&e)
		data = encodeEntry(data, &e)
	}
	return data
}
