package scene

import (
	"cmp"
	"errors"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/web/render/model/playback"
	"parley/web/render/model/view"
	"parley/web/render/picture/flow"
)

// An Excerpt selects what a still of the message flow shows: the range from T to Until, or with only one of them the
// start up to that moment, or with neither the whole run.
type Excerpt struct {
	T, Until string         // see playback.ParseNamedMoment
	RunEnd   consensus.Time // where the whole run ends
	Detail   string         // one of scenario.Details; "" folds only as far as the size requires
}

// HasFlow reports whether a comma-separated list of views shows the message flow.
func HasFlow(views string) bool {
	_, stage := scenario.SplitViews(views)
	return stage == scenario.StageFlow
}

// LastMoment returns the moment at which the excerpt ends, written like T.
func (e Excerpt) LastMoment() string { return cmp.Or(e.Until, e.T, scenario.FormatSpan(e.RunEnd)) }

// Still returns the scene of the excerpt. The run must have reached LastMoment. The error is a sentence without a full stop.
func (e Excerpt) Still(run *view.Run, markers []scenario.Marker) (view.Scene, error) {
	last, err := playback.ParseNamedMoment(e.LastMoment(), &run.Setup, markers)
	if err != nil {
		return view.Scene{}, err
	}
	s := Still(run, playback.Cursor(run, last))
	s.Stage, s.FlowDetail = scenario.StageFlow, e.Detail
	if e.T == "" || e.Until == "" {
		return s, nil
	}
	first, err := playback.ParseNamedMoment(e.T, &run.Setup, markers)
	if err != nil {
		return view.Scene{}, err
	}
	s.FlowStart = playback.Cursor(run, first).T
	if s.FlowStart > s.Cursor.T {
		return view.Scene{}, errors.New("the time range ends before it begins")
	}
	return s, nil
}

// FlowForPrint returns the scene and the size of a file that has only the message flow. The picture is as high as its
// contents, up to heightMax pixels. A width or heightMax of 0 suits a page, though a chosen detail may take several.
func FlowForPrint(s view.Scene, width, heightMax float64) (printed view.Scene, w, h float64) {
	const pageWidth, pageHeight, detailedHeight = 900, 600, 4000
	if s.FlowDetail != "" {
		heightMax = cmp.Or(heightMax, detailedHeight)
	}
	s.IsForPrint = true
	w, h, _ = flowStill(&s).Size(&s, cmp.Or(width, pageWidth), cmp.Or(heightMax, pageHeight))
	return s, w, h
}

func flowStill(s *view.Scene) flow.Still {
	details := map[string]flow.Detail{"messages": flow.Messages, "rounds": flow.Rounds}
	return flow.Still{From: s.FlowStart, Detail: details[s.FlowDetail]}
}
