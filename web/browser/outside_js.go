package browser

import (
	"strings"
	"syscall/js"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/scenario"
	"parley/web/callback"
	"parley/web/share"
	"parley/web/texts"
)

// outside is the page.Outside of a browser: outside.js, and the address bar.
type outside struct {
	js.Value // outside.js
	browser  *browser
}

func (o *outside) Site() string { return js.Global().Get("location").Get("origin").String() }

func (o *outside) Show(address string, replace bool) {
	if isFramed() { // the author has chosen the address of the iframe, so only the link to Parley changes
		o.browser.document.Call("getElementById", "open").Set("href", "/"+address)
		return
	}
	history := js.Global().Get("history")
	if replace {
		history.Call("replaceState", js.Null(), "", "/"+address)
	} else {
		o.browser.saveHistoryEntry()
		history.Call("pushState", js.Null(), "", "/"+address)
	}
	o.browser.address = o.browser.currentAddress()
}

func (o *outside) Copy(text string, done func(ok bool)) {
	o.call("copy", func(args []js.Value) { done(args[0].Bool()) }, text)
}

func (o *outside) CopyCode(text string, done func(ok bool)) {
	o.call("copyCode", func(args []js.Value) { done(args[0].Bool()) }, text)
}

func (o *outside) Shorten(code string, done func(id, why string)) {
	o.call("shorten", func(args []js.Value) { done(args[0].String(), texts.Sentence(args[1].String())) }, code, texts.Get("share.short-failed"))
}

func (o *outside) CreateRoom(script string, done func(id, token, why string)) {
	o.call("room", func(args []js.Value) { done(args[0].String(), args[1].String(), texts.Sentence(args[2].String())) }, script, texts.Get("room.none-made"))
}

func (o *outside) Sites(done func(sites []string)) {
	o.call("sites", func(args []js.Value) { done(strings.Fields(args[0].String())) }, o.Site())
}

func (o *outside) Lesson(name string, done func(files, why string)) {
	if preloaded := js.Global().Get("parley").Get("lesson"); preloaded.Truthy() && preloaded.Get("name").String() == name {
		done(preloaded.Get("files").String(), "")
		return
	}
	o.call("lesson", func(args []js.Value) { done(args[0].String(), args[1].String()) }, name, texts.Language(), texts.Get("learn.none"))
}

func (o *outside) Open(address string) bool     { return o.Call("open", "/"+address).Bool() }
func (o *outside) Awake(on bool)                { o.Call("awake", on) }
func (o *outside) Enlarge()                     { o.Call("enlarge") }
func (o *outside) Reload()                      { js.Global().Get("location").Call("reload") }
func (o *outside) Save(name, kind, text string) { o.Call("save", name, kind, text) }

func (o *outside) ChooseFile() { o.Call("chooseFile") }
func (o *outside) ReadTrace(name string, from consensus.Time) {
	o.Call("readTrace", name, float64(from))
}
func (o *outside) StopTrace() { o.Call("stopTrace") }

func (o *outside) Make(frames [][]byte, order share.Order, done func(why string)) {
	o.call("make", func(args []js.Value) { done(texts.Sentence(args[0].String())) }, arraysOf(frames), map[string]any{
		"kind": order.Kind, "from": order.From, "until": order.Until, "at": int64(order.Scene.Cursor.T),
		"events": order.Scene.Cursor.Events, "frontier": int64(order.Scene.Frontier), "dark": order.Scene.Dark,
	}, order.File, order.Type, texts.Get("boot.load"))
}

func (o *outside) Draft(frames [][]byte, site, code, example string, own bool) {
	o.Call("draft", arraysOf(frames), site, code, example, own, map[string]any{
		"loading": texts.Get("figure.not-yet"), "failed": texts.Get("boot.load"), "close": texts.Get("pop.close"),
	})
}

func (o *outside) GiveEngine(digest uint64, name string, file []byte) {
	o.Call("giveEngine", scenario.FormatFile(digest), name, arrayOf(file))
}

func (o *outside) KeepEngine(digest uint64) { o.Call("keepEngine", scenario.FormatFile(digest)) }

func (o *outside) FindEngine(digest uint64, done func(name string)) {
	o.call("findEngine", func(args []js.Value) { done(args[0].String()) }, scenario.FormatFile(digest))
}

func (o *outside) ExampleEngine(done func(name string, file []byte)) {
	o.call("exampleEngine", func(args []js.Value) { done(args[0].String(), fileOf(args[1])) })
}

func (o *outside) IsExample(digest uint64) bool {
	return o.Call("isExample", scenario.FormatFile(digest)).Bool()
}

// fileOf copies the Uint8Array with the file of an own engine. It may be larger than a frame.
func fileOf(array js.Value) []byte {
	file := make([]byte, array.Length())
	js.CopyBytesToGo(file, array)
	return file
}

// arraysOf returns frames as an array of Uint8Arrays.
func arraysOf(frames [][]byte) []any {
	list := make([]any, len(frames))
	for i, b := range frames {
		list[i] = arrayOf(b)
	}
	return list
}

// call calls a function of outside.js, whose last argument is a callback that is called once.
func (o *outside) call(name string, done func(args []js.Value), args ...any) {
	var f js.Func
	f = callback.Func(func(args []js.Value) {
		done(args)
		f.Release()
		o.browser.afterInput()
	})
	o.Call(name, append(args, f)...)
}

// receiveTrace passes a frame of the worker that reads a trace to the page.
func (b *browser) receiveTrace(array js.Value) {
	if _, f, err := frame.Decode(bytesOf(array)); err != nil {
		b.page.ReportMalformed(err)
	} else {
		b.page.ReceiveTrace(f)
	}
}
