package sitegen

import (
	"slices"
	"strconv"
	"strings"

	"parley/consensus/sim/scenario"
	"parley/web/lesson"
	"parley/web/texts"
)

// Question is a page under /why. It answers a frequent question, or explains a known failure.
type Question struct {
	Name         string   // the name of its file without .txt, which also ends its address
	Kind         string   // one of questionKinds
	Number       int      // its position among the questions, or among the failures
	ReaderGroups []string // who asks it; the overview lists it under the first
	Sources      []link
	Explains     []string // IDs of rules, and names of options and operations
	RelatedNames []string // names of related pages

	// Parts are the sections of the page's file. Each is padded with empty lines, to keep the line numbers of the file.
	Parts lesson.Files

	firstLineByPart map[string]int
	changesByPart   map[string][]string            // the lines with + and - of a variant
	notesByLanguage map[string]map[string][]string // the inner key is one of noteNames
	mistakes        []lesson.Diagnostic
}

var (
	// questionKinds has "question" first. The others are failures: an outage that has happened, or a warning by maintainers.
	questionKinds = []string{"question", "outage", "warning"}
	// readerGroups are the groups of the overview, by what a reader is doing.
	readerGroups = []string{"implementing", "operating", "learning"}
	// noteNames are the names of the notes: lines "name: text" that a page has and a lesson does not.
	noteNames = []string{"words", "advice", "seen", "simplified", "order", "step", "outcome"}
)

// partMark is the first word of the line before each part of a file.
const partMark = "==="

// partsMax bounds the parts of a file, because the padding can make each as long as the file.
const partsMax = 50

// question returns nil if there is no such page.
func (c *Content) question(name string) *Question {
	for _, q := range slices.Concat(c.Questions, c.otherQuestions) {
		if q.Name == name {
			return q
		}
	}
	return nil
}

// pageLink returns the title and address of a question, such as "wipe", or of a lesson, such as "learn/majority".
func (c *Content) pageLink(name, lang string) (_ link, exists bool) {
	if q := c.question(name); q != nil {
		return link{q.title(lang), address(lang, "why/"+name)}, true
	}
	folder, isLesson := strings.CutPrefix(name, "learn/")
	files := c.Lessons[folder]
	if files == nil {
		files = c.otherLessons[folder]
	}
	if !isLesson || files == nil {
		return link{}, false
	}
	l, _ := lesson.Parse(folder, files, lang)
	return link{l.Text.Title, fileAddress(name)}, true
}

// IsFailure reports whether the page is about a failure.
func (q *Question) IsFailure() bool { return q.Kind != questionKinds[0] }

// sortGroup returns 0 for a question and 1 for a failure.
func (q *Question) sortGroup() int {
	if q.IsFailure() {
		return 1
	}
	return 0
}

func (q *Question) addDiagnostic(line int, message string) {
	q.mistakes = append(q.mistakes, lesson.Diagnostic{Line: line, Why: message})
}

// parseQuestion splits the file of a page into the files of a lesson, and reads the lines that a lesson does not have.
func parseQuestion(name, text string) *Question {
	q := &Question{
		Name: name, Parts: lesson.Files{}, firstLineByPart: map[string]int{},
		changesByPart: map[string][]string{}, notesByLanguage: map[string]map[string][]string{},
	}
	part, partCount := "", 0
	linesByPart := map[string][]string{}
	for i, line := range scenario.Lines(text) {
		line = strings.TrimSpace(line)
		lineNumber := i + 1
		switch mark, nextPart := scenario.CutWord(line); {
		case mark == partMark && nextPart != "":
			if partCount++; partCount > partsMax {
				q.addDiagnostic(lineNumber, "a page can have at most "+strconv.Itoa(partsMax)+" parts")
				return q
			}
			part = nextPart
			linesByPart[part] = nil
			q.firstLineByPart[part] = lineNumber
		case part == "":
			q.readHeaderLine(lineNumber, line)
		default:
			linesByPart[part] = append(linesByPart[part], q.readPartLine(part, line))
		}
	}

	for part, lines := range linesByPart {
		q.Parts[part] = strings.Repeat("\n", q.firstLineByPart[part]) + strings.Join(lines, "\n") + "\n"
	}
	q.deriveVariants()
	return q
}

// readHeaderLine reads a line before the first part.
func (q *Question) readHeaderLine(lineNumber int, line string) {
	words := strings.Fields(line)
	switch {
	case len(words) == 0 || line[0] == '#':
	case slices.Contains(questionKinds, words[0]) && len(words) > 1:
		q.Kind, q.ReaderGroups = words[0], words[2:]
		q.Number, _ = strconv.Atoi(words[1])
		for _, r := range q.ReaderGroups {
			if !slices.Contains(readerGroups, r) {
				q.addDiagnostic(lineNumber, "the readers of a question are "+strings.Join(readerGroups, ", ")+", not "+r)
			}
		}
	case words[0] == "source" && len(words) > 2 && strings.HasPrefix(words[1], "https://"):
		q.Sources = append(q.Sources, link{strings.Join(words[2:], " "), words[1]})
	case words[0] == "explains":
		q.Explains = append(q.Explains, words[1:]...)
	case words[0] == "see":
		q.RelatedNames = append(q.RelatedNames, words[1:]...)
	default:
		q.addDiagnostic(lineNumber, `a page begins with lines such as "question 3 operating", "source https://… its name", `+
			`"explains pre-vote" and "see wipe"`)
	}
}

// readPartLine returns what a line adds to its part. A note is stored separately, and leaves an empty line in the part.
func (q *Question) readPartLine(part, line string) string {
	word, text := scenario.CutWord(line)
	if name, hasColon := strings.CutSuffix(word, ":"); hasColon && text != "" && slices.Contains(noteNames, name) {
		q.addNote(part, name, strings.ReplaceAll(text, "\t", " "))
		return ""
	}
	return line
}

// notes returns the notes in a language, by name. A note whose translation lacks lines is in English.
func (q *Question) notes(lang string) map[string][]string {
	notes := map[string][]string{}
	for name, english := range q.notesByLanguage[texts.English] {
		notes[name] = english
		if translated := q.notesByLanguage[lang][name]; len(translated) >= len(english) {
			notes[name] = translated
		}
	}
	return notes
}

func (q *Question) addNote(part, name, text string) {
	lang := strings.TrimSuffix(part, ".txt")
	if q.notesByLanguage[lang] == nil {
		q.notesByLanguage[lang] = map[string][]string{}
	}
	q.notesByLanguage[lang][name] = append(q.notesByLanguage[lang][name], text)
}
