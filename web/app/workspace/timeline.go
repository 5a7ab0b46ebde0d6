package workspace

import (
	"parley/consensus"
	"parley/web/render/model/view"
	"parley/web/render/picture/timeline"
)

// Timeline is the time range that the timeline shows.
type Timeline struct {
	ws             *Workspace
	Scale          view.Scale      // shortens quiet periods; Window keeps it up to date
	window         timeline.Window // on that scale
	lastWantedSpan consensus.Time  // the timeline's span that suits the speed, without the visitor's zoom
	isWhole        bool            // the whole run is shown instead of window, until the visitor zooms or moves it
}

// spanDefault is the initial time range of the timeline. It is about ten message latencies.
const spanDefault = 160 * consensus.Millisecond

// spanStory is the range of a timeline that shortens quiet periods. A crash, the election and the next write fit into
// the three quarters before the cursor.
const spanStory = 720 * consensus.Millisecond

// shortensQuietTime reports whether the timeline shortens what playback fast-forwards. Lessons and figures keep a linear
// axis, because they may be about heartbeats and timeouts. So does manual delivery, whose moves are only milliseconds apart.
func (d *Timeline) shortensQuietTime() bool {
	p := d.ws.Player
	return !d.isWhole && p.SkipsQuietTime && d.ws.Traits().HasSidePanel && !d.ws.Delivery.IsManual() &&
		p.Speed.VirtualDuration(4*consensus.Second) < spanStory
}

// cursor returns the moment that is shown on the timeline's scale, which it updates first.
func (d *Timeline) cursor() view.CompressedTime {
	p := d.ws.Player
	d.Scale = view.Scale{}
	if d.shortensQuietTime() {
		d.Scale = view.NewStoryScale(p.End(), p.Runs()...)
	}
	return d.Scale.Compress(p.T())
}

// spanForSpeed returns the time range of the timeline at the current speed. It is the virtual time that plays in four
// seconds, and at least ten message latencies. The latencies of a real system may be much shorter than Parley's.
func (d *Timeline) spanForSpeed() consensus.Time {
	if d.shortensQuietTime() {
		return spanStory
	}
	return max(spanDefault, d.ws.Player.Speed.VirtualDuration(4*consensus.Second))
}

// ResetWindow moves the timeline's window so that the cursor of a newly opened run is at a quarter of its width.
func (d *Timeline) ResetWindow() {
	d.leaveWholeRun()
	d.window.Start = d.cursor() - d.window.Span/4
}

// leaveWholeRun returns to the time range that suits the speed.
func (d *Timeline) leaveWholeRun() {
	if d.isWhole {
		d.isWhole, d.lastWantedSpan = false, 1 // no speed has that span, so the window is set again
	}
}

// ShowsWholeRun reports whether the timeline is visible, and covers all of the run that the visitor can jump to.
// Lessons and figures have no such view, because it would give away what happens next.
func (d *Timeline) ShowsWholeRun() bool {
	return d.isWhole && d.ws.Traits().HasSidePanel && d.ws.IsPanelVisible(TabTimeline)
}

// ShowsOverview reports whether the timeline is visible, and shows the whole run or an overview of some of it.
func (d *Timeline) ShowsOverview() bool {
	return d.ws.IsPanelVisible(TabTimeline) && (d.isWhole || timeline.IsOverviewSpan(&d.ws.Side().Run, d.window.Span))
}

// ToggleWholeRun is like ShowWholeRun. If the whole run is shown already, it zooms in again.
func (d *Timeline) ToggleWholeRun() {
	if d.ShowsWholeRun() {
		d.leaveWholeRun()
	} else {
		d.ShowWholeRun()
	}
}

// ShowWholeRun opens the timeline with the whole run, and rests at its end.
func (d *Timeline) ShowWholeRun() {
	w := d.ws
	w.CloseDialogs()
	w.Player.ClearNotices()
	d.open()

	if !w.Traits().IsInRoom {
		w.Pause()
		w.Playback.JumpTo(w.RunEnd())
	} else if !w.Playback.IsLive() { // A pause would stop every tab.
		w.Playback.GoLive()
	}
}

// openFromLink opens the timeline with the whole run of a link. A link that names no moment rests at its end.
func (d *Timeline) openFromLink() {
	if d.ws.Player.IsPlaying() {
		d.ShowWholeRun()
	} else {
		d.open()
	}
}

// open makes the timeline visible, with the range of the whole run, and has all of that computed.
func (d *Timeline) open() {
	w := d.ws
	d.isWhole = true
	if w.Narrow {
		w.ShowTab(TabTimeline)
	} else if w.VisibleFolds().Timeline {
		w.ToggleTimeline()
	}

	if !w.Traits().IsInRoom {
		w.Player.ExtendHorizon(w.RunEnd())
		w.Player.ComputeAlso(w.RunEnd())
	}
}

// Window returns the time range that the timeline shows, after adjusting it to the speed and the cursor.
func (d *Timeline) Window() timeline.Window {
	cursor := d.cursor()
	if d.isWhole {
		return timeline.Window{Span: max(spanDefault, d.ws.RunEnd())}
	}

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

// Zoom zooms the timeline around the cursor. A factor above 1 zooms in.
func (d *Timeline) Zoom(factor float64) {
	window := d.Window().Map(d.Scale.Compress)
	cursorFraction := min(max(float64(d.cursor()-window.Start)/float64(window.Span), 0), 1)
	window = window.Zoom(cursorFraction, factor).Map(d.Scale.Expand)
	d.ShowWindow(window.Start, window.Span)
}

// ShowWindow stores the window to which the visitor moved or zoomed the timeline.
func (d *Timeline) ShowWindow(left, span consensus.Time) {
	if d.isWhole { // the visitor goes on from the whole run, and not from the range that suits the speed
		d.isWhole = false
		d.lastWantedSpan = d.spanForSpeed()
		d.cursor()
	}

	d.window = timeline.Window{Start: left, Span: max(span, timeline.SpanMin)}.Map(d.Scale.Compress)
	t := d.ws.Player.T()
	d.ws.Player.FollowsCursor = t >= left && t <= left+span
}
