package roomhttp

import (
	"errors"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"time"

	"parley/live/frame"
	"parley/server/internal/client"
	"parley/server/internal/respond"
)

// ipv6LoopbackClient is the name that package client gives to the address ::1: its network.
const ipv6LoopbackClient = "::/56"

// A client may try GuessBurst wrong codes at once, and then one more in each GuessInterval.
const (
	GuessBurst    = 100
	GuessInterval = 10 * time.Second
)

// GuessLimiter limits wrong short codes. Every code is counted before it is looked up, so neither parallel requests nor
// the response to a right code get a client around the limit.
type GuessLimiter interface {
	// Reserve counts one guess, or returns how long the client has to wait. After an error, the code is not looked up.
	Reserve(client string) (wait time.Duration, err error)
	// Refund undoes one successful Reserve.
	Refund(client string)
}

// siteURL matches the URL of a site's root, without a query or a fragment, and captures its origin.
var siteURL = regexp.MustCompile(`^(https?://[^/]+)/[\w./~%@+-]*$`)

// isAllowedSite reports whether a short code may redirect to a site.
func (h *Handler) isAllowedSite(site string) bool {
	const bytesMax = 512
	if len(site) > bytesMax {
		return false
	}
	match := siteURL.FindStringSubmatch(site)
	return match != nil && slices.Contains(h.config.Origins, match[1])
}

// serveJoin answers GET /join: a page that asks for the short code of a room. With ?code= it redirects to that room, on
// the site that created it: only that site has the teacher's own lessons, and the tokens of those who joined by link.
func (h *Handler) serveJoin(w http.ResponseWriter, r *http.Request) error {
	typed := r.URL.Query().Get("code")
	if typed == "" {
		h.serveCodeForm(w, r, http.StatusOK, "Type the six letters that your teacher shows.")
		return nil
	}

	code := frame.ParseCode(typed)
	if code == "" {
		h.serveCodeForm(w, r, http.StatusNotFound,
			"This is not a room code. A code has six letters, with no vowels, digits, L or Q.")
		return nil
	}

	id, site, wait, err := h.tryCode(r, code)
	switch {
	case wait > 0:
		return respond.TooOften(wait, "Too many codes were tried. Scan the QR code, or try again in {1} seconds.")
	case errors.Is(err, ErrNotFound):
		h.serveCodeForm(w, r, http.StatusNotFound, "No room has this code. Check it against the code that your teacher shows.")
	case err != nil:
		h.reportFailure("look up a room code", err)
		h.serveCodeForm(w, r, http.StatusInternalServerError, "The server could not look up the room. Try again.")
	default:
		w.Header().Set("Cache-Control", "no-store")
		w.Header().Set("Location", "r/"+id) // relative, because the site may have a path
		// The operator may have changed the origins since. A site on the teacher's localhost is out of a phone's reach.
		if h.isAllowedSite(site) && (!client.IsLocalOrigin(site) || client.IsLocalOrigin(h.config.Address.OriginOf(r))) {
			w.Header().Set("Location", site+"?room="+id)
		}
		w.WriteHeader(http.StatusSeeOther)
	}
	return nil
}

// tryCode looks up a code, or returns how long the client has to wait. Only wrong codes count toward the limit.
func (h *Handler) tryCode(r *http.Request, code string) (id, site string, wait time.Duration, err error) {
	limit := h.config.GuessLimit
	if limit != nil {
		if wait, err = limit.Reserve(h.config.Client(r)); wait > 0 || err != nil {
			return "", "", wait, err
		}
	}

	id, site, err = h.config.Rooms.FindByCode(r.Context(), code)
	if limit != nil && !errors.Is(err, ErrNotFound) {
		limit.Refund(h.config.Client(r))
	}
	return id, site, 0, err
}

// serveCodeForm answers with the form for a short code, and a sentence above it.
func (h *Handler) serveCodeForm(w http.ResponseWriter, r *http.Request, status int, text string) {
	// Browsers also apply form-action to the redirect that answers a form.
	const header, directive = "Content-Security-Policy", "form-action 'self'"
	allowed := strings.Join(append([]string{directive}, h.config.Origins...), " ")
	w.Header().Set(header, strings.Replace(w.Header().Get(header), directive, allowed, 1))
	respond.Form(w, r, status, "Join a live room", text, "Room code", "Join")
}

// listSites answers GET /join/sites: the addresses of this site for other devices, the best one first. The list is empty
// if only this machine can reach the server.
func (h *Handler) listSites(w http.ResponseWriter, r *http.Request) error {
	origins := []string{h.config.Address.OriginOf(r)}
	if h.config.Sites != nil && client.IsLocalOrigin(origins[0]) {
		origins = []string{}
		// Only a client on this machine may learn the machine's addresses.
		if client := h.config.Client(r); strings.HasPrefix(client, "127.") || client == ipv6LoopbackClient {
			origins = append(origins, h.config.Sites()...)
		}
	}
	respond.Send(w, r, http.StatusOK, respond.MustJSON(struct {
		Sites []string `json:"sites"`
	}{origins}))
	return nil
}
