package check

import (
	"slices"

	"parley/consensus"
	"parley/consensus/trace"
)

// The invariants of a Copies, by their IDs in Protocol.Invariants: what people expect of a
// primary with backups.
const (
	Durability = "copying.durability"
	OnePrimary = "copying.one-primary"
	NewestWins = "copying.newest-wins"
	AtMostOnce = "copying.at-most-once"
)

// The invariants as positions in Copies.invariantIndex.
const (
	durability = iota
	onePrimary
	newestWins
	atMostOnce
	copyInvariants
)

// Copies checks a cluster that copies without consensus:
//
//   - Durability: there are primaries, and none of them has a write that a client was told is
//     done. Node is a primary, A how many writes were lost now, B and C the client and number of
//     the last one.
//   - One Primary: Node became the primary while Peer was a primary.
//   - Newest Wins: Node, a primary, follows Peer, which it had replaced.
//   - At Most Once: Node carried out request B of Peer at index A, and had done so before.
//
// A request that no log ever had counts as a read.
type Copies struct {
	roles          []consensus.RoleInfo
	invariantIndex [copyInvariants]int
	nodes          []copyNode
	held           vector[holders] // of each request, in the order in which they first appeared
	heldCount      uint32
	// heldIndex has the position in held plus 1, by client and request number. A script can choose numbers that are far
	// apart, and each of them then costs a leaf. These leaves are small.
	heldIndex     [consensus.ClientsMax]vector[uint32]
	atRisk        []request // acknowledged, not lost, and perhaps not in all logs
	checked       int       // so many of atRisk were found with a primary, and nothing has changed for them
	shared        bool      // a clone also uses atRisk
	entryNotes    uint32    // Entry notes so far
	writesVisited int       // writes that reportLost has looked at so far; tests bound it
	owner         *owner
}

// copyNode is the state of one node.
type copyNode struct {
	log             vector[request]
	last            uint32 // the last index of its log
	leads           bool
	leader          consensus.NodeID // the primary that it followed last
	takeovers       int              // how often it has become a primary
	leaderTakeovers int              // the takeovers of that primary when this node began to follow it
}

// request identifies a request of a client.
type request struct {
	seq    uint32
	client consensus.NodeID
}

// holders is what the nodes and the client have done with one request.
type holders struct {
	nodes        consensus.NodeSet // the nodes that have it in their logs
	applied      consensus.NodeSet // the nodes that have carried it out
	acknowledged bool              // the client has its answer
	listed       bool              // it is in Copies.atRisk, or was reported as lost
}

// NewCopies returns a Copies for a run of the protocol with the given number of nodes.
func NewCopies(p *consensus.Protocol, nodes int) *Copies {
	c := &Copies{roles: p.Roles, nodes: make([]copyNode, max(0, min(nodes, consensus.NodesMax))), owner: new(owner)}
	for i, id := range [...]string{Durability, OnePrimary, NewestWins, AtMostOnce} {
		c.invariantIndex[i] = indexOfInvariant(p, id)
	}
	return c
}

// Observe handles the next event of the run and calls out for each violation that it causes.
func (c *Copies) Observe(e *trace.Event, out func(trace.Event)) {
	if e.Kind == trace.Answer && e.Node.IsClient() {
		if h := c.holders(request{e.B, e.Node}); h != nil && h.nodes.Len() > 0 && !h.acknowledged {
			h.acknowledged = true
			c.markAtRisk(request{e.B, e.Node}, h)
			c.reportLost(e, out)
		}
		return
	}
	if e.Node == 0 || int(e.Node) > len(c.nodes) {
		return
	}
	n := &c.nodes[e.Node-1]
	switch e.Kind {
	case trace.Entry:
		c.entryNotes++
		if e.A == 0 || e.A > reach(c.entryNotes) {
			return
		}
		r := request{e.B, e.Peer}
		*n.log.at(c.owner, e.A) = r
		n.last = max(n.last, e.A)
		if h := c.holders(r); h != nil {
			if h.nodes.Add(e.Node); h.listed && h.nodes.Len() == len(c.nodes) {
				c.checked = 0
			}
		}
	case trace.Truncate:
		c.checked = 0
		for ; e.A > 0 && n.last >= e.A; n.last-- {
			r := n.log.get(n.last)
			if h := c.holders(r); h != nil {
				h.nodes.Remove(e.Node)
				h.applied.Remove(e.Node)
				c.markAtRisk(r, h)
			}
		}
	case trace.Apply:
		if h := c.holders(request{e.B, e.Peer}); h != nil && e.Sub == 0 {
			if h.applied.Has(e.Node) {
				c.reportViolation(atMostOnce, trace.Event{Node: e.Node, Peer: e.Peer, A: e.A, B: e.B}, out)
			}
			h.applied.Add(e.Node)
		}
	case trace.Leader:
		if e.Peer == consensus.None || e.Peer == e.Node || int(e.Peer) > len(c.nodes) {
			return
		}
		if n.leads && n.leader == e.Peer && n.leaderTakeovers == c.nodes[e.Peer-1].takeovers {
			c.reportViolation(newestWins, trace.Event{Node: e.Node, Peer: e.Peer}, out)
		}
		n.leader, n.leaderTakeovers = e.Peer, c.nodes[e.Peer-1].takeovers
	case trace.Role:
		c.setRole(n, e, out)
	case trace.Crash, trace.Boot:
		n.leads, c.checked = false, 0
		for i := uint32(1); i <= n.last && e.Kind == trace.Boot; i++ { // After a start, the node carries out its log again.
			if h := c.holders(n.log.get(i)); h != nil {
				h.applied.Remove(e.Node)
			}
		}
		c.reportLost(e, out)
	}
}

