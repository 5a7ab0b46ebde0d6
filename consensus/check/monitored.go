package check

import (
	"slices"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
)

// Monitored checks replicas whose primary is appointed by electors that watch from outside; see Protocol.ElectsAppointer. It
// checks what Copies does, and the following. Node, Peer, Term and A are fields of the reported event:
//
//   - Election Safety: Node and Peer have both won Term.
//   - One Appointment: Node names A as the primary of Term, for which Peer was named before.
//   - Term Monotonicity: Node has gone back from term A to Term, or from the appointment of that term.
//   - Log Matching: Node and Peer claim the same history, but differ in their first A entries.
//
// An elector that loses its disk may start over from term 0. If it then votes again, the violations are reported.
type Monitored struct {
	*Copies
	members []monitoredNode
	terms   vector[uint32, election]
}

type monitoredNode struct {
	term, appointment consensus.Term
	history           uint32
	length            consensus.Index
	prefixHashes      vector[consensus.Index, uint64]
}

type election struct{ winner, appointed consensus.NodeID }

// NewMonitored returns a Monitored for a run of the protocol with the given number of nodes.
func NewMonitored(p *spec.Protocol, nodeCount int) *Monitored {
	c := NewCopies(p, nodeCount)
	return &Monitored{Copies: c, members: make([]monitoredNode, len(c.nodes))}
}

// Observe handles the next event of the run and passes each resulting violation to out.
func (c *Monitored) Observe(e *trace.Event, out func(trace.Event)) {
	c.Copies.Observe(e, out)
	if e.Node == consensus.None || int(e.Node) > len(c.members) || e.Term > IndexMax {
		return
	}

	n := &c.members[e.Node-1]
	raise := func(term *consensus.Term) {
		if e.Term < *term {
			c.report(spec.TermMonotonicity, trace.Event{Node: e.Node, Term: e.Term, A: uint32(*term)}, out)
		}
		*term = e.Term
	}
	claim := func(kind spec.InvariantKind, term consensus.Term, holder *consensus.NodeID, id consensus.NodeID) {
		if *holder == consensus.None {
			*holder = id
		} else if *holder != id {
			c.reportOnce(kind, violationKey{term: term}, trace.Event{Node: e.Node, Peer: *holder, Term: term, A: uint32(id)}, out)
		}
	}

	switch {
	case e.Kind == trace.Wipe:
		*n = monitoredNode{}
	case e.Kind == trace.Term:
		raise(&n.term)
	case e.Kind == trace.Leader && !c.replicas.Has(e.Node):
		raise(&n.appointment)
		claim(spec.OneAppointment, e.Term, &c.terms.writable(c.vectorOwner, uint32(e.Term)).appointed, e.Peer)
	case e.Kind == trace.Role && int(e.Role()) < len(c.roles) && c.roles[e.Role()].Appoints:
		claim(spec.ElectionSafety, n.term, &c.terms.writable(c.vectorOwner, uint32(n.term)).winner, e.Node)
	case e.Kind == trace.Entry && e.Index() > 0 && e.Index() <= indexLimit(c.entryNoteCount):
		// Each hash also covers the entries before it, so that one comparison checks a whole prefix.
		*n.prefixHashes.writable(c.vectorOwner, e.Index()) = consensus.Mix(n.prefixHashes.get(e.Index()-1) + uint64(e.ValueHash()))
	case e.Kind == trace.Commit:
		n.history, n.length = e.B, e.Index()
		for i := range c.members {
			other := &c.members[i]
			if end := min(n.length, other.length); n.history != 0 && other.history == n.history && other.prefixHashes.get(end) != n.prefixHashes.get(end) {
				v := trace.Event{Node: e.Node, Peer: consensus.NodeID(i + 1), A: uint32(end)}
				c.reportOnce(spec.LogMatching, violationKey{term: consensus.Term(n.history)}, v, out)
			}
		}
	}
}

// Clone returns an independent copy for the same events so far.
func (c *Monitored) Clone() trace.Watcher {
	return &Monitored{Copies: c.Copies.Clone().(*Copies), members: slices.Clone(c.members), terms: c.terms}
}
