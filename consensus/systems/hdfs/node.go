package hdfs

import "parley/consensus"

// The first node of each tier.
const (
	zooKeeperID   consensus.NodeID = 1
	firstNameNode consensus.NodeID = 2
	firstJournal                   = firstNameNode + nameNodeCount
)

const nameNodeCount = 2

// The roles, as positions in Protocol.Roles.
const (
	Standby uint8 = iota
	Recovering
	Active
	Journal
	LockService
)

// The timers, as positions in Protocol.Timers.
const (
	sessionTimer consensus.TimerID = iota
	pingTimer
	resendTimer
	callTimer
	rollTimer
	tailTimer
	deadlineTimer
	majorityTimer
)

// txid is the position of an edit in the log, from 1.
type txid = consensus.Index

const (
	// logMax is the highest txid.
	logMax txid = 1 << 20
	// segmentMax is the largest number of edits in a segment. That many of the longest commands fit in a message.
	segmentMax = 512
)

// node is what all kinds of nodes have in common.
type node struct {
	id       consensus.NodeID
	journals consensus.NodeSet
	opt      options
	rulesOff consensus.RuleSet
	epoch    consensus.Term // a NameNode's own, or the last that a journal has promised
}

func newNode(c consensus.Config) consensus.Engine {
	n := node{id: c.ID, journals: c.Nodes.Minus(consensus.FirstNodes(int(firstJournal) - 1))}
	n.configure(c.Settings)
	switch {
	case c.ID == zooKeeperID:
		return &zooKeeper{node: n}
	case isNameNode(c.ID):
		return &nameNode{
			node: n, session: uint32(consensus.Mix(c.Seed)) | 1, machine: c.Machine, machineInfo: c.Info,
			lessor: consensus.Lessor{Timer: deadlineTimer, Rule: ruleTimeThroughLog},
		}
	}
	return &journal{node: n, isFormatted: !c.Wiped}
}

func isNameNode(id consensus.NodeID) bool { return firstNameNode <= id && id < firstJournal }

func otherNameNode(id consensus.NodeID) consensus.NodeID {
	if id == firstNameNode {
		return id + 1
	}
	return firstNameNode
}

func (n *node) configure(s consensus.Settings) {
	n.opt = readOptions(s.Options)
	n.rulesOff = s.Off
}

func (n *node) fire(out *consensus.Effects, r consensus.RuleNumber, outcome uint8, peer consensus.NodeID, numbers ...uint32) {
	out.Fire(r, outcome, peer, n.epoch, numbers...)
}

func (n *node) setEpoch(epoch consensus.Term, out *consensus.Effects) {
	n.epoch = epoch
	out.Note(consensus.Note{Kind: consensus.NoteTerm, Term: epoch})
}

// turnAway refuses a client. Like a StandbyException, the refusal does not say who is active.
func (n *node) turnAway(r consensus.Request, out *consensus.Effects) {
	n.fire(out, ruleStandby, onlyOutcome, r.Client)
	out.Respond(consensus.Reply{Client: r.Client, Seq: r.Seq, Status: consensus.StatusNotLeader}, nil)
}
