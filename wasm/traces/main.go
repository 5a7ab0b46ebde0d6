//go:build js

// Command traces reads one trace or journal in a Web Worker, and ends. The script web/static/traces.js starts it when
// a visitor opens such a file. It gives the program the object parleyTrace:
//
//	from, size, growing  as in foreign.Options
//	read(done)           calls done with the next bytes, with null at the end, or with a string after an error
//	show(frame)          passes a frame to the page
//	refuse(why, known)   says why nothing is shown; known is false if the file is no trace
package main

import (
	"errors"
	"io"
	"syscall/js"

	"parley/consensus"
	"parley/consensus/foreign"
	"parley/consensus/frame"
	"parley/consensus/phrase"
)

func main() {
	script := js.Global().Get("parleyTrace")
	options := foreign.Options{
		From: consensus.Time(script.Get("from").Float()), Size: int64(script.Get("size").Float()), Growing: script.Get("growing").Bool(),
	}
	in := &stream{script: script, pieces: make(chan js.Value, 1)}
	in.done = js.FuncOf(func(_ js.Value, args []js.Value) any {
		in.pieces <- args[0]
		return nil
	})
	var encoded []byte
	source, err := foreign.Read(in, options, func(f frame.Frame) {
		encoded = frame.Append(encoded[:0], 0, f)
		array := js.Global().Get("Uint8Array").New(len(encoded))
		js.CopyBytesToJS(array, encoded)
		script.Call("show", array)
	})
	if err != nil && !source.Done { // Otherwise the page has the error already, in the note of the source.
		script.Call("refuse", phrase.Of(err), !errors.Is(err, foreign.ErrFormat))
	}
}

// stream reads the file through the script.
type stream struct {
	script js.Value
	done   js.Func
	pieces chan js.Value
	rest   js.Value // the unread bytes of the last piece
}

func (s *stream) Read(p []byte) (int, error) {
	if !s.rest.Truthy() || s.rest.Length() == 0 {
		s.script.Call("read", s.done)
		switch piece := <-s.pieces; piece.Type() {
		case js.TypeNull:
			return 0, io.EOF
		case js.TypeString:
			return 0, errors.New(piece.String())
		default:
			s.rest = piece
		}
	}
	n := js.CopyBytesToGo(p, s.rest)
	s.rest = s.rest.Call("subarray", n)
	return n, nil
}
