package paxos

import "parley/consensus"

// oppositeReply implements Algorithm.InvertReply. A promise or an acceptance becomes a nack with a ballot of the
// next round. A nack becomes an acceptance, or a promise that reports no accepted proposal.
func oppositeReply(m consensus.Message) (consensus.Message, bool) {
	body, ok := decode(m.Kind, m.Data)
	phase := phaseOne
	switch {
	case !ok:
		return m, false
	case m.Kind == KindNack && body.phase == phaseOne:
		m.Kind, m.Term, m.Data = KindPromise, body.refusedBallot, appendPromise(nil, body.slot, 0)
	case m.Kind == KindNack:
		m.Kind, m.Term, m.Data = KindAccepted, body.refusedBallot, appendAccepted(nil, body.slot)
	case m.Kind == KindAccepted:
		phase = phaseTwo
		fallthrough
	case m.Kind == KindPromise:
		next := nextBallot(m.Term, Owner(m.Term), uniqueBallot)
		if next == 0 {
			return m, false
		}
		m.Kind, m.Data, m.Term = KindNack, appendNack(nil, body.slot, m.Term, phase), next
	default:
		return m, false
	}
	m.Flags = m.Flags&^consensus.FlagPayload ^ (consensus.FlagYes | consensus.FlagNo) // no payload; yes and no swap
	return m, true
}

var lieTable = []consensus.LieInfo{
	{Lie: consensus.TwoFaced, Title: "Tell some nodes “red”", Description: "While it leads, it sends some nodes other commands than the rest: their last word is “red”."},
	{Lie: consensus.VoteTwice, Title: "Vote twice", Description: "It says that it has accepted a proposal, although it has promised a higher ballot."},
	{Lie: consensus.VoteAll, Title: "Say yes to everybody", Description: "It promises and accepts every ballot, however old."},
	consensus.SilentInfo,
	{Lie: consensus.ClaimTerm, Title: "Claim a higher ballot", Description: "Its proposals claim a ballot for which nobody has given a promise."},
	{Lie: consensus.Bluff, Title: "Claim another value", Description: "Its promises report “red” instead of what it has accepted, and with the highest ballot."},
	{Lie: consensus.Forget, Title: "Forget what it has accepted", Description: "Its promises report nothing that it has accepted."},
	consensus.InventInfo,
}

// claimedExtraRounds is the number of rounds that the lie ClaimTerm adds.
const claimedExtraRounds = 10

// applyLie implements Algorithm.ApplyLie. It returns what a lying node sends instead of m, or nil if the lie does not change m.
func applyLie(kind consensus.Lie, m consensus.Message) []consensus.Message {
	body, ok := decode(m.Kind, m.Data)
	switch {
	case !ok:
		return nil
	case kind == consensus.TwoFaced && m.Kind == KindAccept && body.value.Client.IsClient():
		m.Data = appendAccept(nil, body.slot, body.commit, forgeEntry(body.value))
	case kind == consensus.TwoFaced && m.Kind == KindLearn && body.voteCount > 0:
		m.Data = appendForgedVotes(appendLearn(nil, body.commit), &m, body)
	case m.Kind == KindNack && (kind == consensus.VoteAll || kind == consensus.VoteTwice && body.phase == phaseTwo):
		m, _ = oppositeReply(m)
	case kind == consensus.ClaimTerm && m.Kind == KindAccept:
		for range claimedExtraRounds {
			m.Term = max(m.Term, nextBallot(m.Term, Owner(m.Term), uniqueBallot))
		}
	case kind == consensus.Bluff && m.Kind == KindPromise && body.voteCount > 0:
		m.Data = appendForgedVotes(appendPromise(nil, body.slot, body.commit), &m, body)
	case kind == consensus.Forget && m.Kind == KindPromise && body.voteCount > 0:
		m.Data, m.Flags = appendPromise(nil, body.slot, 0), m.Flags&^consensus.FlagPayload
	default:
		return nil
	}
	return []consensus.Message{m}
}

// forgeEntry returns an entry with another command. A no-op stays as it is.
func forgeEntry(e consensus.Entry) consensus.Entry {
	if e.Client.IsClient() {
		e.Command = consensus.Forge(e.Command)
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
