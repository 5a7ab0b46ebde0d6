package quorum

import (
	"slices"

	"parley/consensus"
)

const (
	// downAfter is the number of gossip rounds without news after which a node counts as down. Cassandra's default
	// phi_convict_threshold of 8 is reached after 8 × ln 10 mean intervals.
	downAfter = 18
	// settleRounds takes its place after a restart. Cassandra then considers a node down until it hears from it, but lets
	// gossip settle before it serves clients.
	settleRounds = 3
)

// configureDetector starts or stops the failure detector, as its option says. If it starts, the other nodes have the given
// number of rounds to show that they are up.
func (n *node) configureDetector(rounds byte, out *consensus.Effects) {
	switch isOn := n.option(optFailureDetector) == 1; {
	case isOn && n.silences == nil:
		n.silences = slices.Repeat([]byte{downAfter - rounds}, n.nodes.Len())
		n.silences[n.id-1] = 0
		n.gossip(out)
	case !isOn && n.silences != nil:
		n.silences, n.down = nil, consensus.NodeSet{}
		out.CancelTimer(gossipTimer)
	}
}

// endGossipRound marks the silent nodes as down, and begins the next round. Counting rounds keeps a pause of this node, or a
// jump of its clock, from counting against the others.
func (n *node) endGossipRound(out *consensus.Effects) {
	if n.silences == nil {
		return
	}
	for _, id := range n.peers().Members() {
		n.silences[id-1] = min(n.silences[id-1]+1, downAfter)
		if n.silences[id-1] == downAfter && !n.down.Has(id) {
			n.down.Add(id)
			out.Fire(ruleDetect, markedDown, id, 0)
		}
	}
	n.gossip(out)
}

func (n *node) gossip(out *consensus.Effects) {
	out.Fire(ruleDetect, gossipSent, consensus.None, 0)
	for _, to := range n.peers().Members() {
		out.Send(consensus.Message{From: n.id, To: to, Kind: kindGossip}, n.silences)
	}
	out.SetTimer(gossipTimer, consensus.Duration(n.option(optGossipInterval)))
}

// handleGossip merges the sender's silences, which must have a byte for each node. As in Cassandra, hearsay keeps a node up,
// but only its own message brings it back.
func (n *node) handleGossip(m *consensus.Message, out *consensus.Effects) {
	for i, own := range n.silences {
		// Hearsay ages with each hop, or two nodes could keep a third alive forever.
		if reported := m.Data[i]; reported < own {
			n.silences[i] = reported + 1
		}
	}
	outcome := gossipReceived
	if n.down.Has(m.From) {
		n.down.Remove(m.From)
		outcome = markedUp
	}
	out.Fire(ruleDetect, outcome, m.From, 0)
}

// refuseUnavailable refuses a request for which too few replicas are up, and reports whether it did.
func (n *node) refuseUnavailable(q consensus.Request, isRead bool, out *consensus.Effects) bool {
	needed, up := n.needed(writing), n.nodes.Minus(n.down).Len()
	if isRead {
		needed = n.needed(reading)
	} else if n.option(optAskFirst) == 1 {
		needed = max(needed, n.needed(asking))
	}
	if up >= needed {
		return false
	}
	out.Fire(ruleUnavailable, 0, q.Client, 0, uint32(needed), 0, uint32(up))
	out.Respond(consensus.Reply{Client: q.Client, Seq: q.Seq, Status: consensus.StatusUnavailable}, nil)
	return true
}

func (n *node) peers() consensus.NodeSet { return n.nodes.Minus(consensus.SetOf(n.id)) }
