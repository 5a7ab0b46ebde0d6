package paxos

import "parley/consensus"

// contrary returns the opposite of a reply; see consensus.Algorithm. A promise or an acceptance becomes a nack with the
// next round. A nack becomes an acceptance, or a promise that reports no accepted proposal.
func contrary(m consensus.Message) (consensus.Message, bool) {
	body, ok := decode(m.Kind, m.Data)
	phase := phaseOne
	switch {
	case !ok:
		return m, false
	case m.Kind == KindNack && body.phase == phaseOne:
		m.Kind, m.Term, m.Data = KindPromise, body.refused, appendPromise(nil, body.slot, 0)
	case m.Kind == KindNack:
		m.Kind, m.Term, m.Data = KindAccepted, body.refused, appendAccepted(nil, body.slot)
	case m.Kind == KindAccepted:
		phase = phaseTwo
		fallthrough
	case m.Kind == KindPromise:
		next := nextBallot(m.Term, Owner(m.Term), true)
		if next == 0 {
			return m, false
		}
		m.Kind, m.Data, m.Term = KindNack, appendNack(nil, body.slot, m.Term, phase), next
	default:
		return m, false
	}
	m.Flags = m.Flags&^consensus.FlagPayload ^ (consensus.FlagYes | consensus.FlagNo)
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

// roundsClaimed is the number of rounds that the lie ClaimTerm adds.
const roundsClaimed = 10

// lie returns what a liar sends instead of a message; see consensus.Algorithm.
func lie(how consensus.Lie, m consensus.Message) []consensus.Message {
	body, ok := decode(m.Kind, m.Data)
	switch {
	case !ok:
		return nil
	case how == consensus.TwoFaced && m.Kind == KindAccept && body.value.Client.IsClient():
		m.Data = appendAccept(nil, body.slot, body.commit, forge(body.value))
	case how == consensus.TwoFaced && m.Kind == KindLearn && body.count > 0:
		m.Data = withForgedVotes(appendLearn(nil, body.commit), &m, body)
	case m.Kind == KindNack && (how == consensus.VoteAll || how == consensus.VoteTwice && body.phase == phaseTwo):
		m, _ = contrary(m)
	case how == consensus.ClaimTerm && m.Kind == KindAccept:
		for range roundsClaimed {
			m.Term = max(m.Term, nextBallot(m.Term, Owner(m.Term), true))
		}
	case how == consensus.Bluff && m.Kind == KindPromise && body.count > 0:
		m.Data = withForgedVotes(appendPromise(nil, body.slot, body.commit), &m, body)
	case how == consensus.Forget && m.Kind == KindPromise && body.count > 0:
		m.Data, m.Flags = appendPromise(nil, body.slot, 0), m.Flags&^consensus.FlagPayload
	default:
		return nil
	}
	return []consensus.Message{m}
}

// forge returns an entry with another command. A no-op stays as it is.
func forge(e consensus.Entry) consensus.Entry {
	if e.Client.IsClient() {
		e.Command = consensus.Forge(e.Command)
	}
	return e
}

// withForgedVotes completes a body with the votes of a message, each with a forged command and at least the ballot of
// the message.
func withForgedVotes(b []byte, m *consensus.Message, body messageBody) []byte {
	for range body.count {
		v := body.nextVote()
		v.entry = forge(v.entry)
		v.entry.Term = max(v.entry.Term, m.Term)
		b = appendVote(b, v)
	}
	return closeVotes(b, m.Kind, body.count)
}
