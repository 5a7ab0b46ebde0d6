//go:build !linux

package main

import "net"

// Other systems keep their defaults; see unsent_linux.go.

func limitUnsentBytes(*net.TCPConn) {}

func limitUnsentTime(*net.TCPConn) {}
