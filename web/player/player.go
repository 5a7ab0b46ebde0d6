package player

import (
	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/scenario"
	"parley/web/texts"
	"parley/web/view"
)

// Phase says whether the page has a run to show yet.
type Phase uint8

// The phases.
const (
	Waiting Phase = iota // a worker is not ready yet
	Opening              // the run was sent to the worker, or is computed up to where it was left
	Running              // there is a run to look at
	Lost                 // the worker is gone
)

// Player plays one run, or two that are compared. Both always show the same moment.
type Player struct {
	Notices
	Sides   []*Side
	Focused int // the index of the side that the panels for a single run show

	Offered  []string                // the algorithms that can be chosen
	Tolerant string                  // the one of them that tolerates liars; "" until a worker is ready
	Machines []consensus.MachineInfo // the state machines that can be chosen
	files    map[uint64]string       // the names of the files of own engines that the workers were given, by digest
	lastFile uint64                  // the one that was given last; 0: none

	Phase            Phase
	Frontier         consensus.Time // the latest moment that was shown; the World is computed ahead of it
	Playing          bool
	Speed            view.Speed
	Hurry            bool              // skip stretches in which nothing happens
	ReducedMotion    bool              // the visitor prefers reduced motion
	Level            view.Level        // the events that a step counts
	Markers          []scenario.Marker // the markers of the first run; playing stops at each
	Stops            Stops             // playing stops here too
	Goal             *Goal             // the moment to show when the run is open; nil: the usual first moment
	OpeningEventsMax uint32            // a run that is being opened is shown after this number of events at the latest; 0: no bound

	// What must be drawn again: the scene (Moved), the components within a tenth of a second (Changed), or the
	// components at once (Urgent).
	Moved, Changed, Urgent bool
	// Follow is true while the diagram's window moves with the cursor.
	Follow bool

	links     []Link             // the links to the workers of the sides
	sinceStep consensus.Duration // real time since the last step, when motion is reduced
}

// Goal is the moment to show when a run has been opened again.
type Goal struct {
	Cursor, Frontier consensus.Time
	Ahead            consensus.Time // the run is computed up to this time before it is shown
	Playing          bool
	Opening          bool // ignore Cursor, and show the usual first moment of a new run
}

// New returns a player whose first worker is still loading. The links lead to the workers of the two sides.
func New(links []Link) *Player {
	return &Player{
		links: links, files: map[uint64]string{}, Sides: []*Side{newSide(links[0], 0)},
		Speed: view.SpeedDefault, Hurry: true, Playing: true, Follow: true,
	}
}

// Side returns the side that has the focus.
func (p *Player) Side() *Side { return p.Sides[p.Focused] }

// T returns the moment that is shown. It is the same on both sides.
func (p *Player) T() consensus.Time { return p.Sides[0].Cursor.T }

// CurrentGoal returns a goal that leads back to the moment that is shown.
func (p *Player) CurrentGoal(playing bool) *Goal {
	return &Goal{Cursor: p.T(), Frontier: p.Frontier, Playing: playing}
}

// Comparing reports whether two runs are played.
func (p *Player) Comparing() bool { return len(p.Sides) > 1 }

// SideTitle names the algorithm of a side when two runs are compared; "" when there is one.
func (p *Player) SideTitle(s *Side) string {
	if !p.Comparing() {
		return ""
	}
	return s.Title()
}

// WithSideTitle puts the title of a side before a sentence, when two runs are compared.
func (p *Player) WithSideTitle(s *Side, text string) string {
	if side := p.SideTitle(s); side != "" {
		return texts.Get("compare.headline", "side", side, "headline", text)
	}
	return text
}

// AddSecond opens the run of a script beside the first one.
func (p *Player) AddSecond(script string) {
	s := newSide(p.links[1], 1)
	s.Script = script
	p.Sides = append(p.Sides, s)
	p.restart(s)
}

