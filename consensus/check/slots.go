package check

import (
	"maps"
	"slices"

	"parley/consensus"
	"parley/consensus/trace"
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

// The invariants as positions in Slots.invariantIndex.
const (
	agreement = iota
	validity
	promiseMonotonicity
	oneValueABallot
	noGapExecuted
	slotInvariants
)

// Slots checks the invariants of Paxos after every event and reports each distinct
// violation once:
//
//   - Agreement: Node has learned a value of ballot Term in slot A, or executed it there,
//     and Peer has learned another one.
//   - Validity: Node has learned a value for slot A that no client has sent. Values that are
//     on a disk when the run starts count as sent.
//   - Promise Monotonicity: Node promised ballot Term in slot A (0: in all slots), or
//     accepted in it, below ballot B that it had promised.
//   - One Value a Ballot: Node and Peer hold different values in slot A in ballot Term.
//   - No Gap Executed: Node executed slot A before slot B.
//
// It trusts the trace. A node's slots are those of its Entry notes since its last Boot;
// Sub 0 of an Entry says that it was accepted just now. A node has learned a slot when it
// notes it as Chosen, or notes a Commit of this or a later slot.
//
// An event costs constant time on average, whatever a node notes. A slot further ahead
// than AheadMax is ignored.
type Slots struct {
	invariantIndex [slotInvariants]int
	restart        consensus.RuleID // the rule that a node notes at the end of its start
	enabled        bool             // the protocol has any of the invariants

	nodes        []slotNode                               // by NodeID-1
	chosen       vector[applied]                          // by slot: the value that was learned first
	ballots      vector[applied]                          // the value of the first ballot seen in each slot
	otherBallots map[place]applied                        // the values of all further ballots
	commands     [consensus.ClientsMax + 1]vector[uint32] // by client and number: the hash of the command plus 1
	lastRequest  [consensus.ClientsMax + 1]uint32         // the highest number that a client used
	entryNotes   uint32                                   // Entry notes so far, of all nodes
	slotsVisited int                                      // slots visited in loops so far; tests bound it
	reported     map[report]struct{}
	shared       bool // a clone also uses otherBallots and reported
	owner        *owner
}

// slotNode is the state of one node. A Boot resets all of it but the promises.
type slotNode struct {
	log       vector[entry]
	promises  vector[consensus.Term] // by slot: the ballot promised for that slot alone
	promised  consensus.Term         // the ballot promised for all slots
	commit    uint32
	executed  uint32       // all slots up to here are executed
	ahead     vector[bool] // by slot: it was executed out of order
	starts    int
	restoring bool // it has started and is noting the state from its disk
}

// NewSlots returns a Slots for a run of the protocol with the given number of nodes.
func NewSlots(p *consensus.Protocol, nodes int) *Slots {
	s := &Slots{
		nodes:        make([]slotNode, max(0, min(nodes, consensus.NodesMax))),
		otherBallots: map[place]applied{}, reported: map[report]struct{}{}, owner: new(owner),
	}
	s.restart, _ = p.Rule(p.Name + ".restart")
	for i, id := range [...]string{Agreement, Validity, PromiseMonotonicity, OneValueABallot, NoGapExecuted} {
		s.invariantIndex[i] = indexOfInvariant(p, id)
		s.enabled = s.enabled || s.invariantIndex[i] >= 0
	}
	return s
}

// Observe handles the next event of the run and calls out for each violation that it causes.
func (s *Slots) Observe(e *trace.Event, out func(trace.Event)) {
	if !s.enabled {
		return
	}
	switch e.Kind {
	case trace.Invoke:
		if sendsCommands(e.Node) {
			c := e.Node - consensus.ClientFirst
			s.lastRequest[c] = max(s.lastRequest[c], e.B)
		}
		return
	case trace.Entry, trace.Chosen, trace.Commit, trace.Apply, trace.Term, trace.Boot, trace.Rule: // handled below
	default:
		return
	}
	i := int(e.Node) - 1
	if i < 0 || i >= len(s.nodes) {
		return
	}
	n := &s.nodes[i]
	switch e.Kind {
	case trace.Boot:
		*n = slotNode{promises: n.promises, promised: n.promised, starts: n.starts + 1, restoring: true}
	case trace.Rule:
		if e.Rule == s.restart {
			n.restoring = false
		}
	case trace.Commit:
		s.commit(n, e, out)
	default:
		if e.Kind == trace.Entry {
			s.entryNotes++
		}
		if e.A > reach(s.entryNotes) {
			return
		}
		switch e.Kind {
		case trace.Term:
			s.promise(n, e, out)
		case trace.Entry:
			s.setEntry(n, e, out)
		case trace.Chosen:
			s.learn(n, e.Node, e.A, out)
		case trace.Apply:
			s.execute(n, e, out)
		}
	}
}

// commit handles a new commit index. It looks at each slot once after a Boot, and stops at the
// first slot without a value.
func (s *Slots) commit(n *slotNode, e *trace.Event, out func(trace.Event)) {
	upTo := min(e.A, IndexMax)
	for slot := n.commit + 1; slot <= upTo; slot++ {
		s.slotsVisited++
		s.learn(n, e.Node, slot, out)
		if n.log.get(slot).term == 0 {
			break // learn has reported it
		}
	}
	n.commit = max(n.commit, upTo)
}

// promise handles a promise for one slot or for all.
func (s *Slots) promise(n *slotNode, e *trace.Event, out func(trace.Event)) {
	before := n.promised
	if e.A > 0 {
		before = n.promises.get(e.A)
		*n.promises.at(s.owner, e.A) = e.Term
	} else {
		n.promised = e.Term
	}
	if e.Term < before {
		s.reportViolation(promiseMonotonicity, trace.Event{Node: e.Node, Term: e.Term, A: e.A, B: uint32(before)}, out)
	}
}

// setEntry handles a new value in a slot of a node.
func (s *Slots) setEntry(n *slotNode, e *trace.Event, out func(trace.Event)) {
	v := entryOf(e)
	*n.log.at(s.owner, e.A) = v
	if before := max(n.promised, n.promises.get(e.A)); e.Sub == 0 && e.Term < before {
		s.reportViolation(promiseMonotonicity, trace.Event{Node: e.Node, Term: e.Term, A: e.A, B: uint32(before)}, out)
	}
	if n.restoring && n.starts == 1 && sendsCommands(v.client) { // The value was on a disk when the run began.
		c := v.client - consensus.ClientFirst
		s.lastRequest[c] = max(s.lastRequest[c], v.seq)
	}
	first := s.ballots.get(e.A)
	if first.node != consensus.None && first.term != e.Term {
		first = s.otherBallots[place{e.A, e.Term}]
	}
	switch {
	case first.node == consensus.None:
		s.rememberBallot(e)
	case !sameRequest(first.entry, v):
		s.reportViolation(oneValueABallot, trace.Event{Node: e.Node, Peer: first.node, Term: e.Term, A: e.A}, out)
	}
}

// rememberBallot stores the first value of a ballot in a slot.
func (s *Slots) rememberBallot(e *trace.Event) {
	a := applied{entryOf(e), e.Node}
	if s.ballots.get(e.A).node == consensus.None {
		*s.ballots.at(s.owner, e.A) = a
		return
	}
	s.unshare()
	s.otherBallots[place{e.A, e.Term}] = a
}

// learn checks the value that a node has learned for a slot.
func (s *Slots) learn(n *slotNode, id consensus.NodeID, slot uint32, out func(trace.Event)) {
	v := n.log.get(slot)
	if !s.isValid(v) {
		s.reportViolation(validity, trace.Event{Node: id, Term: v.term, A: slot}, out)
	}
	s.checkAgreement(v, id, slot, out)
}

// isValid reports whether a value is a no-op or a command that a client has sent. A client's request number must have
// the same command in all slots.
func (s *Slots) isValid(v entry) bool {
	if v.client == consensus.None {
		return v.term != 0 && v.seq == 0 && v.hash == emptyCommandHash
	}
	c := v.client - consensus.ClientFirst
	if !sendsCommands(v.client) || v.seq == 0 || v.seq > s.lastRequest[c] {
		return false
	}
	if v.seq > reach(s.entryNotes) { // Such numbers would need too much memory.
		return true
	}
	hash := s.commands[c].get(v.seq)
	if hash == 0 {
		*s.commands[c].at(s.owner, v.seq) = v.hash + 1
		return true
	}
	return hash == v.hash+1
}

// sendsCommands reports whether commands can come from id.
func sendsCommands(id consensus.NodeID) bool { return id.IsClient() || id == consensus.Clock }

// emptyCommandHash is the hash of an empty command.
var emptyCommandHash = uint32(consensus.Hash(nil))

// checkAgreement checks Agreement for a value that a node has learned or executed.
func (s *Slots) checkAgreement(v entry, id consensus.NodeID, slot uint32, out func(trace.Event)) {
	first := s.chosen.get(slot)
	if first.node == consensus.None {
		*s.chosen.at(s.owner, slot) = applied{v, id}
		return
	}
	if !sameRequest(first.entry, v) {
		s.reportViolation(agreement, trace.Event{Node: id, Peer: first.node, Term: v.term, A: slot}, out)
	}
}

// execute checks a slot that a node has executed.
func (s *Slots) execute(n *slotNode, e *trace.Event, out func(trace.Event)) {
	s.checkAgreement(entryOf(e), e.Node, e.A, out)
	if e.A != n.executed+1 {
		s.reportViolation(noGapExecuted, trace.Event{Node: e.Node, Term: e.Term, A: e.A, B: n.executed + 1}, out)
		if e.A > n.executed {
			*n.ahead.at(s.owner, e.A) = true
		}
		return
	}
	for n.executed++; n.ahead.get(n.executed + 1); n.executed++ {
		s.slotsVisited++
	}
}

// Clone returns an independent copy for the same events so far. The two share their tables
// until one of them writes.
func (s *Slots) Clone() trace.Watcher {
	d := *s
	d.nodes = slices.Clone(s.nodes)
	for _, x := range []*Slots{s, &d} {
		x.owner, x.shared = new(owner), true
		x.chosen.shared, x.ballots.shared = true, true
		for i := range x.commands {
			x.commands[i].shared = true
		}
		for i := range x.nodes {
			n := &x.nodes[i]
			n.log.shared, n.promises.shared, n.ahead.shared = true, true, true
		}
	}
	return &d
}

// unshare copies the small tables before a write, if a clone uses them too.
func (s *Slots) unshare() {
	if s.shared {
		s.otherBallots, s.reported = maps.Clone(s.otherBallots), maps.Clone(s.reported)
		s.shared = false
	}
}

// reportViolation reports a violation, unless it was reported before.
func (s *Slots) reportViolation(invariant int, v trace.Event, out func(trace.Event)) {
	r := report{uint8(invariant), v.Node, v.Term, v.A}
	if invariant == oneValueABallot || invariant == agreement {
		r.term = 0
	}
	if _, again := s.reported[r]; again || s.invariantIndex[invariant] < 0 || len(s.reported) >= ReportsMax {
		return
	}
	s.unshare()
	s.reported[r] = struct{}{}
	v.Kind, v.Sub = trace.Violation, uint8(s.invariantIndex[invariant])
	out(v)
}
