package consensus

import "strconv"

// Engine is one node of a consensus algorithm. Only Step changes its state. The same inputs
// produce the same effects on every platform.
type Engine interface {
	// Step handles one input and adds its effects to out. It must not modify the input, or retain
	// the input, its byte slices or out.
	Step(in *Input, out *Effects)
	// Clone returns an independent copy that behaves identically.
	Clone() Engine
	// Inspect returns the state that the page and the tests see.
	Inspect() State
}

// MemoryReporter is implemented by engines that may hold many commands, responses or snapshots in memory only. The
// host counts them toward the run's memory limit.
type MemoryReporter interface {
	// CachedBytes estimates the size of that data. The result is the same on every platform.
	CachedBytes() int
}

// InputKind indicates which field of an Input is set.
type InputKind uint8

// The inputs of an engine.
const (
	// InputStart starts the node with the contents of Input.Disk. It is always the first
	// input.
	InputStart InputKind = iota + 1
	// InputMessage delivers Input.Message.
	InputMessage
	// InputTimer reports that Input.Timer has expired.
	InputTimer
	// InputRequest delivers a client's Input.Request.
	InputRequest
	// InputConfigure changes Input.Settings while the node runs.
	InputConfigure
	// InputDurable reports that the oldest unconfirmed write with Effects.Confirm is durable.
	InputDurable
	// InputOperations delivers an operator's Input.Operations, which are applied as one change. See Operable.
	InputOperations
	// InputStop asks the node to shut down cleanly, like SIGTERM. The engine calls Effects.Halt in this step or a later one.
	// Only an algorithm with a spec.Protocol.StopLimit gets this input and the next.
	InputStop
	// InputKill ends the process, like SIGKILL, even during a stop. In this last step, the engine does only what the operating
	// system would: it writes what is in the page cache, and closes connections. Effects.Halt is implied.
	InputKill
)

// Input is one event that a node handles.
type Input struct {
	Kind     InputKind
	Now      Time // the node's own clock, which may have an offset and may drift
	Disk     []byte
	Message  Message
	Timer    TimerID
	Request  Request
	Settings Settings

	Operations []Operation

	// WasSuspended reports that manual delivery has held Timer back, so its lateness says nothing about the node.
	WasSuspended bool
}

// MessageKind is a kind of message. KindRequest and KindReply are common to all algorithms;
// the kinds of an algorithm start at KindEngine.
type MessageKind uint8

// The kinds that the contract defines.
const (
	KindRequest MessageKind = 1  // a client's request
	KindReply   MessageKind = 2  // a node's response to a client
	KindEngine  MessageKind = 16 // the first kind available to algorithms
)

// MessageFlags control how the page draws a message. The network ignores them.
type MessageFlags uint8

// The flags of a message.
const (
	FlagReply   MessageFlags = 1 << iota // a reply, drawn hollow
	FlagYes                              // a reply that grants or accepts, drawn with a plus
	FlagNo                               // a reply that denies or rejects, drawn with a minus
	FlagPayload                          // carries client commands
)

// Message is the envelope in which one node sends data to another. It is the same for all engines.
type Message struct {
	From, To NodeID
	Kind     MessageKind
	Flags    MessageFlags
	Term     Term   // the sender's term or ballot
	Data     []byte // the engine's own encoding, at most MessageMax bytes
}

// MessageMax is the maximum length of Message.Data in bytes.
const MessageMax = 1 << 20

// TimerID identifies one of an engine's timers. It is an index into spec.Protocol.Timers.
type TimerID uint8

// TimersMax is the maximum number of timers per engine.
const TimersMax = 8

// Request is a client's command. A client numbers its commands from 1 and reuses a number
// only to retry the same command.
type Request struct {
	Client  NodeID
	Seq     uint32
	Command []byte // at most CommandMax bytes
	Seen    uint64 // the highest Reply.Version among the responses that the client has accepted
}

// Valid reports whether the request is well formed.
func (q *Request) Valid() bool {
	return q.Client.IsClient() && q.Seq > 0 && len(q.Command) <= CommandMax
}

// CommandMax is the maximum length of a command in bytes.
const CommandMax = 1024

// Status is the kind of response to a request.
type Status uint8

