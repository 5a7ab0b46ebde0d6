package scene

import (
	"parley/consensus"
	"parley/web/view"
)

// looksSame reports whether two scenes look the same: their times differ by less than a pixel, and all else is
// equal. At a slow speed the diagram moves by only a few pixels a second, so most redraws can be skipped. A paused
// run is always redrawn.
func looksSame(drawn, now *view.Scene, pixel consensus.Time) bool {
	if now.Still {
		return false
	}
	near := func(a, b consensus.Time) bool { return b-a >= 0 && b-a < pixel }
	if !near(drawn.Cursor.T, now.Cursor.T) || !near(drawn.Frontier, now.Frontier) || !near(drawn.Left, now.Left) {
		return false
	}
	adjusted := *drawn
	adjusted.Cursor, adjusted.Frontier, adjusted.Left = now.Cursor, now.Frontier, now.Left
	return adjusted == *now
}

// pixel returns the time that one pixel of the screen covers. ratio is the number of screen
// pixels in a CSS pixel.
func (a *axes) pixel(ratio float64) consensus.Time {
	return consensus.Time(float64(a.Span) / max(1, (a.w-a.gutter)*ratio))
}
