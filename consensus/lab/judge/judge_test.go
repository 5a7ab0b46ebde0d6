package judge

import (
	"flag"
	"maps"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/lab/judge/report"
	"parley/consensus/lab/judge/suite"
	"parley/consensus/lab/modelcheck"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/internal/phrase"
	"parley/internal/tier"
)

var update = flag.Bool("update", false, "write testdata again")

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// ours returns the setup of an algorithm with more lines of a script.
func ours(lines string) scenario.Setup {
	s := must(scenario.ParseFor(strings.ReplaceAll(lines, "; ", "\n"), catalog.Known())).Setup
	return modelcheck.WithNeededOptions(s, must(catalog.Algorithm(s.Engine)).Protocol)
}

// correctEngines returns engines that have no bug, by name.
func correctEngines(t *testing.T) map[string]scenario.Setup {
	all := map[string]scenario.Setup{}
	for _, lines := range []string{"engine multipaxos", "option snapshot-every 20; option max-entries 1", "option lease-reads on"} {
		all[lines] = ours(lines)
	}
	for _, p := range must(catalog.Algorithm("raft")).Protocol.Presets {
		s := ours("")
		for _, v := range p.Values {
			s.Options = append(s.Options, scenario.Option{Name: v.Option, Value: v.Value})
		}
		all[p.Name] = s
	}
	for _, traits := range []string{"one-by-one", "silent", "ticks", "slow"} {
		all["student "+traits] = studentWith(t, traits)
	}
	return all
}

// TestSampledNoFalseAlarm also checks that the test cases reach their situations, and that no clue accuses a correct engine.
func TestSampledNoFalseAlarm(t *testing.T) {
	engines := correctEngines(t)
	for _, name := range tier.Sample([]string{"etcd", "engine multipaxos", "student silent"}, slices.Sorted(maps.Keys(engines))) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			j, rounds := must(New(engines[name])), tier.Scaled(t, 1, 10)
			for i, info := range j.listTests(rounds) {
				if wanted := info.ID != "snapshots" || strings.Contains(name, "snapshot"); wanted != (info.SkipReason == "") {
					t.Errorf("%s: skipped because %q", info.ID, info.SkipReason)
				}
				reached, step := 0, 1
				if !tier.Soak.Enabled() && info.ID == "storms" {
					step = 30
				}
				for number := 0; number < int(info.RunCount); number += step {
					d := j.performRun(&tests[i], number)
					if d.bug != nil {
						t.Fatalf("%s, run %d: %s\n%s", info.ID, number, d.bug.id, d.bugWithSummary().Script)
					}
					if d.missReason == "" {
						reached += step
					}
					d.bug = &bug{eventIndex: len(d.events) - 1}
					if c := d.stepClues(); len(c) > 0 && name != "etcd" { // Its leader sends entries before they are on its disk.
						t.Errorf("%s, run %d: %s", info.ID, number, phrase.English(c[0].text))
					}
				}
				if blind := !j.reportsLog && strings.HasPrefix(info.ID, "figure"); blind && reached > 0 || !blind && j.allowsEarlyTimeouts && 3*reached < int(info.RunCount) {
					t.Errorf("%s: %d of %d runs reached their situation", info.ID, reached, info.RunCount)
				}
			}
		})
	}
}

// firstBug returns the first bug in a test, after shortening.
func firstBug(t *testing.T, setup scenario.Setup, testID string) suite.Bug {
	t.Helper()
	j, i := must(New(setup)), slices.IndexFunc(tests, func(x test) bool { return x.id == testID })
	for number := range j.listTests(1)[i].RunCount {
		if f := must(j.Do(suite.Examine{Task: suite.TryRun, TestIndex: uint32(i), RunIndex: number})).Bug; f.Key != "" {
			return must(j.Do(suite.Examine{Task: suite.ShortenRun, Script: f.Script})).Bug
		}
	}
	t.Fatalf("the trial %s has found no fault", testID)
	return suite.Bug{}
}

// finding says which test finds a mistake, what it takes for the cause, and how many actions the run has at most.
type finding struct {
	test, key string
	actions   int
}

