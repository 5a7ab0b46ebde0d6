package lesson

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/sim/scenario"
)

// Files are the files of a lesson, by name: lesson.txt, run.txt, en.txt.
type Files map[string]string

// Languages returns the sorted codes of the lesson's languages. A file such as en.txt, whose name has two letters
// before ".txt", holds the texts of one language.
func (f Files) Languages() (codes []string) {
	for name := range f {
		if code, ok := strings.CutSuffix(name, ".txt"); ok && len(code) == 2 {
			codes = append(codes, code)
		}
	}
	slices.Sort(codes)
	return codes
}

// PapersPath is the page of the site that reproduces figures of papers.
const PapersPath = "/papers"

// NextFile is the file of a bundle (see Bundle) that names the next lesson. Its first line is the folder, and its second
// line is the title. Authors do not write it.
const NextFile = "next"

// ExitFile is in the bundle of a lesson that leads to another kind of page, such as practice. Its first line is that page's
// path from the root of the site, and its second line is the label of the link. Rooms ignore it. Authors do not write it.
const ExitFile = "exit"

// TermsFile is the file of a bundle that links the bold terms in its texts to the glossary. Each line has the ID of an
// entry and then the words. Authors do not write it.
const TermsFile = "terms"

// BreaksFile is the file of a bundle that lists the runs for [Lesson.Breaks]. Each line has the name of a scenario and then
// the title of the rule that is off in it. Authors do not write it.
const BreaksFile = "breaks"

// MomentsFile is the file of a bundle that holds the times of the steps. They are valid until the reader changes the run.
// Each line has the name of a run, and the fields of a step's Span. Authors do not write it.
const MomentsFile = "moments"

// Span is what a Place says about a step in the unchanged run.
type Span struct {
	Start, End  consensus.Time
	RightAnswer int // the number of the answer with its RightKey, from 1; 0 if it has none
}

// Moments returns the spans that MomentsFile lists for a run: one for each step that the unchanged run reaches.
func (f Files) Moments(run string) (spans []Span) {
	for line := range strings.Lines(f[MomentsFile]) {
		if words := strings.Fields(line); len(words) == 4 && words[0] == run {
			start, _ := scenario.ParseSpan(words[1])
			end, _ := scenario.ParseSpan(words[2])
			rightAnswer, _ := strconv.Atoi(words[3])
			spans = append(spans, Span{start, end, rightAnswer})
		}
	}
	return spans
}

// fileHeaderPrefix begins the line before each file in a bundle.
const fileHeaderPrefix = "=== "

// Bundle returns the files in one text. The page downloads a lesson in this form.
func Bundle(files Files) string {
	var b strings.Builder
	for _, name := range slices.Sorted(maps.Keys(files)) {
		b.WriteString(fileHeaderPrefix + name + "\n" + strings.TrimRight(files[name], "\n") + "\n")
	}
	return b.String()
}

// Unbundle reads what Bundle returns.
func Unbundle(text string) Files {
	files := Files{}
	for _, part := range strings.Split("\n"+text, "\n"+fileHeaderPrefix)[1:] {
		name, body, _ := strings.Cut(part, "\n")
		files[name] = body
	}
	return files
}

// ParseBundle parses the lesson in a text made by [Bundle]. plan is nil if the bundle has no texts.
func ParseBundle(name, text string) (plan *Lesson, files Files) {
	files = Unbundle(text)
	for _, lang := range files.Languages() { // a bundle has one language
		plan, _ = Parse(name, files, lang)
	}
	return plan, files
}
