package judge

import (
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/plugin"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/internal/frame"
	"parley/internal/phrase"
)

// after returns a run of our Raft with four nodes, shortly after some actions at its beginning.
func after(j *Judge, actions string) *run {
	text := "nodes 4\nclients 1\nfor 2ms\nat 1ms " + strings.ReplaceAll(actions, "; ", "\nat 1ms ")
	return must(j.replay(must(scenario.ParseFor(text, catalog.Known()))))
}

func TestAClusterIsHealthyIfAMajorityIsUndisturbed(t *testing.T) {
	j := must(New(ours("")))
	for actions, want := range map[string]bool{
		"crash n1":                            true,
		"crash n1; crash n2":                  false,
		"crash n1; crash n2; restart n1":      true,
		"crash n1; pause n2 1s":               false,
		"partition n1 | n2 n3 n4":             true,
		"partition n1 n2 | n3 n4":             false,
		"partition n1 | n2 n3 n4; crash n2":   false,
		"partition n1 n2 | n3 n4; heal all":   true,
		"cut n1 > n2":                         false,
		"cut n1 > n2; heal all":               true,
		"loss 5%":                             false,
		"loss 5%; loss 0%":                    true,
		"pace 10/s":                           true,
		"patience 100ms":                      false,
		"patience " + j.electionTime.String(): true,
	} {
		if got := after(j, actions).healthy; got != want {
			t.Errorf("%s: healthy: %t", actions, got)
		}
	}
}

// Each letter is an event, one election timeout after the one before: r is a retry of a client, "a" a response, t a
// timer, and T a timer that an action lets expire. L makes N1 the leader, and F a follower.
func TestResponsesAndFaultsGiveAClusterNewTime(t *testing.T) {
	j := must(New(ours("")))
	events := map[rune]trace.Event{
		'r': {Kind: trace.Retry}, 'a': {Kind: trace.Response}, 't': {Kind: trace.TimerFire}, 'T': {Kind: trace.TimerFire, ID: 1},
		'L': {Kind: trace.Role, Node: 1, Sub: plugin.Leader}, 'F': {Kind: trace.Role, Node: 1, Sub: plugin.Follower},
	}
	retries, elections := strings.Repeat("r", stallTimeouts-1), strings.Repeat("LF", electionsMax)
	backlog := strings.Repeat("r", (stallTimeouts-1)/4)
	for _, c := range [][2]string{
		{"La" + retries, ""},
		{"La" + retries + "r", bugUnanswered},
		{"La" + retries + "tr", bugUnanswered},
		{"La" + retries + "a" + retries, ""},
		{"La" + retries + "T" + retries + backlog, ""},
		{"La" + retries + "T" + retries + backlog + "r", bugUnanswered},
		{"La" + strings.Repeat("t", 2*stallTimeouts) + "r", ""},
		{"LFa" + retries + "r", bugNoLeader},
		{elections, ""},
		{elections + "L", bugUnstableLeader},
		{elections + "a" + elections, ""},
		{elections + "T" + elections, ""},
	} {
		r, broke := after(j, "crash n4"), ""
		for i, letter := range c[0] {
			e := events[letter]
			e.T = consensus.Time(i+1) * j.electionTime
			r.checkMissingLeader(e.T)
			r.trackLeaders(&e)
			r.checkProgress(&e)
		}
		if r.bug != nil {
			broke = r.bug.id
		}
		if broke != c[1] {
			t.Errorf("%s: got %q, want %q", c[0], broke, c[1])
		}
	}
}

func TestAStoryTellsWhatWasDoneToTheCluster(t *testing.T) {
	r := after(must(New(ours(""))), "crash n1; restart n1; cut n2 > n3; partition n1 n4; heal all; pause n2 1s; pace 1/s; loss 5%")
	r.recordBug(bugFlood, r.world.Now())
	var lines []string
	for _, line := range r.bugWithStory().Story {
		lines = append(lines, line.Sentence(phrase.English))
	}
	want := []string{
		"N1 crashes.", "N1 restarts.", "Messages from N2 to N3 are lost from now on.",
		"The network is partitioned: " + consensus.SetOf(1, 4).String() + " | " + consensus.SetOf(2, 3).String() + ".",
		"All nodes reach each other again.", "N2 stands still for a while.", "The setting loss is 5% from now on.",
	}
	if !slices.Equal(lines[:len(lines)-1], want) {
		t.Error(strings.Join(lines, "\n"))
	}
}

func TestALongStoryKeepsWhatLeadsUpToEachImportantLine(t *testing.T) {
	var story []frame.StoryLine
	leading := strings.Repeat("b", contextLines-1)
	for _, letter := range "aaa" + leading + "!a" + leading + "!b!" {
		story = append(story, frame.StoryLine{Text: string(letter), Important: letter == '!'})
	}
	got := ""
	for _, line := range abridge(story) {
		got += line.Text
	}
	if want := gapLine + leading + "!" + gapLine + leading + "!b!"; got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}
