package judge

import (
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/lab/judge/suite"
	"parley/consensus/plugin"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/internal/phrase"
)

// after returns a run of our Raft with four nodes, shortly after some actions at its beginning.
func after(j *Judge, actions string) *run {
	text := "nodes 4\nclients 1\nfor 2ms\nat 1ms " + strings.ReplaceAll(actions, "; ", "\nat 1ms ")
	return must(j.replay(must(scenario.ParseFor(text, catalog.Known()))))
}

// Each letter is an event, one election timeout after the one before: "a" is a response, and T a timer that an action
// fires. L makes N1 the leader, and F a follower.
func TestResponsesAndFaultsExcuseElections(t *testing.T) {
	j := must(New(ours("")))
	events := map[rune]trace.Event{
		'a': {Kind: trace.Response}, 'T': {Kind: trace.TimerFire, ID: 1},
		'L': {Kind: trace.Role, Node: 1, Sub: plugin.Leader}, 'F': {Kind: trace.Role, Node: 1, Sub: plugin.Follower},
	}
	elections := strings.Repeat("LF", electionsMax)
	for _, c := range [][3]string{
		{"crash n4", elections, ""},
		{"crash n4", elections + "L", bugUnstableLeader},
		{"loss 20%", elections + "L", ""},
		{"crash n4", elections + "a" + elections, ""},
		{"crash n4", elections + "T" + elections, ""},
	} {
		r, broke := after(j, c[0]), ""
		for i, letter := range c[1] {
			e := events[letter]
			e.T = consensus.Time(i+1) * j.electionTime
			r.checks.Cluster.Observe(&e)
			r.trackLeaders(&e)
			r.checkStability(&e)
		}
		if r.bug != nil {
			broke = r.bug.id
		}
		if broke != c[2] {
			t.Errorf("%s, %s: got %q, want %q", c[0], c[1], broke, c[2])
		}
	}
}

func TestSummaryListsActions(t *testing.T) {
	r := after(must(New(ours(""))), "crash n1; restart n1; cut n2 > n3; partition n1 n4; heal all; pause n2 1s; pace 1/s; loss 5%")
	r.recordBug(bugFlood, r.world.Now())
	var lines []string
	for _, line := range r.bugWithSummary().Summary {
		lines = append(lines, line.Sentence(phrase.English))
	}
	want := []string{
		"N1 crashes.", "N1 restarts.", "Messages from N2 to N3 are lost from now on.",
		"The network is partitioned: " + consensus.SetOf(1, 4).String() + " | " + consensus.SetOf(2, 3).String() + ".",
		"All nodes can reach each other again.", "N2 pauses for a while.", "The setting loss is 5% from now on.",
	}
	if !slices.Equal(lines[:len(lines)-1], want) {
		t.Error(strings.Join(lines, "\n"))
	}
}

func TestALongSummaryKeepsWhatLeadsUpToEachImportantLine(t *testing.T) {
	var summary []suite.SummaryLine
	leading := strings.Repeat("b", contextLines-1)
	for _, letter := range "aaa" + leading + "!a" + leading + "!b!" {
		summary = append(summary, suite.SummaryLine{Text: string(letter), Important: letter == '!'})
	}
	got := ""
	for _, line := range abridge(summary) {
		got += line.Text
	}
	if want := gapLine + leading + "!" + gapLine + leading + "!b!"; got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestTrimStack(t *testing.T) {
	const report = `panic: no leader

goroutine 9 [running]:
log.Panicf({0x1, 0x2})
	log/log.go:460 +0x9
6.5840/raft.(*Raft).at(...)
	6.5840/raft/log.go:12
6.5840/raft.(*Raft).AppendEntries(0x1, {0x2, 0x3})
	6.5840/raft/raft.go:170 +0x4f
6.5840/raft.init.1.Handle[...].func1({0x1, 0x2})
	6.5840/labrpc/rpc.go:80 +0x2
created by 6.5840/raft.Make in goroutine 1
	6.5840/raft/raft.go:50 +0x2
unreachable
	.runtime.abort(i32) i32`
	const want = `panic: no leader

6.5840/raft.(*Raft).at
	6.5840/raft/log.go:12
6.5840/raft.(*Raft).AppendEntries
	6.5840/raft/raft.go:170
created by 6.5840/raft.Make
	6.5840/raft/raft.go:50`
	if got := trimStack(report); got != want {
		t.Error(got)
	}
	withoutOwnFrames, _, _ := strings.Cut(report, "6.5840")
	for _, other := range []string{"", withoutOwnFrames, "panicked at src/raft.rs:12:5:\nno leader\nunreachable\n\tstep"} {
		if got := trimStack(other); got != other {
			t.Errorf("%q became %q", other, got)
		}
	}
}

// The run ends before its two candidates have won, so only the probe's copy has two leaders.
func TestAViolationInAProbeIsABug(t *testing.T) {
	j := must(New(ours("")))
	const script = "nodes 3\njitter 0s\ndisk 0s\noff raft.vote-once\nfor 3ms\nat 1ms timeout n1\nat 2ms timeout n2\n"
	bug := must(j.Do(suite.Examine{Task: suite.ShortenRun, Script: script})).Bug
	if bug.Kind != bugInProbe || !strings.Contains(phrase.English(bug.Title), "raft.election-safety") {
		t.Errorf("%+v", bug)
	}
}
