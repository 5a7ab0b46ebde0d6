package relay

import (
	"cmp"
	"slices"

	"parley/server/limit"
	"parley/server/room"
)

// visitorMemory is how many bytes the rooms of one visitor may take.
func (l *Limits) visitorMemory() int { return l.Memory / 4 }

// roomConfig returns the configuration of a room. Its run ends well before the room is too large for its maker, since that
// would end the room itself.
func (r *Relay) roomConfig() room.Config {
	l := &r.config.Limits
	c := room.Config{Limits: l.Room, Clock: r.now}
	c.Limits.Memory = min(c.Limits.Memory, l.visitorMemory()/4*3)
	return c
}

// usesLittleMemory reports whether the rooms of a visitor take no more memory than a class needs. The caller holds r.mu.
func (r *Relay) usesLittleMemory(maker limit.Visitor) bool {
	return r.usage.memory.Of(maker) <= r.config.Limits.Memory/32
}

// hasMemoryFor reports whether a room of a visitor may be created or woken. The last quarter of the memory is kept for
// rooms that are awake, and for visitors who take little. The caller holds r.mu.
func (r *Relay) hasMemoryFor(maker limit.Visitor) bool {
	return !r.lowOnMemory && (r.usage.memory.Total() <= r.config.Limits.Memory/4*3 || r.usesLittleMemory(maker))
}

// setMemory notes how much memory a room takes. The caller holds r.mu.
func (r *Relay) setMemory(e *entry, bytes int) {
	r.usage.memory.Add(e.Maker, bytes-e.memory)
	e.memory = bytes
}

// limitMemory evicts rooms until those of a maker, and all rooms, are within their limits. It is called whenever a room may
// have grown. The caller holds r.mu.
func (r *Relay) limitMemory(maker limit.Visitor) {
	limits, used := &r.config.Limits, &r.usage.memory
	for used.Of(maker) > limits.visitorMemory() || used.Total() > limits.Memory {
		victim := r.chooseVictim(func(e *entry) bool {
			return used.Total() > limits.Memory || used.Of(e.Maker) > limits.visitorMemory()
		})
		r.evict(victim, victim.memory > limits.visitorMemory())
	}
}

// chooseVictim returns the room to evict among some candidates, or nil if none of them takes memory. It chooses among the
// rooms of the maker who takes most. It takes the room with most memory per connection, so that a class keeps its room.
// The caller holds r.mu.
func (r *Relay) chooseVictim(isCandidate func(*entry) bool) (largest *entry) {
	used := &r.usage.memory
	larger := func(a, b *entry) bool {
		return cmp.Or(used.Compare(a.Maker, b.Maker), a.memory/(a.connections+1)-b.memory/(b.connections+1)) > 0
	}
	for _, e := range r.rooms {
		if e.memory > 0 && isCandidate(e) && (largest == nil || larger(e, largest)) {
			largest = e
		}
	}
	return largest
}

// evict frees the memory of a room. A room that is too large by itself is ended. Any other one sleeps, and its tabs
// wake it when there is memory again. A room that sleeps already takes memory only in the Memory store, so it is
// removed. The caller holds r.mu.
func (r *Relay) evict(e *entry, tooLarge bool) {
	r.config.Log.Warn("a room is evicted, since memory runs out", "room", logName(e.id), "KiB", e.memory>>10, "ended", tooLarge)
	r.metrics.evicted.Inc()
	r.setMemory(e, 0)
	if e.runner == nil {
		r.remove(e)
		return
	}
	if e.runner.eviction = room.CloseNoMemory; tooLarge {
		e.runner.eviction = room.CloseTooLarge
	}
	close(e.runner.evicted)
}

// limitQueues cuts connections if the queues of all hold too much, until a quarter is free. It begins with the visitor
// who has most bytes queued, and with their longest queue.
func (r *Relay) limitQueues() {
	most := int64(r.config.Limits.AllQueueBytes)
	if r.queued.Load() <= most {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	var shares limit.Shares
	var behind []*conn
	waiting := map[*conn]int{}
	for c := range r.conns {
		if waiting[c] = c.waitingBytes(); waiting[c] > 0 {
			shares.Add(c.visitor, waiting[c])
			behind = append(behind, c)
		}
	}
	slices.SortFunc(behind, func(a, b *conn) int {
		return cmp.Or(shares.Compare(b.visitor, a.visitor), waiting[b]-waiting[a])
	})
	remaining := shares.Total() // r.queued falls only when the writers have noticed the cut
	for _, c := range behind {
		if int64(remaining) <= most/4*3 {
			break
		}
		c.cut(room.CloseTooSlow)
		remaining -= waiting[c]
	}
}
