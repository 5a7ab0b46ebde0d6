package copying

import "parley/consensus"

// Node is one node. Only Step changes its state.
type Node struct {
	id    consensus.NodeID
	nodes consensus.NodeSet
	peers []consensus.NodeID // all others, ascending; never changes
	opt   options
	off   consensus.RuleSet
	rand  consensus.Rand
	now   consensus.Time // the node's wall clock at this step
	info  *consensus.MachineInfo

	// On disk.
	takeover consensus.Term    // the takeover that the node follows, or its own
	log      []consensus.Entry // shared with clones: only append, and clip after a truncation
	// watermark is the index up to which the log is known to have enough copies. It is kept only if an option needs it.
	watermark consensus.Index

	role         uint8
	leader       consensus.NodeID
	emptyMachine consensus.Machine // to start again from when applied entries are removed
	machine      consensus.Machine
	sessions     consensus.Sessions
	applied      consensus.Index // all of the log, except at a primary that waits for copies

	// Of a backup.
	matched     consensus.Index // up to here the log is known to be the primary's
	lastContact consensus.Time  // when it last heard the primary, or agreed to a takeover

	// Of a candidate or primary.
	votes    consensus.NodeSet
	progress []progress       // by NodeID
	pending  []pendingRequest // requests without an answer, ascending by index
	lessor   consensus.Lessor
}

// progress is what a primary knows of a backup.
type progress struct {
	next, match consensus.Index
	lastContact consensus.Time // when the primary sent the last message that the backup has answered
}

type pendingRequest struct {
	index  consensus.Index
	seq    uint32
	client consensus.NodeID
}

// The roles, as indexes into Protocol.Roles.
const (
	Backup uint8 = iota
	Candidate
	Primary
)

// The timers, as indexes into Protocol.Timers.
const (
	TakeoverTimer consensus.TimerID = iota
	HeartbeatTimer
	DeadlineTimer
)

// New returns a node that waits for InputStart.
func New(c consensus.Config) consensus.Engine {
	n := &Node{
		id: c.ID, nodes: c.Nodes, rand: consensus.Rand(c.Seed), info: c.Info,
		opt: readOptions(c.Settings.Options, c.Nodes.Len()), off: c.Settings.Off,
		emptyMachine: c.Machine.Clone(), machine: c.Machine,
		lessor: consensus.Lessor{Timer: DeadlineTimer, Rule: ruleTime},
	}
	for _, id := range c.Nodes.Members() {
		n.progress = append(n.progress, make([]progress, int(id)+1-len(n.progress))...)
		if id != c.ID {
			n.peers = append(n.peers, id)
		}
	}
	return n
}

// Step takes one input and adds what follows from it to out.
func (n *Node) Step(in *consensus.Input, out *consensus.Effects) {
	n.now = in.Now
	switch in.Kind {
	case consensus.InputStart:
		n.start(in.Disk, out)
	case consensus.InputMessage:
		n.receive(&in.Message, out)
	case consensus.InputTimer:
		switch {
		case in.Timer == TakeoverTimer && n.role != Primary:
			n.handleTakeoverTimeout(out)
		case in.Timer == HeartbeatTimer && n.role == Primary:
			n.heartbeat(out)
		case in.Timer == DeadlineTimer && n.role == Primary:
			for _, q := range n.lessor.HandleTimer(n.machine, n.takeover, n.now, out) {
				n.write(&q, out)
			}
		}
	case consensus.InputRequest:
		n.request(&in.Request, out)
	case consensus.InputConfigure:
		n.opt, n.off = readOptions(in.Settings.Options, n.nodes.Len()), in.Settings.Off
		n.advance(out) // fewer copies may be enough now
	}
	n.lessor.Update(n.machine, n.role == Primary, n.takeover, n.now, 0, out)
}

// receive passes a message to its handler. It ignores invalid ones.
func (n *Node) receive(m *consensus.Message, out *consensus.Effects) {
	q, ok := decode(m.Data)
	switch {
	case !ok || !n.nodes.Has(m.From) || m.From == n.id || m.Term == 0:
	case m.Kind == KindCopy && owner(m.Term) == m.From:
		n.handleCopy(m, &q, out)
		return
	case m.Kind == KindCopyReply:
		n.handleCopyReply(m, &q, out)
		return
	case m.Kind == KindAsk && owner(m.Term) == m.From:
		n.handleAsk(m, &q, out)
		return
	case m.Kind == KindAskReply:
		n.handleAskReply(m, &q, out)
		return
	}
	n.fire(out, ruleMalformed, 0, m.From)
}

