package browser

import (
	"syscall/js"

	"parley/web/internal/callback"
)

// continueSelector finds "Continue" in a room and in a lesson. successorSelector finds the buttons that may take its place.
const (
	continueSelector  = "[data-act=read-on], [data-act=go-on], [data-lesson]:not([data-practice]) #card-on[data-asks=false]"
	successorSelector = ".roombar .all button, #rooming :is([data-act=pause], [data-act=step]), #card-on"
)

// continueGraceMs is how long after a press of Continue another press in its place is still meant for it.
const continueGraceMs = 2000

// continuePress is a press of Continue.
type continuePress struct {
	atMs  float64
	place js.Value // the button's rectangle
}

// listenContinue ignores a second press in the place of Continue, if another button has taken that place. That press would
// pause a class, or show the answer to the question that the first one has opened.
func (b *browser) listenContinue() {
	var last *continuePress
	onClick := callback.Func(func(args []js.Value) {
		event := args[0]
		target := event.Get("target")
		if button := target.Call("closest", continueSelector); button.Truthy() {
			last = &continuePress{event.Get("timeStamp").Float(), button.Call("getBoundingClientRect")}
		} else if last != nil && target.Call("closest", successorSelector).Truthy() && last.isRepeatedBy(event) {
			ignore(event)
		}
	})
	b.html.Call("addEventListener", "click", onClick, true /* capture */)

	// Whoever moves the focus has seen the new buttons.
	b.html.Call("addEventListener", "keydown", callback.Func(func(args []js.Value) {
		if args[0].Get("key").Equal(js.ValueOf("Tab")) {
			last = nil
		}
	}), true /* capture */)
}

// isRepeatedBy reports whether a click comes soon after the press, and in the same place.
func (p *continuePress) isRepeatedBy(click js.Value) bool {
	if click.Get("timeStamp").Float()-p.atMs > continueGraceMs {
		return false
	}

	// A key has no place. In a lesson it needs no guard, because focusQuestion moves the focus away from the button.
	if !click.Get("detail").Truthy() {
		return click.Get("isTrusted").Bool() && !click.Get("target").Call("closest", "#card-on").Truthy()
	}

	isBetween := func(coordinate, from, to string) bool {
		at := click.Get(coordinate).Float()
		return p.place.Get(from).Float()-1 <= at && at <= p.place.Get(to).Float()+1 // clicks are rounded to pixels
	}
	return isBetween("clientX", "left", "right") && isBetween("clientY", "top", "bottom")
}