func (want finding) check(t *testing.T, setup scenario.Setup) suite.Bug {
	t.Helper()
	f := firstBug(t, setup, want.test)
	if actions := len(must(scenario.ParseCanonical(f.Script)).Actions); !strings.HasPrefix(f.Key, want.key) || actions > want.actions {
		t.Errorf("got %s with %d actions, want %+v\n%s", f.Key, actions, want, told(f))
	}
	return f
}

func TestRaftWithoutARule(t *testing.T) {
	findings := map[string]finding{
		"raft.term-stale-reject":        {"partitions", "old-term", 8},
		"raft.vote-once":                {"elections", "vote-changed", 8},
		"raft.vote-up-to-date":          {"replication", "vote-for-old-log", 8},
		"raft.majority-wins":            {"elections", "too-few-votes", 8},
		"raft.consistency-check":        {"figure-7", "unchecked", 8},
		"raft.truncate-conflict":        {"figure-7", "unchecked", 8},
		"raft.append-new":               {"replication", "truncated", 10},
		"raft.persist-before-reply":     {"persistence", "log-not-stored", 10},
		"raft.commit-majority":          {"replication", "too-few-copies", 8},
		"raft.commit-only-current-term": {"figure-8", "old-entry-committed", 45}, // It takes a full message of 64 entries.
		"raft.apply-once":               {"answers", "applied-twice", 8},
		"raft.keep-vote":                {"elections", "vote-changed", 10},
		"raft.snapshot-sessions":        {"snapshots", "applied-twice", 12},
		"raft.read-after-commit":        {"answers", "local-read", 8},
	}
	for _, rule := range must(catalog.Algorithm("raft")).Protocol.Rules {
		if rule.Switchable && rule.Protects != "" && rule.Operation == "" { // The judge changes no members.
			t.Run(rule.ID, func(t *testing.T) {
				t.Parallel()
				want, ok := findings[rule.ID]
				if !ok {
					t.Fatal("which trial shows what the rule is for?")
				}
				want.check(t, ours("off "+rule.ID))
			})
		}
	}
}

// TestExtendedStudents finds each mistake. If the engine notes nothing, the same test finds it, but without the cause.
func TestExtendedStudents(t *testing.T) {
	tier.Extended.Require(t)
	for traits, want := range map[string]finding{
		"forgets-all":                   {"persistence", "nothing-stored", 8},
		"forgets-term":                  {"elections", "term-not-stored", 8},
		"forgets-vote":                  {"elections", "vote-not-stored", 8},
		"forgets-log":                   {"persistence", "log-not-stored", 8},
		"keeps-half-record":             {"persistence", "log-not-stored", 12},
		"clears-vote":                   {"elections", "vote-changed", 8},
		"counts-votes-twice":            {"elections", "too-few-votes", 8},
		"counts-old-votes":              {"elections", "old-vote", 12},
		"longer-log-wins":               {"replication", "vote-for-old-log", 12},
		"obeys-old-terms":               {"partitions", "old-term", 10},
		"skips-term-check":              {"figure-7", "unchecked", 12},
		"commits-unverified one-by-one": {"figure-7", "unchecked", 12},
		"always-truncates":              {"replication", "truncated", 10},
		"matches-whole-log":             {"replication", "too-few-copies", 10},
		"counts-old-replies":            {"replication", "too-few-copies", 25},
		"commits-old-terms":             {"figure-8", "old-entry-committed", 20},
		"answers-by-index":              {"answers", "answer-without-apply", 10},
		"reads-locally":                 {"answers", "local-read", 8},
		"panics-at-half-record":         {"persistence", "own.no-panic", 5},
		"panics-beyond-log":             {"replication", "own.no-panic", 8},
		"never-goes-back":               {"replication", bugUnanswered, 15},
		"fixed-timeout":                 {"replication", bugNoLeader, 0},
		"ignores-heartbeats":            {"elections", bugUnstableLeader, 0},
	} {
		t.Run(traits, func(t *testing.T) {
			t.Parallel()
			want.check(t, studentWith(t, traits))
			if want.key != bugUnstableLeader && (tier.Soak.Enabled() || want.test != "replication") {
				finding{want.test, "", 2*want.actions + 5}.check(t, studentWith(t, traits+" silent"))
			}
		})
	}
}

