package guest

import (
	"errors"
	"slices"
	"strconv"

	"parley/consensus"
	"parley/consensus/phrase"
)

// KindsMax is the number of kinds of messages. Engines count them from 1, and kind 1 is consensus.KindEngine.
const KindsMax = 32

// function is a function that an engine can import. It has either do or direct.
type function struct {
	name            string
	params, results int
	// unit is not 0 if the last two parameters are the address and the length of a list. It is the size of an element in bytes.
	unit int
	// do changes the node or its effects, so the call goes on the tape. An error is a mistake of the engine.
	do func(n *node, c *call) (uint32, error)
	// shorten removes the data that the node has already from a call, so that the tape stays small.
	shorten func(n *node, c *call)
	// direct changes only the process.
	direct func(p *process, args []uint32) uint32
}

// call is a call of a function, with the bytes that its parameters point to.
type call struct {
	function *function
	args     [6]uint32
	data     []byte
}

// parleyModule is the name of the module with these functions. All parameters and results are of the type i32.
// Links depend on what they do: add functions, and change none.
const parleyModule = "parley"

var parleyFunctions = []*function{
	// read(address) copies the bytes that Parley has ready: those of the input, or the result of the last call
	// of apply, save or machine.
	{name: "read", params: 1, direct: func(p *process, args []uint32) uint32 {
		if p.callCount += len(p.node.ready) >> 14; p.callCount <= CallsMax { // Each 16 KiB count as one more call.
			p.write(args[0], []byte(p.node.ready))
		}
		return 0
	}},
	// send(to, kind, term, flags, address, size) sends a message. Kind, term and flags arrive with it, and are drawn.
	{name: "send", params: 6, unit: 1, do: (*node).send},
	// set_timer(timer, microseconds) starts or restarts a timer. A negative time stops it.
	{name: "set_timer", params: 2, do: (*node).setTimer},
	// append(address, size) adds bytes to the disk. A crash can leave a part of them.
	{name: "append", params: 2, unit: 1, do: func(n *node, c *call) (uint32, error) {
		n.out.Write = append(n.out.Write, c.data...)
		return 0, nil
	}},
	// replace(address, size) replaces the contents of the disk, completely or not at all.
	{name: "replace", params: 2, unit: 1, do: func(n *node, c *call) (uint32, error) {
		n.out.Write, n.out.Replace = append(n.out.Write[:0], c.data...), true
		return 0, nil
	}},
	// answer(client, number, address, size) answers a request.
	{name: "answer", params: 4, unit: 1, do: (*node).answer},
	// refuse(client, number, leader) tells a client to ask the leader, or any other node if that is 0.
	{name: "refuse", params: 3, do: (*node).refuse},

	// apply(index, client, number, address, size) gives a command to the state machine of the run, and returns the size
	// of its answer. A repeated request has no effect and gets the same answer. Client 0 stands for an entry without a request.
	{name: "apply", params: 5, results: 1, unit: 1, do: (*node).apply},
	// save() returns the size of a snapshot of the state machine. load(address, size) restores one.
	{name: "save", results: 1, do: (*node).save},
	{name: "load", params: 2, unit: 1, do: (*node).load},
	// machine() returns the size of the name of the state machine, for an engine that brings its own.
	{name: "machine", results: 1, do: func(n *node, _ *call) (uint32, error) { return n.offer(n.info.Name), nil }},

	// note(role, term, vote, leader, commit) shows the state of the node. The last call of a step counts.
	{name: "note", params: 5, do: (*node).noteState},
	// note_log(first, address, count) shows the whole log from index first on. The entries before it are in a
	// snapshot. An entry is three numbers of 32 bits: its term, its client, and the number of its request.
	{name: "note_log", params: 3, unit: cellSize, shorten: (*node).shortenLog, do: (*node).noteLog},
	// note_apply(index, client, number, repeated) shows what an engine has applied to a state machine of its own.
	{name: "note_apply", params: 4, do: func(n *node, c *call) (uint32, error) {
		return 0, n.notes.addApplied(c.args[0], c.args[1], c.args[2], c.args[3] != 0)
	}},
	printFunction,
}

// print(address, size) prints text. The inspector shows the last lines, and so does the report of a crash.
var printFunction = &function{name: "print", params: 2, unit: 1, do: func(n *node, c *call) (uint32, error) {
	n.printed += string(c.data[max(0, len(c.data)-printedMax):])
	n.printed, n.printedBytes = n.printed[max(0, len(n.printed)-printedMax):], n.printedBytes+len(c.data)
	return 0, nil
}}

// printedMax is the number of printed bytes that a node keeps.
const printedMax = 8 << 10

// findFunction returns the function that implements an import, or nil.
func findFunction(module, name string) *function {
	named := func(f *function) bool { return f.name == name }
	if i := slices.IndexFunc(parleyFunctions, named); i >= 0 && module == parleyModule {
		return parleyFunctions[i]
	}
	if module != wasiModule {
		return nil
	}
	if i := slices.IndexFunc(wasiFunctions, named); i >= 0 {
		return wasiFunctions[i]
	}
	return wasiRefusal
}

