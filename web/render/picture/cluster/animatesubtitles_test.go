package cluster_test

import (
	"encoding/xml"
	"math"
	"slices"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/web/render/model/playback"
	"parley/web/render/model/view"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/display"
	"parley/web/render/picture/scene/scenetest"
)

// While a subtitle is shown, nothing moves, and the nodes read as in a still picture of its moment.
func TestAnimationRestsAtSubtitles(t *testing.T) {
	const ms, second = consensus.Millisecond, consensus.Second
	subtitles := []playback.Subtitle{
		{At: 200 * ms, Text: "opening", RealTime: 3 * second},
		{At: 300 * ms, Text: "middle", RealTime: 4 * second},
		{At: 400 * ms, Text: "closing", RealTime: 2 * second},
	}
	for engine, stage := range map[string]scenario.Stage{"raft": "", "kafka": scenario.StageRows, "redis": scenario.StageRows, "zab": scenario.StageRows, "quorum": scenario.StageRows} {
		run := scenetest.Simulate(t, "engine "+engine+"\nnodes 6\nclients 1\npace 20/s\nat 300ms crash n5\nat 400ms crash n4", 401*ms)
		s := view.Scene{Run: run, Stage: stage, Motionless: true}
		b, err := cluster.Animate(s, 640, 480, cluster.Animation{
			Document: display.Document{Scheme: display.Light}, From: 200 * ms, Until: 400 * ms, Duration: 2 * second, Subtitles: subtitles,
		})
		if err != nil {
			t.Fatal(engine, err)
		}
		var svg scenetest.Element
		if err := xml.Unmarshal(b, &svg); err != nil {
			t.Fatal(err)
		}
		live := svg.Children[slices.IndexFunc(svg.Children, func(e scenetest.Element) bool { return e.Get("class") == "live" })]
		look := func(u float64) (words []string, traveled float64) {
			for _, g := range live.Children {
				for _, e := range g.Children {
					if e.XMLName.Local == "text" && seen(t, &g, u) {
						words = append(words, e.Text)
					} else if e.XMLName.Local == "animateMotion" {
						traveled += at(t, &e, "keyPoints", u)
					}
				}
			}
			return words, traveled
		}
		for i, span := range [][2]float64{{.001, .299}, {.301, .699}, {.801, .999}} { // of ten seconds
			words, before := look(span[0])
			later, after := look(span[1])
			if rests := math.Abs(after-before) < .001; rests != (i > 0) {
				t.Errorf("%s, subtitle %d: the messages travel from %v to %v", engine, i, before, after)
			}
			for k, subtitle := range subtitles {
				if slices.Contains(words, subtitle.Text) != (k == i) || slices.Contains(later, subtitle.Text) != (k == i) {
					t.Errorf("%s, subtitle %d: shows %q, then %q", engine, i, words, later)
				}
			}
			var l display.List
			l.Begin()
			s.Cursor = run.CursorAt(subtitles[i].At)
			d := new(cluster.Picture).Prepare(&l, 640, 480, &s)
			d.Layout.DrawBackdrop()
			for k, p := range d.Nodes {
				d.DrawNode(&d.State.Nodes[k], p)
			}
			for _, shape := range l.Shapes() {
				if i > 0 && shape.Op == display.OpText && shape.Text != "" && !slices.Contains(words, shape.Text) {
					t.Errorf("%s, subtitle %d: %q is not among %q", engine, i, shape.Text, words)
				}
			}
		}
	}
}
