package sitegen

import (
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim/scenario"
	"parley/server/picture/poster"
	"parley/web/lesson"
	"parley/web/render/model/view"
)

// playExample plays a run in which N1 leads from 30 ms on. C1 asks at 80 ms and has its answer at 120 ms.
func playExample(t *testing.T) *poster.Run {
	t.Helper()
	script, err := scenario.ParseFor(`nodes 3
clients 1
latency 10ms jitter 0s disk 0s
option election-timeout-min 10s
option election-timeout-max 20s
at 10ms timeout n1
at 80ms request c1 via n1: set x 1
at 200ms crash n1
at 300ms partition n1 | n2 n3
at 400ms heal all
at 450ms restart n1
at 500ms pause c1 20ms
at 800ms off raft.vote-once
`, catalog.Known())
	if err != nil {
		t.Fatal(err)
	}
	r, err := play(t.Context(), script, consensus.Second)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestWhenFactsBecomeTrue(t *testing.T) {
	r := playExample(t)
	never := consensus.Time(-1)
	for _, c := range []struct {
		fact string
		ms   consensus.Time
	}{
		{"n1 is leader", 30},
		{"n1 is leader for 5ms", 35},
		{"n1 is not up", 200},
		{"n2 is leader", never},
		{"n2 is leader or n1 is leader and n1 is up", 30},
		{"n1 has 2 votes", 30},
		{"2 nodes accepted from n1", 20},
		{"a client waits", 80},
		{`3 nodes have "set x 1"`, 100},
		{`n1 committed "set x 1"`, 110},
		{`c1 got "ok" from n1`, 120},
		{`c1 got "no"`, never},
		{"a client got and no client got for 50ms", 170},
		{"no node crashed for 150ms", 150},
		{"n1 crashed and no node crashed for 50ms", 250},
		{"all nodes received AppendEntries", never},
		{"70ms passed", 70},
		{"a link is cut", 300},
		{"n1 crashed and a link is cut for 100ms", never},
		{"all links work for 350ms", 750},
		{"n1 restarted", 450},
		{"n2 restarted", never},
		{"n1 crashed and everything works", 450},
		{"790ms passed and everything works for 400ms", never},
		{"n2 voted for n1", 20},
		{"n2 voted for n3", never},
		{"n2 refused", never},
		{"n1 has 1 votes", 10},
		{"n1 sent AppendEntries to n2", 30},
		{"n2 received AppendEntries", 40},
		{"n2 used raft.vote-once", 20},
		{"all nodes are up and 200ms passed", 450},
		{"2 nodes are not leader and a node is leader", 30},
		{"n1 crashed and n1 is leader", never},
		{"n1 crashed or n2 is leader and n2 is down", 200},
		{`c1 asked "set x 1"`, 80},
		{`c1 asked "set x 2"`, never},
		{"c1 gave up", never},
		{"c1 paused", 500},
		{"c1 woke", 520},
		{"an invariant broke", never},
	} {
		f, err := lesson.ParseFact(c.fact)
		if err == nil {
			err = f.CheckNames(&r.View)
		}
		if err != nil {
			t.Errorf("%s: %v", c.fact, err)
			continue
		}
		at, ok := lesson.NewEvaluator(&r.View, f, view.Cursor{}).FirstTrueTime(consensus.Second)
		if !ok {
			at = never * consensus.Millisecond
		}
		if at != c.ms*consensus.Millisecond {
			t.Errorf("%s: true at %s, not at %d ms", c.fact, scenario.FormatSpan(at), c.ms)
		}
	}
}

func TestPlaceholders(t *testing.T) {
	l, _ := lesson.Parse("a", lesson.Files{"lesson.txt": `lesson 1 raft
tell start
	when a node is candidate
predict who
	when n2 voted
	until a client got
	right yes: n1 is leader
	wrong no: n1 is candidate
`}, "en")
	r := playExample(t)
	places, _ := lesson.Locate(l.Steps, &r.View, consensus.Second)
	const text = "{node} {leader} {term} {time} {elapsed} {since start} {majority}/{nodes} {answer} {best} {election-timeout-min} {open"
	for answered, want := range map[bool]string{
		false: "N2 … 1 20 ms 10 ms 10 ms 2/3 … {best} 10 s {open",
		true:  "C1 N1 1 120 ms 100 ms 110 ms 2/3 ok {best} 10 s {open",
	} {
		values := lesson.ValuesAt(&r.View, l.Steps, places, 1, answered)
		if got, _ := values.Fill(text); strings.ReplaceAll(got, "\u202f", " ") != want {
			t.Errorf("the text is %q, want %q", got, want)
		}
	}
	values := lesson.Values{Run: &r.View, Since: 10 * consensus.Millisecond, Now: 20 * consensus.Millisecond}
	if got, _ := values.Fill("{messages}"); got != "2" || places[1].RightKey != "yes" {
		t.Errorf("%s nodes answer N1, and the right answer is %q", got, places[1].RightKey)
	}
}
