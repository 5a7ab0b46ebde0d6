package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/catalog/catalogtest"
	"parley/consensus/lab/fuzz"
	"parley/consensus/lab/verdict"
	"parley/consensus/lab/whatif"
	replayed "parley/consensus/lab/whatif/result"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/scenario/scenariotest"
	"parley/consensus/sim/trace/journal"
	"parley/consensus/spec"
	"parley/internal/phrase"
	"parley/internal/tier"
	"parley/web/render/model/view"
	"parley/web/render/text/narrate"
)

func TestVerdictAfterWipingEveryDisk(t *testing.T) {
	for _, c := range []struct {
		engine, says, page string
		status             int
	}{
		{"tendermint", "durability is unknown", "cannot tell", statusUnknown},
		{"caspaxos", "a confirmed write is lost", "is lost", statusViolated}, // An invariant breaks too, but only in the copy.
	} {
		script := "engine " + c.engine + "\nnodes 3\nfor 3s\nat 1s request c1: set a 1\n"
		for _, action := range []string{"crash", "wipe", "restart"} {
			script += fmt.Sprintf("at 2s %[1]s n1\nat 2s %[1]s n2\nat 2s %[1]s n3\n", action)
		}
		parley(script, "run", "-format", "story", "-").mustMatch(t, c.status, "Verdict: "+c.says)
		parley(script, "run", "-format", "json", "-").mustMatch(t, c.status, c.says)
		if got := narrate.Caveat(pageOf(t, script)); !strings.Contains(got, c.page) {
			t.Errorf("%s: the page says %q", c.engine, got)
		}
	}
}

func TestSampledCommandLinePageAndWhatIfAgree(t *testing.T) {
	runs := tier.Scaled(t, 1, 20)
	stride := tier.Sample[uint64](4, 1) // That leaves two machines for each algorithm that runs all of them.
	seed, compared, seen := uint64(0), 0, map[verdict.Status]int{}
	for _, p := range catalog.Known().Protocols {
		for _, m := range catalog.Known().Machines {
			if scenario.CheckMachine(p, m) != nil {
				continue
			}
			setup := catalogtest.Setup(p)
			setup.Machine = m.Name
			for range runs {
				if seed++; seed%stride != 0 {
					continue
				}
				compared++
				script := harshRun(t, p, setup, seed)
				t.Run(fmt.Sprint(p.Name, "/", m.Name, "/", seed), func(t *testing.T) { seen[compareVerdicts(t, script)]++ })
			}
		}
	}
	t.Logf("%d passed, %d unknown, %d failed", seen[verdict.Passed], seen[verdict.Unknown], seen[verdict.Failed])
	if min(seen[verdict.Passed], seen[verdict.Failed]) < compared/10 {
		t.Error("these runs prove little")
	}
}

// This cluster barely works, so the result of a probe depends on when it begins.
func TestTheScriptOfAStalledRowStalls(t *testing.T) {
	s, err := scenario.ParseFor(`engine gfs
machine kv
nodes 5
clients 2
seed 591089
latency 10ms jitter 131.899553ms loss 0% copies 0% reorder 100%
disk 200us torn 0%
patience 388.246343ms pace 94.109/s
for 1s
at 389.679409ms crash n1
at 399.744802ms restart n1
at 422.68789ms timeout n2
at 786.661988ms partition n2 n3
at 803.69303ms heal all
at 1s pace 0/s`, catalog.Known())
	if err != nil {
		t.Fatal(err)
	}
	compareVerdicts(t, s)
}

func TestOnlyChangesCountAsConfirmedWrites(t *testing.T) {
	const script = "engine redis\nclients 1\nfor 3s\nat 100ms request c1 via n4: set a 1\nat 200ms request c1 via n4: cas a 7 8\n" +
		"at 300ms partition n4\nat 400ms request c1 via n4: set b 1\nat 2s crash n4\n"
	for format, want := range map[string]string{"story": "Writes: 1 confirmed, 1 lost.", "what-if": "lost: 1 of 2"} {
		if got := parley(script, "run", "-format", format, "-"); !strings.Contains(got.stdout, want) {
			t.Errorf("%q is missing in\n%s%s", want, got.stdout, got.stderr)
		}
	}
}

// harshRun returns a second of the fuzzer's faults. With an odd seed, most nodes also lose their disks.
func harshRun(t *testing.T, p *spec.Protocol, setup scenario.Setup, seed uint64) scenario.Script {
	s, err := fuzz.RandomFaults(setup, seed)
	if err != nil {
		t.Fatal(err)
	}
	s.Duration = consensus.Second
	s.Actions = slices.DeleteFunc(s.Actions, func(a scenario.Action) bool { return a.At >= s.Duration })
	r := consensus.Rand(seed)
	for _, id := range consensus.FirstNodes(s.Setup.Nodes).Members() {
		if seed%2 == 1 && p.HasDuty(id, spec.Stores) && r.Below(8) > 0 {
			for _, kind := range []scenario.ActionKind{scenario.Crash, scenario.Wipe, scenario.Restart} {
				s.Actions = append(s.Actions, scenario.Action{At: 700 * consensus.Millisecond, Kind: kind, Node: id})
			}
		}
	}
	slices.SortStableFunc(s.Actions, func(a, b scenario.Action) int { return cmp.Compare(a.At, b.At) })
	return s
}

