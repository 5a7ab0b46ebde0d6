package page

import (
	"cmp"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/web/lesson"
	"parley/web/player"
	"parley/web/texts"
	"parley/web/view"
)

// Lesson is the page as a lesson. The run goes from step to step, and a card says something at each.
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
	locatedRun string // the name of the open run once its steps are located; otherwise ""
	firstStep  int    // the first step of that run
	places     []lesson.Place
	legs       []lesson.Leg   // the legs that remain while the run plays to the next step
	onArrival  func()         // is called at the end of the last leg
	judging    bool           // the run that was opened is being judged
	spokenUpTo int            // the event up to which a screen reader was told
	task       *task          // the task that the reader works on; may be nil
	folds      Folds          // the folds of the playground, to restore on leaving
	ownHistory []version      // in a story: the undo history of the visitor's own run
	brokenAt   consensus.Time // in a story: when a promise breaks; 0 if none does
	moments    []view.Cursor  // in a story: the moment of each step
}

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

// EnterLesson opens the lesson of an address, such as learn/leader-crash/3. Without a step it goes on
// where the visitor has left it.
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
	p.endComparison()
	p.pendingOrigin, p.Share.Origin, p.Share.Open, p.Player.List = nil, nil, false, nil
	p.closeOwn()
	l := &Lesson{playground: playground{p}, Player: p.Player, Name: name, Chosen: map[int]string{}, folds: p.Fold}
	if before := p.Lesson(); before != nil {
		l.folds = before.folds
	}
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
	return inPlayground && !p.HasActed && !p.Side().Traced && p.ownSide() == nil && p.Share.Origin == nil && p.storage.Kept(keptHasLearned) == ""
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

// Begin opens the run of the step, once the worker and the lesson are there.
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

// handleOpened is called when the run that was opened is ready to be shown.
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

// countActions returns the number of actions of a script.
func countActions(script string) int { return strings.Count(script, "\nat ") }

// usedActions returns how many actions the reader has used so far.
func (l *Lesson) usedActions() int { return countActions(l.Sides[0].Script) - l.task.givenActions }

// place returns where a step stands in its run.
func (l *Lesson) place(step int) *lesson.Place { return &l.places[step-l.firstStep] }

// GoTo shows the beginning of a step, and puts it into the address bar.
func (l *Lesson) GoTo(step int) {
	steps := l.Plan.Steps
	if step != l.Current {
		l.Solution = ""
	}
	l.Current, l.legs, l.Urgent = max(0, min(step, len(steps))), nil, true
	if l.Current == len(steps) {
		l.Playing, l.Revealed, l.task, l.locatedRun = false, false, nil, ""
		if l.Phase != player.Running { // the page was opened at the end of the lesson
			script := l.files[steps[l.Current-1].Run+".txt"]
			l.reopen(script, player.Goal{Cursor: lesson.ScriptLength(script), Frontier: lesson.ScriptLength(script)})
		}
		l.announceStep()
		return
	}
	s := &steps[l.Current]
	if l.task != nil || l.locatedRun != s.Run || l.Place() == nil { // Place is nil if the run has not reached the step
		l.task, l.locatedRun = nil, ""
		script := l.files[s.Run+".txt"]
		l.reopen(script, player.Goal{Frontier: lesson.ScriptLength(script)})
		return
	}
	place := l.place(l.Current)
	l.Playing, l.Hints, l.Revealed = false, 0, s.Kind != lesson.Do && l.Chosen[l.Current] != ""
	at := place.At
	if l.Revealed {
		at = place.Until
	}
	l.Show(at)
	if l.moments != nil { // a story stops at one event, even if others have the same time
		l.ShowAt(l.Sides[0], l.moments[l.Current])
	}
	l.page.placeWindow()
	l.announceStep()
	if s.Kind == lesson.Do {
		l.startTask()
	}
}

// reopen opens a script and takes it to a moment.
func (l *Lesson) reopen(script string, goal player.Goal) {
	l.page.history, l.page.Share.Origin, l.Goal = history{}, nil, &goal
	l.page.open(l.Sides[0], script)
}

// address returns the address of the step.
func (l *Lesson) address() string { return lessonPath + l.Name + "/" + strconv.Itoa(l.Current+1) }

// announceStep is called when the card shows another step.
func (l *Lesson) announceStep() {
	p, progress := l.page, strconv.Itoa(l.Current+1)
	p.Share.Open, p.Popover = false, Popover{}
	if l.Name == "" {
		l.showParts()
		l.speak()
		return
	}
	address := l.address()
	if l.Solution != "" {
		address += "#" + lesson.Escape(l.Solution)
	}
	p.outside.Show(address, true)
	if l.Current == len(l.Plan.Steps) {
		progress = "done"
	}
	p.storage.Keep(keptHasLearned, "yes")
	if p.storage.Kept(keptLesson+l.Name) != "done" {
		p.storage.Keep(keptLesson+l.Name, progress)
	}
	l.showParts()
	l.speak()
}

