//go:build !linux

package sendbuffer

import "net"

// Limit does nothing on this system.
func Limit(*net.TCPConn) {}

// Close only closes the connection on this system.
func Close(conn *net.TCPConn) error { return conn.Close() }
