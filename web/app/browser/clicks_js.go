package browser

import (
	"syscall/js"

	"parley/web/internal/callback"
)

// listenDoubleClicks makes a double click on a button below a problem count once. The first click replaces "Check" with
// "Next problem", so the second would skip the feedback.
func (b *browser) listenDoubleClicks() {
	beganOnButton := false
	onClick := callback.Func(func(args []js.Value) {
		event := args[0]
		count, target := event.Get("detail"), event.Get("target")
		if !count.Truthy() || count.Int() == 1 { // a key or a script has no count
			beganOnButton = b.page.Course.Practice() != nil && target.Call("closest", "#card .ways button").Truthy()
		} else if beganOnButton {
			event.Call("preventDefault")
			event.Call("stopPropagation")
		}
	})
	b.html.Call("addEventListener", "click", onClick, true /* capture */)
}
