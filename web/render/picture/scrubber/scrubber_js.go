package scrubber

import (
	"strconv"
	"syscall/js"

	"parley/consensus"
	"parley/web/render/model/view"
	"parley/web/render/picture/display"
	"parley/web/render/picture/surface"
	"parley/web/render/text/wording"
	"parley/web/texts"
)

// Painter draws the scrubber on a surface of the page. For the keyboard and screen
// readers it is a slider.
type Painter struct {
	*surface.Surface
	Scrubber
	sliderValue, sliderMax consensus.Time // in whole milliseconds; the value is -1 before the first update
}

// NewPainter creates a scrubber on a surface of the page. It calls Events.Seek when a visitor
// chooses a time.
func NewPainter(element js.Value, events surface.Events) *Painter {
	t := &Painter{Surface: surface.Attach(element, "pan-y", events, "canvas"), sliderValue: -1}
	t.DrawScene = func() {
		t.Scrubber.Draw(&t.List, t.Surface.W, t.H, &t.Scene)
		t.updateSlider()
	}
	t.PickAt = func(p display.Point, reach float64) view.Pick { return t.Scrubber.Pick(p, reach, &t.Scene) }
	t.Events.Pick = func(p view.Pick) { t.Events.Seek(p.T) }
	t.Drag = func(_, to display.Point) { t.Events.Seek(t.MomentAt(to.X, &t.Scene)) }
	for _, attribute := range [...][2]string{
		{"tabindex", "0"}, {"role", "slider"}, {"aria-label", texts.Get("time.slider")},
		{"aria-valuemin", "0"}, {"data-testid", "scrubber"},
	} {
		t.Root.Call("setAttribute", attribute[0], attribute[1])
	}
	t.listenKeys()
	return t
}

// listenKeys handles the keys of a slider, and calls Events.Seek with the new time.
func (t *Painter) listenKeys() {
	t.Listen("keydown", func(e js.Value) {
		key := e.Get("key").String()
		if len(t.Markers) > 0 && (key == "PageUp" || key == "PageDown") {
			return // the page handles these keys: it jumps to another marker
		}

		scale := &t.model.Scale
		position := scale.Compress(t.Scene.Cursor.T)
		end := scale.Compress(t.lastMoment(&t.Scene))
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
		t.Events.Seek(scale.Expand(max(0, min(position, end))))
	})
}

// updateSlider updates the slider's value for assistive technology, in whole milliseconds.
func (t *Painter) updateSlider() {
	now := t.Scene.Cursor.T / consensus.Millisecond
	end := t.lastMoment(&t.Scene) / consensus.Millisecond
	if now == t.sliderValue && end == t.sliderMax {
		return
	}
	t.sliderValue, t.sliderMax = now, end
	t.Root.Call("setAttribute", "aria-valuemax", strconv.FormatInt(int64(end), 10))
	t.Root.Call("setAttribute", "aria-valuenow", strconv.FormatInt(int64(now), 10))
	t.Root.Call("setAttribute", "aria-valuetext", wording.FormatTime(t.Scene.Run, t.Scene.Cursor.T))
}
