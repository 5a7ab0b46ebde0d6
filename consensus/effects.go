package consensus

// Effects are the results of one Step. A host passes the same Effects to each Step, after a
// Reset. So a step allocates nothing once the slices have grown.
type Effects struct {
	// Write is appended to the node's disk. The other effects leave the node only after the write is durable.
	Write []byte
	// Replace says that Write replaces the contents of the disk.
	Replace bool
	// Loose lets the other effects leave at once, while the host writes in the background. Loose without Confirm means
	// that the engine's rule to write first is off.
	Loose bool
	// Confirm asks the host for an InputDurable when the write is durable.
	Confirm bool

	Messages []Message
	Timers   []TimerChange
	Replies  []Reply
	// Own are commands that the node proposes itself (see Lessor). The host shows them.
	Own []Request
	// Notes record, in order, which variables changed and which rules fired.
	Notes []Note
	// Failure says that an own engine (see package guest) could not finish the step. Then the step has no other
	// effects.
	Failure Failure

	data []byte // arena of Messages' Data and Replies' Result
}

// Failure says why a step was not finished.
type Failure struct {
	Kind FailureKind
	Text string // a phrase of at most FailureTextMax bytes; it may have several lines, and may differ between programs
}

// FailureTextMax is the largest length of Failure.Text in bytes.
const FailureTextMax = 2048

// FailureKind says what a Failure does to a run.
type FailureKind uint8

// The kinds of failures.
const (
	NoFailure FailureKind = iota
	Trapped               // the engine has a mistake, so the node crashes
	Halted                // the engine has reached a limit, so the run ends; the trace has no event for it
	Absent                // nobody runs the engine, as in a live room whose tab is gone, so the node crashes
)

// Reset empties the effects and keeps their memory, unless it is large. The next step overwrites
// slices that were taken from them.
func (e *Effects) Reset() {
	if cap(e.Write)+cap(e.data) > keptBytesMax || len(e.Notes) > keptNotesMax {
		*e = Effects{}
		return
	}
	e.Write, e.Replace, e.Loose, e.Confirm = e.Write[:0], false, false, false
	e.Messages, e.Timers = e.Messages[:0], e.Timers[:0]
	e.Replies, e.Own, e.Notes, e.data = e.Replies[:0], e.Own[:0], e.Notes[:0], e.data[:0]
	e.Failure.Kind = NoFailure
}

// Bounds of the memory that Reset keeps.
const (
	keptBytesMax = 64 << 10
	keptNotesMax = 2048
)

// Buffer returns memory for the encoding of a message. Append the encoding and pass the
// result to Send.
//
//	b := out.Buffer()
//	b = append(b, …)
//	out.Send(m, b)
func (e *Effects) Buffer() []byte {
	if cap(e.data)-len(e.data) < bufferMin {
		e.grow(0)
	}
	return e.data[len(e.data):]
}

// bufferMin is the smallest capacity that Buffer returns, in bytes.
const bufferMin = 64

// grow allocates a new arena with room for n bytes, at least twice as large as the old one. Soon one arena is
// large enough for a whole step. Slices of the old arena stay valid.
func (e *Effects) grow(n int) {
	e.data = make([]byte, 0, max(2*cap(e.data), 2*n, 16*bufferMin))
}

// Send adds message m with data that was appended to Buffer.
func (e *Effects) Send(m Message, data []byte) { e.addMessage(&m, e.keep(data)) }

// Resend adds message m with the data of the last message, so that a broadcast is encoded
// once.
func (e *Effects) Resend(m Message) {
	e.addMessage(&m, e.Messages[len(e.Messages)-1].Data)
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
}

// answerBytesMax bounds the long answers of one step. A leader may answer thousands of waiting requests at once, and
// a host can check its limits only after the step.
const answerBytesMax = 8 << 20

// answerBytes returns the size of all answers so far.
func (e *Effects) answerBytes() (size int) {
	for i := range e.Replies {
		size += len(e.Replies[i].Result)
	}
	return size
}

