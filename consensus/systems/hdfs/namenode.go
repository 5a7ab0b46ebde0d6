package hdfs

import (
	"slices"

	"parley/consensus"
)

// nameNode is a NameNode together with its failover controller. It has nothing on disk.
type nameNode struct {
	node
	role             uint8
	now, lastReading consensus.Time // now is monotonic, even if the clock is set back

	session, serial uint32 // of its last call or ping
	answeredPing    uint32 // the serial number of the latest ping that ZooKeeper has answered
	hasLostLock     bool

	channels    []channel // by NodeID-firstJournal
	call        quorumCall
	timedSerial uint32 // the call for which the timers run, or 0
	promisers   consensus.NodeSet
	outOfSync   consensus.NodeSet

	log        []consensus.Entry // by txid-1; shared with clones, so only append
	logBytes   int               // an upper bound
	applied    txid              // later edits are on their way to the journals
	segment    segment           // the one that it recovers or writes
	waiting    []consensus.Entry // edits for the next batch
	shouldRoll bool

	machine     consensus.Machine
	machineInfo *consensus.MachineInfo
	retryCache  consensus.Sessions
	lessor      consensus.Lessor
}

// Step handles one input and adds its effects to out.
func (n *nameNode) Step(in *consensus.Input, out *consensus.Effects) {
	n.now += max(in.Now-n.lastReading, 0)
	n.lastReading = in.Now
	switch in.Kind {
	case consensus.InputStart:
		n.start(out)
	case consensus.InputConfigure:
		n.reconfigure(in.Settings, out)
	case consensus.InputMessage:
		n.receive(&in.Message, out)
	case consensus.InputTimer:
		n.handleTimer(in, out)
	case consensus.InputRequest:
		n.handleRequest(in.Request, out)
	case consensus.InputOperations:
		n.operate(in.Operations, out)
	}
	n.advance(out)
	if !out.Halts {
		n.timeOldestCall(out)
		const noDelay = 0
		n.lessor.Update(n.machine, n.role == Active, n.epoch, in.Now, noDelay, out)
	}
}

func (n *nameNode) start(out *consensus.Effects) {
	out.Note(consensus.Note{Kind: consensus.NoteRole, Sub: Standby})
	n.setEpoch(0, out)
	out.Note(consensus.Note{Kind: consensus.NoteTruncate, Sub: consensus.TruncateRecovery, A: 1})
	n.resetChannels(out)
	n.setStandbyTimers(out)
	if n.id == firstNameNode { // It gets a head start, so that a script knows who will be active.
		n.ping(out)
	} else if n.opt.automaticFailover {
		out.SetTimer(pingTimer, n.opt.sessionTimeout/pingsPerSession)
	}
}

func (n *nameNode) reconfigure(s consensus.Settings, out *consensus.Effects) {
	old := n.opt
	n.configure(s)
	if n.opt == old {
		return
	}
	n.ping(out)
	if n.role == Standby {
		n.setStandbyTimers(out)
	}
}

func (n *nameNode) setStandbyTimers(out *consensus.Effects) {
	out.SetTimer(rollTimer, n.opt.rollPeriod)
	out.SetTimer(tailTimer, n.opt.tailPeriod)
}

// ping keeps the session with ZooKeeper alive, and asks for the lock.
func (n *nameNode) ping(out *consensus.Effects) {
	if n.opt.automaticFailover {
		n.send(zooKeeperID, message{kind: kindPing, callID: n.nextCallID()}, out)
		out.SetTimer(pingTimer, n.opt.sessionTimeout/pingsPerSession)
	}
}

func (n *nameNode) receive(envelope *consensus.Message, out *consensus.Effects) {
	switch m, ok := n.accept(envelope, out); {
	case !ok:
	case m.kind == kindLockReleased:
		n.ping(out)
	case m.kind == kindPingResponse:
		n.followLock(&m, out)
	case m.kind == kindRoll && n.role == Active:
		n.shouldRoll = true
	case m.isResponse():
		n.handleResponse(&m, out)
	}
}

// followLock acts on ZooKeeper's response. Silence changes nothing: an active NameNode that is cut off stays active.
func (n *nameNode) followLock(m *message, out *consensus.Effects) {
	if !n.opt.automaticFailover || m.session != n.session || m.serial <= n.answeredPing {
		return
	}
	n.answeredPing = m.serial
	switch {
	case m.hasLock && n.role == Standby:
		n.takeOver(out)
	case !m.hasLock && n.role != Standby && !n.hasLostLock:
		n.hasLostLock = true
		n.fire(out, ruleLock, lockLost, zooKeeperID)
	}
}

