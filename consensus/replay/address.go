package replay

import (
	"slices"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/scenario"
)

// Address is the part of a link after the #: a run, and how to show it.
//
//	#1eJx…                      a recording, see Recording.Link
//	#s=first-election           a scenario of the library
//	#1eJx…&t=1.84s&until=3s     show this moment first, and stop at that one
//	#1eJx…&t=m3                 show the third marker first
//	#1eJx…&view=ring,logs       show only these parts of the page
//
// Unknown words are ignored, because later versions may add some.
type Address struct {
	Code     string // the code of a recording; "" for a scenario
	Scenario string // name of a scenario of the library; "" for a recording
	At       consensus.Time
	Timed    bool           // the address has At
	Marker   int            // the marker that is shown first, from 1; 0: none
	Until    consensus.Time // 0: not given
	View     []string       // some of scenario.Views, each at most once; nil: not given
}

// ParseAddress reads an address, or a whole link. An error is an *Error.
func ParseAddress(link string) (Address, error) {
	if _, fragment, ok := strings.Cut(link, "#"); ok {
		link = fragment
	}
	var a Address
	link = strings.TrimSpace(link)
	if len(link) > CodeMax {
		// ReadLink will return the right error for it.
		return Address{Code: link}, nil
	}
	for i, more := 0, true; more; i++ {
		var word string
		word, link, more = strings.Cut(link, "&")
		key, value, hasValue := strings.Cut(word, "=")
		switch {
		case i == 0 && key == "s" && isName(value):
			a.Scenario = value
		case i == 0 && key == "s" && hasValue:
			return Address{}, &Error{None, ""}
		case i == 0:
			a.Code = word
		case key == "t":
			if t, ok := parseMoment(value); ok {
				a.At, a.Timed, a.Marker = t, true, 0
			} else if n, ok := parseMarker(value); ok {
				a.At, a.Timed, a.Marker = 0, false, n
			}
		case key == "until":
			if t, ok := parseMoment(value); ok {
				a.Until = t
			}
		case key == "view":
			a.View = parseView(value)
		}
	}
	if a.Code == "" && a.Scenario == "" {
		return Address{}, &Error{None, ""}
	}
	return a, nil
}

// String returns the address with its #.
func (a Address) String() string {
	s := "#" + a.Code
	if a.Scenario != "" {
		s = "#s=" + a.Scenario
	}
	if a.Timed {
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

// parseMoment reads a time, and reports whether a run can have it.
func parseMoment(s string) (consensus.Time, bool) {
	t, err := scenario.ParseSpan(s)
	return t, err == nil && t >= 0 && t <= scenario.RunMax
}

// parseMarker reads the number of a marker, such as "m3".
func parseMarker(s string) (n int, ok bool) {
	if len(s) < 2 || len(s) > len("m999") || s[0] != 'm' {
		return 0, false
	}
	n, err := strconv.Atoi(s[1:])
	return n, err == nil && n > 0
}

// parseView returns the known parts of the page in a list such as "ring,logs", in their order on the page.
func parseView(s string) (views []string) {
	named := strings.Split(s, ",")
	for _, value := range scenario.Views {
		if slices.Contains(named, value) {
			views = append(views, value)
		}
	}
	return views
}

// isName reports whether s can be the name of a scenario.
func isName(s string) bool {
	return s != "" && len(s) <= scenario.NameMax && strings.Trim(s, "abcdefghijklmnopqrstuvwxyz0123456789-") == ""
}
