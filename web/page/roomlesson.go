package page

import (
	"cmp"
	"slices"
	"strings"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/web/lesson"
	"parley/web/live"
	"parley/web/player"
	"parley/web/texts"
	"parley/web/view"
)

// A room can run a lesson. Each page then shows the text of a step as soon as the run reaches it. A step begins when a
// fact about the run becomes true.

// LessonTitle is a lesson that a room can run. Part is one of lesson.Parts.
type LessonTitle struct{ Name, Part, Title string }

// lessonRun is one run of a lesson. A lesson with several runs begins with the first, and an owner starts the next.
type lessonRun struct {
	name          string   // the lesson, followed by its run if that is not the first: "cache/raft"
	title         string   // of the lesson, in the language of the page
	runNames      []string // the names of the lesson's runs, in order
	runIndex      int
	scriptEnd     consensus.Time
	steps         []lesson.Step    // the steps of this run
	questionTimes []consensus.Time // by step: when its question comes in the unchanged run; 0 if it has none
}

// roomLesson is the progress of the lesson that explains the run of a room.
type roomLesson struct {
	lessonRun
	stepsReached         int
	headsSinceSearch     int            // the number of frame.Head frames since the last search for a step
	headsForReading      int            // how many more such frames to wait, so that people can read the last text
	showsLogs            bool           // the current step shows the logs
	stepText             string         // the text of the last step that was reached
	lastOutdatedQuestion uint32         // the number of the last question that was closed before the latest step
	lastPosedStep        int            // the last step whose question this owner's page has asked, from 1
	questionDue          consensus.Time // when the relay expects the next question; 0: it expects none
}

// headsPerSearch is the number of frame.Head frames between two searches for a step, which is about one second. After a new
// text, the page waits one more such frame for each byte of the text, so that people can read it.
const headsPerSearch = 16

// updateLesson updates the lesson after a frame. Until the first step is reached, it searches after every frame.
func (mode *roomMode) updateLesson(f frame.Frame) {
	progress, name := &mode.lesson, mode.room.Status.Lesson
	switch f.(type) {
	case frame.Opened:
		*progress = roomLesson{lessonRun: progress.lessonRun}
	case frame.Head:
		progress.headsSinceSearch++
	}
	if name != progress.name {
		mode.switchLesson(name)
	}
	switch f.(type) {
	case frame.Head, frame.Questions:
		if mode.room.Phase == player.Running && mode.room.IsOwner() && mode.room.Questions.Mode != frame.AsksNever {
			mode.poseQuestions()
		}
	}
	isSearchDue := progress.stepsReached == 0 || progress.headsSinceSearch >= headsPerSearch+progress.headsForReading
	if isSearchDue && progress.stepsReached < len(progress.steps) {
		progress.showReachedStep(mode.room)
	}
}

// switchLesson forgets the previous lesson, and fetches the run with this name. name is "" for no lesson.
func (mode *roomMode) switchLesson(name string) {
	mode.lesson = roomLesson{lessonRun: lessonRun{name: name}}
	if name == "" {
		return
	}
	mode.page.fetchLessonRun(name, func(found lessonRun, _, _ string) {
		if mode.lesson.name == name {
			mode.lesson = roomLesson{lessonRun: found}
			mode.updateLesson(nil) // no frame arrives while the run is paused
			mode.recordResults()
		}
	})
}

// showReachedStep shows the next step that the run has reached. A page that joined late skips to the latest step.
func (l *roomLesson) showReachedStep(r *live.Room) {
	isCatchingUp := false
	if l.stepsReached == 0 { // several steps can begin at the first moment, and then nobody is late
		places, _ := lesson.Locate(l.steps, &r.Sides[0].Run, r.Sides[0].Head.Time)
		isCatchingUp = len(places) > 0 && places[len(places)-1].End > places[0].End
	}
	l.headsSinceSearch, l.headsForReading = 0, 0
	for l.stepsReached < len(l.steps) && l.tryNextStep(&r.Sides[0].Run, r.Sides[0].Head) {
		l.headsForReading = len(l.stepText)
		for i := range r.Questions.List {
			if q := &r.Questions.List[i]; !q.Open {
				l.lastOutdatedQuestion = max(l.lastOutdatedQuestion, q.Number)
			}
		}
		if !isCatchingUp {
			return
		}
	}
}

// parseLessonBundle parses the bundled files of a lesson. plan is nil if they hold no lesson.
func parseLessonBundle(name, text string) (plan *lesson.Lesson, files lesson.Files) {
	files = lesson.Unbundle(text)
	for _, lang := range files.Languages() { // a bundle has one language
		plan, _ = lesson.Parse(name, files, lang)
	}
	return plan, files
}

