package workspace

import (
	"parley/consensus"
	"parley/web/render/model/view"
	"parley/web/render/picture/timeline"
)

// Diagram is the time range that the space-time diagram shows.
type Diagram struct {
	ws             *Workspace
	Scale          view.Scale      // shortens quiet periods; Window keeps it up to date
	window         timeline.Window // on that scale
	lastWantedSpan consensus.Time  // the diagram's span that suits the speed, without the visitor's zoom
}

// spanDefault is the initial time range of the diagram. It is about ten message latencies.
const spanDefault = 160 * consensus.Millisecond

// spanStory is the range of a diagram that shortens quiet periods. A crash, the election and the next write fit into
// the three quarters before the cursor.
const spanStory = 720 * consensus.Millisecond

// shortensQuietTime reports whether the diagram shortens what playback fast-forwards. Lessons and figures keep a linear
// axis, because they may be about heartbeats and timeouts. So does manual delivery, whose moves are only milliseconds apart.
func (d *Diagram) shortensQuietTime() bool {
	p := d.ws.Player
	return p.SkipsQuietTime && d.ws.Traits().HasSidePanel && !d.ws.Delivery.IsManual() &&
		p.Speed.VirtualDuration(4*consensus.Second) < spanStory
}

// cursor returns the moment that is shown on the diagram's scale, which it updates first.
func (d *Diagram) cursor() view.CompressedTime {
	p := d.ws.Player
	d.Scale = view.Scale{}
	if d.shortensQuietTime() {
		d.Scale = view.NewStoryScale(p.End(), p.Runs()...)
	}
	return d.Scale.Compress(p.T())
}

// spanForSpeed returns the time range of the diagram at the current speed. It is the virtual time that plays in four
// seconds, and at least ten message latencies. The latencies of a real system may be much shorter than Parley's.
func (d *Diagram) spanForSpeed() consensus.Time {
	if d.shortensQuietTime() {
		return spanStory
	}
	return max(spanDefault, d.ws.Player.Speed.VirtualDuration(4*consensus.Second))
}

// ResetWindow moves the diagram's window so that the cursor of a newly opened run is at a quarter of its width.
func (d *Diagram) ResetWindow() { d.window.Start = d.cursor() - d.window.Span/4 }

// Window returns the time range that the diagram shows, after adjusting it to the speed and the cursor.
func (d *Diagram) Window() timeline.Window {
	cursor := d.cursor()
	if span := d.spanForSpeed(); span != d.lastWantedSpan {
		if d.lastWantedSpan > 0 || span != spanDefault { // the visitor's zoom stays until the speed needs another range
			// The cursor is at three quarters of the width. A zoom by the factor 1 only applies the limits of a window.
			d.window = timeline.Window{Start: cursor - span*3/4, Span: span}.Zoom(0, 1)
		}
		d.lastWantedSpan = span
	}
	if d.ws.Player.FollowsCursor {
		d.window = d.window.ScrollTo(cursor)
	}
	return d.window.Map(d.Scale.Expand)
}

// Zoom zooms the diagram around the cursor. A factor above 1 zooms in.
func (d *Diagram) Zoom(factor float64) {
	window := d.Window().Map(d.Scale.Compress)
	cursorFraction := min(max(float64(d.cursor()-window.Start)/float64(window.Span), 0), 1)
	window = window.Zoom(cursorFraction, factor).Map(d.Scale.Expand)
	d.ShowWindow(window.Start, window.Span)
}

// ShowWindow stores the window to which the visitor moved or zoomed the diagram.
func (d *Diagram) ShowWindow(left, span consensus.Time) {
	d.window = timeline.Window{Start: left, Span: max(span, timeline.SpanMin)}.Map(d.Scale.Compress)
	t := d.ws.Player.T()
	d.ws.Player.FollowsCursor = t >= left && t <= left+span
}
