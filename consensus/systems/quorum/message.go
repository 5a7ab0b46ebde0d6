package quorum

import (
	"parley/consensus"
	"parley/internal/phrase"
	"parley/internal/wire"
)

// The kinds of messages. Their term is the timestamp in their body.
const (
	kindRead = consensus.KindEngine + iota
	kindValue
	kindAsk
	kindTimestamp
	kindWrite
	kindRepair
	kindAck
	kindHint
	kindGossip // its data is node.silences, and it has no term
)

var phaseMessages = [...]struct{ request, reply consensus.MessageKind }{
	reading: {kindRead, kindValue}, repairing: {kindRepair, kindAck}, asking: {kindAsk, kindTimestamp}, writing: {kindWrite, kindAck},
}

// body is the content of every message but gossip, and of every record on the disk. Unused fields are zero.
type body struct {
	client consensus.NodeID // with seq, the request that the coordinator serves
	seq    uint32
	value  write
}

// code encodes or decodes the body, depending on the direction of c.
func (b *body) code(c *wire.Coder) {
	c.Byte((*byte)(&b.client))
	c.Uint32(&b.seq)
	c.Text(&b.value.key, consensus.CommandMax)
	c.Uint32((*uint32)(&b.value.timestamp))
	c.Byte((*byte)(&b.value.Client))
	c.Uint32(&b.value.Seq)
	c.Bytes(&b.value.Command, consensus.CommandMax)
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

// describe returns the fields of a message.
func describe(m consensus.Message) []consensus.Field {
	var list consensus.FieldList
	if m.Kind == kindGossip && len(m.Data) > 0 && len(m.Data) <= consensus.NodesMax {
		list.Group = "Rounds without news"
		for i, rounds := range m.Data {
			list.AddNumber(consensus.NodeID(i+1).String(), uint32(rounds))
		}
		return list.Fields
	}
	b, ok := decodeBody(m.Data)
	if !ok || m.Kind < kindRead || m.Kind > kindHint {
		list.AddText("data", phrase.Format("{1} bytes, not a valid message", len(m.Data)))
		return list.Fields
	}
	if b.client != consensus.None {
		list.AddText("on behalf of", phrase.Format("{1}, request {2}", b.client.String(), int(b.seq)))
	}
	list.AddText("key", b.value.key)
	if m.Kind != kindRead && m.Kind != kindAsk {
		list.AddText("timestamp", protocol.TermText(b.value.timestamp))
	}
	if len(b.value.Command) > 0 {
		list.AddText("command", string(b.value.Command))
	}
	return list.Fields
}
