// Package cputime measures the processor time that a goroutine uses. The server counts this time against the limit
// of the visitor who caused the work.
package cputime

import (
	"runtime"
	"time"
)

// Stopwatch is a measurement in progress.
type Stopwatch struct{ start time.Duration }

// Start begins a measurement. The goroutine keeps its thread until it calls Stop, so it should not wait in between.
func Start() Stopwatch {
	runtime.LockOSThread()
	return Stopwatch{threadTime()}
}

// Stop returns the processor time since Start. Call it once, in the goroutine that called Start.
func (s Stopwatch) Stop() time.Duration {
	defer runtime.UnlockOSThread()
	return threadTime() - s.start
}
