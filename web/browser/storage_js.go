package browser

import (
	"strings"
	"syscall/js"

	"parley/web/callback"
)

// storage keeps keys that begin with "run." in sessionStorage, and all others in localStorage. It keeps nothing in
// articles, or if the browser forbids it.
type storage struct{}

func (storage) area(key string) js.Value {
	if strings.HasPrefix(key, "run.") {
		return js.Global().Get("sessionStorage")
	}
	return js.Global().Get("localStorage")
}

func (s storage) Keep(key, value string) {
	defer func() { _ = recover() }() // the storage may be full or forbidden
	if !isFramed() {
		s.area(key).Call("setItem", "parley."+key, value)
	}
}

func (s storage) Kept(key string) (value string) {
	defer func() { _ = recover() }() // the storage may be forbidden
	if isFramed() {
		return ""
	}
	if v := s.area(key).Call("getItem", "parley."+key); v.Type() == js.TypeString {
		value = v.String()
	}
	return value
}

// listenLeave stores the state of the page when it is closed or hidden.
func (b *browser) listenLeave() {
	keep := callback.Func(func([]js.Value) {
		b.page.Keep()
	})
	js.Global().Call("addEventListener", "pagehide", keep)
	b.document.Call("addEventListener", "visibilitychange", keep)
}
