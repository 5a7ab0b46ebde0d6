package errno

import (
	"os"
	"syscall"
	"testing"
)

func TestEachSystemHasItsOwnCodes(t *testing.T) {
	defer func(old bool) { isWindows = old }(isWindows)
	for _, c := range []struct {
		onWindows           bool
		code                syscall.Errno
		isInUse, isDiskFull bool
	}{
		{code: syscall.EADDRINUSE, isInUse: true},
		{code: syscall.ENOSPC, isDiskFull: true},
		{code: 39},  // on Linux, "directory not empty"
		{code: 112}, // on Linux, "host is down"
		{onWindows: true, code: 10048, isInUse: true},
		{onWindows: true, code: 39, isDiskFull: true},
		{onWindows: true, code: 112, isDiskFull: true},
		{onWindows: true, code: 5}, // "access is denied"
	} {
		isWindows = c.onWindows
		err := os.NewSyscallError("call", c.code)
		if IsAddressInUse(err) != c.isInUse || IsDiskFull(err) != c.isDiskFull {
			t.Errorf("%+v: address in use: %v, disk full: %v", c, IsAddressInUse(err), IsDiskFull(err))
		}
	}
}
