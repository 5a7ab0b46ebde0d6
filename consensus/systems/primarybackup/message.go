package primarybackup

import (
	"parley/consensus"
	"parley/internal/wire"
)

// The kinds of messages. Their term is the view that they are about.
const (
	KindReplicate      = consensus.KindEngine + iota // a primary sends entries, or a heartbeat without any
	KindReplicateReply                               // a backup has the log up to an index
	KindAsk                                          // a node asks whether it may take over
	KindAskReply                                     // a node agrees or not
)

// Limits of logs, messages and requests.
const (
	// LogMax is the largest number of entries of a log.
	LogMax             consensus.Index = 1 << 20
	batchBytesMax                      = 64 << 10 // bytes of entries in a message; the last entry may exceed it
	entryOverheadBytes                 = 16       // counted for each entry in addition to its command
	batchEntriesMax                    = batchBytesMax / entryOverheadBytes
	pendingRequestsMax                 = 256 // requests that wait for replicas
)

// messageBody is the content of every message. Unused fields are 0.
type messageBody struct {
	index            consensus.Index // the index of the first entry; in a reply, the last index that the backup has copied
	primaryLastIndex consensus.Index
	sentAt           consensus.Time // the sender's clock; a reply repeats it
	entries          []consensus.Entry
}

// code encodes or decodes the body, depending on the direction of c.
func (body *messageBody) code(c *wire.Coder) {
	c.Uint32((*uint32)(&body.index))
	c.Uint32((*uint32)(&body.primaryLastIndex))
	c.Int64((*int64)(&body.sentAt))
	wire.List(c, &body.entries, batchEntriesMax, func(c *wire.Coder, e *consensus.Entry) {
		c.Uint32((*uint32)(&e.Term))
		c.Byte((*byte)(&e.Client))
		c.Uint32(&e.Seq)
		c.Bytes(&e.Command, consensus.CommandMax)
		if c.Reading && !isWellFormed(e) {
			c.Fail("it holds an invalid entry")
		}
	})
}

func (body *messageBody) appendTo(b []byte) []byte {
	c := wire.Coder{Out: b}
	body.code(&c)
	return c.Out
}

func decodeBody(b []byte) (body messageBody, ok bool) {
	c := wire.Coder{In: b, Reading: true}
	body.code(&c)
	c.End()
	fitsInLog := body.primaryLastIndex <= LogMax && body.index <= LogMax+1-consensus.Index(len(body.entries))
	return body, c.Problem == "" && fitsInLog
}

// isWellFormed reports whether an entry is a command of a client or of the clock.
func isWellFormed(e *consensus.Entry) bool {
	return e.Client.SendsCommands() && e.Term > 0 && e.Seq > 0 && len(e.Command) <= consensus.CommandMax
}
