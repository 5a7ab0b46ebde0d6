// Package catalogtest adds an engine of an earlier epoch to the catalog, so that tests can play old links.
package catalogtest

import (
	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/raft"
)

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
