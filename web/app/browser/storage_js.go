package browser

import (
	"strings"
	"syscall/js"

	"parley/web/internal/callback"
)

// storage keeps keys that begin with "run." in sessionStorage, and all others in localStorage. If the browser forbids
// those, the map holds the values until the page is closed, because Back and Forward need them. A page that is embedded
// in an article keeps nothing.
type storage map[string]string

// area returns the browser's storage for a key, and whether the page may use it.
func (storage) area(key string) (area js.Value, ok bool) {
	name := "localStorage"
	if strings.HasPrefix(key, "run.") {
		name = "sessionStorage"
	}

	// The getter may throw. With Value.Get, that would end the program: only calls turn exceptions into panics.
	defer func() { _ = recover() }()
	area = js.Global().Get("Reflect").Call("get", js.Global(), name)
	return area, area.Truthy()
}

func (s storage) Store(key, value string) {
	if isEmbedded() {
		return
	}
	area, ok := s.area(key)
	if !ok {
		s[key] = value
		return
	}

	defer func() { _ = recover() }() // the storage may be full
	area.Call("setItem", "parley."+key, value)
}

func (s storage) Load(key string) (value string) {
	if isEmbedded() {
		return ""
	}
	area, ok := s.area(key)
	if !ok {
		return s[key]
	}

	defer func() { _ = recover() }() // the storage may be corrupt
	if v := area.Call("getItem", "parley."+key); v.Type() == js.TypeString {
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
