package timeline

import (
	"parley/consensus"
	"parley/web/render/model/view"
)

// looksSame reports whether two scenes look the same: their times have advanced by less than a pixel, and all else
// but the event count is equal. At a slow speed the timeline moves by only a few pixels a second, so most redraws can
// be skipped. A paused run is always redrawn.
func looksSame(drawn, current *view.Scene, timePerPixel consensus.Time) bool {
	if current.Motionless {
		return false
	}
	isWithinPixel := func(before, after consensus.Time) bool { return after-before >= 0 && after-before < timePerPixel }
	if !isWithinPixel(drawn.Cursor.T, current.Cursor.T) ||
		!isWithinPixel(drawn.Frontier, current.Frontier) ||
		!isWithinPixel(drawn.TimelineStart, current.TimelineStart) ||
		!isWithinPixel(drawn.TimelineStart+drawn.TimelineSpan, current.TimelineStart+current.TimelineSpan) {
		return false
	}
	adjusted := *drawn
	adjusted.Cursor, adjusted.Frontier, adjusted.TimelineStart = current.Cursor, current.Frontier, current.TimelineStart
	adjusted.TimelineSpan = current.TimelineSpan
	return adjusted == *current
}

// timePerPixel returns the time that one screen pixel covers. PixelRatio is the number of screen pixels in a CSS pixel.
func (a *axes) timePerPixel(pixelRatio float64) consensus.Time {
	return consensus.Time(float64(a.Map(a.scale.Compress).Span) / max(1, (a.w-a.gutter)*pixelRatio))
}
