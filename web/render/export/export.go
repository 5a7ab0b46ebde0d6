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
	"parley/internal/phrase"
	"parley/web/render/model/view"
	"parley/web/render/picture/display"
	"parley/web/render/picture/scene"
	"parley/web/render/text/wording"
)

// Range is a time range of a run, including both ends.
type Range struct{ From, Until consensus.Time }

// Annotations holds what a file says about its run besides the events.
type Annotations struct {
	Title   string
	Markers []scenario.Marker // in the order of time
	Cutoff  string            // a phrase, if a limit has ended the run within the range; see package cutoff
}

// File describes a file to export.
type File struct {
	Kind        string     // "json", "mermaid", "moving" (the animated cluster), or one of scene.Pictures
	Scene       view.Scene // the run, and what a still picture shows of it
	Range       Range      // what the other kinds cover; a journal always starts at 0
	Size        Size
	Scheme      display.Scheme
	Script      string      // for a journal
	Annotations Annotations // for Mermaid, the animation and a journal
}

// Encode returns the contents of the file. The error is a sentence without a full stop.
func (f *File) Encode() ([]byte, error) {
	switch {
	case f.Kind == "json":
		return f.journal(), nil
	case f.Kind == "mermaid":
		return Mermaid(f.Scene.Run, f.Range, f.Annotations), nil
	case f.Kind == "moving":
		return MovingPicture(f.Scene, f.Range, f.Annotations.Markers, f.Size, f.Scheme)
	case scene.IsPicture(f.Kind):
		return Picture(f.Kind, f.Scene, f.Size, f.Scheme), nil
	}
	return nil, errors.New("unknown file type")
}

// journal returns all of JournalParts.
func (f *File) journal() (all []byte) {
	for part := range f.JournalParts {
		all = append(all, part...)
	}
	return all
}

// JournalParts yields the journal of the run piece by piece, because that of a long run has half a gigabyte. Each part is
// valid until the next. The last line has the digest, and counts the violations, so the responses must have been checked.
func (f *File) JournalParts(yield func([]byte) bool) {
	const partSize = 64 << 10
	run, until := f.Scene.Run, f.Range.Until
	eventCount := run.CountEventsUntil(until)
	w := journal.NewWriter(run.Protocol, run.Text)
	w.Cutoff = phrase.English(f.Annotations.Cutoff)
	b := w.Begin(nil, f.Script)

	var digest trace.Digest
	for i := range eventCount {
		e := run.Event(i)
		digest = digest.Add(e)
		if b = w.Event(b, e); len(b) >= partSize {
			if !yield(b) {
				return
			}
			b = b[:0]
		}
	}

	v := run.Verdict(view.Cursor{T: until, Events: eventCount})
	yield(w.End(b, journal.End{Time: until, Violations: v.CountViolations(), Digest: digest.String()}))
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

// text returns both ends of the range, as moments of a run.
func (r Range) text(run *view.Run) string {
	return wording.FormatTime(run, r.From) + " – " + wording.FormatTime(run, r.Until)
}
