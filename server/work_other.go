//go:build !linux

package main

import "time"

// cpuTime calls f, and returns how long it took. That is more than the processor time when the
// machine is busy.
func cpuTime(f func()) time.Duration {
	begun := time.Now()
	f()
	return time.Since(begun)
}
