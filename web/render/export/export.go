// Package export writes a run in formats for other programs: static and animated SVG, Mermaid sequence
// diagrams, and journals (JSON). It needs only a trace and no browser, so the page and the command
// line write the same files. It escapes untrusted texts, so that they never become markup.
package export

import (
	"errors"
	"strings"
	"unicode"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/sim/trace/journal"
	"parley/web/render/model/view"
	"parley/web/render/picture/display"
	"parley/web/render/picture/scene"
	"parley/web/render/text/wording"
)

// Range is a time range of a run, including both ends.
type Range struct{ From, Until consensus.Time }

// Annotations holds an author's title and captions for a run.
type Annotations struct {
	Title   string
	Markers []scenario.Marker // in the order of time
}

// File describes a file to export.
type File struct {
	Kind        string     // "json", "mermaid", "moving" (the animated cluster), or one of scene.Pictures
	Scene       view.Scene // the run, and what a still picture shows of it
	Range       Range      // what the other kinds cover; a journal always starts at 0
	Size        Size
	Scheme      display.Scheme
	Script      string      // for a journal
	Annotations Annotations // for Mermaid and the animation
}

// Encode returns the contents of the file. The error is a sentence without a full stop.
func (f *File) Encode() ([]byte, error) {
	switch {
	case f.Kind == "json":
		return Journal(f.Scene.Run, f.Script, f.Range.Until), nil
	case f.Kind == "mermaid":
		return Mermaid(f.Scene.Run, f.Range, f.Annotations), nil
	case f.Kind == "moving":
		return MovingPicture(f.Scene, f.Range, f.Annotations.Markers, f.Size, f.Scheme)
	case scene.IsPicture(f.Kind):
		return Picture(f.Kind, f.Scene, f.Size, f.Scheme), nil
	}
	return nil, errors.New("unknown file type")
}

// Journal returns the journal of the run up to a moment. script is the text of the recording. The
// last line has the digest of the journal, and counts the violations, so the responses must have been checked.
func Journal(run *view.Run, script string, until consensus.Time) []byte {
	eventCount := run.CountEventsUntil(until)
	w := journal.NewWriter(run.Protocol, run.Text)
	b := w.Begin(nil, script)
	var digest trace.Digest
	for i := range eventCount {
		e := run.Event(i)
		digest = digest.Add(e)
		b = w.Event(b, e)
	}
	v := run.Verdict(view.Cursor{T: until, Events: eventCount})
	return w.End(b, journal.End{Time: until, Violations: v.CountViolations(), Digest: digest.String()})
}

// oneLine replaces line breaks and other control characters with spaces.
func oneLine(text string) string {
	return strings.Map(func(c rune) rune {
		if unicode.IsControl(c) {
			return ' '
		}
		return c
	}, text)
}

// String returns the range as "12.3 ms – 1.2 s".
func (r Range) String() string {
	return wording.FormatTime(r.From) + " – " + wording.FormatTime(r.Until)
}
