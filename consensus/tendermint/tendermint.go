package tendermint

import (
	"slices"

	"parley/consensus"
)

// Tendermint is one node. Only Step changes its state.
type Tendermint struct {
	id    consensus.NodeID
	nodes []consensus.NodeID // all nodes, ascending; never changes
	opt   options
	off   consensus.RuleSet // rules that are switched off

	// The variables of Algorithm 1 (lines 2 to 9).
	height      int
	round       int
	step        step
	decision    [][]statement // by height-1: the proposal that was decided, and its precommits; only grows
	lockedValue value
	lockedRound int
	validValue  []consensus.Entry
	validRound  int

	once  onceFlags
	voted value // the node's last vote in this round

	held         rounds         // the paper's log of messages
	heldBytes    int            // the size of the blocks in held
	evidence     [][2]statement // two statements that contradict each other, for each node that is known to lie
	unchecked    termRange      // the rounds that the rules must check again; empty between steps
	statusesSent int            // how many statuses the node has sent

	pool     []consensus.Entry // commands that wait for a block, the oldest first
	log      []consensus.Entry // the commands of all decided blocks; only grows
	machine  consensus.Machine
	sessions consensus.Sessions
	lessor   consensus.Lessor

	noted notedState
}

// step is the part of a round that a node is in (line 4).
type step uint8

const (
	propose step = iota
	prevote
	precommit
)

// stepAfter returns the step of a node that has made a statement of this kind.
func stepAfter(kind consensus.MessageKind) step { return step(kind - KindProposal) }

// never is the lockedRound and the validRound of a node that has no such value.
const never = -1

// onceFlags says which of the rules that apply once in a round have been applied.
type onceFlags struct{ began, anyPrevotes, prevotesForBlock, anyPrecommits bool }

// The roles, as positions in Protocol.Roles. The proposer keeps its role for the whole round. The others show their step.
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
)

// New returns a node that waits for InputStart (lines 1 to 9).
func New(c consensus.Config) consensus.Engine {
	return &Tendermint{
		id: c.ID, nodes: c.Nodes.Members(), opt: readOptions(c.Settings.Options), off: c.Settings.Off,
		height: 1, lockedRound: never, validRound: never, unchecked: allTerms,
		machine: c.Machine, lessor: consensus.Lessor{Timer: DeadlineTimer, Rule: ruleTime},
	}
}

// Step takes one input and adds what follows from it to out.
func (t *Tendermint) Step(in *consensus.Input, out *consensus.Effects) {
	switch in.Kind {
	case consensus.InputStart:
		t.start(in.Disk, out)
	case consensus.InputMessage:
		t.receive(&in.Message, out)
	case consensus.InputTimer:
		t.handleTimer(in.Timer, in.Now, out)
	case consensus.InputRequest:
		t.handleRequest(&in.Request, out)
	case consensus.InputConfigure:
		t.opt, t.off = readOptions(in.Settings.Options), in.Settings.Off
		t.unchecked = allTerms // a quorum may be smaller now
		t.scheduleGossip(out)
	}
	t.applyRules(out)
	t.noteChanges(out)
	// No node leads for long, so all wait for deadlines. They wait in turn, so that usually one of them is enough.
	delay := consensus.Duration(slices.Index(t.nodes, t.id)) * t.opt.propose
	t.lessor.Update(t.machine, true, t.term(), in.Now, delay, out)
}

// receive passes a message to its handler. It ignores invalid messages and those from outside the cluster.
func (t *Tendermint) receive(m *consensus.Message, out *consensus.Effects) {
	body, ok := decode(m)
	switch {
	case !ok || m.From == t.id || !slices.Contains(t.nodes, m.From):
		out.Fire(ruleMalformed, 0, m.From, t.term())
	case m.Kind == KindCommand:
		t.addToPool(body.commands[0], out)
	case m.Kind == KindStatus:
		t.answerStatus(m.From, heightOf(m.Term), body.summaries, out)
	default:
		for _, s := range body.statements {
			t.hold(s, out)
		}
	}
}

// handleTimer handles a timer.
func (t *Tendermint) handleTimer(timer consensus.TimerID, now consensus.Time, out *consensus.Effects) {
	switch timer {
	case ProposeTimer:
		t.onTimeoutPropose(out)
	case PrevoteTimer:
		t.onTimeoutPrevote(out)
	case PrecommitTimer:
		t.onTimeoutPrecommit(out)
	case GossipTimer:
		t.sendStatus(out)
	case DeadlineTimer:
		for _, request := range t.lessor.HandleTimer(t.machine, t.term(), now, out) {
			t.spread(consensus.Entry{Client: request.Client, Seq: request.Seq, Command: request.Command}, out)
		}
	}
}

// broadcast signs a statement for the present round, writes it to the disk, and sends it to all nodes. The node
// itself gets it at once.
func (t *Tendermint) broadcast(s statement, out *consensus.Effects) {
	s.signer, s.term = t.id, t.term()
	t.save(recordSigned, []statement{s}, out)
	t.hold(s, out)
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
	c.decision, c.log, c.evidence = slices.Clip(t.decision), slices.Clip(t.log), slices.Clip(t.evidence)
	c.held, c.pool = t.held.clone(), slices.Clone(t.pool)
	c.machine, c.sessions, c.lessor = t.machine.Clone(), t.sessions.Clone(), t.lessor.Clone()
	return &c
}

// termOf returns a height and a round as one number. heightOf and roundOf take it apart.
func termOf(height, round int) consensus.Term {
	return consensus.Term(height*consensus.RoundsPerHeight + round)
}

func heightOf(t consensus.Term) int { return int(t / consensus.RoundsPerHeight) }

func roundOf(t consensus.Term) int { return int(t % consensus.RoundsPerHeight) }

// term returns the present height and round.
func (t *Tendermint) term() consensus.Term { return termOf(t.height, t.round) }

// termAt returns a round of the present height, as a number for the sentence of a rule.
func (t *Tendermint) termAt(round int) uint32 { return uint32(termOf(t.height, round)) }

// currentRound returns the statements of the present round.
func (t *Tendermint) currentRound() round { return t.held.at(t.term()) }

// fire notes that a rule fired. Its sentence has the value as {entry}, and the number as {a}.
func (t *Tendermint) fire(out *consensus.Effects, rule consensus.RuleID, outcome uint8, v value, a uint32) {
	out.Fire(rule, outcome, v.client, t.term(), a, v.seq)
}
