package scene

import (
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/web/render/model/view"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/display"
	"parley/web/render/picture/scene/scenetest"
)

// growing is a run in which the cluster gets every kind of member.
const growing = `
option auto-leave off
option lease-reads on
option snapshot-every 3
at 1ms timeout n1
at 50ms request c1: set x 1
at 100ms add n6
at 100ms operator: add-learner n6
at 200ms add n7
at 200ms operator: add-voter n7
at 300ms operator: promote n6, remove n2, remove n3
at 500ms operator: leave-joint
at 600ms pause n4 100ms
at 600ms remove n3
`

// Each mechanism has its symbol, and all parts can be drawn while the cluster grows: also as one moving picture.
func TestMembersAndMechanismsAreDrawn(t *testing.T) {
	const end = 650 * consensus.Millisecond
	run := scenetest.Simulate(t, growing, end)
	var seen []string
	var pictures strings.Builder
	for at := consensus.Time(0); at <= end; at += 10 * consensus.Millisecond {
		s := view.Scene{Run: run, Cursor: run.CursorAt(at), Frontier: end, TimelineSpan: end}
		for _, row := range Legend(&s, true) {
			seen = append(seen, row.Name)
		}
		for _, part := range []string{"ring", "logs", "timeline"} {
			pictures.Write(SVG(part, s, 900, 500, display.Document{}))
		}
	}
	for _, name := range strings.Fields("learner outside unaware half joint lease compacted paused gone") {
		if !slices.Contains(seen, name) {
			t.Errorf("the symbol %s was never there", name)
		}
	}
	for _, text := range []string{"old voters: 6 acks, 4 needed", "new voters: 5 acks, 3 needed", ">both<", ">lease ", ">snapshot to 3<", ">joint<", ">config<"} {
		if !strings.Contains(pictures.String(), text) {
			t.Errorf("no picture has %s", text)
		}
	}
	moving, err := cluster.Animate(view.Scene{Run: run}, 600, 400, cluster.Animation{Until: end})
	if err != nil || !strings.Contains(string(moving), ">N7<") {
		t.Errorf("the moving picture lacks N7: %v", err)
	}
}
