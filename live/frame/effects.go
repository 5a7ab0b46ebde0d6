package frame

import (
	"bytes"

	"parley/consensus"
	"parley/internal/wire"
)

const (
	doneHeaderBytesMax = 64                              // bytes reserved for the fields of a Done before its effects
	partBytesMax       = TabSizeMax - doneHeaderBytesMax // bytes of effects in one Done
	lengthMax          = 1 << 30                         // for lists and bytes in effects, which have no bounds of their own
)

// EncodeDone returns the encoded Done frames that carry the effects of one step. If the effects are
// longer than EffectsMax, it returns one frame that has only their size.
func EncodeDone(place Place, fx *consensus.Effects) [][]byte {
	encoded := AppendEffects(nil, fx)
	size := uint32(len(encoded))
	if size > EffectsMax {
		encoded = nil
	}
	var frames [][]byte
	for offset := 0; offset == 0 || offset < len(encoded); offset += partBytesMax {
		part := encoded[offset:min(len(encoded), offset+partBytesMax)]
		frames = append(frames, Append(nil, 0, &Done{Place: place, Size: size, Offset: uint32(offset), Effects: part}))
	}
	return frames
}

// AppendEffects adds the encoding of effects to b:
//
//	Flags         Replace, AsyncWrite, Confirm, Halts
//	Write         bytes
//	Messages      a list of: To, Kind, Flags, Term, a flag (same data as the message before), otherwise Data
//	Timers        a list of: Timer, After
//	Replies       a list of: Client, Seq, Status, Leader, Result, Version
//	SelfProposed  a list of: Client, Seq, Command, Seen
//	Notes         a list of: Kind, Peer, Sub, Rule, Term, A, B, C, D
//
// The kind of the Failure follows as a byte, and its text if there is a failure.
//
// Equal effects have equal encodings.
func AppendEffects(b []byte, fx *consensus.Effects) []byte {
	c := wire.Coder{Out: b}
	codeEffects(&c, fx)
	if c.Problem != "" {
		panic("frame: " + c.Problem)
	}
	return c.Out
}

// DecodeEffects reads effects, which share their memory with b. They can need fifty times as much memory as b, so the
// caller must bound the length of untrusted bytes. An error is a Malformed.
func DecodeEffects(b []byte) (*consensus.Effects, error) {
	c := wire.Coder{In: b, Reading: true}
	fx := new(consensus.Effects)
	codeEffects(&c, fx)
	c.End()
	if c.Problem != "" {
		return nil, Malformed(c.Problem)
	}
	return fx, nil
}

// codeEffects encodes or decodes effects, depending on c.Reading. AppendEffects describes the form.
func codeEffects(c *wire.Coder, fx *consensus.Effects) {
	c.Flag(&fx.Replace)
	c.Flag(&fx.AsyncWrite)
	c.Flag(&fx.Confirm)
	c.Flag(&fx.Halts)
	codeBytes(c, &fx.Write)
	codeMessages(c, &fx.Messages)
	wire.List(c, &fx.Timers, lengthMax, codeTimerChange)
	wire.List(c, &fx.Replies, lengthMax, codeReply)
	wire.List(c, &fx.SelfProposed, lengthMax, codeRequest)
	wire.List(c, &fx.Notes, lengthMax, codeNote)
	c.Byte((*byte)(&fx.Failure.Kind))
	if fx.Failure.Kind != consensus.NoFailure {
		c.Text(&fx.Failure.Text, lengthMax)
	}
}

func codeMessages(c *wire.Coder, messages *[]consensus.Message) {
	var lastData []byte
	wire.List(c, messages, lengthMax, func(c *wire.Coder, m *consensus.Message) {
		c.Byte((*byte)(&m.To))
		c.Byte((*byte)(&m.Kind))
		c.Byte((*byte)(&m.Flags))
		c.Uint32((*uint32)(&m.Term))
		sameData := bytes.Equal(m.Data, lastData)
		c.Flag(&sameData)
		if sameData {
			m.Data = lastData
			return
		}
		codeBytes(c, &m.Data)
		lastData = m.Data
	})
}

func codeTimerChange(c *wire.Coder, t *consensus.TimerChange) {
	c.Byte((*byte)(&t.Timer))
	c.Int64((*int64)(&t.After))
}

func codeReply(c *wire.Coder, r *consensus.Reply) {
	c.Byte((*byte)(&r.Client))
	c.Uint32(&r.Seq)
	c.Byte((*byte)(&r.Status))
	c.Byte((*byte)(&r.Leader))
	codeBytes(c, &r.Result)
	c.Uint64(&r.Version)
}

func codeRequest(c *wire.Coder, q *consensus.Request) {
	c.Byte((*byte)(&q.Client))
	c.Uint32(&q.Seq)
	codeBytes(c, &q.Command)
	c.Uint64(&q.Seen)
}

func codeNote(c *wire.Coder, n *consensus.Note) {
	c.Byte((*byte)(&n.Kind))
	c.Byte((*byte)(&n.Peer))
	c.Byte(&n.Sub)
	rule := uint32(n.Rule)
	c.Uint32(&rule)
	n.Rule = consensus.RuleNumber(rule)
	c.Uint32((*uint32)(&n.Term))
	c.Uint32(&n.A)
	c.Uint32(&n.B)
	c.Uint32(&n.C)
	c.Uint32(&n.D)
}

func codeBytes(c *wire.Coder, v *[]byte) {
	n := c.Length(len(*v), lengthMax, 1)
	if !c.Reading {
		c.Out = append(c.Out, *v...)
		return
	}
	*v, c.In = c.In[:n:n], c.In[n:]
}
