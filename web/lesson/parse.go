package lesson

import (
	"slices"
	"strconv"
	"strings"
)

// Mistake is something that is wrong in a file of a lesson.
type Mistake struct {
	File string
	Line int // 0: it belongs to no line
	Why  string
}

// Error returns "FILE:LINE: what is wrong".
func (m Mistake) Error() string {
	if m.Line == 0 {
		return m.File + ": " + m.Why
	}
	return m.File + ":" + strconv.Itoa(m.Line) + ": " + m.Why
}

// stepsFile is the name of the file with the steps of a lesson.
const stepsFile = "lesson.txt"

// Parse reads a lesson in a language, or in English if the lesson does not have that language. It returns as much of
// the lesson as it could read, and all mistakes.
func Parse(name string, files Files, lang string) (*Lesson, []Mistake) {
	r := reader{lesson: &Lesson{Name: name}, run: "run", file: stepsFile}
	for line := range strings.Lines(files[stepsFile]) {
		r.line++
		if line = strings.TrimSpace(line); line != "" && line[0] != '#' {
			r.readLine(line)
		}
	}
	r.checkLastStep()
	file := lang + ".txt"
	if files[file] == "" {
		file = "en.txt"
	}
	r.lesson.Text = r.readTexts(file, files[file])
	return r.lesson, r.mistakes
}

// reader reads the files of a lesson.
type reader struct {
	lesson   *Lesson
	run      string // the name of the current run
	plain    bool   // the current run is plain: see Step.Plain
	file     string // the file that is being read
	line     int    // the line for which mistakes are reported
	mistakes []Mistake
}

// report records a mistake in the current line.
func (r *reader) report(why string) { r.mistakes = append(r.mistakes, Mistake{r.file, r.line, why}) }

// readLine reads a line of lesson.txt.
func (r *reader) readLine(line string) {
	word, rest, _ := strings.Cut(line, " ")
	rest = strings.TrimSpace(rest)
	l := r.lesson
	switch word {
	case "lesson", "challenge":
		number, part, _ := strings.Cut(rest, " ")
		l.Number, l.Part, l.Challenge = r.readNumber(number), strings.TrimSpace(part), word == "challenge"
		if l.Challenge {
			l.Part = Challenges
		}
		if !slices.Contains(Parts, l.Part) {
			r.report("write the number and the part of the course: \"lesson 4 raft\"; the parts are " + strings.Join(Parts[:len(Parts)-1], ", "))
		}
	case "plain":
		r.plain = true
	case "read":
		l.Read = rest
		if !strings.HasPrefix(rest, "https://") {
			r.report("write an address after \"read\": read https://raft.github.io/raft.pdf")
		}
	case "run":
		r.run, r.plain = strings.TrimSuffix(rest, ".txt"), false
	case "tell", "predict", "do", "decide":
		if rest == "" || strings.Contains(rest, " ") {
			r.report("a step has a name of one word: \"" + word + " crash\"")
		}
		if slices.ContainsFunc(l.Steps, func(s Step) bool { return s.ID == rest }) {
			r.report("there is already a step " + rest)
		}
		r.checkLastStep()
		l.Steps = append(l.Steps, Step{ID: rest, Kind: Kind(word), Run: r.run, Plain: r.plain, Line: r.line})
	default:
		if len(l.Steps) == 0 {
			r.report("the first line is \"lesson 4 raft\"; a step follows it, for example \"tell start\"")
			return
		}
		r.readStepLine(&l.Steps[len(l.Steps)-1], word, rest)
	}
}

// readStepLine reads a line that belongs to a step. word is its first word.
func (r *reader) readStepLine(s *Step, word, rest string) {
	switch {
	case word == "when":
		s.When = r.readFact(rest)
	case word == "show":
		s.Show = strings.Fields(rest)
		for _, part := range s.Show {
			if !slices.Contains(Shown, part) && part != "nothing" {
				r.report("a step can show " + strings.Join(Shown, ", ") + " or nothing, not " + part)
			}
		}
	case word == "until" && s.Kind == Predict:
		s.Until = r.readFact(rest)
	case (word == "right" || word == "wrong") && s.Kind == Predict:
		key, fact, given := strings.Cut(rest, ":")
		a := Answer{Key: strings.TrimSpace(key), Right: word == "right", Line: r.line}
		if given {
			a.Fact = r.readFact(strings.TrimSpace(fact))
		} else if a.Right {
			r.report("the run judges the right answer: write what is true then, \"right " + a.Key + ": n4 is leader\"")
		}
		s.Answers = append(s.Answers, a)
	case word == "goal" && s.Kind == Do:
		s.Goal = r.readFact(rest)
	case word == "buttons" && s.Kind == Do:
		s.Buttons = strings.Fields(rest)
		for _, b := range s.Buttons {
			if !slices.Contains(Buttons, b) && b != "none" {
				r.report("a task can have the buttons " + strings.Join(Buttons, ", ") + " or none, not " + b)
			}
		}
	case word == "solution" && s.Kind == Do:
		s.Solution = append(s.Solution, Line{rest, r.line})
	default:
		r.report("a step of the kind " + string(s.Kind) + " has no line \"" + word + "\"; it has " + allowedLines[s.Kind])
	}
}

// allowedLines are the lines that each kind of step can have.
var allowedLines = map[Kind]string{
	Tell:    "when, show",
	Decide:  "when, show",
	Predict: "when, show, until, right, wrong",
	Do:      "when, show, goal, solution, buttons",
}

// checkLastStep checks the last step once all its lines are read.
func (r *reader) checkLastStep() {
	if len(r.lesson.Steps) == 0 {
		return
	}
	s := &r.lesson.Steps[len(r.lesson.Steps)-1]
	line := r.line
	r.line = s.Line
	right := 0
	for _, a := range s.Answers {
		if a.Right {
			right++
		}
	}
	switch {
	case s.Kind == Predict && (right != 1 || len(s.Answers) < 2 || len(s.Answers) > 4):
		r.report("a question has two to four answers, and one of them is right")
	case s.Kind == Predict && s.Until == nil:
		r.report("add a line \"until\" that says when the run has shown the answer")
	case s.Kind == Do && s.Goal == nil:
		r.report("add a line \"goal\" that says what the reader has to reach")
	case s.Kind == Do && len(s.Solution) == 0:
		r.report("a task needs a solution that the test can play: \"solution at +10ms crash n1\"")
	}
	r.line = line
}

// readFact parses a fact of the current line. It reports a mistake and returns nil if the fact is malformed.
func (r *reader) readFact(text string) *Fact {
	f, err := ParseFact(text)
	if err != nil {
		r.report(err.Error())
		return nil
	}
	f.Line = r.line
	return f
}

// readNumber parses the number of a lesson, and reports a mistake if it is out of range.
func (r *reader) readNumber(word string) int {
	n, err := strconv.Atoi(word)
	if err != nil || n < 1 || n > 99 {
		r.report("write a number from 1 to 99, not \"" + word + "\"")
	}
	return n
}
