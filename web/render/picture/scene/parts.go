package scene

import (
	"parley/consensus/sim/scenario"
	"parley/web/render/model/view"
	"parley/web/render/picture"
	"parley/web/render/picture/cache"
	"parley/web/render/picture/chain"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/display"
	"parley/web/render/picture/flow"
	"parley/web/render/picture/logs"
	"parley/web/render/picture/spans"
	"parley/web/render/picture/timeline"
	"parley/web/render/picture/viewpoint"
	"parley/web/render/text/wording"
)

// A part is something that a figure can show: a picture or a panel of text.
type part struct {
	name   string                 // as in scenario.Views
	title  func(*view.Run) string // its heading in a figure with several parts; nil for none
	height func(*Figure) int      // in a figure, in CSS pixels; nil for a stage, which gets the ring's place

	picture  func() picture.Picture     // returns a new picture; nil for a panel of text
	onPage   bool                       // the picture is drawn on the page's background rather than on a panel
	describe func(*view.Scene) []string // describes the picture for screen readers; may be nil

	write func(*textWriter, *view.Scene) // writes a panel of text
}

// parts lists all parts in the order in which a figure stacks them.
var parts = []part{
	{
		name: "ring", picture: func() picture.Picture { return new(cluster.Picture) }, onPage: true, describe: cluster.Describe,
		height: func(f *Figure) int { return ringHeight + ringExtraPerNode*max(0, f.NodeCount-5) },
	},
	{
		name: "logs", picture: func() picture.Picture { return new(logs.Logs) }, title: wording.LogsTitle,
		height: func(f *Figure) int { return int(logs.HeightOf(f.NodeCount, f.HasChoices)) },
	},
	{
		name: "timeline", picture: func() picture.Picture { return &timeline.Timeline{EventIndex: new(timeline.EventIndex)} },
		title:  func(run *view.Run) string { return run.Lang.Get("timeline.title") },
		height: func(f *Figure) int { return timelineAxisAndMargin + figureLaneHeight*(f.NodeCount+f.ClientCount) },
	},
	{name: "flow", picture: func() picture.Picture { return new(flow.Picture) }, onPage: true},
	{name: "rows", picture: func() picture.Picture { return new(cluster.Picture) }, onPage: true, describe: cluster.Describe},
	{name: "spans", picture: func() picture.Picture { return new(spans.Spans) }, onPage: true, describe: cluster.Describe},
	{name: "chain", picture: func() picture.Picture { return new(chain.Chain) }, onPage: true, describe: cluster.Describe},
	{name: "cache", picture: func() picture.Picture { return new(cache.Cache) }, onPage: true, describe: cache.Describe},
	{name: "node", picture: func() picture.Picture { return new(viewpoint.Picture) }, onPage: true, describe: viewpoint.Describe},
	{
		name: "feed", write: (*textWriter).writeFeed,
		title:  func(run *view.Run) string { return run.Lang.Get("why.title") },
		height: func(*Figure) int { return feedHeight },
	},
	{name: "inspector", write: (*textWriter).writeNodes, height: func(*Figure) int { return panelHeight }},
	{name: "pseudocode", write: (*textWriter).writeCode, height: func(*Figure) int { return panelHeight }},
}

// partNamed returns the part with the given name, or the zero part.
func partNamed(name string) part {
	name = scenario.BaseView(name)
	for _, p := range parts {
		if p.name == name {
			return p
		}
	}
	return part{}
}

// Pictures returns the names that [Draw] and [SVG] accept. The first is the default.
func Pictures() (names []string) {
	for _, p := range parts {
		if p.picture != nil {
			names = append(names, p.name)
		}
	}
	return names
}

// IsPicture reports whether name is one of [Pictures], or a [scenario.NodeStage].
func IsPicture(name string) bool { return partNamed(name).picture != nil }

// NewStage returns a new picture for one of scenario.Stages, and nil for any other name. The rows need none:
// the ring draws them.
func NewStage(name scenario.Stage) (stage picture.Stage) {
	if p := partNamed(string(name)); p.picture != nil {
		stage, _ = p.picture().(picture.Stage)
	}
	return stage
}

// Draw draws one of [Pictures] at w by h pixels. Any other name yields an empty drawing. The scene's stage, if
// it has one, replaces the ring.
func Draw(name string, s view.Scene, w, h float64) display.Drawing {
	if name == "ring" {
		name = string(view.ResolveStage(s.Run, s.Stage))
	}
	if scenario.IsStage(name) {
		s.Stage = scenario.Stage(name)
	}
	p, theme := partNamed(name), display.PanelTheme(s.Dark)
	if p.onPage && !s.IsForPrint {
		theme = display.PageTheme(s.Dark)
	}
	return display.NewDrawing(theme, func(l *display.List) {
		if p.picture == nil {
			return
		}
		drawn := p.picture()
		if f, ok := drawn.(*flow.Picture); ok {
			f.SetStill(flowStill(&s))
		}
		drawn.Draw(l, w, h, &s)
	})
}
