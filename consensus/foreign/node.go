package foreign

import (
	"slices"

	"parley/consensus"
)

// roleNames is in the order of Raft's protocol.
var roleNames = []string{Follower, Candidate, Leader, PreCandidate}

// The numbers of the roles in events. They are indexes into roleNames.
const (
	follower uint8 = iota
	candidate
	leader
	preCandidate
)

// node is the state of a node according to the records so far.
type node struct {
	id           consensus.NodeID
	name         string
	hasOwnRecord bool // false if only the records of other nodes have named it so far
	isUp         bool
	startCount   int

	term          consensus.Term
	isTermKnown   bool
	role          uint8
	votedFor      consensus.NodeID
	leader        consensus.NodeID
	votesReceived consensus.NodeSet // as a candidate
	voters        consensus.NodeSet // empty: unknown
	commitIndex   uint64
	log           logTail
}

// crash clears what the node had in memory. It may have lost the end of its log too.
func (n *node) crash() {
	n.isUp, n.log.isEndKnown = false, false
	n.role, n.leader, n.votesReceived, n.commitIndex = follower, consensus.None, consensus.NodeSet{}, 0
}

func (n *node) restart() {
	n.crash()
	n.isUp = true
	n.startCount++
}

// updateNode applies a record to the state of a node. It also makes the changes that follow from the rules of Raft.
func (b *builder) updateNode(n *node, record *heldRecord) {
	if record.Term != nil {
		if term := consensus.Term(*record.Term); term != n.term && n.isTermKnown {
			n.votedFor, n.leader, n.votesReceived = consensus.None, consensus.None, consensus.NodeSet{}
			if n.role == leader { // the new role may be in the next record
				n.role = follower
			}
		}
		n.term, n.isTermKnown, b.has.terms = consensus.Term(*record.Term), true, true
	}
	if record.Vote != nil {
		n.votedFor = b.nodeID(*record.Vote)
	} else if record.sentEnvelope.isPositiveReply(RequestVoteReply) && record.sentEnvelope.term == n.term {
		n.votedFor = b.nodeID(record.Sent.To)
	}
	if record.Voters != nil {
		n.voters = b.nodeSet(record.Voters)
	}
	staysLeader := n.role == leader && (record.Role == "" || record.Role == Leader)
	b.updateLog(n, &record.Record, staysLeader)
	b.updateRole(n, record)
	if record.Commit != nil {
		n.commitIndex, b.has.commits = *record.Commit, true
	}
}

// updateRole changes the role of a node, the votes that it has, and its leader.
func (b *builder) updateRole(n *node, record *heldRecord) {
	if record.Role != "" {
		role := uint8(max(slices.Index(roleNames, record.Role), 0))
		if role != n.role && role != leader {
			n.votesReceived = consensus.NodeSet{}
			if role != follower || n.leader == n.id {
				n.leader = consensus.None
			}
		}
		n.role, b.has.roles = role, true
	}
	if n.role == candidate || n.role == preCandidate {
		n.votesReceived.Add(n.id)
	}
	received := record.receivedEnvelope
	isVote := n.role == candidate && received.isPositiveReply(RequestVoteReply) && received.term == n.term
	isPreVote := n.role == preCandidate && received.isPositiveReply(PreVoteReply)
	if isVote || isPreVote {
		n.votesReceived.Add(b.nodeID(record.Received.From))
	}
	isFromLeader := received != nil && received.kind == AppendEntries && received.term == n.term
	switch {
	case n.role == leader:
		n.leader = n.id
	case record.Leader != nil:
		n.leader = b.nodeID(*record.Leader)
	case isFromLeader && n.role == follower:
		n.leader = b.nodeID(record.Received.From)
	}
}
