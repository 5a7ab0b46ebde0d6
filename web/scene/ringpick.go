package scene

import (
	"math"

	"parley/consensus"
	"parley/consensus/trace"
	"parley/web/view"
)

// Pick returns what is at a point. It prefers what lies directly under the point, then the nearest message, node or
// client within reach, then a link.
func (r *Ring) Pick(p Point, reach float64, w, h float64, s *view.Scene) view.Pick {
	st := s.Run.State(s.Cursor.Events)
	layout := r.Layout(w, h, st)
	pick := view.Pick{T: -1}
	message, messageDistance := layout.nearestMessage(p, st, s.Cursor.T)
	const directHitPixels = 2
	if messageDistance <= directHitPixels {
		pick.Message = message
		return pick
	}
	for i, centre := range layout.Nodes {
		if d := p.distanceTo(centre) - layout.NodeRadius - arcGap; d < min(messageDistance, max(reach/2, fingerRadius-layout.NodeRadius-arcGap)) {
			pick.Node = consensus.NodeID(i + 1)
			return pick
		}
	}
	for i, centre := range layout.Clients {
		if d := p.distanceTo(centre) - layout.ClientHalfSide; d < min(messageDistance, max(reach/2, fingerRadius-layout.ClientHalfSide)) {
			pick.Node = consensus.Client(i + 1)
			return pick
		}
	}
	// The label to the left of the service selects it too.
	const serviceHalfHeight, serviceLabelWidth = 20, 70
	isOnService := math.Abs(p.Y-layout.Service.Y) < serviceHalfHeight && p.X > layout.Service.X-serviceLabelWidth
	if exists, _ := s.Run.HasService(st); exists && isOnService {
		pick.Node = consensus.Service
		return pick
	}
	if messageDistance <= reach {
		pick.Message = message
		return pick
	}
	// The visible line between two nodes has priority over the lanes beside it, on which messages travel.
	const lineReachPixels = 3
	pick.Link = layout.nearestLink(p, lineReachPixels, layout.distanceToLine)
	if pick.Link[0] == consensus.None {
		pick.Link = layout.nearestLink(p, reach*.8, layout.distanceToLane)
	}
	return pick
}

// nearestMessage returns the message that is nearest to p at time t, and the distance to its edge. Messages that were
// lost a moment ago count too. The distance is infinite if there is no message.
func (l *Layout) nearestMessage(p Point, st *trace.State, t consensus.Time) (id uint32, distance float64) {
	distance = math.Inf(1)
	scale := messageScale(len(st.Messages), l.NodeRadius)
	consider := func(f *trace.Flight, fraction float64) {
		if lane, ok := l.Lane(f.From, f.To); ok {
			if d := p.distanceTo(lane.pointAt(fraction)) - flightRadius(f, scale); d < distance {
				id, distance = f.ID, d
			}
		}
	}
	for i := range st.Messages {
		f := &st.Messages[i]
		consider(f, l.laneFraction(st, f, flightProgress(f, t)))
	}
	for i := range st.LostMessages {
		if f := &st.LostMessages[i]; t-f.LostAt < lossDuration(f) {
			consider(&f.Flight, l.laneFractionOfLoss(st, f))
		}
	}
	return id, distance
}

// nearestLink returns the nearest link within reach, as measured by the given function. The lane that is nearer to the
// point decides the direction.
func (l *Layout) nearestLink(p Point, reach float64, distance func(p Point, from, to consensus.NodeID) float64) (link view.Link) {
	for i := range l.Nodes {
		for j := range i {
			from, to := consensus.NodeID(i+1), consensus.NodeID(j+1)
			if d := min(distance(p, from, to), distance(p, to, from)); d < reach {
				if l.distanceToLane(p, to, from) < l.distanceToLane(p, from, to) {
					from, to = to, from
				}
				reach, link = d, view.Link{from, to}
			}
		}
	}
	return link
}

// distanceToLine returns the distance of a point from the straight line between two nodes.
func (l *Layout) distanceToLine(p Point, from, to consensus.NodeID) float64 {
	return distanceToSegment(p, l.Nodes[from-1], l.Nodes[to-1])
}

// distanceToLane returns the distance of a point from the lane between two nodes.
func (l *Layout) distanceToLane(p Point, from, to consensus.NodeID) float64 {
	lane, _ := l.Lane(from, to)
	return min(distanceToSegment(p, lane.From, lane.pointAt(.5)), distanceToSegment(p, lane.pointAt(.5), lane.To))
}
