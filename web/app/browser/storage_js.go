package browser

import (
	"maps"
	"strings"
	"syscall/js"

	"parley/web/app/course"
	"parley/web/app/workspace"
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

// Safari allows 100 changes of the history in 30 seconds, and those of the address count too. So an entry's state is written
// at once up to entryWritesMax times, and one write is forgotten every entryWriteMs.
const (
	entryWritesMax = 20
	entryWriteMs   = 500
)

// loadEntry returns what the current entry of the history holds, or nil if it is new.
func (b *browser) loadEntry() workspace.Work {
	b.storedEntry = nil
	if state := js.Global().Get("history").Get("state"); state.Type() == js.TypeObject {
		b.storedEntry = workspace.Work{}
		keys := js.Global().Get("Object").Call("keys", state)
		for i := range keys.Length() {
			key := keys.Index(i).String()
			b.storedEntry[key] = state.Get(key).String()
		}
	}
	return b.storedEntry
}

// storeEntry writes the page's work to the current entry of the history, and reports whether that was out of date.
func (b *browser) storeEntry() bool {
	entry := b.page.HistoryEntry()
	if isEmbedded() || maps.Equal(entry, b.storedEntry) {
		return false
	}
	state := map[string]any{}
	for key, value := range entry {
		state[key] = value
	}
	if changeHistory("replaceState", state, "") {
		b.storedEntry = entry
	}
	return true
}

// storeEntrySoon calls storeEntry now, or when an earlier write no longer counts.
func (b *browser) storeEntrySoon() {
	// Mere playing is not written, because Chromium counts each write as a visit. Seeking leaves half of the writes to actions.
	writesMax := entryWritesMax
	if b.page.HistoryEntry().DiffersOnlyInMoment(b.storedEntry) {
		if b.page.Player.IsPlaying() {
			return
		}
		writesMax /= 2
	}

	if b.entryWrites < writesMax && b.storeEntry() {
		if b.entryWrites++; b.entryWrites == 1 {
			js.Global().Call("setTimeout", b.entryTimer, entryWriteMs)
		}
	}
}

func (b *browser) forgetEntryWrite() {
	if b.entryWrites--; b.entryWrites > 0 {
		js.Global().Call("setTimeout", b.entryTimer, entryWriteMs)
	}
	b.storeEntrySoon()
}

// listenPageHide stores the state of the page when it is closed or hidden, and tells its room when it is closed.
func (b *browser) listenPageHide() {
	savePage := callback.Func(func([]js.Value) {
		b.page.Save()
		b.storeEntry()
	})
	js.Global().Call("addEventListener", "beforeunload", savePage) // on pagehide, it is too late to change the entry
	js.Global().Call("addEventListener", "pagehide", savePage)
	js.Global().Call("addEventListener", "pagehide", callback.Func(func([]js.Value) { b.page.Classroom.SayGoodbye() }))
	b.document.Call("addEventListener", "visibilitychange", savePage)
}
