package page

import (
	"strconv"
	"strings"

	"parley/web/player"
	"parley/web/scene"
	"parley/web/texts"
)

// FramedLesson is a lesson in an article. It understands the commands of a [Figure] and sends the same
// messages; its steps take the place of markers.
type FramedLesson struct {
	page     *Page
	send     func(Message)
	ready    bool
	step     int     // the step that was reported last, counted from 1; -1 after a failure
	lastTime Message // the last message of type "time"
}

// EnterFramedLesson turns the page into a lesson in an article. name is, for example, "leader-crash", or "leader-crash/3" to
// begin at the third step. send sends messages to the article.
func (p *Page) EnterFramedLesson(name string, send func(Message)) *FramedLesson {
	p.EnterLesson(lessonPath + name)
	return &FramedLesson{page: p, send: send}
}

// Command carries out a command of the article, whose argument is value.
func (f *FramedLesson) Command(name, value string) {
	l := f.page.Lesson()
	if l == nil || l.Phase != player.Running {
		f.fail(texts.Get("figure.not-yet"))
		return
	}
	switch name {
	case "play":
		l.Playing = l.HasTask() || l.IsMoving()
	case "pause":
		l.Playing = false
	case "seek", "step":
		n, err := strconv.Atoi(strings.TrimPrefix(value, "m"))
		if name == "step" {
			n += l.Current + 1
		}
		if err != nil || n < 1 || n > len(l.Plan.Steps)+1 {
			f.fail(texts.Get("figure.lesson-steps", "n", strconv.Itoa(len(l.Plan.Steps))))
			return
		}
		l.GoTo(n - 1)
	default:
		f.fail(texts.Get("figure.lesson-only"))
	}
}

// Report sends the article a message for each change since the last call.
func (f *FramedLesson) Report() {
	l := f.page.Lesson()
	if l == nil || l.Failure != "" && f.step < 0 {
		return
	}
	if l.Failure != "" {
		f.step = -1
		f.fail(l.Failure)
		return
	}
	if l.Phase != player.Running {
		return
	}
	s := l.Sides[0]
	if !f.ready {
		f.ready = true
		f.send(Message{
			"type": "ready", "title": l.Plan.Text.Title, "engine": s.Run.Protocol.Name, "nodes": len(s.State().Nodes),
			"markers": len(l.Plan.Steps), "end": int64(l.Frontier), "view": "ring", "mode": "play",
			"height": scene.LessonHeights,
		})
	}
	now := Message{"type": "time", "t": int64(l.T()), "events": s.Cursor.Events, "playing": l.Playing}
	if f.lastTime["t"] != now["t"] || f.lastTime["playing"] != now["playing"] {
		f.lastTime = now
		f.send(now)
	}
	if step := l.Current + 1; step != f.step && step <= len(l.Plan.Steps) {
		f.step = step
		f.send(Message{"type": "marker", "marker": step, "caption": l.Fill(l.Plan.Steps[l.Current].Text.Title), "t": int64(l.T())})
	}
}

// fail reports an error to the article.
func (f *FramedLesson) fail(why string) { f.send(Message{"type": "error", "text": why}) }
