package check

import (
	"maps"
	"slices"

	"parley/consensus"
	"parley/consensus/sim/trace"
)

// The invariants of a Slots, by their IDs in Protocol.Invariants: the safety properties of
// Paxos (Paxos Made Simple, sections 2.1, 2.2 and 3). A Slots checks those that the protocol
// lists.
const (
	Agreement           = "paxos.agreement"
	Validity            = "paxos.validity"
	PromiseMonotonicity = "paxos.promise-monotonicity"
	OneValueABallot     = "paxos.one-value-a-ballot"
	NoGapExecuted       = "paxos.no-gap-executed"
)

// Slots checks the invariants of Paxos after every event and reports each distinct
// violation once. Node, Peer, Term, A and B are fields of the reported event:
//
//   - Agreement: Node has learned a value of ballot Term in slot A, or executed it there,
//     and Peer has learned another one.
//   - Validity: Node has learned a value for slot A that no client has sent. Values that are
//     on a disk when the run starts count as sent.
//   - Promise Monotonicity: Node promised or accepted ballot Term in slot A (0: in all slots),
//     although it had promised the higher ballot B.
//   - One Value a Ballot: Node and Peer hold different values in slot A in ballot Term.
//   - No Gap Executed: Node executed slot A before slot B.
//
// Slots trusts the trace. A node's slots are those of its Entry notes since its last Boot.
// An Entry note is a new acceptance unless it WasLearned. A node has learned a slot when it
// notes it as Chosen, or notes a Commit of this or a later slot.
//
// An event costs constant time on average, whatever a node notes. A slot further ahead
// than AheadMax is ignored.
type Slots struct {
	reporter
	restartRule consensus.RuleNumber // the rule that a node notes at the end of its start

	nodes           []slotNode                                       // by NodeID-1
	chosenValues    vector[consensus.Index, nodeEntry]               // by slot: the value that was learned first
	firstBallots    vector[consensus.Index, nodeEntry]               // the value of the first ballot seen in each slot
	otherBallots    map[position]nodeEntry                           // the values of all further ballots
	commandHashes   [consensus.ClientsMax + 1]vector[uint32, uint32] // by client and request number: the hash plus 1; 0: unknown
	lastSeqByClient [consensus.ClientsMax + 1]uint32                 // the highest request numbers so far
	entryNoteCount  uint32                                           // of all nodes
	slotsVisited    int                                              // slots visited in loops so far; tests bound it
	isShared        bool                                             // a clone also uses otherBallots
	vectorOwner     *owner
}

// slotNode is the state of one node. A Boot resets everything except the promises and startCount.
type slotNode struct {
	log           vector[consensus.Index, entry]
	slotPromises  vector[consensus.Index, consensus.Term] // by slot: the ballot promised for that slot alone
	globalPromise consensus.Term                          // the ballot promised for all slots
	commitIndex   consensus.Index
	executedUpTo  consensus.Index
	executedEarly vector[consensus.Index, bool] // by slot: it was executed out of order
	startCount    int
	isRestoring   bool // it has started and is noting the state from its disk
}

// NewSlots returns a Slots for a run of the protocol with the given number of nodes.
func NewSlots(p *consensus.Protocol, nodeCount int) *Slots {
	s := &Slots{
		reporter:     reporter{invariants: p.Invariants},
		nodes:        make([]slotNode, max(0, min(nodeCount, consensus.NodesMax))),
		otherBallots: map[position]nodeEntry{}, vectorOwner: new(owner),
	}
	s.restartRule, _ = p.Rule(p.Name + ".restart")
	return s
}

// Observe handles the next event of the run and passes each resulting violation to out.
func (s *Slots) Observe(e *trace.Event, out func(trace.Event)) {
	switch e.Kind {
	case trace.Invoke:
		s.recordRequest(e.Node, e.Seq())
	case trace.Entry, trace.Chosen, trace.Commit, trace.Apply, trace.Term, trace.Boot, trace.Rule:
		if i := int(e.Node) - 1; i >= 0 && i < len(s.nodes) {
			s.observeNode(&s.nodes[i], e, out)
		}
	}
}

