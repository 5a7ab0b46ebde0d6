//go:build js

// Command sweeps runs and draws experiments in a Web Worker. Only the pages of experiments load it. The script
// web/static/sweeps.js calls two functions:
//
//	parleyUse(texts)      takes the file with the texts of a language
//	parleySweep(request)  see answer; after an error, the result is {error} with a sentence
//
// A worker keeps no results. So the page can give each request to whichever worker is free.
package main

import (
	"encoding/binary"
	"math"
	"syscall/js"

	"parley/consensus/replay"
	"parley/consensus/sweep"
	"parley/web/plot"
	"parley/web/texts"
)

type object = map[string]any

func main() {
	js.Global().Set("parleyUse", js.FuncOf(func(_ js.Value, args []js.Value) any {
		texts.Use("", args[0].String())
		return nil
	}))
	js.Global().Set("parleySweep", js.FuncOf(func(_ js.Value, args []js.Value) any {
		result, err := answer(args[0])
		if err != nil {
			return object{"error": texts.Error(err)}
		}
		return result
	}))
	select {}
}

// last is the sweep of the last request. Most requests are about the same one.
var last struct {
	text  string
	sweep *sweep.Sweep
}

// answer does what the field "do" of a request says. All requests but "read" have the text of a sweep.
func answer(request js.Value) (object, error) {
	do := request.Get("do").String()
	if do == "read" {
		text, err := replay.ReadTextCode(request.Get("code").String())
		return object{"text": text}, err
	}
	if text := request.Get("text").String(); last.sweep == nil || text != last.text {
		s, err := sweep.Parse(text)
		if err != nil {
			return nil, err
		}
		last.text, last.sweep = text, s
	}
	switch s := last.sweep; do {
	case "open":
		return object{"runs": s.Runs(), "measures": len(s.Measures), "form": plot.Form(s), "code": replay.TextCode(last.text)}, nil
	case "run":
		return run(s, request.Get("first").Int(), request.Get("count").Int())
	case "link":
		translated := *s
		translated.Title = texts.Say(s.Title)
		link, err := translated.Link(request.Get("run").Int(), request.Get("measure").Int())
		return object{"link": link}, err
	case "csv":
		return object{"csv": resultsOf(s, request).CSV()}, nil
	default:
		r := resultsOf(s, request)
		return object{"svg": plot.SVG(r, request.Get("width").Int()), "tables": plot.HTML(r), "advice": plot.AdviceHTML(r)}, nil
	}
}

// run does some runs, and returns their values in the order of sweep.Results.
func run(s *sweep.Sweep, first, count int) (object, error) {
	var values []any
	for number := first; number < first+count; number++ {
		points, err := s.Run(number)
		if err != nil {
			return nil, err
		}
		for m := range s.Measures {
			if points == nil {
				values = append(values, sweep.Missing)
			} else {
				values = append(values, points[m].Value)
			}
		}
	}
	return object{"values": values}, nil
}

// resultsOf returns the results in the field "values" of a request, which is a Float64Array.
func resultsOf(s *sweep.Sweep, request js.Value) sweep.Results {
	r := sweep.NewResults(s)
	bytes := make([]byte, 8*len(r.Values))
	js.CopyBytesToGo(bytes, js.Global().Get("Uint8Array").New(request.Get("values").Get("buffer")))
	for i := range r.Values {
		r.Values[i] = int64(math.Float64frombits(binary.LittleEndian.Uint64(bytes[8*i:])))
	}
	return r
}
