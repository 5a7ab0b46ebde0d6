package recovery

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim"
	"parley/consensus/spec"
	"parley/internal/tier"
)

func TestCauses(t *testing.T) {
	const (
		contended = "engine caspaxos; clients 32; latency 20ms jitter 0s; pace 100/s contention 100%"
		allowed   = "^stalled, as these settings allow: "
	)
	for _, c := range [][3]string{
		{"livelock", "livelock-under-load.txt", "^stalled under this load: .*because the rule caspaxos.back-off is off$"},
		{"no livelock with backoff", contended, "^works"},
		{"late livelock", "engine caspaxos; nodes 7; clients 24; latency 30ms jitter 0s; off caspaxos.back-off; for 6s; " +
			"at 0s request c1: set x 1; at 1s contention 100%; at 1s pace 200/s", "^stalled under this load: .*back-off is off$"},
		{"impatient load", "engine caspaxos; latency 200ms; pace 5/s; patience 10ms", "^stalled under this load, as these settings allow: .*patience of 10ms"},
		{"load that has ended", contended + "; off caspaxos.back-off; at 1s pace 0/s", "^works"},
		{"load that is cut off", "nodes 1; clients 1; pace 5/s; at 0s cut c1 > n1", "^works"},
		{"light load", "engine caspaxos; clients 1; pace 0.01/s; at 0s crash n1; at 1ms request c1 via n1: set x 1", "^works"},
		{"rule, not network", "rule-off-blamed-on-network.txt", "^stalled: .*because the rule raft.randomized-timeout is off$"},
		{"rule, not disks", splitVotes + "; disk 30ms", "^stalled: .*because the rule raft.randomized-timeout is off$"},
		{"one of two rules", splitVotes + "; off raft.answer-old-pre-vote", "because the rule raft.randomized-timeout is off$"},
		{"innocent rule", "latency 400ms; off raft.answer-old-pre-vote", allowed + "a network round trip[^;]*$"},
		{"innocent loss", "latency 400ms; loss 10%", allowed + "a network round trip[^;]*$"},
		{"two settings", "latency 400ms; loss 95%", allowed + ".*loses up to 95%.*; in addition, a network round trip"},
		{"rule and setting", lostVotes + "; at 1s loss 99%", "^stalled: .*gossip is off; in addition, .*99%"},
		{"bursts", "engine caspaxos; seed 69; nodes 3; clients 1; pace 10/s; for 2s; at 500ms partition n1; at 500ms bandwidth 0.02Mbit/s; at 500ms latency 60ms", allowed + ".*bandwidth"},
		{"read level", "read-level-all.txt", allowed + "a read needs 3 replicas"},
		{"write level", "engine quorum; nodes 3; option write-level all; at 1ms crash n3", allowed + "a write needs 3 replicas"},
		{"violation after the run", "off raft.majority-wins; at 1ms timeout n1; at 1s partition n1 | n2 n3 | n4 n5", "; raft.* was violated in a copy"},
		{"violation during the run", "off raft.majority-wins; at 0s partition n1 n2", "^[^;]*$"},
	} {
		t.Run(c[0], func(t *testing.T) {
			if v := play(t, c[1]).Probe(); !regexp.MustCompile(c[2]).MatchString(v.String()) {
				t.Errorf("got %q, want %q", v, c[2])
			}
		})
	}
}

// Under heavy loss, a cluster responds sooner or later by luck. A rule that never applies must not get the credit.
func TestLuckIsNoCure(t *testing.T) {
	for seed := 1; seed <= 30; seed++ {
		if v := play(t, fmt.Sprint("loss 75%; off raft.answer-old-pre-vote; seed ", seed)).Probe(); v.Outcome == Stalled {
			t.Errorf("seed %d: %s", seed, v)
		}
	}
}

func TestTheUnchangedCopyGetsAsLongAsTheCure(t *testing.T) {
	m := play(t, slowSnapshot("raft")+"; at 7.01s loss 99.9%")
	cured := m.newProbe(false, m.reason(true))
	cured.await(StallTimeouts)
	if v, took := m.Probe(), cured.fork.Now()-m.world.Now(); v.Outcome != Allowed || v.Waited < took {
		t.Errorf("%q after %v, but the cure takes %v", v, v.Waited, took)
	}
}

