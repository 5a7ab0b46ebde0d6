package zab

import (
	"slices"

	"parley/consensus"
	"parley/consensus/stream"
)

// The roles, as positions in Protocol.Roles. ZooKeeper reports Joining as FOLLOWING, and Prospective as LEADING.
const (
	Looking uint8 = iota
	Joining
	Follower
	Prospective
	Leader
)

// The timers, as positions in Protocol.Timers.
const (
	timeoutTimer consensus.TimerID = iota
	tickTimer
	deadlineTimer
)

// node is one server.
type node struct {
	id           consensus.NodeID
	nodes        consensus.NodeSet
	peers        []consensus.NodeID // all others, ascending; never changes
	opt          options
	rulesOff     consensus.RuleSet
	rand         consensus.Rand
	machineInfo  *consensus.MachineInfo
	emptyMachine consensus.Machine // never changes

	// On disk.
	acceptedEpoch consensus.Term    // the highest epoch promised
	currentEpoch  consensus.Term    // the last epoch whose leader's history it has stored
	log           []consensus.Entry // shared with clones and packets: only append, and clip after a truncation

	role        uint8
	leader      consensus.NodeID
	tally       consensus.NodeSet // who shares its vote or, at a prospective leader, has completed the stage
	connections []connection      // by NodeID
	commit      consensus.Index   // entries are applied as soon as they are committed
	machine     consensus.Machine
	sessions    consensus.Sessions
	pending     []pendingRequest // at most one per client

	// State of an election.
	round    uint32
	vote     vote
	leaderOf []consensus.NodeID // by NodeID: the leader that a peer reports, or None

	// State of a joining follower.
	history   []consensus.Entry // the log that it will store on NEWLEADER; shared like log
	isStoring bool              // it is between the two writes for NEWLEADER

	receivedBytes int // of the entries that may still be only in an inbox or in history

	// State of a leader.
	stage        stage          // the last one that a majority has completed
	highestEpoch consensus.Term // in any FOLLOWERINFO
	lessor       consensus.Lessor
}

func newNode(c consensus.Config) consensus.Engine {
	members := c.Nodes.Members()
	size := max(slices.Max(members), c.ID) + 1
	return &node{
		id: c.ID, nodes: c.Nodes, peers: c.Nodes.Minus(consensus.SetOf(c.ID)).Members(),
		opt: readOptions(c.Settings.Options), rulesOff: c.Settings.Off, rand: consensus.Rand(c.Seed),
		machineInfo: c.Info, emptyMachine: c.Machine.Clone(), machine: c.Machine,
		connections: make([]connection, size), leaderOf: make([]consensus.NodeID, size),
		lessor: consensus.Lessor{Timer: deadlineTimer, Rule: ruleTimeThroughLog},
	}
}

// Step handles one input and adds its effects to out.
func (n *node) Step(in *consensus.Input, out *consensus.Effects) {
	switch in.Kind {
	case consensus.InputStart:
		n.restore(in.Disk, out)
		n.look(out)
	case consensus.InputMessage:
		from := in.Message.From
		switch p, ok := decode(&in.Message); {
		case !ok || from == n.id || !n.nodes.Has(from):
			n.fire(out, ruleIgnore, onlyOutcome, from)
		case p.kind == kindNotification:
			n.handleNotification(from, &p, out)
		default:
			n.receive(from, &p, out)
		}
	case consensus.InputTimer:
		switch in.Timer {
		case timeoutTimer:
			n.handleTimeout(out)
		case tickTimer:
			n.tick(out)
		case deadlineTimer:
			for _, request := range n.lessor.HandleTimer(n.machine, n.acceptedEpoch, in.Now, out) {
				n.propose(request, out)
			}
		}
	case consensus.InputRequest:
		n.handleRequest(in.Request, out)
	case consensus.InputDurable:
		if n.isStoring {
			n.finishStoring(out)
			n.deliver(n.leader, out)
		}
	case consensus.InputConfigure:
		n.configure(&in.Settings, out)
	}
	const noDelay = 0
	n.lessor.Update(n.machine, n.role == Leader, n.acceptedEpoch, in.Now, noDelay, out)
}

