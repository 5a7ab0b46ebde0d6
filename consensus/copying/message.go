package copying

import (
	"parley/consensus"
	"parley/consensus/wire"
)

// The kinds of messages. Their term is the takeover that they are about.
const (
	KindCopy      = consensus.KindEngine + iota // a primary sends entries, or a heartbeat without any
	KindCopyReply                               // a backup has the log up to an index
	KindAsk                                     // a node asks whether it may take over
	KindAskReply                                // a node agrees or not
)

// Limits of valid messages.
const (
	// LogMax is the largest number of entries of a log.
	LogMax        consensus.Index = 1 << 20
	batchBytes                    = 64 << 10 // bytes of entries in a message; the last entry may exceed it
	entryOverhead                 = 16       // bytes that an entry counts in addition to its command
	entriesMax                    = batchBytes / entryOverhead
	pendingMax                    = 256 // requests that wait for copies
)

// messageBody is the content of every message. Unused fields are 0.
type messageBody struct {
	index   consensus.Index // the index of the first entry; in a reply, the last index that the backup has copied
	last    consensus.Index // where the primary's log ends
	sent    consensus.Time  // the sender's clock; a reply repeats it
	entries []consensus.Entry
	// watermark is the primary's high watermark. A message leaves it out if it is 0.
	watermark consensus.Index
}

func (q *messageBody) code(c *wire.Coder) {
	c.Number((*uint32)(&q.index))
	c.Number((*uint32)(&q.last))
	c.Signed((*int64)(&q.sent))
	wire.List(c, &q.entries, entriesMax, func(c *wire.Coder, e *consensus.Entry) {
		c.Number((*uint32)(&e.Term))
		c.Byte((*byte)(&e.Client))
		c.Number(&e.Seq)
		c.Bytes(&e.Command, consensus.CommandMax)
		if c.Reading && !wellFormed(e) {
			c.Fail("it holds an invalid entry")
		}
	})
	if q.watermark > 0 || c.Reading && len(c.In) > 0 {
		c.Number((*uint32)(&q.watermark))
	}
}

func (q *messageBody) append(b []byte) []byte {
	c := wire.Coder{Out: b}
	q.code(&c)
	return c.Out
}

func decode(b []byte) (body messageBody, ok bool) {
	c := wire.Coder{In: b, Reading: true}
	body.code(&c)
	c.End()
	return body, c.Problem == "" && body.last <= LogMax && body.index <= LogMax+1-consensus.Index(len(body.entries))
}

// wellFormed reports whether an entry is a command of a client or of the clock.
func wellFormed(e *consensus.Entry) bool {
	return e.Term > 0 && (e.Client.IsClient() || e.Client == consensus.Clock) && e.Seq > 0 && len(e.Command) <= consensus.CommandMax
}
