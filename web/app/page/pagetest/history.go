package pagetest

import (
	"strings"

	"parley/consensus"
	"parley/web/app/page"
	"parley/web/app/player"
	"parley/web/app/share"
	"parley/web/app/workspace"
)

// History is the browser's history of one tab. It calls the page as package browser does.
type History struct {
	entries []historyEntry
	index   int
}

type historyEntry struct {
	address string
	work    workspace.Work
}

// NewHistory returns the history of a tab that was opened at an address.
func NewHistory(address string) *History {
	return &History{entries: []historyEntry{{address: address}}}
}

// Address returns what the address bar shows.
func (h *History) Address() string { return h.entries[h.index].address }

// Load starts a new page at the current entry.
func (h *History) Load(p *page.Page) {
	entry := &h.entries[h.index]
	entry.address = p.Classroom.TakeOwnerKey(entry.address)
	p.StartAtEntry(entry.address, entry.work)
}

// Store writes the page's work to the current entry.
func (h *History) Store(p *page.Page) {
	p.Store.SaveRun()
	h.entries[h.index].work = p.HistoryEntry()
}

// Show implements ShowAddress for a page.
func (h *History) Show(p *page.Page, address string, replace bool) {
	if !replace {
		h.Store(p)
		h.index++
		h.entries = append(h.entries[:h.index], historyEntry{})
	}
	h.entries[h.index].address = strings.TrimPrefix(address, "#")
}

// Go is Back for -1, and Forward for 1.
func (h *History) Go(p *page.Page, by int) {
	if i := h.index + by; i >= 0 && i < len(h.entries) {
		from := h.Address()
		h.Store(p)
		h.index = i
		p.ShowHistoryEntry(from, h.Address(), h.entries[i].work)
	}
}

// Type is the visitor typing an address that needs no reload.
func (h *History) Type(p *page.Page, address string) {
	h.entries = append(h.entries[:h.index+1], historyEntry{address: address})
	h.Go(p, 1)
}

// BackToScript returns to a history entry with a paused run that the visitor has made. link is where it began, or "".
func (p *Visitor) BackToScript(link, script string, cursor, frontier consensus.Time) {
	v := workspace.Version{Scripts: []string{script}, Goal: &player.Goal{Cursor: cursor, Frontier: frontier}}
	if link != "" {
		v.Origin = &share.Origin{Address: link, ChangedBeforeReload: true}
	}
	p.RestoreHistoryEntry("", &v)
}
