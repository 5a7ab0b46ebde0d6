package main

import (
	"runtime"
	"syscall"
	"time"
)

// cpuTime calls f, and returns the processor time that it took. The time of other programs and other requests does
// not count.
func cpuTime(f func()) time.Duration {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	begun := threadTime()
	f()
	return threadTime() - begun
}

// threadTime returns the processor time that the current thread has used.
func threadTime() time.Duration {
	var u syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_THREAD, &u) // it fails for a wrong address only
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}
