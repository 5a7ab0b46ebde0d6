package tendermint

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/machine/kv"
	"parley/consensus/spec"
)

// node is one of four nodes, driven by hand. The proposers of height 1 are N1, N2, N3 and N4, in that order.
type node struct {
	*Tendermint
	t      *testing.T
	disk   []byte
	sent   []string // its own statements since the last call of says
	timers map[consensus.TimerID]consensus.Duration
	last   consensus.Effects
	seen   observer

	optionValues []int64 // nil: the defaults
}

func newNode(t *testing.T, id consensus.NodeID) *node {
	n := &node{Tendermint: &Tendermint{id: id}, t: t}
	n.restart()
	return n
}

// restart crashes the node, and starts it from its disk.
func (n *node) restart() {
	config := consensus.Config{ID: n.id, Nodes: consensus.SetOf(1, 2, 3, 4), Machine: kv.Type().New(), Settings: consensus.Settings{Options: n.optionValues, Off: n.rulesOff}}
	n.Tendermint, n.timers = New(config).(*Tendermint), map[consensus.TimerID]consensus.Duration{}
	n.seen = observer{}
	n.take(consensus.Input{Kind: consensus.InputStart, Disk: n.disk})
}

func (n *node) take(in consensus.Input) {
	n.last = consensus.Effects{}
	n.Step(&in, &n.last)
	n.seen.follow(n.t, n.last.Notes, n.Inspect())
	if n.last.Replace {
		n.disk = nil
	}
	n.disk = append(n.disk, n.last.Write...)
	for _, c := range n.last.Timers {
		if n.timers[c.Timer] = c.After; c.After < 0 {
			delete(n.timers, c.Timer)
		}
	}
	for _, m := range n.last.Messages {
		if q, _ := decodeMessage(&m); m.Kind <= KindPrecommit && m.To == n.id%4+1 {
			n.sent = append(n.sent, describe(q.statements[0]))
		}
	}
}

// blocks are the blocks of the tests. No client can have sent the command of the bad one.
var blocks = map[string][]consensus.Entry{
	"blue":  {{Client: consensus.Client(1), Seq: 1, Command: []byte("set x blue")}},
	"green": {{Client: consensus.Client(2), Seq: 1, Command: []byte("set x green")}},
	"bad":   {{Client: 3, Seq: 1, Command: []byte("set x bad")}},
	"no-op": {{}},
}

func valueOf(name string) value {
	var s statement
	if name != "nil" {
		s.setBlock(blocks[name])
	}
	return s.value
}

// describe writes a statement as "prevote 1.0 blue". A proposal ends with its validRound.
func describe(s statement) string {
	name := s.value.String()
	for block := range blocks {
		if valueOf(block) == s.value {
			name = block
		}
	}
	text := fmt.Sprintf("%s %d.%d %s", messageTable[stepAfter(s.kind)].Name, heightOf(s.term), roundOf(s.term), name)
	if s.kind == KindProposal {
		text += fmt.Sprint(" ", s.validRound)
	}
	return text
}

func (n *node) gets(s statement) {
	n.take(consensus.Input{Kind: consensus.InputMessage, Message: s.message()})
}

// proposal delivers the proposal of a round of the present height.
func (n *node) proposal(round int, block string, validRound int) {
	s := statement{kind: KindProposal, term: termOf(n.height, round), validRound: validRound}
	s.signer = n.proposer(s.term)
	s.setBlock(blocks[block])
	n.gets(s)
}

func (n *node) votes(kind consensus.MessageKind, round int, block string, from ...consensus.NodeID) {
	term := termOf(n.height, round)
	for _, id := range from {
		n.gets(statement{kind: kind, signer: id, term: term, value: valueOf(block)})
	}
}

// command lets the client of a block send its command.
func (n *node) command(block string) {
	e := blocks[block][0]
	n.take(consensus.Input{Kind: consensus.InputRequest, Request: consensus.Request{Client: e.Client, Seq: e.Seq, Command: e.Command}})
}

func (n *node) timeout(timer consensus.TimerID) {
	n.t.Helper()
	n.check(n.runs(timer), "the "+timerTable[timer].Name+" runs")
	delete(n.timers, timer)
	n.take(consensus.Input{Kind: consensus.InputTimer, Timer: timer})
}

func (n *node) runs(timer consensus.TimerID) bool { return n.timers[timer] > 0 }

