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

// New makes the engine for the digest of a file, with the state machine kv. It can be used as tab.Algorithm.New.
func New(id consensus.NodeID, c hosting.Config, fileDigest uint64) (consensus.Engine, error) {
	algorithm, machine := raft.Algorithm(), kv.Type()
	c.Settings.Options = algorithm.Protocol.Defaults()
	inner := algorithm.New(consensus.Config{ID: id, Nodes: c.Nodes, Seed: c.Seed, Settings: c.Settings, Machine: machine.New()})
	random := consensus.Rand(c.Seed + fileDigest)
	return &engine{Engine: inner, fileDigest: fileDigest, id: id, nodeCount: c.Nodes.Len(), random: random}, nil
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
		e.reduceNotes(out)
	}
}

// reduceNotes removes everything from the notes that an own engine cannot report.
func (e *engine) reduceNotes(out *consensus.Effects) {
	for i := range out.Notes {
		if n := &out.Notes[i]; n.Kind == consensus.NoteEntry || n.Kind == consensus.NoteApply {
			n.C = 0 // own engines note no hashes
		}
	}
	out.Notes = slices.DeleteFunc(out.Notes, func(n consensus.Note) bool {
		return !e.isAdmitted(consensus.Effects{Notes: []consensus.Note{n}})
	})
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

func (e *engine) randomByte() uint8 { return uint8(e.randomNumber()) }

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
	const notesPerStep = 60
	const impossibleOdds, replaceOdds, failureOdds = 20_000, 10, 200 // each is a chance of 1 in that many
	add := func(fx consensus.Effects) {
		if e.isAdmitted(fx) || e.random.Below(impossibleOdds) == 0 {
			out.Notes, out.Messages = append(out.Notes, fx.Notes...), append(out.Messages, fx.Messages...)
			out.Timers, out.Replies = append(out.Timers, fx.Timers...), append(out.Replies, fx.Replies...)
		}
	}
	for range notesPerStep {
		add(consensus.Effects{Notes: []consensus.Note{e.randomNote()}})
	}
	add(consensus.Effects{Messages: []consensus.Message{e.randomMessage()}})
	add(consensus.Effects{Timers: []consensus.TimerChange{e.randomTimerChange()}})
	add(consensus.Effects{Replies: []consensus.Reply{e.randomReply(&in.Request)}})
	out.Write = e.randomText()
	out.Replace = e.random.Below(replaceOdds) == 0
	if e.random.Below(failureOdds) == 0 {
		out.Failure = consensus.Failure{Kind: consensus.FailureKind(e.randomByte()), Text: string(e.randomText())}
	}
}

// How many values are drawn for each enumeration. They include some that do not exist.
const noteKindCount, messageKindCount, statusCount = 16, 60, 4

func (e *engine) randomNote() consensus.Note {
	n := consensus.Note{Kind: consensus.NoteKind(e.random.Below(noteKindCount)), A: e.randomNumber()}
	switch e.random.Below(4) { // Notes use different fields. In the fourth case only A is set.
	case 0:
		n.Sub, n.A = e.randomByte(), 0
	case 1:
		n.Term, n.Peer = consensus.Term(e.randomNumber()), consensus.NodeID(e.randomByte())
	case 2:
		n.Term = consensus.Term(e.randomNumber())
		n.Peer, n.B = consensus.Client(1+int(e.random.Below(consensus.ClientsMax))), e.randomNumber()
	}
	return n
}

func (e *engine) randomMessage() consensus.Message {
	return consensus.Message{
		To: consensus.NodeID(e.randomByte()), Kind: consensus.MessageKind(e.random.Below(messageKindCount)),
		Flags: consensus.MessageFlags(e.randomByte()), Term: consensus.Term(e.randomNumber()), Data: e.randomText(),
	}
}

func (e *engine) randomTimerChange() consensus.TimerChange {
	const shiftMax = 40
	return consensus.TimerChange{
		Timer: consensus.TimerID(e.randomByte()),
		After: consensus.Duration(int32(e.randomNumber())) << (e.randomByte() % shiftMax),
	}
}

func (e *engine) randomReply(request *consensus.Request) consensus.Reply {
	return consensus.Reply{
		Client: request.Client, Seq: request.Seq, Status: consensus.Status(e.random.Below(statusCount)),
		Leader: consensus.NodeID(e.randomByte()), Result: e.randomText(),
	}
}
