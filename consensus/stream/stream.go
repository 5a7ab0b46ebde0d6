// Package stream provides ordered, reliable connections for engines whose protocols assume TCP. The World drops,
// duplicates and reorders single messages. A [Conn] restores the guarantee: each end handles a prefix of what the other
// has sent, in order.
//
// Packets are numbered from 1. Probes, which an engine sends as its heartbeats, are not: they repeat the sender's last
// number, which reveals a loss at the tail, and list the packets that it is missing. So retransmission needs no estimate
// of the round-trip time.
//
// A Conn only keeps the books. The engine encodes and sends the packets, and decides when to open and close.
package stream

import (
	"cmp"
	"math"
	"slices"

	"parley/consensus"
	"parley/internal/wire"
)

const (
	// WindowMax is the number of packets that a connection buffers in each direction.
	WindowMax = 1 << 12
	// MissingMax is the number of packets that one probe asks for.
	MissingMax = 64
)

// Header accompanies every packet and probe.
type Header struct {
	FromPort, ToPort uint32 // ToPort is 0 until the sender has heard from the receiver
	Seq              uint32 // the packet's number or, in a probe, the sender's last one
	Ack              uint32 // the sender has handled this many packets
}

// Code encodes or decodes the header, depending on the direction of c.
func (h *Header) Code(c *wire.Coder) {
	c.Uint32(&h.FromPort)
	c.Uint32(&h.ToPort)
	c.Uint32(&h.Seq)
	c.Uint32(&h.Ack)
}

// Conn is one end of a connection that carries packets of type P. The zero value is closed.
type Conn[P any] struct {
	// Each end picks a random port. One would not do: a duplicate of the first packet could reopen the accepting end, and
	// the other end would splice two streams.
	localPort, remotePort uint32

	acked   uint32        // the peer has handled this many packets
	unacked []P           // those sent after them
	handled uint32        // this end has handled this many packets
	inbox   []numbered[P] // those received after them, ascending
	highest uint32        // the peer has sent at least this many packets
}

type numbered[P any] struct {
	seq    uint32
	packet P
}

// Open opens a closed end, either to connect or to accept a packet whose ToPort is 0.
func (c *Conn[P]) Open(r *consensus.Rand) { c.localPort = 1 + uint32(r.Below(math.MaxUint32)) }

// IsOpen reports whether Open was called.
func (c *Conn[P]) IsOpen() bool { return c.localPort != 0 }

// IsEstablished reports whether anything has arrived from the peer.
func (c *Conn[P]) IsEstablished() bool { return c.remotePort != 0 }

// Buffered returns how many sent packets are unacknowledged, and how many received ones are unhandled. The engine should
// close a connection with more than WindowMax unacknowledged packets.
func (c *Conn[P]) Buffered() (sent, received int) { return len(c.unacked), len(c.inbox) }

// LastSent returns the number of the last packet passed to Send, or 0.
func (c *Conn[P]) LastSent() uint32 { return c.acked + uint32(len(c.unacked)) }

// Header returns the current header for the packet or probe with this number.
func (c *Conn[P]) Header(seq uint32) Header {
	return Header{FromPort: c.localPort, ToPort: c.remotePort, Seq: seq, Ack: c.handled}
}

// Send keeps a packet until the peer has handled it, and returns its number.
func (c *Conn[P]) Send(p P) (seq uint32) {
	c.unacked = append(c.unacked, p)
	return c.LastSent()
}

// Unacked returns a packet to retransmit, or false if it was never sent or the peer has handled it.
func (c *Conn[P]) Unacked(seq uint32) (p P, ok bool) {
	if seq <= c.acked || seq > c.LastSent() {
		return p, false
	}
	return c.unacked[seq-c.acked-1], true
}

// Owns reports whether a received header belongs to this connection.
func (c *Conn[P]) Owns(h Header) bool {
	if h.ToPort == 0 {
		return c.remotePort != 0 && h.FromPort == c.remotePort
	}
	return h.ToPort == c.localPort && (c.remotePort == 0 || h.FromPort == c.remotePort)
}

// Observe processes the header of a packet or probe that the connection owns, or was just opened for.
func (c *Conn[P]) Observe(h Header) {
	c.remotePort, c.highest = h.FromPort, max(c.highest, h.Seq)
	if c.acked < h.Ack && h.Ack <= c.LastSent() {
		c.unacked = slices.Delete(c.unacked, 0, int(h.Ack-c.acked))
		c.acked = h.Ack
	}
}

// Receive buffers a packet for Next, unless it is a duplicate or beyond the window. It also reports whether the packet
// has to wait for an earlier one.
func (c *Conn[P]) Receive(seq uint32, p P) (isBuffered, isEarly bool) {
	i, isDuplicate := c.find(seq)
	if isDuplicate || seq <= c.handled || seq-c.handled > WindowMax {
		return false, false
	}
	c.inbox = slices.Insert(c.inbox, i, numbered[P]{seq, p})
	return true, seq > c.handled+uint32(i)+1
}

// Next removes and returns the packet that is next in line, or false if it has not arrived.
func (c *Conn[P]) Next() (p P, ok bool) {
	if len(c.inbox) == 0 || c.inbox[0].seq != c.handled+1 {
		return p, false
	}
	p = c.inbox[0].packet
	c.inbox = slices.Delete(c.inbox, 0, 1)
	c.handled++
	return p, true
}

// Missing returns the numbers of the first MissingMax packets that were sent but have not arrived.
func (c *Conn[P]) Missing() (seqs []uint32) {
	for seq := c.handled + 1; seq <= c.highest && len(seqs) < MissingMax; seq++ {
		if _, found := c.find(seq); !found {
			seqs = append(seqs, seq)
		}
	}
	return seqs
}

// find returns the position of a packet in the inbox, or where to insert it.
func (c *Conn[P]) find(seq uint32) (i int, found bool) {
	return slices.BinarySearchFunc(c.inbox, seq, func(p numbered[P], seq uint32) int { return cmp.Compare(p.seq, seq) })
}

// Clone returns an independent copy. The packets are copied shallowly.
func (c *Conn[P]) Clone() Conn[P] {
	clone := *c
	clone.unacked = slices.Clone(c.unacked)
	clone.inbox = slices.Clone(c.inbox)
	return clone
}
