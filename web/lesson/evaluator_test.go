package lesson

import (
	"fmt"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog/library"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/presenter"
)

// After a fork, the evaluator forgets the events that were replaced, and sees the new ones.
func TestAJudgeFollowsAFork(t *testing.T) {
	var run view.Run
	run.Open(nil, nil, scenario.Setup{Nodes: 2}, presenter.For)
	fact, err := ParseFact("n1 crashed")
	if err != nil {
		t.Fatal(err)
	}
	judge := NewEvaluator(&run, fact, view.Cursor{})
	for _, crash := range []trace.Event{{T: 5, Kind: trace.Crash, Node: 1}, {T: 5, Kind: trace.Crash, Node: 2}, {T: 7, Kind: trace.Crash, Node: 1}} {
		if err := run.AddEvents(0, []trace.Event{crash}, 0, nil); err != nil {
			t.Fatal(err)
		}
		if got := judge.IsTrueAt(10); got != (crash.Node == 1) {
			t.Errorf("only %v has crashed, and %q is %t", crash.Node, fact, got)
		}
	}
}

func judgeOf(t *testing.T, run *view.Run, text string, from view.Cursor) *Evaluator {
	t.Helper()
	fact, err := ParseFact(text)
	must(t, err)
	must(t, fact.CheckNames(run))
	return NewEvaluator(run, fact, from)
}

// checkPeriods checks in which milliseconds facts are true, for a step that begins at a moment. "5-9 20-" means from 5 ms
// until just before 9 ms, and from 20 ms on. An evaluator that jumps must find the first of these moments too.
func checkPeriods(t *testing.T, script string, begin consensus.Time, periods map[string]string) {
	t.Helper()
	run, end := play(t, script)
	from := view.Cursor{}
	if begin > 0 {
		from = run.CursorAt(begin)
	}
	for text, want := range periods {
		judge, got, wasTrue := judgeOf(t, run, text, from), "", false
		for at := begin; at <= end.T; at += ms {
			isTrue := judge.IsTrueAt(at)
			if isTrue && !wasTrue {
				got += fmt.Sprintf(" %d-", at/ms)
			} else if wasTrue && !isTrue {
				got += fmt.Sprintf("%d", at/ms)
			}
			wasTrue = isTrue
		}
		if got = strings.TrimSpace(got); got != want {
			t.Errorf("%s: true at %q, want %q", text, got, want)
		}
		if first, ok := judgeOf(t, run, text, from).FirstTrueTime(end.T); ok != (want != "") || ok && !strings.HasPrefix(want, fmt.Sprintf("%d-", first/ms)) {
			t.Errorf("%s: first true at %v (%t), want %q", text, first, ok, want)
		}
	}
}

// eventful is a run in which N1 leads from 21 ms on. Two clients are served, and then each kind of fault comes and goes.
const eventful = `nodes 3
clients 2
latency 10ms jitter 0s disk 0s
for 240ms
at 1ms timeout n1
at 50ms request c1 via n1: set x 1
at 100ms request c2 via n1: get x
at 150ms crash n3
at 160ms restart n3
at 170ms cut n1 > n2
at 175ms heal all
at 180ms partition n1 n2 | n3
at 185ms heal all
at 190ms pause n2 5ms
at 200ms off raft.vote-once
at 205ms on raft.vote-once
at 210ms pause c1 10ms
at 230ms remove n2
`

func TestFactsAboutTheStateComeAndGo(t *testing.T) {
	checkPeriods(t, eventful, 0, map[string]string{
		"n1 is candidate":                 "1-21",
		"n1 is not leader":                "0-21",
		"no node is leader":               "0-21",
		"n3 is follower":                  "0-150 160-",
		"a node is down":                  "150-160 230-",
		"all nodes are up":                "0-150 160-230",
		"2 nodes are up":                  "0-",
		"3 nodes are follower":            "0-1",
		"n1 has 1 votes":                  "1-21",
		`n1 has "set x 1"`:                "60-",
		`n1 has "set x 2"`:                "",
		`all nodes have "set x 1"`:        "70-",
		`n1 committed "set x 1"`:          "80-",
		`n1 committed "set x 2"`:          "",
		"c1 waits":                        "50-90",
		"a client waits":                  "50-90 100-140",
		"all clients waits":               "",
		"a link is cut":                   "170-175 180-185",
		"all links work":                  "0-170 175-180 185-",
		"everything works":                "0-150 160-170 175-180 185-190 195-200 205-",
		"everything works for 10ms":       "10-150 215-",
		"a client waits for 39ms":         "89-90 139-140",
		"a client waits for 40ms":         "",
		"c1 waits or n3 is down":          "50-90 150-160",
		"c1 waits or c2 waits and c1 got": "50-90 100-140",
		"c1 got and c1 waits or c2 waits": "100-140",
		"no answer was wrong":             "0-",
	})
}

