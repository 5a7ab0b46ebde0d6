package quorum

import (
	"slices"

	"parley/consensus"
	"parley/consensus/spec"
)

// node is a replica and a coordinator. Only Step changes its state.
type node struct {
	id           consensus.NodeID
	nodes        consensus.NodeSet
	options      []int64 // never changed in place
	machineInfo  *consensus.MachineInfo
	emptyMachine consensus.Machine // never changes

	// On disk.
	registers []write // ascending by key
	hints     hints   // at most one for each replica and key
	// lastIssued is the last timestamp that this node has given to a write, for any key. Replicas could not tell two writes
	// with the same timestamp apart.
	lastIssued consensus.Term
	// lastWrites has the number of each client's last write to this node. A late copy of that request would get a new
	// timestamp, and overwrite later writes.
	lastWrites  [consensus.ClientsMax]uint32
	recordCount int `disk:"-"` // see compactDisk

	operations []operation               // at most one for each client, oldest first
	queue      []consensus.Request       // writes that wait for an unused millisecond; their clients have no operation
	awaited    hints                     // writes that become hints unless their acks arrive in time
	isRunning  [consensus.TimersMax]bool // see runTimer
	// lastRefusals has the number of each client's last unsupported command. A late copy of a refused delete must not take
	// effect once tombstones are on.
	lastRefusals [consensus.ClientsMax]uint32

	// The failure detector. Both are zero while it is off.
	silences []byte // by NodeID-1: the gossip rounds since the last news of that node, at most downAfter
	down     consensus.NodeSet

	// What the trace shows; see noteActivity.
	role             uint8
	term, lastStored consensus.Term `disk:"-"`
	tally            consensus.NodeSet
}

// write is a client's command that overwrites a key. It is also the value of a register, where a delete is a tombstone. Its
// timestamp is 0 if the key was never written.
type write struct {
	key               string
	timestamp         consensus.Term // see spec.TermTimestamp
	consensus.Request                // its Command is never changed in place
}

// The roles, as positions in Protocol.Roles. They are also the phases of an operation.
const (
	idle uint8 = iota
	reading
	repairing
	asking
	writing
)

// The timers, as positions in Protocol.Timers.
const (
	retryTimer consensus.TimerID = iota // all operations share it
	queueTimer
	gossipTimer
	ackTimer // all of node.awaited share it
	hintTimer
)

func newNode(c consensus.Config) consensus.Engine {
	return &node{id: c.ID, nodes: c.Nodes, options: slices.Clone(c.Settings.Options), machineInfo: c.Info, emptyMachine: c.Machine}
}

// Step handles one input and adds its effects to out.
func (n *node) Step(in *consensus.Input, out *consensus.Effects) {
	switch in.Kind {
	case consensus.InputStart:
		n.start(in.Disk, out)
	case consensus.InputMessage:
		n.receive(&in.Message, out)
	case consensus.InputTimer:
		n.handleTimer(in.Timer, in.Now, out)
	case consensus.InputRequest:
		n.handleRequest(in.Request, in.Now, out)
	case consensus.InputConfigure:
		n.options = slices.Clone(in.Settings.Options)
		n.configureDetector(downAfter, out)
		for i := range n.operations { // a lower level may already be met
			n.advance(&n.operations[i], out)
		}
	}
	n.operations = slices.DeleteFunc(n.operations, func(op operation) bool { return op.phase == idle })

	newest := &operation{}
	for i := range n.operations {
		if op := &n.operations[i]; op.isActive() {
			newest = op
		}
	}
	n.runTimer(retryTimer, newest.isActive(), optRetry, out)
	n.runTimer(ackTimer, len(n.awaited) > 0, optRequestTimeout, out)
	n.runTimer(hintTimer, n.hasHintsToSend(), optHintInterval, out)
	n.noteActivity(newest, out)
	n.compactDisk(out)
}

// runTimer keeps a timer running for as long as it is needed. The option is its period.
func (n *node) runTimer(timer consensus.TimerID, isNeeded bool, option int, out *consensus.Effects) {
	switch {
	case isNeeded && !n.isRunning[timer]:
		out.SetTimer(timer, consensus.Duration(n.option(option)))
	case !isNeeded && n.isRunning[timer]:
		out.CancelTimer(timer)
	}
	n.isRunning[timer] = isNeeded
}

