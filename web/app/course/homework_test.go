package course_test

import (
	"maps"
	"slices"
	"testing"

	"parley/consensus/lab/practice/homework"
	"parley/consensus/lab/practice/problem"
	"parley/web/app/course"
	"parley/web/app/page/pagetest"
)

func TestHomeworkKeepsFirstAnswers(t *testing.T) {
	election := problem.Problem{Kind: problem.Election, Rows: make([]problem.Row, 3)}
	set := homework.Link{Set: homework.Set{Problems: []problem.Problem{election, election}}}
	kept := pagetest.Storage{}
	p, out := pagetest.NewVisitor(t, kept).Connect()
	load := func(l homework.Link) *course.Homework {
		h, err := p.Course.LoadHomework(l.String())
		if err != nil {
			t.Fatal(err)
		}
		return h
	}
	h, otherTab := load(set), load(set)
	h.SetName("李雷")
	h.Record(0, 0)
	h.Record(0, 7)
	otherTab.Record(0, 6)
	pagetest.Expect(t, "the link of an unfinished set", h.ResultURL(), "")

	h = load(set)
	h.Record(1, 5)
	h.CopyResult()
	want := homework.Link{Set: set.Set, Name: "李雷", Answers: []problem.Answer{0, 5}}
	pagetest.Expect(t, "the copied link", out.Copied[0], "https://parley.example/practice/set#"+want.String())
	h.SetName(" ")
	pagetest.Expect(t, "the link without a name", h.ResultURL(), "")

	before := maps.Clone(kept)
	want.Name, want.Answers = "Ada", []problem.Answer{1, 2}
	h = load(want)
	h.Record(0, 3)
	if !h.IsResult || h.Name != "Ada" || !slices.Equal(h.Answers, want.Answers) || !maps.Equal(kept, before) {
		t.Errorf("a classmate's result opens as %+v, and leaves %v stored", h, kept)
	}
	set.Title = "Another"
	pagetest.Expect(t, "answers to another set", len(load(set).Answers), 0)
}
