package main

import (
	"slices"
	"testing"
)

// elect runs the cluster for a second, and returns its leader.
func elect(t *testing.T, c *cluster) *server {
	t.Helper()
	c.run(1000)
	leaders := c.leaders()
	if len(leaders) != 1 {
		t.Fatalf("there are %d leaders, want 1", len(leaders))
	}
	return leaders[0]
}

func TestElectsALeaderAndKeepsIt(t *testing.T) {
	for _, nodes := range []int{1, 3, 5} {
		c := newCluster(nodes)
		if first, second := elect(t, c).term, elect(t, c).term; first != second {
			t.Errorf("%d nodes went from term %d to %d without a fault", nodes, first, second)
		}
	}
}

func TestReplacesACrashedLeader(t *testing.T) {
	c := newCluster(3)
	old := elect(t, c)
	term := old.term
	old.crash()
	if next := elect(t, c); next.term <= term {
		t.Errorf("the new leader has term %d, and the old one had %d", next.term, term)
	}
	old.start()
	if old.term != term {
		t.Errorf("the old leader starts with term %d, want %d", old.term, term)
	}
}

func TestReplicatesACommand(t *testing.T) {
	t.Skip("remove this line after step 6 of README.md")
	c := newCluster(3)
	elect(t, c).request("set x 1")
	c.run(200)
	for _, s := range c.servers {
		if !slices.Equal(s.applied, []string{"set x 1"}) {
			t.Errorf("node %d has applied %q", s.id, s.applied)
		}
	}
	if len(c.answers) != 1 {
		t.Errorf("the client has got %d answers, want 1", len(c.answers))
	}
}
