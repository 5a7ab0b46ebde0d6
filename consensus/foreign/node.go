package foreign

import (
	"slices"

	"parley/consensus"
)

// roles are the names of the roles, in the order of Raft's protocol.
var roles = []string{Follower, Candidate, Leader, PreCandidate}

// The roles as events have them. They are indexes into roles.
const (
	follower uint8 = iota
	candidate
	leader
	preCandidate
)

// node is the state of a node according to the records so far.
type node struct {
	id       consensus.NodeID
	name     string
	recorded bool // the trace has records of its own, and not only its name
	up       bool
	starts   int // how often it has started

	term      consensus.Term
	termKnown bool
	role      uint8
	vote      consensus.NodeID
	leader    consensus.NodeID
	tally     consensus.NodeSet // the votes that it has as a candidate
	voters    consensus.NodeSet // empty: unknown
	commit    uint64
	log       log
}

// crash clears what the node had in memory. It may have lost the end of its log too.
func (n *node) crash() {
	n.up, n.role, n.leader, n.tally, n.commit, n.log.known = false, follower, consensus.None, consensus.NodeSet{}, 0, false
}

func (n *node) restart() {
	n.crash()
	n.up = true
	n.starts++
}

// update changes a node as a record says. It adds what follows from the rules of Raft.
func (b *builder) update(n *node, h *heldRecord) {
	if h.Term != nil {
		if term := consensus.Term(*h.Term); term != n.term && n.termKnown {
			n.vote, n.leader, n.tally = consensus.None, consensus.None, consensus.NodeSet{}
			if n.role == leader { // the new role may be in the next record
				n.role = follower
			}
		}
		n.term, n.termKnown, b.has.terms = consensus.Term(*h.Term), true, true
	}
	if h.Vote != nil {
		n.vote = b.idOf(*h.Vote)
	} else if h.sent.grants(RequestVoteReply) && h.sent.term == n.term {
		n.vote = b.idOf(h.Sent.To)
	}
	if h.Voters != nil {
		n.voters = b.nodeSet(h.Voters)
	}
	b.updateLog(n, &h.Record, n.role == leader && (h.Role == "" || h.Role == Leader))
	b.updateRole(n, h)
	if h.Commit != nil {
		n.commit, b.has.commits = *h.Commit, true
	}
}

// updateRole changes the role of a node, the votes that it has, and its leader.
func (b *builder) updateRole(n *node, h *heldRecord) {
	if h.Role != "" {
		role := uint8(max(slices.Index(roles, h.Role), 0))
		if role != n.role && role != leader {
			n.tally = consensus.NodeSet{}
			if role != follower || n.leader == n.id {
				n.leader = consensus.None
			}
		}
		n.role, b.has.roles = role, true
	}
	if n.role == candidate || n.role == preCandidate {
		n.tally.Add(n.id)
	}
	m := h.received
	isVote := n.role == candidate && m.grants(RequestVoteReply) && m.term == n.term
	isPreVote := n.role == preCandidate && m.grants(PreVoteReply)
	if isVote || isPreVote {
		n.tally.Add(b.idOf(h.Received.From))
	}
	switch {
	case n.role == leader:
		n.leader = n.id
	case h.Leader != nil:
		n.leader = b.idOf(*h.Leader)
	case m != nil && m.kind == AppendEntries && m.term == n.term && n.role == follower:
		n.leader = b.idOf(h.Received.From)
	}
}
