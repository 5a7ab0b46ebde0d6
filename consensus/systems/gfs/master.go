package gfs

import (
	"encoding/binary"
	"slices"

	"parley/consensus"
	"parley/consensus/record"
)

// master decides which replicas are current, and which of them is the primary. It never sees a record.
type master struct {
	node
	reserved consensus.Term // on disk: the highest version that it may have sent
	isWiped  bool

	reports    []report          // by NodeID
	alive      consensus.NodeSet // the chunkservers whose reports count
	heard      consensus.NodeSet // since the last scan
	locations  consensus.NodeSet // those that are alive and current
	hasSettled bool              // every chunkserver has had time to report

	isLeased bool  // a lease may be in force, even if its holder is unknown
	leasedAt stamp // the primary's request from which it counts

	phase        phase
	group        consensus.NodeSet // the replicas to which the reserved version was sent
	awaited      consensus.NodeSet // the chunkservers that have yet to report that version
	preferred    consensus.NodeID  // the last primary
	cloneBackoff int               // the number of scans before it may clone again
}

// phase is how far the master has got toward a new lease.
type phase uint8

const (
	idle    phase = iota
	raising       // the group is storing the reserved version
	cloning       // the group has stored it, and stale replicas are being replaced
)

// cloneBackoffScans keeps a chunkserver that cannot copy the chunk from interrupting appends all the time.
const cloneBackoffScans = 8

// report is the latest that the master has heard from a chunkserver.
type report struct {
	stamp
	version consensus.Term
	copied  offset
}

// Step handles one input and adds its effects to out.
func (m *master) Step(in *consensus.Input, out *consensus.Effects) {
	switch in.Kind {
	case consensus.InputStart:
		m.start(in.Disk, out)
	case consensus.InputConfigure:
		m.configure(in.Settings)
	case consensus.InputMessage:
		if body, ok := m.accept(&in.Message, out); ok && !m.isWiped {
			m.handleReport(in.Message.From, &body, out)
		}
	case consensus.InputTimer:
		m.handleTimer(in.Timer, out)
	case consensus.InputRequest:
		m.locate(in.Request, out)
	}
	m.advance(out)
}

// start loads the versions. Locations and leases are not stored.
func (m *master) start(disk []byte, out *consensus.Effects) {
	validBytes, _ := diskMark.Read("disk", disk, func(kind byte, payload []byte) error {
		if kind == recordVersion && len(payload) == record.PairSize {
			m.version = consensus.Term(binary.LittleEndian.Uint32(payload))
			m.reserved = consensus.Term(binary.LittleEndian.Uint32(payload[4:]))
		}
		return nil
	})
	if validBytes < len(disk) { // Nothing can be appended after a torn record.
		out.Replace = true
		m.store(out)
	}
	out.Note(consensus.Note{Kind: consensus.NoteRole, Sub: Master})
	m.setVersion(m.version, out)
	if m.isWiped {
		m.fire(out, ruleRestart, restartWithoutMetadata, consensus.None)
		return
	}
	out.SetTimer(scanTimer, m.duration(optTimeout))
	if m.version > 0 {
		m.fire(out, ruleLeaseClock, clockMasterWaits, consensus.None)
		m.extendLease(stamp{}, out)
	}
}

func (m *master) store(out *consensus.Effects) {
	out.Write = diskMark.AppendPair(out.Write, recordVersion, uint32(m.version), uint32(m.reserved))
}

// locate sends a client to the primary. A read needs no lease, so any current replica will do.
func (m *master) locate(r consensus.Request, out *consensus.Effects) {
	target := m.primary
	if m.machineInfo.IsRead(string(r.Command)) && !m.locations.Has(target) {
		target = first(m.locations)
	}
	if target == consensus.None {
		m.fire(out, ruleLocate, locateNobody, r.Client)
	} else {
		m.fire(out, ruleLocate, locateFound, r.Client, uint32(target))
	}
	out.Respond(consensus.Reply{Client: r.Client, Seq: r.Seq, Status: consensus.StatusNotLeader, Leader: target}, nil)
}

