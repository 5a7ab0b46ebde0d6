package rounds_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/catalog/catalogtest"
	"parley/consensus/lab/fuzz"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/model/view/viewtest"
	"parley/web/render/presenter"
	"parley/web/render/text/rounds"
)

func TestOutlinesAgreeWithTheTrace(t *testing.T) {
	leaderless := []string{"caspaxos", "quorum", "tendermint"}
	for _, a := range catalog.Algorithms() {
		if _, hasRounds := presenter.For(a.Protocol).(rounds.Presenter); hasRounds {
			continue
		}
		for seed := range uint64(4) {
			t.Run(fmt.Sprint(a.Protocol.Name, "/", seed), func(t *testing.T) {
				script, err := fuzz.RandomFaults(catalogtest.Setup(a.Protocol), seed)
				if err != nil {
					t.Fatal(err)
				}
				run := viewtest.Open(t, script.StringFor(catalog.Known())).Until(script.Duration).Run
				lines := linesAt(new(rounds.Story), run, run.Len())
				var want, got []string
				if !slices.Contains(leaderless, a.Protocol.Name) {
					want = changesOfLeader(run)
				}
				for _, l := range lines {
					switch l.Kind {
					case rounds.Office:
						got = append(got, fmt.Sprint(l.First, l.Nodes.Members(), strings.Contains(l.Sentence.Head, "becomes")))
					case rounds.Request:
						checkRequest(t, run, l)
					}
				}
				if !slices.Equal(got, want) {
					t.Errorf("got the changes of leader %q, want %q", got, want)
				}
				for i := range run.Len() {
					tells := func(l rounds.Line) bool {
						return l.Kind == rounds.Request && (l.Last == i || l.Rounds > 1 && l.First <= i && i < l.Last)
					}
					if e := run.Event(i); (e.Kind == trace.Response || e.Kind == trace.GiveUp) && !slices.ContainsFunc(lines, tells) {
						t.Errorf("no line tells of %+v", e)
					}
				}
			})
		}
	}
}

func changesOfLeader(run *view.Run) (changes []string) {
	leads := map[consensus.NodeID]bool{}
	for i := range run.Len() {
		switch e := run.Event(i); {
		case e.Kind == trace.Crash:
			leads[e.Node] = false
		case e.Kind == trace.Role && leads[e.Node] != slices.Contains([]string{"leader", "primary", "active"}, run.Role(e.Role()).Name):
			leads[e.Node] = !leads[e.Node]
			changes = append(changes, fmt.Sprint(i, []consensus.NodeID{e.Node}, leads[e.Node]))
		}
	}
	return changes
}

// checkRequest checks a line for one answered request: its words, its mark, and that its node was up at that place.
func checkRequest(t *testing.T, run *view.Run, l rounds.Line) {
	t.Helper()
	if l.Rounds > 1 || !l.IsSolid {
		return
	}
	e, text := run.Event(l.Last), viewtest.Plain(l.Sentence.String())
	result := run.TranslateResponse(run.Text(e.TextID()))
	if e.Kind != trace.Response || l.Client != e.Node || l.Nodes != consensus.SetOf(e.Peer) || !strings.Contains(text, result) ||
		!strings.HasPrefix(text, run.Command(e.Node, e.Seq())) {
		t.Errorf("got %+v for %+v", l, e)
	}
	if !run.State(l.First + 1).Node(e.Peer).Up {
		t.Errorf("%q stands at event %d, where its node is down", text, l.First)
	}
}

func TestOutlineSentences(t *testing.T) {
	for script, want := range map[string][]string{
		"engine redis\nfor 5s\nclients 1\nat 350ms partition n4 n6\nat 450ms request c1 via n4: set cart 3\nat 1800ms heal all": {
			"N4 becomes the primary", "set cart 3: C1 gets “ok”. N4: “applies before copying”", "N5 becomes the primary", "N4 is no longer the primary",
		},
		"engine hdfs\nfor 12s\nclients 1\nat 2s pause n2 8s\nat 2100ms request c1 via n2: mkdir /b": {
			"N2 becomes the writer", "mkdir /b: C1 waits", "N3 becomes the writer", "mkdir /b: C1 gets “ok”", "N2: fenced",
		},
		// The first request is answered last.
		"engine caspaxos\nfor 1s\nclients 2\nat 0s disk n1 100ms\nat 1ms request c1 via n1: set x 1\nat 20ms request c2 via n2: get y": {
			"get y: C2 gets", "set x 1: C1 gets",
		},
	} {
		run, _ := viewtest.Play(t, script)
		lines := linesAt(new(rounds.Story), run, run.Len())
		if !slices.EqualFunc(lines, want, func(l rounds.Line, want string) bool {
			return strings.HasPrefix(viewtest.Plain(l.Sentence.String()), want)
		}) {
			t.Errorf("got %+v, want %q", lines, want)
		}
	}
}

func TestOutlineStaysShortUnderLoad(t *testing.T) {
	for _, a := range catalog.Algorithms() {
		if _, hasRounds := presenter.For(a.Protocol).(rounds.Presenter); hasRounds {
			continue
		}
		run := viewtest.Open(t, "engine "+a.Protocol.Name+"\nclients 8\npace 200/s\nat 2s crash n3").Until(4 * consensus.Second).Run
		lines, requests := linesAt(new(rounds.Story), run, run.Len()), 0
		for _, l := range lines {
			requests += l.Rounds
		}
		if len(lines) > 25 || requests < 50 {
			t.Errorf("%s: %d lines for %d requests", a.Protocol.Name, len(lines), requests)
		}
	}
}

// Nothing says that a plugin follows the rules by which the grammar of its protocol counts.
func TestPluginGetsAnOutline(t *testing.T) {
	run, _ := viewtest.Play(t, "clients 1\nfor 1s\nat 1ms timeout n1\nat 100ms request c1 via n1: set x 1")
	run.Setup.File = 1
	if got := linesAt(new(rounds.Story), run, run.Len()); len(got) != 2 || got[0].Kind != rounds.Office || got[1].Kind != rounds.Request {
		t.Errorf("got %+v", got)
	}
}

func TestTheKeyHasACrownOnlyWhereNodesLead(t *testing.T) {
	for engine, want := range map[string]bool{"caspaxos": false, "quorum": false, "tendermint": false, "redis": true, "zab": true} {
		key := rounds.Key(viewtest.Open(t, "engine "+engine+"\n").Until(0).Run)
		if strings.Contains(key, "Crown") != want {
			t.Errorf("the key of %s is %q", engine, key)
		}
	}
}
