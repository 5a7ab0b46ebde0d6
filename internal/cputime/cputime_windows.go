package cputime

import "syscall"

// Seconds returns the seconds of processor time that this process has used.
func Seconds() float64 {
	var u syscall.Rusage
	process, _ := syscall.GetCurrentProcess() // it never fails
	if err := syscall.GetProcessTimes(process, &u.CreationTime, &u.ExitTime, &u.KernelTime, &u.UserTime); err != nil {
		panic(err)
	}
	seconds := func(t syscall.Filetime) float64 {
		return float64(int64(t.HighDateTime)<<32|int64(t.LowDateTime)) / 1e7 // in units of 100 ns
	}
	return seconds(u.KernelTime) + seconds(u.UserTime)
}