// stallsWithout has, for each rule that liveness needs, a script that stalls while the rule is off.
var stallsWithout = map[string]string{
	"raft.randomized-timeout": "nodes 3; jitter 0s",
	"raft.answer-old-pre-vote": "nodes 3; jitter 0s; disk 1ms; option pre-vote on; at 10ms timeout n1; at 100ms partition n1; " +
		"at 100ms request c1 via n1: set x 1; at 120ms crash n1; at 246ms remove n2; at 400ms heal all; at 400ms restart n1",
	"multipaxos.stable-leader": "nodes 3; jitter 0s; at 1ms timeout n1; at 2ms timeout n2",
	"multipaxos.fill-gaps": "nodes 3; clients 2; jitter 0s; at 1ms timeout n1; at 200ms partition n1; at 200ms request c1 via n1: set x 1; " +
		"at 215ms heal all; at 215ms request c2 via n1: set y 1; at 240ms crash n1",
	"synod.back-off":              "nodes 3; clients 2; jitter 0s; at 10ms request c1 via n1: set x 1; at 12ms request c2 via n3: set x 2",
	"synod.nack":                  "nodes 3; clients 1; seed 124450; pace 40/s; option learners 1; for 4s; at 90ms pause n1 528ms; at 300ms crash n1; at 620ms restart n1",
	"tendermint.growing-timeouts": "nodes 4; option timeout-propose 1ms",
	"tendermint.gossip":           "nodes 4; jitter 0s; at 100ms request c1: set x 1; at 115ms partition n1 | n2 | n3 | n4; at 400ms heal all",
	"tendermint.valid-value":      "nodes 4; clients 4; seed 11; pace 20/s; loss 30%; at 1s crash n4; at 1s loss 0%",
}

func TestSampledAStallThatARuleWouldCureIsNeverAllowed(t *testing.T) {
	if !tier.Soak.Enabled() {
		sim.ShrinkEventLimit(t, 50_000)
	}
	protocols := catalog.Known().Protocols
	for _, p := range tier.Sample(protocols[:3], protocols) {
		for _, r := range p.Rules {
			if r.NeededForLiveness {
				t.Run(r.ID, func(t *testing.T) { testStallsWithout(t, p, r.ID) })
			}
		}
	}
}

func testStallsWithout(t *testing.T, p *spec.Protocol, rule string) {
	script := fmt.Sprintf("engine %s; off %s; %s", p.Name, rule, stallsWithout[rule])
	end, stalls := play(t, script).world.Now(), 0
	for _, change := range []string{"latency 10ms", "latency 40ms", "latency 70ms", "latency 300ms", "latency n3 200ms", "disk n3 400ms"} {
		slow := fmt.Sprintf("%s; at %s %s", script, end, change)
		v := play(t, slow).Probe()
		if v.Outcome == Stalled {
			stalls++
		}
		if v.Outcome == Works || v.Outcome == Unknown || strings.Contains(v.Why, rule) && v.Outcome == Stalled {
			continue
		}
		if with := play(t, fmt.Sprintf("%s; at %s on %s", slow, end, rule)).Probe(); with.Outcome == Works {
			t.Errorf("%s: %q, but it works with the rule", change, v)
		}
	}
	if stalls == 0 {
		t.Error("stallsWithout needs a script that stalls without this rule")
	}
}

func TestHarshSettings(t *testing.T) { testHarshSettings(t, 5) }
func TestExtendedHarshSettings(t *testing.T) {
	tier.Extended.Require(t)
	testHarshSettings(t, 80)
}

// testHarshSettings checks that, with all rules on, the experiments find a cause for every stall.
func testHarshSettings(t *testing.T, seeds int) {
	sim.ShrinkEventLimit(t, 100_000)
	changes := []string{
		"latency 60ms", "latency 400ms", "latency n2 300ms", "jitter 0s", "jitter 200ms", "loss 40%", "loss 90%", "loss n1 80%",
		"disk 300ms", "disk n1 1s", "cpu 5ms", "cpu n2 100ms", "bandwidth 0.02Mbit/s", "reorder 50%", "patience 20ms",
		"contention 100%", "pace 200/s", "crash n3", "partition n1", "cut n1 > n2", "cut n3 > n2",
	}
	for _, p := range catalog.Known().Protocols {
		for seed := 1; seed <= seeds; seed++ {
			r := consensus.Rand(consensus.Mix(uint64(seed)))
			script := fmt.Sprintf("engine %s; seed %d; nodes %d; clients %d; pace 10/s; for 2s", p.Name, seed, int64(max(3, p.NodesMin()))+r.Below(3), 1+r.Below(8))
			for range 3 {
				script += "; at 500ms " + changes[r.Below(int64(len(changes)))]
			}
			if v := play(t, script).Probe(); v.Outcome == Stalled || v.Violation != "" {
				t.Errorf("%s: %s", script, v)
			}
		}
	}
}
