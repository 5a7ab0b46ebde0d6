package article

import (
	"context"

	"parley/consensus/registry"
	"parley/consensus/replay"
	"parley/consensus/replay/rerun"
	"parley/consensus/scenario"
)

// eventsPerCheck is the number of events after which Replay checks whether it should stop.
const eventsPerCheck = 100_000

// Replay runs a recording again, up to maxEvents events (0: as many as a run can have). It returns the verdict and the
// epochs with which it has run. If ctx ends first, the state of the verdict is rerun.Running. The error says why this
// program cannot run the recording.
func Replay(ctx context.Context, rec *replay.Recording, maxEvents int) (verdict rerun.Verdict, epochs scenario.Epochs, err error) {
	config, err := registry.Config(rec.Script.Setup)
	if err != nil {
		return verdict, epochs, err
	}
	if err := rec.Script.Fits(config.Algorithm.Protocol); err != nil {
		return verdict, epochs, err
	}
	check, err := rerun.New(rec, config, maxEvents)
	if err != nil {
		return verdict, epochs, err
	}
	verdict = check.Run(eventsPerCheck)
	for verdict.State == rerun.Running && ctx.Err() == nil {
		verdict = check.Run(eventsPerCheck)
	}
	return verdict, config.Epochs(), nil
}
