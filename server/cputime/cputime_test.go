package cputime

import (
	"testing"
	"time"
)

func TestComputingTakesProcessorTime(t *testing.T) {
	n := 0
	used := Measure(func() {
		for begun := time.Now(); time.Since(begun) < 20*time.Millisecond; {
			n++
		}
	})
	if used <= 0 {
		t.Errorf("counting to %d took %s", n, used)
	}
}
