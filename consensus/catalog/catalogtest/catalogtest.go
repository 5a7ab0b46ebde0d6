// Package catalogtest helps tests that range over the catalog, or that play old links.
package catalogtest

import (
	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/raft"
	"parley/consensus/sim/scenario"
)

// Setup returns the default setup for an algorithm, with enough nodes to fill its tiers. Five nodes would leave HDFS only two
// JournalNodes, so that every majority would include both.
func Setup(p *consensus.Protocol) scenario.Setup {
	s := scenario.Defaults()
	s.Engine, s.Nodes = p.Name, max(s.Nodes, p.UsualNodes())
	return s
}

// EarlierEngine is the line of a script that runs the engine of KeepEarlierRaft.
const EarlierEngine = "engine raft epoch 77 world 1\n"

// KeepEarlierRaft adds a Raft of another epoch to the catalog. That Raft uses another seed for its timeouts, so its
// runs differ from the start. Call it from init.
func KeepEarlierRaft() {
	catalog.Earlier = append(catalog.Earlier, catalog.Row{Watch: catalog.WatchLogs, Algorithm: func() consensus.Algorithm {
		a := raft.Algorithm()
		protocol := *a.Protocol
		protocol.Epoch = 77 // as in EarlierEngine
		a.Protocol = &protocol
		a.New = func(c consensus.Config) consensus.Engine {
			c.Seed++
			return raft.Algorithm().New(c)
		}
		return a
	}})
}
