package hdfs

import (
	"slices"

	"parley/consensus"
)

// journal is a JournalNode. It has no timers, and only answers calls.
type journal struct {
	node
	isFormatted bool
	writerEpoch consensus.Term    // of the last NameNode that started a segment here
	segments    []segment         // ascending, disjoint and not empty
	log         []consensus.Entry // by txid-1, zero in the holes; shared with clones, so copy it before overwriting
	callers     [nameNodeCount]caller

	openSegment txid    // the first txid of the segment that takes edits, or 0; not on disk
	recovery    message // the acceptRecovery that waits for a download, if any
}

// caller makes a NameNode's calls take effect in order and at most once. The epoch and serial number are on disk, because
// a message, unlike a TCP connection, can outlive a restart.
type caller struct {
	epoch    consensus.Term
	serial   uint32
	response message // to its last successful call that is not a read
}

// Step handles one input and adds its effects to out.
func (j *journal) Step(in *consensus.Input, out *consensus.Effects) {
	switch in.Kind {
	case consensus.InputStart:
		j.restore(in.Disk, out)
	case consensus.InputConfigure:
		j.configure(in.Settings)
	case consensus.InputRequest:
		j.turnAway(in.Request, out)
	case consensus.InputMessage:
		if m, ok := j.accept(&in.Message, out); ok {
			j.receive(&m, out)
		}
	}
}

func (j *journal) receive(m *message, out *consensus.Effects) {
	switch {
	case m.isResponse():
		j.finishDownload(m, out)
	case m.kind == kindHeartbeat && j.isFormatted:
		j.promise(m, out)
	case m.kind > kindDownload: // It expects no response from a journal.
	case !j.isFormatted:
		j.respond(m, m.refusal(errNotFormatted), out)
	case m.kind == kindGetState:
		j.send(m.from, m.reply(), out)
	case m.kind == kindManifest:
		j.send(m.from, j.readFinalized(m), out)
	case m.kind == kindDownload:
		j.send(m.from, j.readCopy(m), out)
	case j.callerOf(m).response.answers(m):
		j.send(m.from, j.callerOf(m).response, out)
	case j.isDownloadingFor(m):
		j.requestDownload(out)
	case m.kind == kindNewEpoch:
		j.respond(m, j.newEpoch(m, out), out)
	default:
		j.handleWriterCall(m, out)
	}
}

func (j *journal) callerOf(m *message) *caller { return &j.callers[m.from-firstNameNode] }

func (j *journal) respond(call *message, response message, out *consensus.Effects) {
	switch response.err {
	case errNone:
		j.callerOf(call).response = response
	case errProposedEpoch:
		j.fire(out, ruleFencing, fencingRefusesEpoch, call.from, uint32(call.epoch))
	case errStaleEpoch:
		j.fire(out, ruleFencing, fencingRefusesCall, call.from, uint32(call.epoch))
	case errSerial:
		j.fire(out, ruleRefuse, refuseLate, call.from)
	case errNotFormatted:
		j.fire(out, ruleRefuse, refuseUnformatted, call.from)
	case errNotWriter, errNoOpenSegment, errOtherSegment:
		j.fire(out, ruleRefuse, refuseNotOpen, call.from, uint32(call.segment.first))
	default:
		j.fire(out, ruleRefuse, refuseOtherCopy, call.from, uint32(call.segment.first))
	}
	j.send(call.from, response, out)
}

// fences is called for a call that fencing forbids, and reports whether that rule is on.
func (j *journal) fences(m *message, out *consensus.Effects) bool {
	if j.rulesOff.Has(ruleFencing) {
		j.fire(out, ruleFencing, fencingOff, m.from, uint32(m.epoch))
		return false
	}
	return true
}

// promise raises the promise to the caller's epoch, if that is higher.
func (j *journal) promise(m *message, out *consensus.Effects) {
	if m.epoch > j.epoch {
		j.setEpoch(m.epoch, out)
		j.recovery = message{}
		j.writeUpdate(segment{}, out)
		j.fire(out, ruleFencing, fencingPromises, m.from)
	}
}

func (j *journal) newEpoch(m *message, out *consensus.Effects) message {
	if m.epoch <= j.epoch && j.fences(m, out) {
		return m.refusal(errProposedEpoch, uint32(m.epoch), uint32(j.epoch))
	}
	j.promise(m, out)
	j.openSegment = 0
	reply := m.reply()
	reply.segment.first = j.latestUpTo(logMax).first
	return reply
}

// handleWriterCall handles the calls that a NameNode makes once it has won its epoch.
func (j *journal) handleWriterCall(m *message, out *consensus.Effects) {
	c := j.callerOf(m)
	switch {
	case m.epoch < j.epoch && j.fences(m, out):
		j.respond(m, m.refusal(errStaleEpoch, uint32(m.epoch), uint32(j.epoch)), out)
		return
	case m.epoch == c.epoch && m.serial <= c.serial:
		j.respond(m, m.refusal(errSerial, m.serial, c.serial), out)
		return
	}
	c.epoch, c.serial, j.recovery = m.epoch, m.serial, message{}
	j.promise(m, out)
	switch m.kind {
	case kindPrepare:
		j.respond(m, j.prepareRecovery(m), out)
	case kindAccept:
		j.acceptRecovery(m, out)
	case kindFinalize:
		j.respond(m, j.finalizeSegment(m, out), out)
	case kindStart:
		j.respond(m, j.startSegment(m, out), out)
	case kindJournal:
		j.respond(m, j.appendEdits(m, out), out)
	}
}

func (j *journal) prepareRecovery(m *message) message {
	j.openSegment = 0
	reply := m.reply()
	reply.segment = j.segmentAt(m.segment.first)
	reply.writerEpoch = j.writerEpoch
	return reply
}

