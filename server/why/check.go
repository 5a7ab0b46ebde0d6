package why

import (
	"context"
	"io"
	"path"
	"slices"

	"parley/consensus"
	"parley/consensus/registry"
	"parley/consensus/scenario"
	"parley/server/lessons"
	"parley/web/lesson"
	"parley/web/texts"
)

// Check plays all pages in all languages and returns their mistakes. It writes what a reader sees to transcript, if
// that is not nil.
func (f *Folder) Check(ctx context.Context, transcript io.Writer) (mistakes []lesson.Mistake) {
	for _, p := range f.Pages {
		found := slices.Clone(p.mistakes)
		for _, m := range lessons.Check(ctx, map[string]lesson.Files{p.Name: p.files}, transcript) {
			if part := path.Base(m.File); m.Line == 0 || p.changes[part] != nil { // the lines of a variant come from another part
				m.Line = p.lines[part]
			}
			found = append(found, m)
		}
		if len(found) == 0 {
			for _, why := range f.missing(p) {
				found = append(found, lesson.Mistake{Why: why})
			}
		}
		for _, m := range found {
			m.File = p.Name + ".txt"
			mistakes = append(mistakes, m)
		}
	}
	if _, err := f.wordTables(texts.English); err != nil {
		mistakes = append(mistakes, lesson.Mistake{File: wordsFile, Why: err.Error()})
	}
	return mistakes
}

// missing returns what a page lacks. It checks the rules for pages beyond those for lessons, so the page must be a
// correct lesson.
func (f *Folder) missing(p *Page) (all []string) {
	need := func(has bool, why string) {
		if !has {
			all = append(all, why)
		}
	}
	need(p.Number > 0 && (p.IsFailure() || len(p.Readers) > 0), `the first line is "question 3 operating", "outage 1" or "warning 2"`)
	need(len(p.Sources) > 0, `a line "source https://… its name" is missing`)
	for _, name := range p.See {
		need(f.page(name) != nil, "there is no page "+name)
	}
	for _, id := range p.Explains {
		need(labelOf(p.protocol(), id) != "", "the algorithm has no rule, option or operation "+id)
	}
	notes := []string{"words", "advice"}
	if p.IsFailure() {
		notes = noteNames
	}
	for _, lang := range texts.Codes() {
		for _, name := range notes {
			has := len(p.notes[lang][name])
			need(has > 0, lang+`.txt has no line "`+name+`:"`)
			need(has == 0 || has == len(p.notes[texts.English][name]), lang+`.txt and en.txt differ in their number of lines "`+name+`:"`)
		}
	}
	l, _ := lesson.Parse(p.Name, p.files, texts.English)
	runs, variants := lessons.StepsByRun(l), 0
	for i, steps := range runs {
		if steps[0].Run != cureRun {
			need(steps[0].Kind == lesson.Predict, "the run "+steps[0].Run+" must begin with a prediction")
			if i > 0 {
				variants++
			}
		}
		for _, s := range steps {
			need(s.Kind == lesson.Tell || s.Kind == lesson.Predict && s.ID == steps[0].ID, "the step "+s.ID+" must be of the kind tell")
		}
	}
	need(variants == 2 || variants == 3, "a page has two or three variants")
	need(p.IsFailure() == (len(runs) == variants+2), `each failure has a run "`+cureRun+`", and no question has one`)
	return all
}

// protocol returns the algorithm of the first run. If its script has a mistake, that can be an empty one.
func (p *Page) protocol() *consensus.Protocol {
	script, _ := scenario.ParseFor(p.files[firstScript], registry.Known())
	if algorithm, err := registry.Algorithm(script.Setup.Engine); err == nil {
		return algorithm.Protocol
	}
	return new(consensus.Protocol)
}

// labelOf returns what the playground calls a rule, an option or an operation in English. It returns "" if the
// algorithm has no such thing.
func labelOf(p *consensus.Protocol, id string) string {
	if i := slices.IndexFunc(p.Rules, func(r consensus.Rule) bool { return r.ID == id }); i >= 0 {
		return p.Rules[i].Title
	}
	if i := slices.IndexFunc(p.Options, func(o consensus.OptionInfo) bool { return o.Name == id }); i >= 0 {
		return p.Options[i].Label
	}
	if i := slices.IndexFunc(p.Operations, func(o consensus.OperationInfo) bool { return o.Name == id }); i >= 0 {
		return p.Operations[i].Label
	}
	return ""
}
