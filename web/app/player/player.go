package player

import (
	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/live/frame"
	"parley/web/render/model/playback"
	"parley/web/render/model/view"
	"parley/web/render/text/narrate"
	"parley/web/texts"
)

// Phase is how far the page has come in opening a run.
type Phase uint8

// The phases.
const (
	Waiting Phase = iota // a worker is not ready yet
	Opening              // the worker opens the run, and computes it up to the Goal
	Running              // there is a run to look at
	Lost                 // the worker is gone
)

// Player plays one run, or two that are compared. Both always show the same moment.
type Player struct {
	Notices
	Sides        []*Side
	FocusedIndex int // the index of the side that the panels for a single run show

	OfferedAlgorithms  []string                // the algorithms that can be chosen
	DiskAlgorithms     []string                // those that accept initial disks
	ByzantineAlgorithm string                  // the algorithm that tolerates Byzantine nodes; "" until a worker is ready
	registerAlgorithms []string                // see frame.Ready
	Machines           []consensus.MachineInfo // the state machines that can be chosen
	fileNameByDigest   map[uint64]string       // the files of plugins that the workers have
	lastFileDigest     uint64                  // the file that was added last; 0: none

	phase    Phase
	goal     *Goal          // the moment to show when the run is open; nil: the usual first moment
	frontier consensus.Time // the latest moment that was shown; the World is computed ahead of it
	playing  bool
	isHeld   bool // the run was paused on purpose, so an action does not resume it; never set while it plays

	playsPastFinish bool // the visitor pressed Play in a finished run, and has not acted since

	Speed            playback.Speed
	SkipsQuietTime   bool              // stretches in which nothing happens pass quickly
	ReducedMotion    bool              // the visitor prefers reduced motion
	Level            view.Level        // the events that a step counts
	Markers          []scenario.Marker // the markers of the first run
	Stops            Stops             // playing stops here too
	OpeningEventsMax uint32            // opening computes ahead only until the run has this many events; 0: no limit

	FollowsCursor bool // the time range of the timeline moves with the cursor

	ports         []Port             // the ports of the workers of the sides
	timeSinceStep consensus.Duration // real time since the last step, when motion is reduced
}

// Goal is the state to which the player moves once a run has been opened.
type Goal struct {
	Cursor, Frontier consensus.Time
	ComputeUntil     consensus.Time // the run is computed up to this time before it is shown
	Playing          bool
	Held             bool // the visitor had paused the run; see Player.IsHeld
	AtOpening        bool // ignore Cursor, and show the usual first moment of a new run
}

// New returns a player whose first worker is still loading. The ports lead to the workers of the two sides.
func New(ports []Port) *Player {
	return &Player{
		ports: ports, fileNameByDigest: map[uint64]string{}, Sides: []*Side{newSide(ports[0], 0)},
		Speed: playback.SpeedDefault, SkipsQuietTime: true, playing: true, FollowsCursor: true,
	}
}

// Phase returns how far the player has come in opening its runs.
func (p *Player) Phase() Phase { return p.phase }

// Goal returns the goal of the runs that are being opened, or nil if they have none.
func (p *Player) Goal() *Goal { return p.goal }

// Retarget replaces the goal of a run that is being opened. It is for goals that depend on the worker's answer, such as the
// moment that a link names. Any other goal is an argument of Open.
func (p *Player) Retarget(goal *Goal) { p.goal = goal }

// AwaitWorker enters the phase Waiting and drops the Goal, because there is no run to open yet.
func (p *Player) AwaitWorker() { p.phase, p.goal = Waiting, nil }

// AwaitRun enters the phase Opening, for a run that needs more than the player knows of. ShowRun ends the wait.
func (p *Player) AwaitRun() { p.phase = Opening }

// ShowRun enters the phase Running. It drops the Goal, and leaves the cursor where it is.
func (p *Player) ShowRun() { p.phase, p.goal = Running, nil }

// LoseWorker enters the phase Lost, and drops the requests that will never be answered. Restart recovers from it.
func (p *Player) LoseWorker() {
	p.phase = Lost
	for _, s := range p.Sides {
		s.DropRequests()
	}
}

// Side returns the side that has the focus.
func (p *Player) Side() *Side { return p.Sides[p.FocusedIndex] }

// T returns the moment that is shown. It is the same on both sides.
func (p *Player) T() consensus.Time { return p.Sides[0].Cursor.T }

// CurrentGoal returns a goal that leads back to the moment that is shown.
func (p *Player) CurrentGoal(playing bool) *Goal {
	return &Goal{Cursor: p.T(), Frontier: p.frontier, Playing: playing}
}

// IsComparing reports whether two runs are played.
func (p *Player) IsComparing() bool { return len(p.Sides) > 1 }

