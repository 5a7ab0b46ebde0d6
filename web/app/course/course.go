package course

import (
	"strings"

	"parley/consensus/lab/practice/skill"
	"parley/web/app/share"
	"parley/web/app/workspace"
	"parley/web/lesson"
)

// Platform is what lessons need from the browser and the server.
type Platform interface {
	share.Platform
	// FetchLesson fetches the files of a lesson, or a sentence that says why they could not be loaded.
	// Both are "" if there is no such lesson.
	FetchLesson(name string, done func(files, why string))
}

// Course opens lessons, walkthroughs and practice in a workspace.
type Course struct {
	Platform Platform       // nil in figures
	Seed     uint64         // the source of practice problems; random in a browser
	Skills   skill.Progress // valid while practice is open

	ws             *workspace.Workspace
	pausedLesson   *Lesson   // the lesson from which the playground was opened; may be nil
	pausedPractice *Practice // likewise; at most one of the two is set
}

// New returns the course of a workspace, with no lesson open.
func New(w *workspace.Workspace) *Course {
	c := &Course{ws: w}
	w.Subscribe(func(e workspace.Event) {
		switch e.(type) {
		case workspace.LinkShown:
			c.playLinkedCaptions()
		case workspace.PluginLoaded:
			if l := c.Lesson(); l != nil {
				l.OpenPlayground()
			} else if p := c.Practice(); p != nil {
				p.Exit()
			}
		case workspace.ModeChanged:
			w.Share.Walkthrough = nil
			if !w.Traits().CanSimulate { // a room offers no way back to a lesson
				c.pausedLesson, c.pausedPractice = nil, nil
			}
		}
	})
	return c
}

// IsAddress reports whether an address is that of a lesson or of practice.
func IsAddress(address string) bool {
	return strings.HasPrefix(address, lessonPath) || strings.HasPrefix(address, lesson.PracticePath)
}

// Enter opens an address for which IsAddress is true.
func (c *Course) Enter(address string) {
	if strings.HasPrefix(address, lessonPath) {
		c.EnterLesson(address)
	} else {
		c.enterPractice(address)
	}
}
