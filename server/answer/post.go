package answer

import (
	"bytes"
	"errors"
	"io"
	"net/http"
	"time"
	"unicode/utf8"
)

// Post reads the text in the body of a POST request. It checks which site the text comes from, how large it is, and how
// often the visitor sends one. The string fields are the sentences of its refusals.
type Post struct {
	// Max is the largest size of the text in bytes.
	Max int
	// Wait counts one request against a rate limit, or returns how long its visitor has to wait.
	Wait func(*http.Request) time.Duration

	Method  string // the method is not POST
	Foreign string // the request came from another site's page
	Large   string // the text has more than Max bytes
	Cut     string // the text did not arrive completely
	Binary  string // the body is not UTF-8
	Empty   string // the text is empty
	// Often refuses a visitor who has to wait. {1} in it is replaced by the number of seconds.
	Often string

	crossOrigin http.CrossOriginProtection
}

// Trust lets the pages of these origins send texts, too. The error names the first invalid origin.
func (p *Post) Trust(origins []string) error {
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
		return "", Refuse(http.StatusMethodNotAllowed, p.Method)
	}
	if p.crossOrigin.Check(r) != nil {
		return "", Refuse(http.StatusForbidden, p.Foreign)
	}
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, int64(p.Max)))
	switch _, tooLarge := errors.AsType[*http.MaxBytesError](err); {
	case tooLarge:
		return "", Refuse(http.StatusRequestEntityTooLarge, p.Large)
	case err != nil:
		return "", Refuse(http.StatusBadRequest, p.Cut)
	case !utf8.Valid(body):
		return "", Refuse(http.StatusBadRequest, p.Binary)
	case len(bytes.TrimSpace(body)) == 0:
		return "", Refuse(http.StatusBadRequest, p.Empty)
	}
	if wait := p.Wait(r); wait > 0 {
		return "", TooOften(wait, p.Often)
	}
	return string(body), nil
}
