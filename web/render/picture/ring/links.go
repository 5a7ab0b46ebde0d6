package ring

import (
	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/display"
	"parley/web/render/text/wording"
)

func (l *layout) Route(from, to consensus.NodeID) cluster.Lane { return l.DirectLane(from, to) }

func (l *layout) DrawLink(style display.Style, a, b consensus.NodeID) {
	p, q := l.Nodes[a-1], l.Nodes[b-1]
	l.Line(style, p.X, p.Y, q.X, q.Y)
}

func (l *layout) HighlightLane(style display.Style, lane cluster.Lane) {
	l.Line(style, lane.From.X, lane.From.Y, lane.To.X, lane.To.Y)
}

// LinkAt returns the link at p, or the zero value. The visible line between two nodes has priority over the lanes beside
// it, on which messages travel.
func (l *layout) LinkAt(p display.Point, reach float64) view.NetworkLink {
	const lineReachPixels = 3
	if link := l.NearestLink(p, lineReachPixels, l.distanceToLine); link[0] != consensus.None {
		return link
	}
	return l.NearestLink(p, reach, l.DistanceToLane)
}

// distanceToLine returns the distance of a point from the straight line between two nodes.
func (l *layout) distanceToLine(p display.Point, from, to consensus.NodeID) float64 {
	return display.DistanceToSegment(p, l.Nodes[from-1], l.Nodes[to-1])
}

func (l *layout) Obstacles() []display.Box {
	obstacles := l.exchangeBoxes()
	for _, label := range l.quorumLabels() {
		obstacles = append(obstacles, label.Box)
	}
	return obstacles
}

func (*layout) Traffic() cluster.Traffic { return cluster.UsualTraffic }

func (*layout) ParkedTexts(_ *trace.Flight, label *wording.MessageLabel, _ int) []string {
	return []string{label.Text, label.Brief, label.Tag}
}
