package consensus

import "bytes"

// Effects are the results of one Step. A host passes the same Effects to each Step, after a
// Reset, so a step allocates nothing once the slices have grown.
type Effects struct {
	// Write is appended to the node's disk. The other effects leave the node only after the write is durable.
	Write []byte
	// Replace indicates that Write replaces the contents of the disk. The host must do that atomically.
	Replace bool
	// AsyncWrite lets the other effects leave at once, while the host writes in the background. An engine sets it without
	// Confirm only if its rule "write before sending" is switched off.
	AsyncWrite bool
	// Confirm asks the host for an InputDurable when the write is durable.
	Confirm bool
	// Halts is set by Halt.
	Halts bool

	Messages []Message
	Timers   []TimerChange
	Replies  []Reply
	// SelfProposed are commands that the node proposes itself (see Lessor). The host shows them.
	SelfProposed []Request
	// Notes record, in order, which variables changed and which rules fired.
	Notes []Note
	// Output is text that a user's engine has printed. Each line becomes an event.
	Output string
	// Failure is set if the step was aborted, because a user's engine failed (see package plugin) or the
	// state machine exceeded MachineWorkMax. The step then has no other effects.
	Failure Failure

	metered   meteredMachine
	arena     []byte // holds the Data of Messages and the Result of Replies
	lastData  []byte // of the last Send, for Resend
	sentBytes int    // in Messages and Replies; each message of a broadcast counts
}

// Failure describes why a step was aborted.
type Failure struct {
	Kind FailureKind
	Text string // a phrase of at most FailureTextMax bytes; it may have several lines, and may differ between programs
}

// FailureTextMax is the maximum length of Failure.Text in bytes.
const FailureTextMax = 2048

// FailureKind determines how a Failure affects the run.
type FailureKind uint8

// The kinds of failures.
const (
	NoFailure FailureKind = iota
	Trapped               // the engine has a bug, so the node crashes
	Halted                // the engine has reached a limit, so the run ends; the trace has no event for it
)

// Reset empties the effects and keeps their memory, unless it is large. The next step overwrites
// slices that were taken from them.
func (e *Effects) Reset() {
	if cap(e.Write)+cap(e.arena) > reusedBytesMax || len(e.Notes)+len(e.Timers) > reusedItemsMax {
		*e = Effects{}
		return
	}
	e.Write = e.Write[:0]
	e.Replace, e.AsyncWrite, e.Confirm, e.Halts = false, false, false, false
	clear(e.Messages) // Release any Data that a host has put outside the arena; CapacityBytes does not count it.
	e.Messages = e.Messages[:0]
	e.Timers = e.Timers[:0]
	e.Replies = e.Replies[:0]
	e.SelfProposed = e.SelfProposed[:0]
	e.Notes = e.Notes[:0]
	e.Output, e.Failure.Kind = "", NoFailure
	e.arena = e.arena[:0]
	e.lastData = nil
	e.sentBytes = 0
	e.metered.workInStep = 0
}

// CapacityBytes estimates the memory of the effects, with the unused capacity of their lists. The result depends on
// earlier uses of e, so it must not influence the events of a run.
func (e *Effects) CapacityBytes() int {
	const smallItemBytes, largeItemBytes = 32, 64
	return cap(e.Write) + cap(e.arena) + smallItemBytes*(cap(e.Timers)+cap(e.Notes)) +
		largeItemBytes*(cap(e.Messages)+cap(e.Replies)+cap(e.SelfProposed))
}

// CopyFrom overwrites e with a copy of other that shares no memory with it, except for the commands in SelfProposed.
func (e *Effects) CopyFrom(other *Effects) {
	e.Reset()
	e.Write = append(e.Write, other.Write...)
	e.Replace, e.AsyncWrite, e.Confirm, e.Halts = other.Replace, other.AsyncWrite, other.Confirm, other.Halts
	for i := range other.Messages {
		m := &other.Messages[i]
		if !bytes.Equal(m.Data, e.lastData) { // the messages of a broadcast share their data
			e.lastData = e.storeInArena(m.Data)
		}
		e.addMessage(m, e.lastData)
	}
	e.Timers = append(e.Timers, other.Timers...)
	for _, r := range other.Replies {
		e.addReply(r, r.Result)
	}
	e.SelfProposed = append(e.SelfProposed, other.SelfProposed...)
	e.Notes = append(e.Notes, other.Notes...)
	e.Output, e.Failure = other.Output, other.Failure
}

