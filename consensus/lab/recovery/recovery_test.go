package recovery

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/internal/tier"
)

// play runs a script, whose lines may be separated by semicolons, or a file in testdata.
func play(t *testing.T, text string) *Monitor {
	t.Helper()
	if strings.HasSuffix(text, ".txt") {
		file, err := os.ReadFile("testdata/" + text)
		if err != nil {
			t.Fatal(err)
		}
		text = string(file)
	}
	script, err := scenario.ParseFor(strings.ReplaceAll(text, "; ", "\n"), catalog.Known())
	if err != nil {
		t.Fatal(err)
	}
	w, err := catalog.Start(script)
	if err != nil {
		t.Fatal(err)
	}
	script.Duration = max(script.Duration, consensus.Second)
	m := NewMonitor(w)
	m.playUntil(script.End())
	return m
}

func (m *Monitor) playUntil(end consensus.Time) {
	m.world.RunUntil(end, 0)
	_, events := m.world.Drain()
	for i := range events {
		m.Observe(&events[i])
	}
}

// Clusters that never recover.
const (
	splitVotes = "nodes 3; jitter 0s; off raft.randomized-timeout"
	lostVotes  = "engine tendermint; nodes 4; jitter 0s; off tendermint.gossip; at 100ms request c1: set x 1; " +
		"at 115ms partition n1 | n2 | n3 | n4; at 400ms heal all"
)

// slowSnapshot ends when the quorum needs a node that has to download 20 kB in chunks of 16 bytes. That takes longer than
// the probe waits without progress.
func slowSnapshot(engine string) string {
	script := "engine " + engine + "; nodes 3; option snapshot-every 10; option snapshot-piece 16; at 5ms crash n3"
	for i := range 80 {
		script += fmt.Sprintf("; at %dms request c1: set k%d %s", 500+60*i, i, strings.Repeat("v", 240))
	}
	return script + "; at 7s crash n1; at 7s restart n3; at 7.01s timeout n3"
}

