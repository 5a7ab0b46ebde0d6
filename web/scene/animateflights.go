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
	times  []consensus.Time // the times of the key frames
	places []float64        // at each key frame: how far the message has travelled, from 0 to 1
	ended  bool             // it arrived or was lost within the time range
	lost   bool
}

// addKeyFrame adds a key frame: the position of the message at a moment. A message that has arrived but waits at a busy node
// stays at the end of its path.
func (f *flightTrack) addKeyFrame(t consensus.Time, place float64) {
	if n := len(f.times); n > 0 && t > f.Due && f.times[n-1] < f.Due {
		f.times, f.places = append(f.times, f.Due), append(f.places, 1)
	}
	f.times, f.places = append(f.times, t), append(f.places, place)
}

// followFlights returns the paths of the messages that are in flight between a moment and event end.
func followFlights(run *view.Run, from consensus.Time, end int) (all []*flightTrack, err error) {
	flying := map[uint32]*flightTrack{}
	begin := func(f trace.Flight, t consensus.Time) {
		track := &flightTrack{Flight: f}
		track.addKeyFrame(t, progress(&f, t))
		all, flying[f.ID] = append(all, track), track
	}
	first := run.Before(from)
	for _, f := range run.State(first).Messages {
		begin(f, from)
	}
	for i := first; i < end && len(all) <= MovingMessages; i++ {
		e := run.Event(i)
		track, now := flying[e.ID], run.State(i+1).Flight(e.ID)
		switch {
		case (e.Kind == trace.Send || e.Kind == trace.Duplicate) && now != nil:
			begin(*now, e.T)
		case (e.Kind == trace.Delay || e.Kind == trace.Lie) && track != nil && now != nil:
			track.addKeyFrame(e.T, progress(&track.Flight, e.T))
			track.Flight = *now
		case (e.Kind == trace.Deliver || e.Kind == trace.Loss) && track != nil:
			track.addKeyFrame(e.T, progress(&track.Flight, e.T))
			track.ended, track.lost = true, e.Kind == trace.Loss
			delete(flying, e.ID)
		}
	}
	if len(all) > MovingMessages {
		return nil, phrase.Errorf("more than {1} messages are in this stretch: a moving picture has no room for them; choose a shorter one", MovingMessages)
	}
	return all, nil
}

// printFlight prints a message in flight, and the cross where it was lost.
func (a *animation) printFlight(f *flightTrack, layout *Layout) {
	lane, ok := layout.Lane(f.From, f.To)
	if !ok {
		return
	}
	if !f.ended {
		f.addKeyFrame(a.moving.Until, progress(&f.Flight, a.moving.Until))
	}
	n := len(f.times)
	if f.lost { // it may have been stopped by a wall
		st := a.scene.Run.State(a.scene.Run.Moment(f.times[n-1]).Events)
		for i, travelled := range f.places {
			f.places[i] = layout.place(st, &f.Flight, travelled)
		}
	}
	from, until := a.position(f.times[0]), a.position(f.times[n-1])
	size := messageSize(0, layout.R)
	a.text("<g>")
	a.printVisibility(from, until)
	a.text("<animateMotion calcMode=\"linear\" path=\"M")
	a.pair(lane.A.X, lane.A.Y).text("Q").pair(lane.C.X, lane.C.Y).text(" ").pair(lane.B.X, lane.B.Y)
	a.text(`"`)
	times, places := []float64{0}, []float64{f.places[0]}
	for i := range n {
		times, places = append(times, a.position(f.times[i])), append(places, f.places[i])
	}
	times, places = append(times, 1), append(places, f.places[n-1])
	a.printList("keyTimes", times...).printList("keyPoints", places...).repeat()
	a.printShapes(a.draw(a.scene.Run.Moment(a.moving.From), func(d *ring) { d.drawMessage(&f.Flight, Point{}, size, true) }))
	a.text("</g>\n")
	if !f.lost {
		return
	}
	loss := trace.LostFlight{Flight: f.Flight}
	end := min(1, a.position(f.times[n-1]+lossDuration(&loss)))
	if end <= until {
		return
	}
	p := lane.at(f.places[n-1])
	a.text("<g opacity=\"0\"><animate attributeName=\"opacity\"")
	a.printList("keyTimes", 0, until, until, until+(end-until)/2, end, 1).printList("values", 0, 0, 1, 1, 0, 0).repeat()
	a.printShapes(a.draw(a.scene.Run.Moment(a.moving.From), func(d *ring) { d.drawLossCross(p, messageRadius(f.Flags, false)*size, size) }))
	a.text("</g>\n")
}
