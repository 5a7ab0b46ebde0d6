package plugin

import (
	"errors"
	"slices"
	"strconv"

	"parley/consensus"
	"parley/internal/phrase"
)

// KindsMax is the number of kinds of messages. Engines count them from 1, and kind 1 is consensus.KindEngine.
const KindsMax = 32

// hostFunction is a function that an engine can import. It has either runOnNode or runOnProcess.
type hostFunction struct {
	name                    string
	paramCount, resultCount int
	// If the last two parameters are the address and the length of a list, elementSize is the size of an element in bytes.
	elementSize int
	// runOnNode changes the node or its effects, so the call is recorded on the tape. An error is a mistake of the engine.
	runOnNode func(n *nodeState, c *importCall) (uint32, error)
	// trimCall removes data from a call if the node already has it, so that the tape stays small.
	trimCall func(n *nodeState, c *importCall)
	// runOnProcess changes only the process, so the call is not recorded.
	runOnProcess func(p *process, args []uint32) uint32
}

// importCall is a call from the plugin to a function that it imports, with the bytes that its parameters point to.
type importCall struct {
	function *hostFunction
	args     [6]uint32
	data     []byte
}

// parleyModule is the name of the module with parleyFunctions. All parameters and results are of the type i32.
// Shared links replay runs with these functions, so you may add functions but must not change any.
const parleyModule = "parley"

var parleyFunctions = []*hostFunction{
	// read(address) copies the node's read buffer to address: the data of the input, or the result of the last call
	// of apply, save or machine.
	{name: "read", paramCount: 1, runOnProcess: func(p *process, args []uint32) uint32 {
		const bytesPerCall = 16 << 10 // A large read counts as several calls.
		p.callCount += len(p.nodeState.readBuffer) / bytesPerCall
		if p.callCount <= CallsMax {
			p.writeMemory(args[0], []byte(p.nodeState.readBuffer))
		}
		return 0
	}},
	// send(to, kind, term, flags, address, size) sends a message. The receiver and the page get kind, term and flags.
	{name: "send", paramCount: 6, elementSize: 1, runOnNode: (*nodeState).send},
	// set_timer(timer, microseconds) starts or restarts a timer. A negative time stops it.
	{name: "set_timer", paramCount: 2, runOnNode: (*nodeState).setTimer},
	// append(address, size) adds bytes to the disk. After a crash, the disk may have only some of them.
	{name: "append", paramCount: 2, elementSize: 1, runOnNode: func(n *nodeState, c *importCall) (uint32, error) {
		n.out.Write = append(n.out.Write, c.data...)
		return 0, nil
	}},
	// replace(address, size) replaces the contents of the disk, completely or not at all.
	{name: "replace", paramCount: 2, elementSize: 1, runOnNode: func(n *nodeState, c *importCall) (uint32, error) {
		n.out.Write = append(n.out.Write[:0], c.data...)
		n.out.Replace = true
		return 0, nil
	}},
	// answer(client, number, address, size) answers a request.
	{name: "answer", paramCount: 4, elementSize: 1, runOnNode: (*nodeState).respond},
	// refuse(client, number, leader) tells a client to ask the leader, or any other node if that is 0.
	{name: "refuse", paramCount: 3, runOnNode: (*nodeState).refuse},

	// apply(index, client, number, address, size) gives a command to the state machine of the run, and returns the size
	// of its response. A repeated request has no effect and gets the same response. Client 0 marks an entry without a
	// request.
	{name: "apply", paramCount: 5, resultCount: 1, elementSize: 1, runOnNode: (*nodeState).apply},
	// save() returns the size of a snapshot of the state machine. load(address, size) restores one.
	{name: "save", resultCount: 1, runOnNode: (*nodeState).save},
	{name: "load", paramCount: 2, elementSize: 1, runOnNode: (*nodeState).load},
	// machine() returns the size of the name of the state machine, for an engine that implements the machine itself.
	{name: "machine", resultCount: 1, runOnNode: func(n *nodeState, _ *importCall) (uint32, error) {
		return n.setReadBuffer(n.machineInfo.Name), nil
	}},

	// note(role, term, vote, leader, commit) reports the state of the node. Only the last call of a step counts.
	{name: "note", paramCount: 5, runOnNode: (*nodeState).noteState},
	// note_log(first, address, count) reports the whole log from index first on. The entries before it are in a
	// snapshot. An entry is three numbers of 32 bits: its term, its client, and the number of its request.
	{name: "note_log", paramCount: 3, elementSize: logEntrySize, trimCall: (*nodeState).trimKnownEntries, runOnNode: (*nodeState).noteLog},
	// note_apply(index, client, number, repeated) reports what an engine has applied to a state machine of its own.
	{name: "note_apply", paramCount: 4, runOnNode: func(n *nodeState, c *importCall) (uint32, error) {
		return 0, n.notes.addApplied(c.args[0], c.args[1], c.args[2], c.args[3] != 0)
	}},
	printFunction,
	// trace_output() makes each line that the node prints from now on an event.
	{name: "trace_output", runOnNode: func(n *nodeState, _ *importCall) (uint32, error) {
		n.tracesOutput = true
		return 0, nil
	}},
}

