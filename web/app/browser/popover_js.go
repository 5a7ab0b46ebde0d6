package browser

import (
	"cmp"
	"strconv"
	"syscall/js"

	"parley/consensus"
	"parley/web/app/share"
	"parley/web/app/workspace"
	"parley/web/render/model/view"
)

// updatePopover positions the popover beside the object that was clicked. It also moves the focus into the popover
// when it opens, and back when it closes.
func (b *browser) updatePopover() {
	popover := b.document.Call("getElementById", "pop")
	if !popover.Truthy() {
		b.onPopoverClosed()
		return
	}
	b.positionPopover(popover)
	if kind := popover.Get("dataset").Get("kind").String(); kind != b.popoverKind {
		b.onPopoverOpened(popover, kind)
	}
}

// onPopoverOpened is called when the popover opens or changes its kind.
func (b *browser) onPopoverOpened(popover js.Value, kind string) {
	if b.popoverKind == "" {
		b.popoverOpener = b.document.Get("activeElement")
	}
	b.popoverKind = kind
	popover.Set("scrollTop", 0)
	// On a touch screen, focusing the field would cover its suggestions with the keyboard.
	hasKeyboard := !b.usesPointer || !js.Global().Call("matchMedia", "(pointer: coarse)").Get("matches").Bool()
	if field := popover.Call("querySelector", "#typed"); field.Truthy() && hasKeyboard {
		field.Call("focus", map[string]any{"preventScroll": true})
		field.Call("select")
		return
	}
	if b.usesPointer {
		return
	}
	if first := popover.Call("querySelector", ".choices button:not(:disabled)"); first.Truthy() {
		first.Call("focus", map[string]any{"preventScroll": true})
	}
}

// onPopoverClosed returns the focus to the element that opened the popover, unless another element has it now.
func (b *browser) onPopoverClosed() {
	wasOpen := b.popoverKind != ""
	if wasOpen && b.popoverOpener.Truthy() && b.document.Get("activeElement").Equal(b.document.Get("body")) {
		b.popoverOpener.Call("focus", map[string]any{"preventScroll": true})
	}
	b.popoverKind, b.popoverSubject = "", subject{}
}

// Sizes for placing the popover, in CSS pixels.
const (
	popoverMargin  = 8.0  // from its subject, and from the edges of the window
	pressReachX    = 72.0 // how far a message or a log cell may extend from the point that was clicked
	pressReachY    = 20.0
	formRise       = 72.0  // how far a menu with a form begins above its subject
	sheetHeightMin = 280.0 // with less room below the ring, the menu of a phone covers a part of it
)

// box is a rectangle in the coordinates of the window.
type box struct{ left, top, right, bottom float64 }

func boxOf(element js.Value) box {
	r := element.Call("getBoundingClientRect")
	return box{r.Get("left").Float(), r.Get("top").Float(), r.Get("right").Float(), r.Get("bottom").Float()}
}

// union returns the smallest box that contains both. The zero box is empty.
func (a box) union(b box) box {
	a, b = cmp.Or(a, b), cmp.Or(b, a)
	return box{min(a.left, b.left), min(a.top, b.top), max(a.right, b.right), max(a.bottom, b.bottom)}
}

// subject is what a popover is about, and must not cover.
type subject struct {
	box      // zero if the popover is about nothing in the pictures
	isOnRing bool
	pick     view.Pick // the selection for which it was measured
	ring     box       // where the ring was then
}

// measureSubject returns the subject of the popover. It is measured once, so that the menu holds still during playback.
func (b *browser) measureSubject(ring js.Value) subject {
	menu, side := &b.page.Popover, b.page.Side()
	s := subject{pick: side.Selected, ring: boxOf(ring)}

	var nodes [2]consensus.NodeID
	switch menu.Kind {
	case workspace.PopoverNode, workspace.PopoverOperations, workspace.PopoverVoters, workspace.PopoverClient, workspace.PopoverService:
		nodes[0] = s.pick.Node
	case workspace.PopoverPeerChoice, workspace.PopoverLie:
		nodes[0] = menu.Node
	case workspace.PopoverNetworkLink:
		nodes = s.pick.NetworkLink
	case workspace.PopoverMessage: // it keeps moving, so its whole path stays visible
		if message := side.State().Flight(s.pick.Message); message != nil {
			nodes = [2]consensus.NodeID{message.From, message.To}
		}
	default:
		if menu.Kind == workspace.PopoverProposal {
			nodes[0] = b.page.Viewpoint()
		}
		if menu.X < 0 && nodes[0] == consensus.None {
			return s
		}
	}

	if last := b.popoverSubject; last.box != (box{}) && last.pick == s.pick && last.ring == s.ring {
		return last
	}

	if menu.X > 0 {
		s.box = box{menu.X - pressReachX, menu.Y - pressReachY, menu.X + pressReachX, menu.Y + pressReachY}
	}
	s.isOnRing = menu.X <= s.ring.right && menu.Y <= s.ring.bottom
	for _, id := range nodes {
		node := `[data-node="` + strconv.Itoa(int(id)) + `"]`
		for _, selector := range [...]string{node, node + " + [aria-hidden]"} { // its disc, and its labels with its data
			if e := ring.Call("querySelector", selector); e.Truthy() && s.isOnRing {
				s.box = s.union(boxOf(e))
			}
		}
	}

	return s
}

