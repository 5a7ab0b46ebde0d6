package course

import (
	"strconv"
	"strings"

	"parley/consensus/lab/practice/homework"
	"parley/web/app/player"
	"parley/web/lesson"
	"parley/web/render/picture/scene"
	"parley/web/texts"
)

// FramedLesson is a lesson in an article. It understands the commands of a [Figure] and sends the same
// messages; its steps take the place of markers.
type FramedLesson struct {
	OnFail func(why string) // gets the reason why there is nothing to show; may be nil

	course          *Course
	sendToArticle   func(map[string]any)
	readySent       bool
	lastStep        int // the step that was reported last, counted from 1, or stepAfterFailure
	lastTimeMessage map[string]any
}

// stepAfterFailure is the value of FramedLesson.lastStep once the lesson's failure has been reported.
const stepAfterFailure = -1

// EnterFramedLesson turns the page into a lesson in an article. name is, for example, "leader-crash", or
// "leader-crash/3" to begin at the third step, or "practice" for the homework in fragment. send sends
// messages to the article.
func (c *Course) EnterFramedLesson(name, fragment string, send func(map[string]any)) *FramedLesson {
	if name == lesson.PracticePath {
		c.Platform.ShowAddress(homework.Path + "#" + fragment)
		c.enterPractice(homework.Path + "#" + fragment)
	} else {
		c.EnterLesson(lessonPath + name)
	}
	return &FramedLesson{course: c, sendToArticle: send}
}

// Command carries out a command from the article. value is the argument of the command.
func (f *FramedLesson) Command(name, value string) {
	if f.course.Practice() != nil {
		f.sendError(texts.Get("practice.no-commands"))
		return
	}
	l := f.course.Lesson()
	if l == nil || l.Plan == nil || l.player.Phase() != player.Running {
		f.sendError(texts.Get("figure.not-yet"))
		return
	}
	switch name {
	case "play":
		l.player.SetPlaying(l.HasTask() || l.IsMoving())
	case "pause":
		l.player.Pause()
	case "seek", "step":
		step, err := strconv.Atoi(strings.TrimPrefix(value, "m")) // "m3" names marker 3, which here is step 3
		if name == "step" {                                       // the value is relative to the current step
			step += l.StepIndex + 1
		}
		if err != nil || step < 1 || step > len(l.Plan.Steps)+1 {
			f.sendError(texts.Get("figure.lesson-steps", "n", strconv.Itoa(len(l.Plan.Steps))))
			return
		}
		l.GoTo(step - 1)
	default:
		f.sendError(texts.Get("figure.lesson-only"))
	}
}

// IsAtEnd reports whether the lesson has no next step, or no previous one if dir is negative.
func (f *FramedLesson) IsAtEnd(dir int) bool {
	l := f.course.Lesson()
	return l != nil && l.Plan != nil && (l.StepIndex+dir < 0 || l.StepIndex+dir > len(l.Plan.Steps))
}

// Report sends the article a message for each change since the last call.
func (f *FramedLesson) Report() {
	switch l, p := f.course.Lesson(), f.course.Practice(); {
	case p != nil && p.Failure != "":
		f.reportFailure(p.Failure)
	case p != nil && !p.IsLoading() && !f.readySent:
		f.readySent = true
		f.sendToArticle(map[string]any{"type": "ready", "title": p.Title(), "markers": 0, "mode": "play", "height": scene.LessonHeights})
	case l == nil:
	case l.Failure != "":
		f.reportFailure(l.Failure)
	case l.Plan != nil && l.player.Phase() == player.Running: // the last run stays open while the next lesson is fetched
		f.reportReady(l)
		f.reportTime(l)
		f.reportStep(l)
	}
}

func (f *FramedLesson) reportFailure(why string) {
	if f.lastStep != stepAfterFailure {
		f.lastStep = stepAfterFailure
		f.sendError(why)
		if !f.readySent && f.OnFail != nil { // once the lesson is visible, its card shows failures
			f.OnFail(why)
		}
	}
}

func (f *FramedLesson) reportReady(l *Lesson) {
	if f.readySent {
		return
	}
	f.readySent = true
	s := l.player.Sides[0]
	f.sendToArticle(map[string]any{
		"type": "ready", "title": l.Plan.Text.Title, "engine": s.Run.Protocol.Name, "nodes": len(s.State().Nodes),
		"markers": len(l.Plan.Steps), "end": int64(l.player.End()), "view": "ring", "mode": "play",
		"height": scene.LessonHeights,
	})
}

func (f *FramedLesson) reportTime(l *Lesson) {
	message := map[string]any{
		"type": "time", "t": int64(l.player.T()), "events": l.player.Sides[0].Cursor.Events, "playing": l.player.IsPlaying(),
	}
	if f.lastTimeMessage["t"] != message["t"] || f.lastTimeMessage["playing"] != message["playing"] {
		f.lastTimeMessage = message
		f.sendToArticle(message)
	}
}

func (f *FramedLesson) reportStep(l *Lesson) {
	if step := l.StepIndex + 1; step != f.lastStep && step <= len(l.Plan.Steps) {
		f.lastStep = step
		caption := l.Fill(l.Plan.Steps[l.StepIndex].Text.Title)
		f.sendToArticle(map[string]any{"type": "marker", "marker": step, "caption": caption, "t": int64(l.player.T())})
	}
}

func (f *FramedLesson) sendError(why string) {
	f.sendToArticle(map[string]any{"type": "error", "text": why})
}
