package links

import (
	"cmp"
	"net/url"
	"slices"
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

// The values that the parameters may have.
var (
	modes  = []string{"watch", "play"}
	themes = []string{"light", "dark"}
	speeds = []string{"0.2", "0.5", "1", "2", "5", "10"}
	loops  = []string{"1"}
	widths = []string{"320", "640"}
)

// The longest values of parameters: of a moment or a language, and of the list of parts in the view.
const (
	wordBytesMax = 32
	viewBytesMax = 64
)

// ParseLook reads the parameters of an address and ignores unknown ones. The error is a whole sentence for a client.
func ParseLook(q url.Values) (Look, error) {
	var l Look
	for _, f := range l.allFields() {
		*f.Value = q.Get(f.Name)
	}
	if err := cmp.Or(l.checkMomentsAndLang(), l.checkView(), l.checkChoices()); err != nil {
		return Look{}, err
	}
	return l, nil
}

// checkMomentsAndLang checks only the length and the characters of these parameters.
func (l *Look) checkMomentsAndLang() error {
	const wordLetters = "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ.-µ"
	for _, word := range []string{l.T, l.Until, l.Lang} {
		if len(word) > wordBytesMax || strings.Trim(word, wordLetters) != "" {
			return phrase.Errorf("A moment must look like 1.84s, e40 or m2, and a language like en.")
		}
	}
	return nil
}

// checkView checks that the view is empty, or a short list of known parts.
func (l *Look) checkView() error {
	if l.View == "" {
		return nil
	}
	for part := range strings.SplitSeq(l.View, ",") {
		if !slices.Contains(scenario.Views, part) && !scenario.IsStage(part) || len(l.View) > viewBytesMax {
			return phrase.Errorf("The view must be one or more of: {1}.", strings.Join(scenario.Views, ", "))
		}
	}
	return nil
}

// checkChoices checks the parameters that have a fixed list of values.
func (l *Look) checkChoices() error {
	for _, param := range []struct {
		name, value string
		known       []string
	}{
		{"mode", l.Mode, modes}, {"theme", l.Theme, themes}, {"speed", l.Speed, speeds},
		{"loop", l.Loop, loops}, {"width", l.Width, widths}, {"detail", l.Detail, scene.Details},
	} {
		if param.value != "" && !slices.Contains(param.known, param.value) {
			return phrase.Errorf("The {1} must be one of: {2}.", param.name, strings.Join(param.known, ", "))
		}
	}
	return nil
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
	return poster.Options{
		Moment: l.T, Until: l.Until, RunEnd: runEnd, Detail: l.Detail, Speed: speed,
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
