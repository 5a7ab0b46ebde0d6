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
	recordEffort  int // for decoding the record
	hasBegun      bool
	chargedEffort int
	err           error
}

// restoreProgress is what a restoration has cost so far.
type restoreProgress struct{ effort, memoryBytes int }

// restoreRate is how much effort a maker's rooms may spend on being restored. The burst is enough for a few of the
// longest runs.
var restoreRate = limit.PerSecond(50_000, 2_000_000)

var restoreEffortByMaker limit.Table

// beginRestore returns the handle of a room that continueRestore then restores. The input is its ID, its maker and its
// record. memoryBytes is what the room took when it was stored. A room that does not fit is dropped before any work is
// done. Otherwise two large rooms could evict each other for ever.
//
//go:wasmexport beginRestore
func beginRestore(nowMs, storedAtMs float64, memoryBytes, idSize, makerSize, recordSize int32) int32 {
	in := inputStrings(idSize, makerSize, recordSize)
	id, maker, record := in[0], limit.VisitorOf(in[1]), in[2]
	handle, r := registerRoom(maker)
	r.restoration = &restoration{recordEffort: len(record) / room.BytesPerEffort}
	r.restoration.nextSlice, r.restoration.stop = iter.Pull(func(yield func(restoreProgress) bool) {
		config := r.config()
		config.OnRestoreProgress = func(effort, memory int) bool { return yield(restoreProgress{effort, memory}) }
		r.Room, r.restoration.err = room.Restore(config, id, []byte(record), toRealTime(storedAtMs))
	})
	r.setMemory(max(int(memoryBytes), len(record)), nowMs)
	return handle
}

// The results of continueRestore. rules.mjs has the same numbers.
const (
	restoreUnfinished = iota
	restoreWaiting    // another room of the maker's network is being restored
	restoreDone
	restoreDropped  // there is no memory or no time for the room now
	restoreTooLarge // the room is beyond its own limits
	restoreFailed   // the output is the error
)

// continueRestore does the next slice of restoring a room.
//
//go:wasmexport continueRestore
func continueRestore(handle int32, nowMs float64) int32 {
	r := roomByHandle[handle]
	if r == nil {
		return restoreDropped
	}
	state := r.restoration
	if !state.hasBegun {
		r.lastUsedMs = nowMs
		if isNetworkRestoring(r.maker, nowMs) {
			return restoreWaiting
		}
		if wait := restoreEffortByMaker.Take(int64(toRealTime(nowMs)), r.maker, restoreRate, state.recordEffort); wait > 0 {
			dropRoom(handle)
			return restoreDropped
		}
		state.hasBegun = true
	}
	if progress, isUnfinished := state.nextSlice(); isUnfinished {
		newEffort := max(progress.effort-state.chargedEffort, 0)
		restoreEffortByMaker.Spend(int64(toRealTime(nowMs)), r.maker, restoreRate, newEffort)
		state.chargedEffort = progress.effort
		r.setMemory(max(r.memoryBytes, progress.memoryBytes), nowMs)
		return restoreUnfinished
	}
	r.restoration = nil
	if state.err == nil {
		return restoreDone
	}
	dropRoom(handle)
	if errors.Is(state.err, room.ErrTooLarge) {
		return restoreTooLarge
	}
	setOutput([]byte(phrase.Of(state.err)))
	return restoreFailed
}

// isNetworkRestoring reports whether a room from the maker's network (IPv4 /24, IPv6 /48) is being restored. Many
// restorations at once would leave other rooms only a small part of the thread.
func isNetworkRestoring(maker limit.Visitor, nowMs float64) bool {
	for _, r := range roomByHandle {
		isRestoring := r.restoration != nil && r.restoration.hasBegun && nowMs-r.lastUsedMs <= idleKeepMs
		if isRestoring && r.maker.Anonymized() == maker.Anonymized() {
			return true
		}
	}
	return false
}
