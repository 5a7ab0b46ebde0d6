package gfs

import (
	"slices"

	"parley/consensus"
	"parley/internal/threshold"
)

// chunkserver holds one replica of the chunk.
type chunkserver struct {
	node
	stamp
	lastReading  consensus.Time
	emptyMachine consensus.Machine // never changes

	records  []consensus.Entry // on disk, by offset; a gap has no client
	isShared bool              // a clone also uses the elements of records
	reader   reader            `disk:"-"`
	incoming partialCopy

	role         uint8
	replicas     consensus.NodeSet // those of its lease, including itself
	leasedAt     consensus.Time    // when it asked for that lease
	pending      []pendingAppend   // oldest first
	pendingBytes int
}

// stamp identifies a moment in the life of a chunkserver. The master returns it with its instructions, so that they
// mean nothing after a restart, and a lease can count from its request.
type stamp struct {
	incarnation uint64         // chosen at random at every start
	now         consensus.Time // monotonic, even if the clock is set back
}

// partialCopy is the beginning of another replica. The zero value means that the chunkserver is not cloning.
type partialCopy struct {
	version consensus.Term
	source  consensus.NodeID
	records []consensus.Entry
	bytes   int
}

// Step handles one input and adds its effects to out.
func (c *chunkserver) Step(in *consensus.Input, out *consensus.Effects) {
	c.now += max(in.Now-c.lastReading, 0)
	c.lastReading = in.Now
	switch in.Kind {
	case consensus.InputStart:
		c.restore(in.Disk, out)
		c.handleTimer(heartbeatTimer, out)
	case consensus.InputConfigure:
		c.configure(in.Settings)
	case consensus.InputMessage:
		if m, ok := c.accept(&in.Message, out); ok {
			c.receive(in.Message.From, &m, out)
		}
	case consensus.InputTimer:
		c.handleTimer(in.Timer, out)
	case consensus.InputRequest:
		c.handleRequest(in.Request, out)
	}
}

func (c *chunkserver) receive(from consensus.NodeID, m *message, out *consensus.Effects) {
	switch m.kind {
	case kindSetVersion:
		c.handleSetVersion(m, out)
	case kindGrant, kindHeartbeatReply:
		c.takeLease(m, out)
	case kindApply:
		c.handleApply(from, m, out)
	case kindApplyReply:
		c.handleApplyReply(from, m, out)
	case kindClone:
		c.handleClone(m, out)
	case kindCopy:
		c.handleCopy(from, m, out)
	case kindCopyReply:
		c.handleCopyReply(m, out)
	}
}

func (c *chunkserver) handleTimer(timer consensus.TimerID, out *consensus.Effects) {
	switch {
	case timer == heartbeatTimer:
		c.report(kindHeartbeat, out)
		out.SetTimer(heartbeatTimer, c.duration(optHeartbeat))
	case timer == leaseTimer && c.role == Primary:
		c.fire(out, ruleLeaseClock, clockPrimaryStops, consensus.None)
		c.resign(out)
	case timer == replyTimer && len(c.pending) > 0:
		c.finishAppend(0, out)
	}
}

func (c *chunkserver) report(kind consensus.MessageKind, out *consensus.Effects) {
	c.send(masterID, &message{
		kind: kind, version: c.version, stamp: c.stamp, isPrimary: c.role == Primary, offset: offset(len(c.incoming.records)),
	}, out)
}

// handleSetVersion moves a current replica to a new version, which ends any lease of the old one.
func (c *chunkserver) handleSetVersion(m *message, out *consensus.Effects) {
	if m.stamp.incarnation == c.incarnation && m.minimum <= c.version && c.version < m.version {
		c.resign(out)
		c.setVersion(m.version, out)
		c.storeVersion(out)
		c.fire(out, ruleRaiseVersion, raiseStored, masterID)
	}
	c.report(kindSetVersionReply, out)
}

