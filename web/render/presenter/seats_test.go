package presenter_test

import (
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/display"
	"parley/web/render/picture/scene/scenetest"
)

// The picture with which a room opens says who runs each node, beside that node and clear of all other texts.
func TestEveryAlgorithmShowsWhoRunsItsNodes(t *testing.T) {
	seats := []cluster.SeatStatus{
		{PersonName: "Ada"}, {PersonName: "Bo", AwayLabel: "asleep"}, {PersonName: "Cy", IsLocal: true},
		{PersonName: "Dmitri Aleksandrovich-Whitfield the Younger of Novgorod"}, {GoneLabel: "closed"}, {PersonName: "Flo"},
	}
	wanted := map[string]int{"Ada": 0, "Bo": 1, "asleep": 1, "Cy": 2, "Dmitri": 3, "closed": 4, "Flo": 5}
	for _, algorithm := range catalog.Algorithms() {
		engine := algorithm.Protocol.Name
		run := scenetest.Simulate(t, "engine "+engine+"\nnodes 6\nclients 2\npace 10/s\nat 300ms crash n5", consensus.Second)
		s := scenetest.SceneAt(run, consensus.Second)
		for _, size := range []display.Point{{X: 390, Y: 340}, {X: 940, Y: 390}, {X: 1400, Y: 800}} {
			var p cluster.Picture
			p.Prepare(nil, size.X, size.Y, &s) // the seats become known later
			p.Seats, p.ForProjector = seats, true
			shapes, nodes := scenetest.Shapes(t, &p, size.X, size.Y, s), p.Prepare(nil, size.X, size.Y, &s).Nodes
			for word, node := range wanted {
				i := slices.IndexFunc(shapes, func(s display.Shape) bool { return slices.Contains(strings.Fields(s.Text), word) })
				if i < 0 {
					t.Errorf("%s at %v lacks %q", engine, size, word)
					continue
				}
				b := textBox(&shapes[i])
				if slices.ContainsFunc(nodes, func(p display.Point) bool { return b.DistanceTo(p) < b.DistanceTo(nodes[node]) }) {
					t.Errorf("%s at %v: %q is nearer to another node", engine, size, word)
				}
				for k := range shapes {
					if other := &shapes[k]; k != i && other.Op == display.OpLabel && textBox(other).Overlaps(b) {
						t.Errorf("%s at %v: %q overlaps %q", engine, size, word, other.Text)
					}
				}
			}
		}
	}
}

// textBox returns the box of a label, from its baseline to the top of its capitals.
func textBox(s *display.Shape) display.Box {
	size := float64(s.Style.FontSize)
	width := display.TextWidth(s.Text, size, display.Sans)
	return display.Box{X: s.Operands[0] - width*float64(s.Style.Align)/2, Y: s.Operands[1] - .7*size, W: width, H: .7 * size}
}
