package registry

import (
	"slices"

	"parley/consensus/paxos"
	"parley/consensus/phrase"
	"parley/consensus/scenario"
	"parley/consensus/sim"
)

// Earlier has the algorithms of earlier epochs. Old links run them, but users cannot choose them. For a small change,
// keep the old behaviour inside the engine. Before a large change, copy the engine's folder, for example to
// consensus/earlier/raft1, and list the copy in ARCHITECTURE.md.
var Earlier = []Row{
	{paxos.MultiPaxosEpoch1, WatchSlots},
}

// findEpoch returns the row of an algorithm with these epochs, or the present one if they are zero.
func findEpoch(name string, epochs scenario.Epochs) (Row, error) {
	present, err := find(name)
	if err != nil || epochs == (scenario.Epochs{}) {
		return present, err
	}
	for _, row := range slices.Concat(Earlier, []Row{present}) {
		if p := row.Algorithm().Protocol; p.Name == name && p.Epoch == epochs.Engine && epochs.World <= sim.Epoch {
			return row, nil
		}
	}
	return Row{}, phrase.Errorf("this recording needs a later version of Parley, with {1}", epochs.String())
}

// Pin makes a setup run as it did in the epochs of its recording. It returns false if this program does not have
// these epochs. Then the setup keeps the present epochs, and its run may differ from the recorded one. Zero
// epochs, as a plain script has them, change nothing.
func Pin(setup *scenario.Setup, recorded scenario.Epochs) bool {
	present, err := Algorithm(setup.Engine)
	if err != nil {
		return false
	}
	if _, err := findEpoch(setup.Engine, recorded); err != nil {
		return false
	}
	if recorded.Engine != 0 && recorded != (scenario.Epochs{Engine: present.Protocol.Epoch, World: sim.Epoch}) {
		setup.Earlier = recorded
	}
	return true
}
