package poster_test

import (
	"fmt"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/spec"
	"parley/server/picture/poster"
)

func start(t *testing.T, text string, disks map[consensus.NodeID][]byte) *sim.World {
	t.Helper()
	script, err := scenario.ParseFor(text, catalog.Known())
	if err != nil {
		t.Fatal(err)
	}
	script.Setup.Disks = disks
	w, err := catalog.Start(script)
	if err != nil {
		t.Fatal(err)
	}
	return w
}

// The engines are the judges: the disks of their own runs are never called unreachable, but one of them alone is.
func TestUnreachableLogs(t *testing.T) {
	for _, algorithm := range catalog.Algorithms() {
		if _, err := algorithm.EncodeDisk(spec.Disk{}); err != nil {
			continue // it has no initial disks
		}
		p := algorithm.Protocol
		setup := "engine " + p.Name + "\nnodes 5\n"
		if p.Name == "primary-backup" {
			setup += "option votes 3\n" // by default, a backup needs no quorum
		}
		isBlamed := func(disks map[consensus.NodeID][]byte) bool {
			w := start(t, setup, disks)
			w.RunUntil(consensus.Second, 0)
			_, events := w.Drain()
			notes, err := poster.LostGuarantees(w, events, true /* hasFailed */)
			if err != nil {
				t.Fatal(err)
			}
			return strings.Contains(strings.Join(notes, " "), "No real run")
		}

		for seed := 1; seed <= 5; seed++ {
			w := start(t, setup+fmt.Sprintf("seed %d\npace 10/s\nat 500ms crash n%[1]d\n", seed), nil)
			w.RunUntil(2*consensus.Second, 0)
			disks := map[consensus.NodeID][]byte{}
			for _, id := range consensus.FirstNodes(5).Members() {
				disks[id] = w.Disk(id)
			}

			if isBlamed(disks) {
				t.Errorf("%s, seed %d: the disks of a real run are called unreachable", p.Name, seed)
			}
			survivor := consensus.NodeID(1 + seed%5)
			isOnlyCause := p.Name != "primary-backup" && p.Name != "synod" // one fails by itself, the other has ballots per slot
			if isBlamed(map[consensus.NodeID][]byte{survivor: disks[survivor]}) != isOnlyCause {
				t.Errorf("%s, seed %d: the disk of %v alone is judged wrongly", p.Name, seed, survivor)
			}
		}
	}
}