// These students clear their votes in every run, before any other mistake shows.
func TestAFrequentMistakeHidesNoOther(t *testing.T) {
	const frequent = "winner-clears-vote "
	for trait, want := range map[string]finding{
		"always-truncates":                   {"replication", "truncated raft.leader-completeness", 10},
		"forgets-log":                        {"persistence", "log-not-stored", 8},
		"commits-old-terms always-truncates": {"figure-8", "old-entry-committed", 20},
		"reads-locally":                      {"answers", "local-read", 8},
	} {
		want.check(t, studentWith(t, frequent+trait))
	}
	summary := told(firstBug(t, studentWith(t, frequent+"clears-vote"), "elections"))
	if !strings.Contains(summary, "N2 clears its vote for N1") || !strings.Contains(summary, "N2 votes for N3 in term 1") {
		t.Errorf("the marked node is not the one that votes twice:\n%s", summary)
	}
}

func TestUnimplemented(t *testing.T) {
	for traits, want := range map[string]string{"skeleton forgets-all": "replication", "forgets-all": "persistence", "forgets-log": "", "silent": ""} {
		if got := must(New(studentWith(t, traits))).Unimplemented; got != want {
			t.Errorf("%s: got %q, want %q", traits, got, want)
		}
	}
}

func TestAnEarlyBugIsNotTakenForMissingCode(t *testing.T) {
	for traits, want := range map[string]string{"skeleton": "does not respond", "garbles-entries": "already fails"} {
		j := must(New(studentWith(t, traits)))
		list := must(j.Do(suite.Examine{Task: suite.ListTests})).Tests
		if got := list[len(list)-1].SkipReason; !strings.Contains(got, want) {
			t.Errorf("%s: the last test is skipped because %q, want %q", traits, got, want)
		}
	}
}

// told returns a bug as text.
func told(f suite.Bug) string {
	text := phrase.English(f.Title) + "\n"
	for _, line := range f.Summary {
		text += line.At.String() + " " + line.Sentence(phrase.English) + "\n"
	}
	return text + strings.TrimPrefix(f.Output+"\n", "\n") + phrase.English(f.Advice) + "\n\n"
}

// complete does all tasks. Of those that are handed out, the last one is finished first.
func complete(setup scenario.Setup, workers int) *report.Report {
	j, r := must(New(setup)), report.New(1)
	for !r.Done() {
		var tasks []suite.Examine
		for range workers {
			if task, ok := r.Next(); ok {
				tasks = append(tasks, task)
			}
		}
		for _, task := range slices.Backward(tasks) {
			r.Record(task, must(j.Do(task)))
		}
	}
	return r
}

// TestReport tells each of two mistakes once, although several tests fail, and the same with any number of workers.
func TestReport(t *testing.T) {
	setup := studentWith(t, "forgets-vote reads-locally")
	one, many := complete(setup, 1), complete(setup, 7)
	text, failed := "", 0
	for i := range one.Tests {
		verdict, _ := one.Tests[i].Verdict()
		if other, _ := many.Tests[i].Verdict(); other != verdict || one.Tests[i].BugNumber != many.Tests[i].BugNumber {
			t.Errorf("%s: %s with one worker, %s with many", one.Tests[i].ID, verdict, other)
		}
		if verdict == report.Fails {
			failed++
		}
	}
	if !reflect.DeepEqual(one.Bugs, many.Bugs) || len(one.Bugs) != 2 || failed <= 2 {
		t.Errorf("%d trials fail, with the faults %+v, or %+v with many workers", failed, one.Bugs, many.Bugs)
	}
	panics := firstBug(t, studentWith(t, "panics-beyond-log"), "replication")
	for _, f := range slices.Concat(one.Bugs, complete(studentWith(t, "skeleton"), 2).Bugs, []suite.Bug{panics}) {
		text += told(f)
		script := must(f.MarkedScript(phrase.English))
		if r := must(must(New(setup)).replay(script)); len(script.Markers) == 0 || f.Kind != bugUnanswered && r.bug.time != script.Markers[len(script.Markers)-1].At {
			t.Errorf("the last marker is not at the fault:\n%s", script.String())
		}
	}
	const name = "testdata/summaries.txt"
	if *update {
		must(0, os.WriteFile(name, []byte(text), 0o644))
	}
	if text != string(must(os.ReadFile(name))) {
		t.Errorf("the summaries are not those of %s; read them, and use -update:\n%s", name, text)
	}
}

