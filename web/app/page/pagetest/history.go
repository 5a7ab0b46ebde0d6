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
	loaded  string // the address at which the page was loaded
}

type historyEntry struct {
	address string
	work    workspace.Work
}

// NewHistory returns the history of a tab that was opened at an address.
func NewHistory(address string) *History {
	return &History{entries: []historyEntry{{address: address}}}
}

// ShortLink returns the path of a short link. In tests, the link itself serves as its ID.
func ShortLink(link string) string { return "s/" + link }

// Address returns the address of the current entry. As in a browser, the page knows the run of a short link only if it was
// loaded there.
func (h *History) Address() string {
	address := h.entries[h.index].address
	if address == h.loaded {
		return strings.TrimPrefix(address, ShortLink(""))
	}
	return address
}

// Load starts a new page at the current entry.
func (h *History) Load(p *page.Page) {
	entry := &h.entries[h.index]
	entry.address = p.Classroom.TakeOwnerKey(entry.address)
	h.loaded = entry.address
	p.StartAtEntry(h.Address(), entry.work)
}

// StartWith starts the page at a new entry with an address.
func (p *Visitor) StartWith(address string) { p.StartAtEntry(address, nil) }

// Store writes the page's work to the current entry.
func (h *History) Store(p *page.Page) {
	p.Store.SaveRun()
	h.entries[h.index].work = p.HistoryEntry()
}

// Show implements ShowAddress.
func (h *History) Show(address string) {
	h.entries[h.index].address = strings.TrimPrefix(address, "#")
}

// Add implements AddEntry for a page.
func (h *History) Add(p *page.Page, address string) {
	h.entries[h.index].work = p.HistoryEntry()
	h.index++
	h.entries = append(h.entries[:h.index], historyEntry{})
	h.Show(address)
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
