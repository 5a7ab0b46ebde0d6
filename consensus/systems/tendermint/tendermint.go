package tendermint

import (
	"slices"

	"parley/consensus"
	"parley/consensus/spec"
)

// Tendermint is one node. Only Step changes its state.
type Tendermint struct {
	id       consensus.NodeID
	nodes    []consensus.NodeID // all nodes, ascending; never changes
	options  options
	rulesOff consensus.RuleSet

	// The variables of Algorithm 1 (lines 2 to 9).
	height      int
	round       int
	step        step
	decision    [][]statement // by height-1: the proposal that was decided, and its precommits; only grows
	lockedValue value
	lockedRound int
	validValue  []consensus.Entry
	validRound  int

	isPausing   bool // while CommitTimer runs
	appliedOnce onceFlags
	lastVote    value // in this round

	messageLog      rounds         // the statements that the node holds
	messageLogBytes int            // the size of the blocks in messageLog
	evidence        [][2]statement // two statements that contradict each other, for each node that is known to lie
	uncheckedTerms  termRange      // the rounds that the rules must check again; empty between steps
	statusesSent    int            // the number of status messages so far; selects the next gossip peer

	pool       []consensus.Entry // commands that wait for a block, the oldest first
	commandLog []consensus.Entry // the commands of all decided blocks; only grows
	machine    consensus.Machine
	sessions   consensus.Sessions
	lessor     consensus.Lessor // waits for the deadlines of the machine

	lastNoted notedState
}

// step is the part of a round that a node is in (line 4).
type step uint8

const (
	propose step = iota
	prevote
	precommit
)

// stepAfter returns the step of a node that has made a statement of this kind.
func stepAfter(kind consensus.MessageKind) step {
	switch kind {
	case KindPrevote:
		return prevote
	case KindPrecommit:
		return precommit
	}
	return propose
}

// noRound is the lockedRound and the validRound of a node that has no such value.
const noRound = -1

// onceFlags records which of the rules that apply once in a round have been applied.
type onceFlags struct{ roundBegun, anyPrevotes, prevotesForBlock, anyPrecommits bool }

// The roles, as positions in Protocol.Roles. The proposer keeps its role for the whole round. The role of any other node
// follows its step.
const (
	Validator uint8 = iota
	Prevoted
	Precommitted
	Proposer
)

// The timers, as positions in Protocol.Timers.
const (
	ProposeTimer consensus.TimerID = iota
	PrevoteTimer
	PrecommitTimer
	GossipTimer
	DeadlineTimer
	CommitTimer
)

// New returns a node that waits for InputStart (lines 1 to 9).
func New(c consensus.Config) consensus.Engine {
	return &Tendermint{
		id: c.ID, nodes: c.Nodes.Members(), options: readOptions(c.Settings.Options), rulesOff: c.Settings.Off,
		height: 1, lockedRound: noRound, validRound: noRound, uncheckedTerms: allTerms,
		machine: c.Machine, lessor: consensus.Lessor{Timer: DeadlineTimer, Rule: ruleTimeThroughLog},
	}
}

// Step handles one input and adds its effects to out.
func (t *Tendermint) Step(in *consensus.Input, out *consensus.Effects) {
	switch in.Kind {
	case consensus.InputStart:
		t.start(in.Disk, out)
	case consensus.InputMessage:
		t.handleMessage(&in.Message, out)
	case consensus.InputTimer:
		t.handleTimer(in.Timer, in.Now, out)
	case consensus.InputRequest:
		t.handleRequest(&in.Request, out)
	case consensus.InputConfigure:
		t.options = readOptions(in.Settings.Options)
		t.rulesOff = in.Settings.Off
		t.uncheckedTerms = allTerms // a quorum may be smaller now
		t.scheduleGossip(out)
	}

	t.applyRules(out)
	t.noteChanges(out)
	t.watchDeadlines(in.Now, out)
}

// watchDeadlines sets the timer for the next deadline of the state machine. Other algorithms leave this to the leader.
// Here every node does it, because the proposer changes in each round. Each node has a different delay, so that
// usually only one reports a deadline.
func (t *Tendermint) watchDeadlines(now consensus.Time, out *consensus.Effects) {
	const isLeader = true
	delay := consensus.Duration(slices.Index(t.nodes, t.id)) * t.options.proposeTimeout
	t.lessor.Update(t.machine, isLeader, t.term(), now, delay, out)
}

