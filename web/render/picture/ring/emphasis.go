package ring

import (
	"slices"

	"parley/consensus"
	"parley/web/render/text/shape"
)

// isPassedOver reports whether a tally belongs to other nodes than the caption points at.
func (l *layout) isPassedOver(q *shape.Tally) bool {
	if q.Owner != consensus.None {
		return l.Scene.Emphasis.PassesOver(q.Owner)
	}
	return q.Nodes.Len() > 0 && l.Scene.Emphasis.PassesOver(q.Nodes.Members()...)
}

// givesWay reports whether a tally disappears for the caption. Results and remarks only recede.
func (l *layout) givesWay(q shape.Tally) bool {
	return l.isPassedOver(&q) && !q.IsComplete && !q.IsRemark
}

// makeWayForEmphasis removes the tallies that give way. While they fade they come last, so that the others already have
// their final places.
func (l *layout) makeWayForEmphasis() {
	var fading []shape.Tally
	for _, q := range l.quorums {
		if l.givesWay(q) && l.Scene.Emphasis.Strength < 1 {
			fading = append(fading, q)
		}
	}
	l.quorums = append(slices.DeleteFunc(l.quorums, l.givesWay), fading...)
}

// drawTallyPart draws the shade or the label of a tally, as far as the caption leaves it visible.
func (l *layout) drawTallyPart(q *shape.Tally, draw func()) {
	if l.givesWay(*q) {
		l.Alpha(1 - l.Scene.Emphasis.Strength)
		defer l.Alpha(1)
	}
	l.DrawReceding(l.isPassedOver(q), draw)
}
