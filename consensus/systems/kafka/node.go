package kafka

import (
	"slices"

	"parley/consensus"
)

// controllerID is the node that stands for the controller quorum. All other nodes are brokers.
const controllerID consensus.NodeID = 1

// The roles, as positions in Protocol.Roles.
const (
	Starting uint8 = iota
	Follower
	Leader
	Controller
)

// The timers, as positions in Protocol.Timers.
const (
	sessionTimer consensus.TimerID = iota
	heartbeatTimer
	fetchTimer
	lagTimer
	flushTimer
	deadlineTimer
)

// metadata is what the controller stores and publishes. It contains no offsets.
type metadata struct {
	version uint32 // rises with every change
	partition
	partitionEpoch uint32         // rises with every change of the partition
	brokers        []registration // by NodeID
}

// partition says who leads the partition, and who may lead it next.
type partition struct {
	leader          consensus.NodeID // None while the partition is offline
	lastKnownLeader consensus.NodeID
	leaderEpoch     consensus.Term
	isr             consensus.NodeSet // the in-sync replicas
	elr             consensus.NodeSet // the eligible leader replicas: out of sync, but known to have every committed record
	minISR          uint8
}

func (p *partition) isUnderMinISR() bool { return p.isr.Len() < int(p.minISR) }

// registration is the controller's record of a broker. It is zero until the broker first registers.
type registration struct {
	incarnation   uint64 // chosen at random whenever the broker starts
	epoch         uint32 // the broker epoch: the version of the metadata in which it registered
	isFenced      bool
	stoppingSince uint32 // the version of the metadata in which its controlled shutdown began, or 0
}

// isActive reports whether the broker may lead or join the ISR.
func (r registration) isActive() bool { return !r.isFenced && r.stoppingSince == 0 }

// mayShutDown reports whether the broker's controlled shutdown is complete.
func (r registration) mayShutDown() bool { return r.isFenced && r.stoppingSince != 0 }

// node is what the controller and the brokers have in common.
type node struct {
	id       consensus.NodeID
	replicas []consensus.NodeID // the brokers, in order of preference; never changes
	opt      options
	rulesOff consensus.RuleSet

	metadata // a broker's copy may be stale

	notedSets [len(consensus.ReplicaSetNames)]consensus.NodeSet // as in the trace

	now, lastReading consensus.Time // now is monotonic, even if the clock is set back
}

func newNode(c consensus.Config) consensus.Engine {
	n := node{id: c.ID, replicas: c.Nodes.Minus(consensus.SetOf(controllerID)).Members()}
	n.configure(c.Settings)
	n.brokers = make([]registration, max(slices.Max(c.Nodes.Members()), c.ID)+1)
	if c.ID == controllerID {
		return &controller{node: n, isWiped: c.Wiped, seed: c.Seed, sessions: make([]session, len(n.brokers))}
	}
	return &broker{
		node: n, incarnation: consensus.Mix(c.Seed) | 1,
		machineInfo: c.Info, emptyMachine: c.Machine.Clone(), committed: state{machine: c.Machine},
		lessor: consensus.Lessor{Timer: deadlineTimer, Rule: ruleTimeThroughLog},
	}
}

func (n *node) configure(s consensus.Settings) {
	n.opt = readOptions(s.Options, len(n.replicas))
	n.rulesOff = s.Off
}

func (n *node) readClock(reading consensus.Time) {
	n.now += max(reading-n.lastReading, 0)
	n.lastReading = reading
}

// deadline is the earliest of several brokers' deadlines, which share one timer. The zero value means that there is none.
// It names the broker, so that a timer fired by hand takes effect even though the time has not come.
type deadline struct {
	broker consensus.NodeID
	at     consensus.Time
}

func (d *deadline) consider(broker consensus.NodeID, at consensus.Time) {
	if d.broker == consensus.None || at < d.at {
		*d = deadline{broker, at}
	}
}

// schedule makes a timer that is set for d expire at next instead.
func (d *deadline) schedule(timer consensus.TimerID, next deadline, now consensus.Time, out *consensus.Effects) {
	switch {
	case next == *d:
	case next.broker == consensus.None:
		out.CancelTimer(timer)
	default:
		out.SetTimer(timer, max(next.at-now, 0))
	}
	*d = next
}

func (n *node) fire(out *consensus.Effects, r consensus.RuleNumber, outcome uint8, peer consensus.NodeID, numbers ...uint32) {
	out.Fire(r, outcome, peer, n.leaderEpoch, numbers...)
}

// redirect answers NOT_LEADER_OR_FOLLOWER, and names the leader if the node knows it.
func (n *node) redirect(r consensus.Request, out *consensus.Effects) {
	n.fire(out, ruleNotLeader, onlyOutcome, r.Client)
	reply := consensus.Reply{Client: r.Client, Seq: r.Seq, Status: consensus.StatusNotLeader}
	if n.leader != n.id {
		reply.Leader = n.leader
	}
	out.Respond(reply, nil)
}
