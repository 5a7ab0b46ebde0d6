//go:build js

// Package webworker connects a program to the Web Worker that runs it (web/static/worker.js). It exchanges frames with
// the page, and runs the plugins that the page supplies.
package webworker

import (
	"runtime"
	"syscall/js"

	"parley/consensus/catalog"
	"parley/live/frame"
)

// queueSize is the number of calls from JavaScript that can wait for the main goroutine.
const queueSize = 256

// Queue holds the tasks of a worker, so that one goroutine does all the work.
type Queue chan func()

// NewQueue returns an empty queue.
func NewQueue() Queue { return make(Queue, queueSize) }

// Serve runs the tasks in the queue, and calls receive with each frame from the page. It returns only after a panic,
// which it reports to the page.
func (q Queue) Serve(receive func([]byte)) {
	catalog.FindFile = findFile
	defer reportPanic()
	js.Global().Set("parleyReceive", js.FuncOf(func(_ js.Value, args []js.Value) any {
		b := BytesOf(args[0])
		q <- func() { receive(b) }
		return nil
	}))
	for task := range q {
		task()
	}
}

// BytesOf copies a Uint8Array.
func BytesOf(v js.Value) []byte {
	b := make([]byte, v.Length())
	js.CopyBytesToGo(b, v)
	return b
}

// ArrayOf copies bytes into a Uint8Array.
func ArrayOf(b []byte) js.Value {
	a := uint8Array.New(len(b))
	js.CopyBytesToJS(a, b)
	return a
}

var uint8Array = js.Global().Get("Uint8Array")

// Post sends a frame to the page. JavaScript transfers the memory of the frame instead of copying it.
func Post(b []byte) {
	buffer := ArrayOf(b).Get("buffer")
	js.Global().Call("postMessage", buffer, []any{buffer})
}

// reportPanic reports a panic to the page. The worker cannot continue after it. The page has the
// recording and starts another worker.
func reportPanic() {
	if e := recover(); e != nil {
		reason := "unknown panic"
		switch e := e.(type) {
		case error:
			reason = e.Error()
		case string:
			reason = e
		}
		stack := make([]byte, frame.TextMax)
		stack = stack[:runtime.Stack(stack, false /* all goroutines */)]
		Post(frame.Append(nil, 0 /* no request */, frame.Failed{Why: reason, Stack: string(stack)}))
	}
}
