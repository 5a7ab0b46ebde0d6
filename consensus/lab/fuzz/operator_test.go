package fuzz

import (
	"flag"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/catalog/catalogtest"
	"parley/consensus/sim/scenario"
)

// drawn returns the scripts of the first runs of a fuzzer as one text. It fails if one of them is invalid.
func drawn(t *testing.T, setup scenario.Setup) string {
	s, err := New(setup, 1)
	if err != nil {
		t.Fatal(err)
	}
	var all strings.Builder
	for range 300 {
		x := s.drawScript()
		if err := x.Validate(); err != nil {
			t.Fatalf("%v:\n%s", err, x.String())
		}
		s.keepRun(&s.novelRuns, keptRun{x, []consensus.Time{0}})
		all.WriteString(x.String())
	}
	return all.String()
}

// The fuzzer draws all that keeps the guarantees, and nothing else. With a rule off, it draws only what that rule needs.
func TestWhatIsDrawn(t *testing.T) {
	for name, c := range map[string]struct {
		change     func(*scenario.Setup)
		has, lacks []string
	}{
		"raft": {
			func(*scenario.Setup) {},
			[]string{" pause n", " add n5", " remove n", "nodes 1\n", "add-learner n", "leave-joint", "transfer n", "option pre-vote 1", "option snapshot-every 2", " clock n"},
			[]string{" wipe n", "force-new-cluster", "local-reads", "lease-reads"},
		},
		"leases": {
			func(s *scenario.Setup) { s.Options = []scenario.Option{{Name: "lease-reads", Value: 1}} },
			[]string{"option lease-reads 1", " pause n"}, []string{" clock n", " timeout n"},
		},
		"a rule is off": {
			func(s *scenario.Setup) { s.RulesOff = []string{"raft.snapshot-configuration"} },
			[]string{"option snapshot-every 1", "operator: remove n"}, []string{"snapshot-every 0", "transfer", "pre-vote"},
		},
		"paxos": {func(s *scenario.Setup) { s.Engine = "multipaxos" }, []string{" pause n"}, []string{"operator", " add n"}},
	} {
		setup := scenario.Defaults()
		c.change(&setup)
		text := strings.ReplaceAll(drawn(t, setup), "at 0s timeout", "") // No lease exists yet.
		for _, part := range slices.Concat(c.has, c.lacks) {
			if got := strings.Contains(text, part); got != slices.Contains(c.has, part) {
				t.Errorf("%s: a run has %q: %v", name, part, got)
			}
		}
	}
}

// With wiped disks, each algorithm breaks a guarantee. Without the wipes, the same run breaks none.
func TestWipesBreakInvariants(t *testing.T) {
	for _, p := range catalog.Known().Protocols {
		// In GFS, a wiped replica is merely stale. A wiped JournalNode refuses all calls.
		if !p.IsSafe() || p.IsByzantine() || p.AllowsDuplicates() || p.Name == "hdfs" {
			continue
		}
		setup := catalogtest.Setup(p)
		s, err := New(setup, 1)
		if err != nil {
			t.Fatal(err)
		}
		s.AllowWipes()
		var found *Finding
		for found == nil {
			if found, _, err = s.Next(); err != nil || s.RunCount > 1000 {
				t.Fatalf("%s: after %d runs: %v", p.Name, s.RunCount, err)
			}
		}
		x := found.Script
		x.Actions = slices.DeleteFunc(x.Actions, func(a scenario.Action) bool { return a.Kind == scenario.Wipe })
		if without, err := runScript(x, seekViolations); err != nil || without.finding != nil {
			t.Errorf("%s: without wipes: %+v, %v", p.Name, without.finding, err)
		}
	}
}

