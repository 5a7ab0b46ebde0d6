package course

import (
	"slices"

	"parley/consensus"
	"parley/web/app/player"
	"parley/web/render/model/playback"
)

// readingLead is how long the picture stands still after the text of a step appears: enough to read its title.
const readingLead = consensus.Second

// taskSlowdownMin limits fast-forwarding in an open task. Otherwise the long timeouts and pauses that give the reader time
// to think would run out between two moves.
const taskSlowdownMin = 5

// motion is the way of the run to the moment at which it stops. The zero value stands still.
type motion struct {
	legs      []playback.Leg     // the stretches of time that lead there
	hold      consensus.Duration // the real time until the first leg begins
	onArrival func()
}

// start begins a motion along at least one leg, in place of any other.
func (m *motion) start(legs []playback.Leg, onArrival func()) {
	*m = motion{legs: legs, onArrival: onArrival}
}

// stop abandons the motion without calling onArrival.
func (m *motion) stop() { *m = motion{} }

func (m *motion) isActive() bool { return m.legs != nil }

// destination returns the moment at which an active motion ends.
func (m *motion) destination() consensus.Time { return m.legs[len(m.legs)-1].To }

// advance returns the moment that an active motion reaches from now, within a span of real time.
func (m *motion) advance(now consensus.Time, elapsed consensus.Duration) consensus.Time {
	if m.hold > 0 {
		m.hold -= elapsed
		return now
	}
	t, _ := playback.Play(slices.Values(m.legs), now, elapsed)
	return t
}

// IsMoving reports whether the run is on its way to a step, an answer or the goal of a task. It may be paused on the way.
func (l *Lesson) IsMoving() bool { return l.motion.isActive() }

// motionSpan returns the part of the run that the card describes. It excludes the answer to an open question, and is
// empty during an undecided task.
func (l *Lesson) motionSpan() (from, to consensus.Time) {
	switch place := l.Place(); {
	case place == nil, l.task != nil && !l.AnswerRevealed && !l.task.hasFailed:
		return 0, 0
	case l.task != nil:
		return place.Start, l.task.outcome.At
	case l.AnswerRevealed:
		return place.Start, place.End
	default:
		return place.PreviousEnd, place.Start
	}
}

// playTo plays the run up to a moment within a span of real time, stops there, and calls onArrival.
func (l *Lesson) playTo(to consensus.Time, within consensus.Duration, onArrival func()) {
	legs, _ := playback.PlanLegs(&l.player.Sides[0].Run, l.player.T(), to)
	if l.player.ReducedMotion || len(legs) == 0 {
		l.player.Show(to)
		onArrival()
		return
	}
	playback.ShortenLegs(legs, within)
	l.motion.start(legs, onArrival)
	l.player.Play()
	l.player.FollowsCursor = true
}

// SkipToArrival jumps to the moment to which playTo is playing the run.
func (l *Lesson) SkipToArrival() {
	onArrival := l.motion.onArrival
	l.player.Show(l.motion.destination())
	l.motion.stop()
	l.player.Pause()
	onArrival()
}

// CanReplay reports whether the step has stopped, and has a motion to show again.
func (l *Lesson) CanReplay() bool {
	from, to := l.motionSpan()
	return from < to && l.player.T() == to && !l.player.IsPlaying() && !l.player.ReducedMotion
}

// Toggle pauses or resumes the run. Once the step has stopped, it replays the step.
func (l *Lesson) Toggle() {
	switch {
	case l.player.Phase() != player.Running:
	case l.CanReplay():
		from, to := l.motionSpan()
		l.player.Show(from)
		l.playTo(to, playback.WaitMax, l.arriveAtStep)
	case l.IsMoving() || l.task != nil:
		l.player.Toggle()
	}
}

// Tick advances the run by a span of real time.
func (l *Lesson) Tick(elapsed consensus.Duration) {
	switch {
	case l.player.Phase() != player.Running || !l.player.IsPlaying():
	case l.player.Sides[0].HasPendingAction(): // the action may change the outcome of the task
	case l.IsMoving():
		now := l.player.T()
		if t := l.motion.advance(now, elapsed); t >= l.motion.destination() {
			l.SkipToArrival()
		} else if t != now {
			l.player.Show(t)
		}
	case l.task != nil:
		limit := l.player.T() + elapsed/taskSlowdownMin
		l.player.Tick(elapsed)
		if l.player.T() > limit && l.player.IsPlaying() && !l.player.ReducedMotion {
			l.player.ShowAsLatest(limit)
		}
		l.pauseIfDue()
		l.followOutcome()
	}
}
