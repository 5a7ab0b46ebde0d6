package lesson

import (
	"slices"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/web/render/model/view"
)

// Diagnostic is something that is wrong in a file of a lesson.
type Diagnostic struct {
	File string
	Line int // 0: it belongs to no line
	Why  string
}

// Error returns "FILE:LINE: what is wrong".
func (m Diagnostic) Error() string {
	if m.Line == 0 {
		return m.File + ": " + m.Why
	}
	return m.File + ":" + strconv.Itoa(m.Line) + ": " + m.Why
}

// StepsFile is the name of the file with the steps of a lesson.
const StepsFile = "lesson.txt"

// Parse reads a lesson in a language, or in English if that translation is missing or lacks a step or an answer.
// It returns as much of the lesson as it could read, and all mistakes.
func Parse(name string, files Files, lang string) (*Lesson, []Diagnostic) {
	p := parser{lesson: &Lesson{Name: name}, files: files, runName: "run", fileName: StepsFile}
	p.stepIDs, p.optionsByRun = map[string]bool{}, map[string]map[string]bool{}
	for _, line := range scenario.Lines(files[StepsFile]) {
		p.lineNumber++
		if line = strings.TrimSpace(scenario.PlainSpaces(line)); line != "" && line[0] != '#' {
			p.readLine(line)
		}
	}
	p.checkLastStep()
	if p.lesson.Part != "" { // a question page is not part of the course, and has a figure for each run
		p.lesson.sharePictures()
	}
	stepMistakes := len(p.mistakes)
	p.lesson.Text = p.readTexts(lang+".txt", files[lang+".txt"])
	// A translation that only lags behind the steps gives way to English. Any other mistake in it is reported.
	if p.gapCount > 0 && p.gapCount == len(p.mistakes)-stepMistakes {
		p.mistakes = p.mistakes[:stepMistakes]
		p.lesson.Text = p.readTexts("en.txt", files["en.txt"])
	}
	return p.lesson, p.mistakes
}

// parser reads the files of a lesson.
type parser struct {
	lesson     *Lesson
	files      Files
	runName    string         // the run of the steps that follow
	stage      scenario.Stage // the stage of the steps that follow
	simplified bool           // the value of Step.Simplified for the steps that follow
	options    []string       // the value of Step.Options for the steps that follow
	fileName   string         // the file that is being read
	lineNumber int            // the line for which mistakes are reported
	mistakes   []Diagnostic
	gapCount   int // how many of the mistakes are from reportGap

	stepIDs      map[string]bool
	optionsByRun map[string]map[string]bool // see runOptions
}

// reportDiagnostic records a mistake in the current line.
func (p *parser) reportDiagnostic(why string) {
	p.mistakes = append(p.mistakes, Diagnostic{p.fileName, p.lineNumber, why})
}

// reportGap records that a file of texts is missing, or lacks a step or an answer.
func (p *parser) reportGap(why string) {
	p.gapCount++
	p.reportDiagnostic(why)
}

// readLine reads a line of lesson.txt.
func (p *parser) readLine(line string) {
	word, rest := scenario.CutWord(line)
	l := p.lesson

	switch word {
	case "lesson", "challenge":
		p.readHeading(word, rest)
	case "explains":
		l.Explains = append(l.Explains, strings.Fields(rest)...)
	case "breaks":
		l.Breaks = append(l.Breaks, strings.Fields(rest)...)
	case "plain":
		p.simplified = true
	case "options":
		p.options = strings.Fields(rest)
		for _, name := range p.options {
			if !p.runOptions()[name] {
				p.reportDiagnostic("set the option " + name + " in " + p.runName + ".txt, even if it has its default value")
			}
		}
	case "stage":
		p.stage = scenario.Stage(rest)
		if !scenario.IsStage(rest) {
			names := slices.DeleteFunc(slices.Clone(scenario.Views), func(name string) bool { return !scenario.IsStage(name) })
			p.reportDiagnostic("name one of these stages: " + strings.Join(names, ", "))
		}
	case "read":
		l.ReadingURL = rest
		if !strings.HasPrefix(rest, "https://") && !strings.HasPrefix(rest, PapersPath+"#") {
			p.reportDiagnostic("write an address after \"read\": read https://raft.github.io/raft.pdf")
		}
	case "run":
		p.runName = strings.TrimSuffix(rest, ".txt")
		p.simplified, p.options = false, nil
	case "tell", "predict", "do", "decide":
		p.beginStep(Kind(word), rest)
	default:
		if len(l.Steps) == 0 {
			p.reportDiagnostic("the first line is \"lesson raft\"; a step follows it, for example \"tell start\"")
			return
		}
		p.readStepLine(&l.Steps[len(l.Steps)-1], word, rest)
	}
}

