package playback

import (
	"errors"
	"slices"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/internal/phrase"
	"parley/web/render/model/view"
	"parley/web/texts"
)

// NamedMoment is a moment of a run, as links and articles name it:
//
//	1.84s   after everything that happens at that time
//	14:16   the same with a time of day, if the setup has a start
//	e40     after event 40 of the trace, numbered as the command "parley run" prints them
//	m2      marker 2 of the recording, counted from 1
type NamedMoment struct {
	T     consensus.Time
	Event int // -1: use T
}

// ParseNamedMoment parses a named moment, given the recording's setup and markers. Errors are suitable for display.
func ParseNamedMoment(text string, setup *scenario.Setup, markers []scenario.Marker) (NamedMoment, error) {
	if len(text) > 1 && (text[0] == 'e' || text[0] == 'm') {
		const bits = 31 // the number fits an int on every platform
		if n, err := strconv.ParseUint(text[1:], 10, bits); err == nil {
			switch {
			case text[0] == 'e':
				return NamedMoment{Event: int(n)}, nil
			case len(markers) == 0:
				return NamedMoment{}, errors.New("the run has no markers")
			case n == 0 || n > uint64(len(markers)):
				return NamedMoment{}, phrase.Errorf("the run has markers m1 to m{1}, not {2}", strconv.Itoa(len(markers)), text)
			}
			return NamedMoment{T: markers[n-1].At, Event: -1}, nil
		}
	}
	t, err := setup.ParseMoment(text)
	switch {
	case err != nil && strings.Contains(text, ":"):
		return NamedMoment{}, err
	case err != nil || t < 0:
		return NamedMoment{}, errors.New("a moment is written as 1.84s, e40 (an event) or m2 (a marker)")
	case t > scenario.RunMax:
		return NamedMoment{}, phrase.Errorf("a run can last at most {1}", scenario.FormatSpan(scenario.RunMax))
	}
	return NamedMoment{T: t, Event: -1}, nil
}

// Includes reports whether the computed part of the run includes the moment.
func Includes(run *view.Run, moment NamedMoment, computedUntil consensus.Time) bool {
	if moment.Event >= 0 {
		return moment.Event < run.Len()
	}
	return moment.T <= computedUntil
}

// Cursor returns the cursor of a moment, or the end of the trace if the moment is later.
func Cursor(run *view.Run, moment NamedMoment) view.Cursor {
	if moment.Event >= 0 {
		return run.CursorAfter(moment.Event + 1)
	}
	return run.CursorAt(moment.T)
}

// CaptionAt returns the translated caption of the last captioned marker at time t, or "".
func CaptionAt(lang *texts.Language, markers []scenario.Marker, t consensus.Time) string {
	return texts.Plain(lang.Say(WrittenCaptionAt(markers, t)))
}

// WrittenCaptionAt is like [CaptionAt], but returns the caption as its author wrote it.
func WrittenCaptionAt(markers []scenario.Marker, t consensus.Time) string {
	for _, marker := range slices.Backward(markers) {
		if marker.At == t && marker.Caption != "" {
			return marker.Caption
		}
	}
	return ""
}
