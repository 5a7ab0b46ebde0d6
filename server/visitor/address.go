package visitor

import (
	"net/http"
	"strings"
)

// Address says under which origin visitors reach the site. Links to the site need it.
type Address struct {
	// Origin is like "https://parley.example". If it is empty, the host of the request is used.
	Origin string
	// Forwarded says that X-Forwarded-Proto can be trusted.
	Forwarded bool
}

// Of returns the origin of the site as the sender of the request sees it.
func (a Address) Of(r *http.Request) string {
	if a.Origin != "" {
		return a.Origin
	}
	if r.TLS != nil || a.Forwarded && r.Header.Get("X-Forwarded-Proto") == "https" {
		return "https://" + r.Host
	}
	return "http://" + r.Host
}

// Strict returns a handler that forbids browsers to use http once they have reached the site by https (HSTS, RFC
// 6797).
func (a Address) Strict(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(a.Of(r), "https://") {
			w.Header().Set("Strict-Transport-Security", "max-age=31536000")
		}
		next.ServeHTTP(w, r)
	})
}