// takeLease begins or extends a lease. It counts from the chunkserver's own message, so it ends here before it ends at
// the master, however long the answer took.
func (c *chunkserver) takeLease(m *message, out *consensus.Effects) {
	end := m.stamp.now + c.duration(optLease)
	isOvertaken := c.role == Primary && m.stamp.now < c.leasedAt
	if m.stamp.incarnation != c.incarnation || m.version != c.version || end <= c.now || isOvertaken {
		return
	}
	c.leasedAt = m.stamp.now
	out.SetTimer(leaseTimer, end-c.now)
	out.SetReplicas(&c.replicas, consensus.AwaitedReplicas, m.replicas)
	if c.role != Primary {
		out.SetLeader(&c.primary, c.id)
		out.SetRole(&c.role, Primary)
		c.fire(out, ruleLease, leaseTaken, masterID)
	}
}

func (c *chunkserver) resign(out *consensus.Effects) {
	if c.role != Primary {
		return
	}
	for i := range slices.Backward(c.pending) {
		c.finishAppend(i, out)
	}
	out.SetRole(&c.role, Chunkserver)
	out.SetLeader(&c.primary, consensus.None)
	out.SetReplicas(&c.replicas, consensus.AwaitedReplicas, consensus.NodeSet{})
	out.CancelTimer(leaseTimer)
}

// handleClone begins to copy another replica, or repeats the last request for its records.
func (c *chunkserver) handleClone(m *message, out *consensus.Effects) {
	if m.version <= c.version || m.version < c.incoming.version {
		return
	}
	if m.version != c.incoming.version || m.source != c.incoming.source {
		c.incoming = partialCopy{version: m.version, source: m.source}
	}
	c.requestCopy(out)
}

func (c *chunkserver) requestCopy(out *consensus.Effects) {
	c.send(c.incoming.source, &message{kind: kindCopy, version: c.incoming.version, offset: offset(len(c.incoming.records))}, out)
}

// handleCopy returns the next records. No lease has their version, so they do not change between requests.
func (c *chunkserver) handleCopy(from consensus.NodeID, m *message, out *consensus.Effects) {
	if !c.checkVersion(from, m, out) || m.offset > c.end() {
		return
	}
	end := min(c.end(), m.offset+offset(threshold.Of(batchMax, 4)))
	c.fire(out, ruleCloneBetweenLeases, cloneServed, from)
	c.send(from, &message{
		kind: kindCopyReply, version: c.version, offset: m.offset, records: c.records[m.offset:end], isLast: end == c.end(),
	}, out)
}

// handleCopyReply collects records, and replaces the replica once it has all of them.
func (c *chunkserver) handleCopyReply(m *message, out *consensus.Effects) {
	if m.version != c.incoming.version || m.version <= c.version || int(m.offset) != len(c.incoming.records) {
		return
	}
	c.incoming.records = append(c.incoming.records, m.records...)
	for _, r := range m.records {
		c.incoming.bytes += cachedOverheadBytes + len(r.Command)
	}
	if !m.isLast {
		c.requestCopy(out)
		return
	}
	c.resign(out)
	c.replace(c.incoming.records, m.version, out)
	c.fire(out, ruleReplicate, replicateDone, c.incoming.source)
	c.incoming = partialCopy{}
	c.report(kindSetVersionReply, out)
}

// cachedOverheadBytes is the memory of a record or a pending append, without its text.
const cachedOverheadBytes = 64

// CachedBytes implements consensus.MemoryReporter.
func (c *chunkserver) CachedBytes() int { return c.incoming.bytes + c.pendingBytes }

// Clone returns an independent copy.
func (c *chunkserver) Clone() consensus.Engine {
	c.isShared = true
	clone := *c
	clone.records = slices.Clip(c.records)
	clone.incoming.records = slices.Clip(c.incoming.records)
	clone.pending = slices.Clone(c.pending)
	clone.reader.machine = c.reader.machine.Clone()
	return &clone
}
