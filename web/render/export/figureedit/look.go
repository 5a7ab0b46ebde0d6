package figureedit

import (
	"cmp"
	"slices"
	"strings"
	"unicode"

	"parley/consensus/catalog/library"
	"parley/consensus/sim/scenario"
	"parley/web/render/export/snippet"
	"parley/web/render/model/view"
	"parley/web/render/picture/scene"
)

// The values that a figure accepts, although the form does not offer them all.
var (
	speeds    = []string{"0.2", "0.5", "2", "5", "10"}
	languages = []string{"en", "zh"}
)

// SetLook restores a figure from the parameters of a query that Look returned, or that an exported page holds. It
// ignores values that are not valid for this run. Without parameters, the figure keeps its defaults.
func (d *Draft) SetLook(params map[string]string) {
	if len(params) == 0 {
		return
	}

	oneOf := func(name string, known ...string) string {
		if slices.Contains(known, params[name]) {
			return params[name]
		}
		return ""
	}
	d.look = snippet.Look{
		View: d.validView(params["view"]), T: d.validMoment(params["t"]), Until: d.validMoment(params["until"]),
		Mode: oneOf("mode", "play"), Speed: oneOf("speed", speeds...), Loop: oneOf("loop", "1"),
		Theme: oneOf("theme", "light", "dark"), Lang: oneOf("lang", languages...),
	}
	d.detail = oneOf("detail", scene.Details...)
	if from, until := d.rangeOf(d.look); from >= until {
		d.look.T, d.look.Until = "", ""
	}

	if name := params["name"]; isSafeInShells(name) {
		d.pageName = name
	}
}

// Look returns all that the author has chosen, except for the title and the captions, as a query without the "?".
func (d *Draft) Look() string {
	look := d.look
	if look.View == "" { // otherwise the query could be empty, and the figure would reopen with the page's stage
		look.View = string(view.Stages(d.run)[0])
	}
	attributes := d.withDetail(look.Attributes())
	if d.pageName != "" {
		attributes = append(attributes, snippet.Attribute{Name: "name", Value: d.pageName})
	}
	return strings.TrimPrefix(queryOf("", attributes), "?")
}

// withDetail appends the detail of stills, if the author has chosen one.
func (d *Draft) withDetail(attributes []snippet.Attribute) []snippet.Attribute {
	if d.detail == "" {
		return attributes
	}
	return append(attributes, snippet.Attribute{Name: "detail", Value: d.detail})
}

// validView returns the known parts of a list, or the run's default if there are none.
func (d *Draft) validView(list string) string {
	var parts []string
	for part := range strings.SplitSeq(list, ",") {
		if slices.Contains(scenario.Views[:], part) && !slices.Contains(parts, part) {
			parts = append(parts, part)
		}
	}

	list = strings.Join(parts, ",")
	defaultView := library.DefaultView(d.scenarioName)
	if list == "" || defaultView == "" && list == string(view.Stages(d.run)[0]) {
		return defaultView
	}
	return list
}

// validMoment returns a named moment, or "" if the run does not have it. A marker is replaced by its time, which stays
// when captions are added or deleted. An event keeps its name, because others may share its time.
func (d *Draft) validMoment(text string) string {
	switch at, ok := d.timeOf(text); {
	case !ok || at > d.original.End:
		return ""
	case text[0] == 'e':
		return text
	default:
		return scenario.FormatSpan(at)
	}
}

// shownLook returns the look with what only a picture needs, which must not change the figure of an article.
func (d *Draft) shownLook() snippet.Look {
	look := d.look
	if d.pictureFormat != "" { // a file cannot follow the reader's system, so its preview must not either
		look.Theme = cmp.Or(look.Theme, "light")
	}
	if !d.isStill() || d.stillEnd == "" {
		return look
	}

	look.Until = d.stillEnd
	from, until := d.rangeOf(look)
	if from >= until {
		look.T = "0s"
	}
	if until == d.original.End {
		look.Until = ""
	}
	return look
}

// isSafeInShells reports whether a name needs no quotes in the shells of Unix and of Windows, and cannot be taken for a
// flag or a folder.
func isSafeInShells(name string) bool {
	isUnsafe := func(r rune) bool {
		return !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune("-_.", r)
	}
	return name != "" && name[0] != '-' && name[0] != '.' && !strings.ContainsFunc(name, isUnsafe)
}
