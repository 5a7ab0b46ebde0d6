package page

import (
	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/internal/frame"
	"parley/web/app/player"
	"parley/web/texts"
)

// Mode is the mode of the page: the playground, a comparison, a figure in an article, a lesson or a live room. A new
// mode embeds [playground] and overrides what it does differently.
type Mode interface {
	// Traits returns the features of this mode.
	Traits() Traits
	// OpenFirstRun is called when the worker of a side is ready. It is also called when a run could not be opened and no
	// other run is open. In that case why has the reason.
	OpenFirstRun(s *player.Side, why string)
	// HandleFrame handles a frame from the worker of a side. The number identifies the request that the frame answers.
	HandleFrame(s *player.Side, f frame.Frame, number uint32)
	// ApplyAct applies an act to the run, or reports why that cannot be done.
	ApplyAct(a Act)
}

// Traits lists the features of a mode.
type Traits struct {
	OwnsRun bool // the run is the visitor's: it is stored, and can be undone or replaced

	HasSidePanel bool // the tabs and the tools are shown; otherwise an author has chosen the parts
	HasLibrary   bool // the page offers the scenarios that come with Parley

	IsNarrated     bool // a card narrates the run, so a title takes the place of the headline
	HasCaptionLine bool // playing pauses at each marker, and its caption is shown below the cluster
	IsWatchOnly    bool // the reader cannot act on the cluster
	HasPaceButton  bool // one button switches between a few speeds

	HasCompareButton, HasRoomButton, HasShareButton bool

	// For a run that several people share.
	IsPlayedByOthers   bool             // the visitor cannot start it
	HidesClusterFaults bool             // the visitor may inject faults into OwnNode only
	HidesRequests      bool             // the visitor may not act as a client
	OwnNode            consensus.NodeID // the node that runs in this tab, or None
	IsOnProjector      bool

	ChoosesAlgorithm, ChoosesMachine bool // the visitor can begin a run of another algorithm, or state machine
	HasBasicFaultsOnly               bool // menus leave out what would make a task trivial: operations, settings, pauses, wipes
	IsReadOnly                       bool // the run is a trace from a file, so there is no cluster to act on
}

// Traits returns the features of the mode, without those that the open run cannot have.
func (p *Page) Traits() Traits {
	t := p.Mode.Traits()
	if p.Side().IsTrace {
		t.IsReadOnly, t.HasCompareButton, t.ChoosesAlgorithm = true, false, false
	}
	return t
}

// Act is a change of the run. It is applied to each side on which it has an effect.
type Act struct {
	Command   func(*player.Side) frame.Frame // returns the command for a side, or nil to skip that side
	OnRefusal func(why string)               // gets the reason for a refusal; nil: a notice shows it
	Note      func() string                  // returns a notice about the act in a comparison; may be nil

	actionFor func(*player.Side) (scenario.Action, bool) // the action of a side; nil if the act was given as script text

	KeepsPopover bool
}

// fail reports why the act cannot be done.
func (a *Act) fail(p *Page, why string) {
	if a.OnRefusal != nil {
		a.OnRefusal(why)
	} else {
		p.Player.Fail(why)
	}
}

// Situation is the part of the page's state on which the handlers of its controls rely. It is comparable. A control stays
// on the screen until the next render, so its events must be ignored if the situation has changed since the last one.
type Situation struct {
	mode                  Mode
	sideCount, lessonStep int
	algorithm, machine    string // of the side that has the focus
	isTrace               bool
}

// Situation returns the present situation.
func (p *Page) Situation() Situation {
	side := p.Side()
	s := Situation{mode: p.Mode, sideCount: len(p.Player.Sides), isTrace: side.IsTrace}
	s.algorithm, s.machine = side.Run.Setup.Engine, side.Run.Setup.Machine
	if l := p.Lesson(); l != nil {
		s.lessonStep = l.StepIndex
	}
	return s
}

// enterMode changes the mode. playback moves the cursor in the new mode.
func (p *Page) enterMode(mode Mode, playback player.Playback) {
	p.Player.RestartIfLost()
	p.Quiz.end()
	p.Mode, p.Playback = mode, playback
	p.Player.Stops.AtMarkers = mode.Traits().HasCaptionLine
}

// isSingleSimulation reports whether the page is the playground, with one run that is not a trace from a file.
func (p *Page) isSingleSimulation() bool {
	_, inPlayground := p.Mode.(playground)
	return inPlayground && !p.Player.IsComparing() && !p.Side().IsTrace
}

// playground is the mode with one run, which the visitor owns.
type playground struct{ page *Page }

func (mode playground) Traits() Traits {
	return Traits{
		OwnsRun: true, HasSidePanel: true, HasLibrary: true,
		HasCompareButton: true, HasRoomButton: true, HasShareButton: true, ChoosesAlgorithm: true, ChoosesMachine: true,
	}
}

// OpenFirstRun opens the run that was open, or the one that was stored for this tab, or a new one.
func (mode playground) OpenFirstRun(s *player.Side, _ string) {
	p := mode.page
	if s.IsTrace && p.Player.Phase == player.Running { // it was opened while the worker was loading
		return
	}
	if p.pendingOrigin != nil && s.Number == 0 {
		p.openPendingOrigin()
		return
	}
	if s.Script == "" && s.Number == 0 {
		s.Script = p.restoreRun()
	}
	if s.Script == "" {
		p.Player.Goal = nil
		s.Script = defaultScript()
	}
	p.openScript(s, s.Script)
}

func (mode playground) HandleFrame(s *player.Side, f frame.Frame, requestNumber uint32) {
	if request, valid := s.MatchRequest(f, requestNumber); valid {
		mode.page.handleRunFrame(s, f, request)
	}
}

func (mode playground) ApplyAct(a Act) {
	p := mode.page
	switch {
	case p.Player.Phase != player.Running:
		return
	case p.Side().IsTrace:
		p.Player.Fail(texts.Get("trace.only"))
		return
	}
	p.Player.RoundCursor()
	p.History.saveUndoPoint()
	p.cancelStoryAndReplay()
	p.sendAct(a)
	p.actNotice = ""
}

// comparison is the mode with two runs that get the same actions.
type comparison struct{ playground }

func (c comparison) Traits() Traits {
	t := c.playground.Traits()
	t.HasRoomButton = false
	return t
}

func (c comparison) ApplyAct(a Act) {
	c.playground.ApplyAct(a)
	if a.Note != nil {
		c.page.actNotice = a.Note()
	}
}
