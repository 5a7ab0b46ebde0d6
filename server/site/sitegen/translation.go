package sitegen

import (
	"maps"
	"slices"

	"parley/web/lesson"
	"parley/web/texts"
)

// Languages returns the sorted codes of the languages in which at least one lesson or question has texts.
func (c *Content) Languages() (codes []string) {
	for _, files := range c.Lessons {
		codes = append(codes, files.Languages()...)
	}
	for _, q := range c.Questions {
		codes = append(codes, q.Parts.Languages()...)
	}
	slices.Sort(codes)
	return slices.Compact(codes)
}

// MissingTranslations returns the lessons and questions that readers of a language get in English, wholly or in part.
// These are not mistakes, so that someone who doesn't know the language can still change the content.
func (c *Content) MissingTranslations(lang string) (gaps []lesson.Diagnostic) {
	const why = "is missing, or lacks a step or an answer; readers get English"
	file := lang + ".txt"
	for _, name := range slices.Sorted(maps.Keys(c.Lessons)) {
		if l, _ := lesson.Parse(name, c.Lessons[name], lang); l.Text.File != file {
			gaps = append(gaps, lesson.Diagnostic{File: name + "/" + file, Why: "the file " + why})
		}
	}
	for _, q := range c.Questions {
		if l, _ := lesson.Parse(q.Name, q.Parts, lang); l.Text.File != file {
			gaps = append(gaps, lesson.Diagnostic{File: q.Name + ".txt", Why: "the part " + file + " " + why})
			continue
		}
		for _, name := range noteNames {
			if len(q.notesByLanguage[lang][name]) < len(q.notesByLanguage[texts.English][name]) {
				gaps = append(gaps, lesson.Diagnostic{
					File: q.Name + ".txt", Why: "the part " + file + ` lacks a line "` + name + `:"; readers get English`,
				})
			}
		}
	}
	return gaps
}
