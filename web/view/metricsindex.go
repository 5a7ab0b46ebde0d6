package view

import (
	"parley/consensus"
	"parley/consensus/trace"
)

const (
	// trafficEvery is the number of events between two stored counts of messages.
	trafficEvery = 512
	// hopsMax bounds the number of hops of one decision.
	hopsMax = 63
)

// metricsIndex is the part of index from which Metrics are computed.
type metricsIndex struct {
	checkpoints []traffic // checkpoints[k] counts the first k*trafficEvery events
	now         traffic   // counts all events

	parent       []uint32                         // by send number-1: the message that caused its sender to send it; 0: none
	cause        [consensus.NodesMax + 1]uint32   // by node: the message that caused its last step; 0: something else did
	decisions    []decision                       // in the order of their events
	decidedUpTo  consensus.Index                  // everything up to here is decided
	decidedAhead map[consensus.Index]struct{}     // the indexes above decidedUpTo that are decided too
	decidedSeq   [consensus.ClientsMax + 1]uint32 // by client number: the last request whose command was decided
	leaderships  []leadership                     // each change, in the order of events
	answers      []answer                         // in the order of their events
	retries      []retry                          // in the order of their events
	candidacies  []uint32                         // the events with which nodes began to stand for election
	sorted       []consensus.Duration             // the latencies of answers[:len(sorted)], ascending
}

// traffic counts messages between nodes.
type traffic struct {
	sent, lost uint32
	bytes      uint64
}

// add counts an event if it sends or loses a message between nodes.
func (c *traffic) add(e *trace.Event) {
	if e.Sub < uint8(consensus.KindEngine) {
		return
	}
	switch e.Kind {
	case trace.Send:
		c.sent++
		c.bytes += uint64(e.C)
	case trace.Loss:
		c.lost++
	}
}

// decision says when a node first knew that an index is decided.
type decision struct {
	event    uint32
	commands uint32             // how many decisions up to this one are commands, each counted once
	hops     uint8              // 0: not counted
	latency  consensus.Duration // since the client's request; -1: not a client's command
}

// answer says that a client got an answer.
type answer struct {
	event   uint32
	latency consensus.Duration
}

// retry says that a client sent its request again.
type retry struct {
	event  uint32
	client consensus.NodeID
}

// leadership records a change in whether there is a leader that can decide.
type leadership struct {
	event  uint32
	state  leaderState
	at     consensus.Time
	vacant consensus.Duration // the total time in the state vacant before this change
}

// leaderStateOf says whether a cluster has a leader that can decide, or could elect one.
type leaderState uint8

const (
	noneElectable leaderState = iota // no node could be elected
	vacant                           // a node could be elected, but there is no leader
	hasLeader                        // there is a leader
)

// add updates the metrics with event i.
func (x *metricsIndex) add(s *Run, i int, e *trace.Event) {
	if i%trafficEvery == 0 {
		x.checkpoints = append(x.checkpoints, x.now)
	}
	x.now.add(e)
	switch e.Kind {
	case trace.Send, trace.Duplicate:
		x.trackSend(i, e)
	case trace.Deliver:
		x.setCause(e.Node, e.ID)
	case trace.TimerFire:
		x.setCause(e.Node, 0)
	case trace.Boot, trace.Crash:
		x.setCause(e.Node, 0)
		x.trackLeadership(s, i, e.T)
	case trace.Role, trace.Cut, trace.Heal, trace.Partition, trace.Pause, trace.Wake, trace.Members:
		if e.Kind == trace.Role && s.Role(e.Sub).Seeks && !s.Protocol.Leaderless {
			x.candidacies = append(x.candidacies, uint32(i))
		}
		x.trackLeadership(s, i, e.T)
	case trace.Commit:
		if n := s.head.Node(e.Node); n != nil {
			for x.decidedUpTo < min(consensus.Index(e.A), n.Last()) {
				x.decide(s, i, n, x.decidedUpTo+1)
			}
		}
	case trace.Chosen:
		if n := s.head.Node(e.Node); n != nil && consensus.Index(e.A) > x.decidedUpTo && n.At(consensus.Index(e.A)).Set {
			x.decide(s, i, n, consensus.Index(e.A))
		}
	case trace.Retry:
		x.retries = append(x.retries, retry{uint32(i), e.Node})
	case trace.Answer:
		if o := s.index.lastRequest(e.Node); o != nil && int(o.ended) == i+1 {
			x.answers = append(x.answers, answer{uint32(i), e.T - s.Event(int(o.invoked)).T})
		}
	}
}