// SideTitle names the algorithm of a side when two runs are compared; "" when there is one.
func (p *Player) SideTitle(s *Side) string {
	if !p.IsComparing() {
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

// AddSecondSide opens the run of a script beside the first one, and takes both to a goal.
func (p *Player) AddSecondSide(script string, goal *Goal) {
	p.goal = goal
	s := newSide(p.ports[1], 1)
	s.Script = script
	p.Sides = append(p.Sides, s)
	p.restartWorker(s)
}

// DropSecondSide ends a comparison and keeps the first run. If that run was waiting for the second one to open, it
// stops waiting.
func (p *Player) DropSecondSide() {
	p.FocusedIndex = 0
	p.Sides[0].TitleKey = ""
	p.Sides[1].Stop()
	p.Sides = p.Sides[:1]
	if p.phase != Running {
		p.Sides[0].reachedGoal = false
	}
}

// Open sends the command that opens a script on a side. If the worker is not ready, it only stores the script and the goal.
// A nil goal stands for the usual first moment. onRefusal gets the reason for a refusal.
func (p *Player) Open(s *Side, script string, command frame.Frame, goal *Goal, onRefusal func(why string)) {
	s.Script, p.goal = script, goal
	p.Reset(s)
	if s.WorkerReady {
		s.Request(Request{Command: command, OnRefusal: onRefusal})
	}
	p.phase = Waiting
	if p.allSides(func(s *Side) bool { return s.WorkerReady }) {
		p.phase = Opening
	}
}

// Reset makes a side forget its previous run.
func (p *Player) Reset(s *Side) {
	p.RestartIfLost()
	s.DropRequests()
	s.reachedGoal = false
	s.Head = frame.Head{}
	p.phase = Opening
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

// ReceiveHead handles a frame that reports how far a World has run, in answer to command. It reports whether the runs that
// were being opened are now ready to be shown.
func (p *Player) ReceiveHead(s *Side, f frame.Head, command frame.Frame) bool {
	s.Head = f
	switch command.(type) {
	case frame.Advance:
		s.advancePending = false
		p.showConsequences(s)
	case frame.ActLine:
		p.showAction(s)
	}
	return p.AdvanceToGoal(s)
}

// showAction shows the events of an action that was just done.
func (p *Player) showAction(s *Side) {
	from, wasManual := s.Cursor.Events, s.State().Manual
	p.Show(p.T())
	if wasManual || s.State().Manual {
		p.Play() // each move plays by itself
	}
	if !p.playing {
		p.Announcement = narrate.Announcement(&s.Run, min(from, s.Cursor.Events), s.Cursor.Events)
	}
	s.lastActionTime = p.T()
	p.playsPastFinish = false
	p.ComputeAhead()
}

// showConsequences shows the events that follow an action at the same moment. For example, a restarted node boots only
// when the World advances.
func (p *Player) showConsequences(s *Side) {
	if s.lastActionTime == s.Cursor.T && !p.playing {
		p.Show(s.Cursor.T)
	}
	if s.Head.Time > s.lastActionTime {
		s.lastActionTime = noTime
	}
}

// IsActing reports whether the effect of an action is yet to be shown: its answer, or the events that follow it.
func (p *Player) IsActing() bool {
	return !p.allSides(func(s *Side) bool {
		awaitsConsequences := s.advancePending && s.lastActionTime == s.Cursor.T
		return !s.HasPendingAction() && !awaitsConsequences
	})
}

// AdvanceToGoal moves a newly opened run to its goal, and reports whether all runs have now reached it.
func (p *Player) AdvanceToGoal(s *Side) bool {
	isOpening := p.phase != Running && p.phase != Lost
	if !isOpening || s.advancePending || s.reachedGoal || !s.HasRun() {
		return false
	}
	goal := Goal{Playing: true, AtOpening: true}
	if p.goal != nil {
		goal = *p.goal
	}
	// A new run is computed ahead before it is shown, so that the beginning of its synopsis is known.
	until := max(goal.Frontier, goal.ComputeUntil, openingLookahead)
	tooManyEvents := p.OpeningEventsMax > 0 && s.Head.EventCount >= p.OpeningEventsMax
	canAdvance := s.Head.State == frame.Running && !tooManyEvents
	if s.Head.Time < until && canAdvance {
		s.Advance(until)
		return false
	}
	s.reachedGoal = true
	if !p.allSides(func(s *Side) bool { return s.reachedGoal }) {
		return false
	}
	p.finishOpening(s, goal)
	return true
}

// finishOpening shows the moment of a goal, once all runs are computed up to it. s is the side that was ready last.
func (p *Player) finishOpening(s *Side, goal Goal) {
	end, _ := p.computedUntil()
	at := goal.Cursor
	if goal.AtOpening {
		at = playback.Opening(&s.Run).T
		for _, other := range p.Sides {
			at = min(at, playback.Opening(&other.Run).T)
		}
	} else {
		at = min(at, end)
	}

	p.ShowRun()
	p.playing = goal.Playing
	p.isHeld = !goal.Playing && (goal.Held || p.isHeld)
	p.playsPastFinish = false
	p.frontier = min(goal.Frontier, end)
	p.Show(at)
	p.FollowsCursor = true
	p.ComputeAhead()
}
