package page

import (
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/web/lesson"
	"parley/web/player"
	"parley/web/texts"
	"parley/web/view"
)

// Lesson is the page as a lesson. The run goes from step to step, and a card explains each step.
// In a task the reader acts on a run of their own, which begins at the step.
type Lesson struct {
	playground
	*player.Player // moves the run of a task; Lesson itself moves the run between two steps

	Name     string         // the name of the lesson's folder; "" for a story
	Plan     *lesson.Lesson // nil while it is loading
	Failure  string         // why the lesson cannot be shown; "" if it can
	Current  int            // the step that the card shows, from 0; len(Plan.Steps) is the end
	Revealed bool           // the run has shown the answer of this step, or the task is solved
	Hints    int            // how many hints of the task are open
	Actions  int            // how many actions the reader has used in the task
	Chosen   map[int]string // what the reader answered, by step: the key of an answer, "yes" or "no"
	Solution string         // a solution from the address: "for" and a time, then one line for each action
	Copied   bool           // the reader has copied a link to the solution

	files      lesson.Files
	locatedRun string         // the name of the open run once its steps are located; otherwise ""
	firstStep  int            // the index of the first step of that run
	places     []lesson.Place // where the steps of that run begin, from firstStep on
	legs       []lesson.Leg   // the legs that remain while the run plays to the next step
	onArrival  func()         // is called at the end of the last leg
	judging    bool           // the run that was opened is being judged
	spokenUpTo int            // the number of events that were announced to a screen reader
	task       *task          // the task that the reader works on; may be nil
	folds      Folds          // the folds of the playground, to restore on leaving
	ownHistory []version      // in a story: the undo history of the visitor's own run
	brokenAt   consensus.Time // in a story: when a promise breaks; 0 if none does
	moments    []view.Cursor  // in a story: the moment of each step
}

// isStory reports whether the lesson explains a run that a search has found. Such a lesson has no name.
func (l *Lesson) isStory() bool { return l.Name == "" }

// lessonFolds hides the parts of the page that a lesson shows only when a step asks for them.
var lessonFolds = Folds{Drawer: true, Panels: true, Logs: true, Diagram: true}

// lessonPath begins the address of a lesson.
const lessonPath = "learn/"

// AnswerShown is recorded as the answer of a reader who let the run show the right one.
const AnswerShown = "shown"

// keptLesson, followed by the name of a lesson, is the storage key of the visitor's progress. The value is the number
// of a step, or "done". The catalogue of lessons reads it.
const keptLesson = "lesson."

// Lesson returns the open lesson, or nil if the page is in another mode.
func (p *Page) Lesson() *Lesson {
	l, _ := p.Mode.(*Lesson)
	return l
}

// IsLesson reports whether an address is that of a lesson.
func IsLesson(address string) bool { return strings.HasPrefix(address, lessonPath) }

// EnterLesson opens the lesson of an address, such as learn/leader-crash/3. Without a step, it continues
// where the visitor left the lesson.
func (p *Page) EnterLesson(address string) {
	address, solution, _ := strings.Cut(address, "#")
	name, step, _ := strings.Cut(strings.TrimPrefix(address, lessonPath), "/")
	solution = lesson.Unescape(solution)
	if l := p.Lesson(); l != nil && l.Name == name && l.Plan != nil {
		l.Current, l.Solution = stepIndex(step), solution
		l.GoTo(l.Current)
		return
	}
	if p.pausedLesson != nil && p.pausedLesson.Name == name && solution == "" {
		p.BackToLesson()
		return
	}
	l := p.newLesson(name)
	l.Solution = solution
	if step == "" {
		step = p.storage.Kept(keptLesson + name)
	}
	p.outside.Lesson(name, func(text, why string) {
		if p.Mode == l {
			l.handleFiles(text, why, stepIndex(step))
		}
	})
}

// newLesson enters a lesson that has no steps yet. The story of a run that was found has no name.
func (p *Page) newLesson(name string) *Lesson {
	p.leaveRun()
	p.pendingOrigin, p.Share.Origin = nil, nil
	l := &Lesson{playground: playground{p}, Player: p.Player, Name: name, Chosen: map[int]string{}, folds: p.Fold}
	p.enter(l, l)
	l.resetPage()
	return l
}

// firstLesson is for visitors who have never heard of consensus.
const firstLesson = "two-copies"

// OffersFirstLesson reports whether the page offers the first lesson. It does so until the visitor has injected a fault
// or begun a lesson.
func (p *Page) OffersFirstLesson() bool {
	_, inPlayground := p.Mode.(playground)
	isNewVisitor := !p.HasActed && p.storage.Kept(keptHasLearned) == ""
	isDefaultRun := !p.Side().Traced && p.ownSide() == nil && p.Share.Origin == nil
	return inPlayground && isNewVisitor && isDefaultRun
}

// StartLearning opens the first lesson.
func (p *Page) StartLearning() { p.openLesson(firstLesson) }

// openLesson opens a lesson at an address of its own.
func (p *Page) openLesson(name string) {
	address := lessonPath + name + "/1"
	p.outside.Show(address, false)
	p.EnterLesson(address)
}

