package tendermint

import (
	"slices"

	"parley/consensus"
)

var lieTable = []consensus.LieInfo{
	{Lie: consensus.TwoFaced, Title: "Tell some nodes “red”", Description: "To some nodes it proposes a block of its own, “red”, and votes for that. It cannot change the command of a client, because clients sign their commands."},
	{Lie: consensus.VoteTwice, Title: "Vote twice", Description: "With each vote it sends a second one, for something else."},
	{Lie: consensus.VoteAll, Title: "Say yes to everybody", Description: "It prevotes and precommits at once, both for the proposed block and for “red”."},
	consensus.SilentInfo,
	{Lie: consensus.ClaimTerm, Title: "Claim a later round", Description: "Its votes claim to be of a later round, so that the others give up theirs."},
	{Lie: consensus.Bluff, Title: "Claim a lock", Description: "It proposes “red”, and claims that a quorum has prevoted for that before."},
	{Lie: consensus.Forget, Title: "Forget its lock", Description: "After round 0 it proposes “red” and votes for it, whatever it has precommitted. If it tells everybody so, no two of its votes in one round differ."},
	consensus.InventInfo,
}

// roundsClaimed is the number of rounds that the lie ClaimTerm adds.
const roundsClaimed = 3

// lie returns what a liar sends instead of a message; see consensus.Algorithm. It changes only statements that the
// liar has signed itself.
func lie(how consensus.Lie, m consensus.Message) (instead []consensus.Message) {
	body, ok := decode(&m)
	if !ok || len(body.statements) == 0 {
		return nil
	}
	if m.Kind == KindGossip { // The liar leaves out those of its own statements that it has falsified.
		all := len(body.statements)
		body.statements = slices.DeleteFunc(body.statements, func(s statement) bool { return s.signer == m.From && falsify(how, s) != nil })
		if len(body.statements) == all {
			return nil
		}
		m.Data = body.encode()
		return []consensus.Message{m}
	}
	for _, s := range falsify(how, body.statements[0]) {
		instead = append(instead, s.message())
	}
	return instead
}

// falsify returns the statements that a liar makes instead of s, or nil if it tells the truth.
func falsify(how consensus.Lie, s statement) []statement {
	red, isVote := s.red(), s.kind != KindProposal
	switch {
	case how == consensus.TwoFaced && s.value != red.value,
		how == consensus.Forget && s.value != red.value && roundOf(s.term) > 0:
		return []statement{red}
	case how == consensus.VoteTwice && isVote:
		return []statement{s, s.opposite()}
	case how == consensus.VoteAll && s.kind == KindPrevote:
		all := []statement{red, red.withKind(KindPrecommit)}
		if s.value != nilValue && s.value != red.value {
			all = append(all, s, s.withKind(KindPrecommit))
		}
		return all
	case how == consensus.ClaimTerm && isVote && roundOf(s.term)+roundsClaimed < consensus.RoundsPerHeight:
		s.term += roundsClaimed
		return []statement{s}
	case how == consensus.Bluff && !isVote:
		red.validRound = max(roundOf(s.term)-1, 0)
		return []statement{red}
	}
	return nil
}

// red returns the same kind of statement about the block that liars make up. That block is valid, and changes nothing.
func (s statement) red() statement {
	s.setBlock([]consensus.Entry{{Seq: consensus.SeqRed, Command: []byte(consensus.Red)}})
	s.validRound = never
	return s
}

// opposite returns a vote for nil instead of one for a block, and a vote for red instead of one for nil.
func (s statement) opposite() statement {
	if s.value == nilValue {
		return s.red()
	}
	s.value = nilValue
	return s
}

// withKind returns the same vote with another kind.
func (s statement) withKind(kind consensus.MessageKind) statement {
	s.kind = kind
	return s
}

// contrary returns the opposite of a vote; see consensus.Algorithm.
func contrary(m consensus.Message) (consensus.Message, bool) {
	body, ok := decode(&m)
	if !ok || m.Kind != KindPrevote && m.Kind != KindPrecommit {
		return m, false
	}
	opposite := body.statements[0].opposite()
	return opposite.message(), true
}
