package rounds_test

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/model/view/viewtest"
	"parley/web/render/text/rounds"
)

const separateAcceptors = "option acceptors 14\n"

// duel has N1 and N5 take turns. Their accepts to some nodes are held, so that the rival's prepare overtakes them.
func duel(t *testing.T, setup string, heldAt ...int) *view.Run {
	t.Helper()
	lines := []string{
		"engine synod\nnodes 5\nclients 2\nfor 300ms\nlatency 10ms jitter 0ms",
		"option proposers 17\noption back-off-min 1ms\noption back-off-max 1ms", setup,
		"at 10ms request c1 via n1: propose 1 tea\nat 35ms request c2 via n5: propose 1 milk",
	}
	for turn := range 10 {
		for _, node := range heldAt {
			lines = append(lines, fmt.Sprintf("at %dms hold next accept n%d > n%d 10ms", 35+25*turn, 1+turn%2*4, node))
		}
	}
	run, _ := viewtest.Play(t, strings.Join(lines, "\n"))
	return run
}

func TestADuelReadsAsInATextbook(t *testing.T) {
	run := duel(t, separateAcceptors, 2, 3, 4)
	var got []string
	for _, l := range linesAt(new(rounds.Story), run, run.CursorAt(123*consensus.Millisecond).Events) {
		got = append(got, l.Brief.String())
	}
	want := []string{
		"prepare 1.N1: 2 of 3 promise",
		"prepare 1.N5: 2 of 3 promise",
		"accept 1.N1 · tea: rejected. N2 has promised 1.N5",
		"prepare 2.N1: 2 of 3 promise",
		"accept 1.N5 · milk: rejected. N2 has promised 2.N1",
		"prepare 3.N5: 2 of 3 promise",
		"accept 2.N1 · tea: rejected. N2 has promised 3.N5",
		"accept 3.N5 · milk: not chosen. C2 waits",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got\n%s", strings.Join(got, "\n"))
	}
}

func TestAnOvertakenAcceptIsNamedWhereverTheStoryFolds(t *testing.T) {
	run := duel(t, separateAcceptors, 2, 3, 4)
	var s rounds.Story
	end := run.CursorAt(80 * consensus.Millisecond).Events
	s.Update(run, end)
	for fold := run.CursorAt(45 * consensus.Millisecond).Events; fold <= end; fold++ {
		lines := slices.DeleteFunc(linesOf(s.Before(fold, true)), func(l rounds.Line) bool {
			return l.Sentence.Head != "accept 1.N1 · tea"
		})
		if len(lines) != 1 {
			t.Fatalf("fold %d: got %+v, want one line", fold, lines)
		}
	}
}

func TestDuelsKeepCausesAboveEffects(t *testing.T) {
	const latePrepare = `at 1ms hold next prepare n1 > n2 30ms
at 1ms hold next prepare n1 > n3 30ms
at 1ms hold next prepare n1 > n4 30ms`
	for name, c := range map[string]struct {
		run        *view.Run
		ballotsMin int
	}{
		"separate acceptors": {duel(t, separateAcceptors, 2, 3, 4), 10},
		"one accepts":        {duel(t, separateAcceptors, 3, 4), 10},
		"proposers accept":   {duel(t, "", 2, 3, 4), 10},
		"late prepare":       {duel(t, separateAcceptors+latePrepare), 2},
	} {
		t.Run(name, func(t *testing.T) {
			var s rounds.Story
			var ballots []string
			causes := map[refusal]string{}
			for i := range c.run.Len() {
				if e := c.run.Event(i); e.Kind == trace.Send && !e.IsClientMessage() {
					if name := nameOf(c.run, e); strings.HasPrefix(name, "prepare ") && !slices.Contains(ballots, name) {
						ballots = append(ballots, name)
					}
					if e.Flags&consensus.FlagNo != 0 {
						request, _ := c.run.MessageEvents(c.run.Index.CauseOf(e.ID))
						causes[refusal{nameOf(c.run, c.run.Event(request)), e.Node}] = "prepare " + c.run.TermText(e.Term)
					}
				}
				if _, end := c.run.StepEvents(i); end == i+1 {
					lines := linesAt(&s, c.run, end)
					if end%5 == 0 && !slices.Equal(lines, linesAt(new(rounds.Story), c.run, end)) {
						t.Fatalf("the lines at %d depend on earlier folds", end)
					}
					checkDuel(t, lines, ballots, causes)
				}
			}
			if n := s.All().Len(); n > 14 {
				t.Errorf("the duel takes %d lines", n)
			}
			if len(ballots) < c.ballotsMin {
				t.Errorf("the duel has only %d ballots", len(ballots))
			}
		})
	}
}