// others returns the other three nodes.
func (n *node) others() []consensus.NodeID {
	return slices.DeleteFunc(slices.Clone(n.nodes), func(id consensus.NodeID) bool { return id == n.id })
}

// endRound ends the present round without a decision, and forgets what the node has said in it.
func (n *node) endRound() {
	n.votes(KindPrecommit, n.round, "nil", n.others()...)
	n.sent = nil
	n.timeout(PrecommitTimer)
}

// lockOn lets the node lock a new block in the present round, and ends the round.
func (n *node) lockOn(block string) {
	n.proposal(n.round, block, noRound)
	n.votes(KindPrevote, n.round, block, n.others()[:2]...)
	n.endRound()
}

// says checks which statements the node has made since the last call.
func (n *node) says(want ...string) {
	n.t.Helper()
	if !slices.Equal(n.sent, want) {
		n.t.Fatalf("the node says %q, want %q", n.sent, want)
	}
	n.sent = nil
}

func (n *node) check(ok bool, claim string) {
	n.t.Helper()
	if !ok {
		n.t.Fatalf("it is not true that %s: %v", claim, n.fields())
	}
}

const milli = consensus.Millisecond

// algorithm1 has the cases for the lines of Algorithm 1. They run on N4, unless they name another node.
var algorithm1 = []struct {
	from, to int
	claim    string
	id       consensus.NodeID
	test     func(n *node)
}{
	{1, 10, "a node starts in round 0, with no decision, no lock and no valid value", 0, func(n *node) {
		n.check(n.height == 1 && n.round == 0 && n.step == propose && len(n.decision) == 0, "it is at the beginning")
		n.check(n.lockedValue == nilValue && n.lockedRound == -1 && n.validValue == nil && n.validRound == -1, "it holds nothing")
		n.says()
	}},
	{11, 13, "a round begins in the step propose", 0, func(n *node) {
		n.lockOn("blue")
		n.check(n.round == 1 && n.step == propose, "round 1 has begun")
	}},
	{14, 16, "a proposer with a valid value proposes that", 2, func(n *node) {
		n.command("green")
		n.lockOn("blue")
		n.says("proposal 1.1 blue 0", "prevote 1.1 blue")
	}},
	{17, 19, "a proposer without one proposes a new value", 1, func(n *node) {
		n.command("green")
		n.says("proposal 1.0 green -1", "prevote 1.0 green")
	}},
	{17, 19, "a proposer without commands proposes a no-op", 2, func(n *node) {
		n.endRound()
		n.says("proposal 1.1 no-op -1", "prevote 1.1 no-op")
	}},
	{20, 21, "the others wait for the proposal, and longer in each round", 0, func(n *node) {
		n.command("blue")
		n.says()
		n.check(n.timers[ProposeTimer] == 150*milli, "it waits 150 ms")
		n.endRound()
		n.check(n.timers[ProposeTimer] == 200*milli, "it waits 200 ms")
	}},
	{22, 22, "only the proposer of the round can propose", 0, func(n *node) {
		s := statement{kind: KindProposal, signer: 2, term: n.term(), validRound: noRound}
		s.setBlock(blocks["blue"])
		n.gets(s)
		n.says()
	}},
	{23, 24, "a node without a lock prevotes for a valid proposal", 0, func(n *node) {
		n.proposal(0, "blue", noRound)
		n.says("prevote 1.0 blue")
	}},
	{23, 24, "a locked node prevotes for its own block", 0, func(n *node) {
		n.lockOn("blue")
		n.proposal(1, "blue", noRound)
		n.says("prevote 1.1 blue")
	}},
	{25, 26, "a locked node prevotes nil for another block", 0, func(n *node) {
		n.lockOn("blue")
		n.proposal(1, "green", noRound)
		n.says("prevote 1.1 nil")
	}},
	{25, 26, "a node prevotes nil for an invalid block", 0, func(n *node) {
		n.proposal(0, "bad", noRound)
		n.says("prevote 1.0 nil")
	}},
	{27, 27, "a node prevotes once in a round", 0, func(n *node) {
		n.proposal(0, "blue", noRound)
		n.proposal(0, "green", noRound)
		n.says("prevote 1.0 blue")
	}},
	{28, 28, "a repeated proposal counts only with the prevotes of its round", 0, func(n *node) {
		n.endRound()
		n.proposal(1, "green", 0)
		n.votes(KindPrevote, 0, "green", 1, 2)
		n.says()
		n.votes(KindPrevote, 0, "green", 3)
		n.says("prevote 1.1 green")
	}},
	{28, 28, "the round that it names must be an earlier one", 0, func(n *node) {
		n.votes(KindPrevote, 0, "green", 1, 2, 3)
		n.proposal(0, "green", 0)
		n.says()
	}},
	{29, 30, "prevotes since the lock free a node", 0, func(n *node) {
		n.lockOn("blue")
		n.votes(KindPrevote, 1, "green", 1, 2, 3)
		n.endRound()
		n.proposal(2, "green", 1)
		n.says("prevote 1.2 green")
	}},
	{29, 30, "so do prevotes of the round of the lock", 0, func(n *node) {
		n.lockOn("blue")
		n.votes(KindPrevote, 0, "green", 1, 2, 3)
		n.proposal(1, "green", 0)
		n.says("prevote 1.1 green")
	}},
	{31, 33, "prevotes from before the lock do not", 0, func(n *node) {
		n.votes(KindPrevote, 0, "green", 1, 2, 3)
		n.endRound()
		n.lockOn("blue")
		n.proposal(2, "green", 0)
		n.says("prevote 1.2 nil")
		n.check(n.step == prevote, "it has prevoted")
	}},
	{34, 35, "a quorum of any prevotes starts the timeout, once", 0, func(n *node) {
		n.proposal(0, "blue", noRound)
		n.votes(KindPrevote, 0, "nil", 1)
		n.check(!n.runs(PrevoteTimer), "two prevotes start nothing")
		n.votes(KindPrevote, 0, "nil", 2)
		n.check(n.timers[PrevoteTimer] == 50*milli, "it waits 50 ms")
		n.votes(KindPrevote, 0, "blue", 3)
		n.check(len(n.last.Timers) == 0, "the fourth prevote does not restart it")
	}},
	{36, 41, "a quorum of prevotes for the proposal locks it", 0, func(n *node) {
		n.proposal(0, "blue", noRound)
		n.votes(KindPrevote, 0, "blue", 1, 1)
		n.says("prevote 1.0 blue")
		n.votes(KindPrevote, 0, "blue", 2)
		n.says("precommit 1.0 blue")
		n.check(n.lockedValue == valueOf("blue") && n.lockedRound == 0 && n.step == precommit && n.validRound == 0, "it has been locked")
	}},
	{36, 36, "an invalid block is never locked", 0, func(n *node) {
		n.proposal(0, "bad", noRound)
		n.votes(KindPrevote, 0, "bad", 1, 2, 3)
		n.says("prevote 1.0 nil")
	}},
	{42, 43, "a late quorum makes the block the valid value, without a lock", 0, func(n *node) {
		n.proposal(0, "blue", noRound)
		n.votes(KindPrevote, 0, "blue", 1)
		n.votes(KindPrevote, 0, "nil", 2)
		n.timeout(PrevoteTimer)
		n.votes(KindPrevote, 0, "blue", 3)
		n.says("prevote 1.0 blue", "precommit 1.0 nil")
		n.check(n.lockedRound == noRound && n.validRound == 0 && n.validValue[0].Client == consensus.Client(1), "blue is valid only")
	}},
	{44, 46, "a quorum of prevotes for nil leads to a precommit for nil", 0, func(n *node) {
		n.proposal(0, "blue", noRound)
		n.votes(KindPrevote, 0, "nil", 1, 2, 3)
		n.says("prevote 1.0 blue", "precommit 1.0 nil")
		n.check(n.step == precommit && n.lockedRound == noRound, "it has precommitted without a lock")
	}},
	{47, 48, "a quorum of any precommits starts the timeout, in any step", 0, func(n *node) {
		n.votes(KindPrecommit, 0, "nil", 1, 2)
		n.check(!n.runs(PrecommitTimer), "two precommits start nothing")
		n.votes(KindPrecommit, 0, "blue", 3)
		n.check(n.timers[PrecommitTimer] == 50*milli, "it waits 50 ms")
	}},
	{49, 49, "precommits of different rounds do not add up", 0, func(n *node) {
		n.lockOn("blue")
		n.proposal(1, "blue", 0)
		n.votes(KindPrecommit, 1, "blue", 1, 2)
		n.check(n.height == 1, "nothing is decided")
	}},
	{50, 50, "an invalid block is never decided", 0, func(n *node) {
		n.proposal(0, "bad", noRound)
		n.votes(KindPrecommit, 0, "bad", 1, 2, 3)
		n.check(n.height == 1, "nothing is decided")
	}},
	{49, 54, "a quorum of precommits decides, also in an earlier round", 0, func(n *node) {
		n.lockOn("blue")
		n.votes(KindPrecommit, 0, "blue", 1, 2)
		n.check(len(n.decision) == 1 && n.decision[0][0].value == valueOf("blue"), "blue is decided")
		n.check(n.height == 2 && n.round == 0 && n.lockedRound == noRound && n.validRound == noRound, "the next height begins afresh")
		n.check(len(n.last.Replies) == 1 && string(n.last.Replies[0].Result) == kv.OK, "the client is answered")
	}},
	{55, 56, "f+1 nodes in a later round draw a node there", 0, func(n *node) {
		n.votes(KindPrevote, 2, "nil", 1)
		n.votes(KindPrecommit, 2, "nil", 1)
		n.check(n.round == 0, "one node is not enough")
		n.votes(KindPrecommit, 2, "nil", 2)
		n.check(n.round == 2, "it is in round 2")
	}},
	{55, 56, "the timeouts of the round that it leaves end", 0, func(n *node) {
		n.proposal(0, "blue", noRound)
		n.votes(KindPrevote, 0, "nil", 1, 2)
		n.votes(KindPrevote, 2, "nil", 1, 2)
		n.check(n.round == 2 && !n.runs(PrevoteTimer), "it waits for no prevotes of round 0")
	}},
	{57, 60, "without a proposal, a node prevotes nil", 0, func(n *node) {
		n.command("blue")
		n.timeout(ProposeTimer)
		n.proposal(0, "blue", noRound)
		n.says("prevote 1.0 nil")
	}},
	{58, 58, "the timeout means nothing after a prevote", 0, func(n *node) {
		n.proposal(0, "blue", noRound)
		n.take(consensus.Input{Kind: consensus.InputTimer, Timer: ProposeTimer})
		n.says("prevote 1.0 blue")
	}},
	{61, 64, "without a quorum for one value, a node precommits nil", 0, func(n *node) {
		n.proposal(0, "blue", noRound)
		n.votes(KindPrevote, 0, "nil", 1, 2)
		n.timeout(PrevoteTimer)
		n.take(consensus.Input{Kind: consensus.InputTimer, Timer: PrevoteTimer})
		n.says("prevote 1.0 blue", "precommit 1.0 nil")
	}},
	{65, 67, "without a decision, the next round begins", 0, func(n *node) {
		n.endRound()
		n.check(n.round == 1 && !n.runs(PrecommitTimer), "round 1 has begun")
	}},
	{66, 66, "no timeout outlasts its height", 0, func(n *node) {
		n.votes(KindPrecommit, 0, "blue", 1, 2, 3)
		n.check(n.runs(PrecommitTimer), "it waits for the proposal")
		n.proposal(0, "blue", noRound)
		n.check(n.height == 2 && !n.runs(PrecommitTimer) && !n.runs(ProposeTimer), "it has decided, and waits for nothing")
	}},
}

