//go:build wasip1

package main

// allRoomsBytesMax limits the estimated memory of all rooms of an isolate. Above it, the largest room is dropped. That
// room is restored when it is needed next. If it does not fit then, its connections are closed with room.CloseTooLarge.
const allRoomsBytesMax = 64 << 20

// smallRoomBytesMax is the size up to which a room may replace larger rooms that are in use.
const smallRoomBytesMax = allRoomsBytesMax / 8

// limitMemory updates the memory estimate of a room, and drops the largest rooms until the others fit. It may drop
// the given room too.
//
//go:wasmexport limitMemory
func limitMemory(handle int32) {
	r := roomByHandle[handle]
	before := r.memoryBytes
	r.memoryBytes = r.Stats().MemoryBytes
	if r.memoryBytes > before {
		makeSpace(0)
	}
}

// makeSpace drops the largest rooms until neededBytes more fit, and reports whether they do. For a large room it drops
// only idle rooms. Otherwise two large rooms would replace each other without end.
func makeSpace(neededBytes int) bool {
	for {
		totalBytes, largest := neededBytes, int32(0)
		for handle, r := range roomByHandle {
			mayDrop := r.isIdle || neededBytes <= smallRoomBytesMax && r.memoryBytes > neededBytes
			totalBytes += r.memoryBytes
			if mayDrop && (largest == 0 || r.memoryBytes > roomByHandle[largest].memoryBytes) {
				largest = handle
			}
		}
		if totalBytes <= allRoomsBytesMax || largest == 0 {
			return totalBytes <= allRoomsBytesMax
		}
		delete(roomByHandle, largest)
	}
}

// has reports whether a room is still in memory.
//
//go:wasmexport has
func has(handle int32) bool { return roomByHandle[handle] != nil }
