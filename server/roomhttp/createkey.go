package roomhttp

import (
	"crypto/sha256"
	"crypto/subtle"
	"net/http"
	"net/url"
	"strings"
	"time"

	"parley/server/internal/respond"
)

// CreateKeyHeader is the header in which POST /rooms carries Config.CreateKey. The value is percent-encoded, because
// browsers cannot send every character in a header. It is not Authorization, which a reverse proxy may use for its own login.
const CreateKeyHeader = "Parley-Create-Key"

// throttleCreation counts a request for a room against Config.CreateLimit. It runs before checkCreateKey, so a client that
// is over the limit gets the same response for the right key as for a wrong one. A request without a key is not a guess and
// is free: students who press "Create" must not use up the tries of their teacher.
func (h *Handler) throttleCreation(r *http.Request) time.Duration {
	lacksKey := h.config.CreateKey != "" && r.Header.Get(CreateKeyHeader) == ""
	if lacksKey || h.config.CreateLimit == nil {
		return 0
	}
	return h.config.CreateLimit.Take(h.config.Client(r))
}

// checkCreateKey refuses a request that does not have Config.CreateKey.
func (h *Handler) checkCreateKey(w http.ResponseWriter, r *http.Request) error {
	if h.config.CreateKey == "" {
		return nil
	}

	given, err := url.PathUnescape(r.Header.Get(CreateKeyHeader))
	// Comparing hashes hides the length of the key, too. The page trims what is typed, and a secret often ends in a newline.
	got := sha256.Sum256([]byte(given))
	want := sha256.Sum256([]byte(strings.TrimSpace(h.config.CreateKey)))
	if err == nil && given != "" && subtle.ConstantTimeCompare(got[:], want[:]) == 1 {
		return nil
	}

	w.Header().Set("WWW-Authenticate", CreateKeyHeader)
	if r.Header.Get(CreateKeyHeader) == "" {
		return respond.Refuse(http.StatusUnauthorized, "You need a key to create rooms on this server. Ask the person who runs it.")
	}
	return respond.Refuse(http.StatusUnauthorized, "The server did not accept this key. Ask the person who runs it for the current one.")
}
