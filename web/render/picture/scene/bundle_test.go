package scene

import (
	"strconv"
	"testing"

	"parley/consensus"
	"parley/web/render/model/view"
	"parley/web/render/picture/display"
	"parley/web/render/picture/logs"
	"parley/web/render/picture/scene/scenetest"
	"parley/web/render/picture/timeline"
)

// Nine nodes under load, on a small laptop: all rows of the logs are seen, and a timeline of some seconds
// has a bar for each node instead of thousands of lines.
func TestNineNodesUnderLoadStayLegible(t *testing.T) {
	const end = 5 * consensus.Second
	run := scenetest.Simulate(t, "engine raft\nnodes 9\nclients 9\nseed 3\npace 200/s\n", end)
	draw := func(p interface {
		Draw(*display.List, float64, float64, *view.Scene)
	}, w, h float64, span consensus.Time) []display.Shape {
		s := view.Scene{Run: run, Cursor: run.CursorAt(end), Frontier: end, TimelineStart: end - span, TimelineSpan: span, Selected: view.Pick{T: -1}, Hover: view.Pick{T: -1}}
		var list display.List
		list.Begin()
		p.Draw(&list, w, h, &s)
		return list.Shapes()
	}
	names := 0
	for _, shape := range draw(&logs.Logs{}, 440, 124, 0) {
		if shape.Op == display.OpLabel && shape.Text == "N"+strconv.Itoa(names+1) {
			if names++; shape.Operands[1] > 124 {
				t.Errorf("%s stands below the logs, at %v", shape.Text, shape.Operands)
			}
		}
	}
	if names != 9 {
		t.Errorf("%d of 9 rows are seen", names)
	}

	count := func(span consensus.Time) (lines int, bars map[float64]int) {
		bars = map[float64]int{}
		for _, shape := range draw(&timeline.Timeline{EventIndex: new(timeline.EventIndex)}, 620, 124, span) {
			switch shape.Op {
			case display.OpLine:
				lines++
			case display.OpRect:
				bars[shape.Operands[1]+shape.Operands[3]/2]++
			}
		}
		return lines, bars
	}
	if lines, bars := count(2 * consensus.Second); lines > 200 || len(bars) < 9 {
		t.Errorf("2 s have %d lines, and bars on %d lanes", lines, len(bars))
	}
	if lines, bars := count(20 * consensus.Millisecond); lines < 20 || len(bars) > 8 {
		t.Errorf("20 ms have %d lines, and bars on %d lanes", lines, len(bars))
	}
}