// print(address, size) prints text. The inspector shows the last lines, and so does the report of a crash.
var printFunction = &hostFunction{name: "print", paramCount: 2, elementSize: 1, runOnNode: func(n *nodeState, c *importCall) (uint32, error) {
	n.outputTail += string(c.data[max(0, len(c.data)-outputTailMax):])
	n.outputTail = n.outputTail[max(0, len(n.outputTail)-outputTailMax):]
	n.outputBytes += len(c.data)
	return 0, nil
}}

// outputTailMax is the number of printed bytes that a node keeps.
const outputTailMax = 8 << 10

// outputSince returns what the node has printed after its first byteCount bytes, as far as it has kept that.
func (n *nodeState) outputSince(byteCount int) string {
	return n.outputTail[max(0, len(n.outputTail)-(n.outputBytes-byteCount)):]
}

// findHostFunction returns the function that implements an import, or nil.
func findHostFunction(module, name string) *hostFunction {
	hasName := func(f *hostFunction) bool { return f.name == name }
	if i := slices.IndexFunc(parleyFunctions, hasName); i >= 0 && module == parleyModule {
		return parleyFunctions[i]
	}
	if module != wasiModule {
		return nil
	}
	if i := slices.IndexFunc(wasiFunctions, hasName); i >= 0 {
		return wasiFunctions[i]
	}
	return wasiFallback
}

// nodeState is the part of a node's state that is stored outside the plugin's WebAssembly memory.
type nodeState struct {
	id           consensus.NodeID
	nodes        consensus.NodeSet
	machineInfo  *consensus.MachineInfo
	machine      consensus.Machine
	usesMachine  bool
	sessions     consensus.Sessions
	notes        noteBuilder
	outputTail   string // the end of what the engine has printed
	outputBytes  int    // the number of all bytes that the engine has printed
	tracesOutput bool

	readBuffer string // the bytes for the next call of read
	out        *consensus.Effects
}

func (n *nodeState) beginStep(call *exportCall, out *consensus.Effects) {
	n.readBuffer, n.out = call.data, out
}

func (n *nodeState) clone() nodeState {
	c := *n
	c.machine = n.machine.Clone()
	c.sessions = n.sessions.Clone()
	c.notes = n.notes.clone()
	c.readBuffer, c.out = "", nil // These belong to one step.
	return c
}

func (n *nodeState) execute(c *importCall) (uint32, error) { return c.function.runOnNode(n, c) }

// setReadBuffer stores b for the next call of read, and returns its length.
func (n *nodeState) setReadBuffer(b string) uint32 {
	n.readBuffer = b
	return uint32(len(b))
}

// toNodeID checks a node number from the engine. 0 is valid, and means no node.
func (n *nodeState) toNodeID(number uint32) (consensus.NodeID, error) {
	if number > uint32(n.nodes.Len()) {
		return consensus.None, phrase.Errorf("there is no node {1}; the nodes are 1 to {2}", formatSigned(number), n.nodes.Len())
	}
	return consensus.NodeID(number), nil
}

