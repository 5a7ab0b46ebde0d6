package lesson

import (
	"slices"
	"strconv"
	"strings"

	"parley/consensus/sim/scenario"
	"parley/web/render/model/view"
	"parley/web/texts"
)

// Lesson is a lesson or a challenge in one language.
type Lesson struct {
	Name        string // the name of its folder: "leader-crash"
	Number      int    // orders a teacher's lessons; 0 for those that content/course.txt orders
	IsChallenge bool
	Part        string   // its part of the course: one of Parts
	ReadingURL  string   // further reading, on another site or in a section of PapersPath; "" for none
	Explains    []string // rules, options and operations of the first run's algorithm, which the playground links to this lesson
	Breaks      []string // IDs of rules; for each, the ending offers the run that fails without it
	Steps       []Step
	Text        Text
}

// How long a reader needs on average, in seconds.
const (
	secondsPerWord      = .4 // at 150 words a minute, for readers of a foreign language
	secondsPerCharacter = .2 // at 300 Chinese characters a minute
	secondsPerStep      = 4
	secondsPerQuestion  = 8
	secondsPerTask      = 45
)

// Minutes returns how long the lesson takes, in the language of its texts.
func (l *Lesson) Minutes() int {
	seconds := 0.
	addReadingTime := func(text string) {
		for word := range strings.FieldsSeq(text) {
			seconds += max(secondsPerWord, float64(countChinese(word))*secondsPerCharacter)
		}
	}
	for i := range l.Steps {
		t := &l.Steps[i].Text
		seconds += secondsPerStep
		addReadingTime(strings.Join(append([]string{t.Title, t.Question, t.SolvedText}, t.Paragraphs...), " "))
		for j, a := range t.Answers {
			addReadingTime(a.Text)
			if j == 0 {
				addReadingTime(a.Why) // a reader sees only one explanation
			}
		}
		switch l.Steps[i].Kind {
		case Predict, Decide:
			seconds += secondsPerQuestion
		case Do:
			seconds += secondsPerTask
		}
	}
	return max(1, int(seconds/60+.5))
}

// countChinese returns the number of Chinese characters in a text.
func countChinese(text string) (count int) {
	const firstChinese = 0x2e80 // the beginning of the CJK blocks of Unicode
	for _, r := range text {
		if r >= firstChinese {
			count++
		}
	}
	return count
}

// Challenges is the part of the course that holds the challenges. It is the last one.
const Challenges = "challenges"

// Systems is the part of the course about real systems.
const Systems = "systems"

// OwnPart is the part for the lessons that a teacher adds to a site.
const OwnPart = "own"

// Parts are the parts of the course, in their order.
var Parts = []string{OwnPart, "why", "raft", "paxos", "more", Systems, "liars", "go", Challenges}

// CoreParts are the parts that everyone should take. Each ends with practice. The parts after them are optional tracks.
var CoreParts = []string{"why", "raft", "paxos"}

// CoursePath is the address of the course's overview.
const CoursePath = "learn"

// IndexPath returns the address of the page that lists a part of the course.
func IndexPath(part string) string {
	switch part {
	case Systems:
		return CoursePath + "/" + part
	case Challenges:
		return PracticePath + "/" + part
	}
	return CoursePath
}

// Heading returns the label above the lesson's steps, such as "Lessons · Raft".
func (l *Lesson) Heading(lang *texts.Language) string {
	part := lang.Get("learn.part." + l.Part)
	switch {
	case IndexPath(l.Part) != CoursePath:
		return part
	case l.Part == OwnPart && l.Number > 0:
		return lang.Get("learn.lesson", "n", strconv.Itoa(l.Number), "part", part)
	}
	return lang.Get("learn.title") + " · " + part
}

// Kind is what the reader has to do in a step.
type Kind string

// The kinds of steps.
const (
	Tell    Kind = "tell"    // a text that the reader only reads
	Predict Kind = "predict" // a question; the run shows which answer is right
	Do      Kind = "do"      // a task on the live cluster
	Decide  Kind = "decide"  // the reader answers a request in the place of a node
)

