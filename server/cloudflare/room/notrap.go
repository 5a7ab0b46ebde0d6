//go:build wasip1 && !trap

package main

// failIfAsked does nothing, except in tests; see trap.go.
func failIfAsked([]byte) {}