func (n *nameNode) handleTimer(in *consensus.Input, out *consensus.Effects) {
	switch in.Timer {
	case pingTimer:
		n.ping(out)
	case resendTimer:
		n.resend(out)
	case callTimer:
		n.timeOutCall(out)
	case majorityTimer:
		n.timeOutMajority()
	case rollTimer:
		n.fire(out, ruleRoll, rollRequested, otherNameNode(n.id))
		n.send(otherNameNode(n.id), message{kind: kindRoll}, out)
		out.SetTimer(rollTimer, n.opt.rollPeriod)
	case tailTimer:
		out.SetTimer(tailTimer, n.opt.tailPeriod)
		if !n.isCalling() {
			n.requestEdits(out)
		}
	case deadlineTimer:
		for _, r := range n.lessor.HandleTimer(n.machine, n.epoch, in.Now, out) {
			n.enqueue(r)
		}
	}
}

// advance goes from one quorum call to the next, until the NameNode has to wait or exits.
func (n *nameNode) advance(out *consensus.Effects) {
	for majority := len(n.channels)/2 + 1; ; {
		if n.role == Active && !n.isCalling() {
			n.writeNext(out)
		}
		switch call := n.call; {
		case len(call.responses) >= majority:
			n.endCall(out)
			n.continueAfter(&call, out)
		case len(call.responses)+call.failures < len(n.channels) && call.failures <= majority:
			return // Like Hadoop, it waits for the third journal even if two have failed.
		case n.role == Standby: // It was only reading, and will try again.
			n.endCall(out)
			return
		default:
			n.exit(out)
			return
		}
	}
}

// continueAfter takes the step that follows a successful call. The cases are in the order of a takeover.
func (n *nameNode) continueAfter(call *quorumCall, out *consensus.Effects) {
	switch call.kind {
	case kindGetState:
		n.proposeEpoch(call.responses, out)
	case kindNewEpoch:
		n.prepareRecovery(call.responses, out)
	case kindPrepare:
		n.chooseCopy(call, out)
	case kindAccept:
		n.finalizeSegment(out)
	case kindFinalize:
		switch {
		case n.role == Recovering:
			n.requestEdits(out)
		case n.hasLostLock:
			n.stepDown(out)
		default:
			n.startSegment(out)
		}
	case kindManifest:
		n.loadEdits(call.responses, out)
	case kindStart:
		// The marker is committed alone. So a segment with any other edit is known to a majority, and is never started again.
		n.writeMarker(consensus.SeqSegmentStart, out)
	case kindJournal:
		n.commit(out)
	}
}

func (n *nameNode) stepDown(out *consensus.Effects) {
	for _, e := range n.waiting {
		if e.Client.IsClient() {
			n.turnAway(consensus.Request{Client: e.Client, Seq: e.Seq}, out)
		}
	}
	n.waiting, n.hasLostLock, n.shouldRoll = nil, false, false
	out.SetRole(&n.role, Standby)
	out.Note(consensus.Note{Kind: consensus.NoteLeader})
	n.setStandbyTimers(out)
}

// exit ends the process. Only the next recovery can tell what became of its last edits.
func (n *nameNode) exit(out *consensus.Effects) {
	outcome := exitNoMajority
	if n.call.hasTimedOut {
		outcome = exitTimedOut
	}
	if n.call.fencedBy > 0 {
		n.fire(out, ruleExit, exitFenced, consensus.None, uint32(n.call.fencedBy))
	} else {
		n.fire(out, ruleExit, outcome, consensus.None, uint32(n.call.failures), uint32(len(n.channels)), uint32(n.call.skips))
	}
	for _, e := range slices.Concat(n.log[n.applied:], n.waiting) {
		if e.Client.IsClient() {
			out.Respond(consensus.Reply{Client: e.Client, Seq: e.Seq, Status: consensus.StatusDisconnected}, nil)
		}
	}
	out.Halt()
}

// CachedBytes implements consensus.MemoryReporter.
func (n *nameNode) CachedBytes() int { return n.logBytes + n.retryCache.Bytes() }

// Clone returns an independent copy.
func (n *nameNode) Clone() consensus.Engine {
	c := *n
	c.channels = cloneChannels(n.channels)
	c.call.responses = slices.Clip(n.call.responses)
	c.log = slices.Clip(n.log)
	c.waiting = slices.Clip(n.waiting)
	c.machine = n.machine.Clone()
	c.retryCache = n.retryCache.Clone()
	c.lessor = n.lessor.Clone()
	return &c
}
