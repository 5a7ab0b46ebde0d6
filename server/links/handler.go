package links

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"time"

	"parley/consensus/phrase"
	"parley/server/answer"
	"parley/server/limit"
	"parley/server/offline"
	"parley/server/poster"
	"parley/server/visitor"
)

// Config configures a Handler.
type Config struct {
	// Store keeps the links; nil keeps none.
	Store Store
	// Read reads a recording, as a text or as a link. Its error is a sentence without a full
	// stop. Tests replace it and the next four fields. If it is nil, New sets all five.
	Read func(text string) (Run, error)
	// Named returns a scenario that comes with Parley, for /s/NAME.
	Named func(name string) (Run, bool)
	// Poster draws a moment of a run as SVG. The error is a *poster.LookError if only the look
	// is wrong.
	Poster func(ctx context.Context, run Run, look Look) ([]byte, error)
	// Card draws a moment of a run as PNG, for chats, which show no SVG.
	Card func(ctx context.Context, run Run, look Look) ([]byte, error)
	// Plain is a picture that shows no particular run.
	Plain []byte
	// Site returns the files of the site. Pages for download are made of them.
	Site offline.Files
	// Page is the playground, and Embed the page for iframes on other sites (see page.go).
	Page, Embed []byte
	// Address is how the site is reached.
	Address visitor.Address
	// Limit says how often a client may make a link; nil means no limit.
	Limit visitor.Limiter
	// Work calls f, which needs much processor time, or returns how long the visitor
	// has to wait before the next try. If Work is nil, f is called at once.
	Work func(r *http.Request, f func()) (wait time.Duration)
	// OptionalWork calls f at once if the visitor has processor time left, and otherwise not at all. It must be set if
	// Gzip is.
	OptionalWork func(r *http.Request, f func())
	// Failed gets the errors that concern the operator, such as a full disk. If it is nil, they are dropped.
	Failed func(error)
	// Client names the visitor who sent a request; nil: by the connection's address.
	Client func(*http.Request) string
	// Gzip compresses an answer. It is nil if a proxy in front of the server does that.
	Gzip func([]byte) []byte
}

// Handler answers for short links, embeds and oEmbed. Mount adds it to a mux.
type Handler struct {
	c         Config
	page      answer.Page
	embed     answer.Page
	recording answer.Post
	pictures  cache
	programs  func() ([]byte, error) // the part that all downloads of figures share

	mu      sync.Mutex
	sending limit.Shares // bytes of large answers that are being sent, see whileSending
}

// New returns a handler. The error says what is wrong with the pages.
func New(c Config) (*Handler, error) {
	if c.Client == nil {
		c.Client = visitor.ByConnection
	}
	h := &Handler{c: c, recording: answer.Post{
		Max: SizeMax, Wait: visitor.Wait(c.Limit, c.Client),
		Method:  "A recording is sent to this address (POST) to get a short link.",
		Foreign: "Short links are made from the playground's own pages, not by another site in a visitor's name.",
		Large:   phrase.Format("A recording that gets a short link has at most {1} bytes; keep this one as a file.", SizeMax),
		Cut:     "The recording did not arrive whole.",
		Binary:  "A recording is text (UTF-8), and this is not.",
		Empty:   "There is no recording in the request: send its text, or its link.",
		Often:   "You have made many short links in a short time. In {1} seconds there can be another; the full link works now.",
	}}
	if c.Read == nil {
		h.c.Read, h.c.Named, h.c.Poster, h.c.Card, h.c.Plain = Read, Named, drawPoster, drawCard, poster.Plain()
	}
	h.programs = sync.OnceValues((&offline.Figure{Site: c.Site, Page: c.Embed}).Programs)
	var err error
	if h.page, err = answer.ParsePage("the playground", c.Page, pageSlots...); err != nil {
		return nil, err
	}
	h.embed, err = answer.ParsePage("the page for iframes", c.Embed, embedSlots...)
	return h, err
}

// Mount adds the handler's addresses to a mux.
func (h *Handler) Mount(mux *http.ServeMux) {
	for pattern, handle := range map[string]answer.Handler{
		"/s": h.create, "/s/{name}": answer.ReadOnly(h.show), "/embed": answer.ReadOnly(h.embedPage),
		"/oembed": answer.ReadOnly(h.oembed), "/poster.svg": answer.ReadOnly(h.plainPicture),
	} {
		mux.Handle(pattern, handle)
	}
}

// create answers POST /s: a recording in the body, as a text or a link, gets a short
// address.
func (h *Handler) create(w http.ResponseWriter, r *http.Request) error {
	if h.c.Store == nil {
		return answer.Refuse(http.StatusServiceUnavailable, "This server keeps no short links: it was started without a folder for them (-data). The full link works everywhere.")
	}
	text, err := h.recording.Read(w, r)
	if err != nil {
		return err
	}
	run, err := h.read(r, text, http.StatusUnprocessableEntity, "This is not a recording: {1}.")
	if err != nil {
		return err
	}
	if len(run.Link) > SizeMax {
		return answer.Refuse(http.StatusRequestEntityTooLarge, phrase.Format("As a link, this recording has {1} characters; a short one takes at most {2}. Keep it as a file.", len(run.Link), SizeMax))
	}
	id, err := Keep(r.Context(), h.c.Store, []byte(run.Link), h.c.Client(r))
	switch {
	case errors.Is(err, ErrFull):
		return answer.Refuse(http.StatusInsufficientStorage, "This server has no room for more short links. The full link works everywhere.")
	case err != nil:
		h.reportFailure("keep a short link", err)
		return answer.Refuse(http.StatusInternalServerError, "The server could not keep the link. That is not your fault. The full link works everywhere.")
	}
	address := h.c.Address.Of(r) + "/s/" + id
	w.Header().Set("Location", address)
	answer.Send(w, r, http.StatusCreated, answer.Object(struct {
		ID  string `json:"id"`
		URL string `json:"url"`
	}{id, address}))
	return nil
}

