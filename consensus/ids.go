package consensus

import (
	"math/bits"
	"strconv"
	"strings"
)

// NodeID identifies a node or a client: nodes are 1 to NodesMax, clients are ClientFirst to
// ClientFirst+ClientsMax-1, and None is neither.
type NodeID uint8

const (
	// None means no node: no vote cast, no leader known.
	None NodeID = 0
	// NodesMax is the largest number of nodes of a cluster.
	NodesMax = 100
	// ClientFirst is the NodeID of client C1.
	ClientFirst NodeID = 128
	// ClientsMax is the largest number of clients of a run.
	ClientsMax = 32
	// Clock takes the place of the client in the commands that a leader proposes when a deadline has passed.
	// Request.Seq is then the ID of the deadline. See Lessor.
	Clock = ClientFirst + ClientsMax
	// Service is a service outside the cluster that clients write to; see ServiceInfo.
	Service = Clock + 1
)

// Client returns the NodeID of client number i, counted from 1 to ClientsMax.
func Client(i int) NodeID { return ClientFirst + NodeID(i-1) }

// IsNode reports whether id names a node of a cluster.
func (id NodeID) IsNode() bool { return id >= 1 && id <= NodesMax }

// IsClient reports whether id names a client.
func (id NodeID) IsClient() bool { return id >= ClientFirst && id < ClientFirst+ClientsMax }

// SendsCommands reports whether the commands in a log can come from id: from a client, or from the Clock.
func (id NodeID) SendsCommands() bool { return id.IsClient() || id == Clock }

// String returns the name that people read: "N3" for a node, "C1" for a client,
// "nobody" for None.
func (id NodeID) String() string {
	switch {
	case id == None:
		return "nobody"
	case id == Clock:
		return "the clock"
	case id == Service:
		return "the service"
	case id.IsClient():
		return "C" + strconv.Itoa(int(id-ClientFirst)+1)
	}
	return "N" + strconv.Itoa(int(id))
}

// NodeSet is a set of nodes 1 to NodesMax; the zero value is empty. Node id is bit id%64 of word id/64.
type NodeSet [2]uint64

// SetOf returns the set of the given nodes.
func SetOf(ids ...NodeID) NodeSet {
	var s NodeSet
	for _, id := range ids {
		s.Add(id)
	}
	return s
}

// FirstNodes returns the set of N1 to Nn.
func FirstNodes(n int) (s NodeSet) {
	for id := range min(n, NodesMax) {
		s.Add(NodeID(id + 1))
	}
	return s
}

// Add adds a node to the set. It ignores an id that is not a node.
func (s *NodeSet) Add(id NodeID) {
	if id.IsNode() {
		s[id>>6] |= 1 << (id & 63)
	}
}

// Remove removes a node from the set.
func (s *NodeSet) Remove(id NodeID) {
	if id.IsNode() {
		s[id>>6] &^= 1 << (id & 63)
	}
}

// Has reports whether the node is in the set.
func (s NodeSet) Has(id NodeID) bool { return id.IsNode() && s[id>>6&1]>>(id&63)&1 == 1 }

// Len returns the number of nodes in the set.
func (s NodeSet) Len() int { return bits.OnesCount64(s[0]) + bits.OnesCount64(s[1]) }

// Union returns the nodes that are in either set.
func (s NodeSet) Union(t NodeSet) NodeSet { return NodeSet{s[0] | t[0], s[1] | t[1]} }

// Intersect returns the nodes that are in both sets.
func (s NodeSet) Intersect(t NodeSet) NodeSet { return NodeSet{s[0] & t[0], s[1] & t[1]} }

// Minus returns the nodes that are in s and not in t.
func (s NodeSet) Minus(t NodeSet) NodeSet { return NodeSet{s[0] &^ t[0], s[1] &^ t[1]} }

// Masked returns the nodes of s whose bit is set in mask: 1 for N1, 2 for N2, 4 for N3 and so on. If the mask
// selects none of them, it returns s.
func (s NodeSet) Masked(mask int64) NodeSet {
	if selected := s.Intersect(NodeSet{uint64(mask) << 1}); selected.Len() > 0 {
		return selected
	}
	return s
}

// Members returns the nodes of the set, ascending.
func (s NodeSet) Members() []NodeID {
	ids := make([]NodeID, 0, s.Len())
	for id := NodeID(1); id <= NodesMax; id++ {
		if s.Has(id) {
			ids = append(ids, id)
		}
	}
	return ids
}

// String returns the names of the nodes: "N1, N3"; "nobody" for the empty set.
func (s NodeSet) String() string {
	if s.Len() == 0 {
		return None.String()
	}
	var names []string
	for _, id := range s.Members() {
		names = append(names, id.String())
	}
	return strings.Join(names, ", ")
}

// Term is a term of Raft or a ballot of Paxos. 0 is the time before the first election.
type Term uint32

// Index is a position in a log (Raft) or a slot (Paxos), counted from 1.
type Index uint32

// RuleNumber is the position of a rule in spec.Protocol.Rules, starting at 1. Zero means no rule.
type RuleNumber uint16

// RuleSet is a set of rules. Bit i-1 stands for rule i, so an engine has at most 64 rules.
type RuleSet uint64

// Has reports whether the rule is in the set.
func (s RuleSet) Has(r RuleNumber) bool { return r != 0 && s>>(r-1)&1 == 1 }

// With returns the set with the rule added.
func (s RuleSet) With(r RuleNumber) RuleSet { return s | 1<<(r-1) }

// Without returns the set with the rule removed.
func (s RuleSet) Without(r RuleNumber) RuleSet { return s &^ (1 << (r - 1)) }
