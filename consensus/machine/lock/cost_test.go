package lock

import (
	"fmt"
	"runtime"
	"testing"
)

// A session with as many nodes and watches as there may be ends with one command.
func TestManyWatchesCostLittle(t *testing.T) {
	l := new(Lock)
	l.Apply([]byte("session s"))
	for i := range NodesMax {
		l.Apply(fmt.Appendf(nil, "lock %060d s", i))
		l.Apply(fmt.Appendf(nil, "watch %060d s", i))
	}
	if len(l.Watches.Rows) != NodesMax {
		t.Fatalf("there are %d watches", len(l.Watches.Rows))
	}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	l.Apply([]byte("expire s@1"))
	runtime.ReadMemStats(&after)
	if taken := after.TotalAlloc - before.TotalAlloc; taken > 16<<20 || len(l.Watches.Rows) > 0 {
		t.Errorf("the command allocates %d MiB, and leaves %d watches", taken>>20, len(l.Watches.Rows))
	}
}
