package cluster

import (
	"cmp"
	"strconv"
	"syscall/js"

	"parley/consensus"
	"parley/web/render/model/view"
	"parley/web/render/picture"
	"parley/web/render/picture/display"
	"parley/web/render/picture/surface"
	"parley/web/texts"
)

// Painter draws the picture on a surface of the page.
type Painter struct {
	*surface.Surface
	Picture
	Stage picture.Stage // drawn instead of the picture, unless it is nil
}

// NewPainter creates a picture on a surface of the page.
func NewPainter(element js.Value, events surface.Events) *Painter {
	r := &Painter{Surface: surface.Attach(element, "manipulation", events, "canvas", "svg")}
	r.DrawScene = func() {
		if stage, ok := r.Stage.(interface{ SetSeats([]SeatStatus) }); ok {
			stage.SetSeats(r.Seats)
		}
		cmp.Or[picture.Picture](r.Stage, &r.Picture).Draw(&r.List, r.W, r.H, &r.Scene)
	}
	r.PickAt = func(p display.Point, reach float64) view.Pick {
		if r.Stage != nil {
			return r.Stage.Pick(p, reach)
		}
		return r.Picture.Pick(p, reach, r.W, r.H, &r.Scene)
	}
	r.ExplainAt = func(p display.Point) string {
		if r.Stage != nil {
			return ""
		}
		return r.Picture.TooltipAt(p, r.W, r.H, &r.Scene)
	}
	svg := r.JsSurface.Get("layers").Index(nodeLayer).Get("svg")
	svg.Call("setAttribute", "role", "group")
	svg.Call("setAttribute", "aria-label", texts.Get("ring.title"))
	r.listenKeyboard()
	r.listenFocus()
	r.listenScrolling()
	return r
}

// targetNode returns the node, client or service whose element received an event, or None.
func targetNode(e js.Value) consensus.NodeID {
	el := e.Get("target").Call("closest", "[data-node]")
	if !el.Truthy() {
		return consensus.None
	}
	n, _ := strconv.Atoi(el.Call("getAttribute", "data-node").String())
	return consensus.NodeID(n)
}

// scroller returns the stage if it scrolls and its drawing is current, and otherwise nil.
func (r *Painter) scroller() picture.Scroller {
	if s, ok := r.Stage.(picture.Scroller); ok && r.IsCurrent() {
		return s
	}
	return nil
}

// scroll scrolls the stage, and reports whether it moved.
func (r *Painter) scroll(dx, dy float64) bool {
	if s := r.scroller(); s == nil || !s.Scroll(dx, dy) {
		return false
	}
	r.Repaint()
	return true
}

// walk handles an arrow key on the stage's slider.
func (r *Painter) walk(e js.Value, steps int) {
	if s := r.scroller(); s != nil && e.Get("target").Call("matches", "[role=slider]").Bool() {
		e.Call("preventDefault")
		e.Call("stopPropagation")
		s.Walk(steps)
		r.Repaint()
	}
}

// listenScrolling passes the wheel, drags and taps to a stage that scrolls. If it cannot move, the page scrolls instead.
func (r *Painter) listenScrolling() {
	r.Listen("wheel", func(e js.Value) {
		if isZoom := e.Get("ctrlKey").Bool(); !isZoom && r.scroll(surface.WheelDelta(e)) {
			e.Call("preventDefault")
		}
	})
	hasScrolled := false // during this press
	r.Listen("pointerdown", func(js.Value) { hasScrolled = false })
	r.Drag = func(from, to display.Point) { hasScrolled = r.scroll(from.X-to.X, from.Y-to.Y) || hasScrolled }
	r.Listen("touchmove", func(e js.Value) { // it follows the pointermove that calls Drag
		if hasScrolled && e.Get("cancelable").Bool() && e.Get("touches").Length() == 1 {
			e.Call("preventDefault")
		}
	})
	pick := r.Tap
	r.Tap = func(p display.Point, reach float64) {
		if s := r.scroller(); s != nil && s.Tap(p) {
			// A line gives way to the steps that it stands for, which take over the keyboard.
			svg := r.JsSurface.Get("layers").Index(nodeLayer).Get("svg")
			if svg.Call("querySelector", "[aria-expanded]:focus").Truthy() {
				svg.Call("querySelector", "[role=slider]").Call("focus", map[string]any{"preventScroll": true})
			}
			r.Repaint()
		} else {
			pick(p, reach)
		}
	}
}

// listenKeyboard handles keys, and the clicks that assistive technology makes without a pointer.
func (r *Painter) listenKeyboard() {
	selectTarget := func(e js.Value) {
		if p, ok := surface.TargetPoint(e); ok {
			e.Call("preventDefault")
			e.Call("stopPropagation")
			if pick := r.PickAt(p, 0); pick.Kind() == view.PickStep && r.IsCurrent() && r.Events.Menu != nil {
				at := r.WindowPoint(p) // a step has no element beside which its menu could open
				r.Events.Menu(pick, at.X, at.Y)
			} else {
				r.Tap(p, surface.ReachMouse)
			}
		} else if id := targetNode(e); id != consensus.None {
			e.Call("preventDefault")
			r.Events.Pick(view.Pick{Node: id, T: picture.NoTime})
		}
	}

	r.Listen("keydown", func(e js.Value) {
		switch e.Get("key").String() {
		case "Enter", " ":
			selectTarget(e)
		case "ArrowUp":
			r.walk(e, -1)
		case "ArrowDown":
			r.walk(e, 1)
		case "Escape":
			if s := r.scroller(); s != nil {
				s.Follow()
				r.Repaint()
			}
		case "ContextMenu":
			if id := targetNode(e); id != consensus.None && r.Events.Menu != nil {
				e.Call("preventDefault")
				box := e.Get("target").Call("getBoundingClientRect")
				r.Events.Menu(view.Pick{Node: id, T: picture.NoTime}, box.Get("right").Float(), box.Get("bottom").Float())
			}
		}
	})

	r.Listen("click", func(e js.Value) {
		if e.Get("detail").Int() == 0 { // no pointer has made this click
			selectTarget(e)
		}
	})
}

// listenFocus marks the node that has the keyboard focus, and shows its tooltip.
func (r *Painter) listenFocus() {
	r.Listen("focusin", func(e js.Value) {
		if e.Get("target").Call("matches", ":focus-visible").Bool() {
			r.Focus = targetNode(e)
			r.Repaint()
			// When the focus returns from a menu, a tooltip would cover the result of the action.
			if from := e.Get("relatedTarget"); !from.Truthy() || from.Call("closest", "[role=dialog]").Truthy() {
				return
			}
			if p, radius, ok := r.Prepare(nil, r.W, r.H, &r.Scene).Locate(r.Focus); ok {
				r.ShowTooltip(p, radius, surface.TooltipAtOnce)
			}
		}
	})
	r.Listen("focusout", func(js.Value) {
		r.Focus = consensus.None
		r.HideTooltip()
		r.Repaint()
	})
}
