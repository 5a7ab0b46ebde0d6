package main

import (
	"encoding/json"
	"go/scanner"
	"go/token"
	"maps"
	"math"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/evanw/esbuild/pkg/api"

	"parley/internal/sourcetree"
	"parley/internal/tier"
)

// This file holds the page's sources against MDN's compatibility data. The Baseline rules of Biome and ESLint are not
// enough, because they do not look into custom properties, nested functions, or the selectors and calls in Go.
//
// Scripts are judged by names alone, so a new member goes unnoticed if an old one has the same name, such as Iterator's map.

// harmlessFeatures may be used anywhere, although one of the oldest browsers lacks them.
var harmlessFeatures = []string{
	// esbuild adds a prefix.
	"mask:", "mask-size:", "user-select:",

	// Only polish is lost.
	"text-wrap:", "text-wrap: balance", "text-wrap: pretty", "scrollbar-width:", "scrollbar-width: none", "scrollbar-width: thin",
	"scrollbar-color:", "field-sizing:", "field-sizing: content", "field-sizing: fixed", "forced-color-adjust:",
	"forced-color-adjust: none", "cursor: default", "cursor: pointer", "resize:", "resize: none", "resize: vertical",
	"break-after: avoid", "[autocapitalize]", "-webkit-tap-highlight-color:",

	// In scripts, these are properties of a style. MDN lists them only for other objects.
	"aspectRatio", "colorScheme", "maxWidth",
}

// reviewedFeatures gives the number of uses of the other newer features. Each use has a guard or a fallback, or little is
// lost without it. Make sure of that before you raise a number.
var reviewedFeatures = map[string]int{
	"color-mix()":      13, // a fallback where the color carries text or a meaning; elsewhere a tint is lost
	"round()":          2,  // a plain value comes first
	"@media scripting": 4,  // only "none" is asked for, so an old browser counts as having scripts

	// A fade, an arrow, a check mark or some alignment is lost, or two answers can be open at once.
	"@starting-style": 1, "alternative text": 3,
	"align-content: safe": 2, "overflow-clip-margin:": 1, "details[name]": 1,

	// The script checks for these, or only assigns to them.
	"Navigator.connection": 1, "saveData": 1, "userAgentData": 1, "showPopover": 1, "currentCSSZoom": 1,
	"Error.stackTraceLimit": 1, "stackTraceLimit": 1,
}

func TestExtendedNewerFeaturesAreGuarded(t *testing.T) {
	tier.Extended.Require(t)
	const top = "../../.."
	isTooNew := readFeatures(t, filepath.Join(top, "build/e2e/node_modules/@mdn/browser-compat-data/data.json"))
	files, err := sourcetree.Files(top)
	if err != nil {
		t.Fatal(err)
	}

	uses := map[string][]string{}
	for _, file := range files {
		if !reachesBrowsers.MatchString(file) || strings.HasSuffix(file, "_test.go") || strings.HasSuffix(file, "_gen.go") {
			continue
		}
		source, err := os.ReadFile(filepath.Join(top, file))
		if err != nil {
			t.Fatal(err)
		}
		for _, name := range featuresIn(t, file, string(source)) {
			if isTooNew[name] && !slices.Contains(harmlessFeatures, name) {
				uses[name] = append(uses[name], file)
			}
		}
	}

	for _, name := range slices.Sorted(maps.Keys(isTooNew)) {
		if got, want := len(uses[name]), reviewedFeatures[name]; got != want {
			t.Errorf("%q is too new for the oldest browsers. It has %d uses, and %d were reviewed: %q", name, got, want, uses[name])
		}
	}
}

var reachesBrowsers = regexp.MustCompile(`^(index\.html|(web|wasm|server/(site|picture))/.*\.(css|js|html|vugu|go))$`)

// A compatEntry is an object of MDN's data: a feature with its subfeatures, or a group of features.
type compatEntry map[string]any

func (e compatEntry) at(keys ...string) compatEntry {
	for _, key := range keys {
		e, _ = e[key].(map[string]any)
	}
	return e
}

// each calls f with the entries directly below e.
func (e compatEntry) each(f func(key string, child compatEntry)) {
	for key := range e {
		if key != "__compat" {
			f(key, e.at(key))
		}
	}
}

