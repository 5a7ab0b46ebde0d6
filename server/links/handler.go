package links

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"parley/consensus/sim/replay"
	"parley/internal/limit"
	"parley/internal/phrase"
	"parley/server/internal/client"
	"parley/server/internal/respond"
	"parley/server/picture/offline"
	"parley/server/picture/poster"
)

// Config configures a Handler.
type Config struct {
	// Store keeps the links. If it is nil, no short links can be made.
	Store Store
	// ReadOnly refuses new links. Those in the store keep working.
	ReadOnly bool
	// Read reads a recording, as a text or as a link. Its error is a sentence without a full
	// stop. Tests replace it and the next four fields. If it is nil, New sets all five.
	Read func(text string) (Run, error)
	// FindScenario returns a scenario that comes with Parley, for /s/NAME.
	FindScenario func(name string) (Run, bool)
	// DrawPoster draws a moment of a run as SVG. The error is a *poster.OptionsError if only the look
	// is wrong.
	DrawPoster func(ctx context.Context, run Run, look Look) ([]byte, error)
	// DrawCard draws a moment of a run as PNG, for chats, which show no SVG.
	DrawCard func(ctx context.Context, run Run, look Look) ([]byte, error)
	// PlaceholderSVG returns a picture that shows no particular run.
	PlaceholderSVG func() []byte
	// ReadSiteFile returns the files of the site. Pages for download are made of them.
	ReadSiteFile offline.ReadFileFunc
	// PlaygroundHTML is the main page, and EmbedHTML is the page for iframes on other sites (see page.go).
	PlaygroundHTML, EmbedHTML []byte
	// Address gives the public address of the site.
	Address client.Address
	// Origins are other sites whose pages may make short links here.
	Origins []string
	// CreateLimit limits how often a client may create a link; nil means no limit.
	CreateLimit client.Limiter
	// LongWork is for pictures and files, which can take seconds. ShortWork is for reading a link and compressing a
	// page. They have separate queues, so that a page never waits behind a picture.
	LongWork, ShortWork Work
	// OnError gets the errors that concern the operator, such as a full disk. If it is nil, they are dropped.
	OnError func(error)
	// OnCreate is told how each request for a new link ended. id is "" if it was refused. None of the arguments is text
	// that the client wrote, so they are safe to log. It may be nil.
	OnCreate func(client, id string, status int)
	// ClientOf identifies the client that sent a request. If it is nil, the connection's address is used.
	ClientOf func(*http.Request) string
	// Gzip compresses a response. It is nil if a proxy in front of the server does that.
	Gzip func([]byte) []byte
}

// Handler answers for short links, embeds and oEmbed. Mount adds it to a mux.
type Handler struct {
	config             Config
	playgroundTemplate respond.Page
	embedTemplate      respond.Page
	recordingPost      respond.Post
	pictures           pictureCache
	offlinePrograms    func() ([]byte, error) // returns the script that all downloads of figures share
	bytesInFlight      limit.Usage            // of large responses that are being sent, see whileSending
}

// New returns a handler. The error says what is wrong with the pages.
func New(c Config) (*Handler, error) {
	if c.ClientOf == nil {
		c.ClientOf = client.ByConnection
	}

	h := &Handler{config: c, recordingPost: respond.Post{
		BytesMax: RecordingBytesMax, Throttle: client.ForRequests(c.CreateLimit, c.ClientOf),
		WrongMethod:   "POST a recording to this URL to get a short link.",
		ForeignOrigin: "Cross-site requests cannot create short links. Use the playground itself.",
		TooLarge: phrase.Format(
			"Short links are limited to recordings of {1} bytes. Save this one as a file.", RecordingBytesMax),
		IncompleteBody: "The recording arrived incomplete.",
		NotUTF8:        "A recording must be UTF-8 text.",
		EmptyBody:      "The request contains no recording. Send its text or its link.",
		TooOften:       "You have created too many short links. Try again in {1} seconds, or use the full link.",
	}}

	if c.Read == nil {
		h.config.Read = Read
		h.config.FindScenario = FindScenario
		h.config.DrawPoster = drawPoster
		h.config.DrawCard = drawCard
		h.config.PlaceholderSVG = sync.OnceValue(poster.PlaceholderSVG)
	}
	h.offlinePrograms = sync.OnceValues(func() ([]byte, error) { return offline.Programs(c.ReadSiteFile) })

	err := h.recordingPost.TrustOrigins(c.Origins)
	if err != nil {
		return nil, err
	}

	if h.playgroundTemplate, err = respond.ParsePage("the playground", c.PlaygroundHTML, pageSlots...); err != nil {
		return nil, err
	}
	h.embedTemplate, err = respond.ParsePage("the embed page", c.EmbedHTML, embedSlots...)
	return h, err
}

