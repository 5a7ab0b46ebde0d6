package sim

import (
	"parley/consensus"
	"parley/consensus/scenario"
)

// headerSize is what a message needs on the wire besides its data, in bytes: about the headers of Ethernet, IP and TCP.
const headerSize = 66

// useProcessor keeps a node busy for the number of messages that it has received and sent in a step. The messages that
// it sends leave when that time is over.
func (w *World) useProcessor(n *node, messages int) {
	if each := consensus.Duration(w.dialSets[n.dialSet].dials[scenario.Processor]); each > 0 {
		done := w.now + each*consensus.Duration(messages)
		n.processorKey = w.queue.push(done, refProcessor|uint32(n.id))
		n.sendingUntil = max(n.sendingUntil, done)
	}
}

// departure returns the time at which a new message has left its sender. A node sends one message at a time, also to
// different receivers. Clients have no limit of bandwidth.
func (w *World) departure(f *flight) consensus.Time {
	if !f.from.IsNode() {
		return w.now
	}
	n := w.node(f.from)
	n.sendingUntil = max(n.sendingUntil, w.now)
	if kilobits := w.dialSets[n.dialSet].dials[scenario.Bandwidth]; kilobits > 0 {
		bits := int64(8 * (headerSize + len(f.data)))
		n.sendingUntil += consensus.Duration(bits * int64(consensus.Millisecond) / kilobits)
	}
	return n.sendingUntil
}