func TestAlgorithm1(t *testing.T) {
	var covered [68]bool
	for _, c := range algorithm1 {
		t.Run(fmt.Sprintf("lines %d-%d: %s", c.from, c.to, c.claim), func(t *testing.T) { c.test(newNode(t, cmp.Or(c.id, 4))) })
		for line := c.from; line <= c.to; line++ {
			covered[line] = true
		}
	}
	if i := slices.Index(covered[1:], false); i >= 0 {
		t.Errorf("line %d has no case", i+1)
	}
}

func TestARestartForgetsNeitherVotesNorLocks(t *testing.T) {
	n := newNode(t, 3)
	n.proposal(0, "blue", noRound)
	n.restart()
	n.proposal(0, "green", noRound)
	n.says("prevote 1.0 blue")
	n.lockOn("blue")
	n.restart()
	n.endRound()
	n.proposal(1, "green", noRound)
	n.says("prevote 1.1 nil")
	n.restart()
	n.endRound()
	n.says("proposal 1.2 blue 0", "prevote 1.2 blue") // it still has the prevotes of round 0
	n.votes(KindPrecommit, 2, "blue", 1, 2, 4)
	whole := n.disk
	n.restart()
	n.check(n.height == 2 && len(n.last.Replies) == 0 && n.Inspect().Machine[0].Value == "blue", "it has its decision again")
	for size := range whole {
		n.disk = whole[:size:size]
		n.restart()
		n.check(n.height == 1, "a torn decision is none")
		n.restart()
		n.check(!n.last.Replace, "the torn record is gone")
	}
}

