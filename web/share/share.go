package share

import (
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/scenario"
	"parley/web/player"
	"parley/web/texts"
	"parley/web/view"
)

// Outside is what sharing needs of a browser. Slow operations call done when they have finished.
type Outside interface {
	// Site returns the origin of the site, such as "https://parley.example".
	Site() string
	// Sites asks the server for its addresses that other devices reach, the best one first.
	Sites(done func(sites []string))
	// Show puts an address, "#…" or "r/…", in the browser's address bar. If replace is true, it replaces the current
	// entry of the history. Otherwise it adds an entry, so Back returns to the current one.
	Show(address string, replace bool)
	// Copy puts a text on the clipboard.
	Copy(text string, done func(ok bool))
	// CopyCode puts the QR code of a text on the clipboard, as a picture.
	CopyCode(text string, done func(ok bool))
	// Shorten keeps a recording on the server and returns the ID of the short link,
	// or a sentence that says why there is none.
	Shorten(code string, done func(id, why string))
	// Save offers a file.
	Save(name, kind, text string)
	// Make makes a file of the run that the frames hold, and offers it. done gets the reason
	// for a failure, or "".
	Make(frames [][]byte, order Order, done func(why string))
	// Draft opens the editor of figures (package draft) with a run. example is the name of the run in
	// the library of scenarios, or "". If the visitor owns the run (own), the page opens it with its new
	// captions when the editor is closed. The figure's addresses begin with site.
	Draft(frames [][]byte, site, code, example string, own bool)
}

// Share is the dialog that offers the run to others, and what the run was opened from.
type Share struct {
	Outside      Outside // nil: nothing is copied, saved or shown in the address bar
	Origin       *Origin // nil if the run was not opened from a link, a file or a scenario
	Open         bool
	Lesson       *Lesson    // the lesson that is offered instead of the run; nil: none
	Title        string     // the title of the run
	TitleField   view.Field // the title as it is being typed
	Link         frame.Link
	HasLink      bool   // Link is ready
	Problem      string // why there is no link
	Short        string // the address of the short link
	ShortError   string // why there is no short link
	Shortening   bool   // the server was asked for a short link
	Copied       string // the name of what was copied last
	CopyError    string // why nothing was copied
	ExportStatus string // says that a file is being made, or why that failed

	Sites      []string // the addresses of the server that other devices reach, the best one first; nil: not known yet
	ChosenSite string   // one of them; "" for the first

	player          *player.Player
	storage         player.Keeper
	keptOrigin      *[2]string // the values that KeepOrigin wrote last; nil: none
	renewing        bool       // the links still have the old title
	copyWhenRenewed string     // the name of the item to copy when the links have the new title
}

// New returns the dialog for the run of a player. It is closed at first.
func New(p *player.Player, keep player.Keeper) *Share { return &Share{player: p, storage: keep} }

// titleMax is the largest size of a title, in bytes.
const titleMax = 120

// Offer opens the dialog and makes a link of the run up to a moment. If the visitor owns the run (own),
// the address bar shows the link.
func (s *Share) Offer(until consensus.Time, own bool) {
	s.Open, s.Lesson, s.HasLink = true, nil, false
	s.TitleField = view.Field{Text: texts.Say(s.Title)}
	s.FindSites(func() { s.makeLink(until, own, false) })
}

// makeLink makes the link. If it is made again, the old link stays in the dialog until the new one is ready.
// Otherwise the click that ends the typing of a title would find no button.
func (s *Share) makeLink(until consensus.Time, own, again bool) {
	s.Copied, s.CopyError, s.renewing, s.copyWhenRenewed = "", "", again && s.HasLink, ""
	if !s.renewing {
		s.Link, s.HasLink, s.Problem, s.Short, s.ShortError, s.Shortening = frame.Link{}, false, "", "", "", false
	}
	if s.player.Sides[0].Traced {
		s.Problem = texts.Get("trace.no-link")
		return
	}
	title := s.Title
	s.AskLink(until, func(f frame.Link) {
		if s.Title != title {
			return // another link is being made
		}
		s.Link, s.HasLink, s.Shortening = f, true, false
		if s.Outside != nil && f.Fits && own {
			address := s.address()
			s.Outside.Show(address, again)
			s.setAddress(address[1:])
		}
		if s.renewing && s.Short != "" {
			s.MakeShort()
		} else {
			s.finishRenewal()
		}
	}, func(why string) { s.Problem, s.HasLink, s.renewing = why, false, false })
}

// finishRenewal copies the item that waited for the new title. It is called when all links have that title.
func (s *Share) finishRenewal() {
	s.renewing = false
	items, best := s.Items()
	for _, i := range append(items, Item{"qr", best}) {
		if i.Name == s.copyWhenRenewed {
			s.Copy(i.Name, i.Text)
		}
	}
	s.copyWhenRenewed = ""
}

// AskLink asks the worker for a link of the first run up to a moment. onRefusal gets the reason for a refusal. If it is
// nil, a notice shows the reason.
func (s *Share) AskLink(until consensus.Time, then func(frame.Link), onRefusal func(why string)) {
	player.Ask(s.player.Sides[0], frame.GetLink{Until: until, Title: s.Title, Markers: s.player.Markers}, then, onRefusal)
}

// SetTitle sets the title that was typed, and makes the link again.
func (s *Share) SetTitle(text string, until consensus.Time, own bool) {
	s.TitleField.Edit(text)
	if len(text) > titleMax || strings.ContainsAny(text, "\n\r\t") {
		s.TitleField.Problem = texts.Get("share.title.wrong", "n", strconv.Itoa(titleMax))
		return
	}
	s.Title = strings.TrimSpace(text)
	s.makeLink(until, own, true)
}

// MakeShort asks the server for a short link.
func (s *Share) MakeShort() {
	if s.Outside == nil || !s.HasLink || s.Shortening {
		return
	}
	code := s.Link.Code
	done := func(id, why string) {
		if s.Link.Code != code {
			return // another link was made meanwhile
		}
		s.Shortening, s.ShortError, s.Short = false, why, ""
		if id != "" {
			s.Short = s.Site() + "/s/" + id + "?t=" + scenario.FormatSpan(s.player.T())
		}
		s.finishRenewal()
	}
	if name := s.Example(); name != "" {
		done(name, "")
		return
	}
	s.Shortening, s.ShortError = true, ""
	s.Outside.Shorten(code, done)
}

// Draft opens the editor of figures, and closes the dialog.
func (s *Share) Draft(own bool) {
	if s.Outside != nil && s.HasLink {
		s.Open = false
		s.Outside.Draft(s.Frames(s.player.Sides[0]), s.Site(), s.Link.Code, s.Example(), own)
	}
}

// Copy copies an item of the dialog. If the title has just changed, it waits until the item has the new title.
func (s *Share) Copy(name, text string) {
	if s.Outside == nil {
		return
	}
	if s.renewing {
		s.copyWhenRenewed = name
		return
	}
	copyText := s.Outside.Copy
	if name == "qr" {
		copyText = s.Outside.CopyCode
	}
	copyText(text, func(ok bool) {
		s.Copied, s.CopyError, s.player.Spoken = name, "", texts.Get("share.copied")
		if !ok {
			s.Copied, s.CopyError, s.player.Spoken = "", texts.Get("share.not-copied"), ""
		}
	})
}