// handleReport takes a heartbeat, or the confirmation of a version.
func (m *master) handleReport(from consensus.NodeID, r *message, out *consensus.Effects) {
	previous := m.reports[from]
	if r.stamp.incarnation == previous.incarnation && (r.stamp.now < previous.now || r.version < previous.version) {
		return // A later report has overtaken it.
	}
	switch isNews := !m.alive.Has(from) || r.version < previous.version; {
	case isNews && r.version < m.version:
		m.fire(out, ruleStale, staleFound, from, uint32(r.version))
	case isNews && r.version > m.version:
		m.fire(out, ruleStale, staleHigher, from, uint32(r.version))
	}
	m.reports[from] = report{r.stamp, r.version, r.offset}
	m.alive.Add(from)
	m.heard.Add(from)
	m.hasSettled = m.hasSettled || m.alive == m.chunkservers

	if r.version == m.reserved {
		m.awaited.Remove(from)
	} else if m.phase == cloning && r.offset > previous.copied {
		out.SetTimer(replyTimer, m.duration(optTimeout))
	}
	if from == m.primary && m.phase != idle && r.version == m.reserved {
		m.endLease(leaseRevoked, out)
	}
	if r.kind == kindHeartbeat {
		m.answerHeartbeat(from, r, out)
	}
}

// answerHeartbeat extends the primary's lease, or repeats an instruction that may have been lost.
func (m *master) answerHeartbeat(from consensus.NodeID, heartbeat *message, out *consensus.Effects) {
	switch {
	case m.awaited.Has(from):
		m.instruct(from, out)
	case from != m.primary || m.phase != idle || m.reserved != m.version:
	case heartbeat.isPrimary && heartbeat.version == m.version:
		m.extendLease(heartbeat.stamp, out)
		m.sendLease(kindHeartbeatReply, out)
	default:
		m.sendLease(kindGrant, out)
	}
}

func (m *master) handleTimer(timer consensus.TimerID, out *consensus.Effects) {
	switch {
	case timer == leaseTimer && m.isLeased:
		m.endLease(leaseExpired, out)
	case timer == scanTimer:
		for _, id := range m.alive.Minus(m.heard).Members() {
			m.fire(out, ruleHeartbeat, onlyOutcome, id)
			m.alive.Remove(id)
		}
		m.heard = consensus.NodeSet{}
		m.hasSettled = true
		m.cloneBackoff = max(m.cloneBackoff-1, 0)
		out.SetTimer(scanTimer, m.duration(optTimeout))
	case timer == replyTimer && m.awaited.Len() > 0:
		for _, id := range m.awaited.Members() {
			if m.phase == cloning {
				m.fire(out, ruleCloneBetweenLeases, cloneAbandoned, id)
				m.cloneBackoff = cloneBackoffScans
			} else {
				out.Fire(ruleRaiseAgain, onlyOutcome, id, m.reserved)
				m.alive.Remove(id)
			}
		}
		m.raiseVersion(out)
	}
}

// advance takes the next step toward a lease that covers all live chunkservers.
func (m *master) advance(out *consensus.Effects) {
	m.updateLocations(out)
	stale := m.alive.Minus(m.locations)
	shouldClone := stale.Len() > 0 && m.cloneBackoff == 0
	switch {
	case !m.hasSettled || m.awaited.Len() > 0:
	case m.phase == idle:
		hasChanged := m.locations != m.group || m.reserved != m.version || m.reports[m.primary].incarnation != m.leasedAt.incarnation
		canRevoke := m.locations.Has(m.primary)
		if !m.isLeased || canRevoke && (hasChanged || shouldClone) {
			m.raiseVersion(out)
		}
	case m.phase == cloning, m.group.Minus(m.locations).Len() > 0:
		// A copy may still arrive at any time, so no lease ever gets a version that was used for cloning.
		m.raiseVersion(out)
	case m.isLeased: // The old primary has not answered.
	case shouldClone:
		for _, id := range stale.Members() {
			m.fire(out, ruleReplicate, replicateOrdered, id, uint32(m.cloneSource()))
		}
		m.begin(cloning, stale, out)
	default:
		m.grantLease(out)
	}
}