// recordRequest records that a client has sent the request with this number.
func (s *Slots) recordRequest(client consensus.NodeID, seq uint32) {
	if client.SendsCommands() {
		c := client - consensus.ClientFirst
		s.lastSeqByClient[c] = max(s.lastSeqByClient[c], seq)
	}
}

// observeNode handles an event of a node.
func (s *Slots) observeNode(n *slotNode, e *trace.Event, out func(trace.Event)) {
	switch e.Kind {
	case trace.Boot:
		*n = slotNode{slotPromises: n.slotPromises, globalPromise: n.globalPromise, startCount: n.startCount + 1, isRestoring: true}
	case trace.Rule:
		if e.Rule == s.restartRule {
			n.isRestoring = false
		}
	case trace.Commit:
		s.handleCommit(n, e, out)
	case trace.Entry:
		s.entryNoteCount++
		s.observeSlot(n, e, out)
	case trace.Term, trace.Chosen, trace.Apply:
		s.observeSlot(n, e, out)
	}
}

// observeSlot handles a note about a slot, unless that slot is too far ahead.
func (s *Slots) observeSlot(n *slotNode, e *trace.Event, out func(trace.Event)) {
	if e.Slot() > indexLimit(s.entryNoteCount) {
		return
	}
	switch e.Kind {
	case trace.Term:
		s.handlePromise(n, e, out)
	case trace.Entry:
		s.setEntry(n, e, out)
	case trace.Chosen:
		s.checkLearned(n, e.Node, e.Slot(), out)
	case trace.Apply:
		s.handleExecution(n, e, out)
	}
}

// handleCommit checks the newly committed slots. It looks at each slot once after a Boot, and stops at the
// first slot without a value.
func (s *Slots) handleCommit(n *slotNode, e *trace.Event, out func(trace.Event)) {
	upTo := min(e.Slot(), IndexMax)
	for slot := n.commitIndex + 1; slot <= upTo; slot++ {
		s.slotsVisited++
		s.checkLearned(n, e.Node, slot, out)
		if n.log.get(slot).term == 0 {
			break // checkLearned has reported the missing value.
		}
	}
	n.commitIndex = max(n.commitIndex, upTo)
}

// handlePromise records a promise for one slot, or for all slots if the slot is 0. It checks Promise Monotonicity.
func (s *Slots) handlePromise(n *slotNode, e *trace.Event, out func(trace.Event)) {
	promised := n.globalPromise
	if e.Slot() > 0 {
		promised = n.slotPromises.get(e.Slot())
		*n.slotPromises.writable(s.vectorOwner, e.Slot()) = e.Term
	} else {
		n.globalPromise = e.Term
	}
	if e.Term < promised {
		s.reportViolation(PromiseMonotonicity, trace.Event{Node: e.Node, Term: e.Term, A: uint32(e.Slot()), B: uint32(promised)}, out)
	}
}

// setEntry stores a new value in a slot of a node, and checks Promise Monotonicity and One Value a Ballot.
func (s *Slots) setEntry(n *slotNode, e *trace.Event, out func(trace.Event)) {
	v := entryOf(e)
	*n.log.writable(s.vectorOwner, e.Slot()) = v
	if promised := max(n.globalPromise, n.slotPromises.get(e.Slot())); !e.WasLearned() && e.Term < promised {
		s.reportViolation(PromiseMonotonicity, trace.Event{Node: e.Node, Term: e.Term, A: uint32(e.Slot()), B: uint32(promised)}, out)
	}
	if n.isRestoring && n.startCount == 1 { // The value was on a disk when the run began.
		s.recordRequest(v.client, v.seq)
	}
	s.checkOneValue(v, e, out)
}

// checkOneValue checks One Value a Ballot for the value v of an Entry note.
func (s *Slots) checkOneValue(v entry, e *trace.Event, out func(trace.Event)) {
	first := s.firstBallots.get(e.Slot())
	if first.node != consensus.None && first.term != e.Term {
		first = s.otherBallots[position{e.Slot(), e.Term}]
	}
	switch {
	case first.node == consensus.None:
		s.rememberBallot(e)
	case !sameRequest(first.entry, v):
		s.reportViolation(OneValueABallot, trace.Event{Node: e.Node, Peer: first.node, Term: e.Term, A: uint32(e.Slot())}, out)
	}
}

