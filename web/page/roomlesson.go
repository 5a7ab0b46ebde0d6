package page

import (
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
	name    string           // the lesson, followed by its run if that is not the first: "cache/raft"
	runs    []string         // the names of the lesson's runs, in order
	run     int              // the index of this run
	end     consensus.Time   // the end of the run's script
	steps   []lesson.Step    // the steps of this run
	moments []consensus.Time // by step: when its question comes in the unchanged run; 0 if it has none
}

// roomLesson is the progress of the lesson that explains the run of a room.
type roomLesson struct {
	lessonRun
	reached      int            // how many steps the run has reached
	heads        int            // the number of frame.Head frames since the last search for a step
	readingHeads int            // how many more such frames to wait, so that people can read the last text
	showsLogs    bool           // the current step shows the logs
	status       string         // the text of the last step that was reached
	lastQuestion uint32         // the number of the last question that was closed before the latest step
	posed        int            // the last step whose question this owner's page has asked, from 1
	questionDue  consensus.Time // when the relay expects the next question; 0: it expects none
}

// headsPerSearch is the number of frame.Head frames between two searches for a step, which is about one second. After a new
// text, the page waits one more head for each byte of it, so that people can read it.
const headsPerSearch = 16

// followLesson updates the lesson after a frame. Until the first step is reached, it searches after every frame.
func (mode *roomMode) followLesson(f frame.Frame) {
	progress, name := &mode.lesson, mode.live.Now.Lesson
	switch f.(type) {
	case frame.Opened:
		*progress = roomLesson{lessonRun: progress.lessonRun}
	case frame.Head:
		progress.heads++
	}
	if name != progress.name {
		*progress = roomLesson{lessonRun: lessonRun{name: name}}
		if name != "" {
			mode.page.fetchRun(name, func(found lessonRun, _, _ string) {
				if mode.lesson.name == name {
					mode.lesson = roomLesson{lessonRun: found}
					mode.followLesson(nil) // no frame arrives while the run is paused
					mode.recordResults()
				}
			})
		}
	}
	switch f.(type) {
	case frame.Head, frame.Questions:
		if mode.live.Phase == player.Running && mode.live.IsOwner() && mode.live.Questions.Asking != frame.AsksNever {
			mode.poseQuestions()
		}
	}
	if (progress.reached == 0 || progress.heads >= headsPerSearch+progress.readingHeads) && progress.reached < len(progress.steps) {
		progress.follow(mode.live)
	}
}

// follow shows the next step that the run has reached. A page that joined late skips to the latest step.
func (l *roomLesson) follow(r *live.Room) {
	first := l.reached == 0
	l.heads, l.readingHeads = 0, 0
	for l.reached < len(l.steps) && l.nextStep(&r.Sides[0].Run, r.Sides[0].Head) {
		l.readingHeads = len(l.status)
		for i := range r.Questions.List {
			if q := &r.Questions.List[i]; !q.Open {
				l.lastQuestion = max(l.lastQuestion, q.Number)
			}
		}
		if !first {
			return
		}
	}
}

// planOf parses the bundled files of a lesson. plan is nil if they hold no lesson.
func planOf(name, text string) (plan *lesson.Lesson, files lesson.Files) {
	files = lesson.Unbundle(text)
	for _, lang := range files.Languages() { // a bundle has one language
		plan, _ = lesson.Parse(name, files, lang)
	}
	return plan, files
}

// fetchRun fetches a run of a lesson. done gets its steps and its script, or the reason for a failure.
func (p *Page) fetchRun(name string, done func(found lessonRun, script, why string)) {
	lessonName, run, _ := strings.Cut(name, "/")
	p.outside.Lesson(lessonName, func(text, why string) {
		plan, files := planOf(lessonName, text)
		if plan == nil {
			done(lessonRun{name: name}, "", why)
			return
		}
		if last := &plan.Steps[len(plan.Steps)-1]; last.Kind == lesson.Do { // a class cannot do a task together, so show the summary
			last.Text.Title, last.Text.Paragraphs = "", []string{plan.Text.Learned}
		}
		found := lessonRun{name: name}
		for i := range plan.Steps {
			if s := &plan.Steps[i]; !slices.Contains(found.runs, s.Run) {
				found.runs = append(found.runs, s.Run)
			}
		}
		found.run = max(0, slices.Index(found.runs, run))
		for i := range plan.Steps {
			if plan.Steps[i].Run == found.runs[found.run] {
				found.steps = append(found.steps, plan.Steps[i])
			}
		}
		found.moments = files.Moments(found.steps)
		script := files[found.runs[found.run]+".txt"]
		found.end = lesson.ScriptLength(script)
		done(found, script, "")
	})
}

