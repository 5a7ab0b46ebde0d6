package client

import (
	"net/http"
	"net/netip"
	"net/url"
	"strings"
)

// Address determines the origin under which clients reach the site. Links to the site need the origin.
type Address struct {
	// Origin is like "https://parley.example", followed by the site's path if it has one. If it is empty, the host of the request is used.
	Origin string
	// TrustsProxy is set if the header X-Forwarded-Proto can be trusted.
	TrustsProxy bool
}

// OriginOf returns the origin of the site as the sender of the request sees it.
func (a Address) OriginOf(r *http.Request) string {
	if a.Origin != "" {
		return a.Origin
	}
	if r.TLS != nil || a.TrustsProxy && r.Header.Get("X-Forwarded-Proto") == "https" {
		return "https://" + r.Host
	}
	return "http://" + r.Host
}

// WithHSTS returns a handler that forbids browsers to use http for a year after they have reached the site by https
// (RFC 6797).
func (a Address) WithHSTS(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(a.OriginOf(r), "https://") {
			w.Header().Set("Strict-Transport-Security", "max-age=31536000")
		}
		next.ServeHTTP(w, r)
	})
}

// IsLocalOrigin reports whether an origin can be reached only from this machine.
func IsLocalOrigin(origin string) bool {
	u, err := url.Parse(origin)
	if err != nil {
		return false
	}
	if ip, err := netip.ParseAddr(u.Hostname()); err == nil {
		return ip.IsLoopback() || ip.IsUnspecified()
	}
	return u.Hostname() == "localhost"
}
