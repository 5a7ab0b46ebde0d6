package rounds

import (
	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
)

// A round is one attempt by one node. If it goes on after a fault, the rest is another round.
//
// The reader works on rounds, and sees their newest versions. Lines are made from records, which lead to no other round and
// to no later version.
type round struct {
	version

	phase1      *round // of a phase 2, if each slot has its own
	next        *round // its continuation
	repliesLate bool   // the last reply to its client was sent after a later fault
}

// A record is what one place of the story has to tell at one moment.
type record struct {
	identity
	facts

	place       int
	first, last int // its own events
}

// An identity says who attempts what.
type identity struct {
	kind      Kind
	topic     topic
	owner     consensus.NodeID
	leader    consensus.NodeID // of a rejoin
	isPreVote bool
	isRuleOff bool // of a Note
	slot      consensus.Index
	term      consensus.Term // the owner's
	cell      trace.Cell     // the entry or request
	voters    *spec.Quorums
}

// facts say what has come of an attempt. In the zero value, nobody has taken part.
type facts struct {
	nodes, refusers, reporters consensus.NodeSet

	supporters consensus.NodeSet // they have voted or promised, whether or not the owner has heard of it
	hadIt      consensus.NodeSet // if the entry was decided before the round, the nodes that had it then
	apart      consensus.NodeSet // of a Replication: the nodes behind a partition when the line began
	down       consensus.NodeSet // those of nodes that were down when the line began
	reported   report
	lastMove   *move // of its refusals

	reason   *trace.Event // a Rule with a label, or the Send of a refusal; a Note's subject
	ending   *trace.Event // what has made the owner abandon the round
	response *trace.Event // a Response or GiveUp

	isOpen, isHidden, isContinued bool

	hasSucceeded bool    // of an Office: its owner begins to lead
	isKnown      bool    // some node takes the entry as decided, or has answered the read
	decided      timing  // when another round decided its entry
	sequel       pattern // of the phase 2 after this phase 1
	isCutOff     bool    // the owner could not reach a quorum when the line began, or when it yielded; see watchReach
	isRetried    bool    // the response answers a retry that has given the request a new start
	isFromRecord bool    // of a request: the answer repeats what an earlier line has decided
}

// is reports whether a round exists, and is of a kind.
func (r *round) is(kind Kind) bool { return r != nil && r.kind == kind }

// isOpenAt reports whether a round exists, and a node is still working on it.
func (r *round) isOpenAt(owner consensus.NodeID) bool {
	return r != nil && r.isOpen && r.owner == owner
}

// beginsAfter reports whether a round exists, and begins after an event.
func (r *round) beginsAfter(event int) bool { return r != nil && r.first > event }

// isLost reports whether a round is over, and has not succeeded.
func (r *record) isLost() bool { return !r.isOpen && !r.isContinued && !r.hasSucceeded }

func (r *record) isAboutEntry() bool { return r.kind == Replication || r.kind == Deletion }

// A topic sets a line apart from the attempts of its kind.
type topic uint8

const (
	attempt      topic = iota
	initialEntry       // a Replication: the nodes have the entry when the run begins
	learnedEntry       // a Replication: nodes that did not accept a value learn that it is chosen
	stepDown           // a Note: its owner no longer leads
	rejoin             // a Note: its owner has restarted, and follows the leader without having missed a command
	lateSupport        // an Election: a vote or promise is given after a fault, when the round has already failed
)
