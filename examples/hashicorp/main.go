// Hashicorp runs five nodes of hashicorp/raft through a partition, and prints their trace for Parley. See trace.go.
//
//	go run ./hashicorp >trace.ndjson
package main

import (
	"io"
	"os"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"parley/examples/tracer"
)

func main() {
	c := newCluster(os.Stdout, "a", "b", "c", "d", "e")
	partitionAndHeal(c)
	c.stop()
}

// partitionAndHeal cuts the leader and one follower off. They store an entry that the next leader replaces.
func partitionAndHeal(c *cluster) {
	oldLeader := c.commit(c.nodes, "set a 1", "set b 2", "set c 3")

	others := slices.DeleteFunc(slices.Clone(c.nodes), func(n *node) bool { return n == oldLeader })
	minority, majority := []*node{oldLeader, others[0]}, others[1:]
	c.partition(minority, majority)
	oldLeader.Apply([]byte("set a 4"), noTimeout)
	c.commit(majority, "set a 5", "set b 6")

	c.partition()
	lastIndex := c.commit(c.nodes, "set c 7").LastIndex()
	c.awaitApplied(lastIndex)
}

const (
	electionTimeout = 200 * time.Millisecond
	pollInterval    = 20 * time.Millisecond // also the pause between two commands
	messageLatency  = 5 * time.Millisecond  // in each direction
	noTimeout       = 0                     // for Raft.Apply
)

type cluster struct {
	trace *tracer.Tracer
	nodes []*node
	done  chan struct{}
}

type node struct {
	*raft.Raft
	transport *raft.InmemTransport
}

func newCluster(trace io.Writer, names ...string) *cluster {
	c := &cluster{trace: tracer.New(trace), done: make(chan struct{})}
	var members raft.Configuration
	for _, name := range names {
		members.Servers = append(members.Servers, raft.Server{ID: raft.ServerID(name), Address: raft.ServerAddress(name)})
	}
	for _, member := range members.Servers {
		c.startNode(member, members)
	}
	connectAll(c.nodes)
	return c
}

// startNode adds a node with an empty disk. It is not connected yet.
func (c *cluster) startNode(self raft.Server, members raft.Configuration) {
	config := raft.DefaultConfig()
	config.LocalID = self.ID
	config.LogOutput = io.Discard
	config.HeartbeatTimeout = electionTimeout
	config.ElectionTimeout = electionTimeout
	config.LeaderLeaseTimeout = electionTimeout
	disk := raft.NewInmemStore()
	_, network := raft.NewInmemTransport(self.Address)
	r, err := newTracedRaft(c.trace.Node(string(self.ID)), c.done, config,
		&raft.MockFSM{}, disk, disk, raft.NewInmemSnapshotStore(), slowNetwork{network})
	must(err)
	must(r.BootstrapCluster(members).Error())
	c.nodes = append(c.nodes, &node{r, network})
}

// partition lets only the nodes within each group reach each other. Without groups, it heals the network.
func (c *cluster) partition(groups ...[]*node) {
	names := make([][]string, len(groups))
	for i, group := range groups {
		for _, n := range group {
			names[i] = append(names[i], string(n.transport.LocalAddr()))
			n.transport.DisconnectAll()
		}
		connectAll(group)
	}
	c.trace.Partition(names...)
	if len(groups) == 0 {
		connectAll(c.nodes)
	}
}

// slowNetwork delays messages, so that one can watch them.
type slowNetwork struct{ *raft.InmemTransport }

func (n slowNetwork) AppendEntries(
	id raft.ServerID, to raft.ServerAddress, request *raft.AppendEntriesRequest, reply *raft.AppendEntriesResponse,
) error {
	return withLatency(func() error { return n.InmemTransport.AppendEntries(id, to, request, reply) })
}

func (n slowNetwork) RequestVote(
	id raft.ServerID, to raft.ServerAddress, request *raft.RequestVoteRequest, reply *raft.RequestVoteResponse,
) error {
	return withLatency(func() error { return n.InmemTransport.RequestVote(id, to, request, reply) })
}

func (n slowNetwork) RequestPreVote(
	id raft.ServerID, to raft.ServerAddress, request *raft.RequestPreVoteRequest, reply *raft.RequestPreVoteResponse,
) error {
	return withLatency(func() error { return n.InmemTransport.RequestPreVote(id, to, request, reply) })
}

func withLatency(call func() error) error {
	time.Sleep(messageLatency)
	defer time.Sleep(messageLatency)
	return call()
}

func connectAll(nodes []*node) {
	for _, from := range nodes {
		for _, to := range nodes {
			from.transport.Connect(to.transport.LocalAddr(), to.transport)
		}
	}
}

// commit submits each command to the nodes in turn, until one of them has committed it. It returns the last leader.
func (c *cluster) commit(nodes []*node, commands ...string) (leader *node) {
	for _, command := range commands {
		leader = nil
		for leader == nil {
			leader = tryCommit(nodes, command)
			time.Sleep(pollInterval)
		}
	}
	return leader
}

// tryCommit returns the first node that commits the command, or nil if none does.
func tryCommit(nodes []*node, command string) *node {
	for _, n := range nodes {
		if err := n.Apply([]byte(command), noTimeout).Error(); err == nil {
			return n
		}
	}
	return nil
}

// awaitApplied waits until all nodes have applied the entries up to an index.
func (c *cluster) awaitApplied(index uint64) {
	for _, n := range c.nodes {
		for n.AppliedIndex() < index {
			time.Sleep(pollInterval)
		}
	}
	time.Sleep(pollInterval) // The state machines run a little later than AppliedIndex reports.
}

func (c *cluster) stop() {
	must(c.trace.Stop())
	for _, n := range c.nodes {
		must(n.Shutdown().Error())
	}
	close(c.done)
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
