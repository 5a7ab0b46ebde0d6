// Package check checks the invariants of a run while it happens. A [Checker] checks Raft, a
// [Slots] checks Paxos, a [Blocks] checks Tendermint, and a [Copies] checks package copying. They only read
// the events of a trace, so they work in a World, on a recording and on a trace from elsewhere. They never ask an
// engine.
//
//	check.go   Checker; raft.go: the rules of Raft that it checks
//	slots.go   Slots, for algorithms that decide each slot independently
//	blocks.go  Blocks, for algorithms that tolerate liars
//	copies.go  Copies, for package copying
//	sum.go     hashes of their states, for package explore
//	vector.go  lists that are cheap to copy
//
// Below this package, answers judges what clients see while a run goes on, and linear checks whether
// the whole history of the clients is linearizable.
package check

import (
	"maps"
	"slices"

	"parley/consensus"
	"parley/consensus/trace"
)

// The invariants of a Checker, by their IDs in Protocol.Invariants: Raft's safety properties
// (Raft, extended version, Figure 3), and the quorums of section 6. A Checker checks those that the protocol lists.
const (
	ElectionSafety     = "raft.election-safety"
	LeaderAppendOnly   = "raft.leader-append-only"
	LogMatching        = "raft.log-matching"
	LeaderCompleteness = "raft.leader-completeness"
	StateMachineSafety = "raft.state-machine-safety"
	QuorumInForce      = "raft.quorum-in-force"
	// NoTrap is an invariant of own engines: no engine crashes by its own mistake.
	NoTrap = "own.no-panic"
)

// The invariants as positions in Checker.invariantIndex.
const (
	electionSafety = iota
	leaderAppendOnly
	logMatching
	leaderCompleteness
	stateMachineSafety
	quorumInForce
	noTrap
	invariants
)

const (
	// IndexMax is the highest index of a log that is checked. No engine has a longer log.
	IndexMax = 1 << 20
	// AheadMax is how far an index may lie beyond the number of entries that all nodes have
	// noted. A correct node notes the earlier entries first. Memory grows by index, so
	// notes of entries further ahead are ignored.
	AheadMax = 1 << 12
	// commitStepsMax is the largest number of commitSteps that a Checker keeps.
	commitStepsMax = 256
	// ReportsMax is the largest number of reported violations. One mistake can cause many.
	ReportsMax = 1000
)

// Checker checks Raft's five safety properties after every event and reports each distinct
// violation once:
//
//   - Election Safety for each node that leads a term which another node led before:
//     Node, Peer (the earlier leader), Term.
//   - Leader Append-Only for each leader and term: Node, Term, A (the index).
//   - Log Matching for each index and term: Node and Peer hold different entries of that
//     Term at index A, or different ones before equal ones.
//   - Leader Completeness for each leader and term: Node leads Term without the entry at
//     index A, of term B, that Peer had committed in an earlier term.
//   - State Machine Safety for each index: Node applied an entry of Term at index A where
//     Peer had applied another one, of term B.
//
// Once a leader has noted a configuration, it also checks for each leader and term that Node was elected in Term,
// and commits, with a quorum of that configuration.
//
// It trusts the trace. A log is the result of the Entry and Truncate notes since the last Boot. An entry that replaces
// another one removes all entries after it. An entry counts as committed when a node that holds it notes a Commit of
// this or a later index. It was then committed in the term of that node, or earlier. An engine that steps down for a
// newer term notes its role before its term. Entries have a term of at least 1. If a trace leaves out the beginning of
// a log, because of a snapshot or a gap, that part is unknown and agrees with everything.
//
// An event costs constant time on average, whatever a node notes. Loops visit only entries that were noted, and visit
// each of them once.
type Checker struct {
	roles          []consensus.RoleInfo
	invariantIndex [invariants]int // the index of each invariant in Protocol.Invariants; -1: the protocol does not have it
	enabled        bool            // the protocol has any of the invariants

	nodes          []node // by NodeID-1
	leaders        consensus.NodeSet
	elected        map[consensus.Term]consensus.NodeID // the first leader of each term
	held           vector[held]                        // by index: an entry that some nodes have there
	heldOtherTerms map[place]held                      // entries of other terms than in held
	committed      vector[entry]                       // by index
	commitSteps    []commitStep                        // ascending by upTo and by term, the last commitStepsMax of them
	committedUpTo  uint32                              // entries up to here are in committed
	applied        vector[applied]                     // by index
	entryNotes     uint32                              // Entry notes so far, of all nodes
	entriesVisited int                                 // entries visited in loops so far; tests bound it

	restoring consensus.NodeID // the node that is noting its log after a Boot
	reported  map[report]struct{}
	shared    bool // a clone also uses elected, heldOtherTerms, commitSteps and reported
	owner     *owner
}

