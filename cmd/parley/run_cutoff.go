package main

import (
	"context"
	"errors"
	"fmt"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/lab"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/internal/phrase"
)

// explainCutoff returns a sentence on where and why a run has ended before end, or "" if it has not.
func explainCutoff(ctx context.Context, w *sim.World, end consensus.Time) string {
	return phrase.English(lab.ExplainCutoff(w, end, func() bool { return ctx.Err() == nil }))
}

// foreseeCutoff is explainCutoff for an output that is printed while it is computed. That has to say first where it ends, so
// the script runs once in advance, without keeping its events.
func foreseeCutoff(ctx context.Context, s scenario.Script, end consensus.Time) (string, error) {
	const eventsPerCheck = 4096
	w, err := catalog.Start(s)
	if err != nil {
		return "", wrongInput(err)
	}

	w.Mute()
	for isOver := false; !isOver; isOver = w.RunUntil(end, eventsPerCheck) || w.LimitReached() {
		if ctx.Err() != nil {
			return "", fmt.Errorf("stopped at %s of %s", w.Now(), end)
		}
	}
	return explainCutoff(ctx, w, end), nil
}

// explainRefusal takes the error of recording a script. If a limit is its cause, it returns one that names a pace.
func explainRefusal(ctx context.Context, s scenario.Script, end consensus.Time, err error) error {
	if cutoff, _ := foreseeCutoff(ctx, s, end); cutoff != "" {
		return wrongInput(errors.New(cutoff))
	}
	return err
}
