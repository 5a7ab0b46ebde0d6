package view

import (
	"parley/consensus"
	"parley/consensus/sim/trace"
)

// A Hint is a write that a node keeps on disk for a replica that has missed it.
type Hint struct {
	Register
	Replica consensus.NodeID
}

// ReplicasOf returns the replicas for which some hints wait.
func ReplicasOf(hints []Hint) (replicas consensus.NodeSet) {
	for _, h := range hints {
		replicas.Add(h.Replica)
	}
	return replicas
}

// hintHistory has the hints that one node has ever stored.
type hintHistory struct {
	events []uint32 // the Hint event that stored each
	values []int32  // see Run.RegisterValue
	ends   []int    // the event that removed each, or 0
	open   []int    // the positions of those that are still stored
}

// add indexes a node's Hint, Boot or Wipe event. The last two remove all hints, though a restart repeats them.
func (h *hintHistory) add(run *Run, i int, e *trace.Event) {
	if e.Kind == trace.Hint && !e.IsHintRemoved() {
		h.open = append(h.open, len(h.events))
		h.events = append(h.events, uint32(i))
		h.ends = append(h.ends, 0)
		h.values = append(h.values, run.Index.registers.byBallot[e.Term])
		return
	}

	open := h.open[:0]
	for _, k := range h.open {
		stored := run.Event(int(h.events[k]))
		if e.Kind != trace.Hint || stored.Term == e.Term && stored.HintedReplica() == e.HintedReplica() {
			h.ends[k] = i
		} else {
			open = append(open, k)
		}
	}
	h.open = open
}

// Hints returns the hints on a node's disk after some events, oldest first.
func (run *Run) Hints(eventCount int, node consensus.NodeID) (hints []Hint) {
	h := &run.Index.registers.hints[node]
	for k, end := range h.ends[:CountBefore(h.events, eventCount)] {
		if end == 0 || end >= eventCount {
			e := run.Event(int(h.events[k]))
			hints = append(hints, Hint{run.RegisterValue(h.values[k], eventCount), e.HintedReplica()})
		}
	}
	return hints
}
