package cluster

import (
	"math"

	"parley/consensus"
	"parley/web/render/model/view"
	"parley/web/render/picture"
	"parley/web/render/picture/display"
)

// Pick returns what is at a point. It prefers what lies directly under the point, then the nearest message, node or
// client within reach, then a link.
func (c *Picture) Pick(p display.Point, reach float64, w, h float64, s *view.Scene) view.Pick {
	if s.Run.Protocol == nil {
		return view.Pick{T: picture.NoTime}
	}
	d := c.Prepare(nil, w, h, s)
	message, messageDistance := d.nearestMessage(p)
	const directHitPixels = 2
	if messageDistance <= directHitPixels {
		return view.Pick{Message: message, T: picture.NoTime}
	}
	if id := d.nodeOrClientAt(p, reach, messageDistance); id != consensus.None {
		return view.Pick{Node: id, T: picture.NoTime}
	}
	if exists, _ := s.Run.HasService(d.State); exists && d.isOnService(p) {
		return view.Pick{Node: consensus.Service, T: picture.NoTime}
	}
	if messageDistance <= reach {
		return view.Pick{Message: message, T: picture.NoTime}
	}
	return view.Pick{NetworkLink: d.Layout.LinkAt(p, reach*.8), T: picture.NoTime}
}

// nodeOrClientAt returns the first node or client that is within reach of p and nearer than distanceMax, or None.
// A small one is within reach from further away, so that a finger can hit it.
func (d *Drawing) nodeOrClientAt(p display.Point, reach, distanceMax float64) consensus.NodeID {
	nodeReach := min(distanceMax, max(reach/2, fingerRadius-d.NodeRadius-ArcGap))
	for i, center := range d.Nodes {
		if p.DistanceTo(center)-d.NodeRadius-ArcGap < nodeReach || d.Layout.Covers(consensus.NodeID(i+1), p) {
			return consensus.NodeID(i + 1)
		}
	}
	clientReach := min(distanceMax, max(reach/2, fingerRadius-d.ClientHalfSide))
	for i, center := range d.Clients {
		if p.DistanceTo(center)-d.ClientHalfSide < clientReach || d.Layout.Covers(consensus.Client(i+1), p) {
			return consensus.Client(i + 1)
		}
	}
	return consensus.None
}

// isOnService reports whether p is on the service, or on the label to its right.
func (d *Drawing) isOnService(p display.Point) bool {
	const serviceHalfHeight, serviceLabelWidth = 20, 70
	return math.Abs(p.Y-d.Service.Y) < serviceHalfHeight && p.X < d.Service.X+serviceLabelWidth
}

// nearestMessage returns the message that is nearest to p, and the distance to its edge. Messages that were lost a
// moment ago count too. The distance is infinite if there is no message.
func (d *Drawing) nearestMessage(p display.Point) (id uint32, distance float64) {
	distance = math.Inf(1)
	for _, m := range d.flights() {
		b, _, isPill := d.messageBox(&m)
		gap := p.DistanceTo(b.Center()) - b.W/2
		if isPill {
			gap = b.DistanceTo(p)
		}
		if isPill && gap == 0 { // a pill is drawn above the marks
			gap = -b.H + p.DistanceTo(b.Center())/b.W
		}
		if gap < distance {
			id, distance = m.ID, gap
		}
	}
	return id, distance
}

// NearestLink returns the nearest link within reach, as measured by the given function. The lane that is nearer to the
// point decides the direction.
func (d *Drawing) NearestLink(
	p display.Point, reach float64, distance func(p display.Point, from, to consensus.NodeID) float64,
) (link view.NetworkLink) {
	for i := range d.Nodes {
		for j := range i {
			from, to := consensus.NodeID(i+1), consensus.NodeID(j+1)
			if gap := min(distance(p, from, to), distance(p, to, from)); gap < reach {
				if d.DistanceToLane(p, to, from) < d.DistanceToLane(p, from, to) {
					from, to = to, from
				}
				reach, link = gap, view.NetworkLink{from, to}
			}
		}
	}
	return link
}

// DistanceToLane returns the distance of a point from the lane between two nodes.
func (d *Drawing) DistanceToLane(p display.Point, from, to consensus.NodeID) float64 {
	lane, _ := d.Lane(from, to)
	return min(display.DistanceToSegment(p, lane.From, lane.PointAt(.5)), display.DistanceToSegment(p, lane.PointAt(.5), lane.To))
}