func TestVerdicts(t *testing.T) {
	const removal = "nodes 3; at 400ms operator: remove n3"
	const wipeThenCrashLeader = "nodes 3; for 6s; at 10ms timeout n1; at 1s wipe n2; at 2s request c1: set x 0; at 3s crash n1; at 4s request c1: set x 1"
	const oldWipe = "nodes 3; at 1s wipe n2; at 3s crash n3; at 4s request c1: set x 1"
	for _, c := range []struct {
		name, script string
		want         Outcome
		why          string
	}{
		{"no client", "clients 0", Works, ""},
		{"client cut off", "nodes 1; at 1ms cut c1 > n1; at 1ms pause c1 60s", Works, ""},
		{"minority partitioned", "at 1s partition n1 n2", Works, ""},
		{"large minority partitioned", "nodes 9; at 1ms timeout n1; at 1s partition n1 n2 n3 n4", Works, ""},
		{"pause that ends", "nodes 2; at 1s pause n1 50s", Works, ""},
		{"longest run", "engine caspaxos; for 3600s", Works, ""},
		{"unsafe but live", "option local-reads on; loss 20%; cpu 1ms", Works, ""},
		{"removed node down", removal + "; at 600ms crash n3", Works, ""},
		{"late messages", "engine caspaxos; latency 20ms; reorder 100%", Works, ""},
		{"tolerated liar", "engine tendermint; nodes 4; at 0s lie n1 silent", Works, ""},
		{"impatient client", "duel-of-one-client.txt", Works, "give up too early"},
		{"client with the wrong node", "engine caspaxos; at 0s crash n1; at 1ms request c1 via n1: set x 1", Works, "clients gave up"},
		{"lagging leader", "lagging-leader-never-catches-up.txt", Works, ""},
		{"lagging leader and a crashed disk", "excused-by-a-crashed-node.txt", Works, ""},
		{"slow Raft snapshot", slowSnapshot("raft"), Works, ""},
		{"slow Paxos snapshot", slowSnapshot("multipaxos"), Works, ""},
		{"rare flush", "engine kafka; option log.flush.interval.ms 3600s; for 2s; at 1s request c1: produce a", Works, ""},

		{"split votes", splitVotes, Stalled, "no node won"},
		{"a rule, not an old wipe", "off raft.randomized-timeout; jitter 0s; " + wipeThenCrashLeader, Stalled, "raft.randomized-timeout is off"},
		{"client gave up", "dead-after-client-gave-up.txt", Stalled, "no node completed"},
		{"light loss is no excuse", lostVotes + "; at 1s loss 9%", Stalled, "no node completed"},
		{"stall outlasts heavy loss", lostVotes + "; at 1s loss n4 20%", Stalled, "no node completed"},
		{"stall outlasts a slow disk", "jitter 0s; off raft.randomized-timeout; at 0s disk n5 1s", Stalled, "no node won"},
		{"spare capacity is no excuse", lostVotes + "; at 1s cpu 10us; at 1s bandwidth 10Mbit/s", Stalled, "no node completed"},
		{"local reads are no excuse", splitVotes + "; option local-reads on", Stalled, "no node won"},

		{"slow disks", "slow-disk-outlasts-lease.txt", Allowed, "the disks take up to 400ms"},
		{"slow network", "latency 400ms", Allowed, "a network round trip"},
		{"slow CPUs", "cpu 200ms", Allowed, "CPU"},
		{"little bandwidth", "bandwidth 0.001Mbit/s", Allowed, "bandwidth"},
		{"heavy loss", "loss 95%", Allowed, "loses up to 95%"},
		{"loss, not split votes", "nodes 15; loss 95%", Allowed, "loses up to 95%"},
		{"loss, not one slow disk", "loss 95%; at 0s disk n5 1s", Allowed, "loses up to 95%"},
		{"bandwidth, not split votes", "nodes 15; bandwidth 0.001Mbit/s", Allowed, "bandwidth"},
		{"latency, not loss", "latency 400ms; loss 10%", Allowed, "a network round trip"},
		{"short backoff", "engine synod; jitter 0s; option back-off-min 1ms; option back-off-max 1ms; clients 5; pace 100/s", Allowed, "backoff of at most 1ms"},
		{"loss, not backoff", "engine synod; disk 1s; loss 50%; for 2s", Allowed, "loses up to 50%"},
		{"total loss", "loss 100%", Allowed, "no quorum"},
		{"equal timeouts", "jitter 0s; option election-timeout-max 150ms", Allowed, "splitting"},
		{"majority down", "at 1s partition n1 n2; at 1s crash n3", Allowed, "no quorum"},
		{"all down", "nodes 1; at 1s crash n1", Allowed, "no quorum"},
		{"new majority down", removal + "; at 600ms crash n1", Allowed, "no quorum"},
		{"new voter down", "nodes 1; at 400ms add n2; at 400ms crash n2; at 410ms operator: add-voter n2", Allowed, "no quorum"},
		{"no phase-1 quorum", "engine multipaxos; option phase1-quorum 5; at 1ms crash n1", Allowed, "phase-1 quorum"},
		{"leader about to be deposed", "engine multipaxos; option phase2-quorum 2; at 10ms timeout n1; at 500ms crash n4; at 500ms crash n5; at 1s cut n1 > n3", Allowed, "phase-1 quorum"},
		{"lease holder gives up", "lease-holder-gives-up.txt", Allowed, "phase-1 quorum"},
		{"silent node", "engine tendermint; nodes 4; at 0s lie n1 silent; at 1ms crash n2", Allowed, "quorum"},
		{"deaf leader", "nodes 3; at 1ms timeout n1; at 1s cut n2 > n1; at 1s cut n3 > n1", Allowed, "only some of its links"},
		{"latency, not an old wipe", oldWipe + "; at 5s latency 300ms", Allowed, "a network round trip"},
		{"loss, not an old lie", "nodes 3; at 1ms lie n1 silent; at 500ms lie n1 honest; at 1s loss 95%", Allowed, "loses up to 95%"},
		{"a liar, not latency", "nodes 3; latency 400ms; at 0s lie n1 two-faced; at 1ms crash n2", Allowed, "a node that lies"},
		{"more copies than nodes", "engine primary-backup; nodes 3; option copies 5; at 1s crash n3", Allowed, "no quorum"},
		{"no learner", "engine synod; option learners 1; at 1ms crash n1", Allowed, "no learner"},
		{"no proposer", "engine synod; option proposers 1; at 1ms crash n1", Allowed, "no proposer"},
	} {
		t.Run(c.name, func(t *testing.T) {
			v := play(t, c.script).Probe()
			if v.Outcome != c.want || !strings.Contains(v.String(), c.why) || c.why == "" && v.Why != "" {
				t.Errorf("got %q, want %q with %q", v, c.want, c.why)
			}
		})
	}
}

