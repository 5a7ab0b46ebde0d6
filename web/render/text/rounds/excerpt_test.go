package rounds_test

import (
	"slices"
	"testing"

	"parley/consensus"
	"parley/web/render/model/view/viewtest"
	"parley/web/render/text/rounds"
)

func linesOf(e rounds.Excerpt) (lines []rounds.Line) {
	for i := range e.Len() {
		lines = append(lines, e.Line(i))
	}
	return lines
}

func TestAnExcerptShortensALineWithoutChangingTheStory(t *testing.T) {
	run := viewtest.Open(t, "nodes 3\npace 10/s").Until(2 * consensus.Second).Run
	var s rounds.Story
	all := linesAt(&s, run, run.Len())
	i := slices.IndexFunc(all, func(l rounds.Line) bool { return l.Rounds > 2 })
	if i < 0 {
		t.Fatal("no line stands for several rounds")
	}

	got := linesOf(s.Before(all[i].First+1, false))
	if len(got) != i+1 || got[i].Rounds != 1 || !got[i].IsUnfinished {
		t.Errorf("got %+v, want it to end with the first round of line %d, unfinished", got, i)
	}
	if got := linesOf(s.All()); !slices.Equal(got, all) {
		t.Errorf("after an excerpt, the story is %+v, want %+v", got, all)
	}
}
