package lessons

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/check/jury"
	"parley/consensus/registry"
	"parley/consensus/scenario"
	"parley/server/poster"
	"parley/web/lesson"
	"parley/web/texts"
	"parley/web/view"
)

// solveWithin is how long after the last line of a solution its goal must be reached.
const solveWithin = 5 * consensus.Second

// Check plays all lessons in all languages and returns their mistakes, in the order of files and lines.
// It writes what a reader sees to transcript, if that is not nil.
func Check(ctx context.Context, all map[string]lesson.Files, transcript io.Writer) (mistakes []lesson.Mistake) {
	languages := Languages(all)
	for _, name := range Names(all) {
		c := checker{ctx: ctx, files: all[name], transcript: transcript}
		for _, lang := range languages {
			if all[name][lang+".txt"] == "" && lang != texts.English {
				c.addMistake(lang+".txt", 0, "the file is missing; other lessons have it")
				continue
			}
			c.check(name, lang)
		}
		slices.SortStableFunc(c.mistakes, func(a, b lesson.Mistake) int { return cmp.Or(cmp.Compare(a.File, b.File), a.Line-b.Line) })
		for _, m := range slices.Compact(c.mistakes) {
			m.File = name + "/" + m.File
			mistakes = append(mistakes, m)
		}
	}
	return mistakes
}

// checker finds the mistakes of one lesson.
type checker struct {
	ctx        context.Context
	files      lesson.Files
	mistakes   []lesson.Mistake
	transcript io.Writer
}

// print writes a line that a reader sees.
func (c *checker) print(format string, args ...any) {
	if c.transcript != nil {
		fmt.Fprintf(c.transcript, format+"\n", args...)
	}
}

// addMistake notes a mistake. Line 0 means the whole file.
func (c *checker) addMistake(file string, line int, why string) {
	c.mistakes = append(c.mistakes, lesson.Mistake{File: file, Line: line, Why: why})
}

// check checks the lesson in a language.
func (c *checker) check(name, lang string) {
	l, problems := lesson.Parse(name, c.files, lang)
	c.mistakes = append(c.mistakes, problems...)
	if len(l.Steps) == 0 {
		c.addMistake("lesson.txt", 0, "the lesson has no steps")
	}
	if len(problems) > 0 {
		return
	}
	c.print("\n%s (%s)\n%s", l.Text.Title, l.Text.File, l.Text.About)
	for _, steps := range StepsByRun(l) {
		c.checkRun(l, steps)
	}
	c.print("\nUnderstood: %s\nRead: %s", l.Text.Learned, l.Text.Read)
}

// StepsByRun returns the steps of a lesson, with one list for each run.
func StepsByRun(l *lesson.Lesson) (runs [][]lesson.Step) {
	for i, s := range l.Steps {
		if i == 0 || s.Run != l.Steps[i-1].Run {
			runs = append(runs, nil)
		}
		runs[len(runs)-1] = append(runs[len(runs)-1], s)
	}
	return runs
}

// checkRun checks the steps of one run.
func (c *checker) checkRun(l *lesson.Lesson, steps []lesson.Step) {
	file := steps[0].Run + ".txt"
	if c.files[file] == "" {
		c.addMistake("lesson.txt", steps[0].Line, "the file "+file+" with the script of the run is missing")
		return
	}
	script, ok := c.parseScript(file, c.files[file], 0)
	if !ok {
		return
	}
	end := lesson.ScriptLength(c.files[file])
	r, err := Play(c.ctx, script, end)
	if err != nil {
		c.addMistake(file, 0, err.Error())
		return
	}
	mistakesBefore := len(c.mistakes)
	for i := range steps {
		for f, line := range steps[i].Facts() {
			if err := f.Fits(&r.View); err != nil {
				c.addMistake("lesson.txt", line, err.Error())
			}
		}
	}
	if len(c.mistakes) > mistakesBefore {
		return
	}
	places, unreached := lesson.Locate(steps, &r.View, end)
	for i := range places {
		c.checkStep(l, steps, places, i, r)
	}
	if unreached != "" {
		s := &steps[len(places)]
		why := "no node answers a request with yes or no after the step before it"
		switch unreached {
		case "when":
			why = "the run never comes to this step: \"" + s.When.String() + "\" is not true after the step before it"
		case "until":
			why = "the run never shows the answer: \"" + s.Until.String() + "\" is not true after the question"
		}
		c.addMistake("lesson.txt", s.Line, why+", until the run ends at "+scenario.FormatSpan(end))
	}
}

