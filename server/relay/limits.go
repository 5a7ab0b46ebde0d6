package relay

import (
	"math"
	"time"

	"parley/server/limit"
	"parley/server/room"
)

// Limits bound what visitors may take of a relay.
type Limits struct {
	// Rooms is how many rooms there may be, whether somebody is in them or not.
	Rooms int
	// ClientRooms is how many of them one visitor may have made.
	ClientRooms int
	// Memory is roughly how many bytes all rooms that are awake may take together. The rooms of one
	// visitor may take a quarter of it.
	Memory int
	// Program is how many bytes the whole program may use, without garbage. 0 means twice Memory plus 256 MiB.
	Program int
	// Connections is how many sockets may be open, and Client is how many of them one visitor may have.
	Connections, Client int
	// QueueBytes bounds the queue of a connection, and AllQueueBytes bounds all queues together.
	QueueBytes, AllQueueBytes int
	// Idle is how long a connection may send nothing. A room that plays notices silent tabs much earlier.
	Idle time.Duration
	// WriteWithin is how long one frame may take to be written.
	WriteWithin time.Duration
	// CloseWithin is how long the other side has to read why its connection is closed.
	CloseWithin time.Duration
	// Sleep is how long an empty room stays in memory.
	Sleep time.Duration
	// Room bounds each room.
	Room room.Limits
}

// DefaultLimits returns limits for one machine on the internet.
func DefaultLimits() Limits {
	return Limits{
		Rooms: 1000, ClientRooms: 100, Memory: 1 << 30, Connections: 5000, Client: 200,
		QueueBytes: 4 << 20, AllQueueBytes: 128 << 20,
		Idle: 15 * time.Minute, WriteWithin: 10 * time.Second, CloseWithin: 5 * time.Second, Sleep: time.Minute,
		Room: room.DefaultLimits(),
	}
}

// Within returns the limits for a program whose GOMEMLIMIT is memory bytes. math.MaxInt64 means no limit.
func (l Limits) Within(memory int64) Limits {
	if memory == math.MaxInt64 {
		return l
	}
	l.Program = int(memory / 4 * 3) // garbage needs the rest
	l.Memory = int(min(int64(l.Memory), memory/3))
	l.Connections = int(min(int64(l.Connections), memory/4/connectionSize))
	l.AllQueueBytes = int(min(int64(l.AllQueueBytes), memory/16))
	return l
}

// connectionSize is how many bytes a connection takes at most without its queue: stacks, buffers, and one message that
// it has sent.
const connectionSize = 64 << 10

// joinRate is how often a visitor may open a connection. The burst lets a whole class reload its pages.
func (l *Limits) joinRate() limit.Rate { return limit.PerSecond(5, 2*l.Client) }

// effortRate is how much work the rooms of one visitor may do without waiting for others. The unit is that of
// room.Effort, about one event. Rooms that do more share half of the processors, so the other rooms do not notice them.
var effortRate = limit.PerSecond(20_000, 100_000)

// timePerEffort is the processor time that counts as one unit of effort at least. An ordinary event takes about a
// microsecond. So this matters only for work that the rules of a room do not count.
const timePerEffort = 5 * time.Microsecond

// spendEffort counts the work of a room. It reports whether the maker of the room has used up their share. Work beyond
// the share is not counted, so the share is back soon after the work ends.
func (r *Relay) spendEffort(maker limit.Visitor, effort int) (exhausted bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	now, table := int64(r.now()), &r.usage.effort
	if table.Take(now, maker, effortRate, 0) == 0 {
		table.Spend(now, maker, effortRate, effort)
	}
	return table.Take(now, maker, effortRate, 0) > 0
}

// delayNextPiece counts pieces that a visitor has got, and returns how long the next one has to wait.
func (r *Relay) delayNextPiece(v limit.Visitor, pieces int) time.Duration {
	r.mu.Lock()
	defer r.mu.Unlock()
	now := int64(r.now())
	r.usage.pieces.Spend(now, v, room.PieceRate, pieces)
	return time.Duration(r.usage.pieces.Take(now, v, room.PieceRate, 0))
}
