package view

import (
	"errors"

	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/live/frame"
)

// Bounds of one Events frame. The protocol allows larger ones.
const (
	frameEventsMax    = 8192
	frameTextsMax     = 1024
	frameTextBytesMax = frame.SizeMax / 8 // after this many bytes of texts, the next text begins a new frame
)

// Trace returns the trace of the run. It must not be changed.
func (run *Run) Trace() *trace.Log { return &run.log }

// EncodeFrames encodes a trace as Events frames. The texts come first.
func EncodeFrames(log *trace.Log) (frames [][]byte) {
	const noRequest = 0 // the frames answer no request
	texts := log.Texts()
	for first := 0; first < len(texts); {
		textCount, textBytes := 0, 0
		for first+textCount < len(texts) && textCount < frameTextsMax && textBytes < frameTextBytesMax {
			textBytes += len(texts[first+textCount])
			textCount++
		}
		f := frame.Events{FirstText: uint32(first), Texts: texts[first : first+textCount]}
		frames = append(frames, frame.Append(nil, noRequest, f))
		first += textCount
	}
	for first := 0; first < log.Len(); first += frameEventsMax {
		f := frame.Events{First: uint32(first), Events: log.Events(first, min(first+frameEventsMax, log.Len()))}
		f.FirstText = uint32(len(texts)) // all texts have been sent before
		frames = append(frames, frame.Append(nil, noRequest, f))
	}
	return frames
}

// DecodeFrames returns the run in an Opened frame and in the events, the cutoff and the verdict that follow it.
func DecodeFrames(frames [][]byte, presenterFor func(*spec.Protocol) Presenter) (run *Run, opened frame.Opened, err error) {
	run = new(Run)
	for _, b := range frames {
		_, f, err := frame.Decode(b)
		if err != nil {
			return nil, opened, err
		}
		switch f := f.(type) {
		case frame.Opened:
			run.Open(&f.Protocol, &f.Machine, f.Setup, presenterFor)
			run.Script = f.Script
			opened = f
		case frame.ResponsesChecked:
			run.StoreVerdict(f, CheckProgress{})
		case frame.Cutoff:
			run.Cutoff = f
		case frame.Events:
			if err := run.AddEvents(f.First, f.Events, f.FirstText, f.Texts); err != nil {
				return nil, opened, err
			}
		}
	}
	if run.Protocol == nil {
		return nil, opened, errors.New("there is no run")
	}
	return run, opened, nil
}