// ToggleFullScreen enters or leaves full-screen mode.
func (p *Page) ToggleFullScreen() { p.outside.Enlarge() }

// stepIndex converts the number of a step in an address, which counts from 1, to an index.
func stepIndex(text string) int {
	n, _ := strconv.Atoi(text)
	return max(0, n-1)
}

// resetPage resets the history, the folds and the speed for the lesson.
func (l *Lesson) resetPage() {
	p := l.page
	p.history, p.Popover, p.pausedLesson = history{}, Popover{}, nil
	p.Fold = lessonFolds
	l.SetSpeed(view.SpeedDefault)
	l.Hurry, l.Urgent = true, true
}

// handleFiles handles the fetched files of the lesson, or the reason why they are missing, and goes to a step.
func (l *Lesson) handleFiles(text, why string, step int) {
	l.Urgent = true
	if l.files = lesson.Unbundle(text); why == "" && l.files["lesson.txt"] == "" {
		why = texts.Get("learn.none")
	}
	if l.Failure = why; why != "" {
		return
	}
	l.Plan, _ = planOf(l.Name, text)
	l.Current = min(step, len(l.Plan.Steps))
	l.showParts()
	if l.Sides[0].Ready {
		l.GoTo(l.Current)
	}
}

// Traits says that the reader owns the run.
func (l *Lesson) Traits() Traits { return Traits{Own: true} }

// Begin opens the run of the step, once the worker is ready and the lesson is loaded.
func (l *Lesson) Begin(s *player.Side, why string) {
	switch {
	case why != "":
		l.Failure = why
	case l.Plan == nil:
	case s.Script != "":
		l.page.open(s, s.Script) // the worker is ready now
	default:
		l.GoTo(l.Current)
	}
}

// Take handles a frame from the worker. When a run has been opened and judged, it shows the step.
func (l *Lesson) Take(s *player.Side, f frame.Frame, number uint32) {
	opening := l.Phase != player.Running
	l.playground.Take(s, f, number)
	if _, ok := f.(frame.Acted); ok && l.task != nil {
		l.Actions, l.legs = l.usedActions(), nil
	}
	if l.Plan == nil || l.Phase != player.Running && !l.judging || !opening {
		return
	}
	// The worker must first check the answers that clients got, because steps can depend on the result.
	_, _, l.judging = s.Run.Unjudged()
	if l.judging {
		l.Phase = player.Opening
		s.Judge()
		return
	}
	l.Phase = player.Running
	l.handleOpened(s)
}

// handleOpened starts the task in the run that was opened, or else locates the steps in it and shows the current one.
func (l *Lesson) handleOpened(s *player.Side) {
	l.Urgent = true
	if l.Current == len(l.Plan.Steps) {
		return
	}
	if t := l.task; t != nil {
		t.judge = l.newJudge(s)
		l.Actions = l.usedActions()
		if t.showsSolution {
			l.demonstrate(s)
			return
		}
		if l.checkGoal(); l.Solution != "" && !l.Revealed && !l.Playing {
			l.Fail(texts.Get("learn.unsolved"))
		}
		return
	}
	l.locatedRun, l.firstStep = l.Plan.Steps[l.Current].Run, l.Current
	for l.firstStep > 0 && l.Plan.Steps[l.firstStep-1].Run == l.locatedRun {
		l.firstStep--
	}
	end := l.firstStep
	for end < len(l.Plan.Steps) && l.Plan.Steps[end].Run == l.locatedRun {
		end++
	}
	l.places, _ = lesson.Locate(l.Plan.Steps[l.firstStep:end], &s.Run, lesson.ScriptLength(l.files[l.locatedRun+".txt"]))
	if l.Current-l.firstStep >= len(l.places) {
		l.Failure = texts.Get("learn.broken")
		return
	}
	l.GoTo(l.Current)
}

// Explore opens the playground at the moment that is shown. BackToLesson leads back.
func (l *Lesson) Explore() {
	if l.Phase != player.Running {
		return
	}
	l.Frontier = l.T()
	l.page.exitLesson()
	if l.isStory() {
		l.page.offerUndo(texts.Get("story.explore"))
	}
	l.page.outside.Show("", false)
}

// exitLesson switches to the playground if a lesson is open. It keeps the run. After a story, Undo leads to the
// visitor's own run.
func (p *Page) exitLesson() {
	l := p.Lesson()
	if l == nil {
		return
	}
	l.legs, l.locatedRun, l.task, l.Playing = nil, "", nil, false
	p.enter(playground{p}, p.Player)
	p.Fold = l.folds
	if l.isStory() {
		p.history.past = l.ownHistory
	} else if l.Plan != nil {
		p.pausedLesson = l
	}
}

// PausedLesson returns the lesson from which the playground was opened, nil for none.
func (p *Page) PausedLesson() *Lesson { return p.pausedLesson }

// BackToLesson returns from the playground to the lesson.
func (p *Page) BackToLesson() {
	l := p.pausedLesson
	if l == nil {
		return
	}
	p.leaveRun()
	p.enter(l, l)
	l.resetPage()
	l.GoTo(l.Current)
}
