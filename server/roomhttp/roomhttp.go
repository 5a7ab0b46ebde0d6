// Package roomhttp answers the HTTP requests for live rooms: POST /rooms makes a room of a script, GET /r/ID is the
// page that joins one, and GET /join finds a room by its short code. It has no sockets, so it works with every relay that
// implements [Rooms].
package roomhttp

import (
	"context"
	"errors"
	"html"
	"net/http"
	"strconv"
	"strings"
	"time"

	"parley/consensus/phrase"
	"parley/server/answer"
	"parley/server/room"
	"parley/server/visitor"
)

// ScriptMax is the largest size of a script of which a room is made, in bytes.
const ScriptMax = 64 << 10

// Rooms creates and finds the rooms of a relay. It is safe for concurrent use.
type Rooms interface {
	// Create makes a room of a script and keeps it for a client (Config.Client). The error is one of those below, or a
	// *ScriptError. Any other error is the server's fault.
	Create(ctx context.Context, client, script string) (Created, error)
	// Find returns what a page needs before it joins a room, or ErrNone if no room has this ID.
	Find(ctx context.Context, id string) (room.About, error)
	// FindByCode returns the ID of the room with that short code (frame.Code). It finds only rooms that are in use, and
	// otherwise returns ErrNone.
	FindByCode(ctx context.Context, code string) (id string, err error)
}

// Created is a new room.
type Created struct {
	ID    string
	Token string // the key, which makes its holder an owner
}

// The errors that Rooms may return.
var (
	ErrNone = errors.New("there is no such room")
	ErrFull = errors.New("there are as many rooms as there may be")
	ErrMany = errors.New("this client has as many rooms as one may have")
	ErrStop = errors.New("the relay is about to stop")
)

// ScriptError says what is wrong with a script.
type ScriptError struct{ Why error }

// Error returns a sentence without a full stop.
func (e *ScriptError) Error() string { return e.Why.Error() }

// Config configures a Handler.
type Config struct {
	Rooms Rooms
	// Kept says that rooms survive a restart of the server.
	Kept bool
	// Page is the playground.
	Page []byte
	// Address is how the site is reached.
	Address visitor.Address
	// Origins are other sites whose pages may make rooms here.
	Origins []string
	// Limit says how often a client may make a room; nil means no limit.
	Limit visitor.Limiter
	// Guess says whether a client may try one more short code. GuessAll counts the wrong codes of all clients together:
	// above its limit, each wrong code counts many times. Nil means no limit.
	Guess, GuessAll visitor.Limiter
	// Sites returns the addresses of the site for other devices. It is called when a visitor has used an address that
	// only this machine can reach. It may be nil.
	Sites func() []string
	// Client names the visitor who sent a request, for Limit and Guess; nil: by the connection's address.
	Client func(*http.Request) string
}

// Handler answers for the addresses of rooms. Mount adds it to a mux.
type Handler struct {
	c      Config
	page   answer.Page
	script answer.Post
}

// pageSlots are the places in the playground that are filled: the title, the description, and a place for more elements
// before the first script.
var pageSlots = []answer.Slot{
	{Before: "<title>", After: "</title>"},
	{Before: `<meta name="description" content="`, After: `"`},
	{Before: ">"},
}

// New returns a handler. The error says what is wrong with the page or with an origin.
func New(c Config) (*Handler, error) {
	if c.Client == nil {
		c.Client = visitor.ByConnection
	}
	h := &Handler{c: c, script: answer.Post{
		Max: ScriptMax, Wait: visitor.Wait(c.Limit, c.Client),
		Method:  "A script is sent to this address (POST) to make a room of it.",
		Foreign: "Rooms are made from the playground's own pages, not by another site in a visitor's name.",
		Large:   phrase.Format("The script of a room has at most {1} bytes.", ScriptMax),
		Cut:     "The script did not arrive whole.",
		Binary:  "A script is text (UTF-8), and this is not.",
		Empty:   `There is no script in the request. The shortest says how many nodes there are: "nodes 5".`,
		Often:   "You have made many rooms in a short time. Try again in {1} seconds.",
	}}
	err := h.script.Trust(c.Origins)
	if err != nil {
		return nil, err
	}
	h.page, err = answer.ParsePage("the playground", c.Page, pageSlots...)
	return h, err
}

