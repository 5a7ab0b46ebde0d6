package view

import (
	"parley/consensus/frame"
	"parley/consensus/trace"
)

// Bounds of one Events frame. The protocol allows larger ones.
const (
	frameEvents = 8192
	frameTexts  = 1024
	frameBytes  = frame.SizeMax / 8 // after this many bytes of texts, the next text begins a new frame
)

// Trace returns the trace of the run. It must not be changed.
func (s *Run) Trace() *trace.Log { return &s.log }

// Frames encodes a trace as Events frames. The texts come first.
func Frames(log *trace.Log) (out [][]byte) {
	texts := log.Texts()
	for first := 0; first < len(texts); {
		n, size := 0, 0
		for first+n < len(texts) && n < frameTexts && size < frameBytes {
			size += len(texts[first+n])
			n++
		}
		out = append(out, frame.Append(nil, 0, frame.Events{FirstText: uint32(first), Texts: texts[first : first+n]}))
		first += n
	}
	for first := 0; first < log.Len(); first += frameEvents {
		f := frame.Events{First: uint32(first), Events: log.Events(first, min(first+frameEvents, log.Len()))}
		f.FirstText = uint32(len(texts))
		out = append(out, frame.Append(nil, 0, f))
	}
	return out
}
