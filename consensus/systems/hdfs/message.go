package hdfs

import (
	"parley/consensus"
	"parley/internal/wire"
)

// The kinds of messages; see messageTable. A successful response has the kind after that of its call.
const (
	kindGetState = consensus.KindEngine + iota
	kindGetStateResponse
	kindNewEpoch
	kindNewEpochResponse
	kindPrepare
	kindPrepareResponse
	kindAccept
	kindAcceptResponse
	kindFinalize
	kindFinalizeResponse
	kindStart
	kindStartResponse
	kindJournal
	kindJournalResponse
	kindManifest
	kindManifestResponse
	kindDownload
	kindDownloadResponse
	kindPing
	kindPingResponse
	kindStaleEpoch
	kindException
	kindLockReleased
	kindRoll
	kindHeartbeat
	kindEnd
)

// errorCode is an index into errorFormats.
type errorCode uint8

const (
	errNone errorCode = iota
	errProposedEpoch
	errStaleEpoch
	errNotFormatted
	errSerial
	errNotWriter
	errNoOpenSegment
	errOtherSegment
	errOtherTxid
	errFinalized
	errHasEdits
	errNoSegment
	errOtherLength
	errNoCopy
)

// errorFormats has Hadoop's messages, without their paths and addresses. They are never translated.
var errorFormats = [...]string{
	errProposedEpoch: "Proposed epoch {1} <= last promise {2}",
	errStaleEpoch:    "IPC's epoch {1} is less than the last promised epoch {2}",
	errNotFormatted:  "Journal not formatted",
	errSerial:        "IPC serial {1} was not higher than prior highest IPC serial {2}",
	errNotWriter:     "IPC's epoch {1} is not the current writer epoch {2}",
	errNoOpenSegment: "Can't write, no segment open",
	errOtherSegment:  "Writer out of sync: it thinks it is writing segment {1} but current segment is {2}",
	errOtherTxid:     "Can't write txid {1} expecting nextTxId={2}",
	errFinalized:     "Already have a finalized segment beginning at {1}",
	errHasEdits:      "The log file edits_inprogress_{1} seems to contain valid transactions",
	errNoSegment:     "No log file to finalize at transaction ID {1}",
	errOtherLength:   "Trying to finalize in-progress log segment to end at txid {1} but only written up to txid {2}",
	errNoCopy:        "No edit log found starting at txid {1}",
}

// callID matches a response with its call.
type callID struct {
	session uint32 // chosen at random whenever a NameNode starts
	serial  uint32 // rises with each call in a session
}

// message is a decoded message. Its kind determines which fields it uses; see code.
type message struct {
	kind  consensus.MessageKind
	from  consensus.NodeID
	epoch consensus.Term // the sender's
	callID

	segment     segment           // in a journal call, as it will be with the edits
	edits       []consensus.Entry // they end at segment.last
	writerEpoch consensus.Term    // the sender's lastWriterEpoch
	source      consensus.NodeID  // the journal that has the chosen copy
	hasLock     bool

	err       errorCode
	errValues []uint32
}

func (m *message) reply() message { return message{kind: m.kind + 1, callID: m.callID} }

func (m *message) refusal(err errorCode, values ...uint32) message {
	reply := message{kind: kindException, callID: m.callID, err: err, errValues: values}
	if err == errProposedEpoch || err == errStaleEpoch {
		reply.kind = kindStaleEpoch
	}
	return reply
}

func (m *message) isResponse() bool {
	return m.err != errNone || m.kind <= kindPingResponse && (m.kind-kindGetState)%2 == 1
}

// answers reports whether m is the response to a call, or its refusal.
func (m *message) answers(call *message) bool {
	return m.callID == call.callID && (m.kind == call.kind+1 || m.err != errNone)
}

// firstEdit returns the txid of edits[0].
func (m *message) firstEdit() txid { return m.segment.last + 1 - txid(len(m.edits)) }

// code encodes or decodes the message, depending on the direction of c.
func (m *message) code(c *wire.Coder) {
	c.Uint32(&m.session)
	c.Uint32(&m.serial)
	switch m.kind {
	case kindNewEpochResponse, kindPrepare, kindFinalize, kindStart, kindManifest, kindDownload:
		m.segment.code(c)
	case kindPrepareResponse:
		m.segment.code(c)
		c.Uint32((*uint32)(&m.writerEpoch))
	case kindAccept:
		m.segment.code(c)
		c.Byte((*byte)(&m.source))
	case kindJournal, kindManifestResponse, kindDownloadResponse:
		m.segment.code(c)
		wire.List(c, &m.edits, segmentMax, func(c *wire.Coder, e *consensus.Entry) {
			c.Uint32((*uint32)(&e.Term))
			c.Byte((*byte)(&e.Client))
			c.Uint32(&e.Seq)
			c.Bytes(&e.Command, consensus.CommandMax)
			if e.Client != consensus.None && !e.Client.SendsCommands() {
				c.Fail("it holds an invalid entry")
			}
		})
	case kindPingResponse:
		c.Flag(&m.hasLock)
	case kindStaleEpoch, kindException:
		c.Byte((*byte)(&m.err))
		wire.List(c, &m.errValues, 2, (*wire.Coder).Uint32)
	}
}

func decode(envelope *consensus.Message) (m message, ok bool) {
	c := wire.Coder{In: envelope.Data, Reading: true}
	m.kind, m.from, m.epoch = envelope.Kind, envelope.From, envelope.Term
	m.code(&c)
	c.End()
	switch m.kind {
	case kindPrepare, kindStart, kindManifest:
		ok = m.segment.first > 0
	case kindAccept, kindFinalize, kindDownload:
		ok = m.segment.length() > 0
	case kindJournal:
		ok = 0 < len(m.edits) && len(m.edits) <= m.segment.length()
	case kindManifestResponse, kindDownloadResponse:
		ok = len(m.edits) == m.segment.length()
	default:
		ok = kindGetState <= m.kind && m.kind < kindEnd && int(m.err) < len(errorFormats)
	}
	return m, ok && c.Problem == "" && max(m.segment.first, m.segment.last) <= logMax
}

// accept decodes a message, and reports whether it makes sense in this cluster.
func (n *node) accept(envelope *consensus.Message, out *consensus.Effects) (m message, ok bool) {
	switch m, ok = decode(envelope); {
	case !ok:
	case m.kind == kindPingResponse || m.kind == kindLockReleased:
		ok = m.from == zooKeeperID
	case m.kind == kindDownload || m.isResponse():
		ok = n.journals.Has(m.from)
	default:
		ok = isNameNode(m.from) && (m.kind != kindAccept || n.journals.Has(m.source))
	}
	if !ok {
		n.fire(out, ruleIgnore, onlyOutcome, m.from)
	}
	return m, ok
}

func (n *node) send(to consensus.NodeID, m message, out *consensus.Effects) {
	envelope := consensus.Message{From: n.id, To: to, Kind: m.kind, Term: n.epoch}
	if m.isResponse() {
		envelope.Flags = consensus.FlagReply
	}
	switch {
	case m.err != errNone:
		envelope.Flags |= consensus.FlagNo
	case len(m.edits) > 0:
		envelope.Flags |= consensus.FlagPayload
	case m.kind == kindNewEpochResponse || m.kind == kindAcceptResponse || m.kind == kindJournalResponse:
		envelope.Flags |= consensus.FlagYes
	}
	c := wire.Coder{Out: out.Buffer()}
	m.code(&c)
	out.Send(envelope, c.Out)
}
