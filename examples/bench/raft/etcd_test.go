package raft

import (
	"io"
	"log"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

// etcd is a cluster of RawNodes with their logs in memory.
type etcd struct {
	nodes   []*raft.RawNode // by ID-1
	logs    []*raft.MemoryStorage
	encodes bool // messages and writes become bytes
	applied int

	flying []*raftpb.Message
	buffer []byte
}

func newEtcd(nodes int, encodes bool) *etcd {
	raft.SetLogger(&raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)})
	c, voters := &etcd{encodes: encodes}, []uint64{1, 2, 3, 4, 5}[:nodes]
	for _, id := range voters {
		storage := raft.NewMemoryStorage()
		must(storage.ApplySnapshot(&raftpb.Snapshot{Metadata: &raftpb.SnapshotMetadata{
			Index: new(uint64), Term: new(uint64), ConfState: &raftpb.ConfState{Voters: voters},
		}}))
		node, err := raft.NewRawNode(&raft.Config{
			ID: id, ElectionTick: 10, HeartbeatTick: 1, Storage: storage,
			MaxSizePerMsg: 64 << 10, MaxInflightMsgs: 256,
		})
		must(err)
		c.nodes, c.logs = append(c.nodes, node), append(c.logs, storage)
	}
	must(c.nodes[0].Campaign())
	return c
}

// propose puts all commands into one proposal, which is the fastest way for etcd: each follower gets one message.
func (c *etcd) propose(commands int) {
	m := &raftpb.Message{Type: raftpb.MsgProp.Enum(), From: new(uint64(1)), Entries: make([]*raftpb.Entry, commands)}
	for i := range m.Entries {
		m.Entries[i] = &raftpb.Entry{Data: command}
	}
	must(c.nodes[0].Step(m))
}

func (c *etcd) settle() int {
	for {
		for i, node := range c.nodes {
			for node.HasReady() {
				ready := node.Ready()
				c.write(c.logs[i], &ready)
				c.flying = append(c.flying, ready.Messages...)
				c.applied += len(ready.CommittedEntries)
				node.Advance(ready)
			}
		}
		if len(c.flying) == 0 {
			return c.applied
		}
		for _, m := range c.flying {
			c.encode(m)
			if c.encodes {
				m = new(raftpb.Message)
				must(proto.Unmarshal(c.buffer, m))
			}
			must(c.nodes[m.GetTo()-1].Step(m))
		}
		c.flying = c.flying[:0]
	}
}

// write stores what a node has to keep. It computes no checksums, unlike Parley's engine.
func (c *etcd) write(storage *raft.MemoryStorage, ready *raft.Ready) {
	if !raft.IsEmptyHardState(ready.HardState) {
		c.encode(ready.HardState)
		must(storage.SetHardState(ready.HardState))
	}
	for _, e := range ready.Entries {
		c.encode(e)
	}
	must(storage.Append(ready.Entries))
}

// encode puts the bytes of a value into the buffer, if this cluster encodes.
func (c *etcd) encode(value proto.Message) {
	if c.encodes {
		var err error
		c.buffer, err = proto.MarshalOptions{}.MarshalAppend(c.buffer[:0], value)
		must(err)
	}
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
