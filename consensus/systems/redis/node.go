package redis

import (
	"encoding/binary"

	"parley/consensus"
	"parley/consensus/record"
	"parley/consensus/spec"
)

const (
	sentinelCount                  = 3
	firstPrimary  consensus.NodeID = sentinelCount + 1
)

// The roles, as positions in Protocol.Roles. Those of a Sentinel are in the order of a failover.
const (
	Replica uint8 = iota
	Primary
	Sentinel
	SubjectivelyDown
	ObjectivelyDown
	Candidate
	FailoverLeader
)

// The timers, as positions in Protocol.Timers.
const (
	cronTimer consensus.TimerID = iota
	downTimer
	failoverTimer
	waitTimer
	deadlineTimer
)

// The periods that are constants in Redis, or settings that this engine does not offer. They are a tenth of the real
// ones, so a node reads them through [node.period].
const (
	speedup = 10
	second  = consensus.Second / speedup // one second of a real Redis, and the period of cronTimer

	helloPeriod     = 2 * second
	infoPeriod      = 10 * second
	replyValidity   = 5 * second // of another Sentinel's opinion, and of the replies that qualify a replica for promotion
	electionTimeout = 10 * second
	demotionDelay   = 4 * helloPeriod
	replPingPeriod  = 10 * second
	shutdownTimeout = 10 * second
	syncDelay       = 5 * second // repl-diskless-sync-delay
	tiltTrigger     = 2 * second
	tiltPeriod      = 30 * second

	longAgo consensus.Time = -1 << 60
)

// The records of a disk; see package record. All but entries are pairs, of which the last one of each kind counts.
const (
	diskMark record.Mark = 0x72

	recordPrimary  = 1 // (the primary, a Sentinel's config epoch)
	recordEntry    = 2 // the next write
	recordVote     = 3 // (the vote, the current epoch)
	recordSnapshot = 4 // (the replication ID, how many of the writes the snapshot has)
	recordBeats    = 5 // (the snapshot's count of heartbeats, 0)
)

// node is what Sentinels and servers have in common.
type node struct {
	id      consensus.NodeID
	servers consensus.NodeSet
	options [len(optionTable)]int64
	rand    consensus.Rand

	role    uint8
	primary consensus.NodeID // on disk; a server that is a primary names itself
	epoch   consensus.Term   // on disk; a Sentinel's current-epoch, and always 0 at a server

	stamp  stamp   // of the last message sent
	newest []stamp // by sender; see isOvertaken

	now, lastReading consensus.Time // now is monotonic, even if the clock is set back
	due              [deadlineTimer]consensus.Time
}

func newNode(c consensus.Config) consensus.Engine {
	n := node{
		id: c.ID, servers: c.Nodes.Minus(consensus.FirstNodes(sentinelCount)), rand: consensus.Rand(c.Seed),
		primary: firstPrimary, newest: make([]stamp, c.Nodes.Len()+1),
	}
	n.stamp.runID = n.randomID()
	n.configure(c.Settings)
	if c.ID <= sentinelCount {
		return &sentinel{node: n}
	}
	return &server{
		node: n, machineInfo: c.Info, emptyMachine: c.Machine.Clone(), machine: c.Machine,
		lessor: consensus.Lessor{Timer: deadlineTimer, Rule: ruleTimeThroughLog},
	}
}

func (n *node) configure(s consensus.Settings) {
	for i := range n.options {
		n.options[i] = spec.OptionValue(optionTable[:], s.Options, i)
	}
}

func (n *node) duration(option int) consensus.Duration { return consensus.Duration(n.options[option]) }

// period returns how long one of the fixed periods lasts with the node's options.
func (n *node) period(shortened consensus.Duration) consensus.Duration {
	if n.isOn(optRealPeriods) {
		return shortened * speedup
	}
	return shortened
}

func (n *node) isOn(option int) bool { return n.options[option] != 0 }

// randomID returns a run ID or a replication ID, which is never 0.
func (n *node) randomID() uint32 { return uint32(n.rand.Uint64()) | 1 }

// readClock advances now. A timer that is fired by hand takes the node to the time at which it was due.
func (n *node) readClock(in *consensus.Input) {
	n.now += max(in.Now-n.lastReading, 0)
	n.lastReading = in.Now
	if in.Kind == consensus.InputTimer && in.Timer < deadlineTimer {
		n.now, n.due[in.Timer] = max(n.now, n.due[in.Timer]), 0
	}
}

// schedule makes a timer expire at the given time, or stops it if that is not in the future.
func (n *node) schedule(timer consensus.TimerID, at consensus.Time, out *consensus.Effects) {
	switch {
	case at > n.now && at != n.due[timer]:
		n.due[timer] = at
		out.SetTimer(timer, at-n.now)
	case at <= n.now && n.due[timer] != 0:
		n.due[timer] = 0
		out.CancelTimer(timer)
	}
}

// jitter returns a delay of up to a second, which keeps the nodes from acting in unison.
func (n *node) jitter() consensus.Duration {
	return 1 + consensus.Duration(n.rand.Below(int64(n.period(second))))
}

func (n *node) fire(out *consensus.Effects, r consensus.RuleNumber, outcome uint8, peer consensus.NodeID, numbers ...uint32) {
	out.Fire(r, outcome, peer, n.epoch, numbers...)
}

func (n *node) refuse(r consensus.Request, status consensus.Status, out *consensus.Effects) {
	out.Respond(consensus.Reply{Client: r.Client, Seq: r.Seq, Status: status, Leader: n.primary}, nil)
}

// load reads a disk, and restores the primary. It returns the pairs by kind.
func (n *node) load(disk []byte) (pairs [recordBeats + 1][2]uint32, log []consensus.Entry, isTorn bool) {
	validBytes, _ := diskMark.Read("disk", disk, func(kind byte, payload []byte) error {
		if kind == recordEntry && len(payload) >= record.EntrySize {
			_, e := record.DecodeEntry(payload)
			log = append(log, e)
		} else if kind <= recordBeats && len(payload) == record.PairSize {
			pairs[kind] = [2]uint32{binary.LittleEndian.Uint32(payload), binary.LittleEndian.Uint32(payload[4:])}
		}
		return nil
	})
	if id := consensus.NodeID(pairs[recordPrimary][0]); n.servers.Has(id) {
		n.primary = id
	}
	return pairs, log, validBytes < len(disk)
}