// compareVerdicts checks what the three report about a run, after what-if has let it settle. It returns the page's status.
func compareVerdicts(t *testing.T, s scenario.Script) verdict.Status {
	table, err := whatif.New(s, nil)
	if err != nil {
		t.Fatal(err)
	}
	for !table.Done() {
		if _, err := table.Advance(); err != nil {
			t.Fatal(err)
		}
	}
	row := table.Rows[0]
	row.Script = scenario.Edit(row.Script, func(s *scenario.Script) { scenariotest.LetSettle(s, row.End) })
	run := pageOf(t, row.Script)
	page := run.Verdict(view.Cursor{Events: run.Len()})
	printed := parley(row.Script, "run", "-format", "json", "-")
	lines := strings.Split(strings.TrimSpace(printed.stdout), "\n")
	var end journal.End
	if err := json.Unmarshal([]byte(lines[len(lines)-1]), &end); err != nil {
		t.Fatal(err, printed.stderr)
	}
	expect := func(what string, got, onPage any) {
		t.Helper()
		if fmt.Sprint(got) != fmt.Sprint(onPage) {
			t.Fatalf("%s: %v, but on the page %v\n%s\n%+v", what, got, onPage, printed.stderr, row)
		}
	}

	expect("absent writes", []int{end.Missing, end.Uncertain, end.Lost}, []int{page.Missing, page.Uncertain, page.Lost})
	anomalies := 0
	for _, a := range end.Anomalies {
		anomalies += a.Count
	}
	expect("anomalies", anomalies, len(page.History.Anomalies))
	expect("unchecked responses", end.Unknown != "", page.Responses.Status == verdict.Unknown)
	expect("names the violations", strings.Contains(printed.stderr, describeViolations(&page)), true)
	// The page does not probe recovery.
	if page.Status() == verdict.Failed || !strings.Contains(printed.stderr, "recovery") {
		statuses := map[verdict.Status]int{verdict.Passed: statusOK, verdict.Unknown: statusUnknown, verdict.Failed: statusViolated}
		expect("exit status", printed.status, statuses[page.Status()])
	}

	harm := phrase.English(strings.Join(row.Harm, "\n"))
	expect("what-if counts the lost writes", strings.Contains(harm, fmt.Sprintf("lost: %d of", page.Lost)), page.Lost > 0)
	expect("what-if counts the missing writes", strings.Contains(harm, fmt.Sprintf("missing: %d of", page.Missing)), page.Missing > 0)
	expect("what-if reports anomalies", strings.Contains(harm, "responses: "), anomalies > 0)
	if page.Lost+page.Missing+anomalies == 0 {
		for _, name := range page.BrokenNames() {
			expect("what-if names "+name, strings.Contains(harm, name), true)
		}
	}
	checks := page.Checks()
	hasFailure := slices.ContainsFunc(checks[:], func(c verdict.Check) bool { return c.Status == verdict.Failed })
	// The page does not probe, and beside other harm a row omits a stall that the settings allow.
	probeFails := strings.HasPrefix(end.Recovery, "stalled") || strings.Contains(printed.stderr, "in a copy")
	// Downtime alone can fail a row, though it fails none of the page's checks. Then both must report the same downtime.
	downtime := run.Findings(0, view.Cursor{T: s.End(), Events: run.CountEventsUntil(s.End())}).Lines(&s.Setup)
	failsByDowntime := row.Effect == replayed.Fails && len(downtime) > 0 && slices.Equal(row.Harm, downtime)
	if (row.Effect == replayed.Fails) != (hasFailure || probeFails || failsByDowntime) {
		t.Fatalf("what-if reports %q, but the page has %+v, and recovery is %q\n%s", harm, checks, end.Recovery, row.Script)
	}
	if page.Status() == verdict.Unknown {
		expect("what-if calls it harmless", row.Effect == replayed.Harmless, false)
	}
	return page.Status()
}

// pageOf returns the page's model of a script's run.
func pageOf(t *testing.T, text string) *view.Run {
	script, err := scenario.ParseFor(text, catalog.Known())
	if err != nil {
		t.Fatal(err)
	}
	world, err := catalog.Start(script)
	if err != nil {
		t.Fatal(err)
	}
	world.RunUntil(script.End(), 0)
	_, events := world.Drain()
	run, err := checkedView(world, events)
	if err != nil {
		t.Fatal(err)
	}
	return run
}

func TestUnreachableLogsAreBlamed(t *testing.T) {
	const script = "nodes 3\nlog n1: 1 set x 1\nfor 500ms\n"
	const mended = script + "log n2 term 1\nlog n3 term 1\n"
	failures := 0
	for seed := range 20 {
		r := parley(script, "run", "-seed", fmt.Sprint(seed+1), "-")
		isBlamed := strings.Contains(r.stderr, "No real run reaches these initial logs") && strings.Contains(r.stderr, "be at least 1.")
		if r.status == statusViolated {
			failures++
		}
		if isBlamed != (r.status == statusViolated) {
			t.Errorf("seed %d: status %d, and the notes are %q", seed+1, r.status, r.stderr)
		}
		parley(mended, "run", "-seed", fmt.Sprint(seed+1), "-").mustMatch(t, 0, "")
	}
	if failures == 0 {
		t.Error("no run has failed")
	}
}

func TestUnreachableLogsExcuseNoOtherCause(t *testing.T) {
	const script = "nodes 3\nlog n1: 1 set x 1\nfor 500ms\n"
	for _, cause := range []string{
		"off raft.vote-once", "at 1ms off raft.vote-once", "off raft.vote-once\nat 1ms on raft.vote-once",
		"at 1ms wipe n2", "at 1ms lie n2 vote-twice", "at 205ms lie 3", "option local-reads 1\nat 1ms option local-reads 0",
	} {
		r := parley(script+cause, "run", "-")
		if r.status != statusViolated || strings.Contains(r.stderr, "No real run") {
			t.Errorf("%s: status %d, and the notes are %q", cause, r.status, r.stderr)
		}
	}
}
