package main

import (
	"bytes"
	"encoding/json"
	"slices"
)

// disk turns states into lines of JSON. Each line has only the new entries, so a long log does not make a write slow.
type disk struct {
	saved       Persistent // the state that is on the disk
	hasTornLine bool       // a crash has left an incomplete line at the end
}

// record is a line on the disk. To restore the log, keep the first Keep entries of the previous log, and append State.Log.
// Only the first line has the Snapshot.
type record struct {
	Keep  int        `json:"keep"`
	State Persistent `json:"state"`
}

// read restores the state from the contents of a disk. It ignores an incomplete last line.
func (d *disk) read(contents []byte) (state Persistent) {
	lines := bytes.Split(contents, []byte("\n"))
	for i, line := range lines[:len(lines)-1] {
		var r record
		if err := json.Unmarshal(line, &r); err != nil {
			panic(err)
		}
		if i > 0 {
			r.State.Log = append(state.Log[:r.Keep], r.State.Log...)
			r.State.Snapshot = state.Snapshot
		}
		state = r.State
	}

	d.saved, d.hasTornLine = state, len(lines[len(lines)-1]) > 0
	state.Log = slices.Clone(state.Log)
	return state
}

// write returns the line for a new state, or nil if nothing has changed. If replace is true, the caller must replace
// the contents of the disk with the line. Otherwise it must append the line.
func (d *disk) write(state Persistent) (line []byte, replace bool) {
	old, r := d.saved, record{State: state}
	replace = d.hasTornLine || state.LastIncludedIndex != old.LastIncludedIndex || state.Snapshot != old.Snapshot
	if !replace {
		for r.Keep < min(len(old.Log), len(state.Log)) && old.Log[r.Keep] == state.Log[r.Keep] {
			r.Keep++
		}
		sameLog := r.Keep == len(old.Log) && r.Keep == len(state.Log)
		if sameLog && state.CurrentTerm == old.CurrentTerm && state.VotedFor == old.VotedFor {
			return nil, false
		}
		r.State.Log, r.State.Snapshot = state.Log[r.Keep:], ""
	}
	d.saved, d.hasTornLine = state, false
	d.saved.Log = append(old.Log[:r.Keep], r.State.Log...)
	return append(encode(r), '\n'), replace
}
