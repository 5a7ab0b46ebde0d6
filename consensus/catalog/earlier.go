package catalog

import (
	"errors"
	"slices"

	"parley/consensus/sim"
	"parley/consensus/sim/replay"
	"parley/consensus/sim/scenario"
	"parley/internal/phrase"
)

// Earlier has the algorithms of earlier epochs. Old links run them, but users cannot choose them. Only a deliberate
// change to Raft or Paxos gets a new epoch: neither a bug nor a model's old behavior is kept for old links. For a small
// change, keep the old behavior inside the engine. Before a large change, copy the engine's folder, for example to
// consensus/raft1, and add the copy to the import test.
var Earlier []Row

// findRowAtEpochs returns the row of an algorithm with these epochs, or its current row if the epochs are zero.
func findRowAtEpochs(name string, epochs scenario.Epochs) (Row, error) {
	current, err := findRow(name)
	if err != nil || epochs == (scenario.Epochs{}) {
		return current, err
	}
	for _, row := range slices.Concat(Earlier, []Row{current}) {
		if p := row.Algorithm().Protocol; p.Name == name && p.Epoch == epochs.Engine && epochs.World <= sim.Epoch {
			return row, nil
		}
	}
	return Row{}, phrase.Errorf("this recording needs a later version of Parley, with {1}", epochs.String())
}

// PinEpochs makes a setup run with the epochs of its recording. It returns false if this program does not have
// these epochs. Then the setup keeps the current epochs, and its run may differ from the recorded one. A plain
// script has zero epochs, which leave the setup unchanged.
func PinEpochs(setup *scenario.Setup, recorded scenario.Epochs) bool {
	current, err := Algorithm(setup.Engine)
	if err != nil {
		return false
	}
	if _, err := findRowAtEpochs(setup.Engine, recorded); err != nil {
		return false
	}
	if recorded.Engine != 0 && recorded != (scenario.Epochs{Engine: current.Protocol.Epoch, World: sim.Epoch}) {
		setup.EarlierEpochs = recorded
	}
	return true
}

// Adapt prepares a recording for this program, and returns the result of PinEpochs. If its engine is a model, Adapt
// also removes the settings and actions that the model no longer accepts. The digests then show whether they mattered.
func Adapt(r *replay.Recording) bool {
	setup := &r.Script.Setup
	hasEpochs := PinEpochs(setup, r.Epochs)
	algorithm, err := Algorithm(setup.Engine)
	if err != nil || !IsModel(setup.Engine) {
		return hasEpochs
	}
	p := algorithm.Protocol
	isObsolete := func(a scenario.Action) bool { return a.ValidateFor(p) != nil }
	setup.RulesOff = slices.DeleteFunc(setup.RulesOff, func(rule string) bool {
		return isObsolete(scenario.Action{Kind: scenario.SwitchOff, Text: rule})
	})
	setup.Options = slices.DeleteFunc(setup.Options, func(o scenario.Option) bool {
		return isObsolete(scenario.Action{Kind: scenario.SetOption, Text: o.Name, Value: o.Value})
	})
	for i := len(r.Checks) - 1; i >= 0; i-- { // A plain script has no checks, and keeps its actions.
		if isObsolete(r.Script.Actions[i]) {
			r.Script.Actions = slices.Delete(r.Script.Actions, i, i+1)
			r.Checks = slices.Delete(r.Checks, i, i+1)
		}
	}
	return hasEpochs
}

// CheckNames reports whether this program knows the engine, state machine, options and rules that an adapted recording
// names. An error is a *replay.Error. A plugin has names of its own, which are checked when its file is loaded.
func CheckNames(r *replay.Recording) error {
	if r.Script.Setup.Engine == scenario.PluginEngine {
		return nil
	}

	_, err := scenario.ParseFor(r.Script.String(), Known())
	if err == nil {
		return nil
	}

	why := phrase.Of(err)
	if e, ok := errors.AsType[*scenario.Error](err); ok {
		why = e.Why // a link has no lines
	}
	return &replay.Error{Problem: replay.Malformed, Detail: why}
}
