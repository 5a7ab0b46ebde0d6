package site

import (
	"fmt"
	"slices"
	"strings"
)

// Cloudflare's limits for the file that EdgeHeaders writes (static assets,
// "Headers", 2026).
const (
	edgeRulesMax = 100
	edgeLineMax  = 2000 // characters
)

// EdgeHeaders returns the file _headers for the files of these names. With it, a service for static files (Cloudflare's static
// assets, and others that read the same form) sends each file with the headers that a [Site]
// sends. All rules that match an address apply, so a rule for a file first removes (with !) the
// headers that the rule for the whole site has set.
func EdgeHeaders(names []string) (string, error) {
	var b strings.Builder
	b.WriteString("# Made by the build from server/site/headers.go.\n")
	rules := 0
	addRule := func(pattern string, headers []header, replace bool) {
		rules++
		b.WriteString("\n" + pattern + "\n")
		for _, h := range headers {
			if replace {
				b.WriteString("  ! " + h.name + "\n")
			}
			b.WriteString("  " + h.name + ": " + h.value + "\n")
		}
	}
	common := headersOf("index.html")
	addRule("/*", append(slices.Clone(securityHeaders), common...), false)
	addRule("/"+assetsFolder+"*", headersOf(assetsFolder), true)
	specialHeaders := func(name string) []header {
		return slices.DeleteFunc(headersOf(name), func(h header) bool { return slices.Contains(common, h) })
	}
	for _, folder := range pagesFolders {
		addRule("/"+folder+"/*", specialHeaders(folder+"/index.html"), true)
	}
	for _, name := range names {
		if isImmutable(name) || inPagesFolder(name) && !mayBeFramed(name) {
			continue
		}
		if headers := specialHeaders(name); len(headers) > 0 {
			addRule("/"+name, headers, true)
		}
	}
	if rules > edgeRulesMax {
		return "", fmt.Errorf("the site needs %d rules for its headers, and there may be %d: put files into folders that share theirs", rules, edgeRulesMax)
	}
	for line := range strings.Lines(b.String()) {
		if len(line) > edgeLineMax {
			return "", fmt.Errorf("a header has %d characters, and may have %d: %.60s…", len(line), edgeLineMax, line)
		}
	}
	return b.String(), nil
}
