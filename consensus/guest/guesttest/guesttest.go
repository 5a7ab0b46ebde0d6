// Package guesttest has stand-ins for own engines, which users bring to a room as WebAssembly files. The stand-ins
// are plain Go, so the tests of rooms run quickly.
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

// New makes the engine for the digest of a file, with the state machine kv. It is a function for tab.Engine.New.
func New(id consensus.NodeID, c hosting.Config, file uint64) (consensus.Engine, error) {
	algorithm, machine := raft.Algorithm(), kv.Type()
	c.Settings.Options = algorithm.Protocol.Defaults()
	inner := algorithm.New(consensus.Config{ID: id, Nodes: c.Nodes, Seed: c.Seed, Settings: c.Settings, Machine: machine.New()})
	return &engine{Engine: inner, fileDigest: file, id: id, nodeCount: c.Nodes.Len(), random: consensus.Rand(c.Seed + file)}, nil
}

type engine struct {
	consensus.Engine
	fileDigest uint64
	id         consensus.NodeID
	nodeCount  int
	random     consensus.Rand
}

func (e *engine) Step(in *consensus.Input, out *consensus.Effects) {
	switch isMessage := in.Kind == consensus.InputMessage; {
	case e.fileDigest >= Wild:
		e.stepRandomly(in, out)
	case e.fileDigest == Traps && isMessage:
		out.Failure = consensus.Failure{Kind: consensus.Trapped, Text: FailureText}
	case e.fileDigest == Halts && isMessage:
		out.Failure = consensus.Failure{Kind: consensus.Halted, Text: FailureText}
	default:
		e.Engine.Step(in, out)
		for i := range out.Notes {
			if n := &out.Notes[i]; n.Kind == consensus.NoteEntry || n.Kind == consensus.NoteApply {
				n.C = 0 // own engines note no hashes
			}
		}
		out.Notes = slices.DeleteFunc(out.Notes, func(n consensus.Note) bool {
			return !e.isAdmitted(consensus.Effects{Notes: []consensus.Note{n}})
		})
	}
}

func (e *engine) isAdmitted(fx consensus.Effects) bool {
	return guest.AdmitRemote(&fx, e.id, e.nodeCount) == nil
}

// randomNumber returns a number that is often 0, small, or at a bound.
func (e *engine) randomNumber() uint32 {
	small, medium := uint32(e.random.Below(8)), uint32(e.random.Below(300))
	numbers := [...]uint32{0, 0, 0, 1, 2, small, medium, 1 << 14, guest.RemoteIndexMax, math.MaxUint32}
	return numbers[e.random.Below(int64(len(numbers)))]
}

// randomText returns hostile bytes: the delimiters of package phrase, placeholders, HTML and terminal escapes.
func (e *engine) randomText() (b []byte) {
	const partsMax = 300
	parts := [...]string{
		"ok", "\u2068", "\u2069", "{1}{1}", "<b>", "\x1b[2J", "\xff", "\u202e", "-1", " ", "granted", "9999999999999999999",
	}
	for range e.randomNumber() % partsMax {
		b = append(b, parts[e.random.Below(int64(len(parts)))]...)
	}
	return b
}

// stepRandomly makes random effects. It leaves out most impossible ones, because a room would refuse the whole step.
func (e *engine) stepRandomly(in *consensus.Input, out *consensus.Effects) {
	const (
		notesPerStep = 60
		// The kinds include some that do not exist.
		noteKinds, messageKinds, statuses = 16, 60, 4
		timerShiftMax                     = 40
		// Each of these happens once in so many times.
		impossibleOdds, replaceOdds, failureOdds = 20_000, 10, 200
	)
	randomByte := func() uint8 { return uint8(e.randomNumber()) }
	add := func(fx consensus.Effects) {
		if e.isAdmitted(fx) || e.random.Below(impossibleOdds) == 0 {
			out.Notes, out.Messages = append(out.Notes, fx.Notes...), append(out.Messages, fx.Messages...)
			out.Timers, out.Replies = append(out.Timers, fx.Timers...), append(out.Replies, fx.Replies...)
		}
	}
	for range notesPerStep {
		n := consensus.Note{Kind: consensus.NoteKind(e.random.Below(noteKinds)), A: e.randomNumber()}
		switch e.random.Below(4) { // Notes use different fields. In the fourth case only A is set.
		case 0:
			n.Sub, n.A = randomByte(), 0
		case 1:
			n.Term, n.Peer = consensus.Term(e.randomNumber()), consensus.NodeID(randomByte())
		case 2:
			n.Term = consensus.Term(e.randomNumber())
			n.Peer, n.B = consensus.Client(1+int(e.random.Below(consensus.ClientsMax))), e.randomNumber()
		}
		add(consensus.Effects{Notes: []consensus.Note{n}})
	}
	add(consensus.Effects{Messages: []consensus.Message{{
		To: consensus.NodeID(randomByte()), Kind: consensus.MessageKind(e.random.Below(messageKinds)),
		Flags: consensus.MessageFlags(randomByte()), Term: consensus.Term(e.randomNumber()), Data: e.randomText(),
	}}})
	add(consensus.Effects{Timers: []consensus.TimerChange{{
		Timer: consensus.TimerID(randomByte()), After: consensus.Duration(int32(e.randomNumber())) << (randomByte() % timerShiftMax),
	}}})
	add(consensus.Effects{Replies: []consensus.Reply{{
		Client: in.Request.Client, Seq: in.Request.Seq, Status: consensus.Status(e.random.Below(statuses)),
		Leader: consensus.NodeID(randomByte()), Result: e.randomText(),
	}}})
	out.Write, out.Replace = e.randomText(), e.random.Below(replaceOdds) == 0
	if e.random.Below(failureOdds) == 0 {
		out.Failure = consensus.Failure{Kind: consensus.FailureKind(randomByte()), Text: string(e.randomText())}
	}
}
