package live

import (
	"parley/consensus"
	"parley/consensus/frame"
	"parley/web/player"
	"parley/web/texts"
	"parley/web/view"
)

// The relay reports its time about twenty times a second. The cursor follows at the room's pace and stays
// a little behind, so that messages move smoothly.
const (
	// followLag is how far behind the relay the cursor is kept, in real time: two of its
	// reports may be late.
	followLag = 120 * consensus.Millisecond
	// followTime is the real time in which the cursor corrects most of a difference from that lag.
	followTime = 250 * consensus.Millisecond
)

// head returns the time that the relay has reached.
func (r *Room) head() consensus.Time { return r.Sides[0].Head.Time }

// Tick lets the cursor follow the relay, or replays the past for this viewer alone.
func (r *Room) Tick(real consensus.Duration) {
	if r.Phase != player.Running {
		return
	}
	r.tickQuestions(real)
	r.Frontier = max(r.Frontier, r.T())
	if r.LooksBack {
		r.Frontier = max(r.Frontier, r.head())
		if r.Playing {
			r.replay(real)
		}
		return
	}
	gap := r.head() - r.T()
	switch {
	case gap <= 0:
		return
	case !r.ReducedMotion:
		// Floating point is needed, because a pace times a time can exceed 64 bits.
		pace := float64(r.Now.Pace) / float64(consensus.Second)
		move := pace*float64(real) + (float64(gap)-pace*float64(followLag))*float64(real)/float64(followTime)
		gap = min(gap, max(consensus.Time(move), 1))
	case r.WaitsForStep(real):
		return
	}
	r.Show(r.T() + gap)
}

// replay plays the past. When it reaches the time of the room, it follows the room again.
func (r *Room) replay(real consensus.Duration) {
	if t := r.T() + max(r.VirtualSpan(real), 1); t < r.head() {
		r.Show(t)
	} else {
		r.GoLive()
	}
}

// handleHead updates the cursor after the relay has reported a new time. The first report starts the run on the page.
func (r *Room) handleHead() {
	s := r.Sides[0]
	switch {
	case r.Phase == player.Running && r.LooksBack:
		r.Frontier = max(r.Frontier, r.head())
	case r.Phase == player.Running:
		if r.T() >= r.head() { // show actions that were done while the run is paused
			from := s.Cursor.Events
			if r.Show(r.head()); s.Cursor.Events > from {
				r.Spoken = s.Run.Announcement(from, s.Cursor.Events)
			}
		}
	case s.HasRun() && r.Phase != player.Lost:
		r.Phase, r.LooksBack, r.News = player.Running, false, ""
		r.Playing = r.Now.State == frame.Playing
		r.Show(r.head())
		r.Follow, r.Urgent = true, true
		if r.playBackPending {
			r.playBackPending = false
			r.PlayBack()
		}
	}
}

// updateFollowing must be called after the viewer has moved the cursor. At the relay's head, the viewer follows the room again.
// At any earlier moment, they look back.
func (r *Room) updateFollowing() {
	if r.Phase != player.Running {
		return
	}
	s := r.Sides[0]
	if r.T() >= r.head() && s.Cursor.Events >= int(s.Head.Events) {
		r.LooksBack, r.Playing = false, r.Now.State == frame.Playing
	} else if !r.LooksBack {
		r.lookBack()
	}
	r.Frontier = max(r.Frontier, r.head())
}

// lookBack stops following the relay.
func (r *Room) lookBack() {
	r.LooksBack, r.Playing = true, false
	r.Spoken = texts.Get("room.looks-back")
}

// Live reports whether the cursor follows the relay.
func (r *Room) Live() bool { return !r.LooksBack }

// Moves reports whether the next animation frame changes the picture, because the cursor moves or the time for answers
// runs down.
func (r *Room) Moves() bool {
	return r.Phase == player.Running && (r.Questions.Left > 1 || r.LooksBack && r.Playing || !r.LooksBack && r.T() < r.head())
}

// End returns the time that the room's run has reached.
func (r *Room) End() consensus.Time { return r.head() }

// GoLive follows the relay again.
func (r *Room) GoLive() {
	r.Frontier = r.head()
	r.Player.GoLive()
	r.updateFollowing()
}

// JumpTo shows a moment of the past.
func (r *Room) JumpTo(t consensus.Time) {
	r.Player.JumpTo(t)
	r.updateFollowing()
}

// JumpToEvent shows the moment after event i.
func (r *Room) JumpToEvent(side, i int) {
	r.Player.JumpToEvent(side, i)
	r.updateFollowing()
}

// Step advances the room to its next interesting event. A step back, or a step in the past, moves only this
// viewer.
func (r *Room) Step(n int) {
	if r.LooksBack || n < 0 {
		r.Walk(n)
		r.updateFollowing()
	} else if why := r.WhyCannotPlay(); why != "" {
		r.Fail(why)
	} else {
		r.SendRequest(frame.Conduct{Verb: frame.Step})
	}
}

// Toggle plays or pauses. It does so for everybody if this member follows the room and is an owner. Otherwise it
// affects this viewer alone.
func (r *Room) Toggle() {
	switch why, playing := r.WhyCannotPlay(), r.Now.State == frame.Playing; {
	case r.Phase != player.Running:
	case r.LooksBack:
		r.Playing = !r.Playing
	case why == "":
		r.SetPlaying(!playing)
	case playing:
		r.lookBack()
	default:
		r.Fail(why)
	}
}

// SetSpeed sets the speed of the room. While the viewer looks back, it sets their own speed instead.
func (r *Room) SetSpeed(s view.Speed) {
	if r.LooksBack {
		r.Player.SetSpeed(s)
	} else {
		r.SetPace(s)
	}
}

// SetHurry sets whether the room skips quiet stretches, for everybody.
func (r *Room) SetHurry(on bool) {
	if !r.Synced {
		r.Player.SetHurry(on)
		return
	}
	request := frame.Conduct{Verb: frame.SetHurry}
	if on {
		request.Value = 1
	}
	r.sendAsOwner(request)
}
