package lesson

import (
	"maps"
	"slices"
	"strings"
)

// Text holds the texts about a whole lesson, in one language.
type Text struct {
	File    string // "en.txt"
	Title   string
	About   string // what the reader will understand, for the catalogue
	Learned string // the summary at the end of the lesson, in one sentence
	Read    string // the section of the paper
}

// Section holds the texts of a step. Paragraphs can have **bold** words and {placeholders}.
type Section struct {
	Line       int
	Title      string
	Paragraphs []string
	Question   string
	Why        string // Decide: explains the right answer; "": the rule that the node used explains it
	Answers    []AnswerText
	Hints      []string
	Done       string // shown when the task is solved
}

// AnswerText holds the texts of an answer.
type AnswerText struct {
	Key, Text string
	Why       string // the sentence that explains it
	Line      int
}

// Answer returns the text of an answer.
func (s *Section) Answer(key string) AnswerText {
	for _, a := range s.Answers {
		if a.Key == key {
			return a
		}
	}
	return AnswerText{Key: key}
}

// readTexts reads a file of texts into the steps of the lesson.
func (r *reader) readTexts(file, text string) (t Text) {
	r.file, r.line = file, 0
	t.File = file
	if text == "" {
		r.report("the file is missing")
		return t
	}
	sections := map[string]*Section{}
	var s *Section
	for line := range strings.Lines(text) {
		r.line++
		line = strings.TrimSpace(line)
		switch id, isSection := strings.CutPrefix(line, "== "); {
		case line == "":
		case isSection:
			if id = strings.TrimSpace(id); sections[id] != nil {
				r.report("there are two sections " + id)
			}
			s = &Section{Line: r.line}
			sections[id] = s
		case s == nil:
			r.readHeaderLine(&t, line)
		default:
			r.readSectionLine(s, line)
		}
	}
	r.checkHeader(&t)
	r.assignSections(sections)
	return t
}

// checkHeader reports the lines that are missing before the first section.
func (r *reader) checkHeader(t *Text) {
	r.line = 0
	for _, head := range []struct{ name, text string }{{"title", t.Title}, {"about", t.About}, {"learned", t.Learned}, {"read", t.Read}} {
		if head.text == "" {
			r.report("the line \"" + head.name + ":\" is missing")
		}
	}
}

// assignSections gives each step its section. It reports steps without a section, and sections without a step.
func (r *reader) assignSections(sections map[string]*Section) {
	for i := range r.lesson.Steps {
		step := &r.lesson.Steps[i]
		section := sections[step.ID]
		delete(sections, step.ID)
		if section == nil {
			r.line = 0
			r.report("the section of the step " + step.ID + " is missing: \"== " + step.ID + "\"")
			continue
		}
		step.Text = *section
		r.checkSection(step)
	}
	for _, id := range slices.Sorted(maps.Keys(sections)) {
		r.line = sections[id].Line
		r.report("lesson.txt has no step " + id)
	}
}

// readHeaderLine reads a line before the first section.
func (r *reader) readHeaderLine(t *Text, line string) {
	name, text, _ := strings.Cut(line, ":")
	text = strings.TrimSpace(text)
	switch name {
	case "title":
		t.Title = text
	case "about":
		t.About = text
	case "learned":
		t.Learned = text
	case "read":
		t.Read = text
	default:
		r.report("only the lines title:, about:, learned: and read: may come before the first section")
	}
}

// readSectionLine reads a line of a section.
func (r *reader) readSectionLine(s *Section, line string) {
	mark, text := line[:1], strings.TrimSpace(line[1:])
	switch mark {
	case "#":
		s.Title = text
	case "?":
		s.Question = text
	case "!":
		s.Hints = append(s.Hints, text)
	case "=":
		s.Done = text
	case "-":
		key, description, _ := strings.Cut(text, ":")
		s.Answers = append(s.Answers, AnswerText{Key: key, Text: strings.TrimSpace(description), Line: r.line})
	case ">":
		switch n := len(s.Answers); {
		case n > 0 && s.Answers[n-1].Why == "":
			s.Answers[n-1].Why = text
		case n == 0 && s.Why == "":
			s.Why = text
		default:
			r.report("a line with > explains the answer before it, once")
		}
	default:
		s.Paragraphs = append(s.Paragraphs, line)
	}
}

// checkSection reports what a step needs and its section does not have.
func (r *reader) checkSection(step *Step) {
	t := &step.Text
	r.line = t.Line
	if t.Title == "" {
		r.report("the title is missing: \"# N3 has crashed\"")
	}
	if t.Why != "" && step.Kind != Decide {
		r.report("a line with > explains the answer before it")
	}
	if step.Kind == Predict && t.Question == "" {
		r.report("the question is missing: \"? Who will be the next leader?\"")
	}
	if step.Kind == Do && (len(t.Hints) == 0 || t.Done == "") {
		r.report("a task needs a hint, \"! Crash the leader.\", and what is said when it is solved, \"= N4 leads now.\"")
	}
	if len(t.Paragraphs) == 0 && step.Kind != Predict && step.Kind != Decide {
		r.report("the text is missing")
	}
	for _, a := range step.Answers {
		if text := t.Answer(a.Key); text.Text == "" || text.Why == "" {
			r.report("the answer " + a.Key + " needs its text and an explanation: \"- " + a.Key + ": N4\" and \"> Its timer ran out first.\"")
		}
	}
	for _, a := range t.Answers {
		if !slices.ContainsFunc(step.Answers, func(b Answer) bool { return a.Key == b.Key }) {
			r.line = a.Line
			r.report("the step " + step.ID + " has no answer " + a.Key)
		}
	}
}
