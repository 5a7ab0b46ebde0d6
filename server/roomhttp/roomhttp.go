// Package roomhttp answers the HTTP requests for live rooms: POST /rooms makes a room of a script, GET /r/ID is the
// page that joins one, and GET /join finds a room by its short code. It has no sockets, so it works with every relay that
// implements [Rooms].
package roomhttp

import (
	"context"
	"errors"
	"fmt"
	"html"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"parley/internal/phrase"
	"parley/live/room"
	"parley/server/internal/client"
	"parley/server/internal/respond"
)

// ScriptMax is the largest size of a room's script, in bytes.
const ScriptMax = 64 << 10

// Rooms creates and finds the rooms of a relay. It is safe for concurrent use.
type Rooms interface {
	// Create makes a room from a script, and counts it as a room of the client (Config.Client). The error is one of those
	// below, or a *ScriptError. Any other error is the server's fault. site is stored for FindByCode: the URL of the
	// static site whose page creates the room, or "".
	Create(ctx context.Context, client, site, script string) (Created, error)
	// Find returns what a page needs before it joins a room, or ErrNotFound if no room has this ID.
	Find(ctx context.Context, id string) (room.About, error)
	// FindByCode returns the ID of the room with that short code (room.About.Code). site is the one that was passed
	// to Create. The error is ErrNotFound if no room has the code.
	FindByCode(ctx context.Context, code string) (id, site string, err error)
}

// Created is a new room.
type Created struct {
	ID    string
	Token string // the key, which makes its holder an owner
}

// The errors that Rooms may return.
var (
	ErrNotFound    = errors.New("there is no such room")
	ErrFull        = errors.New("the server has reached its room limit")
	ErrClientQuota = errors.New("this client has reached its room limit")
	ErrDiskFull    = errors.New("the disk is full")
	ErrStorage     = errors.New("the data directory cannot be written")
	ErrStopping    = errors.New("the relay is shutting down")
)

// ScriptError describes what is wrong with a script.
type ScriptError struct{ Err error }

// Error returns a sentence without a full stop.
func (e *ScriptError) Error() string { return e.Err.Error() }

// Config configures a Handler.
type Config struct {
	Rooms Rooms
	// Persistent is true if rooms survive a restart of the server.
	Persistent bool
	// Page is the HTML of the playground.
	Page []byte
	// Address is how the site is reached.
	Address client.Address
	// Origins are other sites whose pages may make rooms here.
	Origins []string
	// CreateKey is the key that is needed to create a room, see CreateKeyHeader. If it is empty, anyone can create one.
	CreateKey string
	// CreateLimit limits how often a client may create a room or try a key; nil means no limit.
	CreateLimit client.Limiter
	// GuessLimit limits how often a client may try a wrong short code; nil means no limit.
	GuessLimit GuessLimiter
	// Sites returns the addresses of the site for other devices. It is called when a client has used an address that
	// only this machine can reach. It may be nil.
	Sites func() []string
	// Client identifies the client that sent a request, for the limits. If it is nil, the connection's address is used.
	Client func(*http.Request) string
	// OnError gets the unexpected errors of Rooms and GuessLimit. If it is nil, they are dropped.
	OnError func(error)
}

// Handler serves the HTTP endpoints of rooms. Mount adds it to a mux.
type Handler struct {
	config     Config
	page       respond.Page
	scriptPost respond.Post
}

// pageSlots are the places in the playground that are filled: the title, the description, and a place for more elements
// before the first script.
var pageSlots = []respond.Slot{
	{Before: "<title>", After: "</title>"},
	{Before: `<meta name="description" content="`, After: `"`},
	{Before: ">"},
}

// New returns a handler. The error describes what is wrong with the page or with an origin.
func New(c Config) (*Handler, error) {
	if c.Client == nil {
		c.Client = client.ByConnection
	}
	h := &Handler{config: c}
	h.scriptPost = respond.Post{
		BytesMax: ScriptMax, Throttle: h.throttleCreation,
		WrongMethod:    "POST a script to this URL to create a room.",
		ForeignOrigin:  "Cross-site requests cannot create rooms. Use the playground itself.",
		TooLarge:       phrase.Format("A room's script is limited to {1} bytes.", ScriptMax),
		IncompleteBody: "The script arrived incomplete.",
		NotUTF8:        "A script must be UTF-8 text.",
		EmptyBody:      `The request contains no script. The shortest one just sets the number of nodes: "nodes 5".`,
		TooOften:       "Your network has made too many attempts to create a room. Try again in {1} seconds.",
	}
	err := h.scriptPost.TrustOrigins(c.Origins)
	if err != nil {
		return nil, err
	}
	h.page, err = respond.ParsePage("the playground", c.Page, pageSlots...)
	return h, err
}

// Mount adds the handler's addresses to a mux.
func (h *Handler) Mount(mux *http.ServeMux) {
	mux.Handle("/rooms", respond.Handler(h.createRoom))
	mux.Handle("/r/{id}", respond.ReadOnly(h.serveRoomPage))
	mux.Handle("/join", respond.ReadOnly(h.serveJoin))
	mux.Handle("/join/sites", respond.ReadOnly(h.listSites))
}

