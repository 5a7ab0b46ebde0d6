package cluster_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/web/render/model/view"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/display"
	"parley/web/render/picture/scene/scenetest"
	"parley/web/render/text/wording"
)

func TestPillsCoverNothingAndDoNotFlicker(t *testing.T) {
	const step = consensus.Millisecond / 2
	run := scenetest.Simulate(t, scenetest.Troubled, 700*consensus.Millisecond)
	for _, size := range [][2]float64{{980, 420}, {390, 320}} {
		appearances, before := map[uint32]int{}, map[uint32]display.Box{}
		for at := 150 * consensus.Millisecond; at < 700*consensus.Millisecond; at += step {
			pills, layout := pillsAt(&view.Scene{Run: run, Cursor: run.CursorAt(at)}, size[0], size[1])
			for id, b := range pills {
				if _, was := before[id]; !was {
					appearances[id]++
				}
				for other, c := range pills {
					if other != id && b.Overlaps(c) {
						t.Fatalf("at %v and %v the pills %d and %d overlap", size, at, id, other)
					}
				}
				if slices.ContainsFunc(layout.Nodes, func(p display.Point) bool { return b.DistanceTo(p) < layout.NodeRadius }) {
					t.Fatalf("at %v and %v pill %d covers a node", size, at, id)
				}
				if appearances[id] > 3 || run.IsHeartbeat(id) {
					t.Fatalf("at %v and %v the pill %q appears for time %d", size, at, wording.SentLabel(run, id).Text, appearances[id])
				}
			}
			before = pills
		}
		if len(appearances) < 50 {
			t.Errorf("only %d messages had a label at %v", len(appearances), size)
		}
	}
}

const paxosDuel = `engine synod
nodes 3
clients 2
at 0s manual
at 0s request c1 via n1: propose 1 red
at 0s request c2 via n3: propose 1 blue
`

func TestRivalBallotsHaveTheColorsOfTheirValues(t *testing.T) {
	s := scenetest.SceneAt(scenetest.Simulate(t, paxosDuel, consensus.Second), consensus.Second)
	d := new(cluster.Picture).Prepare(nil, 900, 500, &s)
	hues := map[string]int{}
	for _, m := range d.Messages() {
		hues[m.Label.Text] = m.Label.Hue(s.Run, m.Term, m.SentAt)
	}
	scenetest.Expect(t, "hues", fmt.Sprint(hues), "map[prepare 1.N1:10 prepare 1.N3:1]")
}

func TestCrowdedLinksCountTheirMessages(t *testing.T) {
	script := "engine zab\nnodes 3\nat 0s manual\n" + strings.Repeat("at 50ms timeout n1\n", 8)
	for _, stage := range []scenario.Stage{"", scenario.StageRows} {
		s := scenetest.SceneAt(scenetest.Simulate(t, script, consensus.Second), consensus.Second)
		s.Stage = stage
		counts := slices.DeleteFunc(scenetest.Shapes(t, new(cluster.Picture), 390, 330, s), func(s display.Shape) bool { return s.Text != "9" })
		if len(counts) != 2 {
			t.Errorf("stage %q: %d links count N1's nine votes, want 2", stage, len(counts))
		}
	}
}