// The kinds of responses.
const (
	StatusDone      Status = 1 // the command was applied; Reply.Result is the machine's response
	StatusNotLeader Status = 2 // ask Reply.Leader, or any other node if that is None
	StatusBusy      Status = 3 // too many requests are waiting; try again later
	StatusUnknown   Status = 4 // the command may have taken effect, or may still do so; do not retry it
	// StatusUnsupported refuses a write that the algorithm cannot perform. It requires spec.Protocol.LacksSessions.
	StatusUnsupported Status = 5
	// StatusBehind means that the node's state is older than Request.Seen; ask another node.
	StatusBehind Status = 6
	// StatusTooFewReplicas means that the leader has not appended a write, because too few replicas are in sync; try again later.
	StatusTooFewReplicas Status = 7
	// StatusDisconnected stands for the connection closing as the node's process ends. The command may still take effect,
	// so it requires sessions; ask another node.
	StatusDisconnected Status = 8
	// StatusFailed means that a write has reached only some replicas, and stays there; try again. It requires
	// spec.Protocol.AllowsDuplicates.
	StatusFailed Status = 9
	// StatusUnavailable ends a request that the node has not begun, because it considers too many replicas to be down. It
	// requires spec.Protocol.LacksSessions.
	StatusUnavailable Status = 10
)

// String returns the name of the status.
func (s Status) String() string {
	switch s {
	case StatusDone:
		return "done"
	case StatusNotLeader:
		return "not leader"
	case StatusBusy:
		return "busy"
	case StatusUnknown:
		return "outcome unknown"
	case StatusUnsupported:
		return "unsupported"
	case StatusBehind:
		return "behind"
	case StatusTooFewReplicas:
		return "too few replicas"
	case StatusDisconnected:
		return "disconnected"
	case StatusFailed:
		return "failed"
	case StatusUnavailable:
		return "unavailable"
	}
	return "unknown"
}

// Reply answers a request.
type Reply struct {
	Client NodeID
	Seq    uint32
	Status Status
	Leader NodeID
	Result []byte
	// Version orders the states from which nodes respond, like ZooKeeper's zxid. It is 0 if the algorithm has no use for it.
	Version uint64
}

// TimerChange sets or cancels a timer.
type TimerChange struct {
	Timer TimerID
	After Duration // from now, on the node's own clock; negative cancels
}

// Settings can change while a node runs.
type Settings struct {
	Off     RuleSet // the rules that are switched off
	Options []int64 // the values of spec.Protocol.Options, in the same order
}

// Config holds the parameters for creating an engine. All nodes of a cluster get the same Nodes
// and Settings.
type Config struct {
	ID       NodeID
	Nodes    NodeSet // the initial members, excluding nodes added later
	Wiped    bool    // the node's disk has been erased at least once
	Seed     uint64  // seeds this node's random number generator
	Settings Settings
	// InitialOptions are the options with which the cluster started; if empty, they are Settings.Options. An engine
	// reads from them what must be the same at all nodes forever, because it may restart before its disk has that.
	InitialOptions []int64
	Machine        Machine // empty; the engine owns it and applies committed commands to it
	// Info describes Machine; it may be nil, except with spec.StoreRegisters. An engine can use it to answer reads without
	// its log.
	Info *MachineInfo
}

// Field is a human-readable name and value. Fields with the same Group appear under
// one heading; Group may be empty.
type Field struct {
	Group, Name, Value string
}

// State is the visible state of an engine.
type State struct {
	Role       uint8 // index into spec.Protocol.Roles
	Term       Term
	Vote       NodeID
	SyncLag    Term   // see Disk.SyncLag
	Leader     NodeID // the current leader as far as this node knows, or None
	Commit     Index
	Applied    Index
	FirstIndex Index      // index of Entries[0]; 1 unless the log was compacted
	Entries    []Entry    // read-only
	Chosen     []Index    // slots known to be chosen beyond Commit, ascending (Paxos); read-only
	Fields     []Field    // every variable, in the paper's terms
	Progress   []Progress // a leader's view of each follower; read-only
	Machine    []Field
}

// Entry is an entry of a log (Raft) or the value of a slot (Paxos).
type Entry struct {
	Term    Term
	Client  NodeID // None for a no-op or a configuration entry
	Seq     uint32 // the number of the request; without a client: SeqNoOp, SeqMembership and so on
	Command []byte
}

// String describes the entry: a command with its client, a configuration, a marker, "no-op", or "red" if a Byzantine node
// invented it.
func (e Entry) String() string {
	if e.Client == None {
		switch e.Seq {
		case SeqRed:
			return Red
		case SeqSegmentStart:
			return "START_LOG_SEGMENT"
		case SeqSegmentEnd:
			return "END_LOG_SEGMENT"
		}
		if m, ok := DecodeMembership(e.Command); ok {
			return m.String()
		}
		return "no-op"
	}
	return string(e.Command) + " (" + e.Client.String() + ", request " + strconv.FormatUint(uint64(e.Seq), 10) + ")"
}

// Note returns a NoteEntry or a NoteApply about the entry at an index.
func (e Entry) Note(kind NoteKind, i Index) Note {
	return Note{Kind: kind, A: uint32(i), Term: e.Term, Peer: e.Client, B: e.Seq, C: uint32(Hash(e.Command))}
}

// Progress is a follower's replication progress, as seen by the leader.
type Progress struct {
	Peer        NodeID
	Next, Match Index
}
