package main

import (
	"io"
	"log"
	"slices"
	"time"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"parley/examples/tracer"
)

// tickDuration is the step of the cluster's clock. A message takes one tick.
const tickDuration = 10 * time.Millisecond

// cluster runs nodes of etcd's raft in one goroutine, with a simulated clock and network.
type cluster struct {
	trace *tracer.Tracer
	// logger gets etcd's own trace, if it is not nil and the program is built with the tag with_tla.
	logger raft.TraceLogger

	now      time.Time
	nodes    []*node           // by ID-1
	inFlight []*raftpb.Message // these messages arrive at the next tick
	minority []uint64          // these nodes reach only each other
}

type node struct {
	*raft.RawNode // nil while the node is down

	id      uint64
	trace   tracer.Node
	disk    *raft.MemoryStorage
	members *raftpb.ConfState
	applied uint64
}

func newCluster(trace io.Writer) *cluster {
	c := &cluster{trace: tracer.New(trace), now: time.Now()}
	c.trace.Now = func() time.Time { return c.now }
	return c
}

// bootstrap starts the first nodes.
func (c *cluster) bootstrap(size int) {
	var peers []raft.Peer
	for range size {
		peers = append(peers, raft.Peer{ID: c.addNode().id})
	}
	for _, n := range c.nodes {
		must(n.Bootstrap(peers))
		c.handleReady(n)
	}
}

// addNode starts a node with an empty disk.
func (c *cluster) addNode() *node {
	id := uint64(len(c.nodes) + 1)
	n := &node{id: id, trace: c.trace.Node(nodeName(id)), disk: raft.NewMemoryStorage()}
	c.nodes = append(c.nodes, n)
	c.start(n)
	return n
}

// start starts a node from its disk. The node applies the entries after its snapshot again.
func (c *cluster) start(n *node) {
	var err error
	n.RawNode, err = raft.NewRawNode(&raft.Config{
		ID: n.id, Storage: n.disk, HeartbeatTick: 5, ElectionTick: 20, MaxSizePerMsg: 4096, MaxInflightMsgs: 16,
		Logger: &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)}, TraceLogger: c.logger,
	})
	must(err)
	snapshot, err := n.disk.Snapshot()
	must(err)
	n.restoreSnapshot(snapshot)
	n.trace.Start()
	traceHardState(n.trace, n.BasicStatus().HardState)
}

func (n *node) restoreSnapshot(snapshot *raftpb.Snapshot) {
	n.members, n.applied = snapshot.GetMetadata().GetConfState(), snapshot.GetMetadata().GetIndex()
}

func (n *node) crash() {
	n.RawNode = nil
	n.trace.Crash()
}

// partition separates some nodes from the others. Without nodes, it heals the network.
func (c *cluster) partition(minority ...uint64) {
	c.minority = minority
	if len(minority) == 0 {
		c.trace.Partition()
		return
	}
	var minorityNames, majorityNames []string
	for _, n := range c.nodes {
		if slices.Contains(minority, n.id) {
			minorityNames = append(minorityNames, nodeName(n.id))
		} else {
			majorityNames = append(majorityNames, nodeName(n.id))
		}
	}
	c.trace.Partition(minorityNames, majorityNames)
}

// runTicks advances the clock. In each tick it delivers the messages in flight and ticks every running node.
func (c *cluster) runTicks(ticks int) {
	for range ticks {
		c.now = c.now.Add(tickDuration)
		arriving := c.inFlight
		c.inFlight = nil
		for _, m := range arriving {
			c.deliver(m)
		}
		for _, n := range c.nodes {
			if n.RawNode != nil {
				n.Tick()
				c.handleReady(n)
			}
		}
	}
}

func (c *cluster) deliver(m *raftpb.Message) {
	from, to := c.nodes[m.GetFrom()-1], c.nodes[m.GetTo()-1]
	sameSide := slices.Contains(c.minority, from.id) == slices.Contains(c.minority, to.id)
	if to.RawNode != nil && sameSide {
		traceReceived(to.trace, m)
		_ = to.Step(m) // Step refuses replies from nodes that are not members.
		c.handleReady(to)
	} else if m.GetType() == raftpb.MsgSnap && from.RawNode != nil {
		from.ReportSnapshot(to.id, raft.SnapshotFailure)
	}
}

// handleReady is the loop that every user of etcd's raft has: it stores, sends and applies.
func (c *cluster) handleReady(n *node) {
	for n.HasReady() {
		ready := n.Ready()
		if !raft.IsEmptySnap(ready.Snapshot) {
			must(n.disk.ApplySnapshot(ready.Snapshot))
			n.restoreSnapshot(ready.Snapshot)
		}
		must(n.disk.Append(ready.Entries))
		if !raft.IsEmptyHardState(ready.HardState) {
			must(n.disk.SetHardState(ready.HardState))
		}
		traceReady(n.trace, ready, n.BasicStatus())
		c.inFlight = append(c.inFlight, ready.Messages...)
		for _, e := range ready.CommittedEntries {
			n.apply(e)
		}
		n.Advance(ready)
	}
}

// apply records the index of a committed entry, and carries out a change of the membership. The example has no other
// state machine.
func (n *node) apply(e *raftpb.Entry) {
	n.applied = e.GetIndex()
	var change interface {
		proto.Message
		raftpb.ConfChangeI
	}
	switch e.GetType() {
	case raftpb.EntryConfChange:
		change = new(raftpb.ConfChange)
	case raftpb.EntryConfChangeV2:
		change = new(raftpb.ConfChangeV2)
	default:
		return
	}
	must(proto.Unmarshal(e.GetData(), change))
	n.members = n.ApplyConfChange(change)
	var voters []string
	for _, id := range n.members.GetVoters() {
		voters = append(voters, nodeName(id))
	}
	n.trace.Voters(voters...)
}

// awaitLeader runs the cluster until a node outside the minority leads, and returns that node.
func (c *cluster) awaitLeader() *node {
	for {
		for _, n := range c.nodes {
			if n.isLeader() && !slices.Contains(c.minority, n.id) {
				return n
			}
		}
		c.runTicks(1)
	}
}

func (n *node) isLeader() bool {
	return n.RawNode != nil && n.BasicStatus().RaftState == raft.StateLeader
}

// propose submits commands to a leader, one after the other.
func (c *cluster) propose(leader *node, commands ...string) {
	const ticksBetweenCommands = 5
	for _, command := range commands {
		must(leader.Propose([]byte(command)))
		c.runTicks(ticksBetweenCommands)
	}
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
