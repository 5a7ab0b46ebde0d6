package gfs

import (
	"parley/consensus"
	"parley/internal/wire"
)

// The kinds of messages; see messageTable. Of their names, only HeartBeat is the paper's.
const (
	kindHeartbeat = consensus.KindEngine + iota
	kindHeartbeatReply
	kindSetVersion
	kindSetVersionReply
	kindGrant
	kindApply
	kindApplyReply
	kindClone
	kindCopy
	kindCopyReply
)

// batchMax is the largest number of records in a message. That many of the longest commands fit.
const batchMax = 512

// message is a decoded message. Its kind determines which fields it uses; see code.
type message struct {
	kind    consensus.MessageKind
	version consensus.Term // from the envelope

	stamp    stamp
	minimum  consensus.Term // the lowest version that is current
	replicas consensus.NodeSet
	source   consensus.NodeID
	offset   offset // in a report to the master, how far a copy has got
	records  []consensus.Entry

	isPrimary, isRefusal, isLast bool
}

// code encodes or decodes the message, depending on the direction of c.
func (m *message) code(c *wire.Coder) {
	c.Uint32((*uint32)(&m.offset))
	switch m.kind {
	case kindHeartbeat, kindSetVersionReply:
		m.stamp.code(c)
		c.Flag(&m.isPrimary)
	case kindSetVersion:
		m.stamp.code(c)
		c.Uint32((*uint32)(&m.minimum))
	case kindGrant, kindHeartbeatReply:
		m.stamp.code(c)
		for i := range m.replicas {
			c.Uint64(&m.replicas[i])
		}
	case kindApply, kindCopyReply:
		c.Flag(&m.isLast)
		wire.List(c, &m.records, batchMax, func(c *wire.Coder, e *consensus.Entry) {
			c.Uint32((*uint32)(&e.Term))
			c.Byte((*byte)(&e.Client))
			c.Uint32(&e.Seq)
			c.Bytes(&e.Command, consensus.CommandMax)
			if !e.Client.IsClient() && !isGap(*e) {
				c.Fail("it holds an invalid entry")
			}
		})
	case kindApplyReply:
		c.Flag(&m.isRefusal)
	case kindClone:
		c.Byte((*byte)(&m.source))
	case kindCopy:
	default:
		c.Fail("it has an unknown kind")
	}
}

func (s *stamp) code(c *wire.Coder) {
	c.Uint64(&s.incarnation)
	c.Int64((*int64)(&s.now))
}

func decode(envelope *consensus.Message) (m message, ok bool) {
	c := wire.Coder{In: envelope.Data, Reading: true}
	m.kind, m.version = envelope.Kind, envelope.Term
	m.code(&c)
	c.End()
	return m, c.Problem == "" && m.offset < recordsMax && (m.kind != kindApply || len(m.records) == 1)
}

// accept decodes a message, and reports whether it makes sense at this node.
func (n *node) accept(envelope *consensus.Message, out *consensus.Effects) (m message, ok bool) {
	m, ok = decode(envelope)
	peers := n.chunkservers.Minus(consensus.SetOf(n.id))
	isReport := m.kind == kindHeartbeat || m.kind == kindSetVersionReply
	ok = ok && isReport == (n.id == masterID)
	switch m.kind {
	case kindSetVersion, kindGrant, kindHeartbeatReply:
		ok = ok && envelope.From == masterID && m.replicas.Minus(n.chunkservers).Len() == 0
	case kindClone:
		ok = ok && envelope.From == masterID && peers.Has(m.source)
	default:
		ok = ok && peers.Has(envelope.From)
	}
	if !ok {
		n.fire(out, ruleIgnore, onlyOutcome, envelope.From)
	}
	return m, ok
}

func (n *node) send(to consensus.NodeID, m *message, out *consensus.Effects) {
	envelope := consensus.Message{From: n.id, To: to, Kind: m.kind, Term: m.version}
	switch {
	case m.isRefusal:
		envelope.Flags = consensus.FlagReply | consensus.FlagNo
	case m.kind == kindApplyReply:
		envelope.Flags = consensus.FlagReply | consensus.FlagYes
	case m.kind == kindHeartbeatReply, m.kind == kindSetVersionReply, m.kind == kindCopyReply:
		envelope.Flags = consensus.FlagReply
	}
	if len(m.records) > 0 {
		envelope.Flags |= consensus.FlagPayload
	}
	c := wire.Coder{Out: out.Buffer()}
	m.code(&c)
	out.Send(envelope, c.Out)
}
