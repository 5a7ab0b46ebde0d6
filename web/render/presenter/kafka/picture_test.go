package kafka_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/display"
	"parley/web/render/picture/scene/scenetest"
	"parley/web/render/presenter/kafka"
	"parley/web/render/text/narrate"
)

// twoRecords leaves a on all disks, and b committed but unflushed, at 2 s.
const twoRecords = `engine kafka
machine topic
nodes 4
clients 2
latency 10ms jitter 0s patience 5s
at 100ms request c1 via n2: produce a
at 1800ms request c1: produce b
at 1900ms request c2 via n2: fetch 0
`

func TestReplicasTellTheirStory(t *testing.T) {
	const (
		produce = "at 2s request c1: produce c\n"
		slow    = "at 2s cut n2 > n4\n" + produce
		alone   = "at 2s option acks 1\nat 2s partition n2\n" + produce
		tooFew  = "at 2s crash n3\nat 2.2s partition n4\nat 3s request c1: produce c\n"
	)
	for _, c := range []struct {
		faults        string
		ms            consensus.Time
		node          consensus.NodeID
		row, headline string
		label         string // is somewhere in the picture
	}{
		{produce, 2015, 4, "a, b unflushed", "Only N2 has “c”", "fetch 0: a"},
		{"at 2s option acks 1\n" + produce, 2015, 4, "a, b unflushed", "N3 and N4, but acks=1 doesn’t wait", "in sync"},
		{produce, 2025, 2, "a, b unflushed, c unflushed, high watermark 2", "once it gets a fetch from N3 and N4", "fetch"},
		{slow, 2700, 4, "a, b unflushed, lagging", "2 copies of “c” exist, but N2 still waits for N4.", "slow: drops out in"},
		{slow, 3900, 4, "out of sync, a, b", "2 of 3 brokers", "c: confirmed"},
		{slow + "at 2s crash n1\n", 2700, 4, "a, b unflushed", "needs the controller to drop N4", "down: no failover"},
		{tooFew, 3200, 3, "lost power, a, b erased", "Only 1 in sync, 2 needed", "also eligible"},
		{tooFew + "at 3.2s crash n2\n", 3900, 3, "lost power, a, b erased", "offline", "eligible"},
		{alone + "at 2.05s crash n2\n", 2600, 3, "a, b unflushed, c missing, high watermark 2", "is lost", "lost"},
		{tooFew, 3200, 4, "a, b unflushed", "NOT_ENOUGH_REPLICAS", "rejected"},
		{tooFew + "at 3.2s crash n2\n", 3900, 1, "no leader · epoch 2 · in sync: nobody", "offline", "0"},
		{alone, 2365, 2, "replaced, a, b unflushed, c unflushed", "has appointed N3, which doesn’t know", "c: confirmed"},
		{alone, 2500, 3, "a, b unflushed, c missing, high watermark 2", "“produce c” is missing", "but missing"},
		{alone, 2500, 2, "replaced, a, b unflushed, c unflushed", "is missing", "in sync"},
		{alone + "at 2.5s heal all\n", 3000, 2, "a, b unflushed, c lost", "is lost", "but lost"},
		{"at 2s partition n2\n" + produce + "at 2.05s crash n2\n", 2100, 2, "lost power, a, b erased, c erased", "N2", "erased"},
		{"at 2s crash n2\nat 2.1s restart n2\n", 2200, 2, "a, b erased", "N2 has restarted", "b: confirmed"},
		{"at 2s crash n2\nat 2.1s restart n2\n", 3000, 2, "a, b unflushed", "N3 leads", "b: confirmed"},
	} {
		s := scenetest.SceneAt(scenetest.Simulate(t, twoRecords+c.faults, 4*consensus.Second), c.ms*consensus.Millisecond)
		s.Stage = scenario.StageRows
		name, d := fmt.Sprintf("%q at %d ms", c.faults, c.ms), new(cluster.Picture).Prepare(nil, 900, 400, &s)
		scenetest.Expect(t, name, strings.Join(d.Layout.DescribeCard(d.State.Node(c.node)), ", "), c.row)
		if got := narrate.Headline(s.Run, s.Cursor); !strings.Contains(got, c.headline) {
			t.Errorf("%s: the headline is %q, want %q", name, got, c.headline)
		}
		if _, ok := scenetest.LabelsOf(scenetest.Shapes(t, new(cluster.Picture), 900, 400, s))[c.label]; !ok {
			t.Errorf("%s: the picture lacks %q", name, c.label)
		}
	}
}

func TestTheWatermarkStaysInViewAtAllSizes(t *testing.T) {
	const script = "engine kafka\nmachine topic\nnodes %d\nclients 3\npace 20/s\noption acks 1\nat 500ms crash n2\nat 1.2s restart n2\n"
	for _, nodes := range []int{2, 4, 10} {
		run := scenetest.Simulate(t, fmt.Sprintf(script, nodes), 2*consensus.Second)
		for ms := consensus.Time(0); ms < 2000; ms += 170 {
			s := scenetest.SceneAt(run, ms*consensus.Millisecond)
			s.Stage = scenario.StageRows
			for _, size := range scenetest.Sizes[:len(scenetest.Sizes)-2] { // the last two have no room for a row
				name, r := fmt.Sprintf("ring of %d at %d ms", nodes, ms), new(cluster.Picture)
				shapes := scenetest.Shapes(t, r, size[0], size[1], s)
				scenetest.Check(t, name, shapes, size[0], size[1])
				d := r.Prepare(nil, size[0], size[1], &s).Layout.(*kafka.Layout)
				_, x := d.MarkerBox(0)
				watermark, end := d.Offsets()
				for offset := range end {
					i := slices.IndexFunc(shapes, func(s display.Shape) bool { return s.Text == fmt.Sprint(offset) })
					if isNext := offset == watermark; i < 0 && isNext || i >= 0 && (shapes[i].Operands[0] < x) != (offset < watermark) {
						t.Fatalf("%s, %v: offset %d is hidden, or on the wrong side of the watermark %d", name, size, offset, watermark)
					}
				}
			}
		}
	}
}

func TestTheWatermarkAvoidsTheLabelOfASet(t *testing.T) {
	run := scenetest.Simulate(t, twoRecords+"at 2s crash n2\nat 2.2s crash n4\n", 4*consensus.Second)
	s := scenetest.SceneAt(run, 3500*consensus.Millisecond)
	s.Stage = scenario.StageRows
	d := new(cluster.Picture).Prepare(nil, 390, 256, &s).Layout.(*kafka.Layout)
	_, x := d.MarkerBox(0)
	label := d.SetLabelBox(0)
	if x < label.X || x > label.X+label.W {
		t.Fatal("the label is not in the way")
	}
	for _, line := range scenetest.Shapes(t, new(cluster.Picture), 390, 256, s) {
		if p, y := line.Operands, label.Center().Y; line.Op == display.OpLine && p[0] == x && p[1] < y && y < p[3] {
			t.Errorf("the line %v crosses the label %v", p, label)
		}
	}
}
