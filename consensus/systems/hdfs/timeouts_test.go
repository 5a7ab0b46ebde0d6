package hdfs_test

import (
	"fmt"
	"slices"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/consensus/systems/hdfs"
)

// Hadoop 3.4.2 did the same. See paused-journal and slow-recovery in realsystems/hdfs.
func TestANameNodeOutlastsSlowJournals(t *testing.T) {
	const firstWrite = "at 200ms request c1 via n2: mkdir /a; "
	for name, c := range map[string]struct {
		script  string
		active  consensus.NodeID
		epoch   consensus.Term
		folders int
	}{
		"one during a write": {
			firstWrite + "at 300ms pause n6 1500ms; at 350ms request c1 via n2: mkdir /b; at 2s request c1 via n2: mkdir /c; " +
				"at 2100ms crash n5; at 2200ms request c1 via n2: mkdir /d", 2, 1, 4,
		},
		"two during a takeover": {
			manualFailover + firstWrite + "at 300ms crash n2; at 350ms pause n5 1600ms; at 400ms pause n6 1500ms; " +
				"at 450ms operator: activate n3; at 2500ms request c1 via n3: mkdir /b", 3, 2, 2,
		},
	} {
		o := play(t, parse(t, "for 4s; latency 5ms jitter 0s; "+c.script))
		if n, _ := o.Inspect(c.active); n.Role != hdfs.Active || n.Term != c.epoch || len(n.Machine) != c.folders {
			t.Errorf("%s: %v has %v and %v", name, c.active, n.Fields, n.Machine)
		}
	}
}

const manualFailover = "option dfs.ha.automatic-failover.enabled off; at 50ms operator: activate n2; "

// Each case pauses journals from the moment of one call, for just under and just over its limit. The limits all differ, so
// that none can stand in for another.
func TestEachCallHasItsLimit(t *testing.T) {
	const (
		write, recovery, single = 1000, 2000, 3000 // in milliseconds
		margin                  = 20               // covers a round trip

		setup = "for 6s; latency 5ms jitter 0s; option dfs.ha.tail-edits.period 60s; option dfs.ha.log-roll.period 60s; " +
			"option dfs.qjournal.prepare-recovery.timeout.ms 2s; option ipc.client.rpc-timeout.ms 3s; " + manualFailover
		takeover = "at 500ms operator: activate n3"
		roll     = "at 500ms operator: roll"
		mkdir    = "at 500ms request c1 via n2: mkdir /a"
	)
	kinds := map[string]consensus.MessageKind{}
	for _, m := range hdfs.Algorithm().Protocol.Messages {
		kinds[m.Name] = m.Kind
	}
	for _, c := range []struct {
		script, call string
		paused       []int
		limit        int
	}{
		{takeover, "getJournalState", []int{5, 6}, recovery},
		{takeover, "newEpoch", []int{5, 6}, recovery},
		{takeover, "prepareRecovery", []int{5, 6}, recovery},
		{takeover, "acceptRecovery", []int{5, 6}, recovery},
		{takeover, "finalizeLogSegment", []int{5, 6}, recovery},
		{takeover, "getEditLogManifest", []int{5, 6}, write},
		{takeover, "startLogSegment", []int{5, 6}, write},
		{takeover, "journal", []int{5, 6}, write},
		{roll, "finalizeLogSegment", []int{5, 6}, recovery},
		{mkdir, "journal", []int{5, 6}, write},
		{mkdir, "journal", []int{6}, single},
	} {
		calm := play(t, parse(t, setup+c.script))
		sent := calm.events[slices.IndexFunc(calm.events, func(e trace.Event) bool {
			return e.Kind == trace.Send && e.T >= 500*consensus.Millisecond && e.MessageKind() == kinds[c.call]
		})]
		for pause, survives := range map[int]bool{c.limit - margin: true, c.limit + margin: false} {
			script := c.script
			for _, id := range c.paused {
				script += fmt.Sprintf("; at %dms pause n%d %dms", sent.T/consensus.Millisecond, id, pause)
			}
			script += fmt.Sprintf("; at 4s crash n4; at 4s request c2 via n%d: mkdir /b", sent.Node) // needs all that were paused
			if n, isUp := play(t, parse(t, setup+script)).Inspect(sent.Node); isUp != survives || isUp && n.Role != hdfs.Active {
				t.Errorf("%s in %q: %v has %v, want it to survive: %t", c.call, script, sent.Node, n.Fields, survives)
			}
		}
	}
}

func TestAStandbyReadsAgainAfterItMissesAMajority(t *testing.T) {
	o := play(t, parse(t, "for 7s; option dfs.ha.log-roll.period 60s; "+manualFailover+"at 1s operator: roll; at 2s partition n3; at 5s heal all"))
	if n, _ := o.Inspect(3); n.Applied != 2 {
		t.Errorf("N3 has %v, want both markers of the first segment", n.Fields)
	}
}
