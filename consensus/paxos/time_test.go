package paxos

import (
	"testing"

	"parley/consensus"
	"parley/consensus/machine/cache"
	"parley/consensus/spec"
)

// A deadline ends by a command in a slot, so it ends everywhere. A node that takes over waits the
// whole time again.
func TestTimeEntersThroughTheLog(t *testing.T) {
	for _, c := range []struct {
		alg   spec.Algorithm
		timer consensus.TimerID
		rule  consensus.RuleNumber
	}{{MultiPaxos(), DeadlineTimer, ruleMultiDeadline}, {Synod(), SynodDeadlineTimer, ruleSynodDeadline}} {
		h := prepareHand(t, c.alg, 3)
		h.make = func() consensus.Machine { return new(cache.Cache) }
		for id := consensus.NodeID(1); id <= 3; id++ {
			h.start(id)
		}
		leads := c.alg.Protocol.Leadership != spec.LeaderNone
		keys := func(want int) {
			t.Helper()
			for id := consensus.NodeID(1); id <= 3; id++ {
				if leads {
					h.tryExpire(1, HeartbeatTimer)
					h.tryExpire(2, HeartbeatTimer)
					h.run()
				}
				if m := h.state(id).Machine; len(m) != 2*want { // each with its deadline
					t.Fatalf("%s: %v has %v, want %d keys", c.alg.Protocol.Name, id, m, want)
				}
			}
		}
		if leads {
			h.lead(1)
		}
		h.request(1, 1, 1, "SET x 1 PX 500")
		h.run()
		h.request(1, 1, 2, "SET y 1 PX 900")
		h.run()
		h.now -= consensus.Millisecond
		h.expire(1, c.timer) // the clock was set back, so the time is not over
		h.run()
		keys(2)
		h.expire(1, c.timer)
		h.run()
		keys(1)
		h.wantFired(1, c.rule, 0)

		if leads {
			h.lead(2)
		} else {
			h.crash(2)
			h.start(2)
		}
		h.run()
		h.wantFired(2, c.rule, 1)
		for range 3 { // Synod may have forgotten that a slot is chosen, and finds out
			h.tryExpire(2, c.timer)
			h.run()
		}
		keys(0)
	}
}