// configure applies new settings, and restarts the timers that depend on them. Otherwise one end of a connection would
// keep the old timing while the other enforces the new one.
func (n *node) configure(s *consensus.Settings, out *consensus.Effects) {
	oldHeartbeat, oldTimeout := n.opt.heartbeat, n.timeout()
	n.opt, n.rulesOff = readOptions(s.Options), s.Off
	if n.role != Leader && n.timeout() != oldTimeout {
		out.SetTimer(timeoutTimer, n.timeout())
	}
	if n.opt.heartbeat != oldHeartbeat {
		for i := range n.connections {
			n.connections[i].silentTicks = 0 // They were ticks of the old length.
		}
		n.tick(out)
	}
}

// timeout returns the length of timeoutTimer at a node that is not an established leader.
func (n *node) timeout() consensus.Duration {
	switch {
	case n.role != Looking:
		return n.opt.limit(n.role == Follower)
	case n.isMajority(n.tally.Len()):
		return n.opt.finalizeWait
	default:
		return n.opt.syncLimit
	}
}

func (n *node) handleTimeout(out *consensus.Effects) {
	switch {
	case n.role == Looking && n.isMajority(n.tally.Len()):
		n.endElection(out)
	case n.role == Looking:
		n.fire(out, ruleVote, voteRepeated, n.vote.leader)
		n.broadcastVote(out)
	case n.role == Prospective:
		n.fire(out, rulePing, pingNotEstablished, consensus.None)
		n.look(out)
	case n.isFollowing():
		n.fire(out, rulePing, pingSilentLeader, n.leader)
		n.look(out)
	}
}

// tick makes a leader ping its followers, and a follower retry a connection that the leader has not accepted yet.
func (n *node) tick(out *consensus.Effects) {
	if c := &n.connections[n.leader]; n.isFollowing() && !c.IsEstablished() {
		n.resend(n.leader, []uint32{1}, out)
		out.SetTimer(tickTimer, n.opt.heartbeat)
	}
	if n.leader != n.id {
		return
	}
	for _, peer := range n.peers {
		c := &n.connections[peer]
		switch unacked, _ := c.Buffered(); {
		case !c.IsOpen():
		case consensus.Duration(c.silentTicks)*n.opt.heartbeat >= n.opt.limit(c.stage == synchronized) || unacked > stream.WindowMax:
			n.fire(out, rulePing, pingSilentFollower, peer)
			n.disconnect(peer, out)
		default:
			c.silentTicks++
			n.transmit(peer, c.LastSent(), packet{kind: kindPing, missing: c.Missing()}, out)
		}
	}
	out.SetTimer(tickTimer, n.opt.heartbeat)
	n.checkQuorum(out)
}

func (n *node) isFollowing() bool { return n.role == Joining || n.role == Follower }

func (n *node) isMajority(count int) bool { return 2*count > n.nodes.Len() }

func (n *node) fire(out *consensus.Effects, r consensus.RuleNumber, outcome uint8, peer consensus.NodeID, numbers ...uint32) {
	out.Fire(r, outcome, peer, n.acceptedEpoch, numbers...)
}

// CachedBytes implements consensus.MemoryReporter.
func (n *node) CachedBytes() int {
	size := n.receivedBytes + n.sessions.Bytes()
	for i := range n.connections {
		sent, received := n.connections[i].Buffered()
		size += packetBytes * (sent + received)
	}
	return size
}

// Clone returns an independent copy.
func (n *node) Clone() consensus.Engine {
	c := *n
	c.log = slices.Clip(n.log)
	c.machine = n.machine.Clone()
	c.sessions = n.sessions.Clone()
	c.lessor = n.lessor.Clone()
	c.pending = slices.Clone(n.pending)
	c.leaderOf = slices.Clone(n.leaderOf)

	c.connections = slices.Clone(n.connections)
	for i := range c.connections {
		c.connections[i].Conn = n.connections[i].Clone()
	}
	return &c
}
