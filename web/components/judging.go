package components

import (
	"slices"
	"strconv"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/judge/report"
	"parley/web/page"
	"parley/web/texts"
)

// Judging offers to put the engine through the trials of the judge, and shows the report.
type Judging struct {
	*page.Page
	Shown, Running bool
	Start, Status  string // Start is the label of the button; "" hides it
	ButtonClass    string
	Done, All      int // the number of finished runs, and of all runs
	Trials         []JudgedTrial
	Faults         []JudgedFault
}

// JudgedTrial is a trial with its verdict.
type JudgedTrial struct{ Name, Description, State, Verdict, Why string }

// JudgedFault is a fault with its story.
type JudgedFault struct {
	Fault                 *frame.Fault
	Title, Output, Advice string
	At                    consensus.Time // the moment of the first important line
	Summary               []string       // the important lines
	Story                 []JudgedLine
}

// JudgedLine is a line of the story of a fault.
type JudgedLine struct {
	At         consensus.Time
	Time, Text string
	Matters    bool
}

func newJudging(p *page.Page) Judging {
	r, ok := p.Judge.Report()
	c := Judging{Page: p, Shown: ok, Start: texts.Get("judge.start"), Status: texts.Get("judge.says")}
	if p.Side().HasOwnEngine() && r == nil {
		c.ButtonClass = "main"
	}
	if r == nil {
		return c
	}
	if c.Running = p.Judge.Running; c.Running {
		c.Start = texts.Get("trials.stop")
	}
	c.Done, c.All = r.Progress()
	done, all := strconv.Itoa(c.Done), strconv.Itoa(c.All)
	switch {
	case r.Done() && len(r.Faults) == 0:
		c.Start, c.Status = "", texts.Get("judge.passed", "all", all)
	case r.Done():
		c.Start, c.Status = "", texts.Count("judge.failed", len(r.Faults))
	case !c.Running:
		c.Start, c.Status = texts.Get("judge.go-on"), texts.Get("judge.stopped")
	case c.All == 0:
		c.Status = texts.Get("judge.begins")
	case c.Done == c.All:
		c.Status = texts.Get("judge.shortens")
	default:
		c.Status = texts.Get("judge.progress", "n", done, "all", all)
	}
	for i := range r.Trials {
		t := &r.Trials[i]
		verdict, why := t.Verdict()
		row := JudgedTrial{texts.Sentence(t.Name), texts.Sentence(t.Description), string(verdict), texts.Get("judge.verdict." + string(verdict)), texts.Sentence(why)}
		switch {
		case verdict != report.Fails || !r.Done():
		case t.Fault > 0:
			row.Verdict = texts.Get("judge.fault", "n", strconv.Itoa(t.Fault))
		default:
			row.Why = texts.Get("judge.follows")
		}
		c.Trials = append(c.Trials, row)
	}
	if r.Done() {
		for i := range r.Faults {
			c.Faults = append(c.Faults, newJudgedFault(&r.Faults[i], i+1))
		}
	}
	return c
}

// Toggle starts the trials, or stops them.
func (c *Judging) Toggle() {
	if c.Running {
		c.Judge.Stop()
	} else {
		c.Judge.Start()
	}
}

func newJudgedFault(f *frame.Fault, number int) JudgedFault {
	c := JudgedFault{Fault: f, Output: texts.Sentence(f.Output), Advice: texts.Sentence(f.Advice)}
	c.Title = texts.Get("judge.fault.title", "n", strconv.Itoa(number), "title", texts.Sentence(f.Title))
	for _, line := range f.Story {
		shown := JudgedLine{line.At, strconv.Itoa(int(line.At/consensus.Millisecond)) + " ms", line.Sentence(texts.Sentence), line.Matters}
		c.Story = append(c.Story, shown)
		if line.Matters {
			c.Summary = append(c.Summary, shown.Text)
		}
	}
	c.At = c.Story[slices.IndexFunc(c.Story, func(l JudgedLine) bool { return l.Matters })].At // the last line is always important
	return c
}
