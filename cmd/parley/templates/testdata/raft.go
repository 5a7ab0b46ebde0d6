package main

import "slices"

// Node is the skeleton in Go after all steps of its README. The tests need it to try the whole glue. It differs from
// the Raft in Rust where the format allows that, as the engines of two people would: it suggests no conflictIndex.
type Node struct {
	Parley
	Persistent

	id, leader               int
	peers                    []int
	role                     Role
	votes                    map[int]bool
	commitIndex, lastApplied int
	nextIndex, matchIndex    map[int]int
}

func Start(parley Parley, id int, peers []int, saved Persistent) *Node {
	n := &Node{Parley: parley, Persistent: saved, id: id, peers: peers}
	if n.LastIncludedIndex > 0 {
		n.loadSnapshot()
	}
	n.resetElectionTimer()
	return n
}

func (n *Node) OnTimer(timer Timer) {
	switch {
	case timer == ElectionTimer && n.role != Leader:
		n.CurrentTerm++
		n.role, n.leader, n.VotedFor, n.votes = Candidate, 0, n.id, map[int]bool{}
		n.resetElectionTimer()
		n.Broadcast(RequestVote{n.CurrentTerm, n.id, n.lastIndex(), n.termAt(n.lastIndex())})
		n.countVote(n.id)
	case timer == HeartbeatTimer && n.role == Leader:
		n.replicateToAll()
	}
}

func (n *Node) OnMessage(from, term int, message Message) {
	if term > n.CurrentTerm {
		if n.role == Leader {
			n.resetElectionTimer()
		}
		n.CurrentTerm, n.role, n.leader, n.VotedFor = term, Follower, 0, 0
	}
	current := term == n.CurrentTerm
	switch m := message.(type) {
	case RequestVote:
		upToDate := slices.Compare([]int{m.LastLogTerm, m.LastLogIndex}, []int{n.termAt(n.lastIndex()), n.lastIndex()}) >= 0
		granted := current && upToDate && (n.VotedFor == 0 || n.VotedFor == from)
		if granted {
			n.VotedFor = from
			n.resetElectionTimer()
		}
		n.Send(from, RequestVoteReply{n.CurrentTerm, granted})
	case RequestVoteReply:
		if current && n.role == Candidate && m.VoteGranted {
			n.countVote(from)
		}
	case AppendEntries:
		reply := AppendEntriesReply{Term: n.CurrentTerm}
		if current {
			n.follow(from)
			reply.MatchIndex, reply.Success = n.appendEntries(m)
		}
		n.Send(from, reply)
	case AppendEntriesReply:
		if current && n.role == Leader && m.Success {
			n.recordMatch(from, m.MatchIndex)
		} else if current && n.role == Leader && n.nextIndex[from] > n.matchIndex[from]+1 {
			n.nextIndex[from]--
			n.replicate(from)
		}
	case InstallSnapshot:
		reply := InstallSnapshotReply{Term: n.CurrentTerm}
		if current {
			n.follow(from)
			n.installSnapshot(m)
			reply.MatchIndex = m.LastIncludedIndex
		}
		n.Send(from, reply)
	case InstallSnapshotReply:
		if current && n.role == Leader {
			n.recordMatch(from, m.MatchIndex)
		}
	}
}

func (n *Node) OnRequest(request Entry) {
	if n.role != Leader {
		n.Refuse(request, n.leader)
		return
	}
	request.Term = n.CurrentTerm
	n.Log = append(n.Log, request)
	n.recordMatch(n.id, n.lastIndex())
	n.replicateToAll()
}

func (n *Node) AfterStep() {
	if count := n.lastApplied - n.LastIncludedIndex; count >= 10 {
		n.LastIncludedTerm = n.termAt(n.lastApplied)
		n.LastIncludedIndex, n.Log, n.Snapshot = n.lastApplied, n.Log[count:], n.SaveMachine()
	}
	for ; n.lastApplied < n.commitIndex; n.lastApplied++ {
		entry := n.Log[n.lastApplied-n.LastIncludedIndex]
		if result := n.Apply(n.lastApplied+1, entry); n.role == Leader && entry.Client != 0 {
			n.Answer(entry, result)
		}
	}
	n.Persist(n.Persistent)
	n.Show(n.Persistent, n.role, n.leader, n.commitIndex)
}

