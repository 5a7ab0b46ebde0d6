package scenario

import (
	"cmp"
	"errors"

	"parley/consensus"
	"parley/internal/phrase"
)

// Marker is a caption at a moment of a run. It does not change the run.
type Marker struct {
	At      consensus.Time
	Caption string // at most CaptionMax bytes on one line; may be empty
}

// Bounds of the markers of a script.
const (
	// MarkersMax is the largest number of markers of a script.
	MarkersMax = 500
	// CaptionMax is the largest length of a caption, in bytes.
	CaptionMax = 400
)

// Validate returns an error for the user if the marker is out of its bounds.
func (m *Marker) Validate() error {
	if err := checkTime(m.At); err != nil {
		return err
	}
	if len(m.Caption) > CaptionMax {
		return phrase.Errorf("a caption can be at most {1} bytes, not {2}", CaptionMax, len(m.Caption))
	}
	if !isPrintableLine(m.Caption) {
		return errors.New("a caption must be printable text on one line")
	}
	return nil
}

// String returns the marker as a line of a script, without a newline.
func (m Marker) String() string {
	return "at " + FormatSpan(m.At) + " mark " + formatText(m.Caption)
}

// IsMarkerLine reports whether a line of a script is meant to be a marker.
func IsMarkerLine(line string) bool {
	s := scanner{rest: trimLine(line)}
	isTimed := s.next() == "at"
	s.nextValue()
	return isTimed && s.next() == "mark"
}

// parseMarker reads the caption that follows "mark", and adds the marker.
func (p *parser) parseMarker(at consensus.Time, s *scanner) error {
	caption, err := parseText(s.takeRest(), "caption")
	m := Marker{at, caption}
	if err := cmp.Or(err, m.Validate(), p.checkTypedText(caption)); err != nil {
		return err
	}
	if len(p.script.Markers) == MarkersMax {
		return phrase.Errorf("a script can have at most {1} markers", MarkersMax)
	}
	p.script.Markers = append(p.script.Markers, m)
	return nil
}

// checkMarkers returns an error if a marker is out of its bounds or not in the order of time.
func (s *Script) checkMarkers() error {
	if len(s.Markers) > MarkersMax {
		return phrase.Errorf("a script can have at most {1} markers, not {2}", MarkersMax, len(s.Markers))
	}
	for i := range s.Markers {
		if err := s.Markers[i].Validate(); err != nil {
			return phrase.Errorf("marker {1}: {2}", i+1, err)
		}
		if i > 0 && s.Markers[i].At < s.Markers[i-1].At {
			return phrase.Errorf("marker {1} is out of order; list markers chronologically", i+1)
		}
	}
	return nil
}