// showParts shows the parts of the page that the steps so far have asked for.
func (l *Lesson) showParts() {
	p, shown := l.page, []string(nil)
	for i := range l.Plan.Steps[:min(l.Current+1, len(l.Plan.Steps))] {
		if s := l.Plan.Steps[i].Show; s != nil || p.Narrow && l.Name != "" { // a narrow screen has room for them in this step only
			shown = s
		}
	}
	if p.Narrow && l.Current == len(l.Plan.Steps) {
		shown = nil
	}
	p.Fold = lessonFolds
	for _, part := range shown {
		switch part {
		case "logs":
			p.Fold.Logs = false
		case "diagram":
			p.Fold.Diagram = false
		case "nothing":
		default:
			p.Fold.Panels, p.Tab = false, Tab(part)
		}
	}
}

// speak tells a screen reader what has happened, and then the step.
func (l *Lesson) speak() {
	s := l.Sides[0]
	speech := ""
	if l.Phase == player.Running && l.spokenUpTo < s.Cursor.Events {
		speech = s.Run.Announcement(l.spokenUpTo, s.Cursor.Events) + " "
	}
	l.spokenUpTo = s.Cursor.Events
	if l.Current < len(l.Plan.Steps) {
		text := &l.Plan.Steps[l.Current].Text
		speech += l.Fill(strings.Join(append([]string{text.Title + "."}, append(text.Paragraphs, text.Question)...), " "))
	}
	l.Spoken = strings.ReplaceAll(speech, "**", "")
}

// Fill replaces the placeholders in a text of this step by what was true when the step began.
func (l *Lesson) Fill(text string) string { return l.fill(text, false) }

// Explain is Fill for a text that is read once the answer can be seen, or the task is solved.
func (l *Lesson) Explain(text string) string { return l.fill(text, true) }

func (l *Lesson) fill(text string, after bool) string {
	if l.Place() == nil {
		return lesson.BlankPlaceholders(text)
	}
	steps := l.Plan.Steps[l.firstStep : l.firstStep+len(l.places)]
	v := lesson.ValuesAt(&l.Sides[0].Run, steps, l.places, l.Current-l.firstStep, after)
	if l.task != nil && after {
		v.Now, v.Node, v.Actions, v.Best = l.T(), l.task.judge.Who, l.Actions, len(steps[l.Current-l.firstStep].Solution)
	}
	filled, _ := v.Fill(text)
	return filled
}

// IsPlain reports whether the ring labels nodes with their names instead of their terms.
func (l *Lesson) IsPlain() bool {
	return l.Plan != nil && l.Plan.Steps[min(l.Current, len(l.Plan.Steps)-1)].Plain
}

// Place returns where the step stands in its run, nil as long as that is not known.
func (l *Lesson) Place() *lesson.Place {
	if l.Plan == nil || l.Current >= l.firstStep+len(l.places) || l.Current < l.firstStep {
		return nil
	}
	return l.place(l.Current)
}

// NextLesson returns the name and the title of the next lesson, "" if there is none.
func (l *Lesson) NextLesson() (name, title string) {
	name, title, _ = strings.Cut(strings.TrimSpace(l.files[lesson.NextFile]), "\n")
	return name, title
}

// HasTask reports whether the reader can act on the cluster.
func (l *Lesson) HasTask() bool { return l.task != nil }

// IsMoving reports whether the run is on its way to another step, or to an answer.
func (l *Lesson) IsMoving() bool { return l.legs != nil }

// playTo plays the run up to a moment, and then calls a function.
func (l *Lesson) playTo(to consensus.Time, then func()) {
	legs, _ := lesson.PlanLegs(&l.Sides[0].Run, l.T(), to)
	if l.ReducedMotion || len(legs) == 0 {
		l.Show(to)
		then()
		return
	}
	l.legs, l.onArrival, l.Playing, l.Follow, l.Urgent = legs, then, true, true, true
}

// skipToArrival jumps to the moment to which travel is playing.
func (l *Lesson) skipToArrival() {
	l.Show(l.legs[len(l.legs)-1].To)
	l.legs, l.Playing, l.Urgent = nil, false, true
	l.onArrival()
}

