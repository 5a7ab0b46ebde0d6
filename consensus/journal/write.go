package journal

import (
	"encoding/json"
	"slices"

	"parley/consensus"
	"parley/consensus/trace"
)

// Writer writes a journal line by line.
type Writer struct {
	protocol *consensus.Protocol
	kinds    *[trace.Kinds]kind
	events   int
}

// NewWriter returns a Writer for a run of the algorithm. texts returns the texts of its trace by
// number.
func NewWriter(p *consensus.Protocol, texts func(n uint32) string) *Writer {
	return &Writer{protocol: p, kinds: kindsOf(p, texts)}
}

// Begin adds the first line to b, with the script of the run.
func (w *Writer) Begin(b []byte, script string) []byte {
	p := w.protocol
	return append(appendJSON(b, Begin{"begin", Version, p.Name, p.Epoch, p.TermBase, script}), '\n')
}

// Event adds the line of the next event to b.
func (w *Writer) Event(b []byte, e *trace.Event) []byte {
	b = appendJSON(append(b, `{"kind":`...), e.Kind.String())
	b = appendJSON(append(b, `,"event":`...), w.events)
	w.events++
	for _, f := range slices.Concat(common, w.kinds[e.Kind].fields) {
		if value := f.write(e); value != nil {
			b = appendJSON(append(b, `,"`+f.name+`":`...), value)
		}
	}
	return append(b, "}\n"...)
}

// End adds the last line to b.
func (w *Writer) End(b []byte, now consensus.Time, violations int, d trace.Digest) []byte {
	return append(appendJSON(b, End{"end", now, w.events, violations, d.String()}), '\n')
}

// appendJSON adds a value. The special characters of HTML are escaped, so a journal can be part of a page.
func appendJSON(b []byte, value any) []byte {
	encoded, _ := json.Marshal(value) // Numbers and texts cannot fail.
	return append(b, encoded...)
}
