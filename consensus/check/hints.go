package check

import (
	"slices"

	"parley/consensus"
	"parley/consensus/sim/trace"
)

// hint is a write that a node keeps for a replica; see consensus.NoteHint.
type hint struct {
	write     writeID
	replica   consensus.NodeID
	timestamp consensus.Term // a write that was retried has several
}

func (h hint) isInMemory() bool { return h.replica == consensus.None }

func anyHint(hint) bool { return true }

func (a *Account) observeHint(n *holder, e *trace.Event) {
	switch h := (hint{a.find(e.Peer, e.Seq()), e.HintedReplica(), e.Term}); {
	case h.write == 0:
	case e.IsHintRemoved():
		a.removeHints(e.Node, func(other hint) bool { return other == h })
	default:
		n.hints = append(n.hints, h)
		a.write(h.write).timestamp = e.Term
		a.touch(h.write, a.write(h.write))
	}
}

// removeHints removes those of a node's hints that match.
func (a *Account) removeHints(node consensus.NodeID, matches func(hint) bool) {
	n := a.node(node)
	kept := n.hints[:0]
	for _, h := range n.hints {
		if matches(h) {
			a.noteDropped(node, h.write, a.write(h.write))
		} else {
			kept = append(kept, h)
		}
	}
	n.hints = kept
}

// findHints reports where there are hints whose delivery could store a write. A replica ignores one that is older than its value.
func (a *Account) findHints(w *clientWrite) (onDisk, inMemory bool) {
	for i := range a.nodes {
		for _, h := range a.nodes[i].hints {
			if a.writes.get(h.write).request != w.request {
				continue
			}
			wouldStore := func(n holder) bool { return !n.isRemoved && n.timestamps.get(w.part) < h.timestamp }
			if h.isInMemory() {
				inMemory = inMemory || slices.ContainsFunc(a.nodes, wouldStore)
			} else if replica := a.node(h.replica); replica != nil && wouldStore(*replica) {
				onDisk = true
			}
		}
	}
	return onDisk, inMemory
}
