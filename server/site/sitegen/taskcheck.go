package sitegen

import (
	"context"
	"maps"
	"slices"
	"strings"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/web/lesson"
	"parley/web/texts"
)

// longWait is the virtual time that passes before a slow reader's first move. It takes at least 25 seconds on the page.
const longWait = 5 * consensus.Second

// TaskWarnings plays the solution of each task at other times than its author's, and returns what goes wrong. These are
// not mistakes, because a solution may fit only one moment of a task that can be solved at any time.
// It requires that Check finds no mistakes.
func (c *Content) TaskWarnings(ctx context.Context) (warnings []lesson.Diagnostic) {
	for _, name := range slices.Sorted(maps.Keys(c.Lessons)) {
		check := checker{ctx: ctx, files: c.Lessons[name]}
		l, _ := lesson.Parse(name, check.files, texts.English)
		for _, steps := range stepsByRun(l) {
			check.checkPaces(steps)
		}

		for _, warning := range check.mistakes {
			warning.File = name + "/" + warning.File
			warnings = append(warnings, warning)
		}
	}
	return warnings
}

// checkPaces plays each task among the steps of one run as the quickest reader would, and as a slow one would.
func (c *checker) checkPaces(steps []lesson.Step) {
	file := steps[0].Run + ".txt"
	script, _ := c.parseScript(file, c.files[file], lineOfError)
	end := lesson.ScriptLength(c.files[file])
	run, err := play(c.ctx, script, end)
	if err != nil {
		return
	}

	places, _ := lesson.Locate(steps, &run.View, end)
	for i := range places {
		step, place := &steps[i], &places[i]
		if step.Kind != lesson.Do {
			continue
		}
		values := lesson.ValuesAt(&run.View, steps, places, i, afterAnswer)
		if why := c.playSolutionAt(step, place, place.FirstMove(), values); why != "" {
			c.addDiagnostic(lesson.StepsFile, step.Line, "if the reader acts at once, "+why)
		}
		if why := c.playSolutionAt(step, place, place.Start+longWait, values); why != "" {
			c.addDiagnostic(lesson.StepsFile, step.Line, "if the reader lets "+scenario.FormatSpan(longWait)+" of the run pass, "+why)
		}
	}
}

// playSolutionAt plays the solution of a task with its first action at firstMove. It returns what goes wrong, or "".
func (c *checker) playSolutionAt(step *lesson.Step, place *lesson.Place, firstMove consensus.Time, values lesson.Values) string {
	script, lastMove, ok := c.solutionScript(step, place.Start)
	first := slices.IndexFunc(script.Actions, func(a scenario.Action) bool { return a.At > place.Start })
	if !ok || first < 0 {
		return ""
	}
	moves := script.Actions[first:]
	shift := firstMove - moves[0].At
	for i := range moves {
		moves[i].At += shift
	}

	end := lastMove + shift + goalTimeout
	run, err := play(c.ctx, script, end)
	if err != nil { // interrupted, or too much to check: neither is a fault of the task
		return ""
	}

	outcome := step.Judge(&run.View, place.Start, end)
	pressedPlay := step.StartsPaused && firstMove > place.FirstMove()
	switch {
	case !outcome.IsSolved && pressedPlay: // the task has waited, and the reader chose to let its moment pass
		return ""
	case !outcome.IsSolved:
		return "the solution does not reach the goal; if the moment matters, choose it with \"when\" and add \"paused\""
	case outcome.At < firstMove:
		return "the task solves itself"
	}

	values.Run = &run.View
	values.SetSolved(step, outcome, len(step.Solution))
	if _, unfilled := values.Fill(step.Text.SolvedText); unfilled != nil {
		return "the text after = has no value for {" + strings.Join(unfilled, "}, {") + "}; make the goal include what the text claims"
	}
	return ""
}
