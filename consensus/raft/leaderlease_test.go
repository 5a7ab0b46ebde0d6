package raft_test

import (
	"testing"

	"parley/consensus/raft"
	"parley/consensus/sim/trace"
)

// hashicorp/raft 1.7.3 steps down half a second after a cut, even if that cut ends before any follower times out.
func TestALeaderStepsDownWhenItsLeaseExpires(t *testing.T) {
	const preset = "preset hashicorp\nclients 4\npace 20/s\npatience 200ms\nlatency 200us jitter 100us\nfor 7s\n"
	const cut = "at 2s cut n1 <> n2 n3\n"
	const never = -1
	for _, test := range []struct {
		setup, actions string
		from, to       int64 // in milliseconds
	}{
		{"nodes 3", cut + "at 2.8s heal all", 2400, 2500},
		{"nodes 3", cut + "at 2.3s heal all", never, never},
		{"nodes 3\noption leader-lease off", cut + "at 2.8s heal all", never, never},
		{"nodes 3\noption check-quorum off", cut, never, never},
		{"nodes 3\noption election-timeout-min 5s\noption election-timeout-max 10s", cut, 4400, 4500},
		{"nodes 3\noption leader-lease off", cut + "at 2.2s option leader-lease on", 2700, 2700},
		{"nodes 3", cut + "at 2.1s clock n1 offset -2s drift 0ppm", 2400, 3000},
		{"nodes 5", cut, never, never},
		{"nodes 5", cut + "at 2.3s cut n1 <> n4", 2700, 2800},
		{"nodes 1", "at 2s add n2\nat 2s cut n1 <> n2\nat 2.2s operator: add-voter n2", 2699, 2700},
	} {
		script := preset + test.setup + "\nat 0s timeout n1\n" + test.actions
		at := firstAfter(eventsOf(t, script), 1000, func(e *trace.Event) bool {
			return e.Kind == trace.Role && e.Node == 1 && e.Role() == raft.Follower
		})
		if at < test.from || at > test.to {
			t.Errorf("%q: N1 steps down at %d ms, want %d to %d", script, at, test.from, test.to)
		}
	}
}
