//go:build js

// Command files makes files of a run (pictures, logs, journals). The script web/static/files.js
// loads it when a visitor first needs it, and calls these functions:
//
//	parleyUse(texts)                          takes the file with the texts of a language
//	parleyMake(frames, order)                 makes a file; order has the fields of maker.Order, in lower case
//	parleyDraft(frames, site, code, example)  opens the editor of figures, see draft.New
//	parleyEdit(what, value)                   changes the figure in the editor, see Draft.HandleCommand
//
// Frames and files are Uint8Arrays. parleyDraft and parleyEdit return an
// object that draft.js shows. After an error, a function returns the message as a string.
package main

import (
	"syscall/js"

	"parley/consensus"
	"parley/internal/phrase"
	"parley/wasm/files/maker"
	"parley/web/render/draft"
	"parley/web/texts"
)

// editedFigure is the figure in the editor. It is nil until the editor is opened.
var editedFigure *draft.Draft

func main() {
	exportFunc("parleyMake", makeFile)
	exportFunc("parleyUse", useTexts)
	exportFunc("parleyDraft", openEditor)
	exportFunc("parleyEdit", editFigure)
	js.Global().Call("parleyFilesReady")
	select {}
}

// exportFunc makes f a global function of JavaScript.
func exportFunc(name string, f func(args []js.Value) any) {
	js.Global().Set(name, js.FuncOf(func(_ js.Value, args []js.Value) any { return f(args) }))
}

func makeFile(args []js.Value) any {
	order := args[1]
	timeField := func(name string) consensus.Time { return consensus.Time(order.Get(name).Float()) }
	request := maker.Order{
		Kind: order.Get("kind").String(), From: timeField("from"), Until: timeField("until"), At: timeField("at"),
		Events: order.Get("events").Int(), Frontier: timeField("frontier"), Dark: order.Get("dark").Bool(),
	}
	b, err := maker.Make(framesOf(args[0]), request)
	if err != nil {
		return phrase.Of(err)
	}
	return newUint8Array(b)
}

func useTexts(args []js.Value) any {
	texts.SetPage("", args[0].String())
	return nil
}

func openEditor(args []js.Value) any {
	siteURL, linkCode, scenarioName := args[1].String(), args[2].String(), args[3].String()
	run, err := maker.DecodeRun(framesOf(args[0]))
	if err == nil {
		editedFigure, err = draft.New(siteURL, linkCode, scenarioName, run)
	}
	if err != nil {
		return texts.Get("link.refused", "why", texts.Error(err))
	}
	return editorState(editedFigure)
}

func editFigure(args []js.Value) any {
	editedFigure.HandleCommand(args[0].String(), args[1].String())
	return editorState(editedFigure)
}

// editorState returns the state of the editor as an object for draft.js.
func editorState(d *draft.Draft) any {
	return map[string]any{
		"form": d.Form(), "preview": d.PreviewAddress(), "shown": d.PreviewMoment(), "focus": d.FocusFieldID(),
		"known": d.HasCompleteSnippet(), "code": d.LinkCode(), "whole": d.OfflineAddress(),
	}
}

// framesOf copies an array of Uint8Arrays.
func framesOf(arrays js.Value) (frames [][]byte) {
	for i := range arrays.Length() {
		frames = append(frames, bytesOf(arrays.Index(i)))
	}
	return frames
}

// bytesOf copies a Uint8Array.
func bytesOf(a js.Value) []byte {
	b := make([]byte, a.Length())
	js.CopyBytesToGo(b, a)
	return b
}

// newUint8Array copies bytes into a new Uint8Array.
func newUint8Array(b []byte) js.Value {
	a := js.Global().Get("Uint8Array").New(len(b))
	js.CopyBytesToJS(a, b)
	return a
}
