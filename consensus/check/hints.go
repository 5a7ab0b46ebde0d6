package check

import (
	"parley/consensus"
	"parley/consensus/sim/trace"
)

// hint is a write that a node keeps for a replica; see consensus.NoteHint.
type hint struct {
	write   writeID
	replica consensus.NodeID
}

func (h hint) isInMemory() bool { return h.replica == consensus.None }

func anyHint(hint) bool { return true }

func (a *Account) observeHint(n *holder, e *trace.Event) {
	switch h := (hint{a.find(e.Peer, e.Seq()), e.HintedReplica()}); {
	case h.write == 0:
	case e.IsHintRemoved():
		a.removeHints(e.Node, func(other hint) bool { return other == h })
	default:
		n.hints = append(n.hints, h)
		a.write(h.write).timestamp = e.Term
		a.countHint(h, 1)
	}
}

// removeHints removes those of a node's hints that match.
func (a *Account) removeHints(node consensus.NodeID, matches func(hint) bool) {
	n := a.node(node)
	kept := n.hints[:0]
	for _, h := range n.hints {
		if matches(h) {
			a.countHint(h, -1)
			a.noteDropped(node, h.write, a.write(h.write))
		} else {
			kept = append(kept, h)
		}
	}
	n.hints = kept
}

func (a *Account) countHint(h hint, change int8) {
	w := a.write(h.write)
	if h.isInMemory() {
		w.hintsInMemory += change
	} else {
		w.hintsOnDisk += change
	}
	a.touch(h.write, w)
}
