package catalog_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/catalog/catalogtest"
	"parley/consensus/spec"
	"parley/internal/tier"
)

// A majority is enough to serve the clients, so no verdict notices a node that stays behind. Nor would a test that stops the
// load first: what keeps the node behind may be the load itself.
func TestSampledANodeCatchesUpUnderLoad(t *testing.T) {
	promisesNothing := map[string]string{
		"caspaxos": "a register is repaired only when it is used",
		"quorum":   "a register is repaired only when it is used, or while a hint lasts",
		"hdfs":     "a JournalNode that has missed an edit is skipped until the next segment",
	}
	seeds := tier.Scaled(t, tier.Sample[uint64](6, 60), 600)
	for _, a := range catalog.Algorithms() {
		if promisesNothing[a.Protocol.Name] != "" {
			continue
		}
		for seed := range seeds {
			t.Run(fmt.Sprint(a.Protocol.Name, "/", seed), func(t *testing.T) { testCatchUp(t, a, seed) })
		}
	}
}

func testCatchUp(t *testing.T, a spec.Algorithm, seed uint64) {
	r, p := rand.New(rand.NewPCG(seed, 0)), a.Protocol
	nodeCount := catalogtest.Setup(p).Nodes
	c := startCluster(t, a, fmt.Sprintf("seed %d\nnodes %d\nclients 4\npace %d/s\n", seed, nodeCount, 50+r.IntN(50))+
		optionLines(p, r.Int64N(5), "snapshot-every"))
	c.run(consensus.Second)

	lagging := consensus.NodeID(nodeCount)
	if lagging == c.leaderAmong(c.nodes()) {
		lagging--
	}
	c.act("latency n%d %dms", lagging, 5+r.IntN(56))
	outage := consensus.Duration(200+r.IntN(2000)) * consensus.Millisecond
	if r.IntN(3) == 0 {
		c.act("partition n%d", lagging)
		c.run(outage)
		c.act("heal all")
	} else {
		c.act("crash n%d", lagging)
		c.run(outage)
		c.act("restart n%d", lagging)
	}

	// The node is always a few messages behind, so it is compared with where the others were a little earlier.
	c.run(3 * consensus.Second)
	want := c.highestCommit(c.nodes())
	c.run(consensus.Second)
	if c.highestCommit(c.nodes()) <= want {
		c.fatalf("the load has stopped at index %d", want)
	}
	if got := c.highestCommit(consensus.SetOf(lagging)); got < want {
		c.fatalf("%v is at index %d, and the others were at %d a second ago", lagging, got, want)
	}
}

func (c cluster) highestCommit(nodes consensus.NodeSet) (highest consensus.Index) {
	for _, id := range nodes.Members() {
		s, _ := c.Inspect(id)
		highest = max(highest, s.Commit, s.Applied)
		if c.Protocol().AllowsDuplicates() { // A record counts as soon as it is stored.
			highest = max(highest, consensus.Index(len(s.Entries)))
		}
	}
	return highest
}
