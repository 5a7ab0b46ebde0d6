package paxos_test

import (
	"fmt"

	"parley/consensus"
	"parley/consensus/machine/kv"
	"parley/consensus/paxos"
)

// Two of three nodes propose different values for the same slot, and all three agree on one. An engine has no clock,
// network or disk of its own: the host feeds it inputs and carries out the effects. This host delivers messages in order
// and never crashes a node, so it can ignore Effects.Timers and Effects.Write.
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
	propose := func(id, client consensus.NodeID, command string) {
		request := consensus.Request{Client: client, Seq: 1, Command: []byte(command)}
		step(id, consensus.Input{Kind: consensus.InputRequest, Request: request})
	}

	for _, id := range cluster.Members() {
		nodes[id] = paxos.Synod().New(consensus.Config{ID: id, Nodes: cluster, Machine: kv.Type().New()})
		step(id, consensus.Input{Kind: consensus.InputStart})
	}
	propose(1, consensus.Client(1), "propose 1 red")
	propose(3, consensus.Client(2), "propose 1 blue")
	for ; len(network) > 0; network = network[1:] {
		step(network[0].To, consensus.Input{Kind: consensus.InputMessage, Message: network[0]})
	}

	for _, id := range cluster.Members() {
		s := nodes[id].Inspect()
		fmt.Printf("%v: %d slot chosen: %s\n", id, s.Commit, s.Entries[0].Command)
	}
	// Output:
	// N3 answers C2: slot 1: blue
	// N1 answers C1: slot 1: blue
	// N1: 1 slot chosen: propose 1 blue
	// N2: 1 slot chosen: propose 1 blue
	// N3: 1 slot chosen: propose 1 blue
}
