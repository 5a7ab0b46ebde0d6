package browser

import (
	"strings"
	"syscall/js"

	"parley/web/app/course"
	"parley/web/internal/callback"
)

// storage keeps keys that begin with "run." in sessionStorage, and all others in localStorage. A page that is embedded
// in an article keeps nothing, except that a set of problems keeps the student's work in sessionStorage.
type storage struct{}

// area returns the browser's storage for a key, and whether the page may use it.
func (storage) area(key string) (area js.Value, ok bool) {
	name := "localStorage"
	switch {
	case isEmbeddedSet() && course.IsHomeworkKey(key):
		name = "sessionStorage"
	case isEmbedded():
		return area, false
	case strings.HasPrefix(key, "run."):
		name = "sessionStorage"
	}

	// The getter may throw, which Try cannot catch in Value.Get.
	callback.Try(func() { area = js.Global().Get("Reflect").Call("get", js.Global(), name) })
	return area, area.Truthy()
}

func (s storage) Store(key, value string) bool {
	area, ok := s.area(key)
	return ok && callback.Try(func() { area.Call("setItem", "parley."+key, value) })
}

func (s storage) Load(key string) string {
	var item js.Value
	if area, ok := s.area(key); ok {
		callback.Try(func() { item = area.Call("getItem", "parley."+key) }) // the storage may be corrupt
	}
	if item.Type() != js.TypeString {
		return ""
	}
	return item.String()
}

// listenPageHide stores the state of the page when it is closed or hidden, and tells its room when it is closed.
func (b *browser) listenPageHide() {
	savePage := callback.Func(func([]js.Value) { b.page.Save() })
	js.Global().Call("addEventListener", "pagehide", savePage)
	js.Global().Call("addEventListener", "pagehide", callback.Func(func([]js.Value) { b.page.Classroom.SayGoodbye() }))
	b.document.Call("addEventListener", "visibilitychange", savePage)

	// site.js calls this before it reloads the page in another language.
	js.Global().Get("parley").Set("prepareReload", callback.Func(func(args []js.Value) {
		reload := args[0]
		b.page.PrepareReload(func() { reload.Invoke() })
	}))
}
