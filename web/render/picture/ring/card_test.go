package ring_test

import (
	"testing"

	"parley/consensus"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/scene/scenetest"
)

func TestAnAcceptorThatHoldsAWriteIsNotEmpty(t *testing.T) {
	const script = "engine multipaxos\nnodes 3\nclients 2\nlatency 10ms jitter 0s\nat 0s timeout n1\n" +
		"at 100ms request c1 via n1: set x 1\nat 122ms request c2 via n1: set y 2\n"
	run := scenetest.Simulate(t, script, consensus.Second)
	for at, want := range map[consensus.Time]bool{115: true, 125: false, 135: false} { // x=1 arrives at 120 ms
		shapes := scenetest.Shapes(t, new(cluster.Picture), 900, 500, scenetest.SceneAt(run, at*consensus.Millisecond))
		if _, got := scenetest.LabelsOf(shapes)["empty"]; got != want {
			t.Errorf("after %d ms, a node is called empty: %t", at, got)
		}
	}
}
