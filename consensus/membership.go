package consensus

import "strings"

// Membership is a configuration of a cluster: which nodes belong to it, and which of them count in a quorum
// (Ongaro's thesis, chapter 4).
type Membership struct {
	Voters NodeSet
	// Outgoing are the voters of the old configuration in a joint configuration. Otherwise the set is empty.
	Outgoing NodeSet
	// Learners get the log, and do not vote.
	Learners NodeSet
}

// In an entry without a client, Entry.Seq holds the kind of the entry.
const (
	SeqNoOp       = 0
	SeqMembership = 1 // Entry.Command is a Membership
	SeqJoint      = 2 // Entry.Command is a joint Membership
	SeqRed        = 3 // a Byzantine node has invented the entry, which is shown as Red; like a no-op, it changes nothing

	SeqSegmentStart = 4 // the first entry of a segment of the log; it changes nothing
	SeqSegmentEnd   = 5 // the last entry of a segment that its own writer has closed
)

// MemberKind is the role of a node in a Membership.
type MemberKind uint8

// The kinds of members.
const (
	NonMember MemberKind = iota
	Learner
	Voter
)

// Kind returns the role of a node. In a joint configuration, a voter of either half is a voter.
func (m *Membership) Kind(id NodeID) MemberKind {
	switch {
	case m.HasVote(id):
		return Voter
	case m.Learners.Has(id):
		return Learner
	}
	return NonMember
}

// IsJoint reports whether this is a joint configuration.
func (m *Membership) IsJoint() bool { return m.Outgoing != NodeSet{} }

// HasVote reports whether a node counts in a quorum.
func (m *Membership) HasVote(id NodeID) bool { return m.Voters.Has(id) || m.Outgoing.Has(id) }

// All returns all members.
func (m *Membership) All() NodeSet { return m.Voters.Union(m.Outgoing).Union(m.Learners) }

// IsQuorum reports whether the nodes are a majority of the voters, and in a joint configuration also a majority of
// the outgoing voters.
func (m *Membership) IsQuorum(nodes NodeSet) bool {
	return 2*nodes.Intersect(m.Voters).Len() > m.Voters.Len() &&
		(!m.IsJoint() || 2*nodes.Intersect(m.Outgoing).Len() > m.Outgoing.Len())
}

// Sets returns the sets, in the order of their numbers in a note of the kind NoteMembers.
func (m *Membership) Sets() [3]*NodeSet {
	return [...]*NodeSet{&m.Voters, &m.Outgoing, &m.Learners}
}

// MembershipSetNames are in the order of Membership.Sets.
var MembershipSetNames = [...]string{"voters", "outgoing", "learners"}

// Append adds the encoding to b. Each node has two bytes: its ID, and a bit for each set that contains the node.
func (m *Membership) Append(b []byte) []byte {
	for _, id := range m.All().Members() {
		bits := byte(0)
		for i, set := range m.Sets() {
			if set.Has(id) {
				bits |= 1 << i
			}
		}
		b = append(b, byte(id), bits)
	}
	return b
}

// DecodeMembership reads what Append wrote. It returns false if b is malformed or names no voter.
func DecodeMembership(b []byte) (m Membership, ok bool) {
	for previous := None; len(b) >= 2; b = b[2:] {
		id, bits := NodeID(b[0]), b[1]
		validBits := bits != 0 && bits < 1<<len(m.Sets())
		if !id.IsNode() || id <= previous || !validBits {
			return m, false
		}
		for i, set := range m.Sets() {
			if bits>>i&1 == 1 {
				set.Add(id)
			}
		}
		previous = id
	}
	return m, len(b) == 0 && m.Voters.Len() > 0
}

// String returns the sets that are not empty: "voters: N1, N2, N3; learners: N4".
func (m Membership) String() string {
	var parts []string
	for i, set := range m.Sets() {
		if set.Len() > 0 {
			parts = append(parts, MembershipSetNames[i]+": "+set.String())
		}
	}
	return strings.Join(parts, "; ")
}

// ReplicaSet identifies a set of replicas that a node keeps track of, with spec.LeaderAppointed.
type ReplicaSet uint8

// The sets of replicas. Only a controller, which is a node with the duty Elects, reports the last three. With
// spec.Protocol.ElectsAppointer, each elector reports whom it suspects as fenced, and whom it would accept as the leader as eligible.
const (
	InSyncReplicas   ReplicaSet = iota // the controller's set is authoritative; a replica's may be stale
	AwaitedReplicas                    // a leader commits an entry once all of these have it, itself included
	EligibleReplicas                   // no longer in sync, but known to have every committed entry
	FencedReplicas                     // presumed to be down
	FallbackReplicas                   // may be appointed if no replica is in sync or eligible
)

// ReplicaSetNames has the name of each ReplicaSet in traces.
var ReplicaSetNames = [...]string{"in-sync", "awaited", "eligible", "fenced", "fallback"}
