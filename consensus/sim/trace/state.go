package trace

import (
	"cmp"
	"slices"

	"parley/consensus"
	"parley/consensus/spec"
)

// Bounds of a State. A malformed trace cannot make it grow without limit.
const (
	// LogMax is the highest index with a Cell; later entries are ignored.
	LogMax consensus.Index = 1 << 20
	// GapMax is the largest gap between the end of a log and a new entry; entries after a
	// larger gap are ignored.
	GapMax consensus.Index = 1 << 14
	// LostMax is the number of lost messages that a State keeps.
	LostMax = 64
	// SettingChangesMax bounds the length of State.Parameters and of State.Options.
	SettingChangesMax = 512
	// ServedMax is the number of resources of the service outside the cluster that a State keeps.
	ServedMax = 256
)

// State is the whole cluster at one moment. NewState returns the state before the first event, and
// Apply changes it by one event.
type State struct {
	T              consensus.Time
	Nodes          []Node                                    // by NodeID-1
	Clients        []ClientState                             // by number-1
	Messages       []Flight                                  // in flight, by send number ascending
	LostMessages   []LostFlight                              // the last LostMax lost messages, in order
	Cuts           [consensus.NodesMax + 1]consensus.NodeSet // Cuts[from] has the nodes that from cannot reach
	Groups         []consensus.NodeSet                       // the partition; empty if there is none
	RulesOff       consensus.RuleSet
	Parameters     []SettingChange // changed parameters, in the order of their last change
	Options        []SettingChange // changed options; Setting is the index into Protocol.Options
	ServedWrites   []ServedWrite   // the last write to each resource of the service outside the cluster
	Manual         bool            // messages between nodes and timers wait for actions
	ViolationCount int
	InitialNodes   consensus.NodeSet // the nodes with which the cluster began
	Wiped          consensus.NodeSet // the nodes whose disks were erased at some time
	Removed        consensus.NodeSet // the nodes that were removed permanently
}

// Node is one node at one moment. A crash clears what the node had in memory: role, leader, tally,
// timers, peers, commit and applied index. Term, vote and log stay, because the trace shows them
// only when they are on the disk. The exceptions are a volatile log and a write in the background:
// what the crash has lost of those stays until the node restarts.
type Node struct {
	ID            consensus.NodeID
	Up            bool
	Exit          Exit  // how it went down; while it is up, how it has been told to, or 0
	Role          uint8 // an index into Protocol.Roles
	Term          consensus.Term
	PromisedSlot  consensus.Index // the slot that Term was promised for (Paxos); 0: all slots
	Vote          consensus.NodeID
	Leader        consensus.NodeID
	Tally         consensus.NodeSet // the nodes that have voted for it, or have promised or accepted its ballot
	Commit        consensus.Index
	Applied       consensus.Index
	SnapshotIndex consensus.Index // entries up to here are in a snapshot
	Log           []Cell          // Log[i] is index i+1; read-only outside this package
	Flushed       consensus.Index // a volatile log is durable up to here
	HighestChosen consensus.Index // the highest index known as chosen (Paxos), see Cell.Chosen
	Timers        [consensus.TimersMax]Timer
	Peers         []PeerProgress // a leader's next and match, by NodeID-1; empty for others
	Writing       bool           // a write is not durable yet
	DurableAt     consensus.Time // when the latest write becomes durable
	WriteBytes    uint32         // the size of the latest write
	UpOrDownSince consensus.Time
	BootCount     int
	ClockOffset   consensus.Time
	ClockDriftPPM int32
	Pause         Timer // runs while the node is paused

	Members      consensus.Membership // the configuration that is in force at this node
	MembersIndex consensus.Index      // the index of the entry or snapshot that holds it; 0: the cluster began with it

	Replicas [len(consensus.ReplicaSetNames)]consensus.NodeSet // by consensus.ReplicaSet

	Lies         *spec.Lies // nil while the node is honest
	WasByzantine bool       // stays set after the node becomes honest again

	sharedCells int // another State may use Log[:sharedCells] too
}

// LastIndex returns the last index of the node's log, 0 when it is empty.
func (n *Node) LastIndex() consensus.Index { return consensus.Index(len(n.Log)) }

// At returns the cell at index i. HasEntry is false if there is none.
func (n *Node) At(i consensus.Index) Cell {
	if i == 0 || int(i) > len(n.Log) {
		return Cell{}
	}
	return n.Log[i-1]
}

// Cell is one position in a log. It can be promised or chosen even if HasEntry is false.
type Cell struct {
	Term           consensus.Term
	Hash           uint32         // of the entry's command
	Seq            uint32         // the number of Client's request
	PromisedBallot consensus.Term // the ballot promised for this slot alone (Synod); 0: none
	Client         consensus.NodeID
	HasEntry       bool
	Chosen         bool
}

