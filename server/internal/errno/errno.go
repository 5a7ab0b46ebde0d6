// Package errno recognizes the errors of the operating system for which the server has advice. On Windows, package syscall
// defines EADDRINUSE and ENOSPC as numbers that no call returns, so comparing with them is not enough.
package errno

import (
	"errors"
	"runtime"
	"syscall"
)

// Error codes of Windows, from winerror.h. Other systems give some of these numbers another meaning.
const (
	windowsHandleDiskFull syscall.Errno = 39    // ERROR_HANDLE_DISK_FULL
	windowsDiskFull       syscall.Errno = 112   // ERROR_DISK_FULL
	windowsAddressInUse   syscall.Errno = 10048 // WSAEADDRINUSE
)

var isWindows = runtime.GOOS == "windows" // tests change it

// IsAddressInUse reports whether err says that another socket has the address.
func IsAddressInUse(err error) bool {
	return errors.Is(err, syscall.EADDRINUSE) || isWindows && errors.Is(err, windowsAddressInUse)
}

// IsDiskFull reports whether err says that the disk has no space left.
func IsDiskFull(err error) bool {
	isWindowsCode := errors.Is(err, windowsDiskFull) || errors.Is(err, windowsHandleDiskFull)
	return errors.Is(err, syscall.ENOSPC) || isWindows && isWindowsCode
}
