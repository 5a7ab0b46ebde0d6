package page

import (
	"parley/consensus/frame"
	"parley/consensus/scenario"
	"parley/web/player"
	"parley/web/texts"
)

// Mode is the mode of the page: the playground, a comparison, a figure in an article, a lesson or a live room. A new
// mode embeds [playground] and overrides what it does differently.
type Mode interface {
	// Traits says which features this mode has.
	Traits() Traits
	// Begin opens the first run of the mode. It is called when the worker of a side is ready. It is also called when a
	// run could not be opened and no other is open. In that case why has the reason.
	Begin(s *player.Side, why string)
	// Take handles a frame from the worker of a side; number is the request that it answers.
	Take(s *player.Side, f frame.Frame, number uint32)
	// Do applies an act to the run, or says why that cannot be done.
	Do(a Act)
}

// Traits says which features a mode has.
type Traits struct {
	Own                  bool // the visitor owns the run: it is stored, and can be undone or replaced
	Compare, Room, Share bool // these buttons are available
}

// Act is a change of the run. It is applied to each side on which it has an effect.
type Act struct {
	Command   func(*player.Side) frame.Frame // the command for a side; nil: nothing is done there
	OnRefusal func(why string)               // gets the reason for a refusal; nil: a notice shows it
	Note      func() string                  // returns a notice about the act in a comparison; may be nil

	actionFor func(*player.Side) (scenario.Action, bool) // the action of a side; nil if the act was given as a line

	KeepsPopover bool // the small panel stays open
}

// fail says why the act cannot be done.
func (a *Act) fail(p *Page, why string) {
	if a.OnRefusal != nil {
		a.OnRefusal(why)
	} else {
		p.Player.Fail(why)
	}
}

// enter changes the mode. time moves the cursor in the new mode.
func (p *Page) enter(mode Mode, time player.Time) {
	p.endQuiz()
	p.Mode, p.Time = mode, time
}

// playground is the mode with one run, which the visitor owns.
type playground struct{ page *Page }

func (mode playground) Traits() Traits {
	return Traits{Own: true, Compare: true, Room: true, Share: true}
}

// Begin opens the run that was open, or the one that was kept for this tab, or a new one.
func (mode playground) Begin(s *player.Side, _ string) {
	p := mode.page
	if s.Traced && p.Player.Phase == player.Running { // it was opened while the worker was loading
		return
	}
	if p.pendingOrigin != nil && s.Number == 0 {
		p.openPending()
		return
	}
	if s.Script == "" && s.Number == 0 {
		s.Script = p.restoreKept()
	}
	if s.Script == "" {
		p.Player.Goal, s.Script = nil, defaultScript()
	}
	p.open(s, s.Script)
}

func (mode playground) Take(s *player.Side, f frame.Frame, number uint32) {
	if request, valid := s.MatchRequest(f, number); valid {
		mode.page.handleFrame(s, f, request)
	}
}

func (mode playground) Do(a Act) {
	p := mode.page
	switch {
	case p.Player.Phase != player.Running:
		return
	case p.Side().Traced:
		p.Player.Fail(texts.Get("trace.only"))
		return
	}
	p.Player.RoundCursor()
	p.rememberAct()
	p.forgetRun()
	p.send(a)
	p.actNotice = ""
}

// comparison is the mode with two runs that get the same actions.
type comparison struct{ playground }

func (c comparison) Traits() Traits { return Traits{Own: true, Compare: true, Share: true} }

func (c comparison) Do(a Act) {
	c.playground.Do(a)
	if a.Note != nil {
		c.page.actNotice = a.Note()
	}
}