// Mount adds the handler's addresses to a mux.
func (h *Handler) Mount(mux *http.ServeMux) {
	for pattern, handle := range map[string]respond.Handler{
		"/s": h.serveCreation, "/s/{name}": respond.ReadOnly(h.serveLink), "/embed": respond.ReadOnly(h.serveEmbed),
		"/oembed": respond.ReadOnly(h.serveOEmbed), "/poster.svg": respond.ReadOnly(h.servePlaceholder),
	} {
		mux.Handle(pattern, handle)
	}
}

// serveCreation answers /s. POST creates a link. GET says whether this server creates any, so that the page offers
// them only then. The page has to ask, because it may be a static file on another host.
func (h *Handler) serveCreation(w http.ResponseWriter, r *http.Request) error {
	if r.Method == http.MethodGet {
		respond.AllowAnyOrigin(w.Header())
		respond.Send(w, r, http.StatusOK, respond.MustJSON(map[string]bool{"enabled": h.config.Store != nil && !h.config.ReadOnly}))
		return nil
	}
	id, err := h.createLink(w, r)
	status := http.StatusCreated
	if refusal, ok := errors.AsType[*respond.Refusal](err); ok {
		status = refusal.Status
	}
	if h.config.OnCreate != nil {
		h.config.OnCreate(h.config.ClientOf(r), id, status)
	}
	return err
}

// createLink answers POST /s: a recording in the body, as a text or a link, gets a short
// address. The error is a *respond.Refusal.
func (h *Handler) createLink(w http.ResponseWriter, r *http.Request) (id string, err error) {
	if origin := r.Header.Get("Origin"); slices.Contains(h.config.Origins, origin) {
		w.Header().Set("Access-Control-Allow-Origin", origin)
	}

	if h.config.Store == nil {
		return "", respond.Refuse(http.StatusServiceUnavailable,
			"Short links are disabled, because this server was started without -data. The full link works everywhere.")
	}
	if h.config.ReadOnly {
		return "", respond.Refuse(http.StatusForbidden, "This server creates no new short links. The full link works everywhere.")
	}

	text, err := h.recordingPost.Read(w, r)
	if err != nil {
		return "", err
	}
	run, err := h.readRun(r, text, http.StatusUnprocessableEntity, "This is not a recording: {1}.")
	if err != nil {
		return "", err
	}
	if len(run.Link) > RecordingBytesMax {
		return "", respond.Refuse(http.StatusRequestEntityTooLarge, phrase.Format(
			"This recording's link has {1} characters, and short links are limited to {2}. Save it as a file.",
			len(run.Link), RecordingBytesMax))
	}

	id, err = Save(r.Context(), h.config.Store, []byte(run.Link), h.config.ClientOf(r))
	switch {
	case errors.Is(err, ErrRemoved):
		return "", removedRefusal()
	case errors.Is(err, ErrFull):
		return "", respond.Refuse(http.StatusInsufficientStorage,
			"This server has no space for more short links. The full link works everywhere.")
	case err != nil:
		h.reportFailure("store a short link", err)
		return "", respond.Refuse(http.StatusInternalServerError,
			"The server failed to store the link. The full link works everywhere.")
	}

	address := h.config.Address.OriginOf(r) + "/s/" + id
	w.Header().Set("Location", address)
	respond.Send(w, r, http.StatusCreated, respond.MustJSON(struct {
		ID  string `json:"id"`
		URL string `json:"url"`
	}{id, address}))
	return id, nil
}

// serveLink answers GET /s/ID, and the same with .svg, .png, .json or .html.
func (h *Handler) serveLink(w http.ResponseWriter, r *http.Request) error {
	id, extension, _ := strings.Cut(replay.Clean(r.PathValue("name")), ".")
	switch _, isPreview := previews[extension]; {
	case extension == "svg", extension == "png", isPreview:
		return h.serveRunPicture(w, r, id, extension)
	case extension == "html":
		return h.serveDownload(w, r, id)
	case extension == "json":
		return h.serveJSON(w, r, id)
	}
	run, err := h.findRun(r, id)
	switch {
	case err != nil:
		return err
	case extension != "":
		return respond.Refuse(http.StatusNotFound, "A run is available only as a page, .svg, .png, .json or .html.")
	}
	return h.servePlayground(w, r, id, run)
}

// serveJSON answers GET /s/ID.json.
func (h *Handler) serveJSON(w http.ResponseWriter, r *http.Request, id string) error {
	var document []byte
	cacheControl := cacheForADay
	err := h.workOnRun(h.config.LongWork, r, id, func(_ context.Context, run Run) {
		document = run.JSON()
		if run.scenarioName() != "" {
			cacheControl = "no-cache" // a later version may change the scenario
		}
	})
	if err != nil {
		return err
	}
	respond.AllowAnyOrigin(w.Header())
	return h.sendResponse(w, r, respond.JSON, document, cacheControl)
}

