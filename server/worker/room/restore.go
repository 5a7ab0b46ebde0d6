//go:build wasip1

package main

import (
	"errors"
	"iter"

	"parley/consensus/phrase"
	"parley/server/limit"
	"parley/server/room"
)

// All rooms of an isolate share one thread. So a room is restored in slices, between which other rooms work.

// restoration is the state of a room that is being restored.
type restoration struct {
	nextSlice     func() (restoreProgress, bool) // returns false when room.Restore has returned
	stop          func()
	chargedEffort int
	err           error
}

// restoreProgress is what a restoration has cost so far.
type restoreProgress struct{ effort, memoryBytes int }

// restoreRate is how much effort a maker's rooms may spend on being restored. The burst is enough for a few of the
// longest runs.
var restoreRate = limit.PerSecond(50_000, 2_000_000)

// restoreEfforts counts the effort of each maker against restoreRate.
var restoreEfforts limit.Table

// beginRestore returns the handle of a room that continueRestore then restores. The input is its ID, its maker and its
// record. memoryBytes is what the room took when it was stored. If it does not fit, it is dropped before it has cost
// any work. So two large rooms do not replace each other without end.
//
//go:wasmexport beginRestore
func beginRestore(now, storedAt float64, ownEngines bool, memoryBytes, idSize, makerSize, recordSize int32) int32 {
	in := inputStrings(idSize, makerSize, recordSize)
	id, maker, record := in[0], limit.VisitorOf(in[1]), in[2]
	handle, r := registerRoom(maker)
	r.restoration = new(restoration)
	r.restoration.nextSlice, r.restoration.stop = iter.Pull(func(yield func(restoreProgress) bool) {
		config := roomConfig(ownEngines, maker)
		config.OnRestoreProgress = func(effort, memory int) bool { return yield(restoreProgress{effort, memory}) }
		r.Room, r.restoration.err = room.Restore(config, id, []byte(record), toMoment(storedAt))
	})
	if wait := restoreEfforts.Take(int64(toMoment(now)), maker, restoreRate, len(record)/room.BytesPerEffort); wait > 0 {
		forget(handle)
		return handle
	}
	r.setMemory(int(memoryBytes), now)
	return handle
}

// The results of continueRestore. rules.mjs has the same numbers.
const (
	restoreUnfinished = iota
	restoreDone
	restoreDropped  // there is no memory or no time for the room now
	restoreTooLarge // the room is beyond its own limits
	restoreFailed   // the output is the error
)

// continueRestore does the next slice of restoring a room.
//
//go:wasmexport continueRestore
func continueRestore(handle int32, now float64) int32 {
	r := roomByHandle[handle]
	if r == nil {
		return restoreDropped
	}
	state := r.restoration
	if progress, isUnfinished := state.nextSlice(); isUnfinished {
		restoreEfforts.Spend(int64(toMoment(now)), r.maker, restoreRate, max(progress.effort-state.chargedEffort, 0))
		state.chargedEffort = progress.effort
		r.setMemory(max(r.memoryBytes, progress.memoryBytes), now)
		return restoreUnfinished
	}
	r.restoration = nil
	if state.err == nil {
		return restoreDone
	}
	forget(handle)
	if errors.Is(state.err, room.ErrTooLarge) {
		return restoreTooLarge
	}
	setOutput([]byte(phrase.Of(state.err)))
	return restoreFailed
}
