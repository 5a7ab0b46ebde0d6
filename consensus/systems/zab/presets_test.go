package zab

import (
	"strings"
	"testing"
)

// A limit that is rounded down would expire sooner in ZooKeeper than it did in the run.
func TestZooKeeperLimitsAreRoundedUpToTicks(t *testing.T) {
	for _, c := range []struct {
		heartbeat, syncLimit, initLimit int64 // in milliseconds
		want                            string
	}{
		{1000, 10_000, 20_000, "tickTime=2000 syncLimit=5 initLimit=10"},
		{1000, 10_001, 19_999, "tickTime=2000 syncLimit=6 initLimit=10"},
		{1000, 500, 2001, "tickTime=2000 syncLimit=1 initLimit=2"},
		{150, 1000, 900, "tickTime=300 syncLimit=4 initLimit=3"},
	} {
		values := map[string]int64{"heartbeat": c.heartbeat, "sync-limit": c.syncLimit, "init-limit": c.initLimit}
		if got := strings.Join(zooConfig(func(option string) int64 { return values[option] * ms }), " "); got != c.want {
			t.Errorf("%v: got %q, want %q", values, got, c.want)
		}
	}
}
