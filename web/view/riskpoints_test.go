package view_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/consensus/trace"
	"parley/web/view"
)

// The steepest place of the curve decided the run, unless it is within chance.
func TestSteepestRise(t *testing.T) {
	curve := func(broken ...int) (all []view.RiskPoint) {
		for _, b := range broken {
			all = append(all, view.RiskPoint{BrokenFutures: b, TriedFutures: 100})
		}
		return all
	}
	if at := view.SteepestRise(curve(1, 0, 6, 55, 63, 97, 100)); at != 3 {
		t.Errorf("%d decided the run", at)
	}
	if chance, more, tie := view.SteepestRise(curve(0, 20)), view.SteepestRise(curve(0, 21)), view.SteepestRise(curve(0, 50, 100)); chance != 0 || more != 1 || tie != 1 {
		t.Errorf("rises of 20, of 21 and twice 50 decide at %d, %d and %d", chance, more, tie)
	}
	if at := view.SteepestRise(curve(81, 89, 95, 100)); at != 0 {
		t.Errorf("%d decided the run, but it was lost from the beginning", at)
	}
}

// doubleVote returns a run in which N2 votes twice in term 1, so that N1 and N3 both lead. It has more lines before that.
func doubleVote(t *testing.T, more string) (*view.Run, view.Breach) {
	s, _ := play(t, withDefaults("off raft.vote-once\nfor 140ms\n"+more+"at 100ms cut n1 > n3\nat 100ms timeout n1\nat 102ms timeout n3\n"))
	broken, ok := s.FirstBreach()
	if !ok {
		t.Fatal("no promise is broken")
	}
	return s, broken
}

func TestEachMomentBeforeAViolationHasItsWeightiestLine(t *testing.T) {
	s, broken := doubleVote(t, "at 50ms latency 10ms\nat 50ms cut n3 > n1\nat 50ms patience 1s\nat 60ms patience 2s\nat 60ms patience 3s\n")
	got := list(s.RiskPoints(broken), "\n", func(p view.RiskPoint) string { return fmt.Sprint(int64(p.T/ms), " ", plain(p.Text)) })
	const want = `0 3 nodes start. There is no leader yet.
50 The link from N3 to N1 is cut.
60 Client timeout is now 2 s.
100 The link from N1 to N3 is cut.
102 N3 heard from no leader during its election timeout: it starts an election in term 1 and votes for itself.
105 RequestVote from N1 to N3 is lost: the link is cut.
107 RequestVote from N3 to N1 is lost: the link is cut.
110 N2 votes for N1 in term 1.
112 N2 votes for N3 in term 1, although it has already voted for N1: the rule of one vote is off.
120 N1 becomes the leader of term 1 with 2 of 3 votes.
122 N3 becomes the leader of term 1 with 2 of 3 votes.`
	if got != want {
		t.Errorf("the moments are\n%s\nwant\n%s", got, want)
	}
}

func TestOfManyMomentsTheFirstTheLastAndTheWeightiestAreKept(t *testing.T) {
	few := len((*view.Run).RiskPoints(doubleVote(t, "")))
	for _, moments := range []int{23, 24, 25, 70} {
		var more strings.Builder
		for i := 1; i <= moments-few; i++ {
			if i == 12 {
				more.WriteString("at 12ms cut n3 > n1\n")
			} else {
				fmt.Fprintf(&more, "at %dms patience %dms\n", i, 100+i)
			}
		}
		s, broken := doubleVote(t, more.String())
		times := list(s.RiskPoints(broken), " ", func(p view.RiskPoint) string { return fmt.Sprint(int64(p.T / ms)) })
		kept := strings.Fields(times)
		if len(slices.Compact(kept)) != min(moments, 24) || !strings.HasPrefix(times, "0 1 ") || !strings.HasSuffix(times, " 122") ||
			!strings.Contains(times, " 12 ") || !strings.Contains(times, " 112 ") {
			t.Errorf("of %d moments these are kept: %s", moments, times)
		}
	}
}

func TestAWrongAnswerHasNoRiskPoints(t *testing.T) {
	r := newRun(t, lesson).until(400 * ms)
	answer := r.find(0, func(e *trace.Event) bool { return e.Kind == trace.Answer })
	if points := r.run.RiskPoints(view.Breach{Event: answer, T: r.run.Event(answer).T}); points != nil {
		t.Errorf("the moments are %v", points)
	}
}
