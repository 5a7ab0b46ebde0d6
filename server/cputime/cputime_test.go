package cputime

import (
	"testing"
	"time"
)

func TestComputingTakesProcessorTime(t *testing.T) {
	n, watch := 0, Start()
	for begun := time.Now(); time.Since(begun) < 20*time.Millisecond; {
		n++
	}
	if used := watch.Stop(); used <= 0 {
		t.Errorf("counting to %d took %s", n, used)
	}
}