// Clone returns an independent copy.
func (n *Node) Clone() consensus.Engine {
	c := *n
	c.log = n.log[:len(n.log):len(n.log)]
	c.machine, c.sessions = n.machine.Clone(), n.sessions.Clone()
	c.progress = append([]progress(nil), n.progress...)
	c.pending = append([]pendingRequest(nil), n.pending...)
	c.lessor = n.lessor.Clone()
	return &c
}

func (n *Node) lastIndex() consensus.Index { return consensus.Index(len(n.log)) }

// Each change of a variable adds a note, so that the notes of a run describe the whole state.

func (n *Node) fire(out *consensus.Effects, rule consensus.RuleID, outcome uint8, peer consensus.NodeID, numbers ...uint32) {
	out.Fire(rule, outcome, peer, n.takeover, numbers...)
}

func (n *Node) setRole(out *consensus.Effects, role uint8) {
	if n.role != role {
		n.role = role
		out.Note(consensus.Note{Kind: consensus.NoteRole, Sub: role})
	}
}

func (n *Node) setLeader(out *consensus.Effects, leader consensus.NodeID) {
	if n.leader != leader {
		n.leader = leader
		out.Note(consensus.Note{Kind: consensus.NoteLeader, Peer: leader})
	}
}

func (n *Node) setVotes(out *consensus.Effects, v consensus.NodeSet) {
	if n.votes != v {
		n.votes = v
		out.Tally(v)
	}
}

// setTakeover begins to follow a takeover, also on the disk.
func (n *Node) setTakeover(out *consensus.Effects, t consensus.Term) {
	if n.takeover != t {
		n.takeover, n.matched = t, 0
		out.Write = mark.AppendPair(out.Write, recordTakeover, uint32(t), 0)
		out.Note(consensus.Note{Kind: consensus.NoteTerm, Term: t})
	}
}

// addEntry appends an entry to the log and to the disk.
func (n *Node) addEntry(out *consensus.Effects, e consensus.Entry) {
	e.Command = append([]byte(nil), e.Command...)
	n.log = append(n.log, e)
	out.Write = mark.AppendEntry(out.Write, recordEntry, n.lastIndex(), &e)
	out.Note(e.Note(consensus.NoteEntry, n.lastIndex()))
}

// removeFrom removes the entries from index i on. The machine cannot undo commands, so it
// starts again and executes the others.
func (n *Node) removeFrom(out *consensus.Effects, i consensus.Index) {
	n.log, n.watermark = n.log[:i-1:i-1], min(n.watermark, i-1)
	out.Write = mark.AppendPair(out.Write, recordRemove, uint32(i), 0)
	out.Note(consensus.Note{Kind: consensus.NoteTruncate, A: uint32(i)})
	if n.applied < i {
		return
	}
	n.machine, n.sessions, n.applied = n.emptyMachine.Clone(), consensus.Sessions{}, 0
	for n.applied < n.lastIndex() {
		n.execute()
	}
	note := consensus.Note{Kind: consensus.NoteApply, Sub: 1}
	if n.applied > 0 {
		note = n.log[n.applied-1].Note(consensus.NoteApply, n.applied)
		note.Sub = 1
	}
	out.Note(note)
	out.Note(consensus.Note{Kind: consensus.NoteCommit, A: uint32(n.applied)})
}

// execute applies the next entry to the machine. It returns true if the request was applied before. Then
// only its answer is repeated, unless the rule for that is off.
func (n *Node) execute() (result []byte, again bool) {
	e := &n.log[n.applied]
	n.applied++
	if n.off.Has(ruleOnce) && n.sessions.Last(e.Client) >= e.Seq {
		return n.machine.Apply(e.Command), true
	}
	return n.sessions.Apply(n.machine, consensus.Request{Client: e.Client, Seq: e.Seq, Command: e.Command})
}

// applyTo applies the entries up to index i and answers the requests that wait for them.
func (n *Node) applyTo(i consensus.Index, out *consensus.Effects) {
	if n.applied >= i {
		return
	}
	out.Note(consensus.Note{Kind: consensus.NoteCommit, A: uint32(i)})
	for n.applied < i {
		result, again := n.execute()
		note := n.log[n.applied-1].Note(consensus.NoteApply, n.applied)
		switch {
		case again && n.off.Has(ruleOnce):
			n.fire(out, ruleOnce, onceOff, note.Peer, note.B, note.A)
		case again:
			note.Sub = 1
		}
		out.Note(note)
		if len(n.pending) > 0 && n.pending[0].index == n.applied {
			w := n.pending[0]
			n.pending = n.pending[:copy(n.pending, n.pending[1:])]
			n.answer(w, result, out)
		}
	}
}
