//go:build js

package main

import (
	"image"
	"syscall/js"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim/scenario"
	"parley/internal/phrase"
	"parley/wasm/internal/webworker"
	"parley/web/render/export"
	"parley/web/render/export/figureedit"
	"parley/web/render/model/view"
	"parley/web/render/picture/display"
	"parley/web/render/picture/scene"
	"parley/web/render/presenter"
	"parley/web/texts"
)

// web/static/files.js calls these functions:
//
//	parleyMake(frames, order)    makes a file; see makeFile
//	parleyDraft(frames, site, code, example, static, local, format, look, moment)
//	                             opens the editor of figures; see figureedit.New. look is a list of [name, value]
//	parleyEdit(what, value)      changes the figure in the editor; see Draft.HandleCommand
//
// Frames and files are Uint8Arrays. parleyDraft and parleyEdit return an object that draft.js shows. After an error, a
// function returns the message as a string.

// editedFigure is the figure in the editor. It is nil until the editor is opened.
var editedFigure *figureedit.Draft

// makeFile exports a run. The order has a kind (see export.File), a time range (from, until), a cursor (at, events), the
// latest moment that the visitor has seen (frontier), the picture of the cluster (stage), and the theme (dark).
func makeFile(args []js.Value) any {
	run, opened, err := view.DecodeFrames(framesOf(args[0]), presenter.For)
	if err != nil {
		return phrase.Of(err)
	}

	order := args[1]
	timeField := func(name string) consensus.Time { return consensus.Time(order.Get(name).Float()) }
	span := export.Range{From: max(0, timeField("from")), Until: max(timeField("until"), timeField("from")+consensus.Millisecond)}
	s := scene.Still(run, view.Cursor{T: timeField("at"), Events: min(max(order.Get("events").Int(), 0), run.Len())})
	s = scene.Emphasized(s, opened.Markers)
	s.Dark = order.Get("dark").Bool()
	s.Frontier = timeField("frontier")

	file := export.File{
		Kind: order.Get("kind").String(), Scene: s, Range: span, Size: export.Size{W: 800, H: 600}, Scheme: display.Light,
		Script: opened.Script, Annotations: export.Annotations{Title: opened.Title, Markers: opened.Markers, Cutoff: run.Cutoff.Phrase},
	}
	if s.Dark {
		file.Scheme = display.Dark
	}
	switch file.Kind {
	case "ring", "moving":
		file.Scene.Stage = scenario.Stage(order.Get("stage").String())
	case "flow":
		file.Size, file.Scheme = export.Size{}, display.Light
	case "mermaid":
		file.Range = export.Range{Until: s.Cursor.T}
	case "json":
		file.Range.Until = s.Frontier
	}

	b, err := file.Encode()
	if err != nil {
		return phrase.Of(err)
	}
	return webworker.ArrayOf(b)
}

func openEditor(args []js.Value) any {
	siteURL := args[1].String()
	linkCode := args[2].String()
	scenarioName := args[3].String()

	run, _, err := view.DecodeFrames(framesOf(args[0]), presenter.For)
	if err == nil {
		editedFigure, err = figureedit.New(siteURL, linkCode, scenarioName, run)
	}
	if err != nil {
		return texts.Get("link.refused", "why", texts.Error(err))
	}

	editedFigure.Catalog, editedFigure.Rasterize = catalog.Known(), rasterize
	editedFigure.SetLook(paramsOf(args[7]))
	editedFigure.SetStillMoment(consensus.Time(args[8].Float()))
	editedFigure.IsStatic = args[4].Bool()
	editedFigure.IsLocal = args[5].Bool()
	editedFigure.HandleCommand("format", args[6].String())
	return editorState(editedFigure)
}

func editFigure(args []js.Value) any {
	editedFigure.HandleCommand(args[0].String(), args[1].String())
	return editorState(editedFigure)
}

// editorState returns the state of the editor as an object for draft.js.
func editorState(d *figureedit.Draft) any {
	return map[string]any{
		"form": d.Form(), "preview": d.PreviewAddress(), "shown": d.PreviewMoment(), "focus": d.FocusFieldID(),
		"known": d.HasCompleteSnippet(), "code": d.LinkCode(), "whole": d.OfflineAddress(),
		"encoding": d.IsEncoding(), "picture": webworker.ArrayOf(d.File), "posterName": d.PosterName(),
		"format": d.PictureFormat(), "look": d.Look(), "name": d.Name(), "wrong": d.IsWrong(),
	}
}

// rasterize is a slide.Rasterizer that uses the canvas of files.js.
func rasterize(d display.Drawing, w, h int, scale float64) *image.RGBA {
	var l display.List
	l.Begin()
	l.Layer(0)
	l.Place(d, display.Box{W: float64(w+1) / scale, H: float64(h+1) / scale})
	pixels := js.Global().Call("parleyRasterize", webworker.ArrayOf(l.Encode()), w, h, scale)
	return &image.RGBA{Pix: webworker.BytesOf(pixels), Stride: 4 * w, Rect: image.Rect(0, 0, w, h)}
}

// paramsOf copies an array of pairs of a name and a value.
func paramsOf(pairs js.Value) map[string]string {
	params := map[string]string{}
	for i := range pairs.Length() {
		params[pairs.Index(i).Index(0).String()] = pairs.Index(i).Index(1).String()
	}
	return params
}

// framesOf copies an array of Uint8Arrays.
func framesOf(arrays js.Value) (frames [][]byte) {
	for i := range arrays.Length() {
		frames = append(frames, webworker.BytesOf(arrays.Index(i)))
	}
	return frames
}
