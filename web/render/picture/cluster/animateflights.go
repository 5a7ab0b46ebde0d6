package cluster

import (
	"iter"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/internal/phrase"
	"parley/web/render/model/view"
	"parley/web/render/picture/display"
)

// flightTrack is the path of a message over the time range.
type flightTrack struct {
	trace.Flight
	keyTimes    []consensus.Time
	keyProgress []float64 // at each key frame: how far the message has traveled, from 0 to 1
	hasEnded    bool      // it arrived or was lost within the time range
	isLost      bool
}

// addKeyFrame records how far the message has traveled at a moment. A message that has arrived but waits at a
// busy node stays at the end of its path.
func (f *flightTrack) addKeyFrame(t consensus.Time, traveled float64) {
	stop := f.Due
	if f.Held {
		stop = f.Start + trace.MoveTime
	}
	if n := len(f.keyTimes); n > 0 && t > stop && f.keyTimes[n-1] < stop {
		f.keyTimes = append(f.keyTimes, stop)
		f.keyProgress = append(f.keyProgress, flightProgress(&f.Flight, stop))
	}
	f.keyTimes = append(f.keyTimes, t)
	f.keyProgress = append(f.keyProgress, traveled)
}

// trackFlights returns a track for each message that is in flight at any moment from time from up to, but not
// including, the event with the index endEvent.
func trackFlights(run *view.Run, from consensus.Time, endEvent int) (tracks []*flightTrack, err error) {
	inFlightByID := map[uint32]*flightTrack{}
	beginTrack := func(f trace.Flight, t consensus.Time) {
		track := &flightTrack{Flight: f}
		track.addKeyFrame(t, flightProgress(&f, t))
		tracks = append(tracks, track)
		inFlightByID[f.ID] = track
	}

	first := run.CountEventsUntil(from)
	for _, f := range run.State(first).Messages {
		beginTrack(f, from)
	}

	for i := first; i < endEvent && len(tracks) <= MovingMessagesMax; i++ {
		e := run.Event(i)
		track := inFlightByID[e.ID]
		updated := run.State(i + 1).Flight(e.ID)
		altersMessage := e.Kind == trace.Delay || e.Kind == trace.Lie
		switch {
		case e.Kind == trace.Manual:
			for _, f := range run.State(i + 1).Messages {
				if track := inFlightByID[f.ID]; track != nil && f.Held {
					track.addKeyFrame(e.T, flightProgress(&f, e.T))
					track.Flight = f
				}
			}
		case (e.Kind == trace.Send || e.Kind == trace.Duplicate) && updated != nil:
			beginTrack(*updated, e.T)
		case altersMessage && track != nil && updated != nil:
			track.addKeyFrame(e.T, flightProgress(&track.Flight, e.T))
			track.Flight = *updated
		case (e.Kind == trace.Deliver || e.Kind == trace.Loss) && track != nil:
			track.addKeyFrame(e.T, flightProgress(&track.Flight, e.T))
			track.hasEnded = true
			track.isLost = e.Kind == trace.Loss
			delete(inFlightByID, e.ID)
		}
	}

	if len(tracks) > MovingMessagesMax {
		return nil, phrase.Errorf(
			"this time range has more than {1} messages, too many to animate: choose a shorter one",
			MovingMessagesMax)
	}
	return tracks, nil
}