func (j *journal) acceptRecovery(m *message, out *consensus.Effects) {
	j.openSegment = 0
	switch own := j.segmentAt(m.segment.first); {
	case own.hasSameEdits(m.segment):
		j.storeRecovery(m, nil, out)
	case own.isFinalized:
		j.respond(m, m.refusal(errFinalized, uint32(own.first)), out)
	case m.source == j.id:
		j.respond(m, m.refusal(errNoCopy, uint32(m.segment.first)), out)
	default:
		j.recovery = *m
		j.fire(out, ruleAcceptRecovery, acceptDownloads, m.source, uint32(m.segment.first), uint32(m.segment.last))
		j.requestDownload(out)
	}
}

func (j *journal) requestDownload(out *consensus.Effects) {
	j.send(j.recovery.source, message{kind: kindDownload, callID: j.recovery.callID, segment: j.recovery.segment}, out)
}

func (j *journal) isDownloadingFor(m *message) bool {
	return j.recovery.kind == kindAccept && j.recovery.callID == m.callID
}

// readCopy serves a download, unless a later recovery has replaced the copy.
func (j *journal) readCopy(m *message) message {
	s := j.segmentAt(m.segment.first)
	if !s.hasSameEdits(m.segment) {
		return m.refusal(errNoCopy, uint32(m.segment.first))
	}
	reply := m.reply()
	reply.segment, reply.edits = s, j.log[s.first-1:s.last]
	return reply
}

func (j *journal) finishDownload(m *message, out *consensus.Effects) {
	if !j.isDownloadingFor(m) {
		return
	}
	call := j.recovery
	j.recovery = message{}
	if len(m.edits) == call.segment.length() {
		j.storeRecovery(&call, m.edits, out)
	} else {
		j.respond(&call, call.refusal(errNoCopy, uint32(call.segment.first)), out)
	}
}

// storeRecovery stores the decision together with the downloaded edits, if any.
func (j *journal) storeRecovery(call *message, edits []consensus.Entry, out *consensus.Effects) {
	s := call.segment
	if !j.segmentAt(s.first).isFinalized {
		s.acceptedIn, s.isFinalized = call.epoch, false
		j.store(s, s.first, edits, out)
	}
	j.fire(out, ruleAcceptRecovery, acceptStores, call.from, uint32(s.first), uint32(s.last))
	j.respond(call, call.reply(), out)
}

func (j *journal) finalizeSegment(m *message, out *consensus.Effects) message {
	if j.openSegment == m.segment.first {
		j.openSegment = 0
	}
	switch s := j.segmentAt(m.segment.first); {
	case s.length() == 0 || s.author != m.segment.author:
		return m.refusal(errNoSegment, uint32(m.segment.first))
	case s.last != m.segment.last:
		return m.refusal(errOtherLength, uint32(m.segment.last), uint32(s.last))
	case !s.isFinalized:
		s.acceptedIn, s.isFinalized = 0, true
		j.store(s, s.first, nil, out)
		j.fire(out, ruleFinalize, onlyOutcome, m.from, uint32(s.first), uint32(s.last))
	}
	return m.reply()
}

// startSegment may discard an earlier writer's start marker, along with any recovery that had chosen it.
func (j *journal) startSegment(m *message, out *consensus.Effects) message {
	first := m.segment.first
	j.openSegment = 0
	switch old := j.segmentAt(first); {
	case old.isFinalized:
		return m.refusal(errFinalized, uint32(first))
	case old.length() > 1:
		return m.refusal(errHasEdits, uint32(first))
	}
	j.writerEpoch, j.openSegment = m.epoch, first
	j.store(segment{first: first, last: first - 1}, first, nil, out)
	j.fire(out, ruleStartSegment, onlyOutcome, m.from, uint32(first))
	return m.reply()
}

func (j *journal) appendEdits(m *message, out *consensus.Effects) message {
	s := m.segment
	from := m.firstEdit()
	reply := m.reply()
	switch next := s.first + txid(j.segmentAt(s.first).length()); {
	case m.epoch != j.writerEpoch:
		reply = m.refusal(errNotWriter, uint32(m.epoch), uint32(j.writerEpoch))
	case j.openSegment == 0:
		reply = m.refusal(errNoOpenSegment)
	case j.openSegment != s.first:
		reply = m.refusal(errOtherSegment, uint32(s.first), uint32(j.openSegment))
		j.openSegment = 0
	case from != next:
		reply = m.refusal(errOtherTxid, uint32(from), uint32(next))
	}

	if reply.err != errNone {
		// Without fencing, the log is like a shared file: anyone can write anywhere, except beyond its end.
		if s = j.latestUpTo(from); !j.rulesOff.Has(ruleFencing) || s.length() == 0 || from > s.last+1 {
			return reply
		}
		s.last = max(s.last, m.segment.last)
	}

	j.store(s, from, m.edits, out)
	j.fire(out, ruleJournal, journalStores, m.from, uint32(from), uint32(m.segment.last))
	return m.reply()
}

// readFinalized returns finalized edits from the requested txid on, up to a hole or the size of a message.
func (j *journal) readFinalized(m *message) message {
	first, reply := m.segment.first, m.reply()
	last, limit := first-1, first-1+segmentMax
	for s := j.latestUpTo(first); s.isFinalized && last < min(s.last, limit); s = j.segmentAt(last + 1) {
		last = min(s.last, limit)
	}
	if last >= first {
		reply.segment = segment{first: first, last: last}
		reply.edits = j.log[first-1 : last]
	}
	return reply
}

// Clone returns an independent copy.
func (j *journal) Clone() consensus.Engine {
	c := *j
	c.segments = slices.Clone(j.segments)
	c.log = slices.Clip(j.log)
	return &c
}