// Step is a step of a lesson.
type Step struct {
	ID            string // its section in the texts
	Kind          Kind
	Run           string         // the file of its run, without .txt
	Stage         scenario.Stage // the picture that the lesson names, if any
	Simplified    bool           // no terms, and only the tallies in Quorums, for lessons that explain neither
	Options       []string       // the options that "show options" names; nil: the algorithm's defining options
	When          *Fact          // the step begins when this becomes true; nil: as soon as the step before ends
	Until         *Fact          // Predict: the run plays until this is true; then the answer can be seen
	Goal          *Fact          // Do: the task is solved when this is true
	Fail          *Fact          // Do: the goal is out of reach when this is true; may be nil
	StartsPaused  bool           // Do: the run waits for the reader's first move
	Answers       []Answer       // Predict
	Solution      []Line         // Do: lines of a script; "at +20ms" is 20 ms after the beginning of the step
	Buttons       []string       // Do: the buttons below the cluster that the task needs; nil: all
	VisiblePanels []string       // the ShowablePanels that are visible in this step
	Text          Section
	Line          int // its first line in lesson.txt

	Quorums [2]view.NamedQuorum // the groups of nodes that the picture shades in this step
	Pointer view.Pointer        // the nodes or entries that the picture frames in this step
	IsCover bool                // the end of this step is the lesson's picture in the library
}

// FactLines returns the facts of the step, each with its line in lesson.txt.
func (s *Step) FactLines() map[*Fact]int {
	facts := map[*Fact]int{}
	for _, f := range []*Fact{s.When, s.Until, s.Goal, s.Fail} {
		if f != nil {
			facts[f] = f.Line
		}
	}
	for _, a := range s.Answers {
		if a.Fact != nil {
			facts[a.Fact] = a.Line
		}
	}
	return facts
}

// Line is a line of lesson.txt.
type Line struct {
	Text   string
	Number int
}

// Answer is an answer of a Predict step.
type Answer struct {
	Key     string // names its text in the step's section
	IsRight bool
	Fact    *Fact // true at the end of the step if the answer is right; nil for a wrong answer that the run cannot check
	Line    int
}

// ShowablePanels are the panels of the page that a step can show.
var ShowablePanels = []string{"logs", LargeLogs, Board, "timeline", "clients", "rules", "code", "store", Options}

// sharePictures shows each picture that a step names in all steps, so that the lesson keeps one layout.
func (l *Lesson) sharePictures() {
	for _, picture := range []string{"logs", LargeLogs, Board, "timeline", Options} {
		shows := func(s Step) bool { return slices.Contains(s.VisiblePanels, picture) }
		isShown := slices.ContainsFunc(l.Steps, shows)
		for i := range l.Steps {
			if s := &l.Steps[i]; isShown && !shows(*s) {
				s.VisiblePanels = append(s.VisiblePanels, picture)
			}
		}
	}
}

// LargeLogs gives the logs most of the stage. On a phone they take the place of the cluster.
const LargeLogs = "large-logs"

// LogsRole returns what the logs are to a step, which decides what a phone shows: "large" if they are [LargeLogs],
// "subject" if the step points at an entry, "context" otherwise, and "" if they are not shown.
func LogsRole(areShown, areLarge bool, pointer view.Pointer) string {
	switch {
	case areLarge:
		return "large"
	case !areShown:
		return ""
	case pointer.Entry != 0:
		return "subject"
	}
	return "context"
}

// LogsRole returns the [LogsRole] for the panels that the step names.
func (s *Step) LogsRole() string {
	return LogsRole(slices.Contains(s.VisiblePanels, "logs"), slices.Contains(s.VisiblePanels, LargeLogs), s.Pointer)
}

// Board replaces the cluster with the picture of a practice problem.
const Board = "board"

// Options names the run's algorithm and its defining options above the picture.
const Options = "options"

// Buttons are the buttons below the cluster that a task can name, by their names in the page.
var Buttons = []string{"request", "duel", "crash-leader", "minority", "partition", "heal", "restart-all"}
