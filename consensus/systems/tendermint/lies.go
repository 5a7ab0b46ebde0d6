package tendermint

import (
	"slices"

	"parley/consensus"
	"parley/consensus/spec"
)

var lieTable = []spec.LieInfo{
	{Lie: spec.TwoFaced, Title: "Equivocate", Description: "It proposes a conflicting block, “red”, to some nodes, and votes for it. It cannot alter a client's command, because clients sign their commands."},
	{Lie: spec.VoteTwice, Title: "Vote twice", Description: "It sends a second, conflicting vote with each vote."},
	{Lie: spec.VoteAll, Title: "Say yes to everything", Description: "It immediately prevotes and precommits for both the proposed block and “red”."},
	spec.SilentInfo,
	{Lie: spec.ClaimTerm, Title: "Claim a later round", Description: "Its votes claim a later round, to make the others abandon theirs."},
	{Lie: spec.Bluff, Title: "Claim a lock", Description: "It proposes “red”, and claims that a quorum has already prevoted for it."},
	{Lie: spec.Forget, Title: "Forget its lock", Description: "After round 0, it proposes and votes for “red”, whatever it has precommitted. If it does this to everyone, it never casts two conflicting votes in one round."},
	spec.InventInfo,
}

// claimedRoundsAhead is the number of rounds that the lie ClaimTerm adds.
const claimedRoundsAhead = 3

// applyLie returns the messages that a Byzantine node sends instead of m, or nil if it sends m unchanged; see
// spec.Algorithm. It changes only statements that the Byzantine node has signed itself.
func applyLie(lieKind spec.Lie, m consensus.Message) (replacements []consensus.Message) {
	body, ok := decodeMessage(&m)
	if !ok || len(body.statements) == 0 {
		return nil
	}
	if m.Kind == KindGossip {
		return censorGossip(lieKind, m, body)
	}
	for _, s := range falsify(lieKind, body.statements[0]) {
		replacements = append(replacements, s.message())
	}
	return replacements
}

// censorGossip removes from a gossip message the Byzantine node's true statements that would contradict its lie. It
// returns the changed message, or nil if there is nothing to remove.
func censorGossip(lieKind spec.Lie, m consensus.Message, body messageBody) []consensus.Message {
	countBefore := len(body.statements)
	wasFalsified := func(s statement) bool { return s.signer == m.From && falsify(lieKind, s) != nil }
	body.statements = slices.DeleteFunc(body.statements, wasFalsified)
	if len(body.statements) == countBefore {
		return nil
	}
	m.Data = body.encode()
	return []consensus.Message{m}
}

// falsify returns the statements that a Byzantine node makes instead of s, or nil if it tells the truth.
func falsify(lieKind spec.Lie, s statement) []statement {
	red := s.withRedBlock()
	isVote := s.kind != KindProposal
	isRed := s.value == red.value
	switch {
	case lieKind == spec.TwoFaced && !isRed,
		lieKind == spec.Forget && !isRed && roundOf(s.term) > 0:
		return []statement{red}
	case lieKind == spec.VoteTwice && isVote:
		return []statement{s, s.oppositeVote()}
	case lieKind == spec.VoteAll && s.kind == KindPrevote:
		votes := []statement{red, red.withKind(KindPrecommit)}
		if s.value != nilValue && !isRed {
			votes = append(votes, s, s.withKind(KindPrecommit))
		}
		return votes
	case lieKind == spec.ClaimTerm && isVote && roundOf(s.term)+claimedRoundsAhead < spec.RoundsPerHeight:
		s.term += claimedRoundsAhead
		return []statement{s}
	case lieKind == spec.Bluff && !isVote:
		red.validRound = max(roundOf(s.term)-1, 0)
		return []statement{red}
	}
	return nil
}

// withRedBlock returns the same kind of statement about "red", the block that Byzantine nodes make up. That block is
// valid, and executing it changes nothing.
func (s statement) withRedBlock() statement {
	s.setBlock([]consensus.Entry{{Seq: consensus.SeqRed, Command: []byte(consensus.Red)}})
	s.validRound = noRound
	return s
}

// oppositeVote returns a vote for nil instead of one for a block, and a vote for red instead of one for nil.
func (s statement) oppositeVote() statement {
	if s.value == nilValue {
		return s.withRedBlock()
	}
	s.value = nilValue
	return s
}

// withKind returns the same vote with another kind.
func (s statement) withKind(kind consensus.MessageKind) statement {
	s.kind = kind
	return s
}

// invertVote returns the opposite of a vote; see spec.Algorithm.
func invertVote(m consensus.Message) (consensus.Message, bool) {
	body, ok := decodeMessage(&m)
	if !ok || m.Kind != KindPrevote && m.Kind != KindPrecommit {
		return m, false
	}
	opposite := body.statements[0].oppositeVote()
	return opposite.message(), true
}
