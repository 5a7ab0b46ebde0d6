// Package registrytest adds an engine of an earlier epoch to the registry, so that tests can play old links.
package registrytest

import (
	"parley/consensus"
	"parley/consensus/raft"
	"parley/consensus/registry"
)

// EarlierEngine is the line of a script that runs the engine of KeepEarlierRaft.
const EarlierEngine = "engine raft epoch 77 world 1\n"

// KeepEarlierRaft adds a Raft of another epoch to the registry. That Raft uses another seed for its timeouts, so its
// runs differ from the start. Call it from init.
func KeepEarlierRaft() {
	registry.Earlier = append(registry.Earlier, registry.Row{Watch: registry.WatchLogs, Algorithm: func() consensus.Algorithm {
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
