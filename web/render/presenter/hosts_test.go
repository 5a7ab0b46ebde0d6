package presenter_test

import (
	"slices"
	"strconv"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim/scenario"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/display"
	"parley/web/render/picture/scene/scenetest"
)

func TestEveryAlgorithmNamesItsHostsBesideTheirNodes(t *testing.T) {
	const script = "\nhosts host-1 host-2 host-3 host-4 host-5 host-6\nclients 2\npace 10/s\nat 300ms crash host-5"
	for _, algorithm := range catalog.Algorithms() {
		engine := algorithm.Protocol.Name
		s := scenetest.SceneAt(scenetest.Simulate(t, "engine "+engine+script, consensus.Second), consensus.Second)
		for _, s.Stage = range []scenario.Stage{scenario.StageRing, scenario.StageRows} {
			for _, size := range []display.Point{{X: 360, Y: 300}, {X: 720, Y: 300}, {X: 1400, Y: 800}} {
				var p cluster.Picture
				shapes, nodes := scenetest.Shapes(t, &p, size.X, size.Y, s), p.Prepare(nil, size.X, size.Y, &s).Nodes
				for node, own := range nodes {
					host := "host-" + strconv.Itoa(node+1)
					i := slices.IndexFunc(shapes, func(s display.Shape) bool { return slices.Contains(strings.Fields(s.Text), host) })
					if i < 0 {
						t.Errorf("%s as %v at %v lacks %s", engine, s.Stage, size, host)
						continue
					}

					b := textBox(&shapes[i])
					if slices.ContainsFunc(nodes, func(p display.Point) bool { return b.DistanceTo(p) < b.DistanceTo(own) }) {
						t.Errorf("%s as %v at %v: %s is nearer to another node", engine, s.Stage, size, host)
					}
					for k := range shapes {
						if other := &shapes[k]; k != i && other.Op == display.OpLabel && textBox(other).Overlaps(b) {
							t.Errorf("%s as %v at %v: %s overlaps %q", engine, s.Stage, size, host, other.Text)
						}
					}
				}
			}
		}
	}
}

func TestKafkaKeepsItsColumnsBesideItsHosts(t *testing.T) {
	labels := func(nodes string, width float64) (all []string) {
		run := scenetest.Simulate(t, "engine kafka\nclients 4\npace 20/s\n"+nodes, consensus.Second)
		depth := 0 // messages are in no group
		for _, s := range scenetest.Shapes(t, new(cluster.Picture), width, 300, scenetest.SceneAt(run, consensus.Second)) {
			switch {
			case s.Op == display.OpGroup:
				depth++
			case s.Op == display.OpUngroup:
				depth--
			case s.Op == display.OpLabel && depth > 0:
				all = append(all, s.Text)
			}
		}
		return all
	}

	hosts := []string{"kraft-1", "kafka-1", "kafka-2", "kafka-3"}
	for _, width := range []float64{360, 720} {
		got, want := labels("hosts "+strings.Join(hosts, " "), width), append(labels("nodes 4", width), hosts...)
		slices.Sort(got)
		slices.Sort(want)
		scenetest.Expect(t, "the labels", strings.Join(got, "|"), strings.Join(want, "|"))
	}
}