// Mount adds the handler's addresses to a mux.
func (h *Handler) Mount(mux *http.ServeMux) {
	mux.Handle("/rooms", answer.Handler(h.create))
	mux.Handle("/r/{id}", answer.ReadOnly(h.roomPage))
	mux.Handle("/join", answer.ReadOnly(h.join))
	mux.Handle("/join/sites", answer.ReadOnly(h.sites))
}

// create answers POST /rooms: the script in the body becomes a room.
func (h *Handler) create(w http.ResponseWriter, r *http.Request) error {
	script, err := h.script.Read(w, r)
	if err != nil {
		return err
	}
	created, err := h.c.Rooms.Create(r.Context(), h.c.Client(r), script)
	var problem *ScriptError
	switch {
	case errors.As(err, &problem):
		return answer.Refuse(http.StatusUnprocessableEntity, phrase.Format("There can be no room of this script: {1}.", problem.Why))
	case errors.Is(err, ErrFull):
		return answer.Refuse(http.StatusInsufficientStorage, "The server has no place for another room now. Try again later, or use the playground without a room.")
	case errors.Is(err, ErrMany):
		return answer.Refuse(http.StatusTooManyRequests, "Your network has as many rooms as the server allows. End one that you do not need.")
	case errors.Is(err, ErrStop):
		return &answer.Refusal{Status: http.StatusServiceUnavailable, Why: "The server restarts. Try again in a few seconds.", Wait: 5 * time.Second}
	case err != nil:
		return answer.Refuse(http.StatusInternalServerError, "The server could not make the room. Try again.")
	}
	address := h.c.Address.Of(r) + "/r/" + created.ID
	w.Header().Set("Location", address)
	answer.Send(w, r, http.StatusCreated, answer.Object(struct {
		ID    string `json:"id"`
		Token string `json:"token"`
		URL   string `json:"url"`
		Kept  bool   `json:"kept"` // the room survives a restart of the server
	}{created.ID, created.Token, address, h.c.Kept}))
	return nil
}

// roomPage answers GET /r/ID: the playground, with the ID of the room and its number of nodes in its head.
func (h *Handler) roomPage(w http.ResponseWriter, r *http.Request) error {
	id := r.PathValue("id")
	if !room.ValidID(id) {
		return answer.Refuse(http.StatusNotFound, "This is not the address of a room: after /r/ it has 26 letters and digits. It may have been cut off.")
	}
	about, err := h.c.Rooms.Find(r.Context(), id)
	switch {
	case errors.Is(err, ErrNone):
		return answer.Refuse(http.StatusNotFound, "There is no room at this address: it has ended, nobody was in it for long, or the address was mistyped. In the playground you can open another one.")
	case err != nil:
		return answer.Refuse(http.StatusInternalServerError, "The server could not look up the room. Try again.")
	}
	title := ""
	if about.Title != "" {
		title = html.EscapeString(about.Title) + " – Parley"
	}
	// Anybody who knows the address can enter the room, so search engines must not list it.
	head := "\n" + answer.Tag("meta", "name", "robots", "content", "noindex") +
		answer.Tag("meta", "name", "parley-room", "content", id, "data-nodes", strconv.Itoa(about.Nodes), "data-kept", strconv.FormatBool(h.c.Kept))
	answer.Serve(w, r, answer.HTML, h.page.Fill(title, "", head), "no-cache")
	return nil
}

// IsUpgrade reports whether a request asks for a WebSocket.
func IsUpgrade(r *http.Request) bool { return strings.EqualFold(r.Header.Get("Upgrade"), "websocket") }

// RefuseSocket answers the requests for a room's socket that a relay does not take: they ask for no WebSocket, or come from
// a page that may not open one (room.AllowsOrigin).
var RefuseSocket answer.Handler = func(w http.ResponseWriter, r *http.Request) error {
	if IsUpgrade(r) {
		return answer.Refuse(http.StatusForbidden, "Pages of this origin may not come into the rooms of this server.")
	}
	w.Header().Set("Upgrade", "websocket")
	return answer.Refuse(http.StatusUpgradeRequired, "This is the address of a room's socket. A person goes to /r/ and the room's ID.")
}
