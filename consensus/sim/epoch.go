package sim

import (
	"cmp"

	"parley/consensus/sim/scenario"
)

// Epoch is the behavior epoch of the World. Raise it when a deliberate change to time, network, disks,
// clocks, clients, state machines, events or the digest changes old runs of Raft or Paxos. A bug fix does not
// raise it. Engines have an epoch of their own, spec.Protocol.Epoch.
const Epoch = 1

// Epochs returns the epochs whose behavior a World with this Config has. When Epoch goes up, the World keeps
// the old behavior for a lower Epochs().World.
func (c Config) Epochs() scenario.Epochs {
	return scenario.Epochs{Engine: c.Algorithm.Protocol.Epoch, World: cmp.Or(c.Setup.EarlierEpochs.World, Epoch)}
}
