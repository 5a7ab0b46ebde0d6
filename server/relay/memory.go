package relay

import (
	"cmp"
	"slices"
	"time"

	"parley/server/limit"
	"parley/server/room"
)

// visitorMemoryMax returns how many bytes the rooms of one visitor may take.
func (l *Limits) visitorMemoryMax() int { return l.RoomsMemoryBytes / 4 }

// lightUsageBytesMax returns the memory use up to which a visitor may still create or wake rooms when memory is scarce.
// It is enough for a typical school class.
func (l *Limits) lightUsageBytesMax() int { return l.RoomsMemoryBytes / 32 }

// roomConfig returns the configuration of a room. It limits the run to three quarters of a visitor's memory. So a run that
// grows too large ends before its whole room has to be evicted.
func (r *Relay) roomConfig() room.Config {
	l := &r.config.Limits
	c := room.Config{Limits: l.Room, Clock: r.now}
	c.Limits.MemoryBytes = min(c.Limits.MemoryBytes, l.visitorMemoryMax()/4*3)
	return c
}

// hasMemoryFor reports whether a room of a visitor may be created or woken. The last quarter of the memory is kept for
// rooms that are awake, and for visitors who use little, or at most half as much as another. The caller holds r.mu.
func (r *Relay) hasMemoryFor(visitor limit.Visitor) bool {
	if r.lowOnMemory {
		return false
	}
	limits, used := &r.config.Limits, &r.usage.memory
	ownBytes := used.AmountOf(visitor)
	if used.Total() <= limits.RoomsMemoryBytes/4*3 || ownBytes <= limits.lightUsageBytesMax() {
		return true
	}
	for _, e := range r.rooms {
		if e.memoryBytes > 0 && used.AmountOf(e.Maker) >= 2*ownBytes {
			return true
		}
	}
	return false
}

// setMemory records how much memory a room takes. The caller holds r.mu.
func (r *Relay) setMemory(e *roomEntry, bytes int) {
	r.usage.memory.Add(e.Maker, bytes-e.memoryBytes)
	e.memoryBytes = bytes
}

// enforceMemoryLimits evicts rooms until both the rooms of one visitor and all rooms together are within their limits.
// Deserted rooms go first. It is called whenever a room may have grown. The caller holds r.mu.
func (r *Relay) enforceMemoryLimits(visitor limit.Visitor) {
	limits, used := &r.config.Limits, &r.usage.memory
	for used.AmountOf(visitor) > limits.visitorMemoryMax() || used.Total() > limits.RoomsMemoryBytes {
		holdsExcess := func(e *roomEntry) bool {
			return used.Total() > limits.RoomsMemoryBytes || used.AmountOf(e.Maker) > limits.visitorMemoryMax()
		}
		victim := r.chooseVictim(used, func(e *roomEntry) bool { return e.isDeserted() && holdsExcess(e) })
		if victim == nil {
			victim = r.chooseVictim(used, holdsExcess) // never nil, because the memory above a limit belongs to some room
		}
		tooLarge := victim.memoryBytes > limits.visitorMemoryMax()
		r.evict(victim, tooLarge)
	}
}

// isDeserted reports whether everybody has left a room that is still awake. If it sleeps early, no tab is cut off.
func (e *roomEntry) isDeserted() bool { return e.isRunning() && e.wasEntered && e.connCount == 0 }

// chooseVictim returns the room to evict among some candidates, or nil if none of them takes memory. It picks the
// visitor with the largest share, and then their room with the most memory per connection. That spares rooms with many
// members. The caller holds r.mu.
func (r *Relay) chooseVictim(shares *limit.Shares, isCandidate func(*roomEntry) bool) (largest *roomEntry) {
	isLarger := func(a, b *roomEntry) bool {
		return cmp.Or(shares.Compare(a.Maker, b.Maker), a.memoryBytes/(a.connCount+1)-b.memoryBytes/(b.connCount+1)) > 0
	}
	for _, e := range r.rooms {
		if e.memoryBytes > 0 && isCandidate(e) && (largest == nil || isLarger(e, largest)) {
			largest = e
		}
	}
	return largest
}

// evict frees the memory of a room. A room that is too large by itself is ended. Any other room is put to sleep, and
// its tabs wake it when there is memory again. A room that is already asleep takes memory only if its store is in memory,
// so it is removed. The caller holds r.mu.
func (r *Relay) evict(e *roomEntry, tooLarge bool) {
	r.config.Log.Warn("a room is evicted, since memory runs out",
		"room", shortID(e.id), "KiB", e.memoryBytes>>10, "ended", tooLarge)
	r.metrics.roomsEvicted.Inc()
	r.setMemory(e, 0)
	switch {
	case e.runner == nil:
		r.removeRoom(e)
	case tooLarge:
		e.runner.evict(room.CloseTooLarge)
	default:
		e.runner.evict(room.CloseNoMemory)
	}
}

// enforceQueueLimit aborts connections if all queues together exceed Limits.AllQueueBytes, until they use at most
// three quarters of that limit.
func (r *Relay) enforceQueueLimit() {
	bytesMax := r.config.Limits.AllQueueBytes
	if r.queuedBytes.Load() <= int64(bytesMax) {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	keptBytes := 0
	for _, b := range r.rankBacklogs(time.Now()) {
		if keptBytes += b.bytes; keptBytes > bytesMax/4*3 {
			b.conn.abortNow(room.CloseTooSlow)
		}
	}
}

// backlog describes the messages that are queued for a connection.
type backlog struct {
	conn   *conn
	bytes  int
	weight int // see rankBacklogs
}

// backlogAgeMin is added to the age of each backlog. Otherwise a sudden flood would weigh less than one slow phone.
const backlogAgeMin = 500 * time.Millisecond

// rankBacklogs returns the backlogs of all connections by ascending weight. The weight is size times age, so a fresh
// broadcast weighs little. Each weight includes the lighter backlogs of the same visitor, so it does not help to
// spread a backlog over many connections. The caller holds r.mu.
func (r *Relay) rankBacklogs(now time.Time) (backlogs []backlog) {
	for c := range r.conns {
		if bytes, since := c.backlog(); bytes > 0 {
			backlogs = append(backlogs, backlog{c, bytes, bytes * int((backlogAgeMin + now.Sub(since)).Milliseconds())})
		}
	}
	byWeight := func(a, b backlog) int { return cmp.Compare(a.weight, b.weight) }
	slices.SortFunc(backlogs, byWeight)
	var weights limit.Shares
	for i := range backlogs {
		b := &backlogs[i]
		weights.Add(b.conn.visitor, b.weight)
		b.weight = weights.AmountOf(b.conn.visitor)
	}
	slices.SortFunc(backlogs, byWeight)
	return backlogs
}