func (n *node) handleTimer(timer consensus.TimerID, now consensus.Time, out *consensus.Effects) {
	switch timer {
	case retryTimer:
		n.retransmit(out)
	case queueTimer:
		n.dequeue(now, out)
	case gossipTimer:
		n.endGossipRound(out)
	case ackTimer:
		n.expireAcks(out)
	case hintTimer:
		n.sendHints(out)
	default:
		return
	}
	n.isRunning[timer] = false
}

// receive passes a message to its handler. It ignores invalid ones.
func (n *node) receive(m *consensus.Message, out *consensus.Effects) {
	b, ok := decodeBody(m.Data)
	if m.Kind == kindGossip {
		ok = len(m.Data) == n.nodes.Len()
	}
	switch ok = ok && n.peers().Has(m.From); {
	case ok && m.Kind == kindGossip:
		n.handleGossip(m, out)
	case ok && (m.Kind == kindRead || m.Kind == kindAsk):
		n.report(m, b, out)
	case ok && (m.Kind == kindWrite || m.Kind == kindRepair || m.Kind == kindHint) && b.value.timestamp != 0:
		n.store(&b.value, out)
		b.value.Request = consensus.Request{}
		n.send(m.From, kindAck, consensus.FlagReply, b, out)
	case ok && (m.Kind == kindValue || m.Kind == kindTimestamp || m.Kind == kindAck):
		n.handleReply(m, &b, out)
	default:
		out.Fire(ruleIgnore, ignoredInvalid, m.From, m.Term)
	}
}

func (n *node) send(to consensus.NodeID, kind consensus.MessageKind, flags consensus.MessageFlags, b body, out *consensus.Effects) {
	out.Send(consensus.Message{From: n.id, To: to, Kind: kind, Flags: flags, Term: b.value.timestamp}, b.appendTo(out.Buffer()))
}

// noteActivity notes the node's role, timestamp and tally. A trace has one of each for a node, so it can show only one
// operation.
func (n *node) noteActivity(shown *operation, out *consensus.Effects) {
	term := n.lastStored
	if shown.phase == writing || shown.phase == repairing {
		term = shown.value.timestamp
	}
	if term != n.term {
		n.term = term
		out.Note(consensus.Note{Kind: consensus.NoteTerm, Term: term})
	}
	out.SetRole(&n.role, shown.phase)
	out.SetTally(&n.tally, shown.replied)
}

// machineOf returns a state machine that has only the given write.
func (n *node) machineOf(w *write) consensus.Machine {
	m := n.emptyMachine.Clone()
	if w.timestamp != 0 {
		m.Apply(w.Command)
	}
	return m
}

func (n *node) option(i int) int64 { return spec.OptionValue(optionTable[:], n.options, i) }

// Inspect returns the state that the page and the tests see.
func (n *node) Inspect() consensus.State {
	state := consensus.State{Role: n.role, Term: n.term, FirstIndex: 1}
	for i := range n.registers {
		state.Machine = append(state.Machine, n.machineOf(&n.registers[i]).Inspect()...)
	}
	list := consensus.FieldList{Group: "On disk"} // the trace has the registers and the hints
	list.AddText("last timestamp issued", protocol.TermText(n.lastIssued))
	list.Group = "In memory"
	list.AddText("role", roleTable[n.role].Name)
	list.AddNumber("pending requests", uint32(len(n.operations)+len(n.queue)))
	if n.down.Len() > 0 {
		list.AddText("considered down", n.down.String())
	}
	state.Fields = list.Fields
	return state
}

// Clone returns an independent copy.
func (n *node) Clone() consensus.Engine {
	c := *n
	c.emptyMachine = n.emptyMachine.Clone()
	c.registers = slices.Clone(n.registers)
	c.operations = slices.Clone(n.operations)
	c.queue = slices.Clone(n.queue)
	c.silences = slices.Clone(n.silences)
	c.hints = slices.Clone(n.hints)
	c.awaited = slices.Clone(n.awaited)
	return &c
}
