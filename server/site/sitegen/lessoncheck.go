package sitegen

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/lab/verdict"
	"parley/consensus/sim/scenario"
	"parley/server/picture/poster"
	"parley/web/lesson"
	"parley/web/render/model/playback"
	"parley/web/render/model/view"
	"parley/web/render/text/wording"
	"parley/web/texts"
)

// goalTimeout is the virtual time within which a solution must reach its goal, counted from its last action.
const goalTimeout = 5 * consensus.Second

// checkLessons is the part of Content.Check for lessons.
func checkLessons(ctx context.Context, lessons map[string]lesson.Files, transcript io.Writer) (mistakes []lesson.Diagnostic) {
	for _, name := range slices.Sorted(maps.Keys(lessons)) {
		c := checker{ctx: ctx, files: lessons[name], transcript: transcript}
		c.checkLanguage(name, texts.English)
		for _, lang := range lessons[name].Languages() {
			if lang != texts.English {
				c.checkLanguage(name, lang)
			}
		}
		slices.SortStableFunc(c.mistakes, func(a, b lesson.Diagnostic) int {
			return cmp.Or(cmp.Compare(a.File, b.File), a.Line-b.Line)
		})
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
	mistakes   []lesson.Diagnostic
	transcript io.Writer
}

// printLine adds a line to the transcript.
func (c *checker) printLine(format string, args ...any) {
	if c.transcript != nil {
		fmt.Fprintf(c.transcript, format+"\n", args...)
	}
}

// addDiagnostic records a mistake. Line 0 means the whole file.
func (c *checker) addDiagnostic(file string, line int, why string) {
	c.mistakes = append(c.mistakes, lesson.Diagnostic{File: file, Line: line, Why: why})
}

func (c *checker) checkLanguage(name, lang string) {
	l, problems := lesson.Parse(name, c.files, lang)
	c.mistakes = append(c.mistakes, problems...)
	if len(l.Steps) == 0 {
		c.addDiagnostic("lesson.txt", 0, "the lesson has no steps")
	}
	if len(problems) > 0 {
		return
	}
	c.printLine("\n%s (%s)\n%s", l.Text.Title, l.Text.File, l.Text.About)
	for _, steps := range stepsByRun(l) {
		c.checkRun(l, steps)
	}
	c.printLine("\nUnderstood: %s", l.Text.Summary)
	if l.Text.PaperSection != "" {
		c.printLine("Read: %s", l.Text.PaperSection)
	}
}

// stepsByRun returns the steps of a lesson, with one list for each run.
func stepsByRun(l *lesson.Lesson) (runs [][]lesson.Step) {
	for i, s := range l.Steps {
		if i == 0 || s.Run != l.Steps[i-1].Run {
			runs = append(runs, nil)
		}
		runs[len(runs)-1] = append(runs[len(runs)-1], s)
	}
	return runs
}

// checkRun plays the run that the steps share, and checks each step against it.
func (c *checker) checkRun(l *lesson.Lesson, steps []lesson.Step) {
	file := steps[0].Run + ".txt"
	if c.files[file] == "" {
		c.addDiagnostic("lesson.txt", steps[0].Line, "the file "+file+" with the script of the run is missing")
		return
	}
	script, ok := c.parseScript(file, c.files[file], lineOfError)
	if !ok {
		return
	}
	end := lesson.ScriptLength(c.files[file])
	run, err := play(c.ctx, script, end)
	if err != nil {
		c.addDiagnostic(file, 0, err.Error())
		return
	}
	if ok := c.checkFactsFit(steps, run); !ok {
		return
	}
	places, unreached := lesson.Locate(steps, &run.View, end)
	for i := range places {
		c.checkStep(l, steps, places, i, run)
	}
	if unreached != "" {
		step := &steps[len(places)]
		c.addDiagnostic("lesson.txt", step.Line, whyUnreached(step, unreached)+", until the run ends at "+scenario.FormatSpan(end))
	}
}

// checkFactsFit records a mistake for each fact (a condition in a step) that does not fit the run, for example because
// it names an unknown node. It reports whether all facts fit.
func (c *checker) checkFactsFit(steps []lesson.Step, run *poster.Run) bool {
	allFit := true
	for i := range steps {
		for fact, line := range steps[i].FactLines() {
			if err := fact.CheckNames(&run.View); err != nil {
				c.addDiagnostic("lesson.txt", line, err.Error())
				allFit = false
			}
		}
	}
	return allFit
}

// whyUnreached explains why a run does not reach a step. keyword names the line that failed, see lesson.Locate.
func whyUnreached(step *lesson.Step, keyword string) string {
	switch keyword {
	case "when":
		return "the run never reaches this step: \"" + step.When.String() + "\" is not true after the previous step"
	case "until":
		return "the run never shows the answer: \"" + step.Until.String() + "\" is not true after the question"
	}
	return "no node replies yes or no to a request after the previous step"
}

// The values for the parameter "answered" of lesson.ValuesAt.
const beforeAnswer, afterAnswer = false, true

// checkStep checks the waiting times, the answers and the texts of step i. places[i] locates that step in the run.
func (c *checker) checkStep(l *lesson.Lesson, steps []lesson.Step, places []lesson.Place, i int, run *poster.Run) {
	step, place := &steps[i], &places[i]
	wait := c.checkWait(step, run, place.PreviousEnd, place.Start, "between the previous step and this one")
	c.printLine("\n%s %s at %s, after %s", step.Kind, step.ID, wording.FormatTime(&view.Run{}, place.Start), wait)
	wait = c.checkWait(step, run, place.Start, place.End, "between the question and its answer")
	c.checkAnswers(step, place)
	valuesBefore := lesson.ValuesAt(&run.View, steps, places, i, beforeAnswer)
	valuesAfter := lesson.ValuesAt(&run.View, steps, places, i, afterAnswer)
	c.checkTexts(l, step, &valuesBefore, &valuesAfter)
	switch step.Kind {
	case lesson.Predict:
		c.printLine("  The run shows the answer %s at %s, after %s.", place.RightKey, wording.FormatTime(&view.Run{}, place.End), wait)
	case lesson.Decide:
		request := &place.Request
		c.printLine("  %s asks %s; yes is %t. %s", request.Peer, request.Node, request.Accepted, request.Explanation(&run.View))
		c.printFilled(l, &valuesAfter, step.Text.Line, "    ", step.Text.Why)
	case lesson.Do:
		c.checkSolution(l, step, place, valuesAfter)
	}
}

// checkAnswers records a mistake for each answer that the lesson marks as right or wrong while the run shows the opposite.
func (c *checker) checkAnswers(step *lesson.Step, place *lesson.Place) {
	for _, answer := range step.Answers {
		switch isTrue := slices.Contains(place.TrueKeys, answer.Key); {
		case answer.IsRight && !isTrue:
			c.addDiagnostic("lesson.txt", answer.Line,
				"this answer is not right: when the run has shown the answer, \""+answer.Fact.String()+"\" is not true")
		case !answer.IsRight && isTrue:
			c.addDiagnostic("lesson.txt", answer.Line,
				"this answer is not wrong: when the run has shown the answer, \""+answer.Fact.String()+"\" is true")
		}
	}
}

// checkTexts prints the texts of a step and checks their placeholders, with the values from before and after the answer.
func (c *checker) checkTexts(l *lesson.Lesson, step *lesson.Step, valuesBefore, valuesAfter *lesson.Values) {
	text := &step.Text
	c.printFilled(l, valuesBefore, text.Line, "  # ", text.Title)
	c.printFilled(l, valuesBefore, text.Line, "  ", text.Paragraphs...)
	c.printFilled(l, valuesBefore, text.Line, "  ? ", text.Question)
	for _, answer := range text.Answers {
		c.printFilled(l, valuesBefore, answer.Line, "  - ", answer.Text)
		c.printFilled(l, valuesAfter, answer.Line, "    ", answer.Why)
	}
	c.printFilled(l, valuesBefore, text.Line, "  ! ", text.Hints...)
	c.printFilled(l, valuesBefore, text.Line, "  ~ ", text.FailedText)
}

// checkWait returns, as text, the real time that a reader waits while the run plays between two moments. It records a
// mistake if too much happens to be shown within playback.WaitMax. intervalName describes the interval in that mistake.
func (c *checker) checkWait(s *lesson.Step, r *poster.Run, from, to consensus.Time, intervalName string) string {
	legs, ok := playback.PlanLegs(&r.View, from, to)
	if !ok {
		c.addDiagnostic("lesson.txt", s.Line, "too much happens "+intervalName+" for 6 seconds; put a step between them")
	}
	var wait consensus.Duration
	for _, leg := range legs {
		wait += leg.RealTime
	}
	return strconv.FormatFloat(float64(wait)/float64(consensus.Second), 'f', 1, 64) + " s"
}

// printFilled prints texts with their placeholders filled in, and records a mistake for unknown placeholders.
func (c *checker) printFilled(l *lesson.Lesson, values *lesson.Values, line int, prefix string, rawTexts ...string) {
	for _, text := range rawTexts {
		filled, unknown := values.Fill(text)
		if unknown != nil {
			c.addDiagnostic(l.Text.File, line,
				"unknown placeholder {"+strings.Join(unknown, "}, {")+"} here; docs/lessons.md lists the names")
		}
		if text != "" {
			c.printLine("%s%s", prefix, filled)
		}
	}
}

// checkSolution plays the solution of a task, and records a mistake if it does not reach the goal.
func (c *checker) checkSolution(l *lesson.Lesson, step *lesson.Step, place *lesson.Place, values lesson.Values) {
	script, lastActionTime, ok := c.solutionScript(step, place.Start)
	if !ok {
		return
	}
	run, err := play(c.ctx, script, lastActionTime+goalTimeout)
	if err != nil {
		c.addDiagnostic("lesson.txt", step.Line, err.Error())
		return
	}

	outcome := step.Judge(&run.View, place.Start, lastActionTime+goalTimeout)
	switch {
	case !outcome.IsSolved:
		c.addDiagnostic("lesson.txt", step.Solution[0].Number,
			"the solution does not reach the goal: \""+step.Goal.String()+"\" is not true within "+
				scenario.FormatSpan(goalTimeout))
		return
	case outcome.At == place.Start:
		c.addDiagnostic("lesson.txt", step.Line, "the goal is already met at the start: \""+step.Goal.String()+"\"")
	}
	c.printLine("  The solution reaches the goal %s after the last action.", wording.FormatTime(&view.Run{}, outcome.At-lastActionTime))

	values.Run = &run.View
	values.SetSolved(step, outcome, len(step.Solution))
	c.printFilled(l, &values, step.Text.Line, "  = ", step.Text.SolvedText)
}

// solutionScript returns the script of a task's run up to start, followed by the solution. It adds and parses one line at
// a time, so that a mistake is recorded at its own line. ok is false after a mistake.
func (c *checker) solutionScript(
	step *lesson.Step, start consensus.Time,
) (script scenario.Script, lastActionTime consensus.Time, ok bool) {
	text := lesson.TruncateScript(c.files[step.Run+".txt"], start)
	for _, line := range step.Solution {
		action, err := lesson.ResolveSolutionLine(line.Text, start)
		if err != nil {
			c.addDiagnostic("lesson.txt", line.Number, err.Error())
			return scenario.Script{}, 0, false
		}
		text += action + "\n"
		if script, ok = c.parseScript("lesson.txt", text, line.Number); !ok {
			return scenario.Script{}, 0, false
		}
		if n := len(script.Actions); n > 0 { // a line may be a caption
			lastActionTime = script.Actions[n-1].At
		}
	}
	script, _ = scenario.ParseFor(text, catalog.Known()) // the loop has checked this text
	return script, lastActionTime, true
}

// lineOfError makes parseScript report a mistake at the line on which the parser found it.
const lineOfError = 0

// parseScript parses a script, and records its mistake if it has one. The mistake is reported at the given line of file.
func (c *checker) parseScript(file, text string, line int) (scenario.Script, bool) {
	script, err := scenario.ParseFor(text, catalog.Known())
	if err == nil {
		err = scenario.CheckHandwritten(text, catalog.Known())
	}
	var problem *scenario.Error
	if errors.As(err, &problem) {
		withoutLine := *problem
		withoutLine.Line = 0
		c.addDiagnostic(file, cmp.Or(line, problem.Line), withoutLine.Error())
	}
	return script, err == nil
}

const undecidedPrefix = "the run cannot be checked"

// IsUndecided reports whether a mistake only says that the linearizability check ran out of budget.
func IsUndecided(m lesson.Diagnostic) bool { return strings.Contains(m.Why, undecidedPrefix) }

// play runs a script up to the time end. It checks whether the answers to clients are linearizable, and stores the
// verdicts in the run's View. An unknown verdict is an error, because what a lesson says about the answers would go unchecked.
func play(ctx context.Context, script scenario.Script, end consensus.Time) (*poster.Run, error) {
	r, err := poster.Open(&script, poster.LocalBudget)
	if err != nil {
		return nil, err
	}
	if err := r.AdvanceToTime(ctx, end); err != nil {
		return nil, err
	}
	machine, err := catalog.Machine(script.Setup.Machine)
	if err != nil {
		return nil, err
	}
	r.View.CheckResponses(machine)
	if c := r.View.Verdict(view.Cursor{Events: r.View.Len()}).Responses; c.Status == verdict.Unknown {
		return nil, fmt.Errorf("%s: %s", undecidedPrefix, r.View.Lang.Get("seen.unknown", "why", r.View.Lang.Sentence(c.Why)))
	}
	return r, nil
}
