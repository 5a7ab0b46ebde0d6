//go:build js

package main

import (
	"runtime"
	"runtime/debug"
)

// WebAssembly never returns memory, so an instance keeps as much as its live data and its garbage have ever needed
// together. A large heap is mostly a trace and its indexes, which have no pointers, so it is cheap to collect often.
const (
	garbageBytes      = 24 << 20 // what may accumulate between two collections, within the bounds of a percentage
	garbagePercentMin = 25       // of the live data
)

// limitGarbage sets the garbage collector's percentage to suit the size of the heap, now and after every collection. It
// never raises the percentage above its first value, which is that of GOGC.
func limitGarbage() {
	percentMax := debug.SetGCPercent(garbagePercentMin)

	var adjust func(**byte)
	adjust = func(sentinel **byte) {
		var stats runtime.MemStats
		runtime.ReadMemStats(&stats)
		percent := int(100 * garbageBytes / (stats.HeapAlloc + 1))
		debug.SetGCPercent(min(max(percent, garbagePercentMin), percentMax))

		runtime.SetFinalizer(sentinel, adjust) // nothing refers to it, so the next collection calls adjust again
	}
	adjust(new(*byte))
}
