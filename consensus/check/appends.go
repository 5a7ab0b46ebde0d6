package check

import (
	"slices"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
)

// Appends checks replicas that may differ; see spec.Protocol.AllowsDuplicates. A replica is current if its term is at
// least that of the node that appoints leaders. Node, Peer, Term and A to D are fields of the reported event:
//
//   - At Least Once: Node is up and current, but lacks request B of Peer, which was chosen at index A, or offset C. If D is 1,
//     Node's response to that request names no offset at which it was chosen.
//   - Validity: Node stores an entry at index A, or offset C, that no client has submitted. If D is 1, it has returned
//     such a record to Peer.
//   - Election Safety: Node and Peer have both led Term.
//
// A node that starts, or replaces its replica, must note its entries before its term.
type Appends struct {
	reporter
	protocol *spec.Protocol
	syntax   RecordSyntax

	nodes   []appendReplica // by NodeID-1
	term    consensus.Term  // the appointer's
	leaders vector[consensus.Term, consensus.NodeID]
	chosen  vector[consensus.Index, entry]

	commands     [consensus.ClientsMax]vector[uint32, uint32] // their hashes, by client and request number
	lastCommands [consensus.ClientsMax]string
	records      vector[uint32, *submittedRecord] // a hash table
	wrongReply   spec.InvariantKind               // what the next Response violates, or ""

	entryNoteCount uint32
	vectorOwner    *owner
}

// RecordSyntax interprets the commands and responses of a state machine that appends and reads records.
type RecordSyntax interface {
	// Command returns the record of an append, or "" for a read. ok is false for anything else.
	Command(text string) (record string, ok bool)
	// Offset returns the offset in the response to an append, and whether there is one.
	Offset(response string) (uint32, bool)
	// Records returns the records in the response to a read.
	Records(response string) []string
}

type appendReplica struct {
	log       vector[consensus.Index, entry]
	lastIndex consensus.Index
	term      consensus.Term // 0 while it is down
}

// submittedRecord is an element of an immutable list.
type submittedRecord struct {
	text string
	next *submittedRecord
}

// responseVariant selects the sentence for a violation by a response.
const responseVariant = 1

// NewAppends returns an Appends for a run of the protocol with the given number of nodes. If syntax is nil, it checks
// only the replicas, and not the responses.
func NewAppends(p *spec.Protocol, nodeCount int, syntax RecordSyntax) *Appends {
	return &Appends{
		reporter: reporter{invariants: p.Invariants}, protocol: p, syntax: syntax,
		nodes: make([]appendReplica, max(0, min(nodeCount, consensus.NodesMax))), vectorOwner: new(owner),
	}
}

// observeText takes an Invoke or a Response before Observe does, with its text.
func (c *Appends) observeText(e trace.Event, text string) {
	if !e.Node.IsClient() || e.Seq() > IndexMax {
		return
	}
	client := e.Node - consensus.ClientFirst
	if e.Kind == trace.Invoke {
		c.lastCommands[client] = text
		*c.commands[client].writable(c.vectorOwner, e.Seq()) = uint32(consensus.Hash([]byte(text)))
	}
	if c.syntax == nil {
		return
	}
	switch record, ok := c.syntax.Command(c.lastCommands[client]); {
	case !ok:
	case e.Kind == trace.Invoke:
		if record != "" && c.isInvented(record) {
			bucket := c.records.writable(c.vectorOwner, bucketOf(record))
			*bucket = &submittedRecord{record, *bucket}
		}
	case record != "":
		offset, ok := c.syntax.Offset(text)
		if chosen := c.chosen.get(consensus.Index(offset + 1)); !ok || chosen.client != e.Node || chosen.seq != e.Seq() {
			c.wrongReply = spec.AtLeastOnce
		}
	case slices.ContainsFunc(c.syntax.Records(text), c.isInvented):
		c.wrongReply = spec.Validity
	}
}

func bucketOf(record string) uint32 {
	return uint32(consensus.Hash([]byte(record))) % (1 << branchBits)
}

func (c *Appends) isInvented(record string) bool {
	r := c.records.get(bucketOf(record))
	for r != nil && r.text != record {
		r = r.next
	}
	return r == nil
}

