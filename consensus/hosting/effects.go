package hosting

import (
	"bytes"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/wire"
)

// partMax is how many bytes of effects fit into one Done, beside the numbers before them.
const partMax = SizeMax - 64

// Answer returns the Done frames that answer the work at a place with the effects of the step. If the effects are
// longer than EffectsMax, it returns one frame that has only their size.
func Answer(at Place, fx *consensus.Effects) [][]byte {
	b := AppendEffects(nil, fx)
	size := uint32(len(b))
	if size > EffectsMax {
		b = nil
	}
	var frames [][]byte
	for first := 0; first == 0 || first < len(b); first += partMax {
		part := b[first:min(len(b), first+partMax)]
		frames = append(frames, Append(nil, &Done{Place: at, Size: size, First: uint32(first), Effects: part}))
	}
	return frames
}

// AppendEffects adds the encoding of effects to b:
//
//	Replace, Loose, Confirm flags, Write; lists:
//	Messages   To, Kind, Flags bytes, Term number, Same flag (the data of the last message), else Data
//	Timers     Timer byte, After signed
//	Replies    Client byte, Seq number, Status, Leader bytes, Result
//	Own        Client byte, Seq number, Command
//	Notes      Kind, Peer, Sub bytes, Rule, Term, A, B, C, D numbers
//
// The kind of the Failure follows as a byte, and its text if there is a failure.
//
// Equal effects have equal encodings.
func AppendEffects(b []byte, fx *consensus.Effects) []byte {
	c := wire.Coder{Out: b}
	codeEffects(&c, fx)
	if c.Problem != "" {
		panic("hosting: " + c.Problem)
	}
	return c.Out
}

// DecodeEffects reads effects, which share their memory with b. They can need fifty times as much memory as b, so the
// caller must bound the length of untrusted bytes. An error is a frame.Malformed.
func DecodeEffects(b []byte) (*consensus.Effects, error) {
	c, fx := wire.Coder{In: b, Reading: true}, new(consensus.Effects)
	codeEffects(&c, fx)
	c.End()
	if c.Problem != "" {
		return nil, frame.Malformed(c.Problem)
	}
	return fx, nil
}

// codeEffects encodes or decodes effects, depending on c.Reading. AppendEffects describes the form.
func codeEffects(c *wire.Coder, fx *consensus.Effects) {
	const lengthMax = 1 << 30 // The lengths have no bounds of their own.
	codeBytes := func(c *wire.Coder, v *[]byte) {
		n := c.Count(len(*v), lengthMax, 1)
		if !c.Reading {
			c.Out = append(c.Out, *v...)
			return
		}
		*v, c.In = c.In[:n:n], c.In[n:]
	}
	c.Flag(&fx.Replace)
	c.Flag(&fx.Loose)
	c.Flag(&fx.Confirm)
	codeBytes(c, &fx.Write)
	var last []byte
	wire.List(c, &fx.Messages, lengthMax, func(c *wire.Coder, m *consensus.Message) {
		c.Byte((*byte)(&m.To))
		c.Byte((*byte)(&m.Kind))
		c.Byte((*byte)(&m.Flags))
		c.Number((*uint32)(&m.Term))
		same := bytes.Equal(m.Data, last)
		c.Flag(&same)
		if same {
			m.Data = last
			return
		}
		codeBytes(c, &m.Data)
		last = m.Data
	})
	wire.List(c, &fx.Timers, lengthMax, func(c *wire.Coder, t *consensus.TimerChange) {
		c.Byte((*byte)(&t.Timer))
		c.Signed((*int64)(&t.After))
	})
	wire.List(c, &fx.Replies, lengthMax, func(c *wire.Coder, r *consensus.Reply) {
		c.Byte((*byte)(&r.Client))
		c.Number(&r.Seq)
		c.Byte((*byte)(&r.Status))
		c.Byte((*byte)(&r.Leader))
		codeBytes(c, &r.Result)
	})
	wire.List(c, &fx.Own, lengthMax, func(c *wire.Coder, q *consensus.Request) {
		c.Byte((*byte)(&q.Client))
		c.Number(&q.Seq)
		codeBytes(c, &q.Command)
	})
	wire.List(c, &fx.Notes, lengthMax, func(c *wire.Coder, n *consensus.Note) {
		c.Byte((*byte)(&n.Kind))
		c.Byte((*byte)(&n.Peer))
		c.Byte(&n.Sub)
		rule := uint32(n.Rule)
		c.Number(&rule)
		n.Rule = consensus.RuleID(rule)
		c.Number((*uint32)(&n.Term))
		c.Number(&n.A)
		c.Number(&n.B)
		c.Number(&n.C)
		c.Number(&n.D)
	})
	c.Byte((*byte)(&fx.Failure.Kind))
	if fx.Failure.Kind != consensus.NoFailure {
		c.Text(&fx.Failure.Text, lengthMax)
	}
}