// node is what Parley keeps for an engine, outside its memory.
type node struct {
	id           consensus.NodeID
	nodes        consensus.NodeSet
	info         *consensus.MachineInfo
	machine      consensus.Machine
	usesMachine  bool
	sessions     consensus.Sessions
	notes        notes
	printed      string // the end of what the engine has printed
	printedBytes int    // the number of all bytes that the engine has printed

	ready string // the bytes for the next call of read
	out   *consensus.Effects
}

// begin prepares the node for a step.
func (n *node) begin(x *input, out *consensus.Effects) { n.ready, n.out = x.data, out }

func (n *node) clone() node {
	c := *n
	c.machine, c.sessions, c.notes, c.ready, c.out = n.machine.Clone(), n.sessions.Clone(), n.notes.clone(), "", nil
	return c
}

func (n *node) do(c *call) (uint32, error) { return c.function.do(n, c) }

// offer makes bytes ready for the next call of read, and returns their number.
func (n *node) offer(b string) uint32 {
	n.ready = b
	return uint32(len(b))
}

// nodeOrNone returns the node with a number. 0 is no node.
func (n *node) nodeOrNone(number uint32) (consensus.NodeID, error) {
	if number > uint32(n.nodes.Len()) {
		return consensus.None, phrase.Errorf("there is no node {1}; the nodes are 1 to {2}", formatSigned(number), n.nodes.Len())
	}
	return consensus.NodeID(number), nil
}

// clientOf returns the client with a number, as parley_request has given it.
func clientOf(number uint32) (consensus.NodeID, error) {
	if id := consensus.NodeID(number); uint32(id) == number && id.IsClient() {
		return id, nil
	}
	return consensus.None, phrase.Errorf("there is no client {1}; use the number that came with the request", formatSigned(number))
}

// formatSigned formats a parameter as the i32 that the engine has passed.
func formatSigned(number uint32) string { return strconv.Itoa(int(int32(number))) }

func longMessageError() error {
	return phrase.Errorf("a message has at most {1} bytes", consensus.MessageMax)
}

const allFlags = consensus.FlagReply | consensus.FlagYes | consensus.FlagNo | consensus.FlagPayload

func (n *node) send(c *call) (uint32, error) {
	to, err := n.nodeOrNone(c.args[0])
	kind, flags := c.args[1], consensus.MessageFlags(c.args[3])&allFlags
	switch {
	case err != nil:
		return 0, err
	case to == consensus.None || to == n.id:
		return 0, phrase.Errorf("a message goes to another node, from 1 to {1}", n.nodes.Len())
	case kind < 1 || kind > KindsMax:
		return 0, phrase.Errorf("the kinds of messages are 1 to {1}", KindsMax)
	case len(c.data) > consensus.MessageMax:
		return 0, longMessageError()
	}
	m := consensus.Message{From: n.id, To: to, Kind: consensus.KindEngine + consensus.MessageKind(kind-1), Term: consensus.Term(c.args[2]), Flags: flags}
	n.out.Send(m, c.data)
	return 0, nil
}

func (n *node) setTimer(c *call) (uint32, error) {
	if c.args[0] >= consensus.TimersMax {
		return 0, phrase.Errorf("the timers are 0 to {1}", consensus.TimersMax-1)
	}
	n.out.Set(consensus.TimerID(c.args[0]), max(consensus.Duration(int32(c.args[1]))*consensus.Microsecond, -1))
	return 0, nil
}

func (n *node) answer(c *call) (uint32, error) {
	if len(c.data) > consensus.MessageMax {
		return 0, longMessageError()
	}
	client, err := clientOf(c.args[0])
	if err == nil {
		n.out.Answer(consensus.Reply{Client: client, Seq: c.args[1], Status: consensus.StatusDone}, c.data)
	}
	return 0, err
}

func (n *node) refuse(c *call) (uint32, error) {
	client, err := clientOf(c.args[0])
	if err != nil {
		return 0, err
	}
	leader, err := n.nodeOrNone(c.args[2])
	n.out.Answer(consensus.Reply{Client: client, Seq: c.args[1], Status: consensus.StatusNotLeader, Leader: leader}, nil)
	return 0, err
}

func (n *node) apply(c *call) (uint32, error) {
	if len(c.data) > consensus.CommandMax {
		return 0, phrase.Errorf("a command has at most {1} bytes", consensus.CommandMax)
	}
	index, number := c.args[0], c.args[2]
	result, repeated := []byte(nil), false
	if client, err := clientOf(c.args[1]); err == nil { // addApplied reports a wrong client, and accepts 0.
		result, repeated = n.sessions.Apply(n.machine, consensus.Request{Client: client, Seq: number, Command: c.data})
	}
	n.usesMachine = true
	return n.offer(string(result)), n.notes.addApplied(index, c.args[1], number, repeated)
}

var errNoSnapshots = errors.New("this state machine has no snapshots")

func (n *node) save(*call) (uint32, error) {
	m, ok := n.machine.(consensus.Saver)
	if !ok {
		return 0, errNoSnapshots
	}
	return n.offer(string(m.Save(n.sessions.Save(nil)))), nil
}

func (n *node) load(c *call) (uint32, error) {
	m, ok := n.machine.(consensus.Saver)
	if !ok {
		return 0, errNoSnapshots
	}
	if rest, ok := n.sessions.Load(c.data); !ok || !m.Load(rest) {
		return 0, errors.New("these bytes are not a snapshot that save has made")
	}
	n.usesMachine = true
	return 0, nil
}
