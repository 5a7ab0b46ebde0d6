package relay

import (
	"math"
	"time"

	"parley/internal/limit"
	"parley/live/room"
)

// Limits bound the resources that clients may use.
type Limits struct {
	// Rooms is how many rooms there may be, whether somebody is in them or not.
	Rooms int
	// RoomsPerClient is how many of these rooms one client may have created.
	RoomsPerClient int
	// RoomsMemoryBytes is roughly how many bytes all rooms that are awake may take together. The rooms of one
	// client may take a quarter of it.
	RoomsMemoryBytes int
	// ProgramMemoryBytes bounds the whole program, without garbage. 0 means twice RoomsMemoryBytes plus 256 MiB.
	ProgramMemoryBytes int
	// Connections is how many sockets may be open, and ConnsPerClient is how many of them one client may have.
	Connections, ConnsPerClient int
	// QueueBytes bounds the queue of a connection, and AllQueueBytes bounds all queues together. The queues of one
	// client may take half of that.
	QueueBytes, AllQueueBytes int
	// EffortPerSecond is how much work the rooms of one client may do, in the unit of room.Effort.
	EffortPerSecond int
	// IdleTimeout is how long a connection may send nothing. A room that plays notices silent tabs much earlier.
	IdleTimeout time.Duration
	// WriteTimeout is how long one frame may take to be written.
	WriteTimeout time.Duration
	// CloseTimeout is how long a client has to read the close frame.
	CloseTimeout time.Duration
	// SleepAfter is how long an empty room stays in memory.
	SleepAfter time.Duration
	// Room bounds each room.
	Room room.Limits
}

// DefaultLimits returns limits for one machine on the internet.
func DefaultLimits() Limits {
	return Limits{
		Rooms: 1000, RoomsPerClient: 100, RoomsMemoryBytes: 1 << 30, Connections: 5000, ConnsPerClient: 200,
		QueueBytes: 4 << 20, AllQueueBytes: 128 << 20, EffortPerSecond: 100_000,
		IdleTimeout: 15 * time.Minute, WriteTimeout: 10 * time.Second, CloseTimeout: 5 * time.Second, SleepAfter: time.Minute,
		Room: room.DefaultLimits(),
	}
}

// FitToMemory returns the limits for a program whose GOMEMLIMIT is memory bytes. math.MaxInt64 means no limit.
func (l Limits) FitToMemory(memory int64) Limits {
	if memory == math.MaxInt64 {
		return l
	}
	l.ProgramMemoryBytes = int(memory / 4 * 3) // garbage needs the rest
	l.RoomsMemoryBytes = int(memory / 3)
	l.Connections = int(min(int64(l.Connections), memory/4/connectionBytesMax))
	l.AllQueueBytes = int(min(int64(l.AllQueueBytes), memory/8))
	return l
}

// connectionBytesMax is the memory of a connection with a short queue: stacks, buffers, and one received message.
const connectionBytesMax = 64 << 10

// shortQueueBytes is how much a queue may hold even if those of others have used up the caps. So tabs that keep up with
// their room are not closed because of tabs that do not.
const shortQueueBytes = 16 << 10

// joinRate is how often a client may open a connection. The burst lets all their tabs reload at once, as in a classroom.
// The rate lets a full room keep reconnecting through a network that resets every connection.
func (l *Limits) joinRate() limit.Rate { return limit.PerSecond(20, 3*l.ConnsPerClient) }