// Tick moves the run on, and checks whether the task is solved.
func (l *Lesson) Tick(real consensus.Duration) {
	switch {
	case l.Phase != player.Running:
	case l.legs != nil:
		t, left := lesson.PlayLegs(l.legs, l.T(), real)
		if len(left) == 0 {
			l.skipToArrival()
			return
		}
		l.legs = left
		l.Show(t)
	case l.task != nil:
		l.Player.Tick(l.skim(real))
		l.checkGoal()
	}
}

// AwaitsAnswer reports whether the step waits for an answer.
func (l *Lesson) AwaitsAnswer() bool {
	return l.Place() != nil && !l.Revealed && l.legs == nil && (l.Plan.Steps[l.Current].Kind == lesson.Predict || l.Plan.Steps[l.Current].Kind == lesson.Decide)
}

// Advance goes to the next step, and from the end to the next lesson. While the run plays to a step, it skips there. If a
// question is open, it first lets the run show the answer.
func (l *Lesson) Advance() {
	switch next := l.Current + 1; {
	case l.Plan == nil || l.Phase != player.Running:
	case l.Name == "" && l.Current == len(l.Plan.Steps):
		l.Leave()
	case l.Current == len(l.Plan.Steps):
		if name, _ := l.NextLesson(); name != "" {
			l.page.openLesson(name)
		}
	case l.legs != nil:
		l.skipToArrival()
	case l.AwaitsAnswer():
		l.answer(AnswerShown)
	case next < l.firstStep+len(l.places) && l.task == nil && l.Plan.Steps[next].Run == l.locatedRun:
		l.playTo(l.place(next).At, func() { l.GoTo(next) })
	default:
		l.GoTo(next)
	}
}

// Retreat goes to the step before, or to the beginning of this one if the run has left it.
func (l *Lesson) Retreat() {
	switch {
	case l.Plan == nil || l.Phase != player.Running:
	case l.legs != nil:
		l.GoTo(l.Current)
	case l.Current > 0:
		l.GoTo(l.Current - 1)
	}
}

// answer records the reader's answer. The run then plays on and shows which answer is right.
func (l *Lesson) answer(key string) {
	if l.Phase != player.Running || l.legs != nil || l.Revealed {
		return
	}
	l.Chosen[l.Current] = key
	l.playTo(l.place(l.Current).Until, func() {
		l.Revealed, l.Urgent = true, true
		q := l.Question()
		verdict := texts.Get("learn.right")
		if key != q.Right {
			verdict = texts.Get("learn.answer", "answer", q.Option(q.Right).Text)
		}
		l.Spoken = texts.Join(verdict, cmp.Or(q.Option(key).Why, q.Option(q.Right).Why))
	})
}

// Question returns the question of this step.
func (l *Lesson) Question() lesson.Question {
	return lesson.StepQuestion(&l.Sides[0].Run, l.Plan.Steps[l.firstStep:], l.places, l.Current-l.firstStep, l.Revealed)
}

// ShowHint shows the next hint of the task.
func (l *Lesson) ShowHint() { l.Hints = min(l.Hints+1, len(l.Plan.Steps[l.Current].Text.Hints)) }

// Explore opens the playground at the moment that is shown. BackToLesson leads back.
func (l *Lesson) Explore() {
	p := l.page
	if l.Phase != player.Running {
		return
	}
	l.legs, l.locatedRun, l.task, l.Playing = nil, "", nil, false
	l.Frontier = l.T()
	p.enter(playground{p}, p.Player)
	p.pausedLesson, p.Fold = l, l.folds
	if l.Name == "" {
		p.pausedLesson, p.history.past = nil, l.ownHistory
		l.Notify(player.Notice{Kind: player.NoticeFork, Text: texts.Get("story.explore"), Label: texts.Get("notice.back-to-run"), Do: p.Undo})
	}
	p.outside.Show("", false)
}

// PausedLesson returns the lesson from which the playground was opened, nil for none.
func (p *Page) PausedLesson() *Lesson { return p.pausedLesson }

// BackToLesson returns from the playground to the lesson.
func (p *Page) BackToLesson() {
	l := p.pausedLesson
	if l == nil {
		return
	}
	p.endComparison()
	p.enter(l, l)
	l.resetPage()
	l.GoTo(l.Current)
}

// press does what a key means in a lesson, and reports whether it means anything. The keys of a
// presenter's remote are PageUp and PageDown.
func (l *Lesson) press(name string) bool {
	switch name {
	case "ArrowRight", "PageDown":
		l.Advance()
	case "ArrowLeft", "PageUp":
		l.Retreat()
	case "f", "F":
		l.page.ToggleFullScreen()
	case "s", "S":
		l.page.ToggleShare()
	case "?":
		l.page.ToggleLegend()
	case "Escape":
		l.page.escape()
	default:
		return false
	}
	return true
}
