package redis_test

import (
	"fmt"
	"slices"
	"testing"

	"parley/consensus"
	"parley/consensus/check/availability"
	"parley/consensus/lab/verdict"
	"parley/consensus/sim/trace"
)

const second = consensus.Second

// longestGap returns the longest time between two served writes.
func (r run) longestGap() (longest consensus.Duration) {
	var last consensus.Time
	isRead := map[consensus.NodeID]bool{}
	for _, e := range r.events {
		if e.Kind == trace.Invoke {
			isRead[e.Node] = r.Machine().IsRead(r.Text(e.TextID()))
		} else if e.Kind == trace.Response && !isRead[e.Node] {
			longest, last = max(longest, e.T-last), e.T
		}
	}
	return longest
}

func TestRealSentinelsIgnoreABriefPause(t *testing.T) {
	const script = "clients 2; pace 1/s; for 80s; at 5s crash n4; at 31s pause n1 n2 300ms"
	if gap := play(t, parse(t, "preset redis; "+script)).longestGap(); gap < 30*second || gap > 35*second {
		t.Errorf("no write is served for %v, want 30 s and a few requests", gap)
	}
	if gap := play(t, parse(t, "preset redis; option real-periods off; "+script)).longestGap(); gap < 55*second {
		t.Errorf("with short periods, no write is served for %v, want TILT mode to spoil the failover", gap)
	}
}

func TestFarSentinelsDoNotSplitTheirVote(t *testing.T) {
	const script = "preset redis; clients 2; pace 1/s; latency 100ms; patience 2s; for 40s; at 5s crash n4"
	for seed := 1; seed <= 20; seed++ {
		r := play(t, parse(t, fmt.Sprintf("seed %d; %s", seed, script)))
		if len(r.times("as the primary of config epoch 1")) == 0 {
			t.Errorf("seed %d: the first vote brings no failover", seed)
		}
	}
}

// The limits follow from the constants of sentinel.c and the defaults of redis.conf.
func TestThePresetHasTheRealPeriods(t *testing.T) {
	for name, c := range map[string]struct {
		script, says string
		from, to     consensus.Time
	}{
		"TILT mode lasts 30 s":        {"at 5s pause n1 3s", "N1 leaves TILT", 38 * second, 39 * second},
		"an election lasts 10 s":      {"option quorum 1; at 1s crash n2 n3 n4", "N1 abandons", 41 * second, 43 * second},
		"a demotion takes 8 s":        {"at 1s partition n4; at 40s heal all", "N4 obeys", 48 * second, 52 * second},
		"a full resync waits for 5 s": {"at 5s kill n5; at 5.1s wipe n5; at 6s restart n5", "N5 loads all", 10 * second, 12 * second},
		"a stop waits for 10 s":       {"at 4s cut n4 > n5; at 4.5s request c1 via n4: set b 1; at 5s stop n4", "N4 exits", 15 * second, 16 * second},
	} {
		times := play(t, parse(t, "preset redis; for 60s; "+c.script)).times(c.says)
		if len(times) == 0 || slices.Max(times) < c.from || slices.Max(times) > c.to {
			t.Errorf("%s: %q at %v, want it last between %v and %v", name, c.says, times, c.from, c.to)
		}
	}
}

func TestAHealthyRunWithThePresetReportsNothing(t *testing.T) {
	for _, pace := range []string{"1/s", "5/s", "20/s"} {
		s := parse(t, "preset redis; clients 3; for 70s; pace "+pace)
		r := play(t, s)
		meter := verdict.NewMeter(r.World)
		for i := range r.events {
			meter.Observe(&r.events[i])
		}

		if found := meter.Findings(availability.Window{To: s.Duration, Events: len(r.events)}); len(found) > 0 {
			t.Errorf("at %s: %+v", pace, found)
		}
		for _, text := range []string{"suspects", "TILT", "closes", "last copy"} {
			if times := r.times(text); times != nil {
				t.Errorf("at %s: %q at %v", pace, text, times)
			}
		}
	}
}
