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

// EdgeHeaders returns the file _headers for the named files. With it, a service for static files such as Cloudflare's
// sends each file with the same headers as a [Site]. All rules that match an address apply, so a rule for a file first
// removes (with !) the headers that the rule for the whole site has set.
func EdgeHeaders(names []string) (string, error) {
	const addHeaders, replaceHeaders = false, true
	var b strings.Builder
	b.WriteString("# Generated from server/site/headers.go.\n")

	ruleCount := 0
	addRule := func(pattern string, headers []header, replace bool) {
		ruleCount++
		b.WriteString("\n" + pattern + "\n")
		for _, h := range headers {
			if replace {
				b.WriteString("  ! " + h.name + "\n")
			}
			b.WriteString("  " + h.name + ": " + h.value + "\n")
		}
	}

	common := headersOf("index.html")
	addRule("/*", append(slices.Clone(securityHeaders), common...), addHeaders)
	addRule("/"+assetsFolder+"*", headersOf(assetsFolder), replaceHeaders)

	specialHeaders := func(name string) []header {
		return slices.DeleteFunc(headersOf(name), func(h header) bool { return slices.Contains(common, h) })
	}
	for _, folder := range pagesFolders {
		addRule("/"+folder+"/*", specialHeaders(folder+"/index.html"), replaceHeaders)
	}
	for _, name := range names {
		if isImmutable(name) || inPagesFolder(name) && !mayBeFramed(name) {
			continue // the rule for its folder covers it
		}
		if headers := specialHeaders(name); len(headers) > 0 {
			addRule("/"+name, headers, replaceHeaders)
		}
	}

	if err := checkEdgeLimits(b.String(), ruleCount); err != nil {
		return "", err
	}
	return b.String(), nil
}

// checkEdgeLimits returns an error if Cloudflare would not accept the file _headers.
func checkEdgeLimits(text string, ruleCount int) error {
	if ruleCount > edgeRulesMax {
		return fmt.Errorf(
			"the site needs %d header rules, but the limit is %d: group files with the same headers into directories",
			ruleCount, edgeRulesMax)
	}
	for line := range strings.Lines(text) {
		if len(line) > edgeLineMax {
			return fmt.Errorf("a header has %d characters, but the limit is %d: %.60s…", len(line), edgeLineMax, line)
		}
	}
	return nil
}