// createRoom answers POST /rooms: the script in the body becomes a room. A static site names itself in ?site=.
func (h *Handler) createRoom(w http.ResponseWriter, r *http.Request) error {
	if origin := r.Header.Get("Origin"); slices.Contains(h.config.Origins, origin) {
		w.Header().Set("Access-Control-Allow-Origin", origin)
		if r.Method == http.MethodOptions { // a browser asks before it sends the key to another site
			w.Header().Set("Access-Control-Allow-Headers", "Content-Type, "+CreateKeyHeader)
			w.WriteHeader(http.StatusNoContent)
			return nil
		}
	}

	// Read applies the rate limit, so it comes before the key. A client without tries left cannot tell the right key
	// from a wrong one.
	script, err := h.scriptPost.Read(w, r)
	if err != nil {
		return err
	}
	if err := h.checkCreateKey(w, r); err != nil {
		return err
	}

	site := r.URL.Query().Get("site")
	if !h.isAllowedSite(site) {
		site = ""
	}
	created, err := h.config.Rooms.Create(r.Context(), h.config.Client(r), site, script)
	if err != nil {
		return h.creationRefusal(err)
	}

	address := h.config.Address.OriginOf(r) + "/r/" + created.ID
	w.Header().Set("Location", address)
	respond.Send(w, r, http.StatusCreated, respond.MustJSON(struct {
		ID    string `json:"id"`
		Token string `json:"token"`
		URL   string `json:"url"`
		Kept  bool   `json:"kept"` // the room survives a restart of the server
	}{created.ID, created.Token, address, h.config.Persistent}))
	return nil
}

// creationRefusal turns an error of Rooms.Create into the response for the client.
func (h *Handler) creationRefusal(err error) error {
	var problem *ScriptError
	switch {
	case errors.As(err, &problem):
		return respond.Refuse(http.StatusUnprocessableEntity,
			phrase.Format("Cannot create a room from this script: {1}.", problem.Err))
	case errors.Is(err, ErrFull):
		return respond.Refuse(http.StatusInsufficientStorage,
			"The server has no capacity for another room right now. Try again later, or use the playground without a room.")
	case errors.Is(err, ErrClientQuota):
		return respond.Refuse(http.StatusTooManyRequests,
			"Your network has reached its room limit. End a room that you no longer need.")
	case errors.Is(err, ErrDiskFull):
		return respond.Refuse(http.StatusInsufficientStorage, room.CloseDiskFull.Reason)
	case errors.Is(err, ErrStorage):
		return respond.Refuse(http.StatusServiceUnavailable, "The server cannot save rooms right now. Tell the person who runs the server.")
	case errors.Is(err, ErrStopping):
		return &respond.Refusal{
			Status: http.StatusServiceUnavailable, Reason: "The server is restarting. Try again in a few seconds.",
			RetryAfter: 5 * time.Second,
		}
	}
	h.reportFailure("create a room", err)
	return respond.Refuse(http.StatusInternalServerError, "The server could not create the room. Try again.")
}

// reportFailure reports an error that is not the client's fault.
func (h *Handler) reportFailure(action string, err error) {
	if h.config.OnError != nil {
		h.config.OnError(fmt.Errorf("%s: %w", action, err))
	}
}

// serveRoomPage answers GET /r/ID: the playground, with the room's ID and number of nodes in a meta element.
func (h *Handler) serveRoomPage(w http.ResponseWriter, r *http.Request) error {
	id := r.PathValue("id")
	if !room.ValidID(id) {
		return respond.Refuse(http.StatusNotFound,
			"This is not a room link: it needs 26 letters and digits after /r/. It may have been truncated.")
	}
	about, err := h.config.Rooms.Find(r.Context(), id)
	switch {
	case errors.Is(err, ErrNotFound):
		const earlierClasses = "#do=classes" // a command of the page
		return &respond.Refusal{
			Status: http.StatusNotFound,
			Reason: "There is no room at this link. It has ended, was empty for too long, or the link is mistyped. You can create a new one in the playground.",

			LinkLabel: "For teachers: results of earlier classes", LinkAddress: earlierClasses,
		}
	case err != nil:
		h.reportFailure("look up a room", err)
		return respond.Refuse(http.StatusInternalServerError, "The server could not look up the room. Try again.")
	}
	const description = "" // an empty text keeps the default of its slot
	title := ""
	if about.Title != "" {
		title = html.EscapeString(about.Title) + " – Parley"
	}
	// Anybody who knows the address can enter the room, so search engines must not list it.
	head := "\n" + respond.Tag("meta", "name", "robots", "content", "noindex") +
		respond.Tag("meta", "name", "parley-room", "content", id,
			"data-nodes", strconv.Itoa(about.Nodes), "data-kept", strconv.FormatBool(h.config.Persistent))
	respond.Serve(w, r, respond.HTML, h.page.Fill(title, description, head), "no-cache")
	return nil
}

// IsUpgrade reports whether a request asks for a WebSocket.
func IsUpgrade(r *http.Request) bool { return strings.EqualFold(r.Header.Get("Upgrade"), "websocket") }

// RefuseSocket answers the requests for a room's socket that a relay does not accept: they do not ask for a WebSocket,
// or come from a page that may not open one (room.AllowsOrigin).
var RefuseSocket respond.Handler = func(w http.ResponseWriter, r *http.Request) error {
	if IsUpgrade(r) {
		return respond.Refuse(http.StatusForbidden, "Pages from this origin may not join rooms on this server.")
	}
	w.Header().Set("Upgrade", "websocket")
	return respond.Refuse(http.StatusUpgradeRequired,
		"This URL is a room's WebSocket endpoint. To join the room, open /r/ followed by its ID.")
}
