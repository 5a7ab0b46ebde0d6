package player

import "slices"

// Storage stores strings so that they survive a reload of the page. Keys that begin with "run." belong to this tab, and
// all others to the browser.
//
// The browser's storage may be full or forbidden. A value that it refuses is kept nowhere else, and Load returns the one
// before. So whoever needs a value for the life of the page holds it, and whoever could not store something of value
// says so, usually with [Unsaved.Report].
type Storage interface {
	Store(key, value string) (ok bool)
	Load(key string) string // "" if there is no value
}

// Unsaved tells the visitor what the browser could not store. Unlike a [Notice], a warning outlasts the run that is shown.
type Unsaved struct {
	Warnings   []string // those that are shown
	IsExpected bool     // the page is a figure, which never stores anything

	reported []string
}

// Report shows a warning until it is dismissed. Each one is shown only once on a page.
func (u *Unsaved) Report(warning string) {
	if !u.IsExpected && !slices.Contains(u.reported, warning) {
		u.reported = append(u.reported, warning)
		u.Warnings = append(u.Warnings, warning)
	}
}

// Dismiss removes a warning.
func (u *Unsaved) Dismiss(warning string) {
	u.Warnings = slices.DeleteFunc(u.Warnings, func(other string) bool { return other == warning })
}
