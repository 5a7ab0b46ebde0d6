package rounds_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/web/render/model/view/viewtest"
	"parley/web/render/text/narrate"
	"parley/web/render/text/rounds"
	"parley/web/texts"
)

// N2 and N3 accept blue in ballot 2.N2. Before Bob gets N2's response, N1 and N3 accept it again in 3.N1.
func TestHeadlineAndStoryMeanTheFirstBallotWithAQuorum(t *testing.T) {
	run, _ := viewtest.Play(t, "engine synod\nnodes 3\nclients 3\nseed 11\nfor 200ms\n"+
		"option back-off-min 100ms\noption learn-interval 60s\n"+
		"at 0s request c1 via n1: propose 1 red\nat 15ms request c2 via n2: propose 1 blue\n")

	var story []string
	for _, line := range linesAt(new(rounds.Story), run, run.Len()) {
		story = append(story, viewtest.Plain(fmt.Sprint(line.Sentence, " ", line.Nodes.Members())))
	}
	for _, want := range []string{
		"accept 2.N2 · blue: 2 of 3, chosen. C2 gets “chosen: blue” [N2 N3]",
		"accept 3.N1 · blue: 2 of 3, already chosen [N1 N3]",
	} {
		if !slices.Contains(story, want) {
			t.Errorf("the story lacks %q: %q", want, story)
		}
	}

	for code, want := range map[string]string{
		"en": "“blue” is chosen: 2 of 3 nodes accepted it in ballot 2.N2.",
		"zh": "“blue”已选定：3 个节点中有 2 个以编号 2.N2 接受了它。",
	} {
		run.SetLanguage(texts.For(code))
		if got := narrate.DescribeDecision(run, run.CursorAfter(run.Len()), run.State(run.Len())); viewtest.Plain(got) != want {
			t.Errorf("the headline is %q, want %q", got, want)
		}
	}
}

func TestAQuorumInTheInitialLogsIsTheFirst(t *testing.T) {
	run, _ := viewtest.Play(t, "engine synod\nnodes 3\nclients 1\nlatency 10ms jitter 0s patience 10s\n"+
		"log n1 ballot 3.n1: 1.n1 propose 1 red\nlog n2 ballot 2.n2: 2.n2 propose 1 blue\nlog n3 ballot 2.n2: 2.n2 propose 1 blue\n"+
		"for 200ms\nat 0s crash n3\nat 5ms request c1 via n1: propose 1 green\n")

	got := viewtest.Plain(narrate.DescribeDecision(run, run.CursorAfter(run.Len()), run.State(run.Len())))
	if want := "“blue” is chosen: 2 of 3 nodes accepted it in ballot 2.N2."; got != want {
		t.Errorf("the headline is %q, want %q", got, want)
	}
	story := viewtest.Plain(fmt.Sprint(linesAt(new(rounds.Story), run, run.Len())))
	if want := "accept 4.N1 · blue: 2 of 3, already chosen"; !strings.Contains(story, want) {
		t.Errorf("the story lacks %q: %s", want, story)
	}
}

func TestTheBriefLineOfAWinnerNamesItsBallot(t *testing.T) {
	run, _ := viewtest.Play(t, "engine synod\nnodes 3\nclients 2\nseed 11\nfor 1s\nnames Alice Bob\n"+
		"at 0s request c1 via n1: propose 1 red\nat 15ms request c2 via n2: propose 1 blue\n")

	var story []string
	for _, line := range linesAt(new(rounds.Story), run, run.Len()) {
		story = append(story, viewtest.Plain(line.Brief.String()))
	}
	if want := "2.N2 · blue: chosen. Bob gets “chosen: blue”"; !slices.Contains(story, want) {
		t.Errorf("the story lacks %q: %q", want, story)
	}
}
