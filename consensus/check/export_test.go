package check

import (
	"parley/consensus"
	"parley/consensus/sim/trace"
)

// LosingAtOnce stands in for an Account. It reports C1's first write as lost as soon as a leader lacks it.
type LosingAtOnce struct{ *InSync }

func (c LosingAtOnce) Observe(e *trace.Event, out func(trace.Event)) {
	wasAbandoned := c.writeOf(consensus.ClientFirst, 1).isAbandoned
	c.InSync.Observe(e, out)
	if !wasAbandoned && c.writeOf(consensus.ClientFirst, 1).isAbandoned {
		cause := c.explainLoss(request{1, consensus.ClientFirst}, 0)
		c.report(cause.invariant(), trace.Event{Node: c.leader, D: uint32(cause)}, out)
	}
}

func (c LosingAtOnce) Clone() trace.Watcher { return LosingAtOnce{c.InSync.Clone().(*InSync)} }

// Looked returns how many entries a check has looked at beyond the one of each note, and
// how many leaves of memory it holds.
func Looked(w any) (looked, leaves int) {
	switch c := w.(type) {
	case *Checker:
		looked, leaves = c.entriesVisited, c.replicaGroups.leaves()+c.committedEntries.leaves()+c.appliedEntries.leaves()
		for i := range c.nodes {
			leaves += c.nodes[i].log.leaves()
		}
	case *Slots:
		looked, leaves = c.slotsVisited, c.decidedValues.leaves()+c.firstProposals.leaves()
		for i := range c.commandHashes {
			leaves += c.commandHashes[i].leaves()
		}
		for i := range c.nodes {
			n := &c.nodes[i]
			leaves += n.log.leaves() + n.slotPromises.leaves() + n.executedEarly.leaves()
		}
	}
	return looked, leaves
}

func (v *vector[K, T]) leaves() (n int) {
	for _, b := range v.root {
		if b == nil {
			continue
		}
		for _, l := range b.leaves {
			if l != nil {
				n++
			}
		}
	}
	return n
}
