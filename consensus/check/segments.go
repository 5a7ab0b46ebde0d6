package check

import (
	"slices"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
)

// Segments checks a log that its leaders keep on other nodes, in segments. The leaders' own logs must satisfy a [Checker].
// The stored copies may have holes and stale parts, so only Segment Matching applies to them: Node has finalized a
// segment that differs at index A from the one that Peer finalized, in an entry or in its length.
//
// A node finalizes a segment by noting each of its entries as chosen, in order and without other events in between.
type Segments struct {
	*Checker
	storers   consensus.NodeSet
	copies    []vector[consensus.Index, entry] // by NodeID-1
	finalized vector[consensus.Index, finalizedEntry]
	previous  trace.Event // a Chosen note whose successor will show whether it ends its segment, or zero
}

type finalizedEntry struct {
	nodeEntry
	endsSegment bool
}

// NewSegments returns a Segments for a run of the protocol with the given number of nodes.
func NewSegments(p *spec.Protocol, nodeCount int) *Segments {
	c := New(p, nodeCount)
	return &Segments{
		Checker: c, storers: p.NodesWith(spec.Stores, nodeCount, nil),
		copies: make([]vector[consensus.Index, entry], len(c.nodes)),
	}
}

// Observe handles the next event of the run and passes each resulting violation to out.
func (c *Segments) Observe(e *trace.Event, out func(trace.Event)) {
	if c.previous.Kind == trace.Chosen {
		continues := e.Kind == trace.Chosen && e.Node == c.previous.Node && e.Index() == c.previous.Index()+1
		c.checkFinalized(&c.previous, !continues, out)
		c.previous = trace.Event{}
	}
	switch {
	case e.Kind == trace.Commit && !c.leaders.Has(e.Node): // A reader's term says nothing about when the entries were committed.
	case !c.storers.Has(e.Node):
		c.Checker.Observe(e, out)
	case e.Kind == trace.Entry && c.isWithinLimit(e.Index()):
		*c.copies[e.Node-1].writable(c.vectorOwner, e.Index()) = entryOf(e)
	case e.Kind == trace.Chosen && c.isWithinLimit(e.Index()):
		c.previous = *e
	}
}

func (c *Segments) checkFinalized(e *trace.Event, endsSegment bool, out func(trace.Event)) {
	i := e.Index()
	own := c.copies[e.Node-1].get(i)
	switch first := c.finalized.get(i); {
	case first.node == consensus.None:
		*c.finalized.writable(c.vectorOwner, i) = finalizedEntry{nodeEntry{own, e.Node}, endsSegment}
	case first.entry != own || first.endsSegment != endsSegment:
		c.reportOnce(spec.SegmentMatching, violationKey{index: i}, trace.Event{T: e.T, Node: e.Node, Peer: first.node, A: uint32(i)}, out)
	}
}

// Clone returns an independent copy for the same events so far.
func (c *Segments) Clone() trace.Watcher {
	clone := *c
	clone.Checker = c.Checker.Clone().(*Checker)
	clone.copies = slices.Clone(c.copies)
	return &clone
}
