// Package tracestream has the messages that carry a trace to its viewer: [Opened], then any number of [Events] and [Head].
package tracestream

import (
	"slices"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/internal/wire"
)

// Bounds of a message.
const (
	SizeMax   = 4 << 20 // encoded bytes
	EventsMax = 16_384  // events, and texts, in one Events
)

type (
	// Opened begins a run. It has the descriptions of the algorithm and the machine, and the script
	// in its canonical form. The other fields repeat the contents of the script, except for its actions.
	Opened struct {
		Protocol spec.Protocol
		Machine  consensus.MachineInfo
		Script   string
		Title    string
		Setup    scenario.Setup
		Duration consensus.Duration // 0: not given
		Markers  []scenario.Marker
	}
	// Events has the events First, First+1, … of the trace, and the texts FirstText, … that they
	// refer to. After a fork, First is smaller than before: drop the old events from there on.
	Events struct {
		First     uint32
		Events    EventList
		FirstText uint32
		Texts     []string
	}
	// Head reports how far the World has run.
	Head struct {
		Time       consensus.Time
		EventCount uint32
		Digest     uint64
		State      HeadState
		HaltReason string // a phrase, set if an engine has ended the run; State is then Full
		// A playing room sends no heads while nothing happens. Its time passes at Pace, in virtual nanoseconds per second,
		// and there is no event up to and including QuietUntil unless somebody acts. Otherwise both are 0.
		Pace       uint64
		QuietUntil consensus.Time
	}
)

// InBounds reports whether the state is valid.
func (h Head) InBounds() bool { return h.State <= TooLarge }

// HeadState shows whether a run can continue.
type HeadState uint8

// The states of a run.
const (
	Running  HeadState = iota // more will happen
	Idle                      // nothing more happens without an action
	Full                      // the run has reached its bound of events or time
	TooLarge                  // the run is full because its messages, disks and texts are too large
)

// IsFull reports whether the run has reached one of its bounds.
func (s HeadState) IsFull() bool { return s >= Full }

// EventList is a list of at most EventsMax events. Most bytes of a run are events, so they use the fixed-size
// encoding of package trace, which is faster than wire.Coder.Value.
type EventList []trace.Event

// Code encodes or decodes the events.
func (l *EventList) Code(c *wire.Coder) {
	n := c.Length(len(*l), EventsMax, trace.EventSize)
	if !c.Reading {
		start, size := len(c.Out), len(*l)*trace.EventSize
		c.Out = slices.Grow(c.Out, size)[:start+size]
		for i := range *l {
			(*l)[i].Encode((*[trace.EventSize]byte)(c.Out[start+i*trace.EventSize:]))
		}
		return
	}
	*l = slices.Grow(*l, n)[:n]
	for i := range *l {
		if (*l)[i].Decode(c.In[i*trace.EventSize:]) != nil {
			c.Fail("an event is malformed")
			return
		}
	}
	c.In = c.In[n*trace.EventSize:]
}
