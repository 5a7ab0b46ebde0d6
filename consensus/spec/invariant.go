package spec

import "slices"

// Invariant is a property that must hold after every event.
type Invariant struct {
	ID          string // "raft.election-safety"
	Kind        InvariantKind
	Name        string // "Election Safety"
	Source      string
	Description string
	Violation   string // describes a violation, with the placeholders of Rule.Sentences
	// Variants replace Violation if an invariant can break in several ways. Field D of the event selects one, from 1.
	Variants []string
	// NotGuaranteed is set if users expect the property, but the algorithm does not guarantee it. It can break with all
	// rules on.
	NotGuaranteed bool
	// IdentifiesByzantineNode is set for an invariant about one node's behavior, so that a violation shows which node is
	// Byzantine. The checks report such a violation only after an invariant of the whole cluster has broken.
	IdentifiesByzantineNode bool
}

// Sentence returns the template for a violation: the given variant, or Violation if there is no such variant.
func (i *Invariant) Sentence(variant uint32) string {
	if variant >= 1 && variant <= uint32(len(i.Variants)) {
		return i.Variants[variant-1]
	}
	return i.Violation
}

// InvariantKind returns the kind of the invariant with this ID, or "" if there is none.
func (p *Protocol) InvariantKind(id string) InvariantKind {
	if i := slices.IndexFunc(p.Invariants, func(v Invariant) bool { return v.ID == id }); i >= 0 {
		return p.Invariants[i].Kind
	}
	return ""
}

// IsSafe reports whether the algorithm guarantees all of its invariants.
func (p *Protocol) IsSafe() bool {
	return !slices.ContainsFunc(p.Invariants, func(v Invariant) bool { return v.NotGuaranteed })
}

// InvariantKind identifies a property independently of the algorithm. A checker reports a violation only if the protocol
// lists an invariant of that kind. Package check has the exact definitions.
type InvariantKind string

// Properties of any algorithm.
const (
	Linearizability InvariantKind = "linearizability" // each request takes effect at one instant before its response
	Agreement       InvariantKind = "agreement"       // at most one value is decided per slot or height
	Validity        InvariantKind = "validity"        // only proposed values are decided
	NoTrap          InvariantKind = "no-panic"        // no engine panics
)

// Properties of a replicated log (Raft, extended version, Figure 3 and section 6).
const (
	ElectionSafety     InvariantKind = "election-safety"      // at most one leader per term
	LeaderAppendOnly   InvariantKind = "leader-append-only"   // a leader never changes or deletes its entries
	LogMatching        InvariantKind = "log-matching"         // logs that share an entry are identical up to it
	LeaderCompleteness InvariantKind = "leader-completeness"  // later leaders have every committed entry
	StateMachineSafety InvariantKind = "state-machine-safety" // all nodes apply the same entry at an index
	QuorumInForce      InvariantKind = "quorum-in-force"      // a leader relies on a quorum of its current configuration
)

// SegmentMatching replaces LogMatching if logs can have holes: all finalized copies of a segment are identical.
const SegmentMatching InvariantKind = "segment-matching"

// Properties of slots (Paxos Made Simple, sections 2.2 and 3) and registers (CASPaxos, section 2.2).
const (
	PromiseMonotonicity InvariantKind = "promise-monotonicity" // an acceptor never goes below its promise
	OneValuePerBallot   InvariantKind = "one-value-per-ballot" // a ballot proposes one value per slot
	NoGapExecuted       InvariantKind = "no-gap-executed"      // slots are executed in order
	OneHistory          InvariantKind = "one-history"          // each chosen value derives from the previous one
)

// Properties of in-sync replicas; see ReplicaSet.
const (
	EligibleCompleteness InvariantKind = "eligible-completeness" // in-sync and eligible replicas have every committed entry
	InSyncSuperset       InvariantKind = "in-sync-superset"      // the leader awaits every replica that the controller considers in sync
	WatermarkMatching    InvariantKind = "watermark-matching"    // two logs are identical up to the lower of their commit indexes
	UnprotectedWrites    InvariantKind = "unprotected-writes"    // writes survive even if settings or faults void Durability
)

// Properties of electors that monitor a leader; see Protocol.ElectsAppointer.
const (
	OneAppointment   InvariantKind = "one-appointment"   // at most one leader is appointed per term
	TermMonotonicity InvariantKind = "term-monotonicity" // an elector never returns to an earlier term or appointment
)

// AtLeastOnce means that a confirmed record is at its offset on every current replica. It may be elsewhere too.
const AtLeastOnce InvariantKind = "at-least-once"

// AllowsDuplicates reports whether the algorithm guarantees AtLeastOnce in place of one agreed log. Its replicas may differ,
// and only their terms tell which of them are current. Its responses are not checked for linearizability.
func (p *Protocol) AllowsDuplicates() bool {
	return slices.ContainsFunc(p.Invariants, func(v Invariant) bool { return v.Kind == AtLeastOnce })
}

// Properties of an honest node's signed votes.
const (
	OneVote       InvariantKind = "one-vote"       // one vote of each kind per round
	LockRespected InvariantKind = "lock-respected" // no prevote against a lock, unless a quorum released it
)

// Properties that users expect of replication, even without consensus.
const (
	Durability InvariantKind = "durability"   // some copy of each confirmed write remains, unless it was replaced
	OnePrimary InvariantKind = "one-primary"  // at most one primary at a time
	NewestWins InvariantKind = "newest-wins"  // a primary never yields to the one that it replaced
	AtMostOnce InvariantKind = "at-most-once" // no request is executed twice
)
