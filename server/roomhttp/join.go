package roomhttp

import (
	"errors"
	"net/http"
	"net/netip"
	"net/url"
	"strings"

	"parley/consensus/frame"
	"parley/server/answer"
	"parley/server/visitor"
)

// wrongCodeCost is how many tries a wrong code counts for while many clients guess. A limit for all clients together
// would let strangers keep every class from joining.
const wrongCodeCost = 10

// join answers GET /join: a page that asks for the short code of a room. With ?code= it leads to that
// room.
func (h *Handler) join(w http.ResponseWriter, r *http.Request) error {
	typed := r.URL.Query().Get("code")
	if typed == "" {
		h.askCode(w, r, http.StatusOK, "Type the six letters that your teacher shows.")
		return nil
	}
	code := frame.CodeOf(typed)
	if code == "" {
		h.askCode(w, r, http.StatusNotFound, "This is not the code of a room: it has six letters. There are no vowels, digits, L or Q in it.")
		return nil
	}
	countGuess := visitor.Wait(h.c.Guess, h.c.Client)
	if wait := countGuess(r); wait > 0 {
		return answer.TooOften(wait, "Too many codes were tried in a short time. Scan the QR code, or try again in {1} seconds.")
	}
	id, err := h.c.Rooms.FindByCode(r.Context(), code)
	switch {
	case errors.Is(err, ErrNone):
		if h.c.GuessAll != nil && h.c.GuessAll.Take("") > 0 {
			for range wrongCodeCost - 1 {
				countGuess(r)
			}
		}
		h.askCode(w, r, http.StatusNotFound, "No room has this code now. Compare it with the code that your teacher shows.")
	case err != nil:
		return answer.Refuse(http.StatusInternalServerError, "The server could not look up the room. Try again.")
	default:
		w.Header().Set("Cache-Control", "no-store")
		http.Redirect(w, r, "/r/"+id, http.StatusSeeOther)
	}
	return nil
}

// askCode answers with the form for a short code, and a sentence above it.
func (h *Handler) askCode(w http.ResponseWriter, r *http.Request, status int, text string) {
	answer.Form(w, r, status, "Join a live room", text, "Code of the room", "Join")
}

// sites answers GET /join/sites: the addresses of this site for other devices, the best one first. There is
// none if only this machine reaches the server.
func (h *Handler) sites(w http.ResponseWriter, r *http.Request) error {
	all := []string{h.c.Address.Of(r)}
	if h.c.Sites != nil && isLocal(all[0]) {
		all = []string{}
		// Only a visitor on this machine gets its addresses. Package visitor names the client ::1 by its network.
		if client := h.c.Client(r); strings.HasPrefix(client, "127.") || client == "::/56" {
			all = append(all, h.c.Sites()...)
		}
	}
	answer.Send(w, r, http.StatusOK, answer.Object(struct {
		Sites []string `json:"sites"`
	}{all}))
	return nil
}

// isLocal reports whether an origin can be reached only from this machine.
func isLocal(origin string) bool {
	u, err := url.Parse(origin)
	if err != nil {
		return false
	}
	if ip, err := netip.ParseAddr(u.Hostname()); err == nil {
		return ip.IsLoopback() || ip.IsUnspecified()
	}
	return u.Hostname() == "localhost"
}
