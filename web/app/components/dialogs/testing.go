package dialogs

import (
	"slices"
	"strconv"

	"parley/consensus"
	"parley/consensus/lab/judge/report"
	"parley/consensus/lab/judge/suite"
	"parley/live/frame"
	"parley/web/app/components/widget"
	"parley/web/app/course"
	"parley/web/app/jobs"
	"parley/web/app/page"
	"parley/web/app/tools"
	"parley/web/app/workspace"
	"parley/web/render/model/view"
	"parley/web/render/text/narrate"
	"parley/web/render/text/wording"
	"parley/web/texts"
)

// Testing offers the tests of an algorithm, and shows their progress and results.
type Testing struct {
	*workspace.Workspace
	Tests  *tools.Tests
	course *course.Course // plays the bugs that were found

	Subject string          // what is tested, or why nothing can be
	Choices []widget.Button // SecondaryText names a test; Description explains it, or why it does not apply

	RunningName  string // of the test that is running; "" for none
	Fraction     string // its progress, from 0 to 1; "" if it has no known end
	Results      []TestResult
	SeedsAddress string // of the figure of the sweep; "" until it is started
}

// TestResult is an item of the list of results.
type TestResult struct {
	Verdict     report.Verdict
	Title, Text string
	Open        func()     // opens its run; nil if it has none
	Cases       []TestCase // for the summary of the test suite

	// For a bug that the test suite has found:
	Output, Advice string
	Summary        []widget.Button // each opens the run at its moment; the important ones are Pressed
}

// TestCase is a test of the test suite, with its verdict.
type TestCase struct{ Name, Description, State, Verdict, Reason string }

// jobNames has the name of each frame.JobKind in the keys of texts, and in the IDs of buttons.
var jobNames = [...]string{frame.RandomFaults: "faults", frame.TestSuite: "suite", frame.ModelChecking: "model"}

// NewTesting returns the dialog that tests an algorithm.
func NewTesting(p *page.Page) Testing {
	c := Testing{Workspace: p.Workspace, Tests: p.Tests, course: p.Course}
	t := p.Tests
	if !t.Open {
		return c
	}
	if c.Subject = t.WhyNotTestable(); c.Subject != "" {
		return c
	}

	c.fillSubject()
	for i, name := range jobNames {
		kind := frame.JobKind(i)
		j := t.Job(kind)
		choice := testChoice(name, t.WhyNot(kind), t.Jobs.CanContinue(j), func() { t.Start(kind) })
		if j != nil {
			if j == t.Jobs.Running() {
				c.showRunning(&choice, j.Count, j.Total)
			}
			c.addResults(j, choice.SecondaryText)
		}
		c.Choices = append(c.Choices, choice)
	}

	code := t.SeedsCode()
	seeds := testChoice("seeds", t.WhyNotSeeds(), code != "" && !t.Seeds.IsDone(), t.StartSeeds)
	if code != "" {
		if t.Seeds.IsDone() {
			seeds.Disabled = true
			seeds.Description = texts.Get("test.not.again")
		}
		c.SeedsAddress = SweepAddress("figure") + "#" + code
		if t.Seeds.IsRunning {
			c.showRunning(&seeds, t.Seeds.Count, t.Seeds.Total)
		}
	}
	c.Choices = append(c.Choices, seeds)

	if name := t.KnownScenario(); name != "" {
		c.Results = append(c.Results, TestResult{
			Verdict: report.Fails, Title: texts.Get("test.known"), Text: texts.Get("test.known.says"), Open: func() { p.PlayScenario(name) },
		})
	}
	return c
}

// fillSubject names the algorithm, and the assumptions of it that the tests violate.
func (c *Testing) fillSubject() {
	s := c.Side()
	name := s.Run.Protocol.Title
	switch off := c.Tests.RulesOff(); {
	case s.HasPlugin():
		c.Subject = texts.Get("test.subject.own", "name", s.Title())
	case len(off) == 0:
		c.Subject = texts.Get("test.subject", "name", texts.Say(name))
	case len(off) == 1:
		c.Subject = texts.Get("test.subject.without", "name", texts.Say(name), "rule", texts.Say(off[0].Title))
	default:
		c.Subject = texts.Get("test.subject.several", "name", texts.Say(name), "count", strconv.Itoa(len(off)))
	}
	if n := view.ByzantineNodes(s.State()).Len(); n > 0 {
		c.Subject = texts.Join(c.Subject, texts.Count("test.subject.byzantine", n))
	} else if c.Tests.WipesDisks() {
		c.Subject = texts.Join(c.Subject, texts.Get("test.subject.wipes"))
	}
}

func testChoice(name, whyNot string, canContinue bool, start func()) widget.Button {
	b := widget.Button{
		Name: name, Label: texts.Get("test.run"), Do: start,
		SecondaryText: texts.Get("test.kind." + name), Description: texts.Get("test.kind." + name + ".says"),
	}
	if whyNot != "" {
		b.Disabled, b.Description = true, whyNot
	} else if canContinue {
		b.Label = texts.Get("test.continue")
	}
	return b
}

// showRunning turns the button of a test into Stop, so that it keeps the keyboard's focus.
func (c *Testing) showRunning(choice *widget.Button, count, total uint64) {
	choice.Label = texts.Get("test.stop")
	choice.Do = c.Tests.Stop
	choice.Class = "main"
	c.RunningName = choice.SecondaryText
	if total > 0 {
		c.Fraction = strconv.FormatFloat(float64(count)/float64(total), 'f', 3, 64)
	}
}

