package timeline

import (
	"parley/consensus"
	"parley/web/render/picture/display"
	"parley/web/render/text/wording"
)

// fold is a quiet period that the scale squeezes so much that its heartbeats cannot be told apart.
type fold struct{ from, to consensus.Time }

// foldPixelsPerMsMax is the resolution below which a quiet period is drawn as a fold. Zooming in unfolds it.
const foldPixelsPerMsMax = 1.5

// drawFolds draws each fold of the window as a band with its duration, and returns them in the order of time.
func (d *drawing) drawFolds() (folds []fold) {
	for from, to := range d.scale.QuietPeriods(d.Start, d.rightEdgeTime()) {
		left, width := d.x(from), d.x(to)-d.x(from)
		if width < 1 && len(folds) > 0 || width > foldPixelsPerMsMax*float64(to-from)/float64(consensus.Millisecond) {
			continue
		}
		folds = append(folds, fold{from, to})
		d.Rect(display.Style{Fill: d.Faint.WithAlpha(.35)}, left, d.headerHeight, width, d.h-d.timeAxisHeight-d.headerHeight, 0)
		text := wording.FormatDuration((to - from) / consensus.Millisecond * consensus.Millisecond)
		if display.TextWidth(text, 10, display.Sans) < width*1.5 && d.laneHeight >= 12 {
			d.Label(display.Style{Fill: d.Dim, FontSize: 10, Align: display.Middle}, left+width/2, d.topMargin()+d.laneHeight+3.5, text)
		}
	}
	return folds
}

// sendsOutside returns half-open ranges of send numbers, and their total length. They cover the messages of the window,
// except those that were sent during a fold.
func (d *drawing) sendsOutside(folds []fold) (ranges [][2]uint32, count uint32) {
	first, end := d.EventIndex.sendsBetween(d.Start, d.rightEdgeTime())
	for _, f := range folds {
		before := max(first, d.EventIndex.firstSentAfter(f.from))
		ranges = append(ranges, [2]uint32{first, before})
		count += before - first
		first = d.EventIndex.firstSentAfter(f.to)
	}
	return append(ranges, [2]uint32{first, end}), count + end - first
}