// runOptions returns the options that the current run sets. It reads each script only once.
func (p *parser) runOptions() map[string]bool {
	if p.optionsByRun[p.runName] == nil {
		options := map[string]bool{}
		for _, line := range scenario.Lines(p.files[p.runName+".txt"]) {
			words := strings.Fields(line)
			if i := slices.Index(words, "option"); i >= 0 && i+1 < len(words) {
				options[words[i+1]] = true
			}
		}
		p.optionsByRun[p.runName] = options
	}
	return p.optionsByRun[p.runName]
}

// readHeading reads the first line, such as "lesson raft", "lesson 4 own" or "challenge". word is its first word.
func (p *parser) readHeading(word, rest string) {
	l := p.lesson
	if number, part, _ := strings.Cut(rest, " "); strings.ContainsAny(number, "0123456789") || part != "" {
		l.Number, rest = p.readNumber(number), part
	}
	l.IsChallenge = word == "challenge"
	l.Part = strings.TrimSpace(rest)
	if l.IsChallenge && l.Part == "" {
		l.Part = Challenges
	}
	if !slices.Contains(Parts, l.Part) {
		p.reportDiagnostic("write the part of the course: \"lesson raft\"; the parts are " +
			strings.Join(Parts[:len(Parts)-1], ", "))
	}
}

// beginStep checks the step before, which is now complete, and adds a new one.
func (p *parser) beginStep(kind Kind, id string) {
	l := p.lesson
	if id == "" || strings.Contains(id, " ") {
		p.reportDiagnostic("a step has a name of one word: \"" + string(kind) + " crash\"")
	}
	if p.stepIDs[id] {
		p.reportDiagnostic("there is already a step " + id)
	}
	p.stepIDs[id] = true
	p.checkLastStep()
	l.Steps = append(l.Steps, Step{ID: id, Kind: kind, Run: p.runName, Stage: p.stage, Simplified: p.simplified, Options: p.options, Line: p.lineNumber})
}

// readStepLine reads a line that belongs to a step. word is its first word.
func (p *parser) readStepLine(step *Step, word, rest string) {
	switch {
	case word == "when":
		step.When = p.readFact(rest)
	case word == "show":
		step.VisiblePanels = strings.Fields(rest)
		for _, panel := range step.VisiblePanels {
			if !slices.Contains(ShowablePanels, panel) {
				p.reportDiagnostic("a step can show " + strings.Join(ShowablePanels, ", ") + ", not " + panel)
			}
		}
	case word == "quorum" && step.Kind != Do:
		p.readQuorum(step, rest)
	case word == "point" && step.Kind != Do:
		nodes, words := p.readNodes(rest)
		step.Pointer = view.Pointer{Nodes: nodes}
		if len(words) == 2 && words[0] == "entry" {
			step.Pointer.Entry = consensus.Index(p.readNumber(words[1]))
			words = nil
		}
		if nodes.Len() == 0 || len(words) > 0 {
			p.reportDiagnostic("expected nodes, and optionally an entry of their logs: \"point n1 n2 entry 2\"")
		}
	case word == "cover" && step.Kind != Do:
		step.IsCover = true
	case word == "until" && step.Kind == Predict:
		step.Until = p.readFact(rest)
	case (word == "right" || word == "wrong") && step.Kind == Predict:
		step.Answers = append(step.Answers, p.readAnswer(word, rest))
	case word == "goal" && step.Kind == Do:
		step.Goal = p.readFact(rest)
	case word == "fail" && step.Kind == Do:
		step.Fail = p.readFact(rest)
	case word == "paused" && step.Kind == Do:
		step.StartsPaused = true
	case word == "buttons" && step.Kind == Do:
		step.Buttons = strings.Fields(rest)
		for _, b := range step.Buttons {
			if !slices.Contains(Buttons, b) && b != "none" {
				p.reportDiagnostic("a task can have the buttons " + strings.Join(Buttons, ", ") + " or none, not " + b)
			}
		}
	case word == "solution" && step.Kind == Do:
		step.Solution = append(step.Solution, Line{rest, p.lineNumber})
	default:
		p.reportDiagnostic("a step of the kind " + string(step.Kind) + " has no line \"" + word + "\"; it has " +
			allowedLines[step.Kind])
	}
}

