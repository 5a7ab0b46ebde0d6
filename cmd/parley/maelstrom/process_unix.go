//go:build unix

package maelstrom

import "syscall"

// CanPause reports whether this system can pause a process.
const CanPause = true

// killGroup ends a process and its descendants, unless they have left its group.
func killGroup(pid int) error { return syscall.Kill(-pid, syscall.SIGKILL) }

// pauseGroup suspends or resumes the group of a process.
func pauseGroup(pid int, paused bool) error {
	if paused {
		return syscall.Kill(-pid, syscall.SIGSTOP)
	}
	return syscall.Kill(-pid, syscall.SIGCONT)
}

// killOrphans ends the processes that remain in a group after its first process has exited.
func killOrphans(pid int) {
	_ = killGroup(pid) // it fails if nothing is left
}
