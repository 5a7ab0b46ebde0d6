package tendermint

import (
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/spec"
	"parley/internal/phrase"
)

// signed returns a statement of N1 at height 1.
func signed(kind consensus.MessageKind, round int, block string) statement {
	s := statement{kind: kind, signer: 1, term: termOf(1, round), value: valueOf(block)}
	if kind == KindProposal {
		s.block, s.validRound = blocks[block], noRound
	}
	return s
}

func TestForgedMessages(t *testing.T) {
	for _, c := range []struct {
		how    spec.Lie
		honest statement
		want   string // "": the truth
	}{
		{spec.TwoFaced, signed(KindPrevote, 0, "blue"), "prevote 1.0 red"},
		{spec.Forget, signed(KindPrevote, 0, "blue"), ""},
		{spec.Forget, signed(KindPrevote, 1, "blue"), "prevote 1.1 red"},
		{spec.VoteTwice, signed(KindPrevote, 1, "blue"), "prevote 1.1 blue, prevote 1.1 nil"},
		{spec.VoteTwice, signed(KindPrecommit, 0, "nil"), "precommit 1.0 nil, precommit 1.0 red"},
		{spec.VoteTwice, signed(KindProposal, 0, "blue"), ""},
		{spec.VoteAll, signed(KindPrevote, 0, "blue"), "prevote 1.0 red, precommit 1.0 red, prevote 1.0 blue, precommit 1.0 blue"},
		{spec.VoteAll, signed(KindPrevote, 0, "nil"), "prevote 1.0 red, precommit 1.0 red"},
		{spec.VoteAll, signed(KindPrecommit, 0, "blue"), ""},
		{spec.ClaimTerm, signed(KindPrevote, 1, "blue"), "prevote 1.4 blue"},
		{spec.ClaimTerm, signed(KindPrevote, spec.RoundsPerHeight-claimedRoundsAhead, "blue"), ""},
		{spec.ClaimTerm, signed(KindProposal, 0, "blue"), ""},
		{spec.Bluff, signed(KindProposal, 4, "blue"), "proposal 1.4 red 3"},
		{spec.Bluff, signed(KindPrevote, 4, "blue"), ""},
	} {
		var said []string
		for _, m := range applyLie(c.how, c.honest.message()) {
			body, _ := decodeMessage(&m)
			said = append(said, describe(body.statements[0]))
		}
		if got := strings.Join(said, ", "); got != c.want {
			t.Errorf("%s: instead of %q it says %q, want %q", spec.LieNames[c.how], describe(c.honest), got, c.want)
		}
	}
}

func TestAMessageMustFitItsContent(t *testing.T) {
	vote := signed(KindPrevote, 0, "blue")
	carry := func(kind consensus.MessageKind, body messageBody) func(*consensus.Message) {
		return func(m *consensus.Message) { m.Kind, m.Data = kind, body.encode() }
	}
	gossip := func(s statement) func(*consensus.Message) {
		return carry(KindGossip, messageBody{statements: []statement{s}})
	}
	proposal := func(validRound int, block string) statement {
		return statement{kind: KindProposal, term: vote.term, validRound: validRound, block: blocks[block]}
	}
	for name, spoil := range map[string]func(*consensus.Message){
		"another sender":         func(m *consensus.Message) { m.From++ },
		"another round":          func(m *consensus.Message) { m.Term++ },
		"another kind":           func(m *consensus.Message) { m.Kind++ },
		"a byte too many":        func(m *consensus.Message) { m.Data = append(m.Data, 0) },
		"a status of height 0":   func(m *consensus.Message) { m.Kind, m.Term = KindStatus, 0 },
		"two votes":              carry(KindPrevote, messageBody{statements: []statement{vote, vote}}),
		"no command":             carry(KindCommand, messageBody{}),
		"the command of a node":  carry(KindCommand, messageBody{commands: blocks["bad"]}),
		"a statement of no kind": gossip(statement{term: vote.term}),
		"a status as statement":  gossip(statement{kind: KindStatus, term: vote.term}),
		"a height too large":     gossip(statement{kind: KindPrevote, term: termOf(heightMax+1, 0)}),
		"an empty block":         gossip(proposal(noRound, "nil")),
		"a validRound too small": gossip(proposal(noRound-1, "blue")),
		"a validRound too large": gossip(proposal(spec.RoundsPerHeight, "blue")),
	} {
		m := vote.message()
		spoil(&m)
		if _, ok := decodeMessage(&m); ok {
			t.Errorf("a message with %s is accepted", name)
		}
	}
}

func TestMessagesAreDescribedInThePapersTerms(t *testing.T) {
	proposal := signed(KindProposal, 4, "blue")
	proposal.validRound = 2
	status := messageBody{summaries: []summary{{term: termOf(1, 3), statementCount: 5}}}
	for _, c := range []struct {
		message consensus.Message
		want    []string
	}{
		{proposal.message(), []string{
			"height = 1", "round = 4", "proposal from N1 at height 1, round 4 = " + proposal.value.String(), "validRound = 2", "command 1 = " + proposal.block[0].String(),
		}},
		{consensus.Message{Kind: KindStatus, Term: termOf(2, 0), Data: status.encode()}, []string{"height = 2", "round = 0", "messages at height 1, round 3 = 5"}},
	} {
		var got []string
		for _, f := range Describe(c.message) {
			got = append(got, phrase.English(f.Name)+" = "+f.Value)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("the fields are %q, want %q", got, c.want)
		}
	}
}