// SentBytesMax is the number of bytes that one step may send. A leader may have a long backlog for all its
// followers and clients, and a host can check its limits only after the step.
const SentBytesMax = 8 << 20

// SentOverheadBytes is charged for each message and response on top of its data. A host needs memory even for an
// empty one.
const SentOverheadBytes = 128

// OverBudget reports whether the step has sent more than SentBytesMax. From then on, messages and responses are
// lost, as in a congested network. An engine that sends in a loop should stop then.
func (e *Effects) OverBudget() bool { return e.sentBytes > SentBytesMax }

// Limits on the memory that Reset retains.
const (
	reusedBytesMax = 64 << 10
	reusedItemsMax = 2048 // notes and timers
)

// Buffer returns an empty slice for encoding a message. Append to it and pass the
// result to Send.
//
//	b := out.Buffer()
//	b = append(b, …)
//	out.Send(m, b)
func (e *Effects) Buffer() []byte {
	if cap(e.arena)-len(e.arena) < bufferBytesMin {
		e.growArena(0)
	}
	return e.arena[len(e.arena):]
}

// bufferBytesMin is the smallest capacity that Buffer returns, in bytes.
const bufferBytesMin = 64

// growArena allocates a new arena with room for size bytes, at least twice as large as the old one. Soon one arena is
// large enough for a whole step. Slices of the old arena stay valid.
func (e *Effects) growArena(size int) {
	e.arena = make([]byte, 0, max(2*cap(e.arena), 2*size, 16*bufferBytesMin))
}

// Send adds message m with data that was appended to Buffer. See OverBudget for its limit.
func (e *Effects) Send(m Message, data []byte) {
	if !e.OverBudget() {
		e.lastData = e.storeInArena(data)
		e.addMessage(&m, e.lastData)
	}
}

// Resend adds message m with the data of the last Send, so that a broadcast is encoded once.
func (e *Effects) Resend(m Message) {
	if !e.OverBudget() {
		e.addMessage(&m, e.lastData)
	}
}

// addMessage adds a message. Here and in Note, the fields are set one by one. Copying a new struct would make a whole
// run a tenth slower, because the processor waits for the narrow stores before the wide copy.
func (e *Effects) addMessage(m *Message, data []byte) {
	n := len(e.Messages)
	if n < cap(e.Messages) {
		e.Messages = e.Messages[:n+1]
	} else {
		e.Messages = append(e.Messages, Message{})
	}
	added := &e.Messages[n]
	added.From, added.To, added.Kind, added.Flags, added.Term, added.Data = m.From, m.To, m.Kind, m.Flags, m.Term, data
	e.sentBytes += SentOverheadBytes + len(data)
}

// Respond adds a reply to a client. It copies result. See OverBudget for its limit.
func (e *Effects) Respond(r Reply, result []byte) {
	if !e.OverBudget() {
		e.addReply(r, result)
	}
}

func (e *Effects) addReply(r Reply, result []byte) {
	r.Result = e.storeInArena(append(e.Buffer(), result...))
	e.Replies = append(e.Replies, r)
	e.sentBytes += SentOverheadBytes + len(result)
}

// storeInArena makes b a part of the arena. This costs nothing if b was appended to Buffer and
// still fits. Otherwise b is copied.
func (e *Effects) storeInArena(b []byte) []byte {
	start, end := len(e.arena), len(e.arena)+len(b)
	if end > cap(e.arena) {
		e.growArena(len(b))
		start, end = 0, len(b)
	}
	e.arena = e.arena[:end]
	stored := e.arena[start:end:end]
	if len(b) > 0 && &stored[0] != &b[0] {
		copy(stored, b)
	}
	return stored
}

// Halt makes this step the node's last. The host waits until all writes are durable, even those in the background, lets the
// other effects leave, and takes the node down.
func (e *Effects) Halt() { e.Halts = true }

// SetTimer starts or restarts a timer.
func (e *Effects) SetTimer(t TimerID, after Duration) {
	e.Timers = append(e.Timers, TimerChange{t, after})
}

// CancelTimer stops a timer.
func (e *Effects) CancelTimer(t TimerID) {
	e.Timers = append(e.Timers, TimerChange{Timer: t, After: -1})
}

// Note adds a note.
func (e *Effects) Note(n Note) {
	added := e.nextNote()
	added.Kind, added.Peer, added.Sub, added.Rule, added.Term = n.Kind, n.Peer, n.Sub, n.Rule, n.Term
	added.A, added.B, added.C, added.D = n.A, n.B, n.C, n.D
}

