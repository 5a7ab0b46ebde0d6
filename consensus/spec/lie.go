package spec

import (
	"bytes"
	"slices"

	"parley/consensus"
)

// Lie is a way in which a node lies. The node still runs its engine, and the World changes the messages that it sends.
// All algorithms use the same names, so that one lie can be tried on each of them. Add new ones at the end.
type Lie uint8

// The lies. Protocol.Lies lists those that an algorithm supports, and describes them for that algorithm.
const (
	Honest    Lie = iota // the node tells the truth
	TwoFaced             // it sends some nodes the value Red, and the others the true one
	VoteTwice            // it votes twice where only one vote is allowed
	VoteAll              // it grants every request
	Silent               // it sends nothing
	ClaimTerm            // it claims a later term than it has
	Bluff                // it claims a log, or a lock on a value, that it does not have
	Forget               // it pretends to have forgotten what it has agreed to
	Invent               // it answers clients with an invented value: Red
)

// LieNames are the names of the lies in scripts.
var LieNames = [...]string{"honest", "two-faced", "vote-twice", "vote-all", "silent", "claim-term", "bluff", "forget", "invent"}

// String returns the name of the lie in scripts.
func (l Lie) String() string {
	if int(l) < len(LieNames) {
		return LieNames[l]
	}
	return "unknown"
}

// LieInfo describes a lie of an algorithm.
type LieInfo struct {
	Lie         Lie
	Title       string // "Vote twice": at most 40 characters
	Description string // what the Byzantine node does in this algorithm
}

// The World carries out these two lies itself, so they are the same in all algorithms.
var (
	SilentInfo = LieInfo{
		Lie: Silent, Title: "Stay silent",
		Description: "It keeps listening but sends nothing. To the others, that looks like a crash or a broken link.",
	}
	InventInfo = LieInfo{
		Lie: Invent, Title: "Fabricate responses",
		Description: "It responds “red” to every client request.",
	}
)

// LieInfo returns the description of a lie, nil if the algorithm does not have it.
func (p *Protocol) LieInfo(l Lie) *LieInfo {
	if i := slices.IndexFunc(p.Lies, func(info LieInfo) bool { return info.Lie == l }); i >= 0 {
		return &p.Lies[i]
	}
	return nil
}

// IsBrokenBy reports whether a single node with this lie can break invariants that the algorithm otherwise guarantees.
func (p *Protocol) IsBrokenBy(l Lie) bool {
	if l == Invent && !slices.ContainsFunc(p.Invariants, func(v Invariant) bool { return v.Kind == Linearizability }) {
		return false // No other invariant concerns responses.
	}
	return l != Silent && p.LieInfo(l) != nil && !p.IsByzantine() && p.IsSafe()
}

// Lies holds the Lie that a node uses for each receiver. The index is the NodeID of a node, or None for all clients.
// A Lies value never changes. A nil pointer means that the node is honest.
type Lies [consensus.NodesMax + 1]Lie

// To returns how the node lies to a node or a client.
func (l *Lies) To(id consensus.NodeID) Lie {
	switch {
	case l == nil:
		return Honest
	case id.IsNode():
		return l[id]
	}
	return l[consensus.None]
}

// With returns a copy in which the node tells a lie to the audience. An empty audience means all nodes and clients.
// Invent affects only clients. Honest and Silent affect nodes and clients. All other lies affect only nodes.
func (l *Lies) With(lie Lie, audience consensus.NodeSet) *Lies {
	var next Lies
	if l != nil {
		next = *l
	}
	toEverybody := audience.Len() == 0
	for id := consensus.NodeID(1); id <= consensus.NodesMax; id++ {
		if lie != Invent && (toEverybody || audience.Has(id)) {
			next[id] = lie
		}
	}
	if toEverybody && (lie == Honest || lie == Silent || lie == Invent) {
		next[consensus.None] = lie
	}
	if next == (Lies{}) {
		return nil
	}
	return &next
}

// Forge returns the command that a two-faced node sends instead of a client's command. It replaces the last word by
// Red, or by "blue" if that word is Red already.
func Forge(command []byte) []byte {
	start := bytes.LastIndexByte(command, ' ') + 1
	word := consensus.Red
	if string(command[start:]) == consensus.Red {
		word = "blue"
	}
	start = min(start, consensus.CommandMax-len(word))
	return append(command[:start:start], word...)
}

// ByzantineInfo describes an algorithm that tolerates Byzantine nodes. Its nodes sign their statements. Its clients
// accept a response only if more than ByzantineMax nodes gave it. The fields are IDs of rules. They are empty for an
// algorithm that trusts every message.
type ByzantineInfo struct {
	// QuorumRule demands more than two thirds of the nodes. Without it, a majority is enough.
	QuorumRule string
	// StatementRule fires when a node receives or signs a statement. Its outcome is a Statement. In its Note, A is the
	// signer, C identifies the value, and Peer and B are the client and request number of the value's first entry.
	StatementRule string
	// EvidenceRule fires when a node can prove that Note.Peer lies.
	EvidenceRule string
	// DecisionRule fires when a node decides a value. Its Note is like that of StatementRule, but A is the index of the
	// first entry.
	DecisionRule string
}

// Statement is a kind of signed statement.
type Statement = uint8

// The kinds of statements.
const (
	Proposal Statement = iota
	Prevote
	Precommit
	PrevoteNil
	PrecommitNil
)

// IsByzantine reports whether the algorithm tolerates Byzantine nodes.
func (p *Protocol) IsByzantine() bool { return p.FaultModel == ByzantineFaults }

// ByzantineMax returns how many of n nodes may lie in an algorithm that tolerates Byzantine nodes: fewer than a third.
// Papers call this number f.
func ByzantineMax(n int) int { return (n - 1) / 3 }

// TwoThirds returns the smallest number that is more than two thirds of n.
func TwoThirds(n int) int { return 2*n/3 + 1 }
