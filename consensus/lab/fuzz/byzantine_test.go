package fuzz

import (
	"fmt"
	"reflect"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim/scenario"
	"parley/consensus/spec"
)

func parse(t *testing.T, text string) scenario.Script {
	t.Helper()
	x, err := scenario.ParseFor(text, catalog.Known())
	if err != nil {
		t.Fatal(err)
	}
	return x
}

// A run keeps so many nodes that its Byzantine nodes are a minority, or fewer than a third if the algorithm tolerates them.
func TestByzantineShrinkLimit(t *testing.T) {
	for _, c := range []struct {
		engine                       string
		nodes, byzantineNodes, least int
	}{{"raft", 7, 0, 2}, {"raft", 7, 1, 3}, {"raft", 7, 2, 5}, {"tendermint", 7, 0, 4}, {"tendermint", 9, 2, 7}, {"tendermint", 5, 2, 5}} {
		x := parse(t, fmt.Sprintf("engine %s\nnodes %d\n", c.engine, c.nodes))
		for id := range consensus.NodeID(c.byzantineNodes) {
			x.Actions = append(x.Actions, scenario.NewByzantine(id+1, spec.TwoFaced, consensus.SetOf(4)), scenario.NewByzantine(id+1, spec.TwoFaced, consensus.SetOf(5)))
		}
		x.Actions = append(x.Actions, scenario.NewByzantine(3, spec.Honest, consensus.NodeSet{}))
		if l := ByzantineNodesOf(&x); l.Count != c.byzantineNodes || len(l.Lies) != min(c.byzantineNodes, 1) || nodeCountMin(&x) != c.least {
			t.Errorf("%+v: the liars are %+v, and %d nodes remain", c, l, nodeCountMin(&x))
		}
	}
}

func TestEachRunHasTheByzantineNodesThatWereAskedFor(t *testing.T) {
	for count, allowed := range map[int]bool{-1: false, 1: true, 2: true, 4: true, 5: false} {
		s, err := New(parse(t, "nodes 5\n").Setup, 1)
		if err != nil {
			t.Fatal(err)
		}
		want := ByzantineNodes{count, []spec.Lie{spec.TwoFaced}}
		if err := s.SetByzantineNodes(want); (err == nil) != allowed {
			t.Errorf("%d liars among 5 nodes: %v", count, err)
		}
		for i := 0; allowed && i < 30; i++ {
			if x := s.drawScript(); !reflect.DeepEqual(ByzantineNodesOf(&x), want) {
				t.Fatalf("a run for %+v is\n%s", want, x.String())
			}
		}
	}
}

func TestForbiddenByzantineNodes(t *testing.T) {
	s, err := New(parse(t, "engine tendermint\nnodes 4\n").Setup, 1)
	if err != nil {
		t.Fatal(err)
	}
	s.ForbidByzantineNodes()
	for range 30 {
		if x := s.drawScript(); ByzantineNodesOf(&x).Count > 0 {
			t.Fatalf("a run is\n%s", x.String())
		}
	}
}

func TestImpossibleByzantineNodes(t *testing.T) {
	for _, c := range []struct {
		byzantineNodes ByzantineNodes
		why            string
	}{
		{ByzantineNodes{Count: 4}, ""},
		{ByzantineNodes{Count: 5}, "with 5 nodes, 1 to 4 can be Byzantine"},
		{ByzantineNodes{Count: -1}, "with 5 nodes, 1 to 4 can be Byzantine"},
		{ByzantineNodes{1, []spec.Lie{spec.Silent, spec.Honest}}, "the lie honest does not apply to Raft"},
	} {
		s, err := New(scenario.Defaults(), 1)
		if err == nil {
			err = s.SetByzantineNodes(c.byzantineNodes)
		}
		if (err == nil) != (c.why == "") || err != nil && err.Error() != c.why {
			t.Errorf("%+v: %v", c.byzantineNodes, err)
		}
	}
}
