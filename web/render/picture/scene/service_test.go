package scene

import (
	"slices"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog/library"
	"parley/web/render/model/view"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/display"
	"parley/web/render/picture/scene/scenetest"
	"parley/web/render/picture/timeline"
)

const ms = consensus.Millisecond

// The ring and the timeline say how long a client is paused, what the storage holds, and that
// exclusion was lost.
func TestAPausedClientAndTheStorageAreDrawn(t *testing.T) {
	_, script, _ := library.Find("raft-lock-paused")
	run := scenetest.Simulate(t, script, 800*ms)
	ring, lanes := &cluster.Picture{}, &timeline.Timeline{EventIndex: new(timeline.EventIndex)}
	for _, c := range []struct {
		at       consensus.Time
		ring     []string
		lost     string
		timeline string
	}{
		{300 * ms, []string{"paused 400\u202fms", "report: c1"}, "", "paused 400\u202fms"},
		{500 * ms, []string{"paused 400\u202fms", "report: c2"}, "", "paused 400\u202fms"},
		{700 * ms, []string{"report: c1"}, "yes", "storage"},
	} {
		s := view.Scene{Run: run, Cursor: run.CursorAt(c.at), Frontier: c.at, TimelineStart: 150 * ms, TimelineSpan: 600 * ms}
		var list display.List
		draw := func(p interface {
			Draw(*display.List, float64, float64, *view.Scene)
		}) (said []string, lost string) {
			list.Begin()
			p.Draw(&list, 900, 420, &s)
			for _, x := range list.Shapes() {
				said = append(said, x.Text)
				if i := slices.Index(x.Attributes, "data-lost"); i >= 0 {
					lost = x.Attributes[i+1]
				}
			}
			return said, lost
		}
		said, lost := draw(ring)
		for _, want := range c.ring {
			if !slices.Contains(said, want) {
				t.Errorf("at %v the ring does not say %q: %q", c.at, want, said)
			}
		}
		if lost != c.lost {
			t.Errorf("at %v the storage has lost exclusion: %q, want %q", c.at, lost, c.lost)
		}
		if said, _ := draw(lanes); !slices.Contains(said, c.timeline) {
			t.Errorf("at %v the timeline does not say %q: %q", c.at, c.timeline, said)
		}
		at := ring.Prepare(nil, 900, 420, &s).Service
		if pick := ring.Pick(at, 20, 900, 420, &s); pick.Node != consensus.Service {
			t.Errorf("at %v a click on the storage selects %+v", c.at, pick)
		}
		for _, away := range []display.Point{{X: at.X + 80, Y: at.Y}, {X: at.X, Y: at.Y - 40}} {
			if ring.Pick(away, 20, 900, 420, &s).Node == consensus.Service {
				t.Errorf("at %v a click at %v selects the storage at %v", c.at, away, at)
			}
		}
	}
}
