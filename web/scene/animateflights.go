package scene

import (
	"parley/consensus"
	"parley/consensus/phrase"
	"parley/consensus/trace"
	"parley/web/view"
)

// flightTrack is the path of a message over the time range.
type flightTrack struct {
	trace.Flight
	keyTimes    []consensus.Time
	keyProgress []float64 // at each key frame: how far the message has travelled, from 0 to 1
	hasEnded    bool      // it arrived or was lost within the time range
	isLost      bool
}

// addKeyFrame records how far the message has travelled at a moment. A message that has arrived but waits at a
// busy node stays at the end of its path.
func (f *flightTrack) addKeyFrame(t consensus.Time, travelled float64) {
	if n := len(f.keyTimes); n > 0 && t > f.Due && f.keyTimes[n-1] < f.Due {
		f.keyTimes, f.keyProgress = append(f.keyTimes, f.Due), append(f.keyProgress, 1)
	}
	f.keyTimes, f.keyProgress = append(f.keyTimes, t), append(f.keyProgress, travelled)
}

// trackFlights returns the paths of the messages that are in flight between the moment from and the event endEvent.
func trackFlights(run *view.Run, from consensus.Time, endEvent int) (tracks []*flightTrack, err error) {
	inFlightByID := map[uint32]*flightTrack{}
	beginTrack := func(f trace.Flight, t consensus.Time) {
		track := &flightTrack{Flight: f}
		track.addKeyFrame(t, flightProgress(&f, t))
		tracks, inFlightByID[f.ID] = append(tracks, track), track
	}
	first := run.CountEventsUntil(from)
	for _, f := range run.State(first).Messages {
		beginTrack(f, from)
	}
	for i := first; i < endEvent && len(tracks) <= MovingMessagesMax; i++ {
		e := run.Event(i)
		track, updated := inFlightByID[e.ID], run.State(i+1).Flight(e.ID)
		switch {
		case (e.Kind == trace.Send || e.Kind == trace.Duplicate) && updated != nil:
			beginTrack(*updated, e.T)
		case (e.Kind == trace.Delay || e.Kind == trace.Lie) && track != nil && updated != nil:
			track.addKeyFrame(e.T, flightProgress(&track.Flight, e.T))
			track.Flight = *updated
		case (e.Kind == trace.Deliver || e.Kind == trace.Loss) && track != nil:
			track.addKeyFrame(e.T, flightProgress(&track.Flight, e.T))
			track.hasEnded, track.isLost = true, e.Kind == trace.Loss
			delete(inFlightByID, e.ID)
		}
	}
	if len(tracks) > MovingMessagesMax {
		return nil, phrase.Errorf("more than {1} messages are in this stretch: a moving picture has no room for them; choose a shorter one", MovingMessagesMax)
	}
	return tracks, nil
}

// printFlight prints a message in flight, and the cross where it was lost.
func (a *animation) printFlight(f *flightTrack, layout *Layout) {
	lane, ok := layout.Lane(f.From, f.To)
	if !ok {
		return
	}
	if !f.hasEnded {
		f.addKeyFrame(a.options.Until, flightProgress(&f.Flight, a.options.Until))
	}
	frames := len(f.keyTimes)
	if f.isLost { // it may have been stopped by a wall
		st := a.scene.Run.State(a.scene.Run.Moment(f.keyTimes[frames-1]).Events)
		for i, travelled := range f.keyProgress {
			f.keyProgress[i] = layout.laneFraction(st, &f.Flight, travelled)
		}
	}
	from, until := a.fractionAt(f.keyTimes[0]), a.fractionAt(f.keyTimes[frames-1])
	scale := messageScale(0, layout.NodeRadius)
	a.text("<g>")
	a.printVisibility(from, until)
	a.text("<animateMotion calcMode=\"linear\" path=\"M")
	a.numberPair(lane.From.X, lane.From.Y).text("Q").numberPair(lane.Control.X, lane.Control.Y).text(" ").numberPair(lane.To.X, lane.To.Y)
	a.text(`"`)
	keyTimes, keyPoints := []float64{0}, []float64{f.keyProgress[0]}
	for i := range frames {
		keyTimes, keyPoints = append(keyTimes, a.fractionAt(f.keyTimes[i])), append(keyPoints, f.keyProgress[i])
	}
	keyTimes, keyPoints = append(keyTimes, 1), append(keyPoints, f.keyProgress[frames-1])
	a.printList("keyTimes", keyTimes...).printList("keyPoints", keyPoints...).printRepeatAndClose()
	const withDetail = true
	start := a.scene.Run.Moment(a.options.From)
	a.printShapes(a.shapesAt(start, func(d *ring) { d.drawMessage(&f.Flight, Point{}, scale, withDetail) }))
	a.text("</g>\n")
	if f.isLost {
		a.printLossCross(f, lane.pointAt(f.keyProgress[frames-1]), scale)
	}
}

// printLossCross prints the cross that appears at p when a message is lost, and then fades.
func (a *animation) printLossCross(f *flightTrack, p Point, scale float64) {
	lostAt := f.keyTimes[len(f.keyTimes)-1]
	loss := trace.LostFlight{Flight: f.Flight}
	from, until := a.fractionAt(lostAt), min(1, a.fractionAt(lostAt+lossDuration(&loss)))
	if until <= from {
		return
	}
	a.text("<g opacity=\"0\"><animate attributeName=\"opacity\"")
	a.printList("keyTimes", 0, from, from, from+(until-from)/2, until, 1).printList("values", 0, 0, 1, 1, 0, 0).printRepeatAndClose()
	radius := flightRadius(&f.Flight, scale)
	a.printShapes(a.shapesAt(a.scene.Run.Moment(a.options.From), func(d *ring) { d.drawLossCross(p, radius, scale) }))
	a.text("</g>\n")
}