// setCause records the message that causes the current step of a node. 0 means that no message does.
func (x *metricsIndex) setCause(node consensus.NodeID, message uint32) {
	if node.IsNode() {
		x.cause[node] = message
	}
}

// trackSend notes what caused a node to send a message. A copy has the cause of the original.
func (x *metricsIndex) trackSend(i int, e *trace.Event) {
	if !isSendNumber(e.ID, i) {
		return
	}
	for len(x.parent) < int(e.ID) {
		x.parent = append(x.parent, 0)
	}
	x.parent[e.ID-1] = 0
	switch {
	case e.Kind == trace.Duplicate && e.A > 0 && e.A < e.ID:
		x.parent[e.ID-1] = x.parent[e.A-1]
	case e.Kind == trace.Send && e.Node.IsNode():
		x.parent[e.ID-1] = x.cause[e.Node]
	}
}

// decide records that index at of node n's log is decided. The index must be above decidedUpTo.
func (x *metricsIndex) decide(s *Run, i int, n *trace.Node, at consensus.Index) {
	if _, known := x.decidedAhead[at]; known {
		return
	}
	c := n.At(at)
	d := decision{event: uint32(i), latency: -1}
	if k := len(x.decisions); k > 0 {
		d.commands = x.decisions[k-1].commands
	}
	if c.Set && c.Client.IsClient() {
		if k := c.Client - consensus.ClientFirst; c.Seq > x.decidedSeq[k] {
			x.decidedSeq[k] = c.Seq
			d.commands++
		}
		d.hops = x.countHops(s, n.ID, c)
		if o := s.index.operation(c.Client, c.Seq); o != nil {
			d.latency = s.Event(i).T - s.Event(int(o.invoked)).T
		}
	}
	x.decisions = append(x.decisions, d)
	x.markDecided(at)
}

// markDecided records that an index above decidedUpTo is decided.
func (x *metricsIndex) markDecided(at consensus.Index) {
	if at != x.decidedUpTo+1 {
		if x.decidedAhead == nil {
			x.decidedAhead = map[consensus.Index]struct{}{}
		}
		x.decidedAhead[at] = struct{}{}
		return
	}
	for x.decidedUpTo = at; len(x.decidedAhead) > 0; x.decidedUpTo++ {
		if _, next := x.decidedAhead[x.decidedUpTo+1]; !next {
			return
		}
		delete(x.decidedAhead, x.decidedUpTo+1)
	}
}

// countHops follows the causes of a node's last step back to a client's request, and returns the
// number of messages between nodes on the way.
func (x *metricsIndex) countHops(s *Run, node consensus.NodeID, c trace.Cell) (hops uint8) {
	wanted := s.index.operation(c.Client, c.Seq)
	if wanted == nil {
		return 0
	}
	sent := s.index.sent
	for id := x.cause[node]; id > 0 && int(id) <= min(len(sent), len(x.parent)) && hops < hopsMax; id = x.parent[id-1] {
		at := int(sent[id-1]) - 1
		if at < int(wanted.invoked) || s.Event(at).Sub < uint8(consensus.KindEngine) {
			break
		}
		hops++
	}
	return hops
}

// trackLeadership records each change in whether there is a leader that can decide.
func (x *metricsIndex) trackLeadership(s *Run, i int, t consensus.Time) {
	if s.Protocol.Leaderless {
		return
	}
	state := s.leaderStateOf(s.head)
	v := leadership{event: uint32(i), state: state, at: t}
	if k := len(x.leaderships); k > 0 {
		last := &x.leaderships[k-1]
		if last.state == state {
			return
		}
		v.vacant = last.vacant
		if last.state == vacant {
			v.vacant += t - last.at
		}
	}
	x.leaderships = append(x.leaderships, v)
}

// leaderStateOf classifies a state by its leader.
func (s *Run) leaderStateOf(st *trace.State) leaderState {
	for i := range st.Nodes {
		if n := &st.Nodes[i]; s.Role(n.Role).Leads && s.canDecide(st, n) {
			return hasLeader
		}
	}
	if s.electable(st).Len() > 0 {
		return vacant
	}
	return noneElectable
}
