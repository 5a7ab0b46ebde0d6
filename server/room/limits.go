package room

import (
	"parley/consensus"
	"parley/consensus/hosting"
	"parley/consensus/scenario"
	"parley/server/limit"
)

// Moment is real time in nanoseconds since a moment that the relay chooses. It never goes back.
type Moment int64

// Spans of real time.
const (
	Millisecond Moment = 1_000_000
	Second             = 1000 * Millisecond
	Minute             = 60 * Second
	Hour               = 60 * Minute
)

// Peer is a connection. The relay numbers them and uses no number twice.
type Peer uint32

// Config is what the rooms of one relay have in common.
type Config struct {
	// Restoring is called after each slice of work while a room is restored, with its Effort and its estimated memory so far.
	// It returns false to give up for lack of memory. It may be nil.
	Restoring func(effort, memory int) bool
	// Clock returns the real time while the room works. It decides only where slices of work end, never what happens in
	// a run. It is nil on Cloudflare, where the clock stands still during a call.
	Clock func() Moment
	// Limits bound a room. The zero value means DefaultLimits.
	Limits Limits
}

// readClock returns the time of Clock, or 0 if there is none.
func (c *Config) readClock() Moment {
	if c.Clock == nil {
		return 0
	}
	return c.Clock()
}

// Limits bound what members may take of a room.
type Limits struct {
	// Members is the largest number of members, at most frame.MembersMax. When a room is
	// full, a newcomer replaces a member who is gone and holds no seat.
	Members int
	// PerVisitor is the largest number of connections from one address. A class often shares one.
	PerVisitor int
	// Events is the number of events after which the run is over. It is also over when the room takes Memory bytes.
	Events, Memory int
	// Frames and Bytes bound what one connection sends in a second, on average. Answers to work do not count.
	Frames, Bytes int
	// Patience is how long the World waits for the answer of a tab, at most. Then the relay's engine goes
	// on alone, and the tab catches up.
	Patience Moment
	// Lost is how long a tab may owe an answer before members are told that its connection is lost.
	Lost Moment
	// Hello is how long a new connection has to say Hello.
	Hello Moment
	// Ping is how often a tab is asked to send a ping, at most frame.PingMax. A tab that was silent
	// for Silence, which is longer than two pings, is disconnected.
	Ping, Silence Moment
	// Probe is how long a tab has to answer when a second tab connects with its token.
	Probe Moment
	// SeatAway is how long a member may be away before somebody else may take their node.
	SeatAway Moment
	// Ban is how long newcomers can only watch, if they come from the same address as somebody
	// whom an owner has removed.
	Ban Moment
	// Idle is how long an empty room is kept. Enter is how long a new room is kept if nobody enters it.
	Idle, Enter Moment
	// Lease is how far the stored horizon is ahead of the run, in real time at the present pace. So a room that plays is
	// stored once in that time.
	Lease Moment
	// OwnEngines says that an owner may let the members run their own engines. OwnPatience is how long the World waits
	// for the answer of such an engine, at most. Then its node crashes.
	OwnEngines  bool
	OwnPatience Moment
}

// connections is the largest number of connections, including those that have not said Hello yet.
func (l *Limits) connections() int { return 2 * l.Members }

// frames and bytes return the rates of one connection. Their bursts last for four and eight seconds.
func (l *Limits) frames() limit.Rate { return limit.PerSecond(l.Frames, 4*l.Frames) }
func (l *Limits) bytes() limit.Rate  { return limit.PerSecond(l.Bytes, max(8*l.Bytes, hosting.SizeMax)) }

// DefaultLimits returns limits for a class.
func DefaultLimits() Limits {
	return Limits{
		Members: 100, PerVisitor: 80, Events: 500_000, Memory: 48 << 20,
		Frames: 50, Bytes: 64 << 10,
		Patience: 250 * Millisecond, Lost: 2 * Second, Hello: 10 * Second, Ping: 20 * Second, Silence: 45 * Second,
		Probe: 3 * Second, SeatAway: Minute, Ban: 10 * Minute, Idle: 24 * Hour, Enter: 5 * Minute, Lease: Second,
		OwnEngines: true, OwnPatience: 5 * Second,
	}
}

// PieceSize is roughly how many bytes of a long run a connection gets before Out.ReportDrained.
const PieceSize = 256 << 10

// PieceRate is how many pieces a relay sends to a visitor, in all its rooms. So nobody fills the network by asking for
// much again and again.
var PieceRate = limit.PerSecond(64, 600)

// Bounds of the pace, in virtual nanoseconds per second of real time.
const (
	PaceDefault = uint64(10 * consensus.Millisecond)
	PaceMin     = uint64(consensus.Millisecond)
	PaceMax     = uint64(100 * consensus.Second)
)

// NodesMax is the largest number of nodes of a room: more do not fit on a page.
const NodesMax = scenario.NodesShown
