package kafka

import (
	"slices"

	"parley/consensus"
	"parley/internal/wire"
)

// The kinds of messages; see messageTable.
const (
	kindFetch = consensus.KindEngine + iota
	kindFetchResponse
	kindRegistration
	kindHeartbeat
	kindAlterPartition
	kindControllerResponse
	kindMetadata
)

// errorCode is an index into errorNames.
type errorCode uint8

const (
	errNone errorCode = iota
	errNotLeader
	errFencedLeaderEpoch
	errUnknownLeaderEpoch
	errInvalidUpdateVersion
	errStaleBrokerEpoch
	errDuplicateRegistration
)

var errorNames = [...]string{
	errNone:                  "NONE",
	errNotLeader:             "NOT_LEADER_OR_FOLLOWER",
	errFencedLeaderEpoch:     "FENCED_LEADER_EPOCH",
	errUnknownLeaderEpoch:    "UNKNOWN_LEADER_EPOCH",
	errInvalidUpdateVersion:  "INVALID_UPDATE_VERSION",
	errStaleBrokerEpoch:      "STALE_BROKER_EPOCH",
	errDuplicateRegistration: "DUPLICATE_BROKER_REGISTRATION",
}

// batchMax is the largest number of records in a response. That many of the longest commands fit in a message.
const batchMax = 512

// message is a decoded message. Its kind determines which fields it uses; see code.
type message struct {
	kind        consensus.MessageKind
	leaderEpoch consensus.Term // the sender's, from the envelope
	err         errorCode

	incarnation   uint64
	version       uint32 // of the metadata that the sender of a heartbeat has
	wantsShutdown bool
	change        isrChange
	metadata      metadata

	brokerEpoch           uint32 // in a registration, that of the last clean shutdown
	fetchNumber           uint32 // with brokerEpoch, it identifies a fetch and its response
	offset, highWatermark offset
	lastEpoch             consensus.Term // of the sender's record before offset
	diverges              bool           // lastEpoch ends at offset in the leader's log, and there are no records
	records               []consensus.Entry
}

// code encodes or decodes the message, depending on the direction of c.
func (m *message) code(c *wire.Coder) {
	switch m.kind {
	case kindFetchResponse:
		c.Byte((*byte)(&m.err))
		c.Flag(&m.diverges)
		c.Uint32((*uint32)(&m.highWatermark))
		wire.List(c, &m.records, batchMax, func(c *wire.Coder, e *consensus.Entry) {
			c.Uint32((*uint32)(&e.Term))
			c.Byte((*byte)(&e.Client))
			c.Uint32(&e.Seq)
			c.Bytes(&e.Command, consensus.CommandMax)
			if !e.Client.SendsCommands() {
				c.Fail("it holds an invalid entry")
			}
		})
		fallthrough
	case kindFetch:
		c.Uint32(&m.fetchNumber)
		c.Uint32((*uint32)(&m.offset))
		c.Uint32((*uint32)(&m.lastEpoch))
		c.Uint32(&m.brokerEpoch)
	case kindHeartbeat:
		c.Uint32(&m.version)
		c.Flag(&m.wantsShutdown)
		c.Uint32(&m.brokerEpoch)
	case kindRegistration:
		c.Uint64(&m.incarnation)
		c.Uint32(&m.brokerEpoch)
	case kindAlterPartition:
		for i := range m.change.isr {
			c.Uint64(&m.change.isr[i])
		}
		c.Uint32(&m.change.brokerEpoch)
		c.Uint32(&m.change.partitionEpoch)
	case kindControllerResponse, kindMetadata:
		c.Byte((*byte)(&m.err))
		m.metadata.code(c)
	default:
		c.Fail("it has an unknown kind")
	}
}

func (m *metadata) code(c *wire.Coder) {
	c.Uint32(&m.version)
	c.Uint32(&m.partitionEpoch)
	c.Uint32((*uint32)(&m.leaderEpoch))
	c.Byte((*byte)(&m.leader))
	c.Byte((*byte)(&m.lastKnownLeader))
	c.Byte(&m.minISR)
	for i := range m.isr {
		c.Uint64(&m.isr[i])
		c.Uint64(&m.elr[i])
	}
	wire.List(c, &m.brokers, consensus.NodesMax+1, func(c *wire.Coder, r *registration) {
		c.Uint64(&r.incarnation)
		c.Uint32(&r.epoch)
		c.Flag(&r.isFenced)
		c.Uint32(&r.stoppingSince)
	})
}

func decode(envelope *consensus.Message) (m message, ok bool) {
	c := wire.Coder{In: envelope.Data, Reading: true}
	m.kind, m.leaderEpoch = envelope.Kind, envelope.Term
	m.code(&c)
	c.End()
	return m, c.Problem == "" && int(m.err) < len(errorNames)
}

// accept decodes a message, and reports whether it makes sense in this cluster.
func (n *node) accept(envelope *consensus.Message, out *consensus.Effects) (m message, ok bool) {
	m, ok = decode(envelope)
	isBroker := func(id consensus.NodeID) bool { return slices.Contains(n.replicas, id) }
	switch from := envelope.From; m.kind {
	case kindControllerResponse, kindMetadata:
		leader := m.metadata.leader
		ok = ok && from == controllerID && len(m.metadata.brokers) == len(n.brokers) && (leader == consensus.None || isBroker(leader))
	case kindAlterPartition:
		ok = ok && isBroker(from) && m.change.isr.Has(from) && m.change.isr.Minus(consensus.SetOf(n.replicas...)).Len() == 0
	default:
		ok = ok && isBroker(from) && from != n.id
	}
	if !ok {
		n.fire(out, ruleIgnore, onlyOutcome, envelope.From)
	}
	return m, ok
}

func (n *node) send(to consensus.NodeID, m *message, out *consensus.Effects) {
	envelope := consensus.Message{From: n.id, To: to, Kind: m.kind, Term: n.leaderEpoch}
	switch {
	case m.err != errNone || m.diverges:
		envelope.Flags = consensus.FlagReply | consensus.FlagNo
	case len(m.records) > 0:
		envelope.Flags = consensus.FlagReply | consensus.FlagPayload
	case m.kind == kindFetchResponse || m.kind == kindControllerResponse:
		envelope.Flags = consensus.FlagReply
	}
	c := wire.Coder{Out: out.Buffer()}
	m.code(&c)
	out.Send(envelope, c.Out)
}
