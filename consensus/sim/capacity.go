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
	if perMessage := consensus.Duration(w.dialSets[n.dialSetIndex].dials[scenario.Processor]); perMessage > 0 {
		doneAt := w.now + perMessage*consensus.Duration(messages)
		n.processorKeySeq = w.queue.push(doneAt, refProcessor|uint32(n.id))
		n.sendingUntil = max(n.sendingUntil, doneAt)
	}
}

// reserveBandwidth occupies the sender of a new message, and returns when the message has left it. A node sends one message
// at a time, also to different receivers. Clients have no limit of bandwidth.
func (w *World) reserveBandwidth(f *flight) consensus.Time {
	if !f.from.IsNode() {
		return w.now
	}
	n := w.node(f.from)
	n.sendingUntil = max(n.sendingUntil, w.now)
	if kilobitsPerSecond := w.dialSets[n.dialSetIndex].dials[scenario.Bandwidth]; kilobitsPerSecond > 0 {
		bits := int64(8 * (headerSize + len(f.data)))
		n.sendingUntil += consensus.Duration(bits * int64(consensus.Millisecond) / kilobitsPerSecond)
	}
	return n.sendingUntil
}
