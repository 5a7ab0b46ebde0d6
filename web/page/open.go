package page

import (
	"parley/consensus/frame"
	"parley/consensus/scenario"
	"parley/web/player"
	"parley/web/texts"
)

// defaultScript returns the script that the page opens with.
func defaultScript() string {
	s := scenario.Defaults()
	return s.Text()
}

// open opens a script on a side.
func (p *Page) open(s *player.Side, script string) {
	command := frame.Frame(frame.Open{Script: script})
	if s.Number == 0 {
		command = p.Share.OpenCommand(script)
	}
	p.Player.OpeningEventsMax, p.Own.lookedFor[s.Number] = 0, 0
	if p.Share.Origin != nil {
		p.Player.OpeningEventsMax = linkEventsMax
	}
	p.Player.Open(s, script, command, func(why string) { p.handleRefusedScript(s, why) })
}

// forgetRun cancels the pending story or replay of the open run. It is called when the run is changed or replaced.
func (p *Page) forgetRun() {
	p.foundRun = nil
	p.Replay.forget()
}

// leaveRun closes the lesson, the quiz, the comparison, the dialogs and the notices. It is called before a link, a file,
// a lesson or a room takes the place of the run.
func (p *Page) leaveRun() {
	p.exitLesson()
	p.endQuiz()
	p.endComparison()
	p.forgetRun()
	p.closeOwn()
	p.Popover, p.Share.Open, p.Player.List = Popover{}, false, nil
}

// openAll opens scripts, one for each side.
func (p *Page) openAll(scripts []string) {
	p.forgetRun()
	p.closeOwn()
	p.Trials.Stop()
	if len(scripts) < len(p.Player.Sides) {
		p.endComparison()
	}
	for i, script := range scripts {
		if i == len(p.Player.Sides) {
			p.compareWith(script)
		} else {
			p.open(p.Player.Sides[i], script)
		}
	}
}

// replace opens new runs in place of those that are open. Undo returns to the old ones.
func (p *Page) replace(scripts []string) {
	p.Player.List = nil
	p.rememberRun()
	p.Player.Goal, p.Share.Origin = nil, nil
	p.openAll(scripts)
}

// handleOpened handles a run that a worker has opened.
func (p *Page) handleOpened(s *player.Side, f frame.Opened) {
	s.HandleOpened(f)
	if f.Setup.File != 0 {
		s.FileName = p.Player.FileName(f.Setup.File)
	}
	p.Player.Frontier, p.Player.Level, p.declinedCures = 0, 0, nil
	p.Popover, p.FeedPagesBack, p.WordFilter, p.requests = Popover{}, 0, "", requestQueue{}
	p.dropQuestion()
	if s == p.Player.Side() {
		p.Forms.reset(f.Setup, s.Run.Protocol)
		p.Rules = RuleList{}
		for _, rule := range f.Setup.Off {
			if id, ok := s.Run.Protocol.Rule(rule); ok {
				p.Rules.Top = p.Rules.Top.With(id)
			}
		}
	}
	p.nameSides()
	if s.Number == 0 {
		p.Player.Markers = f.Markers
		p.Share.NoteOpened(f.Title)
	}
}

// handleRefusedScript handles a script that the worker refused. It returns to the run that was open, or else opens a new one.
func (p *Page) handleRefusedScript(s *player.Side, why string) {
	p.Player.Urgent = true
	if s.Number > 0 {
		p.endComparison()
		if p.Player.AdvanceToGoal(p.Player.Sides[0]) {
			p.showOpenedRun()
		}
		p.Player.Fail(why)
		return
	}
	p.Player.Goal = nil
	if s.HasRun() {
		p.Player.Phase = player.Running
		s.Script = p.storage.Kept(keptScript)
		p.Player.Fail(why)
		return
	}
	if fresh := defaultScript(); s.Script != fresh {
		p.Player.Fail(texts.Get("notice.not-opened", "why", why))
		p.open(s, fresh)
		return
	}
	p.LoseSideWorker("stopped")
}
