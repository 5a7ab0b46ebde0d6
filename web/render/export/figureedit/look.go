package figureedit

import (
	"cmp"
	"strings"
	"unicode"

	"parley/consensus/catalog/library"
	"parley/consensus/sim/scenario"
	"parley/web/render/export/snippet"
	"parley/web/render/model/view"
)

// SetLook restores a figure from the parameters of a query that Look returned, or that an exported page or a script holds.
// It ignores values that are not valid for this run. Without parameters, the figure keeps its defaults.
func (d *Draft) SetLook(params map[string]string) {
	if len(params) == 0 {
		return
	}

	valid := func(attribute string) string {
		if scenario.CheckLook(attribute, params[attribute]) != nil {
			return ""
		}
		return params[attribute]
	}
	for _, f := range d.look.Fields() {
		*f.Value = valid(f.Name)
	}
	d.detail = valid("detail")

	// The form has the defaults under "".
	if d.look.Mode == "watch" {
		d.look.Mode = ""
	}
	if d.look.Speed == "1" {
		d.look.Speed = ""
	}
	d.look.View = d.unlessDefaultView(d.look.View)

	d.look.T, d.look.Until = d.validMoment(d.look.T), d.validMoment(d.look.Until)
	d.look.Poster = d.validMoment(d.look.Poster)
	if from, until := d.rangeOf(d.look); from >= until {
		d.look.T, d.look.Until = "", ""
	}

	if scenario.CheckFigureName(params["name"]) == nil {
		d.name = params["name"]
	}
	if isPlainAddress(params["site"]) {
		d.homeURL = params["site"]
	}
}

// Look returns all that the author has chosen, except for the title and the captions, as a query without the "?".
func (d *Draft) Look() string {
	look := d.look
	if look.View == "" { // otherwise the query could be empty, and the figure would reopen with the page's stage
		look.View = string(view.Stages(d.run)[0])
	}
	return d.figureQuery(look, d.name)
}

// figureQuery returns a query such as scenario.FigureOf does, and adds the site that the figure links to.
func (d *Draft) figureQuery(look snippet.Look, name string) string {
	attributes := append(d.withDetail(look.Attributes()), []snippet.Attribute{{Name: "name", Value: name}, {Name: "site", Value: d.homeURL}}...)

	var params []string
	for _, a := range attributes {
		if a.Value != "" {
			params = append(params, a.Name+"="+a.Value)
		}
	}
	return strings.Join(params, "&")
}

// withDetail appends the detail of stills, if the author has chosen one.
func (d *Draft) withDetail(attributes []snippet.Attribute) []snippet.Attribute {
	if d.detail == "" {
		return attributes
	}
	return append(attributes, snippet.Attribute{Name: "detail", Value: d.detail})
}

// unlessDefaultView returns a list of parts, or the value that stands for the run's default if the list is that or empty.
func (d *Draft) unlessDefaultView(list string) string {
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
	if d.barePart() == "timeline" { // its captions are numbered, so it need not begin with the first
		look.T = cmp.Or(look.T, "0s")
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

// isPlainAddress reports whether a text is a web address in which no shell expands anything between double quotes.
func isPlainAddress(text string) bool {
	isSpecial := func(r rune) bool {
		return !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune(":/.-_~@[]", r)
	}
	return strings.HasPrefix(text, "http") && !strings.ContainsFunc(text, isSpecial)
}
