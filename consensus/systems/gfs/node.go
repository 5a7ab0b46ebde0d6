package gfs

import (
	"slices"

	"parley/consensus"
	"parley/consensus/record"
	"parley/consensus/spec"
)

// masterID is the master. All other nodes are chunkservers.
const masterID consensus.NodeID = 1

// The roles, as positions in Protocol.Roles.
const (
	Chunkserver uint8 = iota
	Primary
	Master
)

// The timers, as positions in Protocol.Timers.
const (
	leaseTimer consensus.TimerID = iota
	heartbeatTimer
	replyTimer
	scanTimer
)

// The records of a disk; see package record.
const (
	diskMark record.Mark = 0x67

	recordVersion = 1 // the pair (version, the master's reserved version)
	recordEntry   = 2 // the next entry, or one that replaces an earlier one
)

// node is what the master and the chunkservers have in common.
type node struct {
	id           consensus.NodeID
	chunkservers consensus.NodeSet
	settings     consensus.Settings
	machineInfo  *consensus.MachineInfo

	version consensus.Term   // on disk; 0 if the node does not have the chunk
	primary consensus.NodeID // None if there is none; a chunkserver knows only of its own lease
}

func newNode(c consensus.Config) consensus.Engine {
	n := node{id: c.ID, chunkservers: c.Nodes.Minus(consensus.SetOf(masterID)), machineInfo: c.Info}
	n.configure(c.Settings)
	if c.ID == masterID {
		return &master{node: n, isWiped: c.Wiped, reports: make([]report, slices.Max(c.Nodes.Members())+1)}
	}
	return &chunkserver{
		node: n, stamp: stamp{incarnation: consensus.Mix(c.Seed)},
		emptyMachine: c.Machine.Clone(), reader: reader{machine: c.Machine},
	}
}

func (n *node) configure(s consensus.Settings) {
	n.settings = consensus.Settings{Off: s.Off, Options: slices.Clone(s.Options)}
}

func (n *node) duration(option int) consensus.Duration {
	return consensus.Duration(spec.OptionValue(optionTable[:], n.settings.Options, option))
}

func (n *node) setVersion(version consensus.Term, out *consensus.Effects) {
	n.version = version
	out.Note(consensus.Note{Kind: consensus.NoteTerm, Term: version})
}

func (n *node) fire(out *consensus.Effects, r consensus.RuleNumber, outcome uint8, peer consensus.NodeID, numbers ...uint32) {
	out.Fire(r, outcome, peer, n.version, numbers...)
}

// first returns the lowest node of a set, or None.
func first(nodes consensus.NodeSet) consensus.NodeID {
	if nodes.Len() == 0 {
		return consensus.None
	}
	return nodes.Members()[0]
}