// checkStep checks the waiting times, the answers and the texts of step i.
func (c *checker) checkStep(l *lesson.Lesson, steps []lesson.Step, places []lesson.Place, i int, r *poster.Run) {
	s, p := &steps[i], &places[i]
	wait := c.checkWait(s, r, p.From, p.At, "between the step before and this one")
	c.print("\n%s %s at %s, after %s", s.Kind, s.ID, view.FormatTime(p.At), wait)
	wait = c.checkWait(s, r, p.At, p.Until, "between the question and its answer")
	for _, a := range s.Answers {
		switch isTrue := slices.Contains(p.True, a.Key); {
		case a.Right && !isTrue:
			c.addMistake("lesson.txt", a.Line, "this answer is not right: when the run has shown the answer, \""+a.Fact.String()+"\" is not true")
		case !a.Right && isTrue:
			c.addMistake("lesson.txt", a.Line, "this answer is not wrong: when the run has shown the answer, \""+a.Fact.String()+"\" is true")
		}
	}
	before, after := lesson.ValuesAt(&r.View, steps, places, i, false), lesson.ValuesAt(&r.View, steps, places, i, true)
	t := &s.Text
	c.printFilled(l, &before, t.Line, "  # ", t.Title)
	c.printFilled(l, &before, t.Line, "  ", t.Paragraphs...)
	c.printFilled(l, &before, t.Line, "  ? ", t.Question)
	for _, a := range t.Answers {
		c.printFilled(l, &before, a.Line, "  - ", a.Text)
		c.printFilled(l, &after, a.Line, "    ", a.Why)
	}
	c.printFilled(l, &before, t.Line, "  ! ", t.Hints...)
	switch s.Kind {
	case lesson.Predict:
		c.print("  The run shows the answer %s at %s, after %s.", p.Right, view.FormatTime(p.Until), wait)
	case lesson.Decide:
		c.print("  %s asks %s; yes is %t. %s", p.Asked.Peer, p.Asked.Node, p.Asked.Yes, p.Asked.Reasons(&r.View))
		c.printFilled(l, &after, t.Line, "    ", t.Why)
	case lesson.Do:
		c.checkSolution(l, s, p, after)
	}
}

// checkWait returns how long a reader waits, and reports if that is too long.
func (c *checker) checkWait(s *lesson.Step, r *poster.Run, from, to consensus.Time, where string) string {
	legs, ok := lesson.PlanLegs(&r.View, from, to)
	if !ok {
		c.addMistake("lesson.txt", s.Line, "too much happens "+where+" for 6 seconds; put a step between them")
	}
	var wait consensus.Duration
	for _, leg := range legs {
		wait += leg.Real
	}
	return strconv.FormatFloat(float64(wait)/float64(consensus.Second), 'f', 1, 64) + " s"
}

// printFilled prints texts with their placeholders filled in, and reports placeholders that have no value.
func (c *checker) printFilled(l *lesson.Lesson, v *lesson.Values, line int, mark string, all ...string) {
	for _, text := range all {
		filled, unknown := v.Fill(text)
		if unknown != nil {
			c.addMistake(l.Text.File, line, "nothing has the name {"+strings.Join(unknown, "}, {")+"} here; docs/lessons.md lists the names")
		}
		if text != "" {
			c.print("%s%s", mark, filled)
		}
	}
}

// checkSolution plays the solution of a task, and reports if it does not reach the goal.
func (c *checker) checkSolution(l *lesson.Lesson, s *lesson.Step, p *lesson.Place, v lesson.Values) {
	text := lesson.TruncateScript(c.files[s.Run+".txt"], p.At)
	var last consensus.Time
	for _, line := range s.Solution {
		at, err := lesson.ResolveSolutionLine(line.Text, p.At)
		if err != nil {
			c.addMistake("lesson.txt", line.Number, err.Error())
			return
		}
		text += at + "\n"
		script, ok := c.parseScript("lesson.txt", text, line.Number)
		if !ok {
			return
		}
		last = script.Actions[len(script.Actions)-1].At
	}
	script, _ := scenario.ParseFor(text, registry.Known())
	r, err := Play(c.ctx, script, last+solveWithin)
	if err != nil {
		c.addMistake("lesson.txt", s.Line, err.Error())
		return
	}
	j := lesson.NewJudge(&r.View, s.Goal, r.View.Moment(p.At))
	at, ok := j.When(last + solveWithin)
	switch {
	case !ok:
		c.addMistake("lesson.txt", s.Solution[0].Number, "the solution does not reach the goal: \""+s.Goal.String()+"\" is not true within "+scenario.FormatSpan(solveWithin))
		return
	case at == p.At:
		c.addMistake("lesson.txt", s.Line, "the goal is already reached at the beginning: \""+s.Goal.String()+"\"")
	}
	c.print("  The solution reaches the goal %s after the last action.", view.FormatTime(at-last))
	v.Run, v.Now, v.Node, v.Actions, v.Best = &r.View, at, j.Who, len(s.Solution), len(s.Solution)
	c.printFilled(l, &v, s.Text.Line, "  = ", s.Text.Done)
}

// parseScript parses a script, and notes its mistake if it has one. For a solution, line is its line in lesson.txt. For
// other scripts it is 0.
func (c *checker) parseScript(file, text string, line int) (scenario.Script, bool) {
	script, err := scenario.ParseFor(text, registry.Known())
	var problem *scenario.Error
	if errors.As(err, &problem) {
		withoutLine := *problem
		withoutLine.Line = 0
		c.addMistake(file, cmp.Or(line, problem.Line), withoutLine.Error())
	}
	return script, err == nil
}

// Play runs a script to its end and judges the answers that clients got.
func Play(ctx context.Context, script scenario.Script, end consensus.Time) (*poster.Run, error) {
	r, err := poster.Open(&script, poster.Owner)
	if err != nil {
		return nil, err
	}
	if err := r.Until(ctx, func() bool { return r.World.Now() >= end }); err != nil {
		return nil, err
	}
	var j jury.Jury
	for {
		f, events, ok := r.View.Unjudged()
		if !ok {
			return r, nil
		}
		verdicts, err := j.Hear(f)
		if err != nil {
			return nil, err
		}
		r.View.Judged(verdicts, events)
	}
}