// Answer adds a reply to a client. It copies result. A long answer is dropped if the step has answered too many bytes
// already. A client that still waits for it asks again, as after a lost message.
func (e *Effects) Answer(r Reply, result []byte) {
	if len(result) > CommandMax && e.answerBytes() > answerBytesMax {
		return
	}
	r.Result = e.keep(append(e.Buffer(), result...))
	e.Replies = append(e.Replies, r)
}

// keep makes b a part of the arena. This costs nothing if b was appended to Buffer and
// still fits. Otherwise b is copied.
func (e *Effects) keep(b []byte) []byte {
	start, end := len(e.data), len(e.data)+len(b)
	if end > cap(e.data) {
		e.grow(len(b))
		start, end = 0, len(b)
	}
	e.data = e.data[:end]
	kept := e.data[start:end:end]
	if len(b) > 0 && &kept[0] != &b[0] {
		copy(kept, b)
	}
	return kept
}

// Set starts or restarts a timer.
func (e *Effects) Set(t TimerID, after Duration) {
	e.Timers = append(e.Timers, TimerChange{t, after})
}

// Cancel stops a timer.
func (e *Effects) Cancel(t TimerID) { e.Timers = append(e.Timers, TimerChange{t, -1}) }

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
	n.A, n.B, n.C, n.D = uint32(i), entry.Seq, uint32(Hash(entry.Command)), 0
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
	NoteRule     NoteKind = iota + 1 // Rule fired with outcome Sub; Peer, Term, A-D are the numbers of its sentence
	NoteRole                         // Sub is the new role
	NoteTerm                         // Term is the new term, or promised ballot; A is the slot it was promised for, 0 when for all
	NoteVote                         // Peer got this node's vote in Term; None: not voted
	NoteTally                        // A-D: the NodeSet (low word first) that granted this node its vote or promise
	NoteLeader                       // Peer is now the leader as far as this node knows; None: unknown
	NoteEntry                        // index A holds an entry: Term, client Peer, request B, low half of the command's Hash C; Sub 1: learned or read from disk, not accepted (Paxos)
	NoteTruncate                     // the entries from index A on are gone
	NoteCommit                       // everything up to index A is committed
	NoteChosen                       // index A is chosen, others before it may not be
	NoteApply                        // index A was applied: Term, Peer, B, C as in NoteEntry; Sub 1: a repeated request, answered without effect
	NoteProgress                     // this leader's next index for Peer is A, its match index B
	NoteCompact                      // the entries up to index A now live in a snapshot
	NoteMembers                      // A-D: set Sub of the node's Membership (see Membership.Sets); Term: the index of its entry
	noteKinds
)

// Valid reports whether k is one of the kinds above.
func (k NoteKind) Valid() bool { return k >= NoteRule && k < noteKinds }

// Note records that a variable of the node changed, or that a rule fired.
type Note struct {
	Kind       NoteKind
	Peer       NodeID
	Sub        uint8
	Rule       RuleID
	Term       Term
	A, B, C, D uint32
}

// Fire notes that a rule fired. The outcome selects the sentence in Rule.Sentences, and up to four numbers fill its
// placeholders.
func (e *Effects) Fire(r RuleID, outcome uint8, peer NodeID, term Term, numbers ...uint32) {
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

// Tally notes which nodes have granted this node a vote, a promise or an acceptance.
func (e *Effects) Tally(granted NodeSet) { e.noteSet(Note{Kind: NoteTally}, granted) }

// Members notes the configuration that is in force at this node, and the index of the entry that holds it.
func (e *Effects) Members(m *Membership, i Index) {
	for sub, set := range m.Sets() {
		e.noteSet(Note{Kind: NoteMembers, Sub: uint8(sub), Term: Term(i)}, *set)
	}
}

// noteSet adds a note with a set of nodes in A to D.
func (e *Effects) noteSet(n Note, s NodeSet) {
	n.A, n.B, n.C, n.D = uint32(s[0]), uint32(s[0]>>32), uint32(s[1]), uint32(s[1]>>32)
	e.Note(n)
}
