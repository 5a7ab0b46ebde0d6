package presenter_test

import (
	"fmt"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/model/view/viewtest"
	"parley/web/render/text/shape"
)

func TestTheDiskOfADownNodeNeverChanges(t *testing.T) {
	t.Run("later slots are chosen", func(t *testing.T) {
		run := viewtest.Open(t, "engine multipaxos\nnodes 5\nclients 1\nat 0s timeout n3\n"+
			"at 100ms request c1 via n3: set x 1\nat 300ms request c1 via n3: set d 1\nat 320ms crash n3\n"+
			"at 1s request c1: set e 1\nat 1200ms request c1: set f 1\n").Until(2 * consensus.Second).Run
		checkDownNodes(t, run)
		if disk := shownDisk(run, run.Len(), 3); !strings.Contains(disk, "chip d=1") {
			t.Errorf("N3 has accepted d=1, but shows %s", disk)
		}
	})

	for _, a := range catalog.Algorithms() {
		t.Run(a.Protocol.Name, func(t *testing.T) {
			setup := "engine " + a.Protocol.Name + "\nclients 3\npace 30/s\npatience 200ms\nloss 2%\ntorn 30%\n"
			nodeCount := viewtest.Open(t, setup).Run.Setup.Nodes
			for seed := range uint64(3) {
				r := consensus.Rand(seed)
				script := setup + fmt.Sprintf("seed %d\n", seed+1)
				for at := int64(1000); at < 4000; at += 1000 {
					node, crash := 1+r.Below(int64(nodeCount)), at+r.Below(300)
					script += fmt.Sprintf("at %dms crash n%d\nat %dms restart n%[2]d\n", crash, node, crash+300+r.Below(400))
				}
				checkDownNodes(t, viewtest.Open(t, script).Until(4*consensus.Second).Run)
			}
		})
	}
}

// checkDownNodes compares what each down node shows with what it showed when it crashed.
func checkDownNodes(t *testing.T, run *view.Run) {
	t.Helper()
	const eventsPerComparison = 7
	atCrash, comparisons := map[consensus.NodeID]string{}, 0
	for i := range run.Len() {
		switch e := run.Event(i); e.Kind {
		case trace.Crash:
			atCrash[e.Node] = shownDisk(run, i+1, e.Node)
		case trace.Boot:
			delete(atCrash, e.Node)
		}
		if i%eventsPerComparison != 0 {
			continue
		}

		for id, want := range atCrash {
			comparisons++
			if got := shownDisk(run, i+1, id); got != want {
				t.Fatalf("seed %d, %v: %v crashed with\n%s\nand now shows\n%s", run.Setup.Seed, run.Event(i).T, id, want, got)
			}
		}
	}
	if comparisons == 0 {
		t.Error("no node was down")
	}
}

// shownDisk describes a node's card, its promises and its row of the logs.
func shownDisk(run *view.Run, eventCount int, id consensus.NodeID) string {
	m := shape.Moment{Run: run, Cursor: run.CursorAfter(eventCount), State: run.State(eventCount)}
	s, n := shape.Of(run), m.State.Node(id)

	shown := fmt.Sprint(m.Data(n, 1).Lines, m.Data(n, 3).Lines, s.Promises(m, n))
	for _, c := range s.Chips(m, n) {
		shown += fmt.Sprintf(" %s %s", c.Kind, c.Text)
	}
	for i := s.Len(m, n); i > n.SnapshotIndex; i-- {
		if c := s.Cell(m, n, i); c.HasEntry {
			shown += fmt.Sprintf(" %d:%d:%s", i, c.Term, c.Text)
		}
	}
	return shown
}
