package caspaxos

import (
	"parley/consensus"
	"parley/internal/wire"
)

// The kinds of messages. Their term is the ballot that they are about. A reply with FlagNo is the paper's "conflict".
const (
	kindPrepare = consensus.KindEngine + iota
	kindPromise
	kindAccept
	kindAccepted
)

// stateBytesMax bounds the state of one key, so that it fits into a record of the disk.
const stateBytesMax = 32 << 10

// body is the content of every message, and of every record on the disk. Unused fields are zero.
type body struct {
	key    string
	ballot consensus.Term // in a promise, the ballot of the value; in a conflict or a record, the promised one
	value  value
}

// code encodes or decodes the body, depending on the direction of c.
func (b *body) code(c *wire.Coder) {
	c.Text(&b.key, consensus.CommandMax)
	c.Uint32((*uint32)(&b.ballot))
	c.Uint32((*uint32)(&b.value.ballot))
	c.Bytes(&b.value.state, stateBytesMax)
	c.Uint32((*uint32)(&b.value.base))
	c.Byte((*byte)(&b.value.client))
	c.Uint32(&b.value.seq)
}

func (b body) appendTo(data []byte) []byte {
	c := wire.Coder{Out: data}
	b.code(&c)
	return c.Out
}

func decodeBody(data []byte) (b body, ok bool) {
	c := wire.Coder{In: data, Reading: true}
	b.code(&c)
	c.End()
	return b, c.Problem == ""
}

// invertReply returns the opposite of a reply; see spec.Algorithm. A conflict becomes a promise that reports no value.
func invertReply(m consensus.Message) (consensus.Message, bool) {
	b, ok := decodeBody(m.Data)
	if !ok || m.Kind != kindPromise && m.Kind != kindAccepted {
		return m, false
	}
	m.Flags ^= consensus.FlagYes | consensus.FlagNo
	m.Data = body{key: b.key}.appendTo(nil)
	return m, true
}
