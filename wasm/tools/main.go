//go:build js

// Command tools holds what few visitors need, so the site downloads it on demand (web/static/shared/tools.js). Each tool
// runs in a Web Worker of its own. The only argument selects it:
//
//	export  makes files and figures of a run (web/static/files.js)
//	lab     runs and plots experiments, and creates and grades homework (web/static/lab.js)
//	room    hosts a room for the tabs of one browser (web/static/host.js)
//	tester  runs the test suite, fuzzing and model checking (web/static/worker.js)
package main

import (
	"os"
	"syscall/js"

	"parley/wasm/internal/webworker"
	"parley/wasm/tools/tester"
	"parley/web/texts"
)

func main() {
	switch os.Args[1] {
	case "export":
		exportFunc("parleyMake", makeFile)
		exportFunc("parleyDraft", openEditor)
		exportFunc("parleyEdit", editFigure)
	case "lab":
		exportFunc("parleyLab", answerLab)
	case "room":
		exportFunc("parleyHost", hostRoom)
		select {} // it needs no texts
	case "tester":
		webworker.NewQueue().Serve(tester.New(webworker.Post).Receive)
		return
	}
	texts.SetPage(js.Global().Get("parleyLanguage").String(), js.Global().Get("parleyTexts").String())
	select {} // everything else happens in callbacks
}

// exportFunc makes f a global JavaScript function.
func exportFunc(name string, f func(args []js.Value) any) {
	js.Global().Set(name, js.FuncOf(func(_ js.Value, args []js.Value) any { return f(args) }))
}
