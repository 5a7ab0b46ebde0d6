package main

// Node is one server of Raft. So far it elects a leader. README.md says what to write next.
type Node struct {
	Parley
	Persistent // CurrentTerm, VotedFor and Log

	id          int
	peers       []int // the other nodes
	role        Role
	leader      int          // the leader of the current term, or 0
	votes       map[int]bool // the nodes that have voted for this candidate
	commitIndex int
}

// Start is called when the node starts, and again after each crash. saved is the state from the last call of Persist.
func Start(parley Parley, id int, peers []int, saved Persistent) *Node {
	n := &Node{Parley: parley, Persistent: saved, id: id, peers: peers}
	n.resetElectionTimer()
	return n
}

// OnTimer is called when a timer expires.
func (n *Node) OnTimer(timer Timer) {
	switch {
	case timer == ElectionTimer && n.role != Leader:
		n.CurrentTerm++
		n.role, n.leader, n.VotedFor, n.votes = Candidate, 0, n.id, map[int]bool{}
		n.resetElectionTimer()
		n.Broadcast(RequestVote{Term: n.CurrentTerm, CandidateID: n.id})
		n.countVote(n.id)
	case timer == HeartbeatTimer && n.role == Leader:
		n.sendHeartbeats()
	}
}

// OnMessage is called when a message arrives. term is the Term of the message.
func (n *Node) OnMessage(from, term int, message Message) {
	if term > n.CurrentTerm {
		if n.role == Leader {
			n.resetElectionTimer()
		}
		n.CurrentTerm, n.role, n.leader, n.VotedFor = term, Follower, 0, 0
	}
	isCurrentTerm := term == n.CurrentTerm
	switch m := message.(type) {
	case RequestVote:
		granted := isCurrentTerm && (n.VotedFor == 0 || n.VotedFor == from) // Step 3: compare the logs.
		if granted {
			n.VotedFor = from
			n.resetElectionTimer()
		}
		n.Send(from, RequestVoteReply{Term: n.CurrentTerm, VoteGranted: granted})
	case RequestVoteReply:
		if isCurrentTerm && n.role == Candidate && m.VoteGranted {
			n.countVote(from)
		}
	case AppendEntries:
		if isCurrentTerm {
			n.role, n.leader = Follower, from
			n.resetElectionTimer()
		}
		n.Send(from, AppendEntriesReply{Term: n.CurrentTerm, Success: isCurrentTerm}) // Step 2: store the entries.
	}
}

// OnRequest is called when a client sends a command. The entry has no Term yet.
func (n *Node) OnRequest(request Entry) {
	if n.role != Leader { // Step 5: a leader appends it to its log.
		n.Refuse(request, n.leader)
	}
}

// AfterStep is called after each of the four functions above.
func (n *Node) AfterStep() {
	n.Persist(n.Persistent)
	n.Show(n.Persistent, n.role, n.leader, n.commitIndex)
}

func (n *Node) countVote(from int) {
	n.votes[from] = true
	if 2*len(n.votes) > len(n.peers)+1 { // a majority of all nodes
		n.role, n.leader = Leader, n.id
		n.sendHeartbeats()
	}
}

func (n *Node) sendHeartbeats() {
	for _, peer := range n.peers {
		n.Send(peer, AppendEntries{Term: n.CurrentTerm, LeaderID: n.id})
	}
	n.SetTimer(HeartbeatTimer, 50) // milliseconds
}

// resetElectionTimer chooses a timeout from 150 to 300 milliseconds.
func (n *Node) resetElectionTimer() { n.SetTimer(ElectionTimer, 150+n.Random(150)) }