func TestFactsAboutEventsStayTrue(t *testing.T) {
	checkPeriods(t, eventful, 0, map[string]string{
		"n2 voted for n1":                         "11-",
		"n2 voted for n3":                         "",
		"n2 accepted from n1":                     "11-",
		"n1 accepted from n2":                     "",
		"n2 refused":                              "",
		"n1 sent AppendEntries to n2":             "21-",
		"n2 sent AppendEntries":                   "",
		"n2 received AppendEntries from n1":       "31-",
		"n1 received AppendEntries":               "",
		`n1 received "RequestVote reply" from n3`: "21-",
		"n1 used raft.majority-wins":              "21-",
		"n2 used raft.majority-wins":              "",
		"a node crashed":                          "150-",
		"a node restarted":                        "160-",
		"n3 crashed for 5ms":                      "155-",
		`a client asked "get x"`:                  "100-",
		"all clients asked":                       "100-",
		`c1 asked "get x"`:                        "",
		"a client got":                            "90-",
		`a client got "1" from n1`:                "140-",
		"a client got from n2":                    "",
		"no client got":                           "0-90",
		"no client got for 45ms":                  "45-90 135-140 185-",
		"c1 not got for 45ms":                     "45-90 135-",
		"a client paused":                         "210-",
		"c1 woke":                                 "220-",
		"a client gave up":                        "",
		"an invariant broke":                      "",
	})
}

func TestAStepKnowsTheStateButNotTheEventsBeforeIt(t *testing.T) {
	checkPeriods(t, eventful, 90*ms, map[string]string{
		"c1 got": "", "a node voted": "", "a client got": "140-", "n1 is leader": "90-", "n1 is leader for 7ms": "97-", "33ms passed": "123-",
	})
}

func TestAClientAsksAgainAndGivesUp(t *testing.T) {
	const script = "nodes 1\npatience 10ms\nfor 400ms\nat 0s crash n1\nat 1ms request c1: set x 1\n"
	checkPeriods(t, script, 5*ms, map[string]string{
		`c1 asked "set x 1"`: "11-", "c1 gave up": fmt.Sprintf("%d-", 1+10*scenario.AttemptsMax),
	})
}

func TestAValueCountsAsCommittedWhenItIsChosen(t *testing.T) {
	checkPeriods(t, `engine multipaxos
nodes 3
clients 2
latency 10ms jitter 0s disk 0s
for 70ms
at 1ms timeout n1
at 30ms request c1 via n1: set x 1
at 35ms request c2 via n1: set y 2
at 41ms drop next accept n1 > n2
at 41ms drop next accept n1 > n3
`, 0, map[string]string{`n1 committed "set y 2"`: "65-", `n1 committed "set x 1"`: "", `n2 has "set y 2"`: "55-", `n2 has "set x 1"`: ""})
}

func TestEachBrokenInvariantHasItsOwnFact(t *testing.T) {
	facts := []string{
		"an invariant broke", "an answer was wrong", "a write was lost", "an old write was taken", "an old write was refused", "no answer was wrong",
	}
	for name, want := range map[string]string{
		"raft-double-vote":                  "an invariant broke, no answer was wrong",
		"caspaxos-without-read-writes-back": "an answer was wrong",
		"primary-backup-lost-write":         "an invariant broke, an answer was wrong, a write was lost",
		"raft-lock-paused":                  "an old write was taken, no answer was wrong",
		"raft-lock-fenced":                  "an old write was refused, no answer was wrong",
	} {
		_, script, _ := library.Find(name)
		run, end := play(t, script)
		var got []string
		for _, text := range facts {
			if judgeOf(t, run, text, view.Cursor{}).IsTrueAt(end.T) {
				got = append(got, text)
			}
			if later := judgeOf(t, run, text, end).IsTrueAt(end.T); later != (text == "no answer was wrong") {
				t.Errorf("%s: in a step that begins at the end, %q is %t", name, text, later)
			}
		}
		if strings.Join(got, ", ") != want {
			t.Errorf("%s: %q, want %s", name, got, want)
		}
	}
	checkPeriods(t, "nodes 3\nlatency 10ms jitter 0s disk 0s\noff raft.vote-once\nfor 25ms\nat 1ms timeout n1\nat 2ms timeout n3\n", 0,
		map[string]string{"raft.election-safety broke": "22-", "raft.log-matching broke": ""})
}