// Timer is the state of a timer. The zero value is a stopped timer.
type Timer struct {
	Due  consensus.Time     // when it expires; 0 if it does not run
	Span consensus.Duration // the time from its start to Due
	Held consensus.Duration // the time that was left when manual delivery suspended it; otherwise 0
}

// Left returns the remaining time of a timer that is set.
func (t Timer) Left(now consensus.Time) consensus.Duration { return cmp.Or(t.Held, t.Due-now) }

// IsSet reports whether the timer runs.
func (t Timer) IsSet() bool { return t.Due != 0 }

// FractionLeft returns how much of the timer's span is left, from Whole when it was just set
// to 0 when it expires or does not run.
func (t Timer) FractionLeft(now consensus.Time) uint16 {
	now = t.Due - t.Left(now)
	switch {
	case t.Due == 0 || t.Span <= 0 || now >= t.Due:
		return 0
	case now <= t.Due-t.Span:
		return Whole
	}
	return fraction(t.Due-now, t.Span)
}

// PeerProgress is what a leader knows about another node.
type PeerProgress struct{ Next, Match consensus.Index }

// ClientState is one client at a moment.
type ClientState struct {
	HasRequest      bool
	Seq             uint32
	AskedNode       consensus.NodeID
	CommandTextID   uint32 // see Log.Text
	InvokedAt       consensus.Time
	EarlierAttempts uint32
	Pause           Timer // runs while the client is paused
}

// ServedWrite is a write that the service outside the cluster has accepted.
type ServedWrite struct {
	Client  consensus.NodeID
	TextID  uint32 // see Log.Text
	IsStale bool   // another client held the lock already; see ServedStale
}

// Flight is a message in flight. It moves from StartPosition at time Start to its receiver at time
// Due. Start differs from SentAt only if the message was delayed or is a copy.
// A message that will be lost looks like any other until then.
type Flight struct {
	ID            uint32 // the send number: messages are numbered from 1 as they are sent
	From, To      consensus.NodeID
	Kind          consensus.MessageKind
	Flags         consensus.MessageFlags
	Lie           spec.Lie // the lie that produced the message, or Honest
	Term          consensus.Term
	SentAt        consensus.Time
	Start, Due    consensus.Time
	StartPosition uint16 // from 0 to Whole
	Held          bool   // it stops halfway, and waits for manual delivery
	Size          uint32 // the size of its data in bytes
	CopyOf        uint32 // the send number of the original; 0: this is no copy
}

// MoveTime is how long a held message takes to the middle of its link, and from there to its receiver once it is released.
const MoveTime = 4 * consensus.Millisecond

// Position returns where the message is at time t, from 0 at the sender to Whole at the receiver.
func (f *Flight) Position(t consensus.Time) uint16 {
	switch {
	case f.Held:
		from := consensus.Time(f.StartPosition)
		return uint16(from + (Whole/2-from)*min(max(t-f.Start, 0), MoveTime)/MoveTime)
	case t >= f.Due:
		return Whole
	case t <= f.Start:
		return f.StartPosition
	}
	remaining := uint32(Whole - f.StartPosition)
	return f.StartPosition + uint16((remaining*uint32(fraction(t-f.Start, f.Due-f.Start))+Whole/2)/Whole)
}

// Whole represents 100% in the fixed-point results of Flight.Position and Timer.FractionLeft.
const Whole = 65535

// fraction returns part/total scaled to Whole, rounded. It requires 0 < part < total.
func fraction(part, total consensus.Duration) uint16 {
	for total > 1<<46 { // The product below must fit into 64 bits.
		part, total = part>>1, total>>1
	}
	return uint16((part*Whole + total/2) / total)
}

// LostFlight is a message that was lost.
type LostFlight struct {
	Flight
	LostAt       consensus.Time
	Cause        Cause
	LostPosition uint16 // from 0 to Whole; see Flight.Position
}

// SettingChange is a change of a parameter or an option during the run. It applies to the link from From to To, to the
// node From (To is None), or everywhere (both are None). Where changes overlap, the later one counts.
type SettingChange struct {
	Setting  uint8 // a scenario.Parameter, or an index into Protocol.Options
	From, To consensus.NodeID
	Value    int64
}

// Covers reports whether the change applies to a link, a node or the whole run. from and to have the same meaning as
// the fields From and To. A change for a node also covers the links between that node and other nodes.
func (c SettingChange) Covers(from, to consensus.NodeID) bool {
	isLink := from.IsNode() && to.IsNode()
	if c.To == consensus.None && isLink && (c.From == from || c.From == to) {
		return true
	}
	return c.From == consensus.None || c.From == from && c.To == to
}

// NewState returns the state before the first event. All nodes are down and empty. The counts are
// clamped to their valid ranges.
func NewState(nodeCount, clientCount int) *State {
	nodeCount = max(0, min(nodeCount, consensus.NodesMax))
	clientCount = max(0, min(clientCount, consensus.ClientsMax))
	s := &State{Nodes: make([]Node, 0, nodeCount), Clients: make([]ClientState, clientCount), InitialNodes: consensus.FirstNodes(nodeCount)}
	for range nodeCount {
		s.addNode()
	}
	return s
}

