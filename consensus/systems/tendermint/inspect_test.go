package tendermint

import (
	"slices"
	"testing"

	"parley/consensus"
	"parley/consensus/spec"
)

// observer knows a node only from its notes, as the page does.
type observer struct {
	role         uint8
	term         consensus.Term
	leader, vote consensus.NodeID
	commit       consensus.Index
	entries      []consensus.Note
	tally        consensus.NodeSet
}

// follow takes the notes of a step, and checks that they describe the state after it.
func (o *observer) follow(t *testing.T, notes []consensus.Note, s consensus.State) {
	for _, n := range notes {
		switch n.Kind {
		case consensus.NoteRole:
			if o.role = n.Sub; o.role == Validator {
				o.tally = consensus.NodeSet{}
			}
		case consensus.NoteTerm:
			o.term = n.Term
		case consensus.NoteLeader:
			o.leader = n.Peer
		case consensus.NoteVote:
			o.vote = n.Peer
		case consensus.NoteCommit:
			o.commit = consensus.Index(n.A)
		case consensus.NoteEntry:
			o.entries = append(o.entries, n)
		case consensus.NoteTruncate:
			o.entries = o.entries[:n.A-1]
		case consensus.NoteTally:
			o.tally = consensus.NodeSet{uint64(n.A)}
		}
	}
	var entries []consensus.Note
	for i, e := range s.Entries {
		entries = append(entries, e.Note(consensus.NoteEntry, consensus.Index(i+1)))
	}
	if o.role != s.Role || o.term != s.Term || o.leader != s.Leader || o.vote != s.Vote || o.commit != s.Commit || !slices.Equal(o.entries, entries) {
		t.Fatalf("the notes say %+v, but the state is %+v", *o, s)
	}
}

// looks checks the role, the number of entries and the tally that the page shows.
func (n *node) looks(role uint8, entries int, tally ...consensus.NodeID) {
	n.t.Helper()
	if o := n.seen; o.role != role || len(o.entries) != entries || o.tally != consensus.SetOf(tally...) {
		n.t.Fatalf("the node has role %d, %d entries and the tally %v", o.role, len(o.entries), o.tally)
	}
}

func (n *node) fired(rule consensus.RuleNumber, outcome uint8) bool {
	return slices.ContainsFunc(n.last.Notes, func(note consensus.Note) bool { return note.Rule == rule && note.Sub == outcome })
}

func TestThePageCountsTheVotesThatEqualTheNodesOwn(t *testing.T) {
	n := newNode(t, 3)
	n.votes(KindPrevote, 0, "nil", 1)
	n.looks(Validator, 0)
	n.check(n.fired(ruleSignatures, uint8(spec.PrevoteNil)) && n.fired(ruleStartRound, 0), "a prevote for nil begins the round")
	n.proposal(0, "blue", noRound)
	n.looks(Prevoted, 1, 3)
	n.votes(KindPrevote, 0, "blue", 2)
	n.looks(Prevoted, 1, 2, 3)
	n.timeout(PrevoteTimer)
	n.looks(Precommitted, 0, 3)
	n.votes(KindPrecommit, 0, "nil", 4)
	n.looks(Precommitted, 0, 3, 4)
	n.check(n.fired(ruleSignatures, uint8(spec.PrecommitNil)), "it tells of a precommit for nil")
	n.endRound()
	n.looks(Validator, 0)

	n.proposal(1, "green", noRound)
	n.votes(KindPrevote, 1, "green", 1, 2)
	n.looks(Precommitted, 1, 3)
	n.check(n.seen.vote == 2 && n.seen.leader == 2, "it is locked on the block of N2")
	n.endRound()
	n.looks(Proposer, 1, 3)
	n.check(n.seen.vote == 2 && n.seen.leader == 3, "the lock outlasts its round")
	n.votes(KindPrecommit, 1, "green", 1, 2)
	n.looks(Validator, 1)
	n.check(n.seen.vote == consensus.None && n.seen.commit == 1, "the decision ends the lock")
}

func TestTheInspectorShowsTheFirstTwoFacesOfEachByzantineNode(t *testing.T) {
	n := newNode(t, 4)
	for _, block := range []string{"blue", "nil", "green"} {
		n.votes(KindPrecommit, 0, block, 2, 3)
	}
	n.endRound()
	n.check(len(n.evidence) == 2, "there is one pair for each liar")
	blue := valueOf("blue").String()
	n.shows("precommit from N2 at height 1, round 0 = "+blue, "precommit from N2 at height 1, round 0 = nil", "precommit from N3 at height 1, round 0 = "+blue)
	n.proposal(1, "blue", noRound)
	n.shows("proposal from N2 at height 1, round 1 = "+blue, "prevote from N4 at height 1, round 1 = "+blue)
}

func TestANodeSaysWhichRuleItBreaks(t *testing.T) {
	n := newNode(t, 3)
	n.rulesOff = n.rulesOff.With(ruleLock).With(ruleValidValue)
	n.lockOn("blue")
	n.proposal(1, "green", noRound)
	n.says("prevote 1.1 green")
	n.check(n.fired(ruleLock, lockIgnored), "it ignores its lock")
	n.command("green")
	n.endRound()
	n.says("proposal 1.2 green -1", "prevote 1.2 green")
	n.check(n.fired(ruleValidValue, validValueIgnored), "it ignores its valid value")
}