// show answers GET /s/ID, and the same with .svg, .png, .json or .html.
func (h *Handler) show(w http.ResponseWriter, r *http.Request) error {
	id, form, _ := strings.Cut(r.PathValue("name"), ".")
	switch form {
	case "svg", "png":
		return h.picture(w, r, id, form)
	case "html":
		return h.download(w, r, id)
	case "json":
		return h.document(w, r, id)
	}
	run, err := h.findRun(r, id)
	switch {
	case err != nil:
		return err
	case form != "":
		return answer.Refuse(http.StatusNotFound, "A run can be had as a page, .svg, .png, .json or .html, and in no other form.")
	}
	return h.playground(w, r, id, run)
}

// document answers GET /s/ID.json.
func (h *Handler) document(w http.ResponseWriter, r *http.Request, id string) error {
	var document []byte
	caching := "public, max-age=31536000, immutable"
	if err := h.workOnRun(r, id, func(_ context.Context, run Run) {
		if document = run.JSON(); run.name() != "" {
			caching = "no-cache" // a later version may change the scenario
		}
	}); err != nil {
		return err
	}
	answer.Share(w.Header())
	return h.serve(w, r, answer.JSON, document, caching)
}

// reportFailure reports an error that is not the visitor's fault.
func (h *Handler) reportFailure(what string, err error) {
	if h.c.Failed != nil {
		h.c.Failed(fmt.Errorf("%s: %w", what, err))
	}
}

// busy returns the refusal for a request that has to be repeated after some time.
func busy(wait time.Duration) error {
	return &answer.Refusal{Status: http.StatusServiceUnavailable, Why: "This server is busy, or has worked much for you in the last minute. Try again a little later.", Wait: wait}
}

// work calls f, which needs much processor time. The error is an *answer.Refusal.
func (h *Handler) work(r *http.Request, f func()) error {
	if h.c.Work == nil {
		f()
	} else if wait := h.c.Work(r, f); wait > 0 {
		return busy(wait)
	}
	return nil
}

// read reads a recording. The error is an *answer.Refusal; if the recording is wrong, it has this status
// and this format.
func (h *Handler) read(r *http.Request, text string, status int, format string) (run Run, err error) {
	if refused := h.work(r, func() { run, err = h.c.Read(text) }); refused != nil {
		return Run{}, refused
	}
	if err != nil {
		return Run{}, answer.Refuse(status, phrase.Format(format, err))
	}
	return run, nil
}

// findRun returns the run of a short link. The error is an *answer.Refusal.
func (h *Handler) findRun(r *http.Request, id string) (found Run, err error) {
	if run, ok := h.c.Named(id); ok {
		return run, nil
	}
	err = h.workOnRun(r, id, func(_ context.Context, run Run) { found = run })
	return found, err
}

// workTimeMax ends the work on a run whose steps cost more than poster.Stranger assumes. Others wait meanwhile.
const workTimeMax = 5 * time.Second

// workOnRun calls f, which needs much processor time, with the run of a short link. It reads the run in the same
// turn, because a run can take megabytes, and many requests may wait for their turn. The error is an *answer.Refusal.
func (h *Handler) workOnRun(r *http.Request, id string, f func(context.Context, Run)) error {
	use := func(run Run) {
		ctx, cancel := context.WithTimeout(r.Context(), workTimeMax)
		defer cancel()
		f(ctx, run)
	}
	if run, ok := h.c.Named(id); ok {
		return h.work(r, func() { use(run) })
	}
	content, err := h.recordingOf(r, id)
	if err != nil {
		return err
	}
	refused := h.work(r, func() {
		run, unreadable := h.c.Read(string(content))
		if unreadable != nil {
			err = answer.Refuse(http.StatusInternalServerError, phrase.Format("This version of Parley cannot read the recording of this link: {1}.", unreadable))
			return
		}
		use(run)
	})
	return cmp.Or(refused, err)
}

// recordingOf returns what is stored for a short link. The error is an *answer.Refusal.
func (h *Handler) recordingOf(r *http.Request, id string) ([]byte, error) {
	if !isID(id) {
		return nil, answer.Refuse(http.StatusNotFound, phrase.Format("This is not a short link: it needs at least {1} letters, digits, - and _ after /s/. It may have been cut off.", idMin))
	}
	if h.c.Store == nil {
		return nil, answer.Refuse(http.StatusNotFound, "This server keeps no short links.")
	}
	content, err := h.c.Store.Get(r.Context(), id)
	switch {
	case errors.Is(err, ErrNone):
		return nil, answer.Refuse(http.StatusNotFound, "There is no run under this short link here. It may have been mistyped, or made on another server.")
	case err != nil:
		h.reportFailure("look up a short link", err)
		return nil, answer.Refuse(http.StatusInternalServerError, "The server could not look the link up. That is not your fault. Try again.")
	case !MatchesID(id, content):
		h.reportFailure("look up a short link", phrase.Errorf("the file has another recording under {1}", id))
		return nil, answer.Refuse(http.StatusInternalServerError, "The recording of this link is damaged, so it is not shown.")
	}
	return content, nil
}
