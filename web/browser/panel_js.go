package browser

import (
	"strconv"
	"syscall/js"

	"parley/consensus"
	"parley/web/page"
)

// ringSurface returns the element in which the ring of the focused side is drawn.
func (b *browser) ringSurface() js.Value {
	return b.document.Call("getElementById", [...]string{"ring", "ring-beside"}[b.page.Player.Focused])
}

// placePopover positions the small panel beside the object that was clicked. It also moves the focus into the panel and
// back.
func (b *browser) placePopover() {
	pop := b.document.Call("getElementById", "pop")
	if !pop.Truthy() {
		if b.shownPopover != "" && b.popoverOpener.Truthy() && b.document.Get("activeElement").Equal(b.document.Get("body")) {
			b.popoverOpener.Call("focus", map[string]any{"preventScroll": true})
		}
		b.shownPopover = ""
		return
	}
	b.positionPopover(pop)
	if word := pop.Get("dataset").Get("kind").String(); word != b.shownPopover {
		if b.shownPopover == "" {
			b.popoverOpener = b.document.Get("activeElement")
		}
		b.shownPopover = word
		pop.Set("scrollTop", 0)
		if !b.byPointer {
			if first := pop.Call("querySelector", ".choices button:not(:disabled)"); first.Truthy() {
				first.Call("focus", map[string]any{"preventScroll": true})
			}
		}
	}
}

// The distances of the small panel from other things, in CSS pixels.
const (
	popoverMargin = 8.0  // from the edges of the surface and the window
	popoverIndent = 12.0 // from the side, when the panel is in a corner
	pointerGap    = 16.0 // from the point that was clicked
	nodeGap       = 24.0 // from the circle of a node
)

// positionPopover sets the position of the small panel's element.
func (b *browser) positionPopover(pop js.Value) {
	surface := b.ringSurface()
	x, y := b.page.Popover.X, b.page.Popover.Y
	w, h := pop.Get("offsetWidth").Float(), pop.Get("offsetHeight").Float()
	box := surface.Call("getBoundingClientRect")
	ringLeft, ringTop, ringW, ringH := box.Get("left").Float(), box.Get("top").Float(), box.Get("width").Float(), box.Get("height").Float()
	zoom := ringW / max(surface.Get("clientWidth").Float(), 1)
	reach := pointerGap // the distance from the centre of the object
	if nx, ny, r := b.nodePlace(); r > 0 {
		x, y, reach = nx*zoom, ny*zoom, r*zoom+nodeGap
	}
	left, top := x+reach, y-h/2
	switch {
	case b.page.Popover.Kind == page.PopoverBranches, b.page.Popover.Kind == page.PopoverScenarios, b.page.Popover.Kind == page.PopoverNew: // above their buttons
		left, top = ringW-w-popoverIndent, ringH-h-popoverMargin
	case x < 0: // the object is not on the ring: cover neither the ring nor the settings
		drawer := b.document.Call("getElementById", "drawer").Call("getBoundingClientRect").Get("right").Float()
		left, top = max(0, drawer-ringLeft)+popoverIndent, ringH-h-popoverMargin
	case left+w > ringW-popoverMargin, x < ringW/2 && x-reach-w > popoverMargin: // on the outer side of the ring, if there is room
		left = x - reach - w
	}
	// The panel stays on the ring's surface if it fits there, and in the window in any case.
	left = ringLeft + max(popoverMargin, min(left, ringW-w-popoverMargin))
	top = ringTop + max(popoverMargin, min(top, ringH-h-popoverMargin))
	window := js.Global()
	left = max(popoverMargin, min(left, window.Get("innerWidth").Float()-w-popoverMargin))
	top = max(popoverMargin, min(top, window.Get("innerHeight").Float()-h-popoverMargin))
	style := pop.Get("style")
	style.Set("left", px(left))
	style.Set("top", px(top))
}

// nodePlace returns the position and the radius of the node that the small panel is about. The radius is 0 if the panel
// is not about a node.
func (b *browser) nodePlace() (x, y, r float64) {
	id := consensus.None
	switch b.page.Popover.Kind {
	case page.PopoverNode, page.PopoverOperate, page.PopoverAdd, page.PopoverVoters:
		id = b.page.Side().Selected.Node
	case page.PopoverLinkTo:
		id = b.page.Popover.From
	}
	ring := b.painters.sides[b.page.Player.Focused].ring
	if id == consensus.None || ring == nil {
		return 0, 0, 0
	}
	surface := b.ringSurface()
	layout := ring.Layout(surface.Get("clientWidth").Float(), surface.Get("clientHeight").Float(), b.page.Side().State())
	at, r, ok := layout.Of(id)
	if !ok {
		return 0, 0, 0
	}
	return at.X, at.Y, r
}

// px formats a length for CSS, rounded to whole pixels.
func px(v float64) string { return strconv.Itoa(int(v+.5)) + "px" }

// showDialog moves the focus into a dialog that was opened. When the dialog closes, the focus returns to the
// button that opened it. It also draws the QR code, which the component leaves empty.
func (b *browser) showDialog() {
	screen := b.screen
	opener := map[string]string{"sharing": "share", "rooming": "room", "loader": b.beforeLoader}[b.dialog]
	var dialog, surface, text string // the IDs of the open dialog and of the element for its QR code, and the code's text
	switch {
	case screen.Own.Open:
		dialog = "loader"
	case screen.Share.Open:
		dialog, surface, text = "sharing", "qr", screen.Sharing.QR
	case screen.Rooms.Open:
		dialog, surface, text = "rooming", "room-qr", screen.Room.QR
	case screen.Card.Open:
		surface, text = "card-qr", screen.Card.RoomURL
	}
	focus := dialog
	if dialog == "rooming" && screen.Room.AsksName && screen.Room.Link == "" {
		focus = "room-name"
	}
	if dialog != b.dialog {
		b.dialog, b.qrText = dialog, ""
		if active := b.document.Get("activeElement"); dialog == "loader" && active.Truthy() {
			b.beforeLoader = active.Get("id").String()
		}
		if dialog == "" {
			focus = opener
		}
		if e := b.document.Call("getElementById", focus); e.Truthy() {
			e.Call("focus")
		}
	}
	if text != b.qrText {
		b.qrText = text
		if e := b.document.Call("getElementById", surface); e.Truthy() {
			b.outside.Call("draw", e, text)
		}
	}
}