// node is the state of one node.
type node struct {
	log           vector[entry]
	base, last    uint32 // the log is known from base+1 to last
	restoredUpTo  uint32 // during a restart: the log has been noted again up to here
	committedUpTo uint32 // up to here the log has the committed entries
	term          consensus.Term
	leads         bool
	starting      bool                 // it has booted and not noted its state yet, because it repairs its disk first
	members       consensus.Membership // zero: the configuration with which the cluster began
	votes         consensus.NodeSet    // only kept while members is not zero
}

// entry identifies an entry of a log. Term 0 means that it is unknown or missing.
type entry struct {
	term   consensus.Term
	hash   uint32
	seq    uint32
	client consensus.NodeID
}

func entryOf(e *trace.Event) entry { return entry{e.Term, e.C, e.B, e.Peer} }

// place is an index and a term. Log Matching allows one entry there.
type place struct {
	index uint32
	term  consensus.Term
}

// held is an entry that nodes have in their logs, with the term of the entry before it. If two logs agree on both at
// every place that they share, then by induction they are equal up to there.
type held struct {
	entry
	before          consensus.Term // 0: unknown or none
	count           uint8          // the number of nodes that have exactly this entry, unless Log Matching was violated at its place
	countWithBefore uint8          // how many of the count know the entry before it
	hasOtherTerms   bool           // Checker.heldOtherTerms has entries of other terms at this index
}

// commitStep says that the entries after the previous step up to upTo were committed in the given
// term or earlier, as node noted.
type commitStep struct {
	upTo uint32
	term consensus.Term
	node consensus.NodeID
}

// applied is the entry that was first applied at an index.
type applied struct {
	entry
	node consensus.NodeID // None: no node applied one
}

// report identifies a reported violation.
type report struct {
	invariant uint8
	node      consensus.NodeID
	term      consensus.Term
	index     uint32
}

// New returns a Checker for a run of the protocol with the given number of nodes.
func New(p *consensus.Protocol, nodes int) *Checker {
	c := &Checker{
		roles: p.Roles, nodes: make([]node, max(0, min(nodes, consensus.NodesMax))),
		elected: map[consensus.Term]consensus.NodeID{}, heldOtherTerms: map[place]held{}, reported: map[report]struct{}{},
		owner: new(owner),
	}
	for i, id := range [...]string{ElectionSafety, LeaderAppendOnly, LogMatching, LeaderCompleteness, StateMachineSafety, QuorumInForce, NoTrap} {
		c.invariantIndex[i] = indexOfInvariant(p, id)
		c.enabled = c.enabled || c.invariantIndex[i] >= 0
	}
	return c
}