// fetchLessonRun fetches a run of a lesson. done gets its steps and its script, or the reason for a failure.
func (p *Page) fetchLessonRun(name string, done func(found lessonRun, script, why string)) {
	lessonName, run, _ := strings.Cut(name, "/")
	p.outside.FetchLesson(lessonName, func(text, why string) {
		plan, files := parseLessonBundle(lessonName, text)
		if plan == nil {
			done(lessonRun{name: name}, "", why)
			return
		}
		// A class cannot do a task together, so the lesson's summary replaces it.
		if last := &plan.Steps[len(plan.Steps)-1]; last.Kind == lesson.Do {
			last.Text.Title, last.Text.Paragraphs = "", []string{plan.Text.Summary}
		}
		found := selectLessonRun(plan, run)
		found.name, found.title = name, plan.Text.Title
		found.questionTimes = files.Moments(found.steps)
		script := files[found.runNames[found.runIndex]+".txt"]
		found.scriptEnd = lesson.ScriptLength(script)
		done(found, script, "")
	})
}

// selectLessonRun lists the runs of a lesson, and collects the steps of one. An unknown name selects the first run.
func selectLessonRun(plan *lesson.Lesson, runName string) (found lessonRun) {
	for i := range plan.Steps {
		if s := &plan.Steps[i]; !slices.Contains(found.runNames, s.Run) {
			found.runNames = append(found.runNames, s.Run)
		}
	}
	found.runIndex = max(0, slices.Index(found.runNames, runName))
	for i := range plan.Steps {
		if plan.Steps[i].Run == found.runNames[found.runIndex] {
			found.steps = append(found.steps, plan.Steps[i])
		}
	}
	return found
}

// hasMoreSteps reports whether the lesson has steps that the run has not reached.
func (l *roomLesson) hasMoreSteps() bool {
	return l.name != "" && (len(l.steps) == 0 || l.stepsReached < len(l.steps))
}

// NextRunNumber returns the number of the lesson's next run, counted from 1, and the number of its runs. Both are 0 if there
// is no next run, or if the current one has not ended.
func (p *Page) NextRunNumber() (number, total int) {
	mode := p.Mode.(*roomMode)
	progress := &mode.lesson
	hasNextRun := progress.runIndex+1 < len(progress.runNames)
	if hasNextRun && (!progress.hasMoreSteps() || mode.room.Sides[0].Head.Time >= progress.scriptEnd) {
		return progress.runIndex + 2, len(progress.runNames) // the next index, counted from 1
	}
	return 0, 0
}

// startNextRun starts the next run of the lesson. After the last run, it shows the results.
func (p *Page) startNextRun() {
	if number, _ := p.NextRunNumber(); number > 0 {
		progress := &p.Mode.(*roomMode).lesson
		lessonName, _, _ := strings.Cut(progress.name, "/")
		p.loadLesson(lessonName+"/"+progress.runNames[number-1], true /* playAtOnce */)
	} else {
		p.ShowResults()
	}
}

// tryNextStep moves to the next step if the run has reached it, and reports whether it did. A step with a question counts
// as reached when the run has shown the answer.
func (l *roomLesson) tryNextStep(run *view.Run, head frame.Head) bool {
	places, _ := lesson.Locate(l.steps[:l.stepsReached+1], run, head.Time)
	if len(places) <= l.stepsReached {
		return false
	}
	step := &l.steps[l.stepsReached]
	l.stepText = l.textOfStep(run, places, l.stepsReached, step.Kind == lesson.Predict || step.Kind == lesson.Decide)
	if step.VisibleParts != nil {
		l.showsLogs = slices.Contains(step.VisibleParts, "logs")
	}
	l.stepsReached++
	return true
}

// textOfStep returns the text of step i as one plain paragraph. That is its story, or its question with the answer if that
// is revealed.
func (l *roomLesson) textOfStep(run *view.Run, places []lesson.Place, i int, revealed bool) string {
	step := &l.steps[i]
	var paragraphs []string
	switch {
	case !revealed:
		paragraphs = append([]string{titleAsSentence(step.Text.Title)}, step.Text.Paragraphs...)
	case step.Kind == lesson.Predict:
		paragraphs = []string{step.Text.Question, step.Text.Answer(places[i].RightKey).Why}
	default:
		paragraphs = []string{step.Text.Question, places[i].Request.Explanation(run)}
	}
	text := ""
	for _, paragraph := range paragraphs {
		text = texts.Join(text, paragraph)
	}
	values := lesson.ValuesAt(run, l.steps, places, i, revealed)
	filled, _ := values.Fill(text)
	return strings.TrimSpace(strings.ReplaceAll(filled, "**", ""))
}