// toClientID checks a client number from the engine, which got it as a parameter of parley_request.
func toClientID(number uint32) (consensus.NodeID, error) {
	if id := consensus.NodeID(number); uint32(id) == number && id.IsClient() {
		return id, nil
	}
	return consensus.None, phrase.Errorf("there is no client {1}; use the number that came with the request",
		formatSigned(number))
}

// formatSigned formats a parameter as the i32 that the engine has passed.
func formatSigned(number uint32) string { return strconv.Itoa(int(int32(number))) }

func longMessageError() error {
	return phrase.Errorf("a message can be at most {1} bytes", consensus.MessageMax)
}

const allFlags = consensus.FlagReply | consensus.FlagYes | consensus.FlagNo | consensus.FlagPayload

func (n *nodeState) send(c *importCall) (uint32, error) {
	to, err := n.toNodeID(c.args[0])
	kind := c.args[1]
	term := consensus.Term(c.args[2])
	flags := consensus.MessageFlags(c.args[3]) & allFlags
	switch {
	case err != nil:
		return 0, err
	case to == consensus.None || to == n.id:
		return 0, phrase.Errorf("a message must go to another node, from 1 to {1}", n.nodes.Len())
	case kind < 1 || kind > KindsMax:
		return 0, phrase.Errorf("message kinds are 1 to {1}", KindsMax)
	case len(c.data) > consensus.MessageMax:
		return 0, longMessageError()
	}

	messageKind := consensus.KindEngine + consensus.MessageKind(kind-1) // Engines count kinds from 1.
	n.out.Send(consensus.Message{From: n.id, To: to, Kind: messageKind, Term: term, Flags: flags}, c.data)
	return 0, nil
}

func (n *nodeState) setTimer(c *importCall) (uint32, error) {
	timer := c.args[0]
	delay := consensus.Duration(int32(c.args[1])) * consensus.Microsecond
	if timer >= consensus.TimersMax {
		return 0, phrase.Errorf("the timers are 0 to {1}", consensus.TimersMax-1)
	}
	n.out.SetTimer(consensus.TimerID(timer), max(delay, -1)) // -1 stops the timer
	return 0, nil
}

func (n *nodeState) respond(c *importCall) (uint32, error) {
	if len(c.data) > consensus.MessageMax {
		return 0, longMessageError()
	}
	client, err := toClientID(c.args[0])
	if err == nil {
		n.out.Respond(consensus.Reply{Client: client, Seq: c.args[1], Status: consensus.StatusDone}, c.data)
	}
	return 0, err
}

func (n *nodeState) refuse(c *importCall) (uint32, error) {
	client, err := toClientID(c.args[0])
	if err != nil {
		return 0, err
	}
	leader, err := n.toNodeID(c.args[2])
	n.out.Respond(consensus.Reply{Client: client, Seq: c.args[1], Status: consensus.StatusNotLeader, Leader: leader}, nil)
	return 0, err
}

func (n *nodeState) apply(c *importCall) (uint32, error) {
	if len(c.data) > consensus.CommandMax {
		return 0, phrase.Errorf("a command can be at most {1} bytes", consensus.CommandMax)
	}
	index, clientNumber, seq := c.args[0], c.args[1], c.args[2]
	result, repeated := []byte(nil), false
	if client, err := toClientID(clientNumber); err == nil { // addApplied reports a wrong client, and accepts 0.
		result, repeated = n.sessions.Apply(n.machine, consensus.Request{Client: client, Seq: seq, Command: c.data})
	}
	n.usesMachine = true
	return n.setReadBuffer(string(result)), n.notes.addApplied(index, clientNumber, seq, repeated)
}

var errNoSnapshots = errors.New("this state machine does not support snapshots")

func (n *nodeState) save(*importCall) (uint32, error) {
	m, ok := n.machine.(consensus.Saver)
	if !ok {
		return 0, errNoSnapshots
	}
	return n.setReadBuffer(string(m.Save(n.sessions.Save(nil)))), nil
}

func (n *nodeState) load(c *importCall) (uint32, error) {
	m, ok := n.machine.(consensus.Saver)
	if !ok {
		return 0, errNoSnapshots
	}
	if rest, ok := n.sessions.Load(c.data); !ok || !m.Load(rest) {
		return 0, errors.New("these bytes are not a snapshot produced by save")
	}
	n.usesMachine = true
	return 0, nil
}