// printFlights prints the messages: the marks and the losses, and then the pills above them.
func (a *animation) printFlights(tracks []*flightTrack) {
	run := a.scene.Run
	var all []flight
	var shown []*flightTrack
	for _, f := range tracks {
		if !f.hasEnded {
			f.addKeyFrame(a.options.Until, flightProgress(&f.Flight, a.options.Until))
		}
		// A partition that drops the message stops it at its wall, so the state at its end counts.
		a.shapesAt(run.CursorAt(f.end()), func(d *Drawing) {
			if m, ok := d.newFlight(&f.Flight); ok {
				all = append(all, m)
				shown = append(shown, f)
			}
		})
	}

	a.shapesAt(run.CursorAt(a.options.Until), func(d *Drawing) {
		d.planPills(all)
		finish := func(draw func()) {
			d.Begin()
			draw()
			a.printShapes(d.Shapes())
			a.text("</g>\n")
		}
		radius := func(m *flight) float64 { return m.markRadius(messageScale(0, d.NodeRadius)) }

		for _, pills := range [...]bool{false, true} {
			for i := range all {
				m, f := &all[i], shown[i]
				for from, until := range f.periods(m, pills) {
					a.text("<g>")
					a.printVisibility(a.fractionAt(from), a.fractionAt(until))
					a.printMotion(f, m, pills)
					if pills {
						finish(func() { d.drawPill(m, display.BoxAround(display.Point{}, m.pillSize)) })
					} else {
						finish(func() { d.drawMark(m, display.Point{}, radius(m)) })
					}
				}

				lost := *m
				lost.loss = &trace.LostFlight{Flight: f.Flight, LostPosition: f.Position(f.end())}
				from := a.fractionAt(f.end())
				until := a.fractionAt(f.end() + lossDuration(lost.loss))
				if f.isLost && !pills && from < until {
					a.text(`<g><animate attributeName="opacity"`) // svgo would delete a group whose own opacity is 0
					a.printKeyFrames("values", []float64{0, from, from, (from + until) / 2, until, 1}, []float64{0, 0, 1, 1, 0, 0})
					finish(func() {
						d.drawTrail(&lost, lost.position(0))
						d.drawMark(&lost, lost.lane.PointAt(lost.position(0)), radius(m))
					})
				}
			}
		}
	})
}

// end returns the last moment of the track.
func (f *flightTrack) end() consensus.Time { return f.keyTimes[len(f.keyTimes)-1] }

// periods yields the periods in which the message of a track is a pill, or those in which it is a mark.
func (f *flightTrack) periods(m *flight, pill bool) iter.Seq2[consensus.Time, consensus.Time] {
	return func(yield func(from, until consensus.Time) bool) {
		from := f.keyTimes[0]
		for step := 1; step <= flightSteps; step++ {
			isPill := m.isPillIn(step - 1)
			until := f.end()
			if step < flightSteps {
				if isPill == m.isPillIn(step) {
					continue
				}
				until = max(from, min(until, m.stepTime(step)))
			}
			if isPill == pill && from < until && !yield(from, until) {
				return
			}
			from = until
		}
	}
}

// printMotion moves the element that was just begun along a lane. It rests before the first key frame and after the last.
func (a *animation) printMotion(f *flightTrack, m *flight, isPill bool) {
	a.text("<animateMotion calcMode=\"linear\" path=\"M").NumberPair(m.lane.From.X, m.lane.From.Y)
	a.text("Q").NumberPair(m.lane.Control.X, m.lane.Control.Y).Text(" ").NumberPair(m.lane.To.X, m.lane.To.Y).Text(`"`)
	first, last := 0., 1.
	if isPill {
		first, last = m.first, m.last
	}
	keyTimes := []float64{0}
	keyPoints := []float64{display.Clamp(m.onLane(f.keyProgress[0]), first, last)}
	for i, t := range f.keyTimes {
		at := a.fractionAt(t)
		position := m.onLane(f.keyProgress[i])
		for _, limit := range [...]float64{first, last} { // a pill starts and stops there
			if before := m.onLane(f.keyProgress[max(i-1, 0)]); before < limit && limit < position {
				earlier := a.fractionAt(f.keyTimes[i-1])
				keyTimes = append(keyTimes, earlier+(at-earlier)*(limit-before)/(position-before))
				keyPoints = append(keyPoints, limit)
			}
		}
		keyTimes = append(keyTimes, at)
		keyPoints = append(keyPoints, display.Clamp(position, first, last))
	}
	keyTimes = append(keyTimes, 1)
	keyPoints = append(keyPoints, keyPoints[len(keyPoints)-1])
	a.printKeyFrames("keyPoints", keyTimes, keyPoints)
}
