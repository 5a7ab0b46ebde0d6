package main

import (
	"slices"
	"testing"
)

func TestTheTableBreaksNoLineWithinATime(t *testing.T) {
	want := []string{"No service for", "  3 min 20 s, from", "  14 min"}
	if got := wrapLines([]string{"No service for 3 min 20 s, from 14 min"}, 21); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
