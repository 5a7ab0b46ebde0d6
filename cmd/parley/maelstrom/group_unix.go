//go:build unix && !linux

package maelstrom

import "syscall"

// groupAttributes returns the attributes that start a process in a new process group.
func groupAttributes() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }
