package relay

import (
	"math"
	"time"

	"parley/server/limit"
	"parley/server/room"
)

// Limits bound the resources that visitors may use.
type Limits struct {
	// Rooms is how many rooms there may be, whether somebody is in them or not.
	Rooms int
	// RoomsPerVisitor is how many of these rooms one visitor may have created.
	RoomsPerVisitor int
	// RoomsMemoryBytes is roughly how many bytes all rooms that are awake may take together. The rooms of one
	// visitor may take a quarter of it.
	RoomsMemoryBytes int
	// ProgramMemoryBytes bounds the whole program, without garbage. 0 means twice RoomsMemoryBytes plus 256 MiB.
	ProgramMemoryBytes int
	// Connections is how many sockets may be open, and ConnsPerVisitor is how many of them one visitor may have.
	Connections, ConnsPerVisitor int
	// QueueBytes bounds the queue of a connection, and AllQueueBytes bounds all queues together.
	QueueBytes, AllQueueBytes int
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
		Rooms: 1000, RoomsPerVisitor: 100, RoomsMemoryBytes: 1 << 30, Connections: 5000, ConnsPerVisitor: 200,
		QueueBytes: 4 << 20, AllQueueBytes: 128 << 20,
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
	l.RoomsMemoryBytes = int(min(int64(l.RoomsMemoryBytes), memory/3))
	l.Connections = int(min(int64(l.Connections), memory/4/connectionBytesMax))
	l.AllQueueBytes = int(min(int64(l.AllQueueBytes), memory/16))
	return l
}

// connectionBytesMax is the memory of a connection without its queue: stacks, buffers, and one received message.
const connectionBytesMax = 64 << 10

// joinRate is how often a visitor may open a connection. The burst lets all their tabs reload at once, as in a classroom.
func (l *Limits) joinRate() limit.Rate { return limit.PerSecond(5, 2*l.ConnsPerVisitor) }

// effortRate is how much work the rooms of one visitor may do without waiting for others. The unit is that of
// room.Effort, about one event. Rooms that do more share half of the processors, so the other rooms do not notice them.
var effortRate = limit.PerSecond(20_000, 100_000)

// timePerEffort converts processor time into effort. A room is charged for its processor time if that gives more effort
// than its rules have counted. This is rare, since an ordinary event takes about a microsecond.
const timePerEffort = 5 * time.Microsecond

// spendEffort charges the work of a room to its maker. hadSlot is true if the room was throttled, and so computed in one of
// the shared slots (turns.go). Such work is free once the maker's share is used up, so the share recovers soon afterwards.
func (r *Relay) spendEffort(maker limit.Visitor, effort int, hadSlot bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !hadSlot || r.hasEffortLeft(maker) {
		r.usage.effort.Spend(int64(r.now()), maker, effortRate, effort)
	}
}

// hasEffortLeft reports whether a maker has not used up their share of the processors. The caller holds r.mu.
func (r *Relay) hasEffortLeft(maker limit.Visitor) bool {
	return r.usage.effort.Take(int64(r.now()), maker, effortRate, 0) == 0
}

// writeRate is how many KiB of large records the rooms of one visitor may write. effortRate does not protect the disk,
// because even a throttled room can keep it busy.
var writeRate = limit.PerSecond(8<<10, 64<<10)

// smallRecordBytesMax is the size up to which a record does not count against writeRate. The records of a
// typical lesson are smaller.
const smallRecordBytesMax = 128 << 10

// spendWrite charges a stored record to the maker of its room, and returns how long the room has to wait.
func (r *Relay) spendWrite(maker limit.Visitor, recordBytes int) time.Duration {
	if recordBytes <= smallRecordBytesMax {
		return 0
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return time.Duration(r.usage.writes.Spend(int64(r.now()), maker, writeRate, recordBytes>>10))
}

// spendPieces counts the pieces (room.PieceSize) that were sent to a visitor, and returns the wait before the next one.
func (r *Relay) spendPieces(v limit.Visitor, pieces int) time.Duration {
	r.mu.Lock()
	defer r.mu.Unlock()
	return time.Duration(r.usage.pieces.Spend(int64(r.now()), v, room.PieceRate, pieces))
}