// handleMessage passes a message to its handler. It ignores invalid messages and those from outside the cluster.
func (t *Tendermint) handleMessage(m *consensus.Message, out *consensus.Effects) {
	body, ok := decodeMessage(m)
	switch {
	case !ok || m.From == t.id || !slices.Contains(t.nodes, m.From):
		out.Fire(ruleMalformed, 0, m.From, t.term())
	case m.Kind == KindCommand:
		t.addToPool(body.commands[0], out)
	case m.Kind == KindStatus:
		t.responseStatus(m.From, heightOf(m.Term), body.summaries, out)
	default:
		for _, s := range body.statements {
			if heightOf(s.term) > t.height+futureHeightsKept {
				t.applyRules(out) // Decide the earlier heights of the message first, or s would be dropped.
			}
			t.acceptStatement(s, out)
		}
	}
}

func (t *Tendermint) handleTimer(timer consensus.TimerID, now consensus.Time, out *consensus.Effects) {
	switch timer {
	case ProposeTimer:
		t.onTimeoutPropose(out)
	case PrevoteTimer:
		t.onTimeoutPrevote(out)
	case PrecommitTimer:
		t.onTimeoutPrecommit(out)
	case CommitTimer:
		t.isPausing = false
	case GossipTimer:
		t.sendStatus(out)
	case DeadlineTimer:
		for _, request := range t.lessor.HandleTimer(t.machine, t.term(), now, out) {
			t.broadcastCommand(consensus.Entry{Client: request.Client, Seq: request.Seq, Command: request.Command}, out)
		}
	}
}

// broadcast signs a statement for the present round, writes it to the disk, and sends it to all nodes. The node
// also adds it to its own message log.
func (t *Tendermint) broadcast(s statement, out *consensus.Effects) {
	s.signer, s.term = t.id, t.term()
	for _, heard := range t.roundProof() {
		t.writeRecord(recordProof, []statement{heard}, out)
	}
	t.writeRecord(recordSigned, []statement{s}, out)
	t.acceptStatement(s, out)
	t.sendToAll(s.message(), out)
}

// sendToAll sends a message to all other nodes.
func (t *Tendermint) sendToAll(m consensus.Message, out *consensus.Effects) {
	m.From = t.id
	for _, m.To = range t.nodes {
		if m.To != t.id {
			out.Send(m, m.Data)
		}
	}
}

// Clone returns an independent copy. Lists that only grow are shared.
func (t *Tendermint) Clone() consensus.Engine {
	c := *t
	c.decision = slices.Clip(t.decision)
	c.commandLog = slices.Clip(t.commandLog)
	c.evidence = slices.Clip(t.evidence)

	c.messageLog = t.messageLog.clone()
	c.pool = slices.Clone(t.pool)
	c.machine = t.machine.Clone()
	c.sessions = t.sessions.Clone()
	c.lessor = t.lessor.Clone()
	return &c
}

// termOf returns a height and a round as one number. heightOf and roundOf take it apart.
func termOf(height, round int) consensus.Term {
	return consensus.Term(height*spec.RoundsPerHeight + round)
}

func heightOf(t consensus.Term) int { return int(t / spec.RoundsPerHeight) }

func roundOf(t consensus.Term) int { return int(t % spec.RoundsPerHeight) }

// term returns the present height and round.
func (t *Tendermint) term() consensus.Term { return termOf(t.height, t.round) }

// termOfRound returns the term of a round of the present height, as an argument for fireRule.
func (t *Tendermint) termOfRound(round int) uint32 { return uint32(termOf(t.height, round)) }

// currentRound returns the statements of the present round.
func (t *Tendermint) currentRound() round { return t.messageLog.ofTerm(t.term()) }

// fireRule notes that a rule fired. outcome selects the rule's sentence, and is 0 if there is only one. In the
// sentence, v fills the placeholder {entry}, and number fills {a}.
func (t *Tendermint) fireRule(out *consensus.Effects, rule consensus.RuleNumber, outcome uint8, v value, number uint32) {
	out.Fire(rule, outcome, v.client, t.term(), number, v.seq)
}
