package zab

import (
	"parley/consensus"
	"parley/consensus/stream"
)

// The approximate sizes in memory, without commands.
const packetBytes, entryBytes = 160, 40

// connection is one end of the link between a follower and its leader. PING and its reply are the probes. The zero value
// is closed.
type connection struct {
	stream.Conn[packet]
	progress // only at the leader's end
}

// send numbers a packet, transmits it, and keeps it until the peer has handled it.
func (n *node) send(peer consensus.NodeID, p packet, out *consensus.Effects) {
	n.transmit(peer, n.connections[peer].Send(p), p, out)
}

// transmit sends a packet once, with the connection's current header.
func (n *node) transmit(peer consensus.NodeID, seq uint32, p packet, out *consensus.Effects) {
	p.header = n.connections[peer].Header(seq)
	n.emit(peer, &p, out)
}

func (n *node) resend(peer consensus.NodeID, seqs []uint32, out *consensus.Effects) {
	for _, seq := range seqs {
		if p, ok := n.connections[peer].Unacked(seq); ok {
			n.fire(out, ruleConnection, connectionResends, peer)
			n.transmit(peer, seq, p, out)
		}
	}
}

// disconnect closes the connection to a peer, if there is one.
func (n *node) disconnect(peer consensus.NodeID, out *consensus.Effects) {
	if n.connections[peer].IsOpen() {
		n.transmit(peer, 0, packet{kind: kindReset}, out)
		n.connections[peer] = connection{}
	}
}

// receive handles any packet but a notification.
func (n *node) receive(from consensus.NodeID, p *packet, out *consensus.Effects) {
	c := &n.connections[from]
	mayAccept := p.kind == kindFollowerInfo && p.header.ToPort == 0 && !n.isFollowing()
	switch {
	case c.Owns(p.header):
	case mayAccept && !c.IsOpen():
		c.Open(&n.rand)
	case mayAccept:
		// Either this packet or the open connection is stale. If it is the connection, the follower resets it at the next
		// PING, and tries again.
		return
	default:
		// A reset gets no answer, or two nodes could keep resetting each other.
		if p.kind != kindReset {
			n.fire(out, ruleConnection, connectionUnknown, from)
			n.emit(from, &packet{kind: kindReset, header: stream.Header{FromPort: p.header.ToPort, ToPort: p.header.FromPort}}, out)
		}
		return
	}
	if p.kind == kindReset {
		*c = connection{}
		n.fire(out, ruleConnection, connectionClosed, from)
		if n.isFollowing() {
			n.look(out)
		}
		n.checkQuorum(out)
		return
	}

	c.Observe(p.header)
	c.silentTicks = 0
	n.resend(from, p.missing, out)
	if p.kind == kindPing {
		n.transmit(from, c.LastSent(), packet{kind: kindPingReply, missing: c.Missing()}, out)
	} else if p.kind != kindPingReply {
		isBuffered, isEarly := c.Receive(p.header.Seq, *p)
		if isEarly {
			n.fire(out, ruleConnection, connectionHolds, from)
		}
		if isBuffered {
			for _, e := range p.entries {
				n.receivedBytes += entryBytes + len(e.Command)
			}
		}
	}
	n.deliver(from, out)
}

// deliver handles the packets that are next in line. They wait while the node is looking, as in a listen backlog, and
// while it is storing a history.
func (n *node) deliver(from consensus.NodeID, out *consensus.Effects) {
	c := &n.connections[from]
	for n.role != Looking && !n.isStoring {
		p, ok := c.Next()
		if !ok {
			break
		}
		if n.isFollowing() {
			n.handleFromLeader(&p, out)
		} else {
			n.handleFromFollower(from, &p, out)
		}
	}
	if _, waiting := c.Buffered(); waiting == 0 && n.history == nil {
		n.receivedBytes = 0
	}
	if n.isFollowing() {
		out.SetTimer(timeoutTimer, n.opt.limit(n.role == Follower))
	}
}
