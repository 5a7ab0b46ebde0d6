package relay

import (
	"cmp"
	"slices"

	"parley/server/limit"
	"parley/server/room"
)

// visitorMemoryMax returns how many bytes the rooms of one visitor may take.
func (l *Limits) visitorMemoryMax() int { return l.RoomsMemoryBytes / 4 }

// roomConfig returns the configuration of a room. It limits the run to three quarters of a visitor's memory. So a run that
// grows too large ends before its whole room has to be evicted.
func (r *Relay) roomConfig() room.Config {
	l := &r.config.Limits
	c := room.Config{Limits: l.Room, Clock: r.now}
	c.Limits.MemoryBytes = min(c.Limits.MemoryBytes, l.visitorMemoryMax()/4*3)
	return c
}

// usesLittleMemory reports whether the rooms of a visitor take no more memory than a classroom typically needs.
// The caller holds r.mu.
func (r *Relay) usesLittleMemory(visitor limit.Visitor) bool {
	const smallShares = 32 // this many such visitors fit into the memory
	return r.usage.memory.AmountOf(visitor) <= r.config.Limits.RoomsMemoryBytes/smallShares
}

// hasMemoryFor reports whether a room of a visitor may be created or woken. The last quarter of the memory is kept for
// rooms that are awake, and for visitors who take little. The caller holds r.mu.
func (r *Relay) hasMemoryFor(visitor limit.Visitor) bool {
	return !r.lowOnMemory && (r.usage.memory.Total() <= r.config.Limits.RoomsMemoryBytes/4*3 || r.usesLittleMemory(visitor))
}

// setMemory records how much memory a room takes. The caller holds r.mu.
func (r *Relay) setMemory(e *roomEntry, bytes int) {
	r.usage.memory.Add(e.Maker, bytes-e.memoryBytes)
	e.memoryBytes = bytes
}

// enforceMemoryLimits evicts rooms until both the rooms of one visitor and all rooms together are within their limits.
// It is called whenever a room may have grown. The caller holds r.mu.
func (r *Relay) enforceMemoryLimits(visitor limit.Visitor) {
	limits, used := &r.config.Limits, &r.usage.memory
	for used.AmountOf(visitor) > limits.visitorMemoryMax() || used.Total() > limits.RoomsMemoryBytes {
		victim := r.chooseVictim(used, func(e *roomEntry) bool {
			return used.Total() > limits.RoomsMemoryBytes || used.AmountOf(e.Maker) > limits.visitorMemoryMax()
		})
		r.evict(victim, victim.memoryBytes > limits.visitorMemoryMax())
	}
}

// chooseVictim returns the room to evict among some candidates, or nil if none of them takes memory. It chooses among the
// rooms of the visitor who has most in used. It takes the room with the most memory per connection, so that a room
// with many members stays. The caller holds r.mu.
func (r *Relay) chooseVictim(used *limit.Shares, isCandidate func(*roomEntry) bool) (largest *roomEntry) {
	isLarger := func(a, b *roomEntry) bool {
		return cmp.Or(used.Compare(a.Maker, b.Maker), a.memoryBytes/(a.connCount+1)-b.memoryBytes/(b.connCount+1)) > 0
	}
	for _, e := range r.rooms {
		if e.memoryBytes > 0 && isCandidate(e) && (largest == nil || isLarger(e, largest)) {
			largest = e
		}
	}
	return largest
}

// evict frees the memory of a room. A room that is too large by itself is ended. Any other room is put to sleep, and
// its tabs wake it when there is memory again. A room that is already asleep takes memory only in the Memory store, so it
// is removed. The caller holds r.mu.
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

// enforceQueueLimit aborts connections if all queues together exceed Limits.AllQueueBytes, until a quarter of that is free.
// It begins with the longest queue of the visitor who has the most bytes queued.
func (r *Relay) enforceQueueLimit() {
	bytesMax := int64(r.config.Limits.AllQueueBytes)
	if r.queuedBytes.Load() <= bytesMax {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	var shares limit.Shares
	var backlogged []*conn
	bytesByConn := map[*conn]int{}
	for c := range r.conns {
		if bytes := c.queueSize(); bytes > 0 {
			bytesByConn[c] = bytes
			shares.Add(c.visitor, bytes)
			backlogged = append(backlogged, c)
		}
	}
	slices.SortFunc(backlogged, func(a, b *conn) int {
		return cmp.Or(shares.Compare(b.visitor, a.visitor), bytesByConn[b]-bytesByConn[a])
	})
	remaining := shares.Total() // r.queuedBytes falls only when the writers have noticed the abort
	for _, c := range backlogged {
		if int64(remaining) <= bytesMax/4*3 {
			break
		}
		c.abortNow(room.CloseTooSlow)
		remaining -= bytesByConn[c]
	}
}
