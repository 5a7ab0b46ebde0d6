package view

import (
	"slices"

	"parley/consensus"
	"parley/consensus/sim/trace"
)

// A History holds the successive values of something that a Presenter tracks. The zero value is empty.
type History[T any] struct {
	events []uint32
	values []T
}

// Add records that event i set the value. Events must be added in order.
func (h *History[T]) Add(i int, value T) {
	h.events = append(h.events, uint32(i))
	h.values = append(h.values, value)
}

// After returns the value after the first n events, or the zero value if none of them set it.
func (h *History[T]) After(n int) (value T) {
	if count := CountBefore(h.events, n); count > 0 {
		return h.values[count-1]
	}
	return value
}

// A Tail is the start of what was removed from the end of a log.
type Tail struct {
	First        consensus.Index
	Cells        []trace.Cell
	RemovedAt    consensus.Time
	WasUnflushed bool // a crash removed it
}

// Tails has, by NodeID, what each node last removed from its log, until that log grows again.
type Tails [consensus.NodesMax + 1]History[Tail]

// Observe records event i of node n, whose state must not include it yet.
func (t *Tails) Observe(n *trace.Node, i int, e *trace.Event) {
	const cellsMax = 4
	grows := e.Kind == trace.Entry && e.Index() > n.LastIndex()
	switch h := &t[n.ID]; {
	case e.Kind == trace.Truncate && n.At(e.Index()).HasEntry:
		removed := n.Log[e.Index()-1:]
		h.Add(i, Tail{e.Index(), slices.Clone(removed[:min(len(removed), cellsMax)]), e.T, e.IsRecovery()})
	case (grows || e.Kind == trace.Wipe) && h.After(i).Cells != nil:
		h.Add(i, Tail{})
	}
}
