package main

import (
	"net"
	"time"

	"golang.org/x/sys/unix"
)

// The kernel holds bytes for a client that does not read, even after its connection is closed. No limit of the program
// counts them, so they have to be few.
const (
	unsentBytesMax = 32 << 10 // with more, a write waits; bytes that are under way do not count
	unsentTimeMax  = 20 * time.Second
)

// limitUnsentBytes makes writes wait while the kernel holds unsentBytesMax for the connection.
func limitUnsentBytes(conn *net.TCPConn) { setTCPOption(conn, unix.TCP_NOTSENT_LOWAT, unsentBytesMax) }

// limitUnsentTime makes the kernel drop the connection if the client takes nothing for unsentTimeMax.
func limitUnsentTime(conn *net.TCPConn) {
	setTCPOption(conn, unix.TCP_USER_TIMEOUT, int(unsentTimeMax.Milliseconds()))
}

// setTCPOption ignores errors, because the connection also works without the option.
func setTCPOption(conn *net.TCPConn, option, value int) {
	if raw, err := conn.SyscallConn(); err == nil {
		_ = raw.Control(func(fd uintptr) { _ = unix.SetsockoptInt(int(fd), unix.IPPROTO_TCP, option, value) })
	}
}
