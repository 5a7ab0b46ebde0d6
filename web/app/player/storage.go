package player

// Storage stores strings so that they survive a reload of the page. Keys that begin with "run." belong to this tab, and
// all others to the browser. A value may be lost at any time.
type Storage interface {
	Store(key, value string)
	Load(key string) string // "" if there is no value
}
