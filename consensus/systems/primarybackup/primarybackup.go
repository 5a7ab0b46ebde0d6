package primarybackup

import (
	"slices"

	"parley/consensus"
)

// Node is a primary or a backup. Only Step changes its state.
type Node struct {
	id          consensus.NodeID
	nodes       consensus.NodeSet
	peers       []consensus.NodeID // all others, ascending; never changes
	opt         options
	rulesOff    consensus.RuleSet
	rand        consensus.Rand
	now         consensus.Time // the node's wall clock at this step
	machineInfo *consensus.MachineInfo

	// On disk.
	term consensus.Term    // identifies the view of the node's primary, or its own view
	log  []consensus.Entry // shared with clones: only append, and clip after a truncation

	role         uint8
	leader       consensus.NodeID
	emptyMachine consensus.Machine // the first state, from which the log is applied again after a truncation
	machine      consensus.Machine
	sessions     consensus.Sessions
	lastApplied  consensus.Index // less than the last index only at a primary that waits for replicas

	// State of a backup.
	matchIndex  consensus.Index // the log is known to equal the primary's up to this index
	lastContact consensus.Time  // when it last got a message from the primary, or agreed to a view

	// State of a candidate or a primary.
	votes           consensus.NodeSet
	progress        []progress       // by NodeID
	pendingRequests []pendingRequest // ascending by index
	lessor          consensus.Lessor
}

// progress is a primary's view of a backup.
type progress struct {
	next, match          consensus.Index
	lastAnsweredSendTime consensus.Time // when the primary sent the last message that the backup has answered
}

// pendingRequest is a request in the log that waits for enough replicas.
type pendingRequest struct {
	index  consensus.Index
	seq    uint32
	client consensus.NodeID
}

// The roles, as positions in Protocol.Roles.
const (
	Backup uint8 = iota
	Candidate
	Primary
)

// The timers, as positions in Protocol.Timers.
const (
	ViewChangeTimer consensus.TimerID = iota
	HeartbeatTimer
	DeadlineTimer
)

// New returns a node that waits for InputStart.
func New(c consensus.Config) consensus.Engine {
	n := &Node{
		id: c.ID, nodes: c.Nodes, rand: consensus.Rand(c.Seed), machineInfo: c.Info,
		opt: readOptions(c.Settings.Options, c.Nodes.Len()), rulesOff: c.Settings.Off,
		emptyMachine: c.Machine.Clone(), machine: c.Machine,
		lessor: consensus.Lessor{Timer: DeadlineTimer, Rule: ruleTimeThroughLog},
	}
	for _, id := range c.Nodes.Members() {
		n.progress = append(n.progress, make([]progress, int(id)+1-len(n.progress))...)
		if id != c.ID {
			n.peers = append(n.peers, id)
		}
	}
	return n
}

// Step handles one input and adds its effects to out.
func (n *Node) Step(in *consensus.Input, out *consensus.Effects) {
	n.now = in.Now
	switch in.Kind {
	case consensus.InputStart:
		n.start(in.Disk, out)
	case consensus.InputMessage:
		n.receive(&in.Message, out)
	case consensus.InputTimer:
		switch {
		case in.Timer == ViewChangeTimer && n.role != Primary:
			n.handleViewChangeTimeout(out)
		case in.Timer == HeartbeatTimer && n.role == Primary:
			n.sendHeartbeats(out)
		case in.Timer == DeadlineTimer && n.role == Primary:
			for _, request := range n.lessor.HandleTimer(n.machine, n.term, n.now, out) {
				n.appendAndSend(&request, out)
			}
		}
	case consensus.InputRequest:
		n.handleRequest(&in.Request, out)
	case consensus.InputConfigure:
		n.opt = readOptions(in.Settings.Options, n.nodes.Len())
		n.rulesOff = in.Settings.Off
		n.applyReplicatedEntries(out) // fewer copies may be enough now
	}
	const noDelay = 0
	n.lessor.Update(n.machine, n.role == Primary, n.term, n.now, noDelay, out)
}

// receive passes a message to its handler. It ignores invalid ones.
func (n *Node) receive(m *consensus.Message, out *consensus.Effects) {
	body, ok := decodeBody(m.Data)
	isFromPeer := n.nodes.Has(m.From) && m.From != n.id
	valid := ok && isFromPeer && m.Term > 0
	switch {
	case valid && m.Kind == KindReplicate && viewOwner(m.Term) == m.From:
		n.handleReplicate(m, &body, out)
	case valid && m.Kind == KindReplicateReply:
		n.handleReplicateReply(m, &body, out)
	case valid && m.Kind == KindAsk && viewOwner(m.Term) == m.From:
		n.handleAsk(m, &body, out)
	case valid && m.Kind == KindAskReply:
		n.handleAskReply(m, &body, out)
	default:
		n.fireRule(out, ruleIgnore, ignoredInvalid, m.From)
	}
}

// Clone returns an independent copy.
func (n *Node) Clone() consensus.Engine {
	c := *n
	c.log = slices.Clip(n.log)
	c.machine = n.machine.Clone()
	c.sessions = n.sessions.Clone()
	c.progress = slices.Clone(n.progress)
	c.pendingRequests = slices.Clone(n.pendingRequests)
	c.lessor = n.lessor.Clone()
	return &c
}

func (n *Node) lastIndex() consensus.Index { return consensus.Index(len(n.log)) }