// addResults adds what a job has found so far. Only a job that has reached its end can pass.
func (c *Testing) addResults(j *jobs.Job, title string) {
	r := TestResult{Verdict: report.Open, Title: title}
	count := wording.FormatInt(int64(j.Count))
	length := strconv.Itoa(int(j.Found.Length))
	switch {
	case j.Problem != "":
		r.Verdict, r.Text = report.Unknown, j.Problem
	case j.Report != nil:
		c.addReport(j, r)
		return
	case j.Found.StallReason != "":
		r.Text = texts.Join(texts.Get("test.faults.stalled", "runs", count), texts.Get("stall."+j.Found.StallReason))
	case j.Found.InvariantNumber > 0:
		name := narrate.InvariantName(&c.Side().Run, j.Found.InvariantNumber-1)
		r.Text = texts.Get("test.faults.violated", "name", name, "runs", count, "actions", length)
	case j.Found.Script != "" && j.Kind == frame.RandomFaults:
		r.Text = texts.Get("test.faults.failed", "runs", count)
	case j.Found.Script != "":
		r.Text = texts.Get("test.model.violated", "events", length)
	case j.Count == 0:
		r.Text = texts.Get("test.starting")
	case j.UnknownReason != "" && j.Kind == frame.ModelChecking:
		r.Verdict = report.Unknown
		r.Text = texts.Get("test.model.unknown", "states", count, "why", texts.Sentence(j.UnknownReason))
	case j.UnknownReason != "":
		r.Verdict = report.Unknown
		r.Text = texts.Get("test.faults.unknown", "runs", count, "why", texts.Sentence(j.UnknownReason))
		r.Open = func() { c.Tests.OpenUnknownRun(j.UnknownRun) }
	case j.Kind == frame.RandomFaults:
		r.Text = texts.Get("test.faults.none", "runs", count)
	case j.Exhausted:
		r.Verdict = report.Holds
		r.Text = texts.Get("test.model.all", "states", count)
	default:
		r.Text = texts.Get("test.model.none", "states", count, "events", strconv.Itoa(int(j.Depth)))
		if j.Done {
			r.Verdict = report.Unknown
		}
	}

	if j.Bounds != "" {
		r.Text = texts.Join(r.Text, texts.Sentence(j.Bounds))
	}
	if j.Found.Script == "" && j.WorkingRuns > 0 {
		r.Text = texts.Join(r.Text, texts.Get("test.faults.works", "runs", wording.FormatInt(int64(j.WorkingRuns))))
	}
	if j.Found.Script == "" && j.AllowedStalls > 0 {
		r.Text = texts.Join(r.Text, texts.Get("test.faults.allowed", "runs", wording.FormatInt(int64(j.AllowedStalls)), "why", texts.Sentence(j.AllowedReason)))
	}

	if j.Found.Script != "" {
		r.Verdict = report.Fails
		r.Open = func() { c.Tests.OpenRun(j.Found) }
	}
	c.Results = append(c.Results, r)
}

// addReport adds the summary of the test suite and, once they are shortened, its bugs.
func (c *Testing) addReport(j *jobs.Job, r TestResult) {
	bugs := j.Report.Bugs
	total := strconv.FormatUint(j.Total, 10)
	switch {
	case j.Done && len(bugs) > 0:
		r.Verdict = report.Fails
		r.Text = texts.Count("test.suite.failed", len(bugs))
	case j.Done && j.Report.HasUnknown():
		r.Verdict = report.Unknown
		r.Text = texts.Get("test.suite.unknown")
	case j.Done:
		r.Verdict = report.Holds
		r.Text = texts.Get("test.suite.passed", "all", total)
	case j.Total == 0:
		r.Text = texts.Get("test.starting")
	case j.Count == j.Total:
		r.Text = texts.Get("test.suite.shrinking")
	default:
		r.Text = texts.Get("test.suite.progress", "n", strconv.FormatUint(j.Count, 10), "all", total)
	}

	for _, t := range j.Report.Tests {
		verdict, why := t.Verdict()
		row := TestCase{
			Name: texts.Sentence(t.Name), Description: texts.Sentence(t.Description), State: string(verdict),
			Verdict: texts.Get("test.verdict." + string(verdict)), Reason: texts.Sentence(why),
		}
		if j.Done && t.BugNumber > 0 {
			row.Verdict = texts.Get("test.bug", "n", strconv.Itoa(t.BugNumber))
		}
		r.Cases = append(r.Cases, row)
	}
	c.Results = append(c.Results, r)

	for i := 0; j.Done && i < len(bugs); i++ {
		c.Results = append(c.Results, bugResult(c.course, &bugs[i], i+1))
	}
}

func bugResult(lessons *course.Course, bug *suite.Bug, number int) TestResult {
	r := TestResult{
		Verdict: report.Fails, Title: texts.Get("test.bug.title", "n", strconv.Itoa(number), "title", texts.Sentence(bug.Title)),
		Output: texts.Sentence(bug.Output), Advice: texts.Sentence(bug.Advice),
	}
	for _, line := range bug.Summary {
		b := widget.Button{
			Label: line.Sentence(texts.Sentence), SecondaryText: strconv.Itoa(int(line.At/consensus.Millisecond)) + " ms",
			Pressed: line.Important, Do: func() { lessons.OpenBug(bug, line.At) },
		}
		r.Summary = append(r.Summary, b)
		if line.Important {
			r.Text = texts.Join(r.Text, b.Label)
		}
	}
	r.Open = r.Summary[slices.IndexFunc(r.Summary, func(b widget.Button) bool { return b.Pressed })].Do // the last line is always important
	return r
}

// SweepAddress returns the address of a page that shows only the figure of a sweep, in the visitor's language.
func SweepAddress(name string) string {
	if code := texts.Page().Code(); code != "en" {
		name = code + "/" + name
	}
	return "experiments/" + name
}
