package raft_test

import (
	"fmt"

	"parley/consensus"
	"parley/consensus/machine/kv"
	"parley/consensus/raft"
)

// Three nodes elect a leader and agree on a command. An engine has no clock, network or disk of its own: the host feeds
// it inputs and carries out the effects. This host delivers messages in order, fires timers by hand, and never
// crashes a node, so it can ignore Effects.Write.
func Example() {
	cluster := consensus.FirstNodes(3)
	nodes := map[consensus.NodeID]consensus.Engine{}
	var network []consensus.Message

	step := func(id consensus.NodeID, in consensus.Input) {
		var out consensus.Effects
		nodes[id].Step(&in, &out)
		for _, m := range out.Messages {
			m.From = id
			network = append(network, m)
		}
		for _, reply := range out.Replies {
			fmt.Printf("%v answers %v: %s\n", id, reply.Client, reply.Result)
		}
	}
	// run gives a node an input, and then delivers messages until none are left.
	run := func(id consensus.NodeID, in consensus.Input) {
		for step(id, in); len(network) > 0; network = network[1:] {
			step(network[0].To, consensus.Input{Kind: consensus.InputMessage, Message: network[0]})
		}
	}

	for _, id := range cluster.Members() {
		nodes[id] = raft.New(consensus.Config{ID: id, Nodes: cluster, Machine: kv.Type().New()})
		run(id, consensus.Input{Kind: consensus.InputStart})
	}
	run(1, consensus.Input{Kind: consensus.InputTimer, Timer: raft.ElectionTimer})
	request := consensus.Request{Client: consensus.Client(1), Seq: 1, Command: []byte("set x 42")}
	run(1, consensus.Input{Kind: consensus.InputRequest, Request: request})
	// The followers learn the new commit index from the next heartbeat.
	run(1, consensus.Input{Kind: consensus.InputTimer, Timer: raft.HeartbeatTimer})

	for _, id := range cluster.Members() {
		s := nodes[id].Inspect()
		fmt.Printf("%v: term %d, leader %v, committed %q\n", id, s.Term, s.Leader, s.Entries[:s.Commit])
	}
	// Output:
	// N1 answers C1: ok
	// N1: term 1, leader N1, committed ["no-op" "set x 42 (C1, request 1)"]
	// N2: term 1, leader N1, committed ["no-op" "set x 42 (C1, request 1)"]
	// N3: term 1, leader N1, committed ["no-op" "set x 42 (C1, request 1)"]
}
