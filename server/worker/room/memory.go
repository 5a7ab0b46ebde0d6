//go:build wasip1

package main

import (
	"cmp"

	"parley/server/limit"
)

// allRoomsBytesMax limits the estimated memory of all rooms of an isolate. Above it, rooms are dropped. A dropped room is
// restored when it is needed next. If it does not fit then, its connections are closed with room.CloseNoMemory.
const allRoomsBytesMax = 64 << 20

// idleKeepMs is how long an idle room stays in memory. Cloudflare evicts its Durable Object after about this time,
// and does not report that.
const idleKeepMs = 10_000

// memoryByMaker has the sum of hostedRoom.memoryBytes for each maker.
var memoryByMaker limit.Shares

// updateMemory updates the memory estimate of a room, and drops rooms until the others fit. It may drop the given room too.
//
//go:wasmexport updateMemory
func updateMemory(handle int32, nowMs float64) {
	r := roomByHandle[handle]
	r.setMemory(r.Stats().MemoryBytes, nowMs)
}

// memoryOf returns the estimated memory of a room in bytes.
//
//go:wasmexport memoryOf
func memoryOf(handle int32) int32 { return int32(roomByHandle[handle].Stats().MemoryBytes) }

// setMemory is called after each use of a room. It records how many bytes the room takes, and drops rooms if it has grown.
func (r *hostedRoom) setMemory(bytes int, nowMs float64) {
	growth := bytes - r.memoryBytes
	r.memoryBytes, r.lastUsedMs = bytes, nowMs
	memoryByMaker.Add(r.maker, growth)
	if growth > 0 {
		makeSpace(nowMs)
	}
}

// makeSpace drops the rooms that have long been idle, and then others until the rest fits.
func makeSpace(nowMs float64) {
	for handle, r := range roomByHandle {
		if nowMs-r.lastUsedMs > idleKeepMs {
			dropRoom(handle)
		}
	}
	for memoryByMaker.Total() > allRoomsBytesMax {
		victim := int32(0)
		for handle, r := range roomByHandle {
			if victim == 0 || r.compareForDrop(roomByHandle[victim]) > 0 {
				victim = handle
			}
		}
		dropRoom(victim)
	}
}

// compareForDrop returns a positive number if r is to be dropped before other. The order is first by the memory of all
// rooms of the maker, and then by the memory of the room, each with the largest first.
func (r *hostedRoom) compareForDrop(other *hostedRoom) int {
	return cmp.Or(memoryByMaker.Compare(r.maker, other.maker), r.memoryBytes-other.memoryBytes)
}

// dropRoom removes a room from memory, if it is there.
//
//go:wasmexport forget
func dropRoom(handle int32) {
	r := roomByHandle[handle]
	if r == nil {
		return
	}
	delete(roomByHandle, handle)
	memoryByMaker.Add(r.maker, -r.memoryBytes)
	if r.restoration != nil {
		r.restoration.stop()
	}
}

// hasRoom reports whether a room is still in memory.
//
//go:wasmexport has
func hasRoom(handle int32) bool { return roomByHandle[handle] != nil }
