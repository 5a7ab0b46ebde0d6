package playback

import (
	"iter"
	"slices"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
)

// These are real times.
const (
	// beatGapMax is the longest time between two beats, unless the speed is below the default. At that speed,
	// it is just enough for the slowest message of the default network.
	beatGapMax = 2 * consensus.Second
	// lingerTime is how long playback is slow before and after a beat, so that one sees a timer expire or a node crash.
	lingerTime = 200 * consensus.Millisecond
	// A quiet leg takes quietTimeMin plus quietSlowdown times its virtual length, so a longer wait still feels longer.
	quietTimeMin, quietTimeMax = 200 * consensus.Millisecond, 2 * consensus.Second
	quietSlowdown              = 4
)

// riskSpeed, 1/20, limits fast-forwarding while a confirmed write is at risk. That leaves a reader the time to crash its
// node, and still reaches a failover within seconds.
const riskSpeed = SpeedDefault + 3

// LoopPauseMin is the shortest real time for which a looping figure waits at a stop.
const LoopPauseMin = 2 * consensus.Second

// ReadingTime returns the real time that a reader needs for a caption. It counts bytes, so a Chinese character takes as
// long as three letters.
func ReadingTime(caption string) consensus.Duration {
	return 50 * consensus.Millisecond * consensus.Duration(len(caption))
}

// Pacer maps real time to virtual time. It plays at Speed while something happens, and fast-forwards from there to the
// next [view.Beat]. It keeps no state: the pace depends only on the runs and the moment.
type Pacer struct {
	Runs  []*view.Run // played side by side; a stretch is quiet only if it is quiet in all of them
	Speed Speed
	End   consensus.Time // how far the runs are computed
}

// Advance returns the moment that is shown a span of real time after moment t. Beyond End, time passes at Speed.
func (p Pacer) Advance(t consensus.Time, elapsed consensus.Duration) consensus.Time {
	t, elapsed = Play(p.Legs(t), t, elapsed)
	return t + p.Speed.VirtualDuration(elapsed)
}

// Legs yields the legs from the one that contains moment from up to End.
func (p Pacer) Legs(from consensus.Time) iter.Seq[Leg] {
	return func(yield func(Leg) bool) {
		for leg := (Leg{To: from}); leg.To < p.End; {
			leg = p.LegAt(leg.To)
			leg.roundsDown = true
			if !yield(leg) {
				return
			}
		}
	}
}

// LegAt returns the leg that contains moment t, which must be before End.
func (p Pacer) LegAt(t consensus.Time) Leg {
	last, next := p.beatsAround(t)
	leg := p.legBetween(last, next, t)
	if !leg.IsQuiet {
		return leg
	}
	if slices.ContainsFunc(p.Runs, func(run *view.Run) bool { return expectsProgress(run, t) }) {
		if slices.ContainsFunc(p.Runs, func(run *view.Run) bool { return run.IsWriteAtRisk(run.CountEventsUntil(t)) }) {
			leg.RealTime = max(leg.RealTime, max(p.Speed, riskSpeed).realDuration(leg.To-leg.From))
		}
		return leg
	}
	// An idle or stuck cluster has nothing to hurry to. Its heartbeats are all there is to see, so only the time between
	// them is shortened.
	for _, run := range p.Runs {
		n := run.CountEventsUntil(t)
		if n > 0 {
			leg.From = max(leg.From, run.Event(n-1).T)
		}
		if n < run.Len() {
			leg.To = min(leg.To, run.Event(n).T)
		} else if run.IsSingleDecision(run.State(n)) {
			leg.IsQuiet = false // it has no heartbeats, and idle minutes would shrink the decision to a dot on the scrubber
		}
		leg.IsQuiet = leg.IsQuiet && len(run.State(n).Messages) == 0
	}
	return p.newLeg(leg.From, leg.To, leg.IsQuiet)
}

// IsAtRest reports whether only heartbeats and timers move at moment t, in all runs.
func (p Pacer) IsAtRest(t consensus.Time) bool {
	linger := p.Speed.VirtualDuration(lingerTime)
	return !slices.ContainsFunc(p.Runs, func(run *view.Run) bool {
		last, next, hasNext := run.BeatsAround(t)
		return t < max(last.BusyUntil, last.At+linger) || hasNext && t >= next-linger
	})
}

// beatsAround returns the last beat of any run up to time t, and the time of the next one, or End.
func (p Pacer) beatsAround(t consensus.Time) (last view.Beat, next consensus.Time) {
	next = p.End
	for _, run := range p.Runs {
		beat, following, ok := run.BeatsAround(t)
		last = view.Beat{At: max(last.At, beat.At), BusyUntil: max(last.BusyUntil, beat.BusyUntil)}
		if ok {
			next = min(next, following)
		}
	}
	return last, next
}

// legBetween splits the time between two beats into a slow, a quiet and another slow leg, and returns the one that
// contains t.
func (p Pacer) legBetween(last view.Beat, next, t consensus.Time) Leg {
	linger := p.Speed.VirtualDuration(lingerTime)
	quietFrom := min(max(last.BusyUntil, last.At+linger), next)
	quietTo := max(quietFrom, next-linger)
	legs := [...]Leg{p.newLeg(last.At, quietFrom, false), p.newLeg(quietFrom, quietTo, true), p.newLeg(quietTo, next, false)}
	leg := legs[slices.IndexFunc(legs[:], func(l Leg) bool { return t < l.To })]
	limit := max(beatGapMax, p.Speed.realDuration(SpeedDefault.VirtualDuration(beatGapMax)))
	if total := legs[0].RealTime + legs[1].RealTime + legs[2].RealTime; total > limit {
		leg.RealTime = consensus.Duration(float64(leg.RealTime) * float64(limit) / float64(total))
	}
	return leg
}

// newLeg returns a leg at Speed, or a quiet one if that is allowed and faster.
func (p Pacer) newLeg(from, to consensus.Time, mayHurry bool) Leg {
	usual := p.Speed.realDuration(to - from)
	hurried := min(quietTimeMin+quietSlowdown*(to-from), quietTimeMax)
	if mayHurry && hurried < usual {
		return Leg{From: from, To: to, RealTime: hurried, IsQuiet: true}
	}
	return Leg{From: from, To: to, RealTime: usual}
}

// expectsProgress reports whether waiting at time t leads anywhere. It does not if the cluster is idle, or if it has no
// quorum and no repair lies ahead. A controller or monitor needs no quorum of replicas to act.
func expectsProgress(run *view.Run, t consensus.Time) bool {
	n := run.CountEventsUntil(t)
	st := run.State(n)
	repairs := run.Index.EventsByMark[view.MarkRepair]
	if view.CountBefore(repairs, n) < len(repairs) || slices.ContainsFunc(st.Nodes, func(n trace.Node) bool { return n.Pause.IsSet() }) {
		return true
	}

	_, _, hasNextBeat := run.BeatsAround(t)
	clientWaits := slices.ContainsFunc(st.Clients, func(c trace.ClientState) bool { return c.HasRequest || c.Pause.IsSet() })
	isIdle := !hasNextBeat && !clientWaits
	controllerMayAct := hasNextBeat && run.Protocol.HasFixedTiers()
	return !isIdle && (run.HasQuorum(st) || controllerMayAct)
}
