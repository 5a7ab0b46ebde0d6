package scene

import (
	"strconv"
	"syscall/js"

	"parley/consensus"
	"parley/web/render/view"
	"parley/web/texts"
)

// TimelinePainter draws the timeline on a surface of the page. For the keyboard and screen
// readers it is a slider.
type TimelinePainter struct {
	*surface
	Timeline
	sliderValue consensus.Time // in whole milliseconds; -1 before the first update
}

// NewTimeline makes a timeline on a surface of the page. It calls Events.Seek when a visitor
// chooses a time.
func NewTimeline(element js.Value, events Events) *TimelinePainter {
	t := &TimelinePainter{surface: newSurface(element, "pan-y", events, "canvas"), sliderValue: -1}
	t.drawScene = func() {
		t.Timeline.Draw(&t.list, t.surface.w, t.h, &t.scene)
		t.updateSlider()
	}
	t.pickAt = func(p Point, reach float64) view.Pick { return t.Timeline.Pick(p, reach, &t.scene) }
	t.events.Pick = func(p view.Pick) { t.events.Seek(p.T) }
	t.Drag = func(_, to Point) { t.events.Seek(t.MomentAt(to.X, &t.scene)) }
	for _, attribute := range [...][2]string{
		{"tabindex", "0"}, {"role", "slider"}, {"aria-label", texts.Get("time.slider")},
		{"aria-valuemin", "0"}, {"data-testid", "timeline"},
	} {
		t.root.Call("setAttribute", attribute[0], attribute[1])
	}
	t.listenKeys()
	return t
}

// listenKeys handles the keys of a slider, and calls Events.Seek with the new time.
func (t *TimelinePainter) listenKeys() {
	t.listen("keydown", func(e js.Value) {
		key := e.Get("key").String()
		if len(t.Markers) > 0 && (key == "PageUp" || key == "PageDown") {
			return // the page handles these keys: it jumps to another marker
		}
		scale := &t.model.Scale
		position, end := scale.Compress(t.scene.Cursor.T), scale.Compress(latestSeen(&t.scene))
		const stepsPerStrip, stepsPerPage = 200, 10
		step := max(consensus.Millisecond, stripEnd(end)/stepsPerStrip)
		switch key {
		case "ArrowLeft", "ArrowDown":
			position -= step
		case "ArrowRight", "ArrowUp":
			position += step
		case "PageUp":
			position -= stepsPerPage * step
		case "PageDown":
			position += stepsPerPage * step
		case "Home":
			position = 0
		case "End":
			position = end
		default:
			return
		}
		e.Call("preventDefault")
		e.Call("stopPropagation")
		t.events.Seek(scale.Expand(max(0, min(position, end))))
	})
}

// updateSlider updates the slider's value for assistive technology, in whole milliseconds.
func (t *TimelinePainter) updateSlider() {
	now := t.scene.Cursor.T / consensus.Millisecond
	if now == t.sliderValue {
		return
	}
	t.sliderValue = now
	end := latestSeen(&t.scene) / consensus.Millisecond
	t.root.Call("setAttribute", "aria-valuemax", strconv.FormatInt(int64(end), 10))
	t.root.Call("setAttribute", "aria-valuenow", strconv.FormatInt(int64(now), 10))
	t.root.Call("setAttribute", "aria-valuetext", t.scene.Run.FormatTime(t.scene.Cursor.T))
}