// Observe handles the next event of the run and calls out for each violation that it causes.
func (c *Checker) Observe(e *trace.Event, out func(trace.Event)) {
	if c.restoring != consensus.None && !isRestoreNote(c.restoring, e) {
		c.finishRestore()
	}
	if e.Kind == trace.Added && e.Node.IsNode() && int(e.Node) == len(c.nodes)+1 {
		c.nodes = append(c.nodes, node{})
	}
	i := int(e.Node) - 1
	if !c.enabled || i < 0 || i >= len(c.nodes) {
		return
	}
	n := &c.nodes[i]
	switch e.Kind {
	case trace.Entry:
		c.entryNotes++
		c.setEntry(n, e, out)
	case trace.Truncate:
		c.truncate(n, e, out)
	case trace.Commit:
		c.commit(n, e, out)
		if n.leads && n.reconfigured() && e.A > n.base && e.A <= n.last {
			c.checkQuorum(n, c.holders(e.A, n.log.get(e.A)), e, out)
		}
	case trace.Members:
		if sets := n.members.Sets(); int(e.Sub) < len(sets) {
			*sets[e.Sub] = e.NodeSet()
		}
	case trace.Tally:
		if n.reconfigured() {
			n.votes = e.NodeSet()
		}
	case trace.Apply:
		c.apply(e, out)
	case trace.Role:
		c.setRole(n, e, out)
	case trace.Term:
		if e.Term != n.term {
			n.term = e.Term
			if n.leads {
				c.checkElection(n, e, out)
			}
		}
	case trace.Boot:
		c.setLeads(n, e.Node, false)
		n.members, n.votes, n.starting = consensus.Membership{}, consensus.NodeSet{}, true
		c.boot(n, e.Node)
	case trace.Crash:
		c.setLeads(n, e.Node, false)
		if e.Sub == trace.CrashTrapped {
			c.reportViolation(noTrap, report{node: e.Node}, trace.Event{T: e.T, Node: e.Node}, out)
		}
	case trace.Compact:
		if e.A > n.last && e.A <= IndexMax {
			c.release(n, n.base+1)
			n.base, n.last, n.committedUpTo = e.A, e.A, e.A
		}
	}
}

// Clone returns an independent copy for the same events so far. The two share their tables
// until one of them writes.
func (c *Checker) Clone() trace.Watcher {
	d := *c
	d.nodes = slices.Clone(c.nodes)
	for _, x := range []*Checker{c, &d} {
		x.owner, x.shared = new(owner), true
		x.held.shared, x.committed.shared, x.applied.shared = true, true, true
		for i := range x.nodes {
			x.nodes[i].log.shared = true
		}
	}
	return &d
}

// unshare copies the small tables before a write, if a clone uses them too.
func (c *Checker) unshare() {
	if c.shared {
		c.commitSteps = slices.Clone(c.commitSteps)
		c.elected, c.heldOtherTerms, c.reported = maps.Clone(c.elected), maps.Clone(c.heldOtherTerms), maps.Clone(c.reported)
		c.shared = false
	}
}

// reportViolation reports a violation, unless r says that it was reported before.
func (c *Checker) reportViolation(invariant int, r report, v trace.Event, out func(trace.Event)) {
	if c.invariantIndex[invariant] < 0 || len(c.reported) >= ReportsMax {
		return
	}
	r.invariant = uint8(invariant)
	if _, again := c.reported[r]; again {
		return
	}
	c.unshare()
	c.reported[r] = struct{}{}
	v.Kind, v.Sub = trace.Violation, uint8(c.invariantIndex[invariant])
	out(v)
}

// indexOfInvariant returns the index of an invariant in p.Invariants, or -1 if the protocol does not have it.
func indexOfInvariant(p *consensus.Protocol, id string) int {
	return slices.IndexFunc(p.Invariants, func(v consensus.Invariant) bool { return v.ID == id })
}

// roleLeads reports whether a node with that role is a leader.
func roleLeads(roles []consensus.RoleInfo, role uint8) bool {
	return int(role) < len(roles) && roles[role].Leads
}

// reach returns the highest index that is checked after a number of Entry notes, see AheadMax.
func reach(entryNotes uint32) uint32 { return min(entryNotes+AheadMax, IndexMax) }
