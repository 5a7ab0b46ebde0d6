package lesson

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/internal/sorting"
	"parley/web/render/model/view"
)

// Text holds the texts about a whole lesson, in one language.
type Text struct {
	File           string // "en.txt"
	Title          string
	About          string // what the reader will understand, for the catalog
	Summary        string // one sentence for the end of the lesson
	Simplification string // how the runs differ most from the real system; may be ""
	PaperSection   string // what to read about the subject
	Keywords       string // what else finds the lesson in the search, separated by commas
}

// Section holds the texts of a step. Paragraphs can have **bold** words and {placeholders}.
type Section struct {
	Line       int
	Title      string
	Paragraphs []string
	Question   string
	Why        string       // Decide: explains the right answer; if "", the description of the node's rule is used
	Answers    []AnswerText // shuffled, in the same way for every reader and language
	Hints      []string
	SolvedText string // Do: shown when the task is solved
	FailedText string // Do: shown when the task has failed
}

// BoldClass returns the CSS classes of bold words. Words that name a value or a term, such as "red", "x=blue" or
// "term 2", get the color that it has in the picture.
func BoldClass(words string) string {
	words = strings.ToLower(words)
	hue := view.NamedHue(words)
	if word, number, _ := strings.Cut(words, " "); word == "term" || word == "任期" {
		term, _ := strconv.ParseUint(number, 10, 32)
		hue = view.TermHue(consensus.Term(term))
	}
	if hue == 0 {
		return "bold"
	}
	return "bold hue hue-" + strconv.Itoa(hue)
}

// AnswerText holds the texts of an answer.
type AnswerText struct {
	Key, Text string
	Why       string // the sentence that explains why the answer is right or wrong
	Line      int
}

// Answer returns the texts of the answer with a key. They are empty if the section has no such answer.
func (s *Section) Answer(key string) AnswerText {
	for _, a := range s.Answers {
		if a.Key == key {
			return a
		}
	}
	return AnswerText{Key: key}
}

// readTexts reads a file of texts. It stores each section in its step, and returns the texts before the first section.
func (p *parser) readTexts(file, text string) (header Text) {
	p.fileName, p.lineNumber = file, 0
	header.File = file
	if text == "" {
		p.reportGap("the file is missing")
		return header
	}

	sections := map[string]*Section{}
	var section *Section
	for _, line := range scenario.Lines(text) {
		p.lineNumber++
		line = strings.TrimSpace(strings.ReplaceAll(line, "\t", " ")) // prose keeps its no-break spaces
		switch mark, id := scenario.CutWord(line); {
		case line == "":
		case mark == "==" && id != "":
			if sections[id] != nil {
				p.reportDiagnostic("there are two sections " + id)
			}
			section = &Section{Line: p.lineNumber}
			sections[id] = section
		case section == nil:
			p.readHeaderLine(&header, line)
		default:
			p.readSectionLine(section, line)
		}
	}

	p.checkHeader(&header)
	p.assignSections(sections)
	return header
}

// checkHeader reports the lines that are missing before the first section.
func (p *parser) checkHeader(t *Text) {
	p.lineNumber = 0
	required := []struct{ name, text string }{
		{"title", t.Title}, {"about", t.About}, {"learned", t.Summary},
	}
	if p.lesson.ReadingURL != "" && t.PaperSection == "" {
		p.reportDiagnostic(`the line "read:" is missing; it labels the link in lesson.txt`)
	}
	for _, line := range required {
		if line.text == "" {
			p.reportDiagnostic("the line \"" + line.name + ":\" is missing")
		}
	}
}

// assignSections gives each step its section. It reports steps without a section, and sections without a step.
func (p *parser) assignSections(sections map[string]*Section) {
	for i := range p.lesson.Steps {
		step := &p.lesson.Steps[i]
		section := sections[step.ID]
		delete(sections, step.ID)
		if section == nil {
			p.lineNumber = 0
			p.reportGap("the section of the step " + step.ID + " is missing: \"== " + step.ID + "\"")
			continue
		}
		step.Text = *section
		p.checkSection(step)
		// Authors tend to put the tempting answer first. The order is a hash, because a room identifies answers by position.
		rank := func(a AnswerText) (hash uint64) {
			for _, c := range p.lesson.Name + "/" + step.ID + "/" + a.Key {
				hash = consensus.Mix(hash + uint64(c))
			}
			return hash
		}
		sorting.Func(step.Text.Answers, func(a, b AnswerText) int { return cmp.Compare(rank(a), rank(b)) })
	}
	for _, id := range slices.Sorted(maps.Keys(sections)) {
		p.lineNumber = sections[id].Line
		p.reportDiagnostic("lesson.txt has no step " + id)
	}
}