// isTooNew reports whether one of the oldest browsers lacks the feature.
func (e compatEntry) isTooNew() bool {
	names := map[api.EngineName]string{
		api.EngineChrome: "chrome", api.EngineFirefox: "firefox", api.EngineSafari: "safari", api.EngineIOS: "safari_ios",
	}
	return slices.ContainsFunc(oldestBrowsers, func(browser api.Engine) bool {
		return e.firstVersion(names[browser.Name]) > parseVersion(browser.Version)
	})
}

// firstVersion returns the version since which a browser has had the feature under its own name, and by default.
func (e compatEntry) firstVersion(browser string) float64 {
	support := e.at("__compat", "support")[browser]
	statements, isList := support.([]any)
	if !isList {
		statements = []any{support}
	}

	first := math.Inf(1)
	for _, statement := range statements {
		s, _ := statement.(map[string]any)
		isPlain := s["flags"] == nil && s["prefix"] == nil && s["alternative_name"] == nil
		remains := s["version_removed"] == nil || s["partial_implementation"] != nil // partial support ends when it is complete
		if isPlain && remains {
			first = min(first, parseVersion(s["version_added"]))
		}
	}
	return first
}

// parseVersion reads a version such as "16.4" or "≤79". Anything else, such as false or "preview", means never.
func parseVersion(v any) float64 {
	text, _ := v.(string)
	version, err := strconv.ParseFloat(strings.TrimPrefix(text, "≤"), 64)
	if err != nil {
		return math.Inf(1)
	}
	return version
}

// readFeatures returns the names of all features, spelled as by featuresIn. A name is too new if all its features are.
func readFeatures(t *testing.T, file string) (isTooNew map[string]bool) {
	b, err := os.ReadFile(file)
	if err != nil {
		t.Fatalf("the npm packages are missing; make test-all installs them: %v", err)
	}
	var data compatEntry
	if err := json.Unmarshal(b, &data); err != nil {
		t.Fatal(err)
	}

	isTooNew = map[string]bool{}
	add := func(name string, e compatEntry) {
		if soFar, isKnown := isTooNew[name]; e["__compat"] != nil {
			isTooNew[name] = e.isTooNew() && (soFar || !isKnown)
		}
	}
	addCSSFeatures(data.at("css"), add)
	addHTMLFeatures(data.at("html"), add)
	addScriptFeatures(data, add)
	return isTooNew
}

func addCSSFeatures(css compatEntry, add func(string, compatEntry)) {
	css.at("properties").each(func(property string, e compatEntry) {
		add(property+":", e)
		e.each(func(value string, e compatEntry) { add(property+": "+value, e) })
	})
	css.at("at-rules").each(func(rule string, e compatEntry) {
		add("@"+rule, e)
		e.each(func(condition string, e compatEntry) { add("@"+rule+" "+condition, e) })
	})
	css.at("selectors").each(func(pseudo string, e compatEntry) { add(":"+pseudo, e) })
	css.at("types", "length").each(func(unit string, e compatEntry) { add("unit "+unit, e) })
	css.at("types").each(func(name string, e compatEntry) {
		add(name+"()", e)
		e.each(func(function string, e compatEntry) { add(function+"()", e) })
	})
	for name, syntax := range cssSyntaxes {
		add(name, css.at(strings.Fields(syntax.entry)...))
	}
}

// cssSyntaxes are features that have no keyword of their own.
var cssSyntaxes = map[string]struct{ entry, pattern string }{
	"alternative text":     {"properties content alt_text", `\bcontent:[^;}]*"\s*/`},
	"relative color":       {"types color rgb relative_syntax", `\(from `},
	"long text-decoration": {"properties text-decoration includes_color-and-style", `\btext-decoration:[^;}]* (solid|dotted|dashed|wavy|var|#)`},
	"nth-child of":         {"selectors nth-child of_syntax", `:nth-(last-)?child\([^)]* of\b`},
}

func addHTMLFeatures(html compatEntry, add func(string, compatEntry)) {
	html.at("global_attributes").each(func(attribute string, e compatEntry) { add("["+attribute+"]", e) })
	html.at("elements").each(func(tag string, e compatEntry) {
		add("<"+tag+">", e)
		e.each(func(attribute string, e compatEntry) { add(tag+"["+attribute+"]", e) })
	})
}

func addScriptFeatures(data compatEntry, add func(string, compatEntry)) {
	for _, group := range []compatEntry{data.at("api"), data.at("javascript", "builtins"), data.at("webassembly", "api")} {
		group.each(func(owner string, e compatEntry) {
			add(owner, e)
			e.each(func(member string, e compatEntry) {
				member = strings.TrimSuffix(member, "_static")
				add(owner+"."+member, e)
				add(member, e)
			})
		})
	}
}