// NoteEntry adds the same note as Note(entry.Note(kind, i)), but faster. It returns a pointer to the note, which is
// valid until the next note is added.
func (e *Effects) NoteEntry(kind NoteKind, i Index, entry *Entry) *Note {
	n := e.nextNote()
	n.Kind, n.Peer, n.Sub, n.Rule, n.Term = kind, entry.Client, 0, 0, entry.Term
	n.A = uint32(i)
	n.B = entry.Seq
	n.C = uint32(Hash(entry.Command))
	n.D = 0
	return n
}

// nextNote adds a note and returns it. The caller must set all its fields, because they may hold old values.
func (e *Effects) nextNote() *Note {
	n := len(e.Notes)
	if n < cap(e.Notes) {
		e.Notes = e.Notes[:n+1]
	} else {
		e.Notes = append(e.Notes, Note{})
	}
	return &e.Notes[n]
}

// NoteKind is the kind of a Note. The comment of each kind names the fields that it uses.
type NoteKind uint8

// The kinds of notes.
const (
	// NoteRule: Rule fired with outcome Sub. Peer, Term and A-D are the values in its sentence.
	NoteRule NoteKind = iota + 1
	// NoteRole: Sub is the new role.
	NoteRole
	// NoteTerm: Term is the new term, or the promised ballot. A is the slot of the promise, or 0 for all slots.
	NoteTerm
	// NoteVote: Peer got this node's vote in Term. None means that the node has not voted.
	NoteVote
	// NoteTally: A-D are the NodeSet (low word first) of the nodes that granted this node a vote or a promise.
	NoteTally
	// NoteLeader: Peer is now the leader as far as this node knows, or None. With spec.Protocol.ElectsAppointer, an elector sets Term
	// to the term in which Peer was appointed.
	NoteLeader
	// NoteEntry: index A holds an entry of Term, with request B of client Peer. C is the low half of the command's
	// Hash. Sub is 1 if the node has learned the entry or read it from disk, and has not accepted it (Paxos).
	NoteEntry
	// NoteTruncate: the entries from index A on were removed. Sub is 0 or TruncateRecovery.
	NoteTruncate
	// NoteCommit: all entries up to index A are committed. With spec.Protocol.CommitsLocally, they are merely in effect at this
	// node, and B identifies the history that they belong to, or is 0.
	NoteCommit
	// NoteChosen: index A is chosen. Earlier indexes may not be.
	NoteChosen
	// NoteApply: index A was applied. Term, Peer, B and C are as in NoteEntry. Sub is 0, ApplyRepeated or ApplyRebuilt.
	// With spec.StoreRegisters, A is 0, and only the proposer notes it, when it has the result.
	NoteApply
	// NoteProgress: this leader's next index for Peer is A, and its match index is B.
	NoteProgress
	// NoteCompact: the entries up to index A are now in a snapshot.
	NoteCompact
	// NoteMembers: A-D are set number Sub of the node's Membership (see Membership.Sets). Term holds the index of
	// the entry with that Membership.
	NoteMembers
	// NoteRegister: the register with the KeyHash A has promised ballot Term (Sub is RegisterPromised), or has accepted
	// its value (RegisterAccepted), which promises it too. That value is derived from the value of ballot C, or from the
	// initial state if C is 0. Request B of client Peer was the last to change it. A node repeats these notes when it
	// restarts, and before a message that has PayloadRegister. Because keys can share a hash, a proposer first fires a rule
	// with its new ballot as Term, and the request that the ballot serves as Peer and B.
	NoteRegister
	// NoteReplicas: A-D are the node's ReplicaSet number Sub. A node repeats its sets when it restarts.
	NoteReplicas
	// NoteFlush: the entries up to index A would survive a crash. Only for spec.Protocol.VolatileLog.
	NoteFlush
	// NoteHint: outside its registers, the node keeps write B of client Peer, with timestamp Term, on disk for replica A. If A
	// is None, the write is in memory until the node knows who has missed it. Sub is 0, or HintRemoved when that ends. A node
	// repeats the hints on its disk when it restarts. Only for spec.TermTimestamp.
	NoteHint
	noteKindEnd
)

// TruncateRecovery is the Sub of the NoteTruncate that Effects.NoteRecovered adds.
const TruncateRecovery = 1

// HintRemoved is the Sub of a NoteHint about a write that the node no longer keeps.
const HintRemoved = 1

