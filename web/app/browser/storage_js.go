package browser

import (
	"strings"
	"syscall/js"

	"parley/web/internal/callback"
)

// storage keeps keys that begin with "run." in sessionStorage, and all others in localStorage. It keeps nothing if
// the page is embedded in an article, or if the browser forbids storage.
type storage struct{}

func (storage) area(key string) js.Value {
	if strings.HasPrefix(key, "run.") {
		return js.Global().Get("sessionStorage")
	}
	return js.Global().Get("localStorage")
}

func (s storage) Store(key, value string) {
	defer func() { _ = recover() }() // the storage may be full or forbidden
	if !isEmbedded() {
		s.area(key).Call("setItem", "parley."+key, value)
	}
}

func (s storage) Load(key string) (value string) {
	defer func() { _ = recover() }() // the storage may be forbidden
	if isEmbedded() {
		return ""
	}
	if v := s.area(key).Call("getItem", "parley."+key); v.Type() == js.TypeString {
		value = v.String()
	}
	return value
}

// listenPageHide stores the state of the page when it is closed or hidden, and tells its room when it is closed.
func (b *browser) listenPageHide() {
	savePage := callback.Func(func([]js.Value) { b.page.Save() })
	js.Global().Call("addEventListener", "pagehide", savePage)
	js.Global().Call("addEventListener", "pagehide", callback.Func(func([]js.Value) { b.page.Classroom.SayGoodbye() }))
	b.document.Call("addEventListener", "visibilitychange", savePage)
}
