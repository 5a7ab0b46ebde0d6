//go:build wasip1

package main

import (
	"parley/internal/limit"
	"parley/live/room"
)

// All rooms of an isolate share one thread and 128 MB. A Worker can measure neither, so the limits use the room's own
// estimates: room.Room.Effort and room.Stats.MemoryBytes.

var (
	// effortRate is how much effort the rooms of one creator (the client that created them) may spend together.
	effortRate      = limit.PerSecond(50_000, 200_000)
	effortByCreator limit.Table
)

const (
	// messageEffort is what the runtime and room.mjs spend on each message.
	messageEffort = 20
	// debtMax is how far a creator may get ahead of effortRate. Any debt pauses their Worlds. Beyond debtMax, their
	// rooms also stop taking commands, sending downloads and being restored.
	debtMax = 8 * room.Second
	// allRoomsBytesMax limits the estimated memory of all rooms of an isolate.
	allRoomsBytesMax = 64 << 20
	// idleKeepMs is how long an idle room stays in memory. Cloudflare evicts its Durable Object after about this time,
	// and does not report that.
	idleKeepMs = 10_000
)

// chargeCreator charges the creator for the room's effort since the last call, and returns the creator's debt.
func (r *hostedRoom) chargeCreator(now room.RealTime) (debt room.RealTime) {
	effort := r.hostEffort
	if r.Room != nil {
		effort += r.Effort()
	}
	debt = room.RealTime(effortByCreator.Spend(int64(now), r.creator, effortRate, max(effort-r.chargedEffort, 0)))
	r.chargedEffort = effort
	return debt
}

// throttle implements room.Config.Throttle. A wait longer than debtMax would let the runtime evict the room, and
// restoring it would add to the debt.
func (r *hostedRoom) throttle(now room.RealTime, _ int) room.RealTime {
	return now + min(r.chargeCreator(now), debtMax)
}

// account is called after each event of a room, to record its effort and its memory. It may drop the room.
//
//go:wasmexport account
func account(handle int32, nowMs float64) {
	r := roomByHandle[handle]
	r.chargeCreator(toRealTime(nowMs))
	r.setMemory(r.Stats().MemoryBytes, nowMs)
}

// setMemory records how many bytes a room takes. If it has grown, idle rooms are dropped, and then the largest ones
// until the rest fits. A dropped room is restored when it is needed next.
func (r *hostedRoom) setMemory(bytes int, nowMs float64) {
	hasGrown := bytes > r.memoryBytes
	r.memoryBytes, r.lastUsedMs = bytes, nowMs

	for hasGrown {
		totalBytes := 0
		largestBytes, largest := 0, int32(0)
		for handle, other := range roomByHandle {
			if nowMs-other.lastUsedMs > idleKeepMs {
				dropRoom(handle)
				continue
			}
			totalBytes += other.memoryBytes
			if other.memoryBytes > largestBytes {
				largestBytes, largest = other.memoryBytes, handle
			}
		}

		if totalBytes <= allRoomsBytesMax {
			return
		}
		dropRoom(largest)
	}
}
