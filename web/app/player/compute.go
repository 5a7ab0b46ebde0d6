package player

import (
	"slices"

	"parley/consensus"
	"parley/live/frame"
)

// computation is a request to compute more of the runs that are shown. It exists until it arrives or is stopped, or until
// another computation, an action, another run or another mode replaces it. Only this file changes it.
type computation struct {
	until consensus.Time
	then  func()
}

// Horizon returns the latest moment to which the visitor can jump. It lies beyond the frontier if a long run was shown
// before all of it was computed.
func (p *Player) Horizon() consensus.Time { return max(p.frontier, p.Reachable(p.horizon)) }

// ExtendHorizon lets the visitor jump to any moment up to t. The frontier follows as far as the runs are computed.
func (p *Player) ExtendHorizon(t consensus.Time) {
	p.horizon = max(p.horizon, t)
	p.followHorizon()
}

func (p *Player) followHorizon() { p.ExtendFrontier(min(p.horizon, p.ComputedEnd())) }

// Reachable returns t, or an earlier moment from which nothing happens in any run until the visitor acts.
func (p *Player) Reachable(t consensus.Time) consensus.Time {
	if p.allSides(func(s *Side) bool { return s.Head.State == frame.Idle }) {
		return min(t, p.ComputedEnd())
	}
	return t
}

// Lacks reports whether a run is not computed up to t yet, and can go on.
func (p *Player) Lacks(t consensus.Time) bool {
	return slices.ContainsFunc(p.Sides, func(s *Side) bool { return s.lacks(t) })
}

func (s *Side) lacks(t consensus.Time) bool { return s.Head.State == frame.Running && s.Head.Time < t }

// Compute calls then once the runs are computed up to a moment, or have ended before it. That may be at once.
func (p *Player) Compute(until consensus.Time, then func()) {
	p.computation = nil
	if !p.Lacks(until) {
		then()
		return
	}

	p.computation = &computation{until, then}
	p.ContinueComputing()
}

// ComputeAlso has the runs computed up to a moment. Unlike Compute, it keeps whatever waits for a computation.
func (p *Player) ComputeAlso(until consensus.Time) {
	if c := p.computation; c != nil {
		p.Compute(max(until, c.until), c.then)
	} else {
		p.Compute(until, func() {})
	}
}

// HasComputed reports whether a moment can be shown.
func (p *Player) HasComputed(t consensus.Time) bool {
	return p.allSides(func(s *Side) bool { return s.Head.Time >= t || s.Head.State == frame.Idle })
}

// WhenComputed is like Compute, but never calls then if a run ends before that moment. Its Cutoff says why.
func (p *Player) WhenComputed(t consensus.Time, then func()) {
	p.Compute(t, func() {
		if p.HasComputed(t) {
			then()
		}
	})
}

// ContinueComputing asks the workers for what the computation still lacks, or else ends it. The workspace calls it where
// it applies a frame to a run.
func (p *Player) ContinueComputing() {
	c := p.computation
	if c == nil {
		return
	}

	// The responses are checked as they come, or whoever waits would take a wrong one for right.
	for _, s := range p.Sides {
		if s.lacks(c.until) {
			s.keepAdvancing(c.until, 2) // so the worker computes while the page takes in the previous answer
		}
		s.RequestVerdict()
	}

	if p.allSides(func(s *Side) bool { return !s.lacks(c.until) && !s.IsPending(s.verdictRequest) }) {
		p.computation = nil
		c.then()
	}
}

// StopComputing abandons the computation. What it has computed stays.
func (p *Player) StopComputing() { p.computation = nil }

// IsComputing reports whether somebody waits for more of the runs.
func (p *Player) IsComputing() bool { return p.computation != nil }

// WantedEnd returns the moment that they wait for. It requires IsComputing.
func (p *Player) WantedEnd() consensus.Time { return p.computation.until }

// ComputedEnd returns the moment up to which the runs are computed.
func (p *Player) ComputedEnd() consensus.Time {
	end, _ := p.computedUntil()
	return end
}

// travelTo shows a moment up to the horizon. Until that is computed, the run rests at the frontier, and the visitor may
// choose to look at something else.
func (p *Player) travelTo(t consensus.Time) {
	p.Show(min(t, p.frontier))
	if t <= p.frontier {
		return
	}

	restedAt, wasPlaying := p.T(), p.IsPlaying()
	p.PauseUntilAction()
	p.Compute(t, func() {
		if p.IsPlaying() || p.T() != restedAt {
			return
		}
		p.Show(min(t, p.frontier))
		if wasPlaying {
			p.ResumeUnlessHeld()
		}
	})
}

// RequestCutoff asks the worker why a run has reached a limit before the end of its script. The worker answers at once,
// and is asked again for as long as it looks for a pace that fits.
func (s *Side) RequestCutoff(scriptEnd consensus.Time) {
	if !s.Head.State.IsFull() || s.Head.Time >= scriptEnd || s.Run.Cutoff.IsFinal || s.IsPending(s.cutoffRequest) {
		return
	}
	s.cutoffRequest = Ask(s, frame.GetCutoff{End: scriptEnd}, func(f frame.Cutoff) { s.Run.Cutoff = f }, IgnoreRefusal)
}
