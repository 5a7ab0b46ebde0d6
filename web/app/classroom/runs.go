package classroom

import (
	"strconv"
	"strings"

	"parley/live/frame"
)

// The values of the list from which an owner chooses the next run.
const (
	NextSameRun         = "again"      // the current run, from its beginning
	NextLessonPrefix    = "lesson:"    // followed by the name of a lesson
	NextAlgorithmPrefix = "algorithm:" // followed by the name of an algorithm
)

// LoadNextRun begins another run for everybody in the room: a lesson, an algorithm on a new cluster, or NextSameRun.
func (c *Classroom) LoadNextRun(name string) {
	switch r := c.Room(); name {
	case NextSameRun:
		if r.IsPersonal() {
			c.ws.NewRuns.RestartWithSameSeed()
		} else {
			r.Restart()
		}
	default:
		if name, ok := strings.CutPrefix(name, NextLessonPrefix); ok {
			c.fetchForRoom(name, func(script string) { loadLesson(r, name, script) })
		} else if name, ok := strings.CutPrefix(name, NextAlgorithmPrefix); ok {
			if begin := func() { c.ws.NewRuns.BeginAlgorithm(name) }; !c.ws.DeferChoice(begin, nil) {
				begin()
			}
		}
	}
}

// OpenEarlierRun opens an earlier run of the room in another tab, where it can be shared.
func (c *Classroom) OpenEarlierRun(number uint32) {
	c.Room().RequestRunLink(number, func(f frame.Link) {
		if f.Code != "" {
			c.openInNewTab("#" + f.Code)
		} else { // the run is too long for a link
			c.Platform.SaveFile("parley-"+strconv.Itoa(int(number))+".txt", "text/plain", f.Text)
		}
	})
}
