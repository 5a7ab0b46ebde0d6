package room

import (
	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/internal/limit"
	"parley/live/frame"
)

// RealTime is a time in nanoseconds since a start that the relay chooses. It never goes back.
type RealTime int64

// Spans of real time.
const (
	Millisecond RealTime = 1_000_000
	Second               = 1000 * Millisecond
	Minute               = 60 * Second
	Hour                 = 60 * Minute
)

// Peer is the number of a connection. The relay uses no number twice.
type Peer uint32

// Config is what the rooms of one relay have in common.
type Config struct {
	// Throttle is called with the effort of each slice in which the World has advanced. It returns the time before
	// which the World must not continue. A relay with one thread shares the processor in this way. It may be nil.
	Throttle func(now RealTime, effort int) RealTime
	// OnRestoreProgress is called after each slice of work while a room is restored, with its Effort and its estimated
	// memory so far. It returns false to give up for lack of memory. It may be nil.
	OnRestoreProgress func(effort, memory int) bool
	// OnReplayFailed is called with the cause if Restore has to begin a run again. It may be nil.
	OnReplayFailed func(error)
	// Clock returns the real time while the room works. It decides only where slices of work end, never what happens in
	// a run. It is nil on Cloudflare, where the clock does not advance during a call.
	Clock func() RealTime
	// Limits bound a room. The zero value means DefaultLimits.
	Limits Limits
}

// readClock returns the time of Clock, or 0 if there is none.
func (c *Config) readClock() RealTime {
	if c.Clock == nil {
		return 0
	}
	return c.Clock()
}

// Limits bound the resources of a room, and set its timeouts.
type Limits struct {
	// Members is the largest number of members, at most frame.MembersMax. When a room is
	// full, a newcomer replaces a member who is gone and holds no seat.
	Members int
	// Events is the number of events after which the run is over. It is also over when the room takes MemoryBytes.
	Events, MemoryBytes int
	// FramesPerSecond and BytesPerSecond bound what one connection sends, on average. Effects do not count.
	FramesPerSecond, BytesPerSecond int
	// EffectsTimeout is how long the World waits for the effects of a tab, at most. Then the relay's engine continues
	// alone, and the tab catches up.
	EffectsTimeout RealTime
	// ShowAwayAfter is how late the effects of a tab may be before members see the tab as away.
	ShowAwayAfter RealTime
	// HelloTimeout is how long a new connection has to send Hello.
	HelloTimeout RealTime
	// PingInterval is how often a tab is asked to send a ping, at most frame.PingMillisMax. A tab that was silent
	// for SilenceTimeout, which is longer than two intervals, is disconnected.
	PingInterval, SilenceTimeout RealTime
	// ReconnectTimeout is how long a tab that has hung up may take to reconnect. Then its nodes crash. Tabs count on
	// at least frame.ReconnectMillis.
	ReconnectTimeout RealTime
	// ProbeTimeout is how long a tab has to reply when a second tab connects with its token.
	ProbeTimeout RealTime
	// SeatReservation is how long a member may be away before somebody else may take their node.
	SeatReservation RealTime
	// KnockTimeout is how long a newcomer waits at the door of a locked room.
	KnockTimeout RealTime
	// EmptyRetention is how long an empty room is kept. UnusedRetention is how long a new room is kept if nobody enters it.
	EmptyRetention, UnusedRetention RealTime
	// HorizonLead is how far the stored horizon (run.horizon) is ahead of the run, in real time at the present pace. So a
	// room that plays is stored once in that time. A slow run is stored up to ten times less often.
	HorizonLead RealTime
}

// connectionsMax returns the largest number of connections, including those that have not sent Hello yet.
func (l *Limits) connectionsMax() int { return 2 * l.Members }

// connsPerClient returns the largest number of connections from one address. A whole lecture hall may share one.
func (l *Limits) connsPerClient() int { return l.Members + l.Members/4 }

func (l *Limits) pingMillis() uint32 { return uint32(l.PingInterval / Millisecond) }

// frameRate returns the rate of frames of one connection. A burst is the amount of four seconds.
func (l *Limits) frameRate() limit.Rate {
	return limit.PerSecond(l.FramesPerSecond, 4*l.FramesPerSecond)
}

// byteRate returns the rate of bytes of one connection. A burst is the amount of eight seconds, or one largest frame.
func (l *Limits) byteRate() limit.Rate {
	return limit.PerSecond(l.BytesPerSecond, max(8*l.BytesPerSecond, frame.TabSizeMax))
}

// DefaultLimits returns limits for a class.
func DefaultLimits() Limits {
	return Limits{
		Members: 100, Events: 500_000, MemoryBytes: 48 << 20,
		FramesPerSecond: 50, BytesPerSecond: 64 << 10,
		EffectsTimeout: 250 * Millisecond, ShowAwayAfter: 2 * Second,
		HelloTimeout: 10 * Second, PingInterval: 20 * Second, SilenceTimeout: 45 * Second, ProbeTimeout: 3 * Second,
		ReconnectTimeout: frame.ReconnectMillis * Millisecond, SeatReservation: Minute, KnockTimeout: 5 * Minute,
		EmptyRetention: 24 * Hour, UnusedRetention: 5 * Minute, HorizonLead: Second,
	}
}

// Bounds of the pace, in virtual nanoseconds per second of real time.
const (
	PaceDefault = uint64(10 * consensus.Millisecond)
	PaceMin     = uint64(consensus.Millisecond)
	PaceMax     = uint64(100 * consensus.Second)
)

// NodesMax is the largest number of nodes of a room: more do not fit on a page.
const NodesMax = scenario.ShownNodesMax
