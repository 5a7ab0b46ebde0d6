package kafka

import (
	"slices"

	"parley/consensus"
)

// broker holds one replica of the partition.
type broker struct {
	node
	incarnation  uint64
	role         uint8
	machineInfo  *consensus.MachineInfo
	emptyMachine consensus.Machine // never changes

	log            []consensus.Entry // by offset; shared with clones: only append, and clip after a truncation
	highWatermark  offset            // the records below it are committed
	committed      state             // as of the high watermark
	flushed        offset            // the records below it are on disk
	isDirty        bool              // the flush timer is running
	flushAt        consensus.Time    // when that timer expires
	unflushedBytes int               // an upper bound

	fetchNumber uint32 // of a follower's outstanding fetch

	registeringFor consensus.Duration // counted in attempts, so that it stands still during manual delivery

	cleanEpoch   uint32 // the broker epoch of its last clean shutdown, or 0
	isStopping   bool
	stopDeadline consensus.Time // when it stops waiting for the controller

	leadership // zero unless it leads
	lessor     consensus.Lessor
}

// Step handles one input and adds its effects to out.
func (b *broker) Step(in *consensus.Input, out *consensus.Effects) {
	b.readClock(in.Now)
	switch in.Kind {
	case consensus.InputStart:
		b.restore(in.Disk, out)
		b.sendHeartbeat(out)
	case consensus.InputConfigure:
		b.configure(in.Settings)
	case consensus.InputMessage:
		b.receive(&in.Message, out)
	case consensus.InputTimer:
		b.handleTimer(in, out)
	case consensus.InputRequest:
		b.handleRequest(in.Request, out)
	case consensus.InputStop:
		b.beginShutdown(out)
	case consensus.InputKill:
		b.fire(out, ruleRestart, restartKilled, consensus.None)
		b.exit(out)
		return
	}

	if b.isStopping && b.finishShutdown(out) {
		return
	}
	if b.role == Leader {
		b.advanceHighWatermark(out)
		b.acknowledge(out)
		b.watchLag(out)
	}

	const noDelay = 0
	b.lessor.Update(b.committed.machine, b.role == Leader, b.leaderEpoch, in.Now, noDelay, out)
}

func (b *broker) receive(m *consensus.Message, out *consensus.Effects) {
	switch body, ok := b.accept(m, out); {
	case !ok:
	case m.Kind == kindFetch:
		b.handleFetch(m.From, &body, out)
	case m.Kind == kindFetchResponse:
		b.handleFetchResponse(m.From, &body, out)
	case body.metadata.version > b.version:
		b.applyMetadata(&body.metadata, out)
	}
}

func (b *broker) handleTimer(in *consensus.Input, out *consensus.Effects) {
	switch {
	case in.Timer == heartbeatTimer && b.hasFailedToRegister():
		b.fire(out, ruleRegister, registerTimedOut, consensus.None)
		b.beginShutdown(out)
	case in.Timer == heartbeatTimer:
		b.sendHeartbeat(out)
	case in.Timer == flushTimer:
		b.flush(out)
	case in.Timer == fetchTimer && b.role == Follower:
		b.sendFetch(out)
	case b.role != Leader:
	case in.Timer == fetchTimer:
		b.releaseFetches(out)
	case in.Timer == lagTimer && b.nextLaggard.broker != consensus.None:
		b.shrinkISR(out)
	case in.Timer == deadlineTimer:
		for _, request := range b.lessor.HandleTimer(b.committed.machine, b.leaderEpoch, in.Now, out) {
			b.appendAsLeader(request, out)
		}
	}
}

// hasFailedToRegister reports whether a starting broker has run out of time. It has no metadata until it is registered.
func (b *broker) hasFailedToRegister() bool {
	return b.version == 0 && b.registeringFor >= b.opt.registrationTimeout
}

// sendHeartbeat keeps the broker's session alive, and repeats any request that the controller has not answered.
func (b *broker) sendHeartbeat(out *consensus.Effects) {
	out.SetTimer(heartbeatTimer, b.opt.heartbeatInterval)
	if b.role == Starting {
		b.registeringFor += b.opt.heartbeatInterval
		b.send(controllerID, &message{kind: kindRegistration, incarnation: b.incarnation, brokerEpoch: b.cleanEpoch}, out)
		return
	}
	b.send(controllerID, &message{kind: kindHeartbeat, brokerEpoch: b.brokers[b.id].epoch, version: b.version, wantsShutdown: b.isStopping}, out)
	if b.isChangingISR() {
		b.send(controllerID, &message{kind: kindAlterPartition, change: b.pending}, out)
	}
}

// applyMetadata takes on the role that the controller has assigned. Nothing else ends a leadership: a leader that is
// cut off from the controller keeps leading.
func (b *broker) applyMetadata(m *metadata, out *consensus.Effects) {
	role := Follower
	switch {
	case m.brokers[b.id].incarnation != b.incarnation:
		role = Starting
	case m.leader == b.id:
		role = Leader
	}
	if role == Starting && b.role == Starting { // The metadata is about an earlier incarnation.
		return
	}
	previous := b.metadata
	b.metadata = *m
	if role == b.role && m.leaderEpoch == previous.leaderEpoch {
		if role == Leader && m.partitionEpoch != previous.partitionEpoch {
			b.pending = isrChange{} // It has either succeeded or can no longer succeed.
			b.noteISR(out)
		}
		return
	}

	if b.role == Leader {
		b.resign(out)
	}
	out.CancelTimer(fetchTimer)
	out.Note(consensus.Note{Kind: consensus.NoteTerm, Term: b.leaderEpoch})
	out.Note(consensus.Note{Kind: consensus.NoteLeader, Peer: b.leader})
	out.SetRole(&b.role, role)
	switch {
	case role == Leader:
		b.fire(out, ruleMetadata, metadataLeads, consensus.None, uint32(b.logEnd()))
		b.lead(out)
	case role == Follower && b.shouldFetch():
		b.fire(out, ruleMetadata, metadataFollows, b.leader)
		b.follow(out)
	}
}

// CachedBytes implements consensus.MemoryReporter.
func (b *broker) CachedBytes() int {
	return b.unflushedBytes + b.committed.sessions.Bytes() + b.appended.sessions.Bytes()
}

// Clone returns an independent copy.
func (b *broker) Clone() consensus.Engine {
	c := *b
	c.log = slices.Clip(b.log)
	c.committed = b.committed.clone()
	c.lessor = b.lessor.Clone()
	if b.role == Leader {
		c.appended = b.appended.clone()
		c.followers = slices.Clone(b.followers)
		c.producers = slices.Clone(b.producers)
	}
	return &c
}
