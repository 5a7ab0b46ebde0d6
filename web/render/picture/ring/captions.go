package ring

import (
	"slices"

	"parley/web/render/model/view"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/display"
	"parley/web/render/text/shape"
)

// A tally covers no message and no cut at a caption. It knows from its first moment which captions it will live to see,
// so it takes a place that suits them all, and need not jump when the run comes to rest.

// A caption is a moment at which the run comes to rest.
type caption struct {
	at     view.Cursor
	isRead bool // the fields below are set
	cluster.Sights
	tallies []shape.Tally
}

// captionSource is what the contents of a caption depend on, besides its moment and the positions.
type captionSource struct {
	run                      *view.Run
	forks                    int
	quorums                  [2]view.NamedQuorum
	simplified, hidesAnswers bool
}

// A lifespan is the range of the captions that show a tally.
type lifespan struct {
	first, end int
	nearest    int // the next one, or else the last; it comes first if no place suits them all
}

// What counts against a place that is in the way at a caption; see lineCost.
const (
	marginCost       = 120   // for leaving a message no room for its label, or covering the dotted line of a cut
	slimCost         = 150   // for slim boxes
	otherCaptionCost = 600   // for covering a sign at another caption than the nearest
	lostWordsCost    = 500   // on top of wordlessCost, so that a doubtful place is better
	lostBoxesCost    = 2000  // for giving up the boxes
	signCost         = 10000 // for covering a sign at the nearest caption
)

// updateCaptions lists the captions that the run has reached, and finds the lifespans of the tallies.
func (l *layout) updateCaptions() {
	s := l.Scene
	if source := (captionSource{s.Run, s.Run.Forks(), s.Quorums, s.Simplified, s.HidesAnswers}); source != l.captionSource {
		l.captionSource, l.captions = source, nil
	}

	count, next := 0, 0
	for i := 0; s.Captions != nil && i < len(*s.Captions); i++ {
		at := s.Run.CursorAt((*s.Captions)[i].At)
		if isComputed := at.Events < s.Run.Len() || at.T <= max(l.Now, s.Frontier); !isComputed {
			break
		}
		if i == len(l.captions) || l.captions[i].at != at {
			l.captions = append(l.captions[:i], caption{at: at})
			l.labelCache = labelCache{}
		}
		count++
		if at.T < l.Now {
			next++
		}
	}
	l.captions = l.captions[:count]

	l.lifespans = nil
	for i := range l.quorums {
		span := lifespan{first: next, end: next}
		for span.first > 0 && l.isShownAt(&l.quorums[i], &l.captions[span.first-1]) {
			span.first--
		}
		for span.end < count && l.isShownAt(&l.quorums[i], &l.captions[span.end]) {
			span.end++
		}
		span.nearest = min(next, span.end-1)
		if span.first == span.end {
			span = lifespan{}
		}
		l.lifespans = append(l.lifespans, span)
	}
}

// isShownAt reports whether a caption shows a tally, whatever its count is by then.
func (l *layout) isShownAt(q *shape.Tally, c *caption) bool {
	if !c.isRead {
		c.isRead = true
		l.Peek(c.at, func(then *cluster.Drawing) { c.tallies, c.Sights = talliesOf(then), then.Sights() })
	}
	return slices.ContainsFunc(c.tallies, func(other shape.Tally) bool {
		return !other.IsFaded && other.Owner == q.Owner && other.Index == q.Index && other.Hue == q.Hue && other.IsRemark == q.IsRemark
	})
}

// clearCaptions moves the labels that cover a sign at one of their captions. The others stay where they are.
func (s *labelSearch) clearCaptions(labels []quorumLabel, obstacles []display.Box) {
	s.gridStep = fineGridStep
	for i, label := range labels {
		s.lifespan = s.lifespans[i]
		coversSign := func(c caption) bool { return slices.ContainsFunc(c.Signs, label.Overlaps) }
		if label.W == 0 || !slices.ContainsFunc(s.captions[s.lifespan.first:s.lifespan.end], coversSign) {
			continue
		}

		s.taken = slices.Clone(obstacles)
		for k, other := range labels {
			isLeaving := s.givesWay(s.quorums[k]) && !s.givesWay(s.quorums[i]) // or this one would move again when that has gone
			if k != i && other.W > 0 && !isLeaving {
				s.taken = append(s.taken, other.Grown(labelGap))
			}
		}
		s.keepsBoxes = label.boxEms > 0
		if moved := s.place(&s.quorums[i], s.labelAnchors(i)); moved.W > 0 {
			labels[i] = moved
		}
	}
}

// captionPenalty returns what counts against a place at the captions of the search's lifespan.
func (s *labelSearch) captionPenalty(place display.Box) (cost float64) {
	count := float64(s.lifespan.end - s.lifespan.first) // a long life must not cost a tally its words
	for i := s.lifespan.first; i < s.lifespan.end; i++ {
		c := &s.captions[i]
		switch coversSign := slices.ContainsFunc(c.Signs, place.Overlaps); {
		case coversSign && i == s.lifespan.nearest:
			cost += signCost
		case coversSign:
			cost += otherCaptionCost / count
		case slices.ContainsFunc(c.Margins, place.Overlaps):
			cost += marginCost / count
		}
	}
	return cost
}
