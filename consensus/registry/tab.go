package registry

import (
	"parley/consensus"
	"parley/consensus/hosting"
	"parley/consensus/hosting/tab"
	"parley/consensus/phrase"
	"parley/consensus/scenario"
	"parley/consensus/sim"
)

// TabAlgorithms returns all algorithms of this program and the own engines that it has loaded, for a tab that runs nodes.
func TabAlgorithms() []tab.Algorithm {
	var list []tab.Algorithm
	for _, algorithm := range append(Algorithms(), OwnAlgorithm()) {
		p := algorithm.Protocol
		list = append(list, tab.Algorithm{
			Algorithm: hosting.Algorithm{Name: p.Name, Epoch: p.Epoch, WorldEpoch: sim.Epoch},
			New: func(id consensus.NodeID, config hosting.Config, fileDigest uint64) (consensus.Engine, error) {
				return newEngine(algorithm, id, config, fileDigest)
			},
		})
	}
	return list
}

// newEngine returns the engine of one node. fileDigest identifies the file of an own engine; other algorithms ignore it.
func newEngine(
	algorithm consensus.Algorithm, id consensus.NodeID, config hosting.Config, fileDigest uint64,
) (consensus.Engine, error) {
	mayRun := config.Nodes.Has(id) || len(algorithm.Protocol.Operations) > 0 // An operator can add a node later.
	if !mayRun || len(config.Settings.Options) != len(algorithm.Protocol.Options) {
		return nil, phrase.Errorf("the settings do not belong to {1}", algorithm.Protocol.Name)
	}
	machine, err := Machine(config.Machine)
	if err != nil {
		return nil, err
	}
	runnable, err := withModule(algorithm, &scenario.Setup{Engine: algorithm.Protocol.Name, File: fileDigest})
	if err != nil {
		return nil, err
	}
	return runnable.New(consensus.Config{
		ID: id, Nodes: config.Nodes, Wiped: config.Wiped, Seed: config.Seed, Settings: config.Settings,
		Machine: machine.New(), Info: machine.Info,
	}), nil
}
