package sitegen

import (
	"context"
	"io"
	"path"
	"slices"

	"parley/consensus/catalog"
	"parley/consensus/sim/scenario"
	"parley/consensus/spec"
	"parley/web/lesson"
	"parley/web/texts"
)

const unknownControl = "the algorithm has no rule, option or operation "

// checkQuestions is the part of Check for questions and the glossary.
func (c *Content) checkQuestions(ctx context.Context, transcript io.Writer) (mistakes []lesson.Diagnostic) {
	for _, q := range c.Questions {
		for _, m := range c.checkQuestion(ctx, q, transcript) {
			m.File = q.Name + ".txt"
			mistakes = append(mistakes, m)
		}
	}
	if _, err := c.glossaryTables(texts.English); err != nil {
		mistakes = append(mistakes, lesson.Diagnostic{File: glossaryFile, Why: err.Error()})
	}
	return mistakes
}

// checkQuestion checks a page as a lesson. If that finds no mistakes, it also checks the additional requirements for pages.
func (c *Content) checkQuestion(ctx context.Context, q *Question, transcript io.Writer) []lesson.Diagnostic {
	mistakes := slices.Clone(q.mistakes)
	for _, m := range checkLessons(ctx, map[string]lesson.Files{q.Name: q.Parts}, transcript) {
		// The script of a variant is derived from another part, so its line numbers are not those of the file.
		if part := path.Base(m.File); m.Line == 0 || q.changesByPart[part] != nil {
			m.Line = q.firstLineByPart[part]
		}
		mistakes = append(mistakes, m)
	}
	if len(mistakes) > 0 {
		return mistakes
	}
	for _, problem := range c.unmetRequirements(q) {
		mistakes = append(mistakes, lesson.Diagnostic{Why: problem})
	}
	for _, lang := range texts.Codes() {
		if _, err := q.orderings(ctx, lang, q.Name); err != nil {
			mistakes = append(mistakes, lesson.Diagnostic{Why: err.Error()})
		}
	}
	return mistakes
}

// requireFunc reports a problem unless a requirement is met.
type requireFunc func(isMet bool, problem string)

// unmetRequirements returns a message for each requirement that a page does not meet. It checks only the requirements
// that pages have in addition to those of lessons, so the page must already be a correct lesson.
func (c *Content) unmetRequirements(q *Question) (problems []string) {
	require := func(isMet bool, problem string) {
		if !isMet {
			problems = append(problems, problem)
		}
	}
	c.checkHeader(q, require)
	q.checkNotes(require)
	q.checkRuns(require)
	return problems
}

// checkHeader checks the lines before the first part of a page.
func (c *Content) checkHeader(q *Question, require requireFunc) {
	require(q.Number > 0 && (q.IsFailure() || len(q.ReaderGroups) > 0),
		`the first line must look like "question 3 operating", "outage 1" or "warning 2"`)
	require(len(q.Sources) > 0, `missing a line like "source https://… its name"`)
	for _, name := range q.RelatedNames {
		_, exists := c.pageLink(name, texts.English)
		require(exists, "there is no page "+name)
	}
	for _, id := range q.Explains {
		require(controlLabel(q.protocol(), id) != "", unknownControl+id)
	}
}

// checkNotes checks that the required notes exist in English, and that no translation of them has more lines.
func (q *Question) checkNotes(require requireFunc) {
	requiredNotes := []string{"words", "advice"}
	if q.IsFailure() {
		requiredNotes = append(requiredNotes, "seen", "simplified")
	}
	if q.notesByLanguage[texts.English]["order"] != nil {
		requiredNotes = append(requiredNotes, "order")
	}
	for _, name := range requiredNotes {
		lineCount := len(q.notesByLanguage[texts.English][name])
		require(lineCount > 0, `en.txt has no line "`+name+`:"`)
		for _, lang := range texts.Codes() {
			require(len(q.notesByLanguage[lang][name]) <= lineCount, lang+`.txt has more lines "`+name+`:" than en.txt`)
		}
	}
}

// checkRuns checks the number of runs, and the kinds of their steps.
func (q *Question) checkRuns(require requireFunc) {
	l, _ := lesson.Parse(q.Name, q.Parts, texts.English)
	runs := stepsByRun(l)
	variantCount := 0
	for i, steps := range runs {
		if steps[0].Run != cureRunName {
			require(steps[0].Kind == lesson.Predict, "the run "+steps[0].Run+" must begin with a prediction")
			if i > 0 {
				variantCount++
			}
		}
		for _, s := range steps {
			isOpeningPrediction := s.Kind == lesson.Predict && s.ID == steps[0].ID
			require(s.Kind == lesson.Tell || isOpeningPrediction, "the step "+s.ID+" must be of the kind tell")
		}
	}
	require(variantCount == 2 || variantCount == 3, "a page must have two or three variants")
	hasCure := len(runs) == variantCount+2 // the other two are the first run and the cure
	require(q.IsFailure() == hasCure, `each failure has a run "`+cureRunName+`", and no question has one`)
}

// checkExplainedControls checks the lines "explains" and "breaks" of the lessons.
func (c *Content) checkExplainedControls() (mistakes []lesson.Diagnostic) {
	for _, l := range c.parseCourse(texts.English) {
		for _, id := range l.Breaks {
			if _, ok := findBrokenRun(id); !ok {
				mistakes = append(mistakes, lesson.Diagnostic{File: path.Join(l.Name, "lesson.txt"), Why: noBrokenRun + id})
			}
		}
		for _, id := range l.Explains {
			if controlLabel(c.lessonProtocol(l), id) == "" {
				mistakes = append(mistakes, lesson.Diagnostic{File: path.Join(l.Name, "lesson.txt"), Why: unknownControl + id})
			}
		}
	}
	return mistakes
}

// protocol returns the algorithm of the first run.
func (q *Question) protocol() *spec.Protocol { return protocolOf(q.Parts[firstScriptPart]) }

// lessonProtocol returns the algorithm of a lesson's first run.
func (c *Content) lessonProtocol(l *lesson.Lesson) *spec.Protocol {
	return protocolOf(c.Lessons[l.Name][l.Steps[0].Run+".txt"])
}

// protocolOf returns the algorithm of a script. If the script names no known algorithm, the result is empty.
func protocolOf(text string) *spec.Protocol {
	script, _ := scenario.ParseFor(text, catalog.Known())
	if algorithm, err := catalog.Algorithm(script.Setup.Engine); err == nil {
		return algorithm.Protocol
	}
	return new(spec.Protocol)
}

// controlLabel returns the English label of a rule, an option or an operation in the playground. It returns "" if the
// algorithm has none with this ID.
func controlLabel(p *spec.Protocol, id string) string {
	if i := slices.IndexFunc(p.Rules, func(r spec.Rule) bool { return r.ID == id }); i >= 0 {
		return p.Rules[i].Title
	}
	if i := slices.IndexFunc(p.Options, func(o spec.OptionInfo) bool { return o.Name == id }); i >= 0 {
		return p.Options[i].Label
	}
	if i := slices.IndexFunc(p.Operations, func(o spec.OperationInfo) bool { return o.Name == id }); i >= 0 {
		return p.Operations[i].Label
	}
	return ""
}
