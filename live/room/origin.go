package room

import (
	"slices"
	"strings"
)

// SplitOrigins returns the origins in an operator's list, in which commas or white space separate them.
func SplitOrigins(list string) []string {
	return strings.Fields(strings.ReplaceAll(list, ",", " "))
}

// AllowsOrigin reports whether a request with this Origin header may open a socket. It allows pages of this host, pages
// of the origins in allowedOrigins, and programs, which send no origin.
func AllowsOrigin(origin, host string, allowedOrigins []string) bool {
	matchesOrigin := func(s string) bool { return strings.EqualFold(s, origin) }
	if origin == "" || slices.ContainsFunc(allowedOrigins, matchesOrigin) {
		return true
	}
	scheme, originHost, ok := strings.Cut(origin, "://")
	return ok && scheme != "" && originHost != "" && strings.EqualFold(originHost, host)
}
