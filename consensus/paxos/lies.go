package paxos

import (
	"parley/consensus"
	"parley/consensus/spec"
)

// invertReply implements Algorithm.InvertReply. A promise or an acceptance becomes a nack with a ballot of the
// next round. A nack becomes an acceptance, or a promise that reports no accepted proposal.
func invertReply(m consensus.Message) (consensus.Message, bool) {
	body, ok := decode(m.Kind, m.Data)
	if !ok {
		return m, false
	}
	switch m.Kind {
	case KindNack:
		return positiveReplyFor(m, &body), true
	case KindPromise:
		return nackFor(m, body.slot, phaseOne)
	case KindAccepted:
		return nackFor(m, body.slot, phaseTwo)
	}
	return m, false
}

// positiveReplyFor turns a nack into a promise or an acceptance of the refused ballot.
func positiveReplyFor(m consensus.Message, body *messageBody) consensus.Message {
	if body.phase == phaseOne {
		m.Kind = KindPromise
		m.Data = appendPromise(nil, body.slot, noCommit)
	} else {
		m.Kind = KindAccepted
		m.Data = appendAccepted(nil, body.slot)
	}
	m.Term = body.refusedBallot
	m.Flags = invertFlags(m.Flags)
	return m
}

// nackFor turns a promise or an acceptance into a nack. It returns false if there is no higher ballot.
func nackFor(m consensus.Message, slot consensus.Index, phase byte) (consensus.Message, bool) {
	higherBallot := nextBallot(m.Term, ProposerOf(m.Term), uniqueBallot)
	if higherBallot == 0 {
		return m, false
	}

	m.Kind = KindNack
	m.Data = appendNack(nil, slot, m.Term, phase)
	m.Term = higherBallot
	m.Flags = invertFlags(m.Flags)
	return m, true
}

// invertFlags swaps FlagYes and FlagNo, and clears FlagPayload.
func invertFlags(flags consensus.MessageFlags) consensus.MessageFlags {
	return (flags &^ consensus.FlagPayload) ^ (consensus.FlagYes | consensus.FlagNo)
}

var lieTable = []spec.LieInfo{
	{
		Lie: spec.TwoFaced, Title: "Equivocate",
		Description: "As the leader, it sends conflicting commands: some nodes get the value “red” instead of the real one.",
	},
	{
		Lie: spec.VoteTwice, Title: "Vote twice",
		Description: "It claims to have accepted a proposal, although it has promised a higher ballot.",
	},
	{Lie: spec.VoteAll, Title: "Say yes to everything", Description: "It promises and accepts every ballot, however old."},
	spec.SilentInfo,
	{
		Lie: spec.ClaimTerm, Title: "Claim a higher ballot",
		Description: "Its proposals claim a ballot that nobody has promised.",
	},
	{
		Lie: spec.Bluff, Title: "Claim a different value",
		Description: "Its promises report “red” with the highest ballot, instead of what it really accepted.",
	},
	{
		Lie: spec.Forget, Title: "Hide what it has accepted",
		Description: "Its promises leave out everything that it has accepted.",
	},
	spec.InventInfo,
}

// claimedExtraRounds is the number of rounds that the lie ClaimTerm adds.
const claimedExtraRounds = 10

// applyLie implements Algorithm.ApplyLie. It returns what a lying node sends instead of m, or nil if the lie does not change m.
func applyLie(lie spec.Lie, m consensus.Message) []consensus.Message {
	body, ok := decode(m.Kind, m.Data)
	switch {
	case !ok:
		return nil
	case lie == spec.TwoFaced && m.Kind == KindAccept && body.value.Client.IsClient():
		m.Data = appendAccept(nil, body.slot, body.commit, forgeEntry(body.value))
	case lie == spec.TwoFaced && m.Kind == KindLearn && body.voteCount > 0:
		m.Data = appendForgedVotes(appendLearn(nil, body.commit), &m, body)
	case m.Kind == KindNack && (lie == spec.VoteAll || lie == spec.VoteTwice && body.phase == phaseTwo):
		m, _ = invertReply(m)
	case lie == spec.ClaimTerm && m.Kind == KindAccept:
		for range claimedExtraRounds {
			m.Term = max(m.Term, nextBallot(m.Term, ProposerOf(m.Term), uniqueBallot))
		}
	case lie == spec.Bluff && m.Kind == KindPromise && body.voteCount > 0:
		m.Data = appendForgedVotes(appendPromise(nil, body.slot, body.commit), &m, body)
	case lie == spec.Forget && m.Kind == KindPromise && body.voteCount > 0:
		m.Data = appendPromise(nil, body.slot, noCommit)
		m.Flags &^= consensus.FlagPayload
	default:
		return nil
	}
	return []consensus.Message{m}
}

// forgeEntry returns an entry with another command. A no-op stays as it is.
func forgeEntry(e consensus.Entry) consensus.Entry {
	if e.Client.IsClient() {
		e.Command = spec.Forge(e.Command)
	}
	return e
}

// appendForgedVotes appends the votes of body to b and writes their number. Each vote gets a forged command, and at
// least the ballot of m.
func appendForgedVotes(b []byte, m *consensus.Message, body messageBody) []byte {
	for range body.voteCount {
		v := body.nextVote()
		v.entry = forgeEntry(v.entry)
		v.entry.Term = max(v.entry.Term, m.Term)
		b = appendVote(b, v)
	}
	return setVoteCount(b, m.Kind, body.voteCount)
}
