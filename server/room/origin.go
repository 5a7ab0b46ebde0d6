package room

import (
	"slices"
	"strings"
)

// AllowsOrigin reports whether a request with this Origin header may open a socket. It allows pages of this host, pages
// of the origins in others, and programs, which send no origin.
func AllowsOrigin(origin, host string, others []string) bool {
	same := func(s string) bool { return strings.EqualFold(s, origin) }
	if origin == "" || slices.ContainsFunc(others, same) {
		return true
	}
	scheme, originHost, ok := strings.Cut(origin, "://")
	return ok && scheme != "" && originHost != "" && strings.EqualFold(originHost, host)
}
