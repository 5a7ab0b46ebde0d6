//go:build js

package main

import (
	"errors"
	"io"
	"syscall/js"

	"parley/consensus"
	"parley/consensus/lab/logimport"
	"parley/internal/phrase"
	"parley/live/frame"
	"parley/wasm/internal/webworker"
)

// importLog reads one trace or journal. web/static/traces.js provides the object parleyTrace:
//
//	from, size, growing  as in logimport.Options
//	files                for each file, its name and read(done), which calls done with the next bytes, with null at the end,
//	                     or with a string after an error
//	show(frame)          passes a frame to the page
//	refuse(why)          reports why nothing is shown
func importLog() {
	script := js.Global().Get("parleyTrace")
	options := logimport.Options{
		From: consensus.Time(script.Get("from").Float()), Size: int64(script.Get("size").Float()),
		Growing: script.Get("growing").Bool(),
	}
	var files []logimport.File
	for i := range script.Get("files").Length() {
		reader := &fileReader{script: script.Get("files").Index(i), chunks: make(chan js.Value, 1)}
		reader.onChunk = js.FuncOf(func(_ js.Value, args []js.Value) any {
			reader.chunks <- args[0]
			return nil
		})
		files = append(files, logimport.File{Name: reader.script.Get("name").String(), Reader: reader})
	}
	var encoded []byte
	source, err := logimport.Read(logimport.Join(files...), options, func(f frame.Frame) {
		encoded = frame.Append(encoded[:0], 0 /* no request */, f)
		script.Call("show", webworker.ArrayOf(encoded))
	})
	if err != nil && !source.Done { // If the source is done, its last frame has already reported the error.
		script.Call("refuse", phrase.Of(err))
	}
}

// fileReader reads the file through the script.
type fileReader struct {
	script  js.Value
	onChunk js.Func
	chunks  chan js.Value
	unread  js.Value // the rest of the last chunk
}

func (r *fileReader) Read(p []byte) (int, error) {
	if !r.unread.Truthy() || r.unread.Length() == 0 {
		r.script.Call("read", r.onChunk)
		switch chunk := <-r.chunks; chunk.Type() {
		case js.TypeNull:
			return 0, io.EOF
		case js.TypeString:
			return 0, errors.New(chunk.String())
		default:
			r.unread = chunk
		}
	}
	n := js.CopyBytesToGo(p, r.unread)
	r.unread = r.unread.Call("subarray", n)
	return n, nil
}