// setRole handles a new role of a node, and checks One Primary.
func (c *Copies) setRole(n *copyNode, e *trace.Event, out func(trace.Event)) {
	leads := roleLeads(c.roles, e.Sub)
	if leads == n.leads {
		return
	}
	if leads {
		n.takeovers++
		if other := slices.IndexFunc(c.nodes, func(m copyNode) bool { return m.leads }); other >= 0 {
			c.reportViolation(onePrimary, trace.Event{Node: e.Node, Peer: consensus.NodeID(other + 1)}, out)
		}
	}
	n.leads, c.checked = leads, 0
	c.reportLost(e, out)
}

// holders returns the holders of a request for a change, or nil if no such request can exist.
func (c *Copies) holders(r request) *holders {
	if !r.client.IsClient() || r.seq == 0 || r.seq > IndexMax {
		return nil
	}
	index := &c.heldIndex[r.client-consensus.ClientFirst]
	if index.get(r.seq) == 0 {
		c.heldCount++
		*index.at(c.owner, r.seq) = c.heldCount
	}
	return c.held.at(c.owner, index.get(r.seq)-1)
}

// markAtRisk adds a request to atRisk if it is acknowledged and not listed yet.
func (c *Copies) markAtRisk(r request, h *holders) {
	if h.acknowledged && !h.listed {
		h.listed = true
		c.unshare()
		c.atRisk = append(c.atRisk, r)
	}
}

// reportLost reports acknowledged writes that no primary has. It looks only at writes that are not
// in all logs.
func (c *Copies) reportLost(e *trace.Event, out func(trace.Event)) {
	var leaders consensus.NodeSet
	for i := range c.nodes {
		if c.nodes[i].leads {
			leaders.Add(consensus.NodeID(i + 1))
		}
	}
	if leaders.Len() == 0 || len(c.atRisk) == 0 {
		return
	}
	c.unshare()
	count, last, kept := uint32(0), request{}, c.atRisk[:c.checked]
	for _, r := range c.atRisk[c.checked:] {
		c.writesVisited++
		h := c.holders(r)
		switch {
		case h.nodes.Len() == len(c.nodes):
			h.listed = false
		case h.nodes.Intersect(leaders).Len() > 0:
			kept = append(kept, r)
		default:
			count, last = count+1, r
		}
	}
	c.atRisk, c.checked = kept, len(kept)
	if count > 0 {
		node := leaders.Members()[0]
		if leaders.Has(e.Node) {
			node = e.Node
		}
		c.reportViolation(durability, trace.Event{Node: node, A: count, B: uint32(last.client), C: last.seq}, out)
	}
}

// reportViolation reports a violation if the protocol has that invariant.
func (c *Copies) reportViolation(invariant int, v trace.Event, out func(trace.Event)) {
	if c.invariantIndex[invariant] >= 0 {
		v.Kind, v.Sub = trace.Violation, uint8(c.invariantIndex[invariant])
		out(v)
	}
}

// unshare copies atRisk before a write, if a clone uses it too.
func (c *Copies) unshare() {
	if c.shared {
		c.atRisk, c.shared = slices.Clone(c.atRisk), false
	}
}

// Clone returns an independent copy for the same events so far.
func (c *Copies) Clone() trace.Watcher {
	d := *c
	d.nodes = slices.Clone(c.nodes)
	for _, x := range []*Copies{c, &d} {
		x.owner, x.shared, x.held.shared = new(owner), true, true
		for i := range x.heldIndex {
			x.heldIndex[i].shared = true
		}
		for i := range x.nodes {
			x.nodes[i].log.shared = true
		}
	}
	return &d
}
