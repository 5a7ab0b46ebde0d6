package caspaxos

import (
	"slices"
	"strings"

	"parley/consensus"
	"parley/consensus/spec"
)

// node is an acceptor and a proposer. Only Step changes its state.
type node struct {
	id           consensus.NodeID
	nodes        consensus.NodeSet
	settings     consensus.Settings
	rand         consensus.Rand
	now          consensus.Time
	machineInfo  *consensus.MachineInfo
	emptyMachine consensus.Machine // never changes

	// On disk.
	registers []register // ascending by key
	// lastWrites has the number of each client's last write to this node, so that a copy of it is not proposed again.
	lastWrites  [consensus.ClientsMax]uint32
	recordCount int `disk:"-"` // see compactDisk

	highestBallot consensus.Term // of all keys, so that a ballot identifies one proposal
	lastPromise   consensus.Term `disk:"-"`
	proposals     []proposal     // one for each key with requests, the one that is due first at the front

	// What the trace shows; see noteActivity.
	role  uint8
	term  consensus.Term `disk:"-"`
	tally consensus.NodeSet
}

// register is the state of an acceptor for one key.
type register struct {
	key      string
	promised consensus.Term
	accepted value
}

// value is what a proposer asks the acceptors to accept. The zero value is that of a register that was never written.
type value struct {
	ballot consensus.Term
	state  []byte // the saved state machine; empty for its initial state. It is never changed in place.

	// The algorithm does not need these. They let the page and the checks follow where a value came from.
	base   consensus.Term   // the ballot of the value that phase 1 found
	client consensus.NodeID // with seq, the last request that changed the state
	seq    uint32
}

// A ballot is round*ballotsPerRound + the ID of its proposer (section 2.1). After roundMax, a proposer starts no new one.
const ballotsPerRound, roundMax = spec.BallotsPerRound, 1 << 24

// The roles, as positions in Protocol.Roles. They are also the phases of a proposal.
const (
	waiting uint8 = iota
	preparing
	proposing
)

// retryTimer is the only timer. It runs for the first of node.proposals.
const retryTimer consensus.TimerID = 0

func newNode(c consensus.Config) consensus.Engine {
	return &node{
		id: c.ID, nodes: c.Nodes, settings: c.Settings, rand: consensus.Rand(c.Seed),
		machineInfo: c.Info, emptyMachine: c.Machine,
	}
}

// Step handles one input and adds its effects to out.
func (n *node) Step(in *consensus.Input, out *consensus.Effects) {
	n.now = in.Now
	dueBefore, wasRunning := n.firstDue()

	switch in.Kind {
	case consensus.InputStart:
		n.start(in.Disk, out)
	case consensus.InputMessage:
		n.receive(&in.Message, out)
	case consensus.InputTimer:
		if wasRunning {
			n.handleTimeout(&n.proposals[0], out)
		}

		// The timer has expired, so it must be set again below even if the first due time stays the same.
		wasRunning = false
	case consensus.InputRequest:
		n.handleRequest(in.Request, out)
	case consensus.InputConfigure:
		n.settings = consensus.Settings{Off: in.Settings.Off, Options: slices.Clone(in.Settings.Options)}
	}

	// All proposals share one timer, which belongs to the one at the front. That must be the first that is due.
	n.proposals = slices.DeleteFunc(n.proposals, func(p proposal) bool { return len(p.requests) == 0 })
	for i := 1; i < len(n.proposals); i++ {
		if n.proposals[i].due < n.proposals[0].due {
			n.proposals[0], n.proposals[i] = n.proposals[i], n.proposals[0]
		}
	}

	switch due, isNeeded := n.firstDue(); {
	case isNeeded && (due != dueBefore || !wasRunning):
		out.SetTimer(retryTimer, min(max(due-n.now, 0), n.proposals[0].wait)) // the clock may have jumped
	case !isNeeded && wasRunning:
		out.CancelTimer(retryTimer)
	}

	n.noteActivity(out)
	n.compactDisk(out)
}

func (n *node) firstDue() (due consensus.Time, exists bool) {
	if len(n.proposals) == 0 || n.proposals[0].due == never {
		return 0, false
	}
	return n.proposals[0].due, true
}

// receive passes a message to its handler. It ignores invalid ones.
func (n *node) receive(m *consensus.Message, out *consensus.Effects) {
	b, ok := decodeBody(m.Data)
	ok = ok && n.nodes.Has(m.From) && m.From != n.id && m.Term >= ballotsPerRound
	switch owner := protocol.Proposer(m.Term); {
	case ok && m.Kind == kindPrepare && owner == m.From:
		n.handlePrepare(m, b.key, out)
	case ok && m.Kind == kindAccept && owner == m.From && b.value.ballot == m.Term && b.value.base < m.Term:
		n.handleAccept(m, &b, out)
	case ok && (m.Kind == kindPromise || m.Kind == kindAccepted):
		n.handleReply(m, &b, out)
	default:
		out.Fire(ruleIgnore, ignoredInvalid, m.From, m.Term)
	}
}

// noteActivity notes the node's role, ballot and tally. A trace has one of each for a node, so these are from its newest
// ballot if it works on several keys.
func (n *node) noteActivity(out *consensus.Effects) {
	shown := &proposal{}
	for i := range n.proposals {
		if p := &n.proposals[i]; p.phase != waiting && p.ballot > shown.ballot {
			shown = p
		}
	}
	term := shown.ballot
	if term == 0 {
		term = n.lastPromise
	}
	if term != n.term {
		n.term = term
		out.Note(consensus.Note{Kind: consensus.NoteTerm, Term: term})
	}
	out.SetRole(&n.role, shown.phase)
	out.SetTally(&n.tally, shown.granted)
}

// register returns the register of a key, which may be new. The pointer is valid until another register is added.
func (n *node) register(key string) *register {
	i, found := slices.BinarySearchFunc(n.registers, key, func(r register, key string) int { return strings.Compare(r.key, key) })
	if !found {
		n.registers = slices.Insert(n.registers, i, register{key: key})
	}
	return &n.registers[i]
}

// machineOf returns a state machine with the contents of a value.
func (n *node) machineOf(v *value) consensus.Saver {
	m := n.emptyMachine.Clone().(consensus.Saver)
	m.Load(v.state) // refuses an empty state, which leaves the initial one
	return m
}

func (n *node) majority() int { return n.nodes.Len()/2 + 1 }

func (n *node) isOff(r consensus.RuleNumber) bool { return n.settings.Off.Has(r) }

func (n *node) duration(option int) consensus.Duration {
	return consensus.Duration(spec.OptionValue(optionTable[:], n.settings.Options, option))
}

// Clone returns an independent copy.
func (n *node) Clone() consensus.Engine {
	c := *n
	c.emptyMachine = n.emptyMachine.Clone()
	c.registers = slices.Clone(n.registers)
	c.proposals = slices.Clone(n.proposals)
	for i := range c.proposals {
		c.proposals[i].requests = slices.Clone(c.proposals[i].requests)
	}
	return &c
}
