package spec

// The types in this file classify an algorithm. They are independent of each other, so code should test the one that it
// depends on: PBFT, for example, tolerates Byzantine faults, but its leader does not rotate. The zero values describe Raft.

// Store is the shape of a node's replicated state.
type Store uint8

const (
	// StoreLog is a log without gaps, copied from the leader.
	StoreLog Store = iota
	// StoreSlots is a sequence of independently decided slots. Each has its own ballot, and there may be gaps.
	StoreSlots
	// StoreRegisters is one register per key, and no log; see NoteRegister. A key is a part of the state machine
	// (CommandInfo.Part), so only some machines qualify; see MachineInfo.FitsRegisters.
	StoreRegisters
	// StoreBlocks is a chain of blocks of entries. Each block is decided before the next is proposed.
	StoreBlocks
)

// Leadership is how an algorithm chooses the node that proposes values.
type Leadership uint8

const (
	// LeaderElected means that a node wins or takes over the leadership, and keeps it until it fails or is deposed.
	LeaderElected Leadership = iota
	// LeaderRotating means that the nodes take turns on a fixed schedule, without elections.
	LeaderRotating
	// LeaderNone means that any node may propose at any time. RoleInfo.IsLeader then marks a proposer.
	LeaderNone
	// LeaderAppointed means that nodes of another Tier choose the leader. They report it with NoteLeader and NoteTerm, and
	// never have a role with RoleInfo.IsLeader.
	LeaderAppointed
)

// TermFormat is how a Term is encoded and displayed.
type TermFormat uint8

const (
	// TermNumber is a plain counter: "7".
	TermNumber TermFormat = iota
	// TermBallot is round*BallotsPerRound + the proposer's NodeID: "2.N3", or "2" if there is no proposer.
	TermBallot
	// TermHeightRound is height*RoundsPerHeight + round: "1 of height 3".
	TermHeightRound
	// TermTimestamp is encoded like TermBallot, with a time or a counter as its round. It only orders the values of a
	// register: nothing is promised, and nothing is chosen.
	TermTimestamp
)

// FaultModel is the kind of node failure that an algorithm tolerates.
type FaultModel uint8

const (
	// CrashFaults means that nodes may stop and restart, but always follow the algorithm.
	CrashFaults FaultModel = iota
	// ByzantineFaults means that up to ByzantineMax nodes may behave arbitrarily; see ByzantineInfo.
	ByzantineFaults
)