// DropSecond ends a comparison and keeps the first run. If that run was waiting for the second one to open, it stops
// waiting.
func (p *Player) DropSecond() {
	p.Focused = 0
	p.Sides[0].TitleKey = ""
	p.Sides[1].Stop()
	p.Sides = p.Sides[:1]
	if p.Phase != Running {
		p.Sides[0].arrived = false
	}
}

// Open sends the command that opens a script on a side. If the worker is not ready, it only stores the script. onRefusal
// gets the reason for a refusal.
func (p *Player) Open(s *Side, script string, command frame.Frame, onRefusal func(why string)) {
	s.Script = script
	p.Reset(s)
	if s.Ready {
		s.Request(Request{Command: command, OnRefusal: onRefusal})
	}
	p.Phase = Waiting
	if p.allSides(func(s *Side) bool { return s.Ready }) {
		p.Phase = Opening
	}
}

// Reset makes a side forget its previous run.
func (p *Player) Reset(s *Side) {
	s.Forget()
	s.arrived, s.Traced, s.Head = false, false, frame.Head{}
	p.Phase = Opening
}

// allSides reports whether a condition holds for every side.
func (p *Player) allSides(holds func(*Side) bool) bool {
	for _, s := range p.Sides {
		if !holds(s) {
			return false
		}
	}
	return true
}

// ReceiveHead handles a frame that says how far a World has run, in answer to command. It reports whether the runs that
// were being opened are now ready to be shown.
func (p *Player) ReceiveHead(s *Side, f frame.Head, command frame.Frame) bool {
	s.Head = f
	switch command.(type) {
	case frame.Advance:
		s.advancing = false
		p.showConsequences(s)
	case frame.ActLine:
		p.showAction(s)
	}
	return p.AdvanceToGoal(s)
}

// showAction shows the events of an action that was just done.
func (p *Player) showAction(s *Side) {
	from := s.Cursor.Events
	p.Show(p.T())
	if !p.Playing {
		p.Spoken = s.Run.Announcement(min(from, s.Cursor.Events), s.Cursor.Events)
	}
	s.actedAt, p.Urgent = p.T(), true
	p.AskAhead()
}

// showConsequences shows the events that follow an action at the same moment. For example, a restarted node boots only
// when the World advances.
func (p *Player) showConsequences(s *Side) {
	if s.actedAt == s.Cursor.T && !p.Playing {
		p.Show(s.Cursor.T)
		p.Urgent = true
	}
	if s.Head.Time > s.actedAt {
		s.actedAt = -1
	}
}

// AdvanceToGoal moves a newly opened run to its goal, and reports whether all runs have
// now reached it.
func (p *Player) AdvanceToGoal(s *Side) bool {
	if p.Phase == Running || p.Phase == Lost || s.advancing || s.arrived || !s.HasRun() {
		return false
	}
	g := Goal{Playing: true, Opening: true}
	if p.Goal != nil {
		g = *p.Goal
	}
	// A new run is computed ahead before it is shown, so that the beginning of its story is known.
	until := max(g.Frontier, g.Ahead, openingAhead)
	tooManyEvents := p.OpeningEventsMax > 0 && s.Head.Events >= p.OpeningEventsMax
	if s.Head.Time < until && s.Head.State == frame.Going && !s.Traced && !tooManyEvents {
		s.Advance(until)
		return false
	}
	s.arrived = true
	if !p.allSides(func(s *Side) bool { return s.arrived }) {
		return false
	}
	end, _ := p.computedUntil()
	at := g.Cursor
	if g.Opening {
		at = s.Run.Opening().T
		for _, other := range p.Sides {
			at = min(at, other.Run.Opening().T)
		}
	} else {
		at = min(at, end)
	}
	p.Goal, p.Phase, p.Playing = nil, Running, g.Playing
	p.Frontier = min(g.Frontier, end)
	p.Show(at)
	p.Follow, p.Urgent = true, true
	p.AskAhead()
	return true
}
