//go:build !linux

package sendbuffer

import "net"

// LimitBytes does nothing on this system.
func LimitBytes(*net.TCPConn) {}

// LimitTime does nothing on this system.
func LimitTime(*net.TCPConn) {}
