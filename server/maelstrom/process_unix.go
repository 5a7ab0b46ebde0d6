//go:build unix

package maelstrom

import "syscall"

// CanPause says whether this system can pause a process.
const CanPause = true

// killGroup ends a process and those that it has started, unless they have left its group.
func killGroup(id int) error { return syscall.Kill(-id, syscall.SIGKILL) }

// pauseGroup suspends or resumes the group of a process.
func pauseGroup(id int, paused bool) error {
	if paused {
		return syscall.Kill(-id, syscall.SIGSTOP)
	}
	return syscall.Kill(-id, syscall.SIGCONT)
}

// killOrphans ends what is left of the group of a process that has ended.
func killOrphans(id int) {
	_ = killGroup(id) // it fails if nothing is left
}
