package hdfs

import (
	"slices"

	"parley/consensus"
)

// channel delivers calls to one journal, one at a time and in order. A slow journal falls behind without delaying the others.
type channel struct {
	journal consensus.NodeID
	queue   []queuedCall // the first has been sent
	stored  txid         // the last edit that the journal has acknowledged
}

type queuedCall struct {
	message
	deadline consensus.Time // counts from when it was queued, which bounds the queue of a journal that is down
}

// quorumCall is a call to all journals, for which the NameNode awaits a majority. The zero value means that there is none.
type quorumCall struct {
	message
	responses   []message // the successful ones, in order of arrival
	failures    int
	skips       int            // the failures of journals that were out of sync already
	fencedBy    consensus.Term // the highest promise among the refusals of its epoch
	hasTimedOut bool
}

func (n *nameNode) isCalling() bool { return n.call.kind != 0 }

// resetChannels abandons all calls.
func (n *nameNode) resetChannels(out *consensus.Effects) {
	n.endCall(out)
	n.channels = nil
	for _, id := range n.journals.Members() {
		n.channels = append(n.channels, channel{journal: id})
	}
	out.SetReplicas(&n.outOfSync, consensus.FencedReplicas, consensus.NodeSet{})
}

func (n *nameNode) nextCallID() callID {
	n.serial++
	return callID{n.session, n.serial}
}

// callAll begins a quorum call. See advance for its end.
func (n *nameNode) callAll(m message, out *consensus.Effects) {
	m.callID = n.nextCallID()
	n.call = quorumCall{message: m}
	out.SetTimer(majorityTimer, n.majorityTimeout(m.kind))
	for i := range n.channels {
		c := &n.channels[i]
		if c.queue = append(c.queue, queuedCall{m, n.now + n.opt.callTimeout}); len(c.queue) == 1 {
			n.sendNext(c, out)
		}
	}
}

// majorityTimeout returns how long the NameNode waits for a majority. Hadoop has a setting for each kind of call, but only
// two defaults. Finalizing a segment has the longer one even during a roll.
func (n *nameNode) majorityTimeout(kind consensus.MessageKind) consensus.Duration {
	if kind == kindJournal || kind == kindStart || kind == kindManifest {
		return n.opt.writeTimeout
	}
	return n.opt.recoveryTimeout
}

// endCall stops waiting for a majority. The calls to slower journals go on, so those can catch up and stay in sync.
func (n *nameNode) endCall(out *consensus.Effects) {
	if n.isCalling() {
		out.CancelTimer(majorityTimer)
	}
	n.call = quorumCall{}
}

// sendNext sends the first call of a queue. If the journal is out of sync, calls about the current segment fail instead.
func (n *nameNode) sendNext(c *channel, out *consensus.Effects) {
	for ; len(c.queue) > 0; c.queue = c.queue[1:] {
		m := c.queue[0].message
		if isSkipped := n.outOfSync.Has(c.journal) && (m.kind == kindJournal || m.kind == kindFinalize); !isSkipped {
			n.send(c.journal, m, out)
			if m.kind == kindJournal {
				c.noteProgress(m.segment.last+1, out)
			}
			return
		}
		if m.callID == n.call.callID {
			n.call.failures++
			n.call.skips++
			n.fire(out, ruleOutOfSync, syncDisabled, c.journal)
			n.send(c.journal, message{kind: kindHeartbeat}, out)
		}
	}
}

func (c *channel) noteProgress(next txid, out *consensus.Effects) {
	out.Note(consensus.Note{Kind: consensus.NoteProgress, Peer: c.journal, A: uint32(next), B: uint32(c.stored)})
}

func (n *nameNode) handleResponse(m *message, out *consensus.Effects) {
	c := &n.channels[m.from-firstJournal]
	if len(c.queue) == 0 || !m.answers(&c.queue[0].message) {
		return
	}

	// Each journal has its own queue, so a slow one may be answering a call that the NameNode no longer waits for.
	isAwaited := m.callID == n.call.callID
	if m.err != errNone {
		if isAwaited && m.kind == kindStaleEpoch {
			n.call.fencedBy = max(n.call.fencedBy, m.epoch)
		}
		n.failCall(c, out)
		return
	}
	if isAwaited {
		n.call.responses = append(n.call.responses, *m)
	}

	switch call := &c.queue[0]; {
	case call.kind == kindNewEpoch && n.role == Recovering:
		out.SetTally(&n.promisers, n.promisers.Union(consensus.SetOf(c.journal)))
	case call.kind == kindJournal:
		c.stored = call.segment.last
		c.noteProgress(c.stored+1, out)
	case call.kind == kindStart:
		c.noteProgress(call.segment.first, out)
		if n.outOfSync.Has(c.journal) {
			n.fire(out, ruleOutOfSync, syncRejoins, c.journal, uint32(call.segment.first))
			out.SetReplicas(&n.outOfSync, consensus.FencedReplicas, n.outOfSync.Minus(consensus.SetOf(c.journal)))
		}
	}

	c.queue = c.queue[1:]
	n.sendNext(c, out)
}

// failCall ends the first call of a queue, which was refused or has timed out.
func (n *nameNode) failCall(c *channel, out *consensus.Effects) {
	call := &c.queue[0]
	if call.callID == n.call.callID {
		n.call.failures++
	}
	if call.kind == kindJournal {
		n.fire(out, ruleOutOfSync, syncLost, c.journal, uint32(call.firstEdit()))
		out.SetReplicas(&n.outOfSync, consensus.FencedReplicas, n.outOfSync.Union(consensus.SetOf(c.journal)))
	}
	c.queue = c.queue[1:]
	n.sendNext(c, out)
}

// resend stands in for TCP's retransmissions and for attempts to reconnect.
func (n *nameNode) resend(out *consensus.Effects) {
	for _, c := range n.channels {
		if len(c.queue) > 0 {
			n.send(c.journal, c.queue[0].message, out)
		}
	}
	out.SetTimer(resendTimer, resendInterval)
}

// timeOutMajority counts every journal that has not answered the quorum call as a failure.
func (n *nameNode) timeOutMajority() {
	n.call.hasTimedOut = true
	n.call.failures = len(n.channels) - len(n.call.responses)
}

// timeOutCall fails the oldest call. It does not read the clock, so that the timer can be fired by hand.
func (n *nameNode) timeOutCall(out *consensus.Effects) {
	n.call.hasTimedOut = n.call.serial == n.timedSerial
	for i := range n.channels {
		if c := &n.channels[i]; len(c.queue) > 0 && c.queue[0].serial == n.timedSerial {
			n.failCall(c, out)
		}
	}
}

// timeOldestCall keeps the timers running for the oldest call that some journal has not answered.
func (n *nameNode) timeOldestCall(out *consensus.Effects) {
	var oldest queuedCall
	for _, c := range n.channels {
		if len(c.queue) > 0 && (oldest.serial == 0 || c.queue[0].serial < oldest.serial) {
			oldest = c.queue[0]
		}
	}
	switch oldest.serial {
	case n.timedSerial:
	case 0:
		out.CancelTimer(resendTimer)
		out.CancelTimer(callTimer)
	default:
		out.SetTimer(resendTimer, resendInterval)
		out.SetTimer(callTimer, max(oldest.deadline-n.now, 0))
	}
	n.timedSerial = oldest.serial
}

func cloneChannels(channels []channel) []channel {
	channels = slices.Clone(channels)
	for i := range channels {
		channels[i].queue = slices.Clip(channels[i].queue)
	}
	return channels
}