// reportFailure reports an error that is not the client's fault.
func (h *Handler) reportFailure(action string, err error) {
	if h.config.OnError != nil {
		h.config.OnError(fmt.Errorf("%s: %w", action, err))
	}
}

// removedRefusal returns the refusal for a link that the operator has removed.
func removedRefusal() error {
	return respond.Refuse(http.StatusGone, "The operator of this server has removed this short link.")
}

// busyRefusal returns the refusal for a request that has to be repeated after some time.
func busyRefusal(wait time.Duration) error {
	return &respond.Refusal{
		Status: http.StatusServiceUnavailable, RetryAfter: wait,
		Reason: "The server is busy, or you have used up your share of it for this minute. Try again shortly.",
	}
}

// Work is a queue for processor time. A call waits for the request's turn, calls f and returns 0. Or it refuses
// the request, and returns how long the client has to wait before the next try. With a nil Work, f is called at once.
type Work func(r *http.Request, f func()) (wait time.Duration)

// do calls f, or returns a *respond.Refusal.
func (w Work) do(r *http.Request, f func()) error {
	if w == nil {
		f()
	} else if wait := w(r, f); wait > 0 {
		return busyRefusal(wait)
	}
	return nil
}

// readRun reads a recording. The error is a *respond.Refusal; for an invalid recording, it has the given status,
// and its text is format with the cause as {1}.
func (h *Handler) readRun(r *http.Request, text string, status int, format string) (run Run, err error) {
	if refusal := h.config.ShortWork.do(r, func() { run, err = h.config.Read(text) }); refusal != nil {
		return Run{}, refusal
	}
	if err != nil {
		return Run{}, respond.Refuse(status, phrase.Format(format, err))
	}
	return run, nil
}

// findRun returns the run of a short link. The error is a *respond.Refusal.
func (h *Handler) findRun(r *http.Request, id string) (found Run, err error) {
	if run, ok := h.config.FindScenario(id); ok {
		return run, nil
	}
	err = h.workOnRun(h.config.ShortWork, r, id, func(_ context.Context, run Run) { found = run })
	return found, err
}

// workTimeMax is the timeout for the work on one run, during which other requests wait. It is needed for runs whose
// steps cost more than the budget poster.ServerBudget assumes.
const workTimeMax = 5 * time.Second

// workOnRun waits for a turn in the queue, and calls f with the run of a short link. It parses the recording only in
// that turn, because a parsed run can take megabytes, and many requests may be waiting in the queue.
// The error is a *respond.Refusal.
func (h *Handler) workOnRun(work Work, r *http.Request, id string, f func(context.Context, Run)) error {
	callWithTimeout := func(run Run) {
		ctx, cancel := context.WithTimeout(r.Context(), workTimeMax)
		defer cancel()
		f(ctx, run)
	}
	if run, ok := h.config.FindScenario(id); ok {
		return work.do(r, func() { callWithTimeout(run) })
	}
	content, err := h.loadRecording(r, id)
	if err != nil {
		return err
	}
	refusal := work.do(r, func() {
		run, readErr := h.config.Read(string(content))
		if readErr != nil {
			err = respond.Refuse(http.StatusUnprocessableEntity,
				phrase.Format("This version of Parley cannot read this link's recording: {1}.", readErr))
			return
		}
		callWithTimeout(run)
	})
	return cmp.Or(refusal, err)
}

// loadRecording returns what is stored for a short link. The error is a *respond.Refusal.
func (h *Handler) loadRecording(r *http.Request, id string) ([]byte, error) {
	if !isID(id) {
		return nil, respond.Refuse(http.StatusNotFound, phrase.Format(
			"This is not a short link: it needs at least {1} letters, digits, - and _ after /s/. It may have been truncated.",
			idLengthMin))
	}
	if h.config.Store == nil {
		return nil, respond.Refuse(http.StatusNotFound, "There is no scenario with this name, and short links are disabled on this server.")
	}
	content, err := h.config.Store.Get(r.Context(), id)
	switch {
	case errors.Is(err, ErrRemoved):
		return nil, removedRefusal()
	case errors.Is(err, ErrNotFound):
		// Workers KV caches a miss for a minute or more, even the miss that precedes the link's own write.
		return nil, respond.Refuse(http.StatusNotFound,
			"This short link does not exist here. If it is new, try again in a minute. It may also be mistyped, come from another server, or name a scenario that was removed.")
	case err != nil:
		h.reportFailure("look up a short link", err)
		return nil, respond.Refuse(http.StatusInternalServerError,
			"The server failed to look up the link. Try again.")
	case !MatchesID(id, content):
		h.reportFailure("look up a short link", phrase.Errorf("the file contains a different recording under {1}", id))
		return nil, respond.Refuse(http.StatusInternalServerError, "This link's recording is corrupt, so it cannot be shown.")
	}
	return content, nil
}
