package check

import (
	"maps"
	"slices"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
)

// Slots checks the invariants of Paxos after every event and reports each distinct
// violation once. Node, Peer, Term and A to D are fields of the reported event:
//
//   - Agreement: slot A is decided twice, first with the value of ballot B and now with a different one of ballot Term.
//     Node has just accepted, learned or executed the second value. Peer learned the first value or, if a quorum chose
//     it, still holds it. D selects the sentence; see newValueLearned.
//   - Validity: slot A is decided with a value that no client has sent. D is 0 or newValueLearned. Values that are
//     on a disk when the run starts count as sent. A trace has only the number of a request, so the command is
//     compared with other values of that number.
//   - Promise Monotonicity: Node promised or accepted ballot Term in slot A (0: in all slots),
//     although it had promised the higher ballot B. Forgetting a promise in a restart is not yet a violation.
//   - One Value a Ballot: Node and Peer, which may be the same node, stored different values in slot A in ballot Term.
//   - No Gap Executed: Node executed slot A before slot B.
//
// A value is chosen once a phase 2 quorum has accepted it in one ballot, whether or not any node knows. An acceptance
// counts forever, even if the acceptor later replaces it or loses its disk. A slot is decided when a value is chosen,
// and also when a node learns one: with a rule off, a node can learn a value that no quorum has accepted.
//
// Slots trusts the trace. A node's slots are those of its Entry notes since its last Boot.
// An Entry note is a new acceptance unless it WasLearned. A node has learned a slot when it
// notes it as Chosen, or notes a Commit of this or a later slot. The slots in a snapshot were checked at the node that
// executed them.
//
// An event costs constant time on average, whatever a node notes. A slot further ahead
// than AheadMax is ignored.
type Slots struct {
	reporter
	protocol    *spec.Protocol
	restartRule consensus.RuleNumber // the rule that a node notes at the end of its start

	settings                consensus.Settings // clones share Options, so it is never changed in place
	quorums, initialQuorums spec.Quorums

	nodes           []slotNode                                       // by NodeID-1
	decidedValues   vector[consensus.Index, decidedValue]            // by slot: the value that was decided first
	firstProposals  vector[consensus.Index, proposal]                // by slot: the first proposal that was seen
	otherProposals  map[proposalKey]proposal                         // all further proposals
	commandHashes   [consensus.ClientsMax + 1]vector[uint32, uint32] // by client and request number: the hash plus 1; 0: unknown
	lastSeqByClient [consensus.ClientsMax + 1]uint32                 // the highest request numbers so far
	entryNoteCount  uint32                                           // of all nodes
	slotsVisited    int                                              // slots visited in loops so far; tests bound it
	isShared        bool                                             // a clone also uses otherProposals
	vectorOwner     *owner
}

// proposal is a value with a ballot, and the first node that stored it.
type proposal struct {
	nodeEntry
	acceptedBy, learnedBy consensus.NodeSet
	isChosen              bool
}

// proposalKey identifies a proposal.
type proposalKey struct {
	position
	rival entry // zero for the first value of a ballot, which is the only one unless One Value a Ballot is violated
}

// decidedValue is a value that is chosen, or that a node has learned.
type decidedValue struct {
	nodeEntry
	isChosen bool // a quorum has accepted it
}

// The bits of the number that selects the sentence of a violation; see spec.Invariant.Variants.
const (
	newValueLearned   = 1 << iota // a node has just learned the value; otherwise a quorum has just accepted it
	firstValueLearned             // no quorum has accepted the value that was decided first
)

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

// NewSlots returns a Slots for a run of the protocol that starts with the given number of nodes and these settings.
func NewSlots(p *spec.Protocol, nodeCount int, settings consensus.Settings) *Slots {
	s := &Slots{
		reporter: reporter{invariants: p.Invariants}, protocol: p, settings: settings,
		nodes:          make([]slotNode, max(0, min(nodeCount, consensus.NodesMax))),
		otherProposals: map[proposalKey]proposal{}, vectorOwner: new(owner),
	}
	s.restartRule, _ = p.Rule(p.Name + ".restart")
	const allRulesOn consensus.RuleSet = 0
	s.initialQuorums = s.configuredQuorums(allRulesOn)
	s.quorums = s.configuredQuorums(settings.Off)
	return s
}

