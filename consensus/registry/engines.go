package registry

import (
	"parley/consensus"
	"parley/consensus/hosting"
	"parley/consensus/hosting/tab"
	"parley/consensus/phrase"
	"parley/consensus/scenario"
	"parley/consensus/sim"
)

// Engines returns all algorithms of this program and the own engines that it has loaded, for a tab that runs nodes.
func Engines() []tab.Engine {
	var list []tab.Engine
	for _, algorithm := range append(Algorithms(), OwnAlgorithm()) {
		list = append(list, tab.Engine{
			Engine: hosting.Engine{Name: algorithm.Protocol.Name, Epoch: algorithm.Protocol.Epoch, World: sim.Epoch},
			New: func(id consensus.NodeID, config hosting.Config, file uint64) (consensus.Engine, error) {
				mayRun := config.Nodes.Has(id) || len(algorithm.Protocol.Operations) > 0 // An operator can add a node later.
				if !mayRun || len(config.Settings.Options) != len(algorithm.Protocol.Options) {
					return nil, phrase.Errorf("the settings do not belong to {1}", algorithm.Protocol.Name)
				}
				machine, err := Machine(config.Machine)
				if err != nil {
					return nil, err
				}
				runnable, err := withModule(algorithm, &scenario.Setup{Engine: algorithm.Protocol.Name, File: file})
				if err != nil {
					return nil, err
				}
				return runnable.New(consensus.Config{
					ID: id, Nodes: config.Nodes, Wiped: config.Wiped, Seed: config.Seed, Settings: config.Settings, Machine: machine.New(), Info: machine.Info,
				}), nil
			},
		})
	}
	return list
}