// positionPopover places the popover beside its subject, or else at the button that opened it. On a phone it is a sheet
// as wide as the window (see panels/screens.css), above or below its subject.
func (b *browser) positionPopover(popover js.Value) {
	b.popoverSubject = b.measureSubject(b.document.Call("getElementById", [...]string{"ring", "ring-beside"}[b.page.Player.FocusedIndex]))
	s, style := b.popoverSubject, popover.Get("style")

	windowW, windowH := js.Global().Get("innerWidth").Float(), js.Global().Get("innerHeight").Float()
	width := popover.Get("offsetWidth").Float() + 2*popoverMargin
	height := popover.Get("offsetHeight").Float() + 2*popoverMargin

	left, top := s.ring.left, s.ring.top
	var sheetBottom, sheetHeight string
	if s.box != (box{}) {
		left, top = s.right, (s.top+s.bottom-height)/2
		if b.screen.Popover.Command.IsShown() { // the form must hold still while the lines below it come and go
			top = s.top - formRise
		} else if b.page.Popover.ShowsMore { // it unfolds downward, so that More stays under the pointer
			top = boxOf(popover).top - popoverMargin
		}

		fitsLeft := s.left >= width
		fitsRight := s.right+width <= windowW
		switch isInLeftHalf := s.left+s.right < s.ring.left+s.ring.right; {
		case fitsLeft && (isInLeftHalf || !fitsRight): // the outer side leaves the middle of the ring visible
			left = s.left - width
		case !fitsRight && s.top > windowH-s.bottom:
			top = s.top - height
		case !fitsRight:
			top = s.bottom
		}

		room, bottom := windowH-s.bottom, 0.0
		if s.isOnRing && windowH-s.ring.bottom >= sheetHeightMin {
			room = windowH - s.ring.bottom
		} else if s.top > room {
			room, bottom = s.top, windowH-s.top
		}
		sheetBottom = px(bottom + popoverMargin)
		sheetHeight = px(room - popoverMargin)
	} else if button := b.document.Call("querySelector", ".page [aria-haspopup][aria-expanded=true]"); button.Truthy() {
		at := boxOf(button)
		left, top = at.left-popoverMargin, at.bottom
		if top > windowH/2 {
			top = at.top - height
		}
	}

	style.Set("left", px(max(0, min(left, windowW-width))+popoverMargin))
	style.Set("top", px(max(0, min(top, windowH-height))+popoverMargin))
	style.Call("setProperty", "--sheet-bottom", sheetBottom)
	style.Call("setProperty", "--sheet-height", sheetHeight)
}

// px formats a length for CSS, rounded to whole pixels.
func px(v float64) string { return strconv.Itoa(int(v+.5)) + "px" }

// updateDialog moves the focus into a dialog that was opened. When the dialog closes, the focus returns to the
// button that opened it. It also draws the QR code, which the component leaves empty.
func (b *browser) updateDialog() {
	screen := b.screen
	var dialogID, qrElementID, qrText string
	switch {
	case screen.EngineDialog.Open:
		dialogID = "loader"
	case screen.ScriptEditor.Open:
		dialogID = "script"
	case screen.LogEditor.Open:
		dialogID = "setup"
	case screen.WhatIf.Open:
		dialogID = "replays"
	case screen.Tests.Open:
		dialogID = "tests"
	case screen.Share.IsOpen:
		dialogID, qrElementID, qrText = "sharing", "qr", screen.Sharing.QRAddress
	case screen.Classroom.Dialog.Open:
		dialogID, qrElementID, qrText = "rooming", "room-qr", screen.Room.QRAddress
	case screen.Card.Open:
		qrElementID, qrText = "card-qr", screen.Card.RoomURL
	}

	if dialogID != b.openDialogID {
		b.switchDialog(dialogID)
	}

	if asksKey := screen.Room.AsksKey; asksKey != b.renderedAsksKey {
		if b.renderedAsksKey = asksKey; asksKey {
			b.document.Call("getElementById", "room-key").Call("focus")
		}
	}

	if line := screen.ScriptEditor.ProblemLine; line != b.problemLine {
		if b.problemLine = line; line > 0 && dialogID == "script" {
			b.document.Call("getElementById", "script-line").Call("scrollIntoView", map[string]any{"block": "center"})
		}
	}

	if qrText != b.drawnQRText {
		b.drawQRCode(qrElementID, qrText)
	}
}

// switchDialog records which dialog is open now, or "" for none, and moves the focus.
func (b *browser) switchDialog(dialog string) {
	focusID := b.dialogFocusID(dialog)
	b.openDialogID = dialog
	b.drawnQRText = ""
	if active := b.document.Get("activeElement"); dialog == "loader" && active.Truthy() {
		b.loaderOpenerID = cmp.Or(active.Get("id").String(), "tools")
	}
	if focusID == "tools" && b.document.Call("getElementById", "more").Get("offsetParent").Truthy() {
		focusID = "more" // it opens the same menu on a phone
	}
	if e := b.document.Call("getElementById", focusID); e.Truthy() {
		e.Call("focus")
	}
}

// dialogFocusID returns the ID of the element that gets the focus when a dialog replaces the open one. Without a new
// dialog, that is the button that opened the old one.
func (b *browser) dialogFocusID(dialog string) string {
	switch {
	case dialog == "" && b.openDialogID == "setup" && b.screen.Narrow:
		return "tools"
	case dialog == "" && b.openDialogID == "replays": // its notice may be gone, and the next thing to do is to watch
		return "ring"
	case dialog == "":
		openerByDialog := map[string]string{
			"setup": "logs-edit", "sharing": "share", "rooming": "room", "tests": "tools", "script": "tools", "loader": b.loaderOpenerID,
		}
		return openerByDialog[b.openDialogID]
	case dialog == "rooming" && b.screen.Room.AsksName && b.screen.Room.Link == "":
		return "room-name"
	}
	return dialog
}

func (b *browser) drawQRCode(elementID, text string) {
	b.drawnQRText = text
	if e := b.document.Call("getElementById", elementID); e.Truthy() {
		width, path := share.QRCode(text)
		b.outside.Call("draw", e, width, path)
	}
}
