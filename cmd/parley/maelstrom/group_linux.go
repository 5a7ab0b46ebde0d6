package maelstrom

import "syscall"

// groupAttributes returns the attributes that start a process in a new process group.
// Linux also ends the process if Parley itself is killed.
func groupAttributes() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
}
