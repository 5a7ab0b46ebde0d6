package check_test

import (
	"testing"

	"parley/consensus"
	"parley/consensus/check"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
)

// Four nodes decide blocks. A quorum is three of them.
func TestBlocksFindsWhatIsBrokenAndWhoIsGuilty(t *testing.T) {
	p := guaranteeing(spec.LockRespected, spec.OneVote, spec.Validity, spec.Agreement)
	p.Rules, p.Byzantine = []spec.Rule{{ID: "holds"}, {ID: "decides"}}, spec.ByzantineInfo{StatementRule: "holds", DecisionRule: "decides"}
	const red, blue, nextHeight = 7, 8, spec.RoundsPerHeight
	// signed returns the events in which N1 gets a statement of each signer.
	signed := func(kind spec.Statement, round consensus.Term, value uint32, signers ...uint32) (events []trace.Event) {
		for _, signer := range signers {
			events = append(events, trace.Event{Kind: trace.Rule, Rule: 1, Node: 1, Sub: kind, Term: round, A: signer, C: value})
		}
		return events
	}
	prevote := func(round consensus.Term, value uint32, signers ...uint32) []trace.Event {
		return signed(spec.Prevote, round, value, signers...)
	}
	decides := func(node consensus.NodeID, round consensus.Term, value uint32) trace.Event {
		return trace.Event{Kind: trace.Rule, Rule: 2, Node: node, Term: round, A: 5, C: value}
	}
	lies := func(node consensus.NodeID, lie spec.Lie) trace.Event {
		return trace.Event{Kind: trace.Byzantine, Node: node, Sub: uint8(lie)}
	}
	executes := func(node, client consensus.NodeID, seq uint32) trace.Event {
		return trace.Event{Kind: trace.Apply, Node: node, Peer: client, A: 3, B: seq}
	}
	split, locked := story(decides(2, 1, red), decides(3, 9, blue)), signed(spec.Precommit, 2, red, 4)
	const disagree = "agreement N3 N2 term=9 A=5"
	const unlocked = disagree + "; lock-respected N4 term=5 A=2"
	playCourses(t, p, func() trace.Watcher { return check.NewBlocks(p, 4) }, map[string]course{
		"one block in two rounds": {story(decides(2, 1, red), decides(3, 2, red)), ""},
		"other events with these numbers": {story(
			prevote(0, red, 4), trace.Event{Kind: trace.Loss, Rule: 1, Node: 1, Sub: spec.Prevote, A: 4}, trace.Event{Kind: trace.Send, Rule: 2, Node: 1},
			trace.Event{Kind: trace.Rule, Rule: 3, Node: 1}, trace.Event{Kind: trace.Invoke, Node: 1}, trace.Event{Kind: trace.Retry, Node: c1, B: 1},
			accepted(2, 1, 1, 1), executes(1, c1, 1), split), "validity N1 A=3; " + disagree},
		"two heights":           {story(decides(2, 1, red), decides(3, nextHeight, blue)), ""},
		"two blocks, told once": {story(split, decides(4, 9, blue)), disagree},
		"at a later height":     {story(decides(2, nextHeight, red), decides(3, nextHeight, blue)), "agreement N3 N2 term=4096 A=5 B=1"},
		"a former liar decides": {story(lies(2, spec.Bluff), lies(2, spec.Honest), split), ""},
		"a wiped node decides":  {story(note(trace.Wipe, 3, 0), split), ""},
		"an answer was turned":  {story(note(trace.Lie, 3, 0), split), ""},
		"it has never lied":     {story(lies(3, spec.Honest), split), disagree},

		"a request and a no-op":   {story(invoke(2), invoke(1), executes(1, c1, 2), executes(1, consensus.None, 0)), ""},
		"a command of the clock":  {story(trace.Event{Kind: trace.Invoke, Node: consensus.Clock, B: 1}, executes(1, consensus.Clock, 1)), ""},
		"a later request, once":   {story(invoke(2), executes(1, c1, 3), executes(2, c1, 3)), "validity N1 A=3"},
		"another client's number": {story(invoke(2), executes(1, c1+1, 2)), "validity N1 A=3"},
		"a request of a node":     {story(executes(1, 2, 0)), "validity N1 A=3"},
		"a liar executes it":      {story(lies(1, spec.Bluff), executes(1, c1, 1)), ""},

		"two prevotes":               {story(prevote(1, red, 3, 4), prevote(1, blue, 2, 4), split), disagree + "; one-vote N4 term=1"},
		"the first of two rounds":    {story(prevote(3, red, 4), prevote(3, blue, 4), prevote(2, red, 4), prevote(2, blue, 4), split), disagree + "; one-vote N4 term=2"},
		"a precommit and a nil":      {story(locked, signed(spec.PrecommitNil, 2, 0, 4), split), disagree + "; one-vote N4 term=2"},
		"two kinds in a round":       {story(prevote(2, blue, 4), locked, split), disagree},
		"a proposal is no vote":      {story(signed(spec.Proposal, 1, red, 4), prevote(1, blue, 4), split), disagree},
		"votes of another height":    {story(prevote(nextHeight, red, 4), prevote(nextHeight, blue, 4), split), disagree},
		"a node's own votes":         {story(prevote(1, red, 1), prevote(1, blue, 1), split), disagree + "; one-vote N1 term=1"},
		"a liar's own votes":         {story(lies(1, spec.Bluff), prevote(1, red, 1), prevote(1, blue, 1), split), disagree},
		"votes of a liar, at a liar": {story(lies(1, spec.Bluff), lies(4, spec.Bluff), prevote(1, red, 4), prevote(1, blue, 4), split), disagree + "; one-vote N4 term=1"},

		"a broken lock":              {story(locked, prevote(5, blue, 4), split), unlocked},
		"the locked block and nil":   {story(locked, prevote(5, red, 4), signed(spec.PrevoteNil, 6, 0, 4), split), disagree},
		"a later precommit":          {story(locked, signed(spec.Precommit, 5, blue, 4), split), disagree},
		"nil and prevotes lock none": {story(prevote(2, red, 4), signed(spec.PrecommitNil, 2, 0, 4), prevote(5, blue, 4), split), disagree},
		"a quorum in its round":      {story(locked, prevote(2, blue, 1, 2, 3), prevote(5, blue, 4), split), disagree},
		"a quorum before the lock":   {story(locked, prevote(1, blue, 1, 2, 3), prevote(5, blue, 4), split), unlocked},
		"a quorum that is too late":  {story(locked, prevote(5, blue, 1, 2, 3, 4), split), unlocked},
		"a quorum of two rounds":     {story(locked, prevote(3, blue, 1, 2, 2), prevote(4, blue, 3), prevote(5, blue, 4), split), unlocked},
		"a quorum for another block": {story(locked, prevote(3, red, 1, 2, 3), prevote(5, blue, 4), split), unlocked},
		"a quorum of precommits":     {story(locked, signed(spec.Precommit, 3, blue, 1, 2, 3), prevote(5, blue, 4), split), unlocked},
		"a rule was off":             {story(trace.Event{Kind: trace.Switch, Rule: 1, Sub: 1}, locked, prevote(5, blue, 4), split), disagree},
		"a rule was switched on":     {story(trace.Event{Kind: trace.Switch, Rule: 1}, locked, prevote(5, blue, 4), split), unlocked},
	})
}
