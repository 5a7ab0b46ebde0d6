//go:build js

package main

import (
	"encoding/binary"
	"math"
	"syscall/js"

	"parley/consensus/lab/sweep"
	"parley/consensus/sim/replay"
	"parley/web/render/picture/plot"
	"parley/web/texts"
)

// cachedSweep is the sweep of the last request. Most requests are about the same one.
var cachedSweep struct {
	text  string
	sweep *sweep.Sweep
}

// parseCached is sweep.Parse with the cache.
func parseCached(text string) (*sweep.Sweep, error) {
	if cachedSweep.sweep == nil || text != cachedSweep.text {
		s, err := sweep.Parse(text)
		if err != nil {
			return nil, err
		}
		cachedSweep.text, cachedSweep.sweep = text, s
	}
	return cachedSweep.sweep, nil
}

// answerSweep carries out the command in the field "do". All requests except "read" have the text of a sweep.
func answerSweep(request js.Value) (object, error) {
	command := request.Get("do").String()
	if command == "read" {
		text, err := replay.ReadTextCode(request.Get("code").String())
		return object{"text": text}, err
	}

	text := request.Get("text").String()
	s, err := parseCached(text)
	if err != nil {
		return nil, err
	}

	switch command {
	case "open":
		return object{
			"runs": s.RunCount(), "measures": len(s.Measures), "form": plot.Form(texts.Page(), s), "code": replay.TextCode(text),
		}, nil
	case "run":
		return runBatch(s, request.Get("first").Int(), request.Get("count").Int())
	case "link":
		translated := *s
		translated.Title = texts.Say(s.Title)
		link, err := translated.Link(request.Get("run").Int(), request.Get("measure").Int())
		return object{"link": link}, err
	case "csv":
		return object{"csv": resultsOf(s, request).CSV()}, nil
	default:
		r := resultsOf(s, request)
		return object{
			"svg":    plot.SVG(texts.Page(), r, request.Get("width").Int()),
			"tables": plot.HTML(texts.Page(), r), "advice": plot.AdviceHTML(texts.Page(), r),
		}, nil
	}
}

// runBatch executes count runs, from run number first on. It returns their values in the order of sweep.Results.
func runBatch(s *sweep.Sweep, first, count int) (object, error) {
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
	const float64Size = 8
	bytes := make([]byte, float64Size*len(r.Values))
	js.CopyBytesToGo(bytes, js.Global().Get("Uint8Array").New(request.Get("values").Get("buffer")))
	for i := range r.Values {
		r.Values[i] = int64(math.Float64frombits(binary.LittleEndian.Uint64(bytes[float64Size*i:])))
	}
	return r
}