// configuredQuorums returns the quorums of a cluster that starts with the current options, and with some rules off.
func (s *Slots) configuredQuorums(off consensus.RuleSet) spec.Quorums {
	return s.protocol.Quorums(len(s.nodes), func(i int) int64 { return s.settings.Options[i] }, off)
}

// Observe handles the next event of the run and passes each resulting violation to out.
func (s *Slots) Observe(e *trace.Event, out func(trace.Event)) {
	switch e.Kind {
	case trace.Invoke:
		s.recordRequest(e.Node, e.Seq())
	case trace.Option, trace.Switch:
		s.changeSettings(e)
	case trace.Entry, trace.Chosen, trace.Commit, trace.Apply, trace.Compact, trace.Term, trace.Boot, trace.Rule:
		if i := int(e.Node) - 1; i >= 0 && i < len(s.nodes) {
			s.observeNode(&s.nodes[i], e, out)
		}
	}
}

// changeSettings applies an Option or a Switch. Like the engines, it keeps the initial quorums unless the rule that
// quorums overlap is off.
func (s *Slots) changeSettings(e *trace.Event) {
	switch {
	case e.Kind == trace.Switch && e.IsOff():
		s.settings.Off = s.settings.Off.With(e.Rule)
	case e.Kind == trace.Switch:
		s.settings.Off = s.settings.Off.Without(e.Rule)
	case int(e.Setting()) < len(s.settings.Options):
		s.settings.Options = slices.Clone(s.settings.Options)
		s.settings.Options[e.Setting()] = e.Value()
	}
	s.quorums = s.initialQuorums
	if rule, ok := s.protocol.Rule(s.protocol.Quorum.OverlapRule); ok && s.settings.Off.Has(rule) {
		s.quorums = s.configuredQuorums(s.settings.Off)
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
	case trace.Term, trace.Chosen, trace.Apply, trace.Compact:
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
	case trace.Compact:
		n.commitIndex = max(n.commitIndex, e.Slot())
		n.executedUpTo = max(n.executedUpTo, e.Slot())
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
	promised := &n.globalPromise
	if e.Slot() > 0 {
		promised = n.slotPromises.writable(s.vectorOwner, e.Slot())
	}
	if e.Term < *promised {
		if n.isRestoring {
			return // The node only notes what its disk has. It is still bound by the promise that it has forgotten.
		}
		s.reportViolation(spec.PromiseMonotonicity, trace.Event{Node: e.Node, Term: e.Term, A: uint32(e.Slot()), B: uint32(*promised)}, out)
	}
	*promised = e.Term
}

// setEntry stores a new value in a slot of a node, and checks the invariants that it can break.
func (s *Slots) setEntry(n *slotNode, e *trace.Event, out func(trace.Event)) {
	v := entryOf(e)
	*n.log.writable(s.vectorOwner, e.Slot()) = v
	if promised := max(n.globalPromise, n.slotPromises.get(e.Slot())); !e.WasLearned() && e.Term < promised {
		s.reportViolation(spec.PromiseMonotonicity, trace.Event{Node: e.Node, Term: e.Term, A: uint32(e.Slot()), B: uint32(promised)}, out)
	}
	if n.isRestoring && n.startCount == 1 { // The value was on a disk when the run began.
		s.recordRequest(v.client, v.seq)
	}
	s.countAcceptance(n, e, out)
}

// countAcceptance adds the node of an Entry note to its proposal, and checks the value if that completes a quorum.
func (s *Slots) countAcceptance(n *slotNode, e *trace.Event, out func(trace.Event)) {
	key, p := s.findProposal(e, out)
	switch {
	case !e.WasLearned():
		p.acceptedBy.Add(e.Node)
	case !n.isRestoring:
		p.learnedBy.Add(e.Node)
	case !p.learnedBy.Has(e.Node):
		// The trace may lack this acceptance: it is on an initial disk, or it survived a crash during its write.
		p.acceptedBy.Add(e.Node)
	}
	if !p.isChosen && s.quorums.CanDecide(p.acceptedBy) {
		p.isChosen = true
		s.checkDecided(decidedValue{nodeEntry{p.entry, e.Node}, true}, e.Slot(), out)
	}
	s.storeProposal(key, p)
}

// findProposal returns the proposal of an Entry note, which may be new, and checks One Value a Ballot.
func (s *Slots) findProposal(e *trace.Event, out func(trace.Event)) (proposalKey, proposal) {
	v := entryOf(e)
	key := proposalKey{position: position{e.Slot(), e.Term}}
	p := s.firstProposals.get(e.Slot())
	if p.node != consensus.None && p.term != e.Term {
		p = s.otherProposals[key]
	}

	if p.node != consensus.None && p.entry != v {
		s.reportViolation(spec.OneValuePerBallot, trace.Event{Node: e.Node, Peer: p.node, Term: e.Term, A: uint32(e.Slot())}, out)
		key.rival = v
		p = s.otherProposals[key]
	}
	if p.node == consensus.None {
		p.nodeEntry = nodeEntry{v, e.Node}
	}
	return key, p
}

// storeProposal stores a proposal in the table in which findProposal looks for it.
func (s *Slots) storeProposal(key proposalKey, p proposal) {
	if first := s.firstProposals.writable(s.vectorOwner, key.index); first.node == consensus.None || first.entry == p.entry {
		*first = p
		return
	}
	if s.isShared {
		s.otherProposals = maps.Clone(s.otherProposals)
		s.isShared = false
	}
	s.otherProposals[key] = p
}

// checkLearned checks the value that a node has learned for a slot.
func (s *Slots) checkLearned(n *slotNode, id consensus.NodeID, slot consensus.Index, out func(trace.Event)) {
	s.checkDecided(decidedValue{nodeEntry: nodeEntry{n.log.get(slot), id}}, slot, out)
}

// checkDecided checks Validity and Agreement for a value that was just chosen or learned.
func (s *Slots) checkDecided(v decidedValue, slot consensus.Index, out func(trace.Event)) {
	if !s.wasRequested(v.entry) {
		s.reportViolation(spec.Validity, v.violation(slot), out)
	}
	s.checkAgreement(v, slot, out)
}

// violation returns the fields that Validity and Agreement report about a newly decided value.
func (v decidedValue) violation(slot consensus.Index) trace.Event {
	e := trace.Event{Node: v.node, Term: v.term, A: uint32(slot)}
	if !v.isChosen {
		e.D = newValueLearned
	}
	return e
}

// wasRequested reports whether a value is a no-op or a command that a client has sent. A client's request number must have
// the same command in all slots.
func (s *Slots) wasRequested(v entry) bool {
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

// checkAgreement compares a value that was just chosen, learned or executed with the first decision of its slot.
func (s *Slots) checkAgreement(v decidedValue, slot consensus.Index, out func(trace.Event)) {
	switch first := s.decidedValues.get(slot); {
	case first.node != consensus.None && !sameRequest(first.entry, v.entry):
		e := v.violation(slot)
		e.Peer, e.B = first.node, uint32(first.term)
		if first.isChosen {
			e.Peer = s.holderOf(first.entry, slot)
		} else {
			e.D |= firstValueLearned
		}
		s.reportViolation(spec.Agreement, e, out)
	case first.node == consensus.None || v.isChosen && !first.isChosen:
		*s.decidedValues.writable(s.vectorOwner, slot) = v
	}
}

// holderOf returns a node that has a value in a slot, or None if all nodes have replaced or lost it.
func (s *Slots) holderOf(v entry, slot consensus.Index) consensus.NodeID {
	for i := range s.nodes {
		if sameRequest(s.nodes[i].log.get(slot), v) {
			return consensus.NodeID(i + 1)
		}
	}
	return consensus.None
}

// handleExecution records that a node has executed a slot, and checks Agreement and No Gap Executed.
func (s *Slots) handleExecution(n *slotNode, e *trace.Event, out func(trace.Event)) {
	s.checkAgreement(decidedValue{nodeEntry: nodeEntry{entryOf(e), e.Node}}, e.Slot(), out)
	next := n.executedUpTo + 1
	if e.Slot() > next {
		s.reportViolation(spec.NoGapExecuted, trace.Event{Node: e.Node, Term: e.Term, A: uint32(e.Slot()), B: uint32(next)}, out)
		*n.executedEarly.writable(s.vectorOwner, e.Slot()) = true
	}
	if e.Slot() != next {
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
func (s *Slots) reportViolation(invariant spec.InvariantKind, v trace.Event, out func(trace.Event)) {
	key := violationKey{node: v.Node, term: v.Term, index: v.Slot()}
	if invariant == spec.OneValuePerBallot || invariant == spec.Agreement || invariant == spec.Validity {
		key.term = 0 // Report these once for each node and slot, whatever the ballot.
	}
	s.reportOnce(invariant, key, v, out)
}
