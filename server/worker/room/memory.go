//go:build wasip1

package main

// roomsMemory is how many bytes the rooms of an isolate may take together, by their estimates. When they take more, the
// largest is dropped. It is restored when it is needed next. If it does not fit then, its connections are closed with
// room.CloseTooLarge.
const roomsMemory = 64 << 20

// limitMemory notes what a room takes now, and drops the largest rooms until the others fit. That may be this room.
//
//go:wasmexport limitMemory
func limitMemory(h int32) {
	before := rooms[h].memory
	if rooms[h].memory = rooms[h].Stats().Memory; rooms[h].memory > before {
		makeSpace(0)
	}
}

// makeSpace drops the largest rooms until size more bytes fit, and reports whether they do. For a large room it drops
// only resting rooms. Otherwise two large rooms would replace each other without end.
func makeSpace(size int) bool {
	for {
		total, largest := size, int32(0)
		for h, r := range rooms {
			mayDrop := r.resting || size <= roomsMemory/8 && r.memory > size
			if total += r.memory; mayDrop && (largest == 0 || r.memory > rooms[largest].memory) {
				largest = h
			}
		}
		if total <= roomsMemory || largest == 0 {
			return total <= roomsMemory
		}
		delete(rooms, largest)
	}
}

// has reports whether a room is still in memory.
//
//go:wasmexport has
func has(h int32) bool { return rooms[h] != nil }
