package relay

import (
	"cmp"
	"runtime"
	"runtime/metrics"
	"time"

	"parley/server/limit"
)

// memoryCheckInterval is how often the relay checks its real use of memory.
const memoryCheckInterval = 50 * time.Millisecond

// guardMemory evicts a room when memory runs out, so that the system does not kill the program. It measures the
// memory that the program uses, since the size of a room is only an estimate.
func (r *Relay) guardMemory() {
	if ended := r.evictIfOverLimit(memoryInUse(), r.memoryMax()); ended != nil {
		<-ended
		runtime.GC() // so that no other room is evicted for the same bytes
	}
}

// collectGarbageIfOverLimit runs the garbage collector, so that memoryInUse does not report an outdated excess. An idle
// program would collect only every two minutes.
func (r *Relay) collectGarbageIfOverLimit() {
	if memoryInUse() > r.memoryMax() {
		runtime.GC()
	}
}

// evictIfOverLimit evicts a room if the program uses more memory than it may. It returns a channel that is closed when the
// room's memory is free, or nil.
//
// Something other than rooms may use the memory, and then it does not help to evict the room of a small school class.
// So such rooms stay until the use is critical. The suspect is the room that dominates recent allocations. It is
// evicted first if the use is critical, or if the suspect is too large by itself.
func (r *Relay) evictIfOverLimit(usedBytes, allowedBytes int) <-chan struct{} {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.updateRecentAllocations()
	suspect := r.findSuspect()
	r.lowOnMemory = usedBytes > allowedBytes
	if !r.lowOnMemory {
		return nil
	}
	isCritical := usedBytes > allowedBytes/6*7 // a sixth above the limit
	isSuspectTooLarge := suspect != nil && suspect.runner.recentAllocBytes > allowedBytes/4
	victim := r.chooseByRealMemory(usedBytes, isCritical)
	if isSuspectTooLarge || isCritical && suspect != nil {
		victim = suspect
	}
	if victim == nil {
		return nil
	}
	r.evict(victim, isSuspectTooLarge)
	return victim.runner.ended
}

// A room counts as a school class if it has at least classConnsMin connections. An ordinary class has at most classConnsMax.
const classConnsMin, classConnsMax = 4, 100

// chooseByRealMemory returns the running room to evict, or nil. Unless the use is critical, it spares a class whose maker
// takes little memory for rooms and their connections.
//
// The estimates do not explain all of usedBytes, and an attacker can choose runs whose estimates are too low. So each
// running room is also charged with a part of the unexplained bytes. The part is smaller for a room with several
// connections, which is probably a class. The caller holds r.mu.
func (r *Relay) chooseByRealMemory(usedBytes int, isCritical bool) *roomEntry {
	var running []*roomEntry
	var estimated, charged limit.Shares
	for _, e := range r.rooms {
		if e.isRunning() {
			running = append(running, e)
			estimated.Add(e.Maker, e.bytesWithConns())
		}
	}
	unexplained := max(usedBytes-estimated.Total(), 0)
	for _, e := range running {
		part := unexplained / len(running) / (1 + min(e.connCount, 2*classConnsMin))
		charged.Add(e.Maker, e.bytesWithConns()+part)
	}
	smallClassBytes := r.config.Limits.lightUsageBytesMax() + classConnsMax*connectionBytesMax
	return r.chooseVictim(&charged, func(e *roomEntry) bool {
		isSmallClass := e.connCount >= classConnsMin && estimated.AmountOf(e.Maker) <= smallClassBytes
		return e.isRunning() && (isCritical || !isSmallClass)
	})
}

// bytesWithConns estimates the memory of a room and its connections.
func (e *roomEntry) bytesWithConns() int { return e.memoryBytes + e.connCount*connectionBytesMax }

// updateRecentAllocations updates how much each room has allocated recently. The caller holds r.mu.
func (r *Relay) updateRecentAllocations() {
	for _, e := range r.rooms {
		if e.isRunning() {
			decayed := e.runner.recentAllocBytes / 8 * 7 // older allocations lose an eighth of their weight at each check
			e.runner.recentAllocBytes = decayed + int(e.runner.newAllocBytes.Swap(0))
		}
	}
}

// isRunning reports whether a room is awake and is not being evicted.
func (e *roomEntry) isRunning() bool { return e.runner != nil && !isClosed(e.runner.evicted) }

// findSuspect returns the room that accounts for more than half of all recent allocations and estimated sizes, or nil.
// A smaller part proves nothing: Go counts allocations for the whole program, so a small room on a busy server is
// charged with those of others. The caller holds r.mu.
func (r *Relay) findSuspect() (heaviest *roomEntry) {
	total := r.usage.memory.Total()
	for _, e := range r.rooms {
		if !e.isRunning() {
			continue
		}
		total += e.runner.recentAllocBytes
		if heaviest == nil || e.runner.recentAllocBytes > heaviest.runner.recentAllocBytes {
			heaviest = e
		}
	}
	if heaviest == nil || heaviest.runner.recentAllocBytes+heaviest.memoryBytes <= total/2 {
		return nil
	}
	return heaviest
}

// memoryMax returns how many bytes the program may use.
func (r *Relay) memoryMax() int {
	const baseBytes = 256 << 20 // for everything other than rooms
	return cmp.Or(r.config.Limits.ProgramMemoryBytes, 2*r.config.Limits.RoomsMemoryBytes+baseBytes)
}

// memoryInUse returns the bytes that were alive at the last garbage collection, plus the memory outside the heap.
func memoryInUse() int {
	v := readMetrics("/memory/classes/total:bytes", "/memory/classes/heap/objects:bytes", "/memory/classes/heap/free:bytes",
		"/memory/classes/heap/released:bytes", "/gc/heap/live:bytes")
	total, objects, free, released, live := v[0], v[1], v[2], v[3], v[4]
	return total - objects - free - released + live
}

// totalAllocated returns how many bytes the program has allocated since it started.
func totalAllocated() int { return readMetrics("/gc/heap/allocs:bytes")[0] }

// readMetrics reads metrics of Go's runtime at one moment.
func readMetrics(names ...string) (values []int) {
	samples := make([]metrics.Sample, len(names))
	for i, name := range names {
		samples[i].Name = name
	}
	metrics.Read(samples)
	for _, s := range samples {
		values = append(values, int(s.Value.Uint64()))
	}
	return values
}
