// Package check checks the invariants of a run while it happens. A [Checker] checks Raft, a
// [Slots] checks Paxos, a [Registers] checks CASPaxos, a [Blocks] checks Tendermint, an [InSync] checks Kafka, and a [Copies]
// checks primary-backup. They only read the events of a trace and never call an engine. So they work with any engine,
// even a plugin. A node "notes" a change when its engine reports it as a consensus.Note, which becomes an event of the trace.
//
//	account.go    Account, for the confirmed writes of any algorithm; fate.go: what became of one;
//	              holders.go, hints.go and hidden.go: where their copies are;
//	              expiry.go: how long they matter; appointments.go: which primary must have them
//	check.go      Checker; raft.go: the rules of Raft that it checks
//	slots.go      Slots, for algorithms that decide each slot independently
//	segments.go   Segments, for a log that is stored apart from its leaders
//	registers.go  Registers, for algorithms with a register for each key
//	blocks.go     Blocks, for algorithms that tolerate Byzantine nodes
//	copies.go     Copies, for package primarybackup
//	monitored.go  Monitored, for copies whose primary is appointed by outside electors
//	insync.go     InSync, for a controller and in-sync replicas
//	appends.go    Appends, for replicas that may differ
//	report.go     how all of them report violations
//	hash.go       hashes of their states, for package modelcheck
//	vector.go     lists that are cheap to copy
//
// Package linearizability checks the responses to clients.
package check

import (
	"maps"
	"slices"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
)

const (
	// IndexMax is the highest index of a log that is checked. No engine has a longer log.
	IndexMax = 1 << 20
	// AheadMax is how far an index may exceed the total number of Entry notes so far. Notes
	// with a higher index are ignored, because memory grows with the index. A correct node
	// notes the earlier entries first, so it stays within this limit.
	AheadMax = 1 << 12
	// commitStepsMax is the largest number of commitSteps that a Checker keeps.
	commitStepsMax = 256
)

// Checker checks Raft's five safety properties after every event and reports each distinct
// violation once. Node, Peer, Term, A and B are fields of the reported event:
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
// Once a leader has noted a configuration, the Checker also checks Quorum in Force for each leader and term: Node
// needs a quorum of that configuration to be elected in Term, and to commit.
//
// The Checker trusts the trace, and assumes the following:
//
//   - A log is the result of the Entry and Truncate notes since the last Boot. Entries have a term of at least 1. An
//     entry that replaces another one removes all entries after it.
//   - An entry counts as committed when a node that holds it notes a Commit of this or a later index. It was then
//     committed in the term of that node, or earlier.
//   - An engine that steps down for a newer term notes its role before its term.
//   - If a trace omits the beginning of a log, because of a snapshot or a gap, that part matches every other log.
//
// An event costs constant time on average, whatever a node notes. Loops visit only entries that were noted, and visit
// each of them once.
type Checker struct {
	reporter
	roles []spec.RoleInfo

	nodes            []node // by NodeID-1
	leaders          consensus.NodeSet
	leaderByTerm     map[consensus.Term]consensus.NodeID   // the first leader of each term
	replicaGroups    vector[consensus.Index, replicaGroup] // by index: the group of one term
	otherTermGroups  map[position]replicaGroup             // the groups of all other terms
	committedEntries vector[consensus.Index, entry]        // by index
	commitSteps      []commitStep                          // ascending by upTo and by term, the last commitStepsMax of them
	committedUpTo    consensus.Index                       // entries up to here are in committedEntries
	appliedEntries   vector[consensus.Index, nodeEntry]    // by index
	entryNoteCount   uint32                                // of all nodes
	entriesVisited   int                                   // entries visited in loops so far; tests bound it

	restoringNode consensus.NodeID // the node that is noting its log after a Boot
	isShared      bool             // a clone also uses leaderByTerm, otherTermGroups and commitSteps
	vectorOwner   *owner
}

// node is the state of one node.
type node struct {
	log                  vector[consensus.Index, entry]
	baseIndex, lastIndex consensus.Index // the log is known from baseIndex+1 to lastIndex
	restoredUpTo         consensus.Index // during a restart: the log has been noted again up to here
	completeUpTo         consensus.Index // up to here the log was checked to have all committed entries
	term                 consensus.Term
	isLeader             bool
	isStarting           bool                 // it has booted and not noted its state yet, because it repairs its disk first
	members              consensus.Membership // zero: the configuration with which the cluster began
	votes                consensus.NodeSet    // only kept while members is not zero
}

// entry identifies an entry of a log. Term 0 means that it is unknown or missing.
type entry struct {
	term   consensus.Term
	hash   uint32
	seq    uint32
	client consensus.NodeID
}

func entryOf(e *trace.Event) entry { return entry{e.Term, e.ValueHash(), e.Seq(), e.Peer} }

