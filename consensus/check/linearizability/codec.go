package linearizability

import (
	"math"

	"parley/internal/wire"
)

// EventList is a part of a history that travels in a frame. A long run has hundreds of thousands of such events, which
// are too many for the reflection of wire.Coder.Value.
type EventList []Event

// Code encodes or decodes the events.
func (l *EventList) Code(c *wire.Coder) {
	const eventBytesMin = 9 // one for each field
	n := c.Length(len(*l), math.MaxInt32, eventBytesMin)
	if c.Reading && n > 0 {
		*l = make(EventList, n)
	}

	for i := range n {
		e := &(*l)[i]
		c.Byte((*byte)(&e.Kind))
		c.Byte((*byte)(&e.Client))
		c.Uint32(&e.Seq)
		c.Uint32(&e.Index)
		c.Text(&e.Text, math.MaxInt32)
		c.Byte((*byte)(&e.Permitted))
		c.Byte((*byte)(&e.Node))
		c.Uint32((*uint32)(&e.LogIndex))
		c.Uint32(&e.ValueHash)
	}
}
