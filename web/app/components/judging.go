package components

import (
	"slices"
	"strconv"

	"parley/consensus"
	"parley/consensus/lab/judge/report"
	"parley/internal/frame"
	"parley/web/app/page"
	"parley/web/texts"
)

// Judging offers to put the engine through the tests of the judge, and shows the report.
type Judging struct {
	*page.Page
	Shown, Running          bool
	ButtonLabel, Status     string // an empty ButtonLabel hides the button
	ButtonClass             string
	FinishedRuns, TotalRuns int
	Tests                   []JudgedTest
	Bugs                    []JudgedBug
}

// JudgedTest is a test with its verdict.
type JudgedTest struct{ Name, Description, State, Verdict, Reason string }

// JudgedBug is a mistake of the engine, with the events that show it (its story).
type JudgedBug struct {
	Bug                   *frame.Bug
	Title, Output, Advice string
	At                    consensus.Time // the moment of the first important line
	Summary               []string       // the important lines
	Story                 []JudgedLine
}

// JudgedLine is a line of the story of a bug.
type JudgedLine struct {
	At             consensus.Time
	TimeText, Text string
	IsImportant    bool
}

func newJudging(p *page.Page) Judging {
	result, isOffered := p.Judge.Report()
	c := Judging{Page: p, Shown: isOffered, ButtonLabel: texts.Get("judge.start"), Status: texts.Get("judge.says")}
	if p.Side().HasPlugin() && result == nil {
		c.ButtonClass = "main"
	}
	if result == nil {
		return c
	}
	c.Running = p.Judge.Running
	if c.Running {
		c.ButtonLabel = texts.Get("search.stop")
	}
	c.FinishedRuns, c.TotalRuns = result.Progress()
	c.fillStatus(result)
	for i := range result.Tests {
		c.Tests = append(c.Tests, newJudgedTest(&result.Tests[i], result.Done()))
	}
	if result.Done() {
		for i := range result.Bugs {
			c.Bugs = append(c.Bugs, newJudgedBug(&result.Bugs[i], i+1))
		}
	}
	return c
}

// fillStatus describes the progress or the result of the tests, and adapts the button to it.
func (c *Judging) fillStatus(result *report.Report) {
	done, all := strconv.Itoa(c.FinishedRuns), strconv.Itoa(c.TotalRuns)
	switch {
	case result.Done() && len(result.Bugs) == 0 && result.HasUnknown():
		c.ButtonLabel, c.Status = "", texts.Get("judge.unknown")
	case result.Done() && len(result.Bugs) == 0:
		c.ButtonLabel, c.Status = "", texts.Get("judge.passed", "all", all)
	case result.Done():
		c.ButtonLabel, c.Status = "", texts.Count("judge.failed", len(result.Bugs))
	case !c.Running:
		c.ButtonLabel, c.Status = texts.Get("judge.go-on"), texts.Get("judge.stopped")
	case c.TotalRuns == 0:
		c.Status = texts.Get("judge.begins")
	case c.FinishedRuns == c.TotalRuns:
		c.Status = texts.Get("judge.shortens")
	default:
		c.Status = texts.Get("judge.progress", "n", done, "all", all)
	}
}

// Toggle starts the tests, or stops them.
func (c *Judging) Toggle() {
	if c.Running {
		c.Judge.Stop()
	} else {
		c.Judge.Start()
	}
}

func newJudgedTest(t *report.Test, isReportDone bool) JudgedTest {
	verdict, why := t.Verdict()
	row := JudgedTest{
		Name: texts.Sentence(t.Name), Description: texts.Sentence(t.Description), State: string(verdict),
		Verdict: texts.Get("judge.verdict." + string(verdict)), Reason: texts.Sentence(why),
	}
	switch {
	case verdict != report.Fails || !isReportDone: // there is no bug to refer to
	case t.BugNumber > 0:
		row.Verdict = texts.Get("judge.fault", "n", strconv.Itoa(t.BugNumber))
	default:
		row.Reason = texts.Get("judge.follows")
	}
	return row
}

func newJudgedBug(f *frame.Bug, number int) JudgedBug {
	c := JudgedBug{Bug: f, Output: texts.Sentence(f.Output), Advice: texts.Sentence(f.Advice)}
	c.Title = texts.Get("judge.fault.title", "n", strconv.Itoa(number), "title", texts.Sentence(f.Title))
	for _, line := range f.Story {
		judged := JudgedLine{
			At: line.At, TimeText: strconv.Itoa(int(line.At/consensus.Millisecond)) + " ms",
			Text: line.Sentence(texts.Sentence), IsImportant: line.Important,
		}
		c.Story = append(c.Story, judged)
		if line.Important {
			c.Summary = append(c.Summary, judged.Text)
		}
	}
	// The search cannot fail, because the last line is always important.
	c.At = c.Story[slices.IndexFunc(c.Story, func(l JudgedLine) bool { return l.IsImportant })].At
	return c
}
