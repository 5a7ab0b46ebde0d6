//go:build !linux

package cputime

import "time"

var programStart = time.Now()

// threadTime returns real time, because not all systems have a clock for each thread. On a busy machine, that is more
// than the processor time.
func threadTime() time.Duration { return time.Since(programStart) }