func (n *Node) countVote(from int) {
	if n.votes[from] = true; 2*len(n.votes) > len(n.peers)+1 {
		n.role, n.leader, n.nextIndex, n.matchIndex = Leader, n.id, map[int]int{}, map[int]int{n.id: 0}
		for _, peer := range n.peers {
			n.nextIndex[peer], n.matchIndex[peer] = n.lastIndex()+1, 0
		}
		n.OnRequest(Entry{})
	}
}

func (n *Node) replicateToAll() {
	for _, peer := range n.peers {
		n.replicate(peer)
	}
	n.SetTimer(HeartbeatTimer, 50)
}

func (n *Node) replicate(peer int) {
	if prev := n.nextIndex[peer] - 1; prev < n.LastIncludedIndex {
		n.Send(peer, InstallSnapshot{n.CurrentTerm, n.id, n.LastIncludedIndex, n.LastIncludedTerm, n.Snapshot})
	} else {
		n.Send(peer, AppendEntries{n.CurrentTerm, n.id, prev, n.termAt(prev), n.Log[prev-n.LastIncludedIndex:], n.commitIndex})
	}
}

func (n *Node) recordMatch(id, index int) {
	if index <= n.matchIndex[id] {
		return
	}
	n.matchIndex[id], n.nextIndex[id] = index, index+1
	copies := 0
	for _, match := range n.matchIndex {
		if match >= index {
			copies++
		}
	}
	if 2*copies > len(n.matchIndex) && index > n.commitIndex && n.termAt(index) == n.CurrentTerm {
		n.commitIndex = index
	}
}

func (n *Node) follow(leader int) {
	n.role, n.leader = Follower, leader
	n.resetElectionTimer()
}

func (n *Node) appendEntries(m AppendEntries) (matchIndex int, success bool) {
	if m.PrevLogIndex > n.LastIncludedIndex && n.termAt(m.PrevLogIndex) != m.PrevLogTerm {
		return 0, false
	}
	matchIndex = m.PrevLogIndex
	for _, entry := range m.Entries {
		if matchIndex++; matchIndex > n.LastIncludedIndex && n.termAt(matchIndex) != entry.Term {
			n.Log = append(n.Log[:matchIndex-n.LastIncludedIndex-1], entry)
		}
	}
	n.commitIndex = max(n.commitIndex, min(m.LeaderCommit, matchIndex))
	return matchIndex, true
}

func (n *Node) installSnapshot(m InstallSnapshot) {
	if m.LastIncludedIndex <= n.commitIndex {
		return
	}
	if n.termAt(m.LastIncludedIndex) == m.LastIncludedTerm {
		n.Log = n.Log[m.LastIncludedIndex-n.LastIncludedIndex:]
	} else {
		n.Log = nil
	}
	n.LastIncludedIndex, n.LastIncludedTerm, n.Snapshot = m.LastIncludedIndex, m.LastIncludedTerm, m.Data
	n.loadSnapshot()
}

func (n *Node) loadSnapshot() {
	n.LoadMachine(n.Snapshot)
	n.commitIndex, n.lastApplied = n.LastIncludedIndex, n.LastIncludedIndex
}

func (n *Node) lastIndex() int { return n.LastIncludedIndex + len(n.Log) }

// termAt returns -1 after the end of the log.
func (n *Node) termAt(index int) int {
	switch {
	case index > n.lastIndex():
		return -1
	case index == n.LastIncludedIndex:
		return n.LastIncludedTerm
	}
	return n.Log[index-n.LastIncludedIndex-1].Term
}

func (n *Node) resetElectionTimer() { n.SetTimer(ElectionTimer, 150+n.Random(150)) }