// The shrinker drops a node that was added, and renames those after it, also in the requests of operators.
func TestShrinkingAddedNodes(t *testing.T) {
	x, err := scenario.ParseFor(`nodes 3
clients 0
off raft.leave-joint-after-commit
for 1s
at 1ms add n4
at 1ms add n5
at 2ms timeout n1
at 100ms partition n1 n4 n5
at 110ms operator: add-learner n4, add-voter n5, remove n2, remove n3
`, catalog.Known())
	if err != nil {
		t.Fatal(err)
	}
	run, err := runScript(x, seekViolations)
	if err != nil || run.finding == nil {
		t.Fatalf("%+v, %v", run, err)
	}
	s := NewShrinker(*run.finding)
	for s.Next() {
	}
	best := &s.Best.Script
	if text := best.String(); best.Validate() != nil || strings.Contains(text, "n4") || !strings.Contains(text, "remove n") {
		t.Errorf("%v:\n%s", best.Validate(), text)
	}
	x.Actions = slices.Clone(x.Actions)
	dropNode(&x, s.protocol, 4)
	want := "at 1ms add n4\nat 2ms timeout n1\nat 100ms partition n1 n4\nat 110ms operator: add-voter n4, remove n2, remove n3\n"
	if !strings.HasSuffix(x.String(), "for 1s\n"+want) {
		t.Errorf("without n4:\n%s", x.String())
	}
}

// The long search found this run. N4 has confirmed an entry, restarts, and repairs its disk before it notes its log.
// Meanwhile the leader rightly counts its copy.
func TestARestartingNodeCountsInAQuorum(t *testing.T) {
	x, err := scenario.ParseFor(`engine raft
machine cache
nodes 5
clients 4
seed 331451
latency 10ms jitter 15ms loss 0% copies 0% reorder 0%
disk 34ms torn 80%
patience 6.214ms pace 50/s
option max-entries 2
option pre-vote 1
option parallel-write 1
for 714.781565ms
at 500ms crash n5
at 700ms operator: remove n1
at 700ms crash n4
at 700ms restart n4
`, catalog.Known())
	if err != nil {
		t.Fatal(err)
	}
	if run, err := runScript(x, seekViolations); err != nil || run.finding != nil {
		t.Errorf("%+v, %v", run.finding, err)
	}
}

var events = flag.Int("events", 0, "let TestAllOfRaft go on for so many events")

// TestAllOfRaft searches clusters of up to 2 to 9 machines, with each state machine. Every fifth search has leases, and
// so it has right clocks. Every ninth also walks, which gives far fewer events in the same time.
func TestAllOfRaft(t *testing.T) {
	if *events == 0 {
		t.Skip("it needs -events; TestSampledRulesSuffice is its short form")
	}
	var searches, runs, seen atomic.Int64
	var all sync.WaitGroup
	for range runtime.GOMAXPROCS(0) {
		all.Go(func() {
			for seen.Load() < int64(*events) && !t.Failed() {
				s := searchAllOfRaft(t, int(searches.Add(1)))
				t.Logf("%d runs with %d events so far", runs.Add(int64(s.RunCount)), seen.Add(int64(s.EventCount)))
			}
		})
	}
	all.Wait()
}

// searchAllOfRaft does search number n of TestAllOfRaft.
func searchAllOfRaft(t *testing.T, n int) *Fuzzer {
	setup, machines := scenario.Defaults(), catalog.Known().Machines
	setup.Nodes, setup.Machine = 2+n%8, machines[n/8%len(machines)].Name
	if n%5 == 0 {
		setup.Options = []scenario.Option{{Name: "lease-reads", Value: 1}}
	}
	h, err := NewCampaign(setup, uint64(n))
	if err != nil {
		t.Error(err)
		return new(Fuzzer)
	}
	runs := 1000
	if h.usesWalker = h.usesWalker && n%9 == 0; h.usesWalker {
		runs = 200
	}
	for err == nil && (h.RunCount < runs && h.Best == nil || h.IsShortening()) {
		err = h.Next()
	}
	if err != nil || h.Best != nil {
		t.Errorf("search %d: %v, %+v", n, err, h.Best)
	}
	return &h.Fuzzer
}

// Without a node, a run loses the actions and groups that name only it. Later nodes move down, and clients stay.
func TestDroppingANode(t *testing.T) {
	x := parse(t, `nodes 3
for 1s
at 1ms cut n1 > n2
at 2ms cut n3 > c1
at 3ms partition n2 | n1 n3
at 4ms operator: remove n2
at 5ms crash n2
at 6ms request c1 via n3: get x
`)
	a, _ := catalog.Algorithm(x.Setup.Engine)
	dropNode(&x, a.Protocol, 2)
	if want := parse(t, "nodes 2\nfor 1s\nat 2ms cut n2 > c1\nat 3ms partition n1 n2\nat 6ms request c1 via n2: get x\n"); x.String() != want.String() {
		t.Errorf("without n2:\n%s", x.String())
	}
}