// Each pair of settings is on either side of a limit. A round trip takes 20 ms.
func TestLimitsOfSettings(t *testing.T) {
	for _, c := range [][3]string{
		{"option heartbeat 10ms; option election-timeout-min %s", "40ms", "39ms"},
		{"option heartbeat %s", "130ms", "131ms"},
		{"option election-timeout-max %s", "180ms", "179ms"},
		{"loss %s", "9.9%", "10%"},
		{"engine tendermint; option round-delta 1ms; option timeout-propose 20ms; at 0s latency %s", "15ms", "16ms"},
		{"engine tendermint; nodes 4; at 1ms lie n1 silent; at 2ms lie n1 honest; at 3ms lie %s silent", "n1", "n2"},
		{"option pre-vote on; option check-quorum %s; at 1ms cut n1 > n2", "on", "off"},
		{"nodes 3; option pre-vote %s; at 600ms operator: remove n3", "on", "off"},
		{"nodes 3; at 1ms wipe n1; at 2ms crash %s", "n1", "n2"},
		{"at 1ms %s n1", "timeout", "operator: force-new-cluster"},
	} {
		for i, value := range c[1:] {
			script := "jitter 0s; disk 0s; " + fmt.Sprintf(c[0], value)
			if m := play(t, script); m.MayStall() != (i == 1) {
				t.Errorf("%s: got the reason %q", script, m.reason(true).why)
			}
		}
	}
	if reason := play(t, "nodes 15").reason(false).why; reason != "" {
		t.Errorf("a stall under a stable leader is blamed on elections: %s", reason)
	}
}

func TestSpentBudgetIsUnknownOnlyWhileProgressing(t *testing.T) {
	const budget = 5000
	for script, want := range map[string]Outcome{slowSnapshot("raft"): Unknown, splitVotes: Stalled} {
		sim.ShrinkEventLimit(t, sim.EventsMax)
		m := play(t, script)
		sim.ShrinkEventLimit(t, budget)
		if v := m.Probe(); v.Outcome != want || v.Events < budget {
			t.Errorf("got %q after %d events, want %q", v, v.Events, want)
		}
	}
}

func TestExtendedLongTimeoutsDoNotHideAMissingQuorum(t *testing.T) {
	tier.Extended.Require(t)
	const script = "engine redis; option down-after-milliseconds 30000; option failover-timeout 180000; " +
		"at 2s crash n4; at 2s crash n1; at 2s crash n2"
	if v := play(t, script).Probe(); v.Outcome != Allowed || !strings.Contains(v.String(), "a failover needs 2 votes") {
		t.Errorf("got %q", v)
	}
}

func TestStartingOverIsNotProgress(t *testing.T) {
	p := play(t, "nodes 3").newProbe(false)
	p.backlogEnd = 10
	chunk := func(offset uint32) trace.Event {
		return trace.Event{Kind: trace.Rule, Rule: p.snapshotRule, Sub: 1, Node: 1, Peer: 2, A: offset}
	}
	at := func(kind trace.Kind, index uint32) trace.Event { return trace.Event{Kind: kind, Node: 2, A: index} }
	for i, step := range []struct {
		event trace.Event
		want  bool
	}{
		{chunk(16), true}, {chunk(32), true}, {chunk(16), false}, {chunk(32), false}, {chunk(48), true},
		{at(trace.Compact, 5), true}, {chunk(16), true}, {at(trace.Compact, 5), false}, {chunk(16), false},
		{at(trace.Entry, 9), true}, {at(trace.Entry, 9), false}, {at(trace.Entry, 10), true}, {at(trace.Entry, 11), false},
		{at(trace.Progress, 8), true}, {at(trace.Progress, 7), true}, {at(trace.Progress, 11), false}, {at(trace.Progress, 7), false},
	} {
		if got := p.isProgress(&step.event); got != step.want {
			t.Errorf("step %d (%s): progress is %t", i, step.event.Kind, got)
		}
	}
}

