package scene

import (
	"strconv"
	"syscall/js"

	"parley/consensus"
	"parley/web/render/view"
	"parley/web/texts"
)

// RingPainter draws the ring on a surface of the page.
type RingPainter struct {
	*surface
	Ring
}

// NewRing makes a ring on a surface of the page.
func NewRing(element js.Value, events Events) *RingPainter {
	r := &RingPainter{surface: newSurface(element, "manipulation", events, "canvas", "svg")}
	r.drawScene = func() { r.Ring.Draw(&r.list, r.w, r.h, &r.scene) }
	r.pickAt = func(p Point, reach float64) view.Pick { return r.Ring.Pick(p, reach, r.w, r.h, &r.scene) }
	r.explainAt = func(p Point) string { return r.Ring.TooltipAt(p, r.w, r.h, &r.scene) }
	svg := r.jsSurface.Get("layers").Index(ringNodeLayer).Get("svg")
	svg.Call("setAttribute", "role", "group")
	svg.Call("setAttribute", "aria-label", texts.Get("ring.title"))
	r.listenKeyboard()
	r.listenFocus()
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

// listenKeyboard handles keys, and the clicks that assistive technology makes without a pointer.
func (r *RingPainter) listenKeyboard() {
	selectTarget := func(e js.Value) {
		if id := targetNode(e); id != consensus.None {
			e.Call("preventDefault")
			r.events.Pick(view.Pick{Node: id, T: noTime})
		}
	}
	r.listen("keydown", func(e js.Value) {
		switch e.Get("key").String() {
		case "Enter", " ":
			selectTarget(e)
		case "ContextMenu":
			if id := targetNode(e); id != consensus.None && r.events.Menu != nil {
				e.Call("preventDefault")
				box := e.Get("target").Call("getBoundingClientRect")
				r.events.Menu(view.Pick{Node: id, T: noTime}, box.Get("right").Float(), box.Get("bottom").Float())
			}
		}
	})
	r.listen("click", func(e js.Value) {
		if e.Get("detail").Int() == 0 { // no pointer has made this click
			selectTarget(e)
		}
	})
}

// listenFocus marks the node that has the keyboard focus, and shows its tooltip.
func (r *RingPainter) listenFocus() {
	r.listen("focusin", func(e js.Value) {
		if e.Get("target").Call("matches", ":focus-visible").Bool() {
			r.Focus = targetNode(e)
			r.repaint()
			if p, radius, ok := r.Layout(r.w, r.h, r.scene.Run.State(r.scene.Cursor.Events)).Locate(r.Focus); ok {
				r.showTooltip(p, radius, tooltipAtOnce)
			}
		}
	})
	r.listen("focusout", func(js.Value) {
		r.Focus = consensus.None
		r.hideTooltip()
		r.repaint()
	})
}
