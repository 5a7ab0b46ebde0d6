package sendbuffer

import (
	"net"
	"time"

	"golang.org/x/sys/unix"
)

const (
	unsentBytesMax = 32 << 10
	stallTimeMax   = 20 * time.Second
)

// LimitBytes makes writes wait while 32 KiB are not sent yet. Bytes that are under way do not count.
func LimitBytes(conn *net.TCPConn) { setTCPOption(conn, unix.TCP_NOTSENT_LOWAT, unsentBytesMax) }

// LimitTime makes the kernel drop the connection if the client takes nothing for 20 seconds.
func LimitTime(conn *net.TCPConn) {
	setTCPOption(conn, unix.TCP_USER_TIMEOUT, int(stallTimeMax.Milliseconds()))
}

// setTCPOption ignores errors, because the connection also works without the option.
func setTCPOption(conn *net.TCPConn, option, value int) {
	if raw, err := conn.SyscallConn(); err == nil {
		_ = raw.Control(func(fd uintptr) { _ = unix.SetsockoptInt(int(fd), unix.IPPROTO_TCP, option, value) })
	}
}
