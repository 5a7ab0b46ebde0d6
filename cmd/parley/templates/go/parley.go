// This program is an engine for Parley: one node of a Raft cluster. Your code is in raft.go.
package main

// Parley gives a node its network, timers, disk and state machine. glue_wasip1.go implements it for the playground, and
// cluster_test.go for your tests. Nodes are numbered from 1, and 0 means no node. To show text in the inspector,
// use println or fmt.Println.
type Parley interface {
	// Send sends a message to another node. The message can be lost, delayed or duplicated.
	Send(to int, m Message)
	// Broadcast sends a message to all other nodes.
	Broadcast(m Message)
	// SetTimer starts or restarts a timer, which expires once. A negative time stops it.
	SetTimer(timer Timer, milliseconds int)
	// Random returns a number from 0 to n-1.
	Random(n int) int
	// Persist writes what has changed to the disk. The messages and answers of this step are sent after the write.
	Persist(state Persistent)
	// Show gives Parley the state that it draws and checks.
	Show(state Persistent, role Role, leader, commitIndex int)

	// Apply gives a committed entry to the state machine, and returns the result for its client. A request that
	// was applied before has no effect, and gets the same result. A crash empties the state machine.
	Apply(index int, entry Entry) (result string)
	// Answer sends the result of a request to its client.
	Answer(request Entry, result string)
	// Refuse tells a client to ask the leader, or any other node if leader is 0.
	Refuse(request Entry, leader int)
	// SaveMachine returns a snapshot of the state machine, and LoadMachine restores one.
	SaveMachine() (snapshot string)
	LoadMachine(snapshot string)
}

// Persistent is the state that survives a crash.
type Persistent struct {
	CurrentTerm int `json:"currentTerm"`
	VotedFor    int `json:"votedFor"`
	// Log[0] has the index LastIncludedIndex+1. That is 1 until you make snapshots.
	Log []Entry `json:"log"`

	LastIncludedIndex int    `json:"lastIncludedIndex"`
	LastIncludedTerm  int    `json:"lastIncludedTerm"`
	Snapshot          string `json:"snapshot"`
}

// Role is the role of a node in its current term.
type Role int

// The roles.
const (
	Follower Role = iota
	Candidate
	Leader
)

// Timer is one of the eight timers of a node.
type Timer int

// The timers that Parley knows by name.
const (
	ElectionTimer Timer = iota
	HeartbeatTimer
)

// main is never called. Parley calls the functions in glue_wasip1.go.
func main() {}

// peersOf returns the numbers of all nodes except id.
func peersOf(id, nodes int) (peers []int) {
	for peer := 1; peer <= nodes; peer++ {
		if peer != id {
			peers = append(peers, peer)
		}
	}
	return peers
}
