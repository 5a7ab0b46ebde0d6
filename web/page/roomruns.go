package page

import (
	"strconv"
	"strings"

	"parley/consensus/frame"
)

// The values of the list from which an owner chooses the next run. Any other value is the name of a scenario.
const (
	SameAgain     = "again"      // the current run, from its beginning
	NextGame      = "game:"      // the game "Who is it?"
	NextEngines   = "engines:"   // the members bring their own engines
	NextLesson    = "lesson:"    // the prefix of the name of a lesson
	NextAlgorithm = "algorithm:" // the prefix of the name of an algorithm
)

// LoadNext begins another run for everybody in the room: a scenario that comes with Parley, a lesson,
// an algorithm on a new cluster, NextGame, NextEngines or SameAgain.
func (p *Page) LoadNext(name string) {
	switch r := p.Room(); name {
	case "":
	case SameAgain:
		r.Restart()
	case NextGame:
		r.NewGame()
	case NextEngines:
		setup := p.roomEnginesSetup()
		r.Load(setup.Text())
	default:
		if name, ok := strings.CutPrefix(name, NextLesson); ok {
			p.loadLesson(name, false)
		} else if name, ok := strings.CutPrefix(name, NextAlgorithm); ok {
			p.ChooseAlgorithm(name)
		} else {
			r.Load("s=" + name)
		}
	}
}

// OpenEarlier opens an earlier run of the room in another tab, where it can be shared.
func (p *Page) OpenEarlier(number uint32) {
	p.Room().AskEarlierRun(number, func(f frame.Link) {
		if f.Code != "" {
			p.openFork("#" + f.Code)
		} else { // it is too long for a link
			p.outside.Save("parley-"+strconv.Itoa(int(number))+".txt", "text/plain", f.Text)
		}
	})
}