// TestWaitsFollowTheEngine measures the timeouts of engines.
func TestWaitsFollowTheEngine(t *testing.T) {
	for traits, least := range map[string]consensus.Duration{"": 300 * ms, "ticks": 300 * ms, "slow": 2000 * ms} {
		if j := must(New(studentWith(t, traits+" skeleton"))); j.electionTime < least || j.electionTime > 2*least || j.countsTicks != (traits == "ticks") {
			t.Errorf("%q: the timeout is %s, ticks: %t", traits, j.electionTime, j.countsTicks)
		}
	}
}

func TestEffortMultipliesTheRuns(t *testing.T) {
	j := must(New(studentWith(t, "")))
	once, thrice := must(j.Do(suite.Examine{})).Tests, must(j.Do(suite.Examine{Effort: 3})).Tests
	for i, test := range once {
		if thrice[i].RunCount != 3*test.RunCount || (test.RunCount == 0) != (test.SkipReason != "") {
			t.Errorf("%s has %d runs, and %d with three times the effort", test.ID, test.RunCount, thrice[i].RunCount)
		}
	}
	if _, err := j.Do(suite.Examine{Task: suite.TryRun, TestIndex: uint32(len(once))}); err == nil {
		t.Error("there is a trial after the last")
	}
}

func TestEachRoundPlaysEachVariantWithANewSeed(t *testing.T) {
	j, seeds, played := must(New(ours(""))), map[uint64]bool{}, ""
	named := func(name string) func(*driver) {
		return func(d *driver) {
			played += name + string(rune('0'+d.variant))
			if d.setup.Parameters[scenario.Jitter] > 0 {
				played += "~"
			}
			seeds[d.setup.Seed] = true
			d.start(3)
		}
	}
	for number := range 6 {
		j.performRun(&test{testCases: []testCase{{named(" a"), 2}, {named(" b"), 1}}}, number)
	}
	if played != " a0 a1 b0 a0~ a1~ b0~" || len(seeds) != 6 {
		t.Errorf("played%s, with %d seeds; ~ is jitter", played, len(seeds))
	}
}

func TestOnlyTheTimerOfAnIdleLeaderSendsHeartbeats(t *testing.T) {
	j := Judge{respondsToRequests: true}
	expiries := j.detectFeatures([]trace.Event{
		{Kind: trace.TimerFire, Node: 1}, {Kind: trace.Send, Node: 1, Sub: 16},
		{Kind: trace.TimerFire, Node: 1, Sub: 1}, {Kind: trace.Send, Node: 1, Sub: 18}, {Kind: trace.Send, Node: 2, Sub: 20},
		{Kind: trace.Deliver, Node: 1, Peer: 2}, {Kind: trace.Send, Node: 1, Sub: 21},
	})
	if expiries != 1 || j.heartbeatKind != 18 || j.setsFlagYes || j.reportsLog || j.reportsRole {
		t.Errorf("%d expiries, %+v", expiries, j)
	}
}

func TestSnapshotCasesReachTheirSituations(t *testing.T) {
	j := must(New(ours("option snapshot-every 20")))
	snapshots := &tests[slices.IndexFunc(tests, func(x test) bool { return x.id == "snapshots" })]
	for number := range snapshots.runsPerRound() {
		if d := j.performRun(snapshots, number); d.bug != nil || d.missReason != "" {
			t.Errorf("run %d: bug %v, missed because %q", number, d.bug, phrase.English(d.missReason))
		}
	}
}