// Observe handles the next event of the run and passes each resulting violation to out.
func (c *Appends) Observe(e *trace.Event, out func(trace.Event)) {
	if e.Kind == trace.Response && c.wrongReply != "" {
		c.reportOnce(c.wrongReply, violationKey{node: e.Peer}, trace.Event{Node: e.Peer, Peer: e.Node, B: e.Seq(), D: responseVariant}, out)
		c.wrongReply = ""
	}
	if e.Node == consensus.None || int(e.Node) > len(c.nodes) {
		return
	}
	switch n, i := &c.nodes[e.Node-1], e.Index(); e.Kind {
	case trace.Term:
		c.setTerm(n, e, out)
	case trace.Crash:
		n.term = 0
	case trace.Wipe:
		*n = appendReplica{}
	case trace.Entry:
		c.setEntry(n, e, out)
	case trace.Truncate:
		for ; n.lastIndex >= max(i, 1); n.lastIndex-- {
			*n.log.writable(c.vectorOwner, n.lastIndex) = entry{}
			c.checkPlace(e.Node, n.lastIndex, out)
		}
	case trace.Chosen:
		if i <= n.lastIndex {
			*c.chosen.writable(c.vectorOwner, i) = n.log.get(i)
			for k := range c.nodes {
				c.checkPlace(consensus.NodeID(k+1), i, out)
			}
		}
	case trace.Role:
		if roleLeads(c.protocol.Roles, e.Role()) && n.term <= IndexMax {
			leader := c.leaders.writable(c.vectorOwner, n.term)
			if *leader != consensus.None && *leader != e.Node {
				c.reportOnce(spec.ElectionSafety, violationKey{term: n.term}, trace.Event{Node: e.Node, Peer: *leader, Term: n.term}, out)
			}
			*leader = e.Node
		}
	}
}

func (c *Appends) isCurrent(n *appendReplica) bool { return n.term >= max(c.term, 1) }

func (c *Appends) setTerm(n *appendReplica, e *trace.Event, out func(trace.Event)) {
	if !c.protocol.HasDuty(e.Node, spec.Stores) {
		c.term = max(c.term, e.Term) // Wiping its disk makes no replica current.
		return
	}
	wasCurrent := c.isCurrent(n)
	if n.term = e.Term; c.isCurrent(n) && !wasCurrent {
		c.chosen.each(func(i consensus.Index, _ entry) { c.checkPlace(e.Node, i, out) })
	}
}

func (c *Appends) setEntry(n *appendReplica, e *trace.Event, out func(trace.Event)) {
	c.entryNoteCount++
	i := e.Index()
	if i == 0 || i > indexLimit(c.entryNoteCount) {
		return
	}

	*n.log.writable(c.vectorOwner, i) = entryOf(e)
	n.lastIndex = max(n.lastIndex, i)

	isSubmitted := e.Peer.IsClient() && c.commands[e.Peer-consensus.ClientFirst].get(e.Seq()) == e.ValueHash()
	if e.Peer != consensus.None && !isSubmitted {
		c.reportOnce(spec.Validity, violationKey{index: i}, trace.Event{Node: e.Node, A: uint32(i), C: uint32(i - 1)}, out)
	}
	c.checkPlace(e.Node, i, out)
}

// checkPlace checks At Least Once for one index of one node. It reports one gap per node and term.
func (c *Appends) checkPlace(id consensus.NodeID, i consensus.Index, out func(trace.Event)) {
	n := &c.nodes[id-1]
	want := c.chosen.get(i)
	if c.isCurrent(n) && want != (entry{}) && n.log.get(i) != want {
		v := trace.Event{Node: id, Peer: want.client, A: uint32(i), B: want.seq, C: uint32(i - 1)}
		c.reportOnce(spec.AtLeastOnce, violationKey{node: id, term: n.term}, v, out)
	}
}

// Clone returns an independent copy for the same events so far.
func (c *Appends) Clone() trace.Watcher {
	clone := *c
	clone.nodes = slices.Clone(c.nodes)
	c.vectorOwner, clone.vectorOwner = new(owner), new(owner)
	return &clone
}