// readHeaderLine reads a line before the first section.
func (p *parser) readHeaderLine(t *Text, line string) {
	name, text, _ := strings.Cut(line, ":")
	text = strings.TrimSpace(text)
	switch strings.TrimSpace(name) {
	case "title":
		t.Title = text
	case "about":
		t.About = text
	case "learned":
		t.Summary = text
	case "simplified":
		t.Simplification = text
	case "words":
		t.Keywords = text
	case "read":
		t.PaperSection = text
	default:
		p.reportDiagnostic("only the lines title:, about:, learned:, simplified:, read: and words: may come before the first section")
	}
}

// readSectionLine reads a line of a section.
func (p *parser) readSectionLine(s *Section, line string) {
	mark, text := line[:1], strings.TrimSpace(line[1:])
	switch mark {
	case "#":
		s.Title = text
	case "?":
		s.Question = text
	case "!":
		s.Hints = append(s.Hints, text)
	case "=":
		s.SolvedText = text
	case "~":
		s.FailedText = text
	case "-":
		key, description, _ := strings.Cut(text, ":")
		s.Answers = append(s.Answers, AnswerText{Key: strings.TrimSpace(key), Text: strings.TrimSpace(description), Line: p.lineNumber})
	case ">":
		switch n := len(s.Answers); {
		case n > 0 && s.Answers[n-1].Why == "":
			s.Answers[n-1].Why = text
		case n == 0 && s.Why == "":
			s.Why = text
		default:
			p.reportDiagnostic("a line with > explains the answer before it, once")
		}
	default:
		s.Paragraphs = append(s.Paragraphs, line)
	}
}

// checkSection reports what a step needs and its section does not have.
func (p *parser) checkSection(step *Step) {
	section := &step.Text
	p.lineNumber = section.Line
	if section.Title == "" {
		p.reportDiagnostic("the title is missing: \"# N3 has crashed\"")
	}
	if section.Why != "" && step.Kind != Decide {
		p.reportDiagnostic("a line with > explains the answer before it")
	}
	if step.Kind == Predict && section.Question == "" {
		p.reportDiagnostic("the question is missing: \"? Who will be the next leader?\"")
	}
	if step.Kind == Do && (len(section.Hints) == 0 || section.SolvedText == "") {
		p.reportDiagnostic("a task needs a hint, \"! Crash the leader.\", and what is said when it is solved, \"= N4 leads now.\"")
	}
	if (step.Fail != nil) != (section.FailedText != "") {
		p.reportDiagnostic("a line \"fail\" in lesson.txt and its explanation, \"~ Red is chosen.\", need each other")
	}
	if len(section.Paragraphs) == 0 && step.Kind != Predict && step.Kind != Decide {
		p.reportDiagnostic("the text is missing")
	}
	p.checkAnswerTexts(step)
}

// checkAnswerTexts reports answers without texts, and texts without an answer.
func (p *parser) checkAnswerTexts(step *Step) {
	if len(step.Answers) > answersMax { // already reported, and comparing them all would take quadratic time
		return
	}

	section := &step.Text
	for _, a := range step.Answers {
		if text := section.Answer(a.Key); text.Text == "" || text.Why == "" {
			p.reportGap("the answer " + a.Key + " needs its text and an explanation: " +
				"\"- " + a.Key + ": N4\" and \"> Its timer ran out first.\"")
		}
	}
	for _, a := range section.Answers {
		if !slices.ContainsFunc(step.Answers, func(b Answer) bool { return a.Key == b.Key }) {
			p.lineNumber = a.Line
			p.reportDiagnostic("the step " + step.ID + " has no answer " + a.Key)
		}
	}
}