type refusal struct {
	request string // such as "accept 1.N1"
	node    consensus.NodeID
}

func nameOf(run *view.Run, send *trace.Event) string {
	verb, _, _ := strings.Cut(run.MessageInfo(send.MessageKind()).Name, " ")
	return verb + " " + run.TermText(send.Term)
}

var requestName = regexp.MustCompile(`^(prepare|accept) \d+\.N\d`)

// checkDuel compares a story with the prepares that were sent, and with the prepare that has caused each refusal.
func checkDuel(t *testing.T, lines []rounds.Line, ballots []string, causes map[refusal]string) {
	t.Helper()
	var names, story []string
	omitted := 0
	for _, l := range lines {
		names = append(names, requestName.FindString(l.Sentence.Head))
		story = append(story, l.Sentence.String())
		if count, _, ok := strings.Cut(l.Sentence.Head, " more ballot"); ok {
			n, _ := strconv.Atoi(count)
			omitted += n
		}
	}
	text := strings.Join(story, "\n")

	// A summary counts ballots where they fail, so it may also stand for the prepare of the one that fails next.
	missing := slices.DeleteFunc(slices.Clone(ballots), func(b string) bool { return slices.Contains(names, b) })
	if len(missing) > min(2*omitted, omitted+1) || len(missing) < omitted-1 {
		t.Fatalf("%v are missing from\n%s", missing, text)
	}

	for r, cause := range causes {
		isMarked := false
		for i, l := range lines {
			if names[i] != r.request {
				continue
			}
			if l.Refusers.Has(r.node) && slices.Index(names, cause) > i {
				t.Fatalf("%v stands above %s in\n%s", r, cause, text)
			}
			isMarked = isMarked || l.Refusers.Has(r.node) || l.IsSolid
		}
		if !isMarked && omitted == 0 {
			t.Fatalf("%v is missing from\n%s", r, text)
		}
	}

	for i, l := range lines {
		isAccepted := slices.ContainsFunc(lines[:i], func(above rounds.Line) bool {
			return above.Kind == rounds.Replication && above.Nodes.Intersect(l.Reporters).Len() > 0
		})
		if l.Reporters.Len() > 0 && !isAccepted && omitted == 0 {
			t.Fatalf("%s reports a value before it is accepted in\n%s", names[i], text)
		}
	}
}

func TestASummaryOfRequestsKeepsThePreparesOfADuel(t *testing.T) {
	script := "engine synod\nnodes 3\nclients 2\nfor 1s\nlatency 10ms jitter 0s\n"
	for slot := 1; slot <= 6; slot++ {
		script += fmt.Sprintf("at %dms request c1 via n3: propose %d tea\n", 100*slot, slot)
	}
	run, _ := viewtest.Play(t, script+"at 602ms request c2 via n1: propose 6 milk\n")

	var heads []string
	for _, l := range linesAt(new(rounds.Story), run, run.Len()) {
		heads = append(heads, l.Sentence.Head)
	}
	story := strings.Join(heads, "\n")
	if !regexp.MustCompile(`more requests\n.*prepare \d+\.N3.*\n.*prepare \d+\.N1`).MatchString(story) {
		t.Errorf("want both prepares after the summary in\n%s", story)
	}
}
