package replay

import (
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/internal/phrase"
)

// Address is the part of a link after the #: a run, and how to show it.
//
//	#1eJx…                      a recording, see Recording.Link
//	#s=first-election           a scenario of the library
//	#1eJx…&t=1.84s&until=3s     show this moment first, and stop at that one
//	#1eJx…&t=14:16:00           the same with a time of day; see ResolveTimesOfDay
//	#1eJx…&t=m3                 show the third marker first
//	#1eJx…&view=ring,logs       show only these parts of the page
//
// Unknown parameters are ignored, because later versions may add some.
type Address struct {
	Code     string         // the code of a recording; "" for a scenario
	Scenario string         // name of a scenario of the library; "" for a recording
	At       consensus.Time // the moment that is shown first
	HasAt    bool           // At is given; 0 is a valid time
	Marker   int            // the marker that is shown first, from 1; 0: none
	Until    consensus.Time // 0: not given
	View     []string       // some of scenario.Views, each at most once; "node" may have a number; nil: not given

	unreadAt, unreadUntil string // values that are invalid, or times of day, which mean nothing before ResolveTimesOfDay
}

// ResolveTimesOfDay sets At and Until from parameters such as t=14:16:00, once the run is known. It ignores a time
// that the run does not have.
func (a *Address) ResolveTimesOfDay(setup *scenario.Setup) {
	if t, err := setup.ParseMoment(timeOfDayIn(a.unreadAt)); err == nil {
		a.At, a.HasAt, a.Marker = t, true, 0
		a.unreadAt = ""
	}
	if t, err := setup.ParseMoment(timeOfDayIn(a.unreadUntil)); err == nil {
		a.Until, a.unreadUntil = t, ""
	}
}

// Warning returns a phrase about a moment that is ignored, or "" if there is none. Call ResolveTimesOfDay first.
func (a *Address) Warning(markerCount int) string {
	const bytesMax = 40

	parameter := ""
	switch {
	case a.unreadAt != "":
		parameter = "t=" + a.unreadAt
	case a.Marker > markerCount:
		return phrase.Format("the link's moment {1} is ignored, because the run has no such marker", "t=m"+strconv.Itoa(a.Marker))
	case a.unreadUntil != "":
		parameter = "until=" + a.unreadUntil
	default:
		return ""
	}
	return phrase.Format("the link's moment {1} cannot be read, and is ignored; write a time within the run, such as 90s or 3m20s",
		strconv.Quote(phrase.Clip(parameter, bytesMax)))
}

// ParseAddress reads an address, or a whole link, after applying [Clean] to it. An error is an *Error.
func ParseAddress(link string) (Address, error) {
	if _, fragment, ok := strings.Cut(link, "#"); ok {
		link = fragment
	}
	var address Address
	link = Clean(link)
	if len(link) > CodeMax {
		// Keep the whole text as the code, so that ReadLink reports that it is too long.
		return Address{Code: link}, nil
	}

	run, params, _ := strings.Cut(link, "&")
	if name, isScenario := strings.CutPrefix(run, "s="); !isScenario {
		address.Code = run
	} else if isScenarioName(name) {
		address.Scenario = name
	}
	if address.Code == "" && address.Scenario == "" {
		return Address{}, &Error{Empty, ""}
	}

	const paramBytesMax = 1024 // the rest is ignored; each wrong parameter costs time
	for param := range strings.SplitSeq(params[:min(len(params), paramBytesMax)], "&") {
		key, value, _ := strings.Cut(param, "=")
		address.setParameter(key, value)
	}
	return address, nil
}

// Clean undoes what mail and chat programs do to the end of a link: they escape its characters, as in s%3Dname, and
// take the punctuation of the surrounding sentence for a part of it. A valid address is returned unchanged.
func Clean(text string) string {
	text = strings.TrimSpace(text)
	var b strings.Builder
	for i := 0; i < len(text); i++ {
		c := text[i]
		if c == '%' && i+2 < len(text) {
			if escaped, err := strconv.ParseUint(text[i+1:i+3], 16, 8); err == nil {
				c = byte(escaped)
				i += 2
			}
		}

		// An address is ASCII, and Chinese goes on without a space.
		if c >= utf8.RuneSelf {
			break
		}
		b.WriteByte(c)
	}
	return strings.TrimRight(b.String(), ` .,;:!?)]>'"`)
}

// setParameter applies one parameter of a link. It ignores an unknown key, and keeps an invalid time for Warning.
func (a *Address) setParameter(key, value string) {
	switch key {
	case "t": // a time or a marker; the last one counts
		a.unreadAt = ""
		if t, ok := parseMoment(value); ok {
			a.At, a.HasAt = t, true
			a.Marker = 0
		} else if n, ok := parseMarker(value); ok {
			a.At, a.HasAt = 0, false
			a.Marker = n
		} else {
			a.unreadAt = value
		}
	case "until":
		a.unreadUntil = ""
		if t, ok := parseMoment(value); ok {
			a.Until = t
		} else if _, isMarker := parseMarker(value); !isMarker { // a figure reads a marker itself
			a.unreadUntil = value
		}
	case "view":
		a.View = parseView(value)
	}
}

// timeOfDayIn returns a parameter's value if it is meant as a time of day, and otherwise "".
func timeOfDayIn(value string) string {
	if strings.Contains(value, ":") {
		return value
	}
	return ""
}

// String returns the address with its #.
func (a Address) String() string {
	s := "#" + a.Code
	if a.Scenario != "" {
		s = "#s=" + a.Scenario
	}
	if a.HasAt {
		s += "&t=" + scenario.FormatSpan(a.At)
	}
	if a.Marker > 0 {
		s += "&t=m" + strconv.Itoa(a.Marker)
	}
	if a.Until > 0 {
		s += "&until=" + scenario.FormatSpan(a.Until)
	}
	if len(a.View) > 0 {
		s += "&view=" + strings.Join(a.View, ",")
	}
	return s
}

// parseMoment reads a time, and reports whether it is valid and within the longest run.
func parseMoment(s string) (consensus.Time, bool) {
	t, err := scenario.ParseSpan(s)
	return t, err == nil && t >= 0 && t <= scenario.RunMax
}

// parseMarker reads the number of a marker, such as "m3".
func parseMarker(s string) (n int, ok bool) {
	if len(s) < len("m1") || len(s) > len("m999") || s[0] != 'm' {
		return 0, false
	}
	n, err := strconv.Atoi(s[1:])
	return n, err == nil && n > 0
}

// parseView returns the known parts of the page in a list such as "ring,logs", in their order on the page.
func parseView(s string) (views []string) {
	named := strings.Split(s, ",")
	for _, value := range scenario.Views {
		if i := slices.IndexFunc(named, func(name string) bool { return scenario.BaseView(name) == value }); i >= 0 {
			views = append(views, named[i])
		}
	}
	return views
}

// isScenarioName reports whether s has the form of a scenario name. The scenario need not exist.
func isScenarioName(s string) bool {
	return s != "" && len(s) <= scenario.NameMax && strings.Trim(s, "abcdefghijklmnopqrstuvwxyz0123456789-") == ""
}
