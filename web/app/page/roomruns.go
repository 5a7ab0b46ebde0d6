package page

import (
	"strconv"
	"strings"

	"parley/internal/frame"
)

// The values of the list from which an owner chooses the next run. Any other value is the name of a scenario.
const (
	NextSameRun         = "again"      // the current run, from its beginning
	NextLessonPrefix    = "lesson:"    // followed by the name of a lesson
	NextAlgorithmPrefix = "algorithm:" // followed by the name of an algorithm
)

// LoadNextRun begins another run for everybody in the room: a scenario that comes with Parley, a lesson,
// an algorithm on a new cluster, or NextSameRun.
func (p *Page) LoadNextRun(name string) {
	switch r := p.Room(); name {
	case "":
	case NextSameRun:
		r.Restart()
	default:
		if name, ok := strings.CutPrefix(name, NextLessonPrefix); ok {
			p.loadLesson(name, false /* playAtOnce */)
		} else if name, ok := strings.CutPrefix(name, NextAlgorithmPrefix); ok {
			p.ChooseAlgorithm(name)
		} else {
			r.Load("s=" + name)
		}
	}
}

// OpenEarlierRun opens an earlier run of the room in another tab, where it can be shared.
func (p *Page) OpenEarlierRun(number uint32) {
	p.Room().RequestRunLink(number, func(f frame.Link) {
		if f.Code != "" {
			p.openInNewTab("#" + f.Code)
		} else { // the run is too long for a link
			p.outside.SaveFile("parley-"+strconv.Itoa(int(number))+".txt", "text/plain", f.Text)
		}
	})
}
