package sendbuffer

import (
	"net"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

const (
	unsentBytesMax  = 32 << 10
	ignoredBytesMax = 1 << 10 // so short answers, such as refusals, take no place in draining
	drainingMax     = 256
	drainTimeMax    = 20 * time.Second
)

// Limit makes writes wait while 32 KiB are not sent yet. Bytes that are under way do not count.
func Limit(conn *net.TCPConn) {
	withSocket(conn, func(fd int) { _ = unix.SetsockoptInt(fd, unix.IPPROTO_TCP, unix.TCP_NOTSENT_LOWAT, unsentBytesMax) })
}

// draining has a function for each of the newest closed connections that still held bytes. It resets that connection.
var draining struct {
	sync.Mutex
	resets [drainingMax]func()
	oldest int
}

// Close closes a connection, and does not wait. If more than 1 KiB is left, the client has 20 seconds to take it, or less
// if 256 other such connections are closed meanwhile. Then the connection is reset.
func Close(conn *net.TCPConn) error {
	withSocket(conn, func(fd int) {
		if !holdsBytes(fd) {
			return
		}
		if copied, err := unix.FcntlInt(uintptr(fd), unix.F_DUPFD_CLOEXEC, 0); err == nil {
			drain(copied)
		} else {
			discardOnClose(fd)
		}
	})
	return conn.Close()
}

// drain ends a connection after its last byte, and closes fd later.
func drain(fd int) {
	_ = unix.Shutdown(fd, unix.SHUT_RDWR)
	reset := sync.OnceFunc(func() {
		if holdsBytes(fd) {
			discardOnClose(fd)
		}
		_ = unix.Close(fd)
	})
	timer := time.AfterFunc(drainTimeMax, reset)
	draining.Lock()
	defer draining.Unlock()
	if resetOldest := draining.resets[draining.oldest]; resetOldest != nil {
		resetOldest()
	}
	draining.resets[draining.oldest] = func() {
		timer.Stop()
		reset()
	}
	draining.oldest = (draining.oldest + 1) % drainingMax
}

// holdsBytes reports whether the client has yet to acknowledge more than ignoredBytesMax.
func holdsBytes(fd int) bool {
	bytes, _ := unix.IoctlGetInt(fd, unix.SIOCOUTQ)
	return bytes > ignoredBytesMax
}

func discardOnClose(fd int) {
	_ = unix.SetsockoptLinger(fd, unix.SOL_SOCKET, unix.SO_LINGER, &unix.Linger{Onoff: 1})
}

// withSocket calls f with the file descriptor of a connection, unless the connection is closed.
func withSocket(conn *net.TCPConn, f func(fd int)) {
	if raw, err := conn.SyscallConn(); err == nil {
		_ = raw.Control(func(fd uintptr) { f(int(fd)) })
	}
}