func TestProbeWritesAndReads(t *testing.T) {
	for _, machine := range catalog.Known().Machines {
		m := play(t, "machine "+machine.Name)
		hasReads := slices.ContainsFunc(machine.Commands, func(c consensus.CommandInfo) bool { return c.ReadOnly })
		if c := m.newProbe(false).commands; c[0] == "" || machine.IsRead(c[0]) || machine.IsRead(c[len(c)-1]) != hasReads || m.Probe().Outcome != Works {
			t.Errorf("%s: %q gives %q", machine.Name, c, m.Probe())
		}
	}
}

func TestProbeSendsTwoNewRequests(t *testing.T) {
	m := play(t, "nodes 1")
	p := m.newProbe(false)
	p.advance()
	if p.served != 1 {
		t.Errorf("after the write, %q remain, want the read", p.commands[p.served:])
	}
	if p.lastIndex != m.lastIndex+1 {
		t.Errorf("the write took the log from index %d to %d", m.lastIndex, p.lastIndex)
	}
}

func TestProbeIgnoresLaterActionsAndLeavesTheMonitorAlone(t *testing.T) {
	m := play(t, "loss 95%")
	want := m.Probe()
	repair := scenario.Action{At: m.world.Now() + consensus.Second, Kind: scenario.SetParameter, Parameter: scenario.LossRate}
	if err := m.world.Schedule([]scenario.Action{repair}); err != nil {
		t.Fatal(err)
	}
	if got := m.Probe(); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// faultyRuns returns scripts for every algorithm, in which N1 stays down. They end within a second.
func faultyRuns() (scripts []string) {
	for seed := 1; seed <= 3; seed++ {
		runs := []string{splitVotes, lostVotes}
		for _, a := range catalog.Algorithms() {
			runs = append(runs, "engine "+a.Protocol.Name+"; machine kv; at 400ms request c1: set x 1; at 420ms partition n1 n2; at 500ms heal all")
		}
		for _, run := range runs {
			scripts = append(scripts, fmt.Sprintf("seed %d; %s; at 900ms crash n1", seed, run))
		}
	}
	return scripts
}

func TestRunningLongerChangesNoOutcome(t *testing.T) {
	for _, script := range faultyRuns() {
		m, unprobed := play(t, script), play(t, script)
		first := m.Probe()
		for _, seconds := range []consensus.Time{2, 9, 40} {
			m.playUntil(seconds * consensus.Second)
			if v := m.Probe(); v.Outcome != first.Outcome {
				t.Errorf("%s: %q at first, but %q after %d s", script, first, v, seconds)
			}
		}
		unprobed.playUntil(m.world.Now())
		if m.world.Digest() != unprobed.world.Digest() {
			t.Errorf("%s: probing has changed the run", script)
		}
	}
}

func TestSettingsOfACrashedNodeChangeNoVerdict(t *testing.T) {
	for _, script := range faultyRuns() {
		want := play(t, script).Probe()
		for _, change := range []string{"disk n1 1s", "latency n1 5s", "loss n1 50%", "cpu n1 1s", "lie n1 silent", "clock n1 offset 0s drift 100000ppm"} {
			if got := play(t, script+"; at 950ms "+change).Probe(); got.String() != want.String() {
				t.Errorf("%s: %q turns %q into %q", script, change, want, got)
			}
		}
	}
}

// A failure here may mean that a timer should be a chore; see spec.TimerInfo.
func TestExtendedNoLongTimerMakesTheVerdictUnknown(t *testing.T) {
	tier.Extended.Require(t)
	for _, a := range catalog.Algorithms() {
		for _, o := range a.Protocol.Options {
			if o.Unit != "ms" {
				continue
			}
			script := fmt.Sprintf("engine %s; option %s %s", a.Protocol.Name, o.Name, consensus.Duration(o.Max))
			if v := play(t, script).Probe(); v.Outcome == Unknown {
				t.Errorf("%s: %s", script, v)
			}
		}
	}
}
