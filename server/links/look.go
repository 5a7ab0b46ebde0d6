package links

import (
	"cmp"
	"net/url"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/catalog/library"
	"parley/consensus/sim/replay"
	"parley/consensus/sim/scenario"
	"parley/internal/phrase"
	"parley/server/picture/poster"
	"parley/web/render/export/snippet"
	"parley/web/render/picture/scene"
)

// Look holds the URL parameters that choose how a run is shown: those of a figure, and those of its picture.
type Look struct {
	snippet.Look
	Width  string // "320" or "640" to draw the whole figure at that width in pixels; "" to draw one part of it
	Detail string // of the message flow; see scene.Excerpt

	previewSize poster.PreviewSize // zero for a still picture
}

// allFields returns the fields of the look with the names of their parameters.
func (l *Look) allFields() []snippet.Field {
	return append(l.Fields(), []snippet.Field{
		{Name: "width", Value: &l.Width}, {Name: "detail", Value: &l.Detail},
	}...)
}

// ParseLook reads the parameters of an address and ignores unknown ones. The error is a whole sentence for a client.
func ParseLook(q url.Values) (Look, error) {
	for _, attribute := range scenario.LookAttributes {
		if err := scenario.CheckLook(attribute, q.Get(attribute)); err != nil {
			return Look{}, err
		}
	}
	if width := q.Get("width"); width != "" && width != "320" && width != "640" {
		return Look{}, phrase.Errorf("The {1} must be one of: {2}.", "width", "320, 640")
	}

	var l Look
	for _, f := range l.allFields() {
		*f.Value = q.Get(f.Name)
	}
	return l, nil
}

// WithLinkDefaults returns the look with its empty fields filled from a full link.
func (l Look) WithLinkDefaults(a replay.Address) Look {
	switch {
	case l.T != "": // the look has a moment already
	case a.Marker > 0:
		l.T = "m" + strconv.Itoa(a.Marker)
	case a.HasAt:
		l.T = scenario.FormatSpan(a.At)
	}
	if l.Until == "" && a.Until > 0 {
		l.Until = scenario.FormatSpan(a.Until)
	}
	l.View = cmp.Or(l.View, strings.Join(a.View, ","))
	return l
}

// WithScenarioView returns the look with an empty View set to the parts that the run's scenario needs.
func (l Look) WithScenarioView(run *Run) Look {
	l.View = cmp.Or(l.View, library.DefaultView(run.scenarioName()))
	return l
}

// PosterOptions returns the options for a picture with this look, of a run that ends at runEnd.
func (l Look) PosterOptions(runEnd consensus.Time) poster.Options {
	width, _ := strconv.Atoi(l.Width)
	speed, _ := strconv.ParseFloat(l.Speed, 64)

	moment, until := cmp.Or(l.Poster, l.T), l.Until
	if l.Poster != "" && scene.HasFlow(l.View) { // it shows the messages up to that moment
		moment, until = "", l.Poster
	}
	return poster.Options{
		Moment: moment, Until: until, RunEnd: runEnd, Detail: l.Detail, Speed: speed,
		View: l.View, Theme: l.Theme, Lang: l.Lang, Width: width, Interactive: l.Mode == "play",
	}
}

// Query returns the look as the parameters of an address.
func (l Look) Query() url.Values {
	q := url.Values{}
	for _, f := range l.allFields() {
		if *f.Value != "" {
			q.Set(f.Name, *f.Value)
		}
	}
	return q
}
