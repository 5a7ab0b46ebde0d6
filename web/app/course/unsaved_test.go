package course_test

import (
	"strings"
	"testing"

	"parley/consensus/lab/practice/homework"
	"parley/consensus/lab/practice/problem"
	"parley/web/app/page/pagetest"
)

func warnings(p *pagetest.Visitor) string { return strings.Join(p.Player.Unsaved.Warnings, "\n") }

func TestUnsavedProgressIsReportedOnce(t *testing.T) {
	p, _ := pagetest.Learn(t, "learn/leader-crash", pagetest.Storage{pagetest.Refuses: "yes"})
	pagetest.Contains(t, "the warning", warnings(p), "progress couldn’t be saved")

	p.Player.Unsaved.Dismiss(warnings(p))
	p.GoOn()
	pagetest.Expect(t, "at the next step", warnings(p), "")
}

// A full storage still has the older skills, which must not replace the newer ones.
func TestPracticeAdvancesWithFullStorage(t *testing.T) {
	open := problem.Election.Cases()[:2]
	kept := shownExcept(open...)
	kept[pagetest.Refuses] = "yes"
	p, _ := pagetest.Learn(t, "practice/elections", kept)

	tryCase(p, true)
	tryCase(p, true)
	for _, c := range open {
		pagetest.Expect(t, c.Name(), p.Course.Skills.IsShown(c), true)
	}
	pagetest.Contains(t, "the warning", warnings(p), "progress couldn’t be saved")
}

func TestUnsavedHomeworkCanBeHandedIn(t *testing.T) {
	election := problem.Problem{Kind: problem.Election, Rows: make([]problem.Row, 3)}
	set := homework.Link{Set: homework.Set{Problems: []problem.Problem{election, election}}}
	p, _ := pagetest.NewVisitor(t, pagetest.Storage{pagetest.Refuses: "yes"}).Connect()
	h, err := p.Course.LoadHomework(set.String())
	if err != nil {
		t.Fatal(err)
	}

	h.Record(0, 1)
	pagetest.Contains(t, "the warning", warnings(p), "answers couldn’t be saved")

	h.Record(1, 2)
	h.SetName("Ada")
	want := homework.Link{Set: set.Set, Name: "Ada", Answers: []problem.Answer{1, 2}}
	pagetest.Contains(t, "the result link", h.ResultURL(), want.String())
}