func TestTwoVotesAreEvidence(t *testing.T) {
	n := newNode(t, 4)
	n.votes(KindPrevote, 0, "blue", 3, 3)
	n.votes(KindPrecommit, 0, "green", 3)
	n.votes(KindPrevote, 1, "green", 3)
	n.check(len(n.evidence) == 0, "copies, other kinds and other rounds prove nothing")
	n.votes(KindPrevote, 0, "green", 3)
	n.check(len(n.evidence) == 1 && describe(n.evidence[0][0]) == "prevote 1.0 blue" && describe(n.evidence[0][1]) == "prevote 1.0 green", "it keeps both")
}

// A Byzantine node changes only what it has signed itself.
func TestLiesLeaveTheStatementsOfOthersAlone(t *testing.T) {
	own := statement{kind: KindPrevote, signer: 1, term: termOf(1, 1), value: valueOf("blue")}
	other := own
	other.signer = 2
	gossip := consensus.Message{From: 1, Kind: KindGossip, Term: own.term, Data: (&messageBody{statements: []statement{own, other}}).encode()}
	for _, info := range lieTable {
		for _, m := range append(applyLie(info.Lie, gossip), applyLie(info.Lie, own.message())...) {
			q, ok := decodeMessage(&m)
			if !ok || m.From != 1 || slices.ContainsFunc(q.statements, func(s statement) bool { return s.signer != 1 && !s.equal(&other) }) {
				t.Errorf("%s leads to %v", info.Lie, Describe(m))
			}
		}
	}
}