// The values of Sub in a NoteApply that executes no new command.
const (
	ApplyRepeated = 1 // the request was applied before, so it has no effect
	ApplyRebuilt  = 2 // applied entries were removed, so the node has rebuilt its machine from the log up to index A, which may be 0
)

// The values of Sub in a NoteRegister.
const (
	RegisterPromised = iota
	RegisterAccepted
	RegisterIgnored // with spec.TermTimestamp: the register keeps a newer value than the one in the note
)

// KeyHash returns the hash of a key in a NoteRegister. Keys can collide.
func KeyHash(key string) uint32 { return uint32(Hash([]byte(key))) }

// Valid reports whether k is one of the kinds above.
func (k NoteKind) Valid() bool { return k >= NoteRule && k < noteKindEnd }

// Note records that a variable of the node changed, or that a rule fired.
type Note struct {
	Kind       NoteKind
	Peer       NodeID
	Sub        uint8
	Rule       RuleNumber
	Term       Term
	A, B, C, D uint32
}

// Fire notes that a rule fired. The outcome selects the sentence in Rule.Sentences, and up to four numbers fill its
// placeholders.
func (e *Effects) Fire(r RuleNumber, outcome uint8, peer NodeID, term Term, numbers ...uint32) {
	n := e.nextNote()
	n.Kind, n.Rule, n.Sub, n.Peer, n.Term = NoteRule, r, outcome, peer, term
	n.A, n.B, n.C, n.D = 0, 0, 0, 0
	if len(numbers) > 0 {
		n.A = numbers[0]
	}
	if len(numbers) > 1 {
		n.B = numbers[1]
	}
	if len(numbers) > 2 {
		n.C = numbers[2]
	}
	if len(numbers) > 3 {
		n.D = numbers[3]
	}
}

// SetRole updates a node's role, and adds a note if it changed.
func (e *Effects) SetRole(variable *uint8, role uint8) {
	if *variable != role {
		*variable = role
		e.Note(Note{Kind: NoteRole, Sub: role})
	}
}

// SetLeader updates a node's known leader, and adds a note if it changed.
func (e *Effects) SetLeader(variable *NodeID, leader NodeID) {
	if *variable != leader {
		*variable = leader
		e.Note(Note{Kind: NoteLeader, Peer: leader})
	}
}

// SetTally updates the votes or promises that a node has received, and adds a note if they changed.
func (e *Effects) SetTally(variable *NodeSet, granted NodeSet) {
	if *variable != granted {
		*variable = granted
		e.NoteTally(granted)
	}
}

// NoteTally notes which nodes have granted this node a vote, a promise or an acceptance.
func (e *Effects) NoteTally(granted NodeSet) { e.noteSet(Note{Kind: NoteTally}, granted) }

// NoteMembers notes the configuration that is in force at this node, and the index of the entry that holds it.
func (e *Effects) NoteMembers(m *Membership, i Index) {
	for sub, set := range m.Sets() {
		e.noteSet(Note{Kind: NoteMembers, Sub: uint8(sub), Term: Term(i)}, *set)
	}
}

// NoteReplicas notes one of the node's sets of replicas.
func (e *Effects) NoteReplicas(which ReplicaSet, nodes NodeSet) {
	e.noteSet(Note{Kind: NoteReplicas, Sub: uint8(which)}, nodes)
}

// SetReplicas updates one of a node's sets of replicas, and adds a note if it changed.
func (e *Effects) SetReplicas(variable *NodeSet, which ReplicaSet, nodes NodeSet) {
	if *variable != nodes {
		*variable = nodes
		e.NoteReplicas(which, nodes)
	}
}

// NoteFlush notes that the log is durable up to an index.
func (e *Effects) NoteFlush(last Index) { e.Note(Note{Kind: NoteFlush, A: uint32(last)}) }

// NoteRecovered notes where the log on the disk ends. With spec.Protocol.VolatileLog, a node calls it at every start, before
// it notes any entry. The node cannot know whether it had more entries, so the truncation may remove nothing.
func (e *Effects) NoteRecovered(last Index) {
	e.Note(Note{Kind: NoteTruncate, Sub: TruncateRecovery, A: uint32(last) + 1})
	e.NoteFlush(last)
}

// noteSet adds a note with a set of nodes in A to D.
func (e *Effects) noteSet(n Note, s NodeSet) {
	n.A, n.B = uint32(s[0]), uint32(s[0]>>32)
	n.C, n.D = uint32(s[1]), uint32(s[1]>>32)
	e.Note(n)
}
