//go:build wasip1 && trap

package main

import "bytes"

// failIfAsked panics if a message contains "fail, please", so that a test sees what happens to the other rooms. Only
// tests build with the tag trap.
func failIfAsked(message []byte) {
	if bytes.Contains(message, []byte("fail, please")) {
		panic("it was asked for")
	}
}