// hasMore reports whether the lesson has steps that the run has not reached.
func (l *roomLesson) hasMore() bool {
	return l.name != "" && (len(l.steps) == 0 || l.reached < len(l.steps))
}

// NextRun returns the number of the lesson's next run, counted from 1, and the number of its runs. Both are 0 if there
// is no next run, or if the current one has not ended.
func (p *Page) NextRun() (n, all int) {
	mode := p.Mode.(*roomMode)
	if progress := &mode.lesson; progress.run+1 < len(progress.runs) && (!progress.hasMore() || mode.live.Sides[0].Head.Time >= progress.end) {
		return progress.run + 2, len(progress.runs)
	}
	return 0, 0
}

// nextRun starts the next run of the lesson. After the last run, it shows the results.
func (p *Page) nextRun() {
	if n, _ := p.NextRun(); n > 0 {
		progress := &p.Mode.(*roomMode).lesson
		lessonName, _, _ := strings.Cut(progress.name, "/")
		p.loadLesson(lessonName+"/"+progress.runs[n-1], true)
	} else {
		p.ShowResults()
	}
}

// nextStep moves to the next step if the run has reached it, and reports whether it did. A step with a question counts
// as reached when the run has shown the answer.
func (l *roomLesson) nextStep(run *view.Run, head frame.Head) bool {
	places, _ := lesson.Locate(l.steps[:l.reached+1], run, head.Time)
	if len(places) <= l.reached {
		return false
	}
	i := l.reached
	s, revealed := &l.steps[i], false
	paragraphs := s.Text.Paragraphs
	if title := s.Text.Title; title != "" { // the title is the first sentence of the text
		if !strings.HasSuffix(title, "?") && !strings.HasSuffix(title, "？") {
			title += texts.Get("list.stop")
		}
		paragraphs = append([]string{title}, paragraphs...)
	}
	switch s.Kind {
	case lesson.Predict:
		paragraphs, revealed = append([]string{s.Text.Question}, s.Text.Answer(places[i].Right).Why), true
	case lesson.Decide:
		paragraphs, revealed = []string{s.Text.Question, places[i].Asked.Reasons(run)}, true
	}
	values := lesson.ValuesAt(run, l.steps, places, i, revealed)
	text := ""
	for _, sentence := range paragraphs {
		text = texts.Join(text, sentence)
	}
	filled, _ := values.Fill(text)
	l.status, l.reached = strings.TrimSpace(strings.ReplaceAll(filled, "**", "")), i+1
	if s.Show != nil {
		l.showsLogs = slices.Contains(s.Show, "logs")
	}
	return true
}

// IsOutdated reports whether the lesson has reached a new step since a question was closed.
func (p *Page) IsOutdated(q *frame.Question) bool {
	progress := &p.Mode.(*roomMode).lesson
	if q.Kind == frame.OfLesson {
		return !q.Open && progress.reached > int(q.Index)
	}
	return !q.Open && q.Number <= progress.lastQuestion
}

// ShowsLogs reports whether the current step of the lesson shows the logs.
func (p *Page) ShowsLogs() bool { return p.Mode.(*roomMode).lesson.showsLogs }

// LessonRuns reports whether the room runs a lesson that has more steps. Actions of members would then change its run.
func (p *Page) LessonRuns() bool {
	mode, ok := p.Mode.(*roomMode)
	return ok && mode.lesson.hasMore()
}

// LessonStatus returns what the lesson says about the run of the room, "" if there is none.
func (p *Page) LessonStatus() string {
	if mode, ok := p.Mode.(*roomMode); ok && !mode.live.LooksBack {
		return mode.lesson.status
	}
	return ""
}

// listLessons fetches the titles of the lessons, unless the page has them already.
func (p *Page) listLessons() {
	if p.outside == nil || p.Lessons != nil {
		return
	}
	p.Lessons = []LessonTitle{}
	p.outside.Lesson("list", func(text, _ string) {
		p.Lessons = nil // after a failure it stays nil, so the next call tries again
		for line := range strings.Lines(text) {
			if words := strings.SplitN(strings.TrimSpace(line), " ", 3); len(words) == 3 {
				p.Lessons = append(p.Lessons, LessonTitle{words[0], words[1], words[2]})
			}
		}
	})
}

// loadLesson loads a run of a lesson for everybody in the room. If plays is false, the run waits until an owner starts
// it.
func (p *Page) loadLesson(name string, plays bool) {
	r := p.Room()
	p.fetchRun(name, func(_ lessonRun, script, why string) {
		switch {
		case p.Room() != r:
		case why != "":
			p.Player.Fail(why)
		default:
			r.LoadLesson(name, script)
			if plays {
				r.SetPlaying(true)
			}
		}
	})
}