// readNodes reads the nodes with which a text begins, and returns the other words.
func (p *parser) readNodes(text string) (nodes consensus.NodeSet, words []string) {
	for words = strings.Fields(text); len(words) > 0 && words[0][0] == 'n'; words = words[1:] {
		nodes.Add(consensus.NodeID(p.readNumber(words[0][1:])))
	}
	return nodes, words
}

// quorumKinds are the words for what the nodes of a quorum do, and whether a value follows the word.
var quorumKinds = map[string]bool{"have": true, "accept": true, "chosen": true, "for": true, "votes": false, "promises": false}

// readQuorum reads what follows the word "quorum", such as "n1 n2 n3 have x=1".
func (p *parser) readQuorum(step *Step, text string) {
	nodes, words := p.readNodes(text)
	q := view.NamedQuorum{Nodes: nodes}
	if len(words) > 0 {
		q.Kind, q.Value = words[0], strings.Join(words[1:], " ")
	}
	free := slices.Index(step.Quorums[:], view.NamedQuorum{})
	switch hasValue, isKind := quorumKinds[q.Kind]; {
	case q.Nodes.Len() == 0 || !isKind || hasValue != (q.Value != ""):
		p.reportDiagnostic("expected nodes, then votes, promises, or a value after have, accept, chosen or for: \"quorum n1 n2 n3 have x=1\"")
	case free < 0:
		p.reportDiagnostic("a step can show at most two quorums")
	default:
		step.Quorums[free] = q
	}
}

// readAnswer reads a line such as "right n4: n4 is leader". word is its first word.
func (p *parser) readAnswer(word, rest string) Answer {
	key, fact, hasFact := strings.Cut(rest, ":")
	a := Answer{Key: strings.TrimSpace(key), IsRight: word == "right", Line: p.lineNumber}
	if hasFact {
		a.Fact = p.readFact(strings.TrimSpace(fact))
	} else if a.IsRight {
		p.reportDiagnostic("the run judges the right answer: write what is true then, \"right " + a.Key + ": n4 is leader\"")
	}
	return a
}

// allowedLines are the lines that each kind of step can have.
var allowedLines = map[Kind]string{
	Tell:    "when, show, point, quorum, cover",
	Decide:  "when, show, point, quorum, cover",
	Predict: "when, show, point, quorum, cover, until, right, wrong",
	Do:      "when, show, goal, fail, paused, solution, buttons",
}

// The bounds of the number of answers to a question.
const answersMin, answersMax = 2, 4

// checkLastStep checks the last step once all its lines are read.
func (p *parser) checkLastStep() {
	if len(p.lesson.Steps) == 0 {
		return
	}
	s := &p.lesson.Steps[len(p.lesson.Steps)-1]
	savedLine := p.lineNumber
	p.lineNumber = s.Line
	rightCount := 0
	for _, a := range s.Answers {
		if a.IsRight {
			rightCount++
		}
	}
	answerCountOK := len(s.Answers) >= answersMin && len(s.Answers) <= answersMax
	switch {
	case s.Kind == Predict && (rightCount != 1 || !answerCountOK):
		p.reportDiagnostic("a question has two to four answers, and one of them is right")
	case s.Kind == Predict && s.Until == nil:
		p.reportDiagnostic("add a line \"until\" that says when the run has shown the answer")
	case s.Kind == Do && s.Goal == nil:
		p.reportDiagnostic("add a line \"goal\" that says what the reader has to reach")
	case s.Kind == Do && len(s.Solution) == 0:
		p.reportDiagnostic("a task needs a solution that the test can play: \"solution at +10ms crash n1\"")
	}
	p.lineNumber = savedLine
}

// readFact parses a fact of the current line. It reports a mistake and returns nil if the fact is malformed.
func (p *parser) readFact(text string) *Fact {
	f, err := ParseFact(text)
	if err != nil {
		p.reportDiagnostic(err.Error())
		return nil
	}
	f.Line = p.lineNumber
	return f
}

// readNumber parses the number of a lesson, and reports a mistake if it is out of range.
func (p *parser) readNumber(word string) int {
	n, err := strconv.Atoi(word)
	if err != nil || n < 1 || n > 99 {
		p.reportDiagnostic("write a number from 1 to 99, not \"" + word + "\"")
	}
	return n
}
