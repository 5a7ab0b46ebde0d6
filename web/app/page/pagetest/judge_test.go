package pagetest

import (
	"testing"

	"parley/web/app/page"
)

func TestJudgeTellsABugAndOpensItsRun(t *testing.T) {
	p, _ := firstVisit(t)
	p.acted(func() { p.OpenText("off raft.vote-up-to-date") })
	p.ShowTab(page.TabRules)
	toggle := func() { c := p.Screen().Judging; c.Toggle() }
	toggle()
	toggle()
	p.acted(func() {})
	expect(t, "the button after a stop", p.Screen().Judging.ButtonLabel, "Go on")
	toggle()
	p.until("the report", func() bool { return !p.Judge.Running })
	c := p.Screen().Judging
	expect(t, "the status", c.Status, "The judge has found 1 fault.")
	expect(t, "the first trial", c.Tests[0].Name+": "+c.Tests[0].Verdict, "Elections: fault 1")
	bug := c.Bugs[0]
	contains(t, "the mistake", bug.Summary[0], "less up to date")

	p.acted(func() { p.OpenBug(bug.Bug, bug.At) })
	if broken, ok := p.Side().Run.FirstViolation(); !ok || broken.T < bug.At || p.Player.T() != bug.At || p.Player.Playing {
		t.Errorf("the page shows %s instead of %s, and the promise breaks at %+v", p.Player.T(), bug.At, broken)
	}
	p.acted(p.Lesson().OpenPlayground)
	expect(t, "the faults beside the run", len(p.Screen().Judging.Bugs), 1)
	p.acted(func() { p.OpenText("nodes 3") })
	expect(t, "the trials of another engine", len(p.Screen().Judging.Tests), 0)
}

func TestJudgePassesTheExampleEngine(t *testing.T) {
	if testing.Short() {
		t.Skip("TestJudgePasses in cmd/parley judges the same engine")
	}
	p, _ := firstVisit(t)
	p.acted(p.EngineDialog.OpenExample)
	judging := p.Screen().Engine.Judging
	p.acted(judging.Toggle)
	p.until("the report", func() bool { return !p.Judge.Running })
	contains(t, "the status", p.Screen().Engine.Judging.Status, "found no fault")
}
