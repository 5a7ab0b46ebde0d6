package links

import (
	"cmp"
	"errors"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"parley/consensus/phrase"
	"parley/consensus/replay"
	"parley/consensus/scenario"
	"parley/consensus/scenario/library"
	"parley/server/poster"
	"parley/web/snippet"
)

// Look is how an address asks for a run to be shown: the look of a figure, and the width of its picture.
type Look struct {
	snippet.Look
	Width string // 320 or 640: the picture shows a whole figure of that many pixels; "": it shows one part
}

// fields returns the fields of the look with the names of their parameters.
func (l *Look) fields() []snippet.Field {
	return append(l.Fields(), snippet.Field{Name: "width", Value: &l.Width})
}

// The values that the parameters may have.
var (
	modes  = []string{"watch", "play"}
	themes = []string{"light", "dark"}
	speeds = []string{"0.2", "0.5", "1", "2", "5", "10"}
	loops  = []string{"1"}
	widths = []string{"320", "640"}
)

// The largest lengths of values, in bytes: of one word, and of all parts together.
const (
	wordMax = 32
	viewMax = 64
)

// ParseLook reads the parameters of an address and ignores unknown ones.  The error is a sentence without a full stop.
func ParseLook(q url.Values) (Look, error) {
	var l Look
	for _, f := range l.fields() {
		*f.Value = q.Get(f.Name)
	}
	const wordLetters = "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ.-µ"
	for _, word := range []string{l.T, l.Until, l.Lang} {
		if len(word) > wordMax || strings.Trim(word, wordLetters) != "" {
			return Look{}, errors.New("a moment is written as 1.84s, e40 or m2, and a language as en")
		}
	}
	if l.Mode == "challenge" {
		return Look{}, errors.New("the mode challenge is reserved; there is watch or play")
	}
	for part := range strings.SplitSeq(l.View, ",") {
		if l.View != "" && !slices.Contains(scenario.Views, part) || len(l.View) > viewMax {
			return Look{}, phrase.Errorf("The view is one or more of: {1}", strings.Join(scenario.Views, ", "))
		}
	}
	for _, c := range []struct {
		name, value string
		known       []string
	}{{"mode", l.Mode, modes}, {"theme", l.Theme, themes}, {"speed", l.Speed, speeds}, {"loop", l.Loop, loops}, {"width", l.Width, widths}} {
		if c.value != "" && !slices.Contains(c.known, c.value) {
			return Look{}, phrase.Errorf("The {1} is one of: {2}", c.name, strings.Join(c.known, ", "))
		}
	}
	return l, nil
}

// Or returns the look with its empty fields filled from a full link.
func (l Look) Or(a replay.Address) Look {
	switch {
	case l.T != "":
	case a.Marker > 0:
		l.T = "m" + strconv.Itoa(a.Marker)
	case a.Timed:
		l.T = scenario.FormatSpan(a.At)
	}
	if l.Until == "" && a.Until > 0 {
		l.Until = scenario.FormatSpan(a.Until)
	}
	l.View = cmp.Or(l.View, strings.Join(a.View, ","))
	return l
}

// For returns the look for a run. If the look names no parts, it gets those that the run's scenario needs.
func (l Look) For(run *Run) Look {
	l.View = cmp.Or(l.View, library.Parts(run.name()))
	return l
}

// Poster returns the options for a picture with this look.
func (l Look) Poster() poster.Options {
	width, _ := strconv.Atoi(l.Width)
	return poster.Options{T: l.T, View: l.View, Theme: l.Theme, Lang: l.Lang, Width: width, Acts: l.Mode == "play"}
}

// Query returns the look as the parameters of an address.
func (l Look) Query() url.Values {
	q := url.Values{}
	for _, f := range l.fields() {
		if *f.Value != "" {
			q.Set(f.Name, *f.Value)
		}
	}
	return q
}
