package respond

import (
	"errors"
	"net/http"
	"strings"
	"time"

	"parley/internal/textfile"
)

// Post reads the text in the body of a POST request. It checks which site the text comes from, how large it is,
// and how often the client sends one.
type Post struct {
	// BytesMax is the largest size of the text.
	BytesMax int
	// Throttle counts one request against a rate limit, or returns how long its client has to wait.
	Throttle func(*http.Request) time.Duration

	// The message for each reason to refuse a request.
	WrongMethod    string
	ForeignOrigin  string
	TooLarge       string
	IncompleteBody string
	NotUTF8        string
	EmptyBody      string
	TooOften       string // {1} is replaced by the number of seconds to wait

	crossOrigin http.CrossOriginProtection
}

// TrustOrigins lets the pages of these origins send texts, too. The error names the first invalid origin.
func (p *Post) TrustOrigins(origins []string) error {
	for _, o := range origins {
		if err := p.crossOrigin.AddTrustedOrigin(o); err != nil {
			return err
		}
	}
	return nil
}

// Read returns the text of a request and counts it against the rate limit. The error is a *Refusal.
func (p *Post) Read(w http.ResponseWriter, r *http.Request) (string, error) {
	if r.Method != http.MethodPost {
		w.Header().Set("Allow", http.MethodPost)
		return "", Refuse(http.StatusMethodNotAllowed, p.WrongMethod)
	}
	if p.crossOrigin.Check(r) != nil {
		return "", Refuse(http.StatusForbidden, p.ForeignOrigin)
	}
	body, err := textfile.Read(http.MaxBytesReader(w, r.Body, int64(p.BytesMax)), textfile.Kind{BytesMax: p.BytesMax})
	switch _, tooLarge := errors.AsType[*http.MaxBytesError](err); {
	case tooLarge || errors.Is(err, textfile.ErrTooLarge):
		return "", Refuse(http.StatusRequestEntityTooLarge, p.TooLarge)
	case errors.Is(err, textfile.ErrNotText):
		return "", Refuse(http.StatusBadRequest, p.NotUTF8)
	case err != nil:
		return "", Refuse(http.StatusBadRequest, p.IncompleteBody)
	case strings.TrimSpace(body) == "":
		return "", Refuse(http.StatusBadRequest, p.EmptyBody)
	}
	if wait := p.Throttle(r); wait > 0 {
		return "", TooOften(wait, p.TooOften)
	}
	return body, nil
}
