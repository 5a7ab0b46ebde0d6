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

// tick is the step of the cluster's clock. A message takes one tick.
const tick = 10 * time.Millisecond

// cluster runs nodes of etcd's raft in one goroutine, with a simulated clock and network.
type cluster struct {
	trace *tracer.Tracer
	// logger gets etcd's own trace, if it is not nil and the program is built with the tag with_tla.
	logger raft.TraceLogger

	now      time.Time
	nodes    []*node           // by ID-1
	flying   []*raftpb.Message // they arrive at the next tick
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
		peers = append(peers, raft.Peer{ID: c.add().id})
	}
	for _, n := range c.nodes {
		must(n.Bootstrap(peers))
		c.handleReady(n)
	}
}

// add starts a node with an empty disk.
func (c *cluster) add() *node {
	id := uint64(len(c.nodes) + 1)
	n := &node{id: id, trace: c.trace.Node(name(id)), disk: raft.NewMemoryStorage()}
	c.nodes = append(c.nodes, n)
	c.start(n)
	return n
}

// start starts a node from its disk. It applies the entries after its snapshot again.
func (c *cluster) start(n *node) {
	var err error
	n.RawNode, err = raft.NewRawNode(&raft.Config{
		ID: n.id, Storage: n.disk, HeartbeatTick: 5, ElectionTick: 20, MaxSizePerMsg: 4096, MaxInflightMsgs: 16,
		Logger: &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)}, TraceLogger: c.logger,
	})
	must(err)
	snapshot, err := n.disk.Snapshot()
	must(err)
	n.restore(snapshot)
	n.trace.Start()
	traceHardState(n.trace, n.BasicStatus().HardState)
}

func (n *node) restore(snapshot *raftpb.Snapshot) {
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
	var few, others []string
	for _, n := range c.nodes {
		if slices.Contains(minority, n.id) {
			few = append(few, name(n.id))
		} else {
			others = append(others, name(n.id))
		}
	}
	c.trace.Partition(few, others)
}

// run lets some ticks pass.
func (c *cluster) run(ticks int) {
	for range ticks {
		c.now = c.now.Add(tick)
		arriving := c.flying
		c.flying = nil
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
	if to.RawNode != nil && slices.Contains(c.minority, from.id) == slices.Contains(c.minority, to.id) {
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
			n.restore(ready.Snapshot)
		}
		must(n.disk.Append(ready.Entries))
		if !raft.IsEmptyHardState(ready.HardState) {
			must(n.disk.SetHardState(ready.HardState))
		}
		traceReady(n.trace, ready, n.BasicStatus())
		c.flying = append(c.flying, ready.Messages...)
		for _, e := range ready.CommittedEntries {
			n.apply(e)
		}
		n.Advance(ready)
	}
}

// apply carries out changes of the membership. There is no other state machine.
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
		voters = append(voters, name(id))
	}
	n.trace.Voters(voters...)
}

// leader runs the cluster until a node outside the minority leads, and returns that node.
func (c *cluster) leader() *node {
	for {
		for _, n := range c.nodes {
			if n.leads() && !slices.Contains(c.minority, n.id) {
				return n
			}
		}
		c.run(1)
	}
}

func (n *node) leads() bool { return n.RawNode != nil && n.BasicStatus().RaftState == raft.StateLeader }

// propose gives a leader commands, one after the other.
func (c *cluster) propose(leader *node, commands ...string) {
	for _, command := range commands {
		must(leader.Propose([]byte(command)))
		c.run(5)
	}
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