// featuresIn returns everything in a file that may be the name of a feature, once for each use.
func featuresIn(t *testing.T, file, source string) []string {
	switch path.Ext(file) {
	case ".css":
		return cssFeatures(minified(t, source, api.LoaderCSS))
	case ".js":
		return scriptFeatures(minified(t, source, api.LoaderJS))
	case ".go":
		if !strings.HasSuffix(file, "_js.go") && !strings.Contains(source, `"syscall/js"`) {
			return nil
		}
		return scriptFeatures(stringLiterals(source))
	}
	return htmlFeatures(source)
}

// minified returns a source without comments.
func minified(t *testing.T, source string, loader api.Loader) string {
	result := api.Transform(source, api.TransformOptions{Loader: loader, MinifyWhitespace: true})
	if len(result.Errors) > 0 {
		t.Fatal(result.Errors)
	}
	return string(result.Code)
}

// stringLiterals returns the strings in Go source, which name all that it uses of the browser.
func stringLiterals(source string) string {
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile("", -1, len(source)), []byte(source), nil, 0)

	var all strings.Builder
	for _, kind, text := s.Scan(); kind != token.EOF; _, kind, text = s.Scan() {
		if kind == token.STRING {
			all.WriteString(text)
		}
	}
	return all.String()
}

// spell returns the first group of each match of a pattern, between a prefix and a suffix.
func spell(prefix, pattern, suffix, text string) (names []string) {
	for _, match := range regexp.MustCompile(pattern).FindAllStringSubmatch(text, -1) {
		names = append(names, prefix+match[1]+suffix)
	}
	return names
}

const keyword = `([a-z][a-z-]*)`

var (
	declaration = regexp.MustCompile(`([\w-]+):([^;{}]*)[;}]`)
	prelude     = regexp.MustCompile(`([^;{}]+)\{`) // a selector, or the head of an at-rule
	atRule      = regexp.MustCompile(`^(@[a-z-]+)(.*)`)
	quoted      = regexp.MustCompile(`"[^"]*"|'[^']*'`)
	openingTag  = regexp.MustCompile(`<([a-z]\w*)([^>]*)>`)
)

func cssFeatures(css string) (names []string) {
	css = quoted.ReplaceAllString(css, `""`)
	for _, match := range declaration.FindAllStringSubmatch(css, -1) {
		property, value := match[1], match[2]
		names = append(names, property+":")
		names = append(names, spell(property+": ", keyword, "", value)...)
		names = append(names, spell("", keyword+`\(`, "()", value)...)
		names = append(names, spell("unit ", `\d([a-z]+)`, "", value)...)
	}

	for _, match := range prelude.FindAllStringSubmatch(css, -1) {
		if rule := atRule.FindStringSubmatch(match[1]); rule != nil {
			names = append(names, rule[1])
			names = append(names, spell(rule[1]+" ", keyword, "", rule[2])...)
		} else {
			names = append(names, spell(":", ":"+keyword, "", match[1])...)
		}
	}

	for name, syntax := range cssSyntaxes {
		for range regexp.MustCompile(syntax.pattern).FindAllString(css, -1) {
			names = append(names, name)
		}
	}
	return names
}

func htmlFeatures(html string) (names []string) {
	for _, match := range openingTag.FindAllStringSubmatch(quoted.ReplaceAllString(html, `""`), -1) {
		tag, attributes := match[1], match[2]
		names = append(names, "<"+tag+">")
		names = append(names, spell("[", keyword, "]", attributes)...)
		names = append(names, spell(tag+"[", keyword, "]", attributes)...)
	}
	return names
}

// scriptFeatures leaves out names in lowercase, which are too often Parley's own. It includes the CSS in strings.
func scriptFeatures(script string) []string {
	return slices.Concat(
		spell("", `\b([a-z]*[A-Z]\w*)`, "", script),
		spell("", `\b([A-Z]\w*\.\w+)`, "", script),
		spell("Navigator.", `\bnavigator\.([a-z]+)\b`, "", script),
		spell(":", `:([a-z]+-[a-z-]+)`, "", script),
		spell("", `\b([a-z]+-[a-z-]+)\(`, "()", script),
	)
}