func (m *master) updateLocations(out *consensus.Effects) {
	var current consensus.NodeSet
	for i, r := range m.reports {
		if r.version >= m.version {
			current.Add(consensus.NodeID(i))
		}
	}
	out.SetReplicas(&m.locations, consensus.InSyncReplicas, current.Intersect(m.alive))
}

// raiseVersion sends a new version to the live current replicas, if there are any.
func (m *master) raiseVersion(out *consensus.Effects) {
	m.updateLocations(out)
	switch m.group = m.locations; {
	case m.group.Len() == 0:
		m.phase, m.awaited = idle, consensus.NodeSet{}
		return
	case m.settings.Off.Has(ruleRaiseVersion) && m.version > 0:
		out.Fire(ruleRaiseVersion, raiseOff, consensus.None, m.reserved)
	default:
		m.reserved++
		m.store(out)
		out.Fire(ruleReserveVersion, onlyOutcome, consensus.None, m.reserved)
		out.Fire(ruleRaiseVersion, raiseAsked, consensus.None, m.reserved)
	}
	m.begin(raising, m.group, out)
}

func (m *master) begin(p phase, chunkservers consensus.NodeSet, out *consensus.Effects) {
	m.phase, m.awaited = p, chunkservers
	for _, id := range chunkservers.Members() {
		m.instruct(id, out)
	}
	out.SetTimer(replyTimer, m.duration(optTimeout))
}

// instruct tells an awaited chunkserver how to reach the reserved version.
func (m *master) instruct(id consensus.NodeID, out *consensus.Effects) {
	if m.phase == cloning {
		m.send(id, &message{kind: kindClone, version: m.reserved, source: m.cloneSource()}, out)
	} else {
		m.send(id, &message{kind: kindSetVersion, version: m.reserved, minimum: m.version, stamp: m.reports[id].stamp}, out)
	}
}

// cloneSource varies with the version, so that one broken link cannot defeat every attempt.
func (m *master) cloneSource() consensus.NodeID {
	return m.group.Members()[consensus.Mix(uint64(m.reserved))%uint64(m.group.Len())]
}

// grantLease makes the reserved version the current one. From now on, every replica outside the group is stale.
func (m *master) grantLease(out *consensus.Effects) {
	m.phase = idle
	out.CancelTimer(replyTimer)
	m.setVersion(m.reserved, out)
	m.store(out)
	m.updateLocations(out)
	if !m.group.Has(m.preferred) {
		m.preferred = first(m.group)
	}
	out.SetLeader(&m.primary, m.preferred)
	m.fire(out, ruleLease, leaseGranted, m.primary)
	m.extendLease(m.reports[m.primary].stamp, out)
	m.sendLease(kindGrant, out)
}

func (m *master) extendLease(request stamp, out *consensus.Effects) {
	m.isLeased, m.leasedAt = true, request
	out.SetTimer(leaseTimer, m.duration(optLease))
}

func (m *master) sendLease(kind consensus.MessageKind, out *consensus.Effects) {
	m.send(m.primary, &message{kind: kind, version: m.version, stamp: m.leasedAt, replicas: m.group}, out)
}

func (m *master) endLease(outcome uint8, out *consensus.Effects) {
	m.fire(out, ruleLease, outcome, m.primary)
	m.isLeased = false
	out.SetLeader(&m.primary, consensus.None)
	out.CancelTimer(leaseTimer)
}

// Clone returns an independent copy.
func (m *master) Clone() consensus.Engine {
	clone := *m
	clone.reports = slices.Clone(m.reports)
	return &clone
}