// QuestionStory returns the text that leads to an open question of the lesson, and "" for any other question. q may be nil.
// If the step before tells about the same moment, the story begins with its text.
func (p *Page) QuestionStory(q *frame.Question) string {
	mode := p.Mode.(*roomMode)
	if q == nil || !q.Open || q.Kind != frame.QuestionFromLesson || !mode.hasQuestion(int(q.Index)) {
		return ""
	}
	l, run, i := &mode.lesson, &mode.room.Sides[0].Run, int(q.Index)-1
	places := mode.placesUpTo(i + 1)
	if len(places) <= i { // the events have not arrived yet
		return ""
	}
	const revealed = false
	story := l.textOfStep(run, places, i, revealed)
	if i > 0 && l.steps[i-1].Kind == lesson.Tell && places[i-1].Start == places[i].Start {
		return texts.Join(l.textOfStep(run, places, i-1, revealed), story)
	}
	return story
}

// titleAsSentence adds a full stop to a title, unless the title is empty or a question.
func titleAsSentence(title string) string {
	if title == "" || strings.HasSuffix(title, "?") || strings.HasSuffix(title, "？") {
		return title
	}
	return title + texts.Get("list.stop")
}

// IsQuestionOutdated reports whether the lesson has reached a new step since a question was closed.
func (p *Page) IsQuestionOutdated(q *frame.Question) bool {
	progress := &p.Mode.(*roomMode).lesson
	if q.Kind == frame.QuestionFromLesson {
		return !q.Open && progress.stepsReached > int(q.Index)
	}
	return !q.Open && q.Number <= progress.lastOutdatedQuestion
}

// ShowsLogs reports whether the current step of the lesson shows the logs.
func (p *Page) ShowsLogs() bool { return p.Mode.(*roomMode).lesson.showsLogs }

// IsLessonRunning reports whether the room runs a lesson that has more steps. Actions of members would then change its run.
func (p *Page) IsLessonRunning() bool {
	mode, ok := p.Mode.(*roomMode)
	return ok && mode.lesson.hasMoreSteps()
}

// LessonStatus returns the text of the current step of the room's lesson, or "" if there is none. While the room waits
// for the answers to a question of the lesson, it returns the story of that question.
func (p *Page) LessonStatus() string {
	mode, ok := p.Mode.(*roomMode)
	if !ok || mode.room.LooksBack {
		return ""
	}
	if mode.room.Questions.MillisLeft > 0 {
		return cmp.Or(p.QuestionStory(mode.room.ShownQuestion()), mode.lesson.stepText)
	}
	return mode.lesson.stepText
}

// RunTitle translates the title of the run that is shown. In a room that runs a lesson, it returns the lesson's title.
func (p *Page) RunTitle(english string) string {
	if mode, ok := p.Mode.(*roomMode); ok && mode.lesson.title != "" {
		return mode.lesson.title
	}
	return texts.Say(english)
}

// HasPlainLabels reports whether a lesson wants nodes to show their names instead of terms, alone or in a room.
func (p *Page) HasPlainLabels() bool {
	if mode, ok := p.Mode.(*roomMode); ok && len(mode.lesson.steps) > 0 {
		return mode.lesson.steps[max(mode.lesson.stepsReached-1, 0)].Simplified
	}
	l := p.Lesson()
	return l != nil && l.HasPlainLabels()
}

// fetchLessonTitles fetches the titles of the lessons, unless the page has them already.
func (p *Page) fetchLessonTitles() {
	if p.outside == nil || p.Lessons != nil {
		return
	}
	p.Lessons = []LessonTitle{}
	p.outside.FetchLesson("list", func(text, _ string) {
		p.Lessons = nil // after a failure it stays nil, so the next call tries again
		for line := range strings.Lines(text) {
			if words := strings.SplitN(strings.TrimSpace(line), " ", 3); len(words) == 3 {
				p.Lessons = append(p.Lessons, LessonTitle{Name: words[0], Part: words[1], Title: words[2]})
			}
		}
	})
}

// loadLesson loads a run of a lesson for everybody in the room. If playAtOnce is false, the run waits until an owner
// starts it.
func (p *Page) loadLesson(name string, playAtOnce bool) {
	r := p.Room()
	p.fetchLessonRun(name, func(_ lessonRun, script, why string) {
		switch {
		case p.Room() != r:
		case why != "":
			p.Player.Fail(why)
		default:
			r.LoadLesson(name, script)
			if playAtOnce {
				r.SetPlaying(true)
			}
		}
	})
}
