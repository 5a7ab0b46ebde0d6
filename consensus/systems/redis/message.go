package redis

import (
	"parley/consensus"
	"parley/consensus/stream"
	"parley/internal/wire"
)

// The kinds of messages; see messageTable. A Redis command has two kinds if only one of its uses is routine.
const (
	// Between servers.
	kindPsync = consensus.KindEngine + iota
	kindContinue
	kindFullResync
	kindStream
	kindAck
	kindWaitAck
	kindReset // also to a Sentinel
	// From a Sentinel to a server.
	kindPing
	kindInfo
	kindPromote
	kindReplicaOf
	// From a server to a Sentinel.
	kindPong
	kindInfoReply
	kindOK
	// Between Sentinels.
	kindHello
	kindAnnouncement
	kindIsDown
	kindOpinion
	kindVoteRequest
	kindVote
)

// batchMax is the largest number of writes in a message. That many of the longest commands fit.
const batchMax = 512

// stamp orders the messages that a node sends between two restarts.
type stamp struct{ runID, serial uint32 }

// message is a decoded message. Its kind determines which fields it uses; see code.
type message struct {
	kind  consensus.MessageKind
	from  consensus.NodeID
	epoch consensus.Term // the sender's current-epoch
	stamp
	hello hello

	header         stream.Header
	replID, offset uint32 // from a primary, the offset includes the writes, and all further parts of a full resync
	beats          uint32 // the rest of the offset; see server.beats
	writes         []consensus.Entry
	wantsAck       bool // REPLCONF GETACK

	primary      consensus.NodeID
	priority     uint32
	linkDowntime consensus.Duration

	configEpoch consensus.Term
	isDown      bool
	vote        consensus.NodeID // in the sender's current epoch
}

// code encodes or decodes the message, depending on the direction of c.
func (m *message) code(c *wire.Coder) {
	c.Uint32(&m.runID)
	c.Uint32(&m.serial)
	c.Byte((*byte)(&m.primary))
	if m.kind == kindStream || m.kind == kindPing || m.kind == kindPong {
		c.Byte((*byte)(&m.hello.primary))
		c.Uint32((*uint32)(&m.hello.configEpoch))
		c.Uint32((*uint32)(&m.hello.epoch))
	}

	switch {
	case m.kind <= kindReset:
		m.header.Code(c)
		c.Uint32(&m.replID)
		c.Uint32(&m.offset)
		c.Uint32(&m.beats)
		c.Flag(&m.wantsAck)
		wire.List(c, &m.writes, batchMax, func(c *wire.Coder, e *consensus.Entry) {
			c.Uint32((*uint32)(&e.Term))
			c.Byte((*byte)(&e.Client))
			c.Uint32(&e.Seq)
			c.Bytes(&e.Command, consensus.CommandMax)
			if !e.Client.SendsCommands() {
				c.Fail("it holds an invalid entry")
			}
		})
	case m.kind == kindInfoReply || m.kind == kindOK:
		c.Uint32(&m.offset)
		c.Uint32(&m.beats)
		c.Uint32(&m.priority)
		c.Int64((*int64)(&m.linkDowntime))
	case m.kind >= kindHello:
		c.Uint32((*uint32)(&m.configEpoch))
		c.Flag(&m.isDown)
		c.Byte((*byte)(&m.vote))
	}
}

func decode(envelope *consensus.Message) (m message, ok bool) {
	c := wire.Coder{In: envelope.Data, Reading: true}
	m.kind, m.from, m.epoch = envelope.Kind, envelope.From, envelope.Term
	m.code(&c)
	c.End()
	return m, c.Problem == "" && m.kind >= kindPsync && m.kind <= kindVote
}

// accept decodes a message, and reports whether it makes sense in this cluster.
func (n *node) accept(envelope *consensus.Message, out *consensus.Effects) (m message, ok bool) {
	m, ok = decode(envelope)
	senders := n.servers
	if m.kind >= kindHello || m.kind >= kindPing && m.kind <= kindReplicaOf {
		senders = consensus.FirstNodes(sentinelCount)
	}
	if ok = ok && senders.Has(m.from) && m.from != n.id && n.servers.Has(m.primary); !ok {
		n.fire(out, ruleIgnore, onlyOutcome, m.from)
	}
	return m, ok
}

// isOvertaken reports whether it was called with this message before, or with a later one of its sender. TCP would not
// deliver such a message.
func (n *node) isOvertaken(m *message) bool {
	if last := n.newest[m.from]; last.runID == m.runID && last.serial >= m.serial {
		return true
	}
	n.newest[m.from] = m.stamp
	return false
}

// send sends a message. Unless it names a primary, it gets the sender's.
func (n *node) send(to consensus.NodeID, m message, out *consensus.Effects) {
	n.stamp.serial++
	if m.stamp = n.stamp; m.primary == consensus.None {
		m.primary = n.primary
	}
	envelope := consensus.Message{From: n.id, To: to, Kind: m.kind, Term: n.epoch}
	switch m.kind {
	case kindAck, kindWaitAck, kindPong, kindInfoReply, kindOK:
		envelope.Flags = consensus.FlagReply
	case kindOpinion, kindVote:
		envelope.Flags = consensus.FlagReply | consensus.FlagNo
		if m.kind == kindOpinion && m.isDown || m.vote == to {
			envelope.Flags = consensus.FlagReply | consensus.FlagYes
		}
	}
	if len(m.writes) > 0 {
		envelope.Flags = consensus.FlagPayload
	}
	c := wire.Coder{Out: out.Buffer()}
	m.code(&c)
	out.Send(envelope, c.Out)
}