// rememberBallot stores the first value of a ballot in a slot.
func (s *Slots) rememberBallot(e *trace.Event) {
	a := nodeEntry{entryOf(e), e.Node}
	if s.firstBallots.get(e.Slot()).node == consensus.None {
		*s.firstBallots.writable(s.vectorOwner, e.Slot()) = a
		return
	}
	if s.isShared {
		s.otherBallots, s.isShared = maps.Clone(s.otherBallots), false
	}
	s.otherBallots[position{e.Slot(), e.Term}] = a
}

// checkLearned checks the value that a node has learned for a slot.
func (s *Slots) checkLearned(n *slotNode, id consensus.NodeID, slot consensus.Index, out func(trace.Event)) {
	v := n.log.get(slot)
	if ok := s.validate(v); !ok {
		s.reportViolation(Validity, trace.Event{Node: id, Term: v.term, A: uint32(slot)}, out)
	}
	s.checkAgreement(v, id, slot, out)
}

// validate reports whether a value is a no-op or a command that a client has sent. A client's request number must have
// the same command in all slots.
func (s *Slots) validate(v entry) bool {
	if v.client == consensus.None {
		return v.term != 0 && v.seq == 0 && v.hash == emptyCommandHash
	}
	c := v.client - consensus.ClientFirst
	if !v.client.SendsCommands() || v.seq == 0 || v.seq > s.lastSeqByClient[c] {
		return false
	}
	if consensus.Index(v.seq) > indexLimit(s.entryNoteCount) { // Hashes for such high numbers would take too much memory.
		return true
	}
	return s.matchFirstCommand(v)
}

// matchFirstCommand stores the hash of the first command that is seen for a request. It reports whether v has that command.
func (s *Slots) matchFirstCommand(v entry) bool {
	hashes := &s.commandHashes[v.client-consensus.ClientFirst]
	hashPlusOne := v.hash + 1 // 0 means unknown
	if stored := hashes.get(v.seq); stored != 0 {
		return stored == hashPlusOne
	}
	*hashes.writable(s.vectorOwner, v.seq) = hashPlusOne
	return true
}

var emptyCommandHash = uint32(consensus.Hash(nil))

// checkAgreement checks Agreement for a value that a node has learned or executed.
func (s *Slots) checkAgreement(v entry, id consensus.NodeID, slot consensus.Index, out func(trace.Event)) {
	first := s.chosenValues.get(slot)
	if first.node == consensus.None {
		*s.chosenValues.writable(s.vectorOwner, slot) = nodeEntry{v, id}
		return
	}
	if !sameRequest(first.entry, v) {
		s.reportViolation(Agreement, trace.Event{Node: id, Peer: first.node, Term: v.term, A: uint32(slot)}, out)
	}
}

// handleExecution records that a node has executed a slot, and checks Agreement and No Gap Executed.
func (s *Slots) handleExecution(n *slotNode, e *trace.Event, out func(trace.Event)) {
	s.checkAgreement(entryOf(e), e.Node, e.Slot(), out)
	if e.Slot() != n.executedUpTo+1 {
		s.reportViolation(NoGapExecuted, trace.Event{Node: e.Node, Term: e.Term, A: uint32(e.Slot()), B: uint32(n.executedUpTo) + 1}, out)
		if e.Slot() > n.executedUpTo {
			*n.executedEarly.writable(s.vectorOwner, e.Slot()) = true
		}
		return
	}
	n.executedUpTo++
	for n.executedEarly.get(n.executedUpTo + 1) {
		n.executedUpTo++
		s.slotsVisited++
	}
}

// Clone returns an independent copy for the same events so far. The two share their tables
// until one of them writes.
func (s *Slots) Clone() trace.Watcher {
	clone := *s
	clone.nodes = slices.Clone(s.nodes)
	s.vectorOwner, clone.vectorOwner = new(owner), new(owner)
	s.isShared, clone.isShared = true, true
	return &clone
}

// reportViolation reports a violation, unless it was reported before.
func (s *Slots) reportViolation(invariant string, v trace.Event, out func(trace.Event)) {
	key := violationKey{node: v.Node, term: v.Term, index: v.Slot()}
	if invariant == OneValueABallot || invariant == Agreement {
		key.term = 0 // Report these once for each node and slot, whatever the ballot.
	}
	s.reportOnce(invariant, key, v, out)
}
