package tab

import (
	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim"
	"parley/consensus/spec"
	"parley/internal/phrase"
	"parley/live/frame"
)

// AllAlgorithms returns all algorithms of this program, for a tab that runs nodes.
func AllAlgorithms() []Algorithm {
	var list []Algorithm
	for _, algorithm := range catalog.Algorithms() {
		p := algorithm.Protocol
		list = append(list, Algorithm{
			Algorithm: frame.Algorithm{Name: p.Name, Epoch: p.Epoch, WorldEpoch: sim.Epoch},
			New: func(id consensus.NodeID, config frame.Config) (consensus.Engine, error) {
				return newEngine(algorithm, id, config)
			},
		})
	}
	return list
}

// newEngine returns the engine of one node.
func newEngine(algorithm spec.Algorithm, id consensus.NodeID, config frame.Config) (consensus.Engine, error) {
	mayRun := config.Nodes.Has(id) || algorithm.Protocol.ChangesMembers() // An operator can add a node later.
	if !mayRun || len(config.Settings.Options) != len(algorithm.Protocol.Options) {
		return nil, phrase.Errorf("the settings do not belong to {1}", algorithm.Protocol.Name)
	}
	machine, err := catalog.Machine(config.Machine)
	if err != nil {
		return nil, err
	}
	machine = algorithm.Protocol.MachineFor(machine)
	return algorithm.New(consensus.Config{
		ID: id, Nodes: config.Nodes, Wiped: config.Wiped, Seed: config.Seed,
		Settings: config.Settings, InitialOptions: config.InitialOptions,
		Machine: machine.New(), Info: machine.Info,
	}), nil
}