// addNode adds the next node, which is down and empty.
func (s *State) addNode() {
	s.Nodes = append(s.Nodes, Node{ID: consensus.NodeID(len(s.Nodes) + 1), Members: consensus.Membership{Voters: s.InitialNodes}})
}

// Node returns the node with that ID, or nil.
func (s *State) Node(id consensus.NodeID) *Node {
	if id == 0 || int(id) > len(s.Nodes) {
		return nil
	}
	return &s.Nodes[id-1]
}

// NodesWhere returns the nodes that match.
func (s *State) NodesWhere(matches func(*Node) bool) (set consensus.NodeSet) {
	for i := range s.Nodes {
		if n := &s.Nodes[i]; matches(n) {
			set.Add(n.ID)
		}
	}
	return set
}

// Client returns the client with that ID, or nil.
func (s *State) Client(id consensus.NodeID) *ClientState {
	if id < consensus.ClientFirst || int(id-consensus.ClientFirst) >= len(s.Clients) {
		return nil
	}
	return &s.Clients[id-consensus.ClientFirst]
}

// Flight returns the message in flight with that send number, or nil.
func (s *State) Flight(id uint32) *Flight {
	if i, ok := s.findFlight(id); ok {
		return &s.Messages[i]
	}
	return nil
}

// LostFlight returns the lost message with that send number, or nil if it is not among the last
// LostMax.
func (s *State) LostFlight(id uint32) *LostFlight {
	for i := len(s.LostMessages) - 1; i >= 0; i-- {
		if s.LostMessages[i].ID == id {
			return &s.LostMessages[i]
		}
	}
	return nil
}

// Partitioned reports whether the partition separates two nodes. The nodes that are in no group
// form a group of their own.
func (s *State) Partitioned(a, b consensus.NodeID) bool {
	return len(s.Groups) > 0 && a.IsNode() && b.IsNode() && s.groupIndex(a) != s.groupIndex(b)
}

// groupIndex returns the index of a node's group in the partition, or -1 if it is in none.
func (s *State) groupIndex(id consensus.NodeID) int {
	return slices.IndexFunc(s.Groups, func(g consensus.NodeSet) bool { return g.Has(id) })
}

// Clone returns an independent copy. The copies share their logs until one of them changes a shared
// cell. So the cost depends on the number of nodes and not on the length of the run.
func (s *State) Clone() *State {
	c := new(State)
	c.Restore(s)
	return c
}

// ExtraBytes estimates how many bytes s takes in addition to an earlier clone of the same run. It counts what can be
// large: the messages, and the logs that the two do not share.
func (s *State) ExtraBytes(earlier *State) int {
	const flightSize, cellSize = 56, 20 // the sizes of a Flight and a Cell in bytes
	size := len(s.Messages) * flightSize
	for i := range s.Nodes {
		log, other := s.Nodes[i].Log, earlier.Node(s.Nodes[i].ID)
		size += len(log) * cellSize
		sharesLog := other != nil && len(log) > 0 && len(other.Log) > 0 && &log[0] == &other.Log[0]
		if sharesLog {
			size -= min(len(log), len(other.Log)) * cellSize
		}
	}
	return size
}

// Restore makes s an independent copy of from. It reuses the memory of s. It also writes to from, to mark its logs as
// shared.
func (s *State) Restore(from *State) {
	if s == from {
		return
	}

	s.T = from.T
	s.Cuts = from.Cuts
	s.RulesOff = from.RulesOff
	s.ViolationCount = from.ViolationCount
	s.InitialNodes = from.InitialNodes
	s.Wiped, s.Removed = from.Wiped, from.Removed
	s.Manual = from.Manual

	s.Clients = append(s.Clients[:0], from.Clients...)
	s.Messages = append(s.Messages[:0], from.Messages...)
	s.LostMessages = append(s.LostMessages[:0], from.LostMessages...)
	s.Groups = append(s.Groups[:0], from.Groups...)
	s.Parameters = append(s.Parameters[:0], from.Parameters...)
	s.Options = append(s.Options[:0], from.Options...)
	s.ServedWrites = append(s.ServedWrites[:0], from.ServedWrites...)

	s.Nodes = slices.Grow(s.Nodes[:0], len(from.Nodes))[:len(from.Nodes)]
	for i := range from.Nodes {
		source, target := &from.Nodes[i], &s.Nodes[i]
		peers := target.Peers[:0]
		*target = *source
		target.Peers = append(peers, source.Peers...)

		source.sharedCells = max(source.sharedCells, len(source.Log))
		target.Log = slices.Clip(source.Log)
		target.sharedCells = len(source.Log)
	}
}

// IsShuttingDown reports whether the node has been told to stop or has been killed, but is still up.
func (n *Node) IsShuttingDown() bool { return n.Up && n.Exit != ExitCrashed }
