package browser

import (
	"syscall/js"

	"parley/consensus/frame"
	"parley/web/callback"
)

// worker is the player.Link to the Web Worker of a side, or to one that searches. boot.js starts the first one.
type worker struct {
	browser *browser
	side    int
	engine  js.Value
	last    uint32 // the number of the last request
}

func newWorker(b *browser, side int) *worker {
	engine := js.Global().Get("parley").Get("engines").Index(side)
	return &worker{browser: b, side: side, engine: engine}
}

func (w *worker) Send(f frame.Frame) uint32 {
	if w.last++; w.last == 0 {
		w.last = 1
	}
	w.engine.Call("send", arrayOf(frame.Append(nil, w.last, f)))
	return w.last
}

func (w *worker) Restart() { w.engine.Call("restart") }
func (w *worker) Stop()    { w.engine.Call("stop") }

// listen passes the frames of the worker to the page, beginning with those that have already arrived.
func (w *worker) listen() {
	w.engine.Call("listen", map[string]any{
		"frame": callback.Func(func(args []js.Value) {
			number, f, err := frame.Decode(bytesOf(args[0]))
			if failed, ok := f.(frame.Failed); ok {
				js.Global().Get("console").Call("warn", "parley: the engine has panicked: "+failed.Why+"\n"+failed.Stack)
			}
			if err != nil {
				w.browser.page.ReportMalformed(err)
			} else {
				w.browser.page.Receive(w.side, f, number)
			}
			w.browser.wake()
		}),
		"failed": callback.Func(func(args []js.Value) {
			w.browser.page.LoseWorker(w.side, args[0].String())
			js.Global().Get("console").Call("warn", "parley: the engine is gone: "+args[0].String()+": "+args[1].String())
			w.browser.wake()
		}),
	})
}

// bytesOf copies a Uint8Array.
func bytesOf(array js.Value) []byte {
	b := make([]byte, min(array.Length(), frame.SizeMax+1))
	js.CopyBytesToGo(b, array)
	return b
}

// arrayOf copies bytes into a Uint8Array.
func arrayOf(b []byte) js.Value {
	array := js.Global().Get("Uint8Array").New(len(b))
	js.CopyBytesToJS(array, b)
	return array
}
