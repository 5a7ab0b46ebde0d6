// Package guesttest has engines that behave like own engines in the tab of a room, and need no WebAssembly. So the
// tests of rooms can play many classes in a short time.
package guesttest

import (
	"math"
	"slices"

	"parley/consensus"
	"parley/consensus/guest"
	"parley/consensus/hosting"
	"parley/consensus/machine/kv"
	"parley/consensus/raft"
)

// The digests of the files that New knows. All others are wild engines, whose effects are random.
const (
	Raft      = iota + 1 // our Raft, with the notes that an own engine has
	OtherRaft            // the same in another file
	Traps                // Raft, but it traps at each message
	Halts                // Raft, but it halts at each message
	Wild                 // the first wild engine
)

// FailureText is the text of the failures of Traps and Halts.
const FailureText = "panic: index out of range"

// New makes the engine of a file, with the state machine kv. It is a function for tab.Engine.New.
func New(id consensus.NodeID, c hosting.Config, file uint64) (consensus.Engine, error) {
	a, m := raft.Algorithm(), kv.Type()
	c.Settings.Options = a.Protocol.Defaults()
	inner := a.New(consensus.Config{ID: id, Nodes: c.Nodes, Seed: c.Seed, Settings: c.Settings, Machine: m.New()})
	return &engine{Engine: inner, file: file, id: id, nodes: c.Nodes.Len(), random: consensus.Rand(c.Seed + file)}, nil
}

type engine struct {
	consensus.Engine
	file   uint64
	id     consensus.NodeID
	nodes  int
	random consensus.Rand
}

func (e *engine) Step(in *consensus.Input, out *consensus.Effects) {
	switch isMessage := in.Kind == consensus.InputMessage; {
	case e.file >= Wild:
		e.stepWildly(in, out)
	case e.file == Traps && isMessage:
		out.Failure = consensus.Failure{Kind: consensus.Trapped, Text: FailureText}
	case e.file == Halts && isMessage:
		out.Failure = consensus.Failure{Kind: consensus.Halted, Text: FailureText}
	default:
		e.Engine.Step(in, out)
		for i := range out.Notes {
			if n := &out.Notes[i]; n.Kind == consensus.NoteEntry || n.Kind == consensus.NoteApply {
				n.C = 0 // own engines note no hashes
			}
		}
		out.Notes = slices.DeleteFunc(out.Notes, func(n consensus.Note) bool { return !e.admits(consensus.Effects{Notes: []consensus.Note{n}}) })
	}
}

func (e *engine) admits(fx consensus.Effects) bool {
	return guest.AdmitRemote(&fx, e.id, e.nodes) == nil
}

// number returns a number that is often 0, small, or at a bound.
func (e *engine) number() uint32 {
	numbers := [...]uint32{0, 0, 0, 1, 2, uint32(e.random.Below(8)), uint32(e.random.Below(300)), 1 << 14, guest.RemoteIndexMax, math.MaxUint32}
	return numbers[e.random.Below(int64(len(numbers)))]
}

// text returns bytes with the marks of phrases, placeholders, markup and the codes of terminals.
func (e *engine) text() (b []byte) {
	parts := [...]string{"ok", "\u2068", "\u2069", "{1}{1}", "<b>", "\x1b[2J", "\xff", "\u202e", "-1", " ", "granted", "9999999999999999999"}
	for range e.number() % 300 {
		b = append(b, parts[e.random.Below(int64(len(parts)))]...)
	}
	return b
}

// stepWildly makes random effects. It leaves out most impossible ones, because a room would refuse the whole step.
func (e *engine) stepWildly(in *consensus.Input, out *consensus.Effects) {
	randomByte := func() uint8 { return uint8(e.number()) }
	add := func(fx consensus.Effects) {
		if e.admits(fx) || e.random.Below(20_000) == 0 {
			out.Notes, out.Messages = append(out.Notes, fx.Notes...), append(out.Messages, fx.Messages...)
			out.Timers, out.Replies = append(out.Timers, fx.Timers...), append(out.Replies, fx.Replies...)
		}
	}
	for range 60 {
		n := consensus.Note{Kind: consensus.NoteKind(e.random.Below(16)), A: e.number()}
		switch e.random.Below(4) {
		case 0:
			n.Sub, n.A = randomByte(), 0
		case 1:
			n.Term, n.Peer = consensus.Term(e.number()), consensus.NodeID(randomByte())
		case 2:
			n.Term, n.Peer, n.B = consensus.Term(e.number()), consensus.Client(1+int(e.random.Below(consensus.ClientsMax))), e.number()
		}
		add(consensus.Effects{Notes: []consensus.Note{n}})
	}
	add(consensus.Effects{Messages: []consensus.Message{{
		To: consensus.NodeID(randomByte()), Kind: consensus.MessageKind(e.random.Below(60)), Flags: consensus.MessageFlags(randomByte()),
		Term: consensus.Term(e.number()), Data: e.text(),
	}}})
	add(consensus.Effects{Timers: []consensus.TimerChange{{Timer: consensus.TimerID(randomByte()), After: consensus.Duration(int32(e.number())) << (randomByte() % 40)}}})
	add(consensus.Effects{Replies: []consensus.Reply{{
		Client: in.Request.Client, Seq: in.Request.Seq, Status: consensus.Status(e.random.Below(4)), Leader: consensus.NodeID(randomByte()), Result: e.text(),
	}}})
	out.Write, out.Replace = e.text(), e.random.Below(10) == 0
	if e.random.Below(200) == 0 {
		out.Failure = consensus.Failure{Kind: consensus.FailureKind(randomByte()), Text: string(e.text())}
	}
}
