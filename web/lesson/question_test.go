package lesson

import (
	"fmt"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
)

const ms = consensus.Millisecond

// election is a run in which N1 leads term 1 from 21 ms on. N3 misses its entry, so N2 refuses N3 at 70 ms.
const election = `nodes 3
latency 10ms jitter 0s disk 0s
for 140ms
at 1ms timeout n1
at 15ms cut n1 > n3
at 50ms crash n1
at 60ms timeout n3
`

// describe writes a question with its table and its right answer.
func describe(q Question) string { return fmt.Sprint(q.Text, " ", q.Table[1:], " ", q.RightKey) }

func TestADecideStepAsksAboutTheNextRequest(t *testing.T) {
	run, end := play(t, election)
	l, _ := Parse("", Files{
		StepsFile: "lesson 1 raft\ndecide first\n# a comment\ndecide second\nwhen n1 crashed\n",
		"en.txt":  "== first\n> {node} is free.\n== second\n",
	}, "zh")
	places, unreached := Locate(l.Steps, run, end.T)
	if unreached != "" || places[0].Start != 11*ms-1 || places[1].Start != 70*ms-1 || places[1].End != 70*ms {
		t.Fatalf("the steps are at %+v; %q is not reached", places, unreached)
	}
	for step, want := range [][2]string{
		{"[[Term 0 1] [Vote in term 1 nobody N1] [Last entry empty empty]] yes", "N2 is free."},
		{"[[Term 1 2] [Vote in term 2 nobody N3] [Last entry 1, term 1 empty]] no", "N2 does not vote for N3 in term 2"},
	} {
		open, revealed := StepQuestion(run, l.Steps, places, step, false), StepQuestion(run, l.Steps, places, step, true)
		if open.RightKey+open.Options[0].Why != "" || !strings.HasSuffix(describe(revealed), want[0]) || !strings.HasPrefix(revealed.Options[0].Why, want[1]) {
			t.Errorf("step %d asks %+v, and then %s: %s", step, open, describe(revealed), revealed.Options[0].Why)
		}
	}
	for known, want := range map[consensus.Time]string{70*ms - 1: "decide", 70 * ms: ""} {
		if _, unreached := Locate(l.Steps, run, known); unreached != want {
			t.Errorf("up to %d, %q is not reached", known, unreached)
		}
	}
}

func TestALostRequestHasNoAnswer(t *testing.T) {
	run, _ := play(t, "nodes 3\nfor 400ms\nat 1ms timeout n1\nat 2ms crash n2\nat 50ms restart n2\n")
	for i := range run.Len() {
		if e := run.Event(i); e.Kind == trace.Send && e.Peer == 2 {
			if request, answered := RequestOf(run, e.ID); answered {
				t.Errorf("the request to a crashed node is %+v", request)
			}
			return
		}
	}
}

// Candidates compete, and several requests reach a node at once.
func TestEachRequestIsFoundWithItsOwnAnswer(t *testing.T) {
	run, _ := play(t, "nodes 5\ndisk 1ms\nfor 400ms\nat 1ms timeout n1\nat 1ms timeout n2\nat 2ms timeout n3\nat 250ms request c1: set x 1\n")
	found := 0
	for i := range run.Len() {
		next, ok := NextRequest(run, i)
		if !ok {
			continue
		}
		found++
		sent, _ := run.MessageEvents(next.MessageID)
		asked, reply := run.Event(sent), run.Event(next.replyEvent)
		same, answered := RequestOf(run, next.MessageID)
		if !answered || same.replyEvent != next.replyEvent || same.Accepted != next.Accepted || reply.Kind != trace.Send || run.IsRoutine(reply.ID) ||
			asked.Node != reply.Peer || asked.Peer != reply.Node || asked.Flags&consensus.FlagReply != 0 {
			t.Fatalf("after %d events the request is %+v, and by its number %+v", i, next, same)
		}
	}
	if _, answered := RequestOf(run, 9999); found == 0 || answered {
		t.Errorf("%d requests were found; one that was never sent is answered: %t", found, answered)
	}
}

func TestWhoMakesAFactTrueAndWhen(t *testing.T) {
	run, end := play(t, election)
	for text, want := range map[string]string{
		"N2 voted": "11 N2", "n3 is candidate and n2 is not leader": "60 N3", "n1 crashed and no node is leader": "50 N1",
		"n1 crashed and 3 nodes are not candidate": "50 N1", "n2 refused from n3": "70 N2", "n2 accepted from n3": "never",
		"n1 crashed or n2 crashed or n3 crashed": "50 N1", "n1 is down and n1 is follower": "never", "n3 used": "0 N3",
		"15ms passed and everything works": "never", "n1 not sent for 20ms": "41 nobody", "C1 sent": "malformed", "c1 gave in": "malformed",
		"n1 is 2 votes": "malformed", "n1 is up in 5ms": "malformed", "n101 is up": "malformed", "c33 waits": "malformed", "3": "malformed",
	} {
		got := "malformed"
		if fact, err := ParseFact(text); err == nil {
			j := NewEvaluator(run, fact, view.Cursor{})
			got = "never"
			if at, ok := j.FirstTrueTime(end.T); ok {
				got = fmt.Sprintf("%d %v", at/ms, j.LastActor)
			}
		}
		if got != want {
			t.Errorf("%s: %s, want %s", text, got, want)
		}
	}
}
