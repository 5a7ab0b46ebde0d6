package check

import (
	"slices"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
)

// Copies checks a primary that copies its log to backups without consensus. Node, Peer, A and B are fields of the
// reported event:
//
//   - One Primary: Node became the primary while Peer was a primary.
//   - Newest Wins: Node, a primary, steps down to follow Peer, the primary that it had replaced.
//   - At Most Once: Node carried out request B of Peer at index A, and had done so before.
type Copies struct {
	reporter
	roles        []spec.RoleInfo
	nodes        []copyNode
	replicas     consensus.NodeSet            // the nodes that have a log
	requests     vector[uint32, requestState] // in the order in which they first appeared
	requestCount uint32
	// requestIndex has the position in requests plus 1, by client and request number. A script can choose numbers
	// that are far apart. Each of them then needs its own leaf of the vector, so these cells are kept small.
	requestIndex   [consensus.ClientsMax]vector[uint32, uint32]
	entryNoteCount uint32 // of all nodes
	vectorOwner    *owner
}

// copyNode is the state of one node.
type copyNode struct {
	log                   vector[consensus.Index, request]
	lastIndex             consensus.Index
	isPrimary             bool
	lastPrimary           consensus.NodeID // the primary that it followed last
	promotionCount        int              // how often it has become a primary
	primaryPromotionCount int              // the promotionCount of lastPrimary when this node began to follow it
}

// request identifies a request of a client.
type request struct {
	seq    uint32
	client consensus.NodeID
}

// requestState is what the nodes have done with one request.
type requestState struct {
	appliedBy consensus.NodeSet // the nodes that have carried it out
}

// NewCopies returns a Copies for a run of the protocol with the given number of nodes.
func NewCopies(p *spec.Protocol, nodeCount int) *Copies {
	return &Copies{
		reporter: reporter{invariants: p.Invariants}, roles: p.Roles, replicas: p.NodesWith(spec.Stores, nodeCount, nil),
		nodes: make([]copyNode, max(0, min(nodeCount, consensus.NodesMax))), vectorOwner: new(owner),
	}
}

// Observe handles the next event of the run and passes each resulting violation to out.
func (c *Copies) Observe(e *trace.Event, out func(trace.Event)) {
	if e.Node == consensus.None || int(e.Node) > len(c.nodes) {
		return
	}
	n := &c.nodes[e.Node-1]
	switch e.Kind {
	case trace.Entry:
		c.entryNoteCount++
		c.setEntry(n, e)
	case trace.Truncate:
		c.truncate(n, e)
	case trace.Apply:
		c.handleApply(e, out)
	case trace.Leader:
		c.followPrimary(n, e, out)
	case trace.Role:
		c.setRole(n, e, out)
	case trace.Crash, trace.Boot:
		n.isPrimary = false
		if e.Kind == trace.Boot {
			c.forgetApplied(n, e.Node)
		}
	}
}

// setEntry stores a client's request in a node's log.
func (c *Copies) setEntry(n *copyNode, e *trace.Event) {
	if e.Index() == 0 || e.Index() > indexLimit(c.entryNoteCount) {
		return
	}
	r := request{e.Seq(), e.Peer}
	*n.log.writable(c.vectorOwner, e.Index()) = r
	n.lastIndex = max(n.lastIndex, e.Index())
}

// truncate removes the end of a node's log.
func (c *Copies) truncate(n *copyNode, e *trace.Event) {
	if e.Index() == 0 {
		return
	}
	for ; n.lastIndex >= e.Index(); n.lastIndex-- {
		r := n.log.get(n.lastIndex)
		if state := c.stateOf(r); state != nil {
			state.appliedBy.Remove(e.Node)
		}
	}
}

// handleApply records that a node has carried out a request, and checks At Most Once.
func (c *Copies) handleApply(e *trace.Event, out func(trace.Event)) {
	state := c.stateOf(request{e.Seq(), e.Peer})
	if state == nil || e.IsRepeated() || e.IsRebuilt() {
		return
	}
	if state.appliedBy.Has(e.Node) {
		c.report(spec.AtMostOnce, trace.Event{Node: e.Node, Peer: e.Peer, A: uint32(e.Index()), B: e.Seq()}, out)
	}
	state.appliedBy.Add(e.Node)
}

// forgetApplied clears which requests a node has carried out. After a start, the node carries out its whole log again.
func (c *Copies) forgetApplied(n *copyNode, id consensus.NodeID) {
	for i := consensus.Index(1); i <= n.lastIndex; i++ {
		if state := c.stateOf(n.log.get(i)); state != nil {
			state.appliedBy.Remove(id)
		}
	}
}

// followPrimary records that a node follows e.Peer, and checks Newest Wins.
func (c *Copies) followPrimary(n *copyNode, e *trace.Event, out func(trace.Event)) {
	if e.Peer == consensus.None || e.Peer == e.Node || int(e.Peer) > len(c.nodes) {
		return
	}
	promotions := c.nodes[e.Peer-1].promotionCount
	if n.isPrimary && n.lastPrimary == e.Peer && n.primaryPromotionCount == promotions {
		c.report(spec.NewestWins, trace.Event{Node: e.Node, Peer: e.Peer}, out)
	}
	n.lastPrimary, n.primaryPromotionCount = e.Peer, promotions
}

// setRole handles a new role of a node, and checks One Primary.
func (c *Copies) setRole(n *copyNode, e *trace.Event, out func(trace.Event)) {
	isPrimary := roleLeads(c.roles, e.Role())
	if isPrimary == n.isPrimary {
		return
	}
	if isPrimary {
		n.promotionCount++
		if other := slices.IndexFunc(c.nodes, func(m copyNode) bool { return m.isPrimary }); other >= 0 {
			c.report(spec.OnePrimary, trace.Event{Node: e.Node, Peer: consensus.NodeID(other + 1)}, out)
		}
	}
	n.isPrimary = isPrimary
}

// stateOf returns the state of a request, which the caller may change, or nil if no such request can exist.
// It adds an empty state for a new request.
func (c *Copies) stateOf(r request) *requestState {
	if !r.client.IsClient() || r.seq == 0 || r.seq > IndexMax {
		return nil
	}
	index := &c.requestIndex[r.client-consensus.ClientFirst]
	if index.get(r.seq) == 0 {
		c.requestCount++
		*index.writable(c.vectorOwner, r.seq) = c.requestCount
	}
	return c.requests.writable(c.vectorOwner, index.get(r.seq)-1)
}

// Clone returns an independent copy for the same events so far.
func (c *Copies) Clone() trace.Watcher {
	clone := *c
	clone.nodes = slices.Clone(c.nodes)
	c.vectorOwner, clone.vectorOwner = new(owner), new(owner)
	return &clone
}