// position is an index and a term. Log Matching allows only one entry at a position.
type position struct {
	index consensus.Index
	term  consensus.Term
}

// replicaGroup counts the replicas of one entry in the logs of all nodes. It has the entry and the term of the previous
// entry. If two logs agree on both at every position that they share, then by induction they are equal up to that position.
type replicaGroup struct {
	entry
	prevTerm      consensus.Term // 0: unknown or none
	replicaCount  uint8          // the nodes with exactly this entry; inexact after a violation of Log Matching
	prevTermCount uint8          // the replicas whose previous entry is known
	hasOtherTerms bool           // Checker.otherTermGroups has groups at this index
}

// commitStep records that a node has advanced the commit index. The entries after the previous
// step, up to index upTo, were committed in this term or earlier.
type commitStep struct {
	upTo consensus.Index
	term consensus.Term
	node consensus.NodeID
}

// nodeEntry is an entry, and the first node that has applied, learned or accepted it.
type nodeEntry struct {
	entry
	node consensus.NodeID // None: there is no entry yet
}

// New returns a Checker for a run of the protocol with the given number of nodes.
func New(p *spec.Protocol, nodeCount int) *Checker {
	return &Checker{
		reporter:        reporter{invariants: p.Invariants},
		roles:           p.Roles,
		nodes:           make([]node, max(0, min(nodeCount, consensus.NodesMax))),
		leaderByTerm:    map[consensus.Term]consensus.NodeID{},
		otherTermGroups: map[position]replicaGroup{},
		vectorOwner:     new(owner),
	}
}

// Observe handles the next event of the run and passes each resulting violation to out.
func (c *Checker) Observe(e *trace.Event, out func(trace.Event)) {
	if c.restoringNode != consensus.None && !isRestoreNote(c.restoringNode, e) {
		c.finishRestore()
	}
	if e.Kind == trace.Added && e.Node.IsNode() && int(e.Node) == len(c.nodes)+1 {
		c.nodes = append(c.nodes, node{})
	}

	i := int(e.Node) - 1
	if i < 0 || i >= len(c.nodes) {
		return
	}
	n := &c.nodes[i]

	switch e.Kind {
	case trace.Entry:
		c.entryNoteCount++
		c.setEntry(n, e, out)
	case trace.Truncate:
		c.truncate(n, e, out)
	case trace.Commit:
		c.handleCommit(n, e, out)
		if i := e.Index(); n.isLeader && n.isReconfigured() && n.knowsIndex(i) {
			c.checkQuorum(n, c.replicasOf(i, n.log.get(i)), e, out)
		}
	case trace.Members:
		if sets := n.members.Sets(); e.MemberSet() < len(sets) {
			*sets[e.MemberSet()] = e.NodeSet()
		}
	case trace.Tally:
		if n.isReconfigured() {
			n.votes = e.NodeSet()
		}
	case trace.Apply:
		c.checkApplied(e, out)
	case trace.Role:
		c.setRole(n, e, out)
	case trace.Term:
		c.setTerm(n, e, out)
	case trace.Boot:
		c.clearLeader(n, e.Node)
		n.members = consensus.Membership{}
		n.votes = consensus.NodeSet{}
		n.isStarting = true
		c.beginRestore(n, e.Node)
	case trace.Crash:
		c.clearLeader(n, e.Node)
		if e.IsTrap() {
			c.reportOnce(spec.NoTrap, violationKey{node: e.Node}, trace.Event{T: e.T, Node: e.Node}, out)
		}
	case trace.Compact:
		if e.Index() > n.lastIndex && e.Index() <= IndexMax {
			c.resetLogAfter(n, e.Index())
		}
	}
}

// Clone returns an independent copy for the same events so far. The two share their tables
// until one of them writes.
func (c *Checker) Clone() trace.Watcher {
	clone := *c
	clone.nodes = slices.Clone(c.nodes)
	c.vectorOwner, clone.vectorOwner = new(owner), new(owner)
	c.isShared, clone.isShared = true, true
	return &clone
}

// unshare copies the small tables before a write, if a clone uses them too.
func (c *Checker) unshare() {
	if c.isShared {
		c.commitSteps = slices.Clone(c.commitSteps)
		c.leaderByTerm = maps.Clone(c.leaderByTerm)
		c.otherTermGroups = maps.Clone(c.otherTermGroups)
		c.isShared = false
	}
}

// roleLeads reports whether a node with that role is a leader.
func roleLeads(roles []spec.RoleInfo, role uint8) bool {
	return int(role) < len(roles) && roles[role].IsLeader
}

// indexLimit returns the highest index that is checked after a number of Entry notes, see AheadMax.
func indexLimit(entryNoteCount uint32) consensus.Index {
	return consensus.Index(min(entryNoteCount+AheadMax, IndexMax))
}
