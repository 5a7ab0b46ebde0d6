//go:build !unix

package maelstrom

import (
	"errors"
	"os/exec"
	"strconv"
	"syscall"
)

// CanPause reports whether this system can pause a process.
const CanPause = false

// groupAttributes returns nil for the defaults. So on Windows, Ctrl-C in the console reaches the nodes too.
func groupAttributes() *syscall.SysProcAttr { return nil }

// killGroup ends a Windows process and its descendants.
func killGroup(id int) error {
	return exec.Command("taskkill", "/T", "/F", "/PID", strconv.Itoa(id)).Run()
}

func pauseGroup(int, bool) error { return errors.ErrUnsupported }

// killOrphans does nothing, because the system may reuse the ID of an ended process at once.
func killOrphans(int) {}
