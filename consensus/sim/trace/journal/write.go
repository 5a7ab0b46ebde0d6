package journal

import (
	"encoding/json"
	"slices"

	"parley/consensus/sim/trace"
	"parley/consensus/spec"
)

// Writer writes a journal line by line.
type Writer struct {
	Cutoff string // for the first line; see Begin

	protocol   *spec.Protocol
	formats    *[trace.KindCount]lineFormat
	eventCount int
}

// NewWriter returns a Writer for a run of the algorithm. textByNumber returns the texts of its trace.
func NewWriter(p *spec.Protocol, textByNumber func(n uint32) string) *Writer {
	return &Writer{protocol: p, formats: lineFormats(p, textByNumber)}
}

// Begin adds the first line to b, with the script of the run.
func (w *Writer) Begin(b []byte, script string) []byte {
	p := w.protocol
	return append(appendJSON(b, Begin{"begin", Version, p.Name, p.Epoch, p.TermFormat.Base(), script, w.Cutoff}), '\n')
}

// Event adds the line of the next event to b.
func (w *Writer) Event(b []byte, e *trace.Event) []byte {
	b = appendJSON(append(b, `{"kind":`...), e.Kind.String())
	b = appendJSON(append(b, `,"event":`...), w.eventCount)
	w.eventCount++
	for _, f := range slices.Concat(commonFields, w.formats[e.Kind].fields) {
		if value := f.write(e); value != nil {
			b = appendJSON(append(b, `,"`+f.name+`":`...), value)
		}
	}
	return append(b, "}\n"...)
}

// End adds the last line to b. It sets end.Kind and end.Events.
func (w *Writer) End(b []byte, end End) []byte {
	end.Kind, end.Events = "end", w.eventCount
	return append(appendJSON(b, end), '\n')
}

// appendJSON adds a value. The special characters of HTML are escaped, so a journal can be part of a page.
func appendJSON(b []byte, value any) []byte {
	encoded, _ := json.Marshal(value) // Numbers and texts cannot fail.
	return append(b, encoded...)
}