func TestThePseudocodeHasEveryRule(t *testing.T) {
	for _, r := range ruleTable {
		if !strings.HasPrefix(r.ID, "tendermint.") || !slices.ContainsFunc(pseudocode, func(l spec.CodeLine) bool { return slices.Contains(l.Rules, r.ID) }) {
			t.Errorf("%q lights up no line", r.ID)
		}
	}
}

// No bytes make a node panic.
func FuzzMessages(f *testing.F) {
	s := statement{kind: KindProposal, signer: 1, term: termOf(1, 0), validRound: noRound}
	s.setBlock(blocks["blue"])
	f.Add(uint8(KindProposal), uint32(s.term), s.message().Data)
	f.Add(uint8(KindStatus), uint32(termOf(heightMax, 0)), (&messageBody{summaries: []summary{{s.term, 1, 2}}}).encode())
	f.Add(uint8(KindCommand), uint32(s.term), (&messageBody{commands: blocks["blue"]}).encode())
	f.Fuzz(func(t *testing.T, kind uint8, term uint32, data []byte) {
		n, m := newNode(t, 4), consensus.Message{From: 1, Kind: consensus.MessageKind(kind), Term: consensus.Term(term), Data: data}
		n.take(consensus.Input{Kind: consensus.InputMessage, Message: m})
		Describe(m)
		n.restart()
		n.Inspect()
	})
}

func TestThePauseAfterABlock(t *testing.T) {
	// N2 proposes at height 2. It has a command for that, and so has N3.
	paused := func(id consensus.NodeID) *node {
		n := &node{Tendermint: &Tendermint{id: id}, t: t}
		for _, o := range optionTable {
			n.optionValues = append(n.optionValues, o.Default)
		}
		n.optionValues[optCommitTimeout] = 1000 * ms
		n.restart()
		n.check(!n.runs(CommitTimer), "the first height has no pause")

		n.proposal(0, "blue", noRound)
		n.votes(KindPrecommit, 0, "blue", n.others()...)
		n.sent = nil
		n.command("green")
		n.check(n.height == 2 && n.timers[CommitTimer] == 1000*milli && !n.runs(ProposeTimer), "it pauses")
		return n
	}

	proposer := paused(2)
	proposer.restart()
	proposer.command("green")
	proposer.says()
	proposer.timeout(CommitTimer)
	proposer.says("proposal 2.0 green -1", "prevote 2.0 green")

	late := paused(3)
	late.proposal(0, "green", noRound)
	late.says("prevote 2.0 green")
	late.check(!late.runs(CommitTimer), "the pause is over once another node has begun")

	late.restart()
	late.check(!late.runs(CommitTimer), "a restart within a height has no pause")
}
