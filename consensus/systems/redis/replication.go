package redis

import (
	"slices"

	"parley/consensus"
	"parley/consensus/stream"
	"parley/internal/threshold"
)

// link is one end of a replication connection. Only the primary sends numbered packets. The replica repeats PSYNC until it
// is in sync and REPLCONF ACK from then on, and both tell the primary what to retransmit.
type link struct {
	stream.Conn[message]
	isOnline  bool // the resync has finished
	lastHeard consensus.Time

	quietUntil consensus.Time // at the replica only: it waits for a full resync, and need not repeat PSYNC before then

	// At the primary only.
	replica     consensus.NodeID
	ackedOffset uint32
	overdue     uint32         // the last packet that was sent before the replica's previous report
	resyncAt    consensus.Time // when the replica's full resync is due; 0 unless it is waiting for one
}

func (l link) isWaiting() bool { return l.resyncAt != 0 }

// replicationCron keeps the links alive, and closes those that have been silent for repl-timeout.
func (s *server) replicationCron(out *consensus.Effects) {
	s.schedule(cronTimer, s.now+s.period(second), out)
	s.links = slices.DeleteFunc(s.links, func(l link) bool {
		unacked, _ := l.Buffered()
		isDead := s.now-l.lastHeard > s.duration(optReplTimeout) || unacked > stream.WindowMax
		if isDead {
			s.fire(out, ruleLink, linkSilent, l.replica)
		}
		return isDead
	})
	period := replPingPeriod
	if s.published() != (hello{}) {
		period = helloPeriod
	}
	if s.role == Primary && s.now-s.lastBeat >= s.period(period) {
		s.beats, s.lastBeat = s.beats+1, s.now
		s.feedAll(s.offset(), out)
	}
	s.serveWaitingReplicas(out)
	if s.upstream.IsEstablished() && s.now-s.upstream.lastHeard > s.duration(optReplTimeout) {
		s.fire(out, ruleLink, linkSilent, s.primary)
		s.disconnect()
	}
	if s.upstream.isOnline {
		s.report(kindAck, out)
	} else if s.role == Replica && s.now >= s.upstream.quietUntil {
		s.connect(out)
	}
}

func (s *server) connect(out *consensus.Effects) {
	if !s.upstream.IsOpen() {
		s.upstream.Open(&s.rand)
	}
	s.report(kindPsync, out)
}

func (s *server) disconnect() {
	if s.upstream.isOnline {
		s.linkDownSince = s.now
	}
	s.upstream, s.loading = link{}, nil
}

func (s *server) closeUpstream(out *consensus.Effects) {
	if s.upstream.IsEstablished() {
		s.send(s.primary, message{kind: kindReset, header: s.upstream.Header(0)}, out)
	}
	s.disconnect()
}

// closeLinks disconnects the replicas. These resets are numbered, so that they cannot overtake writes.
func (s *server) closeLinks(out *consensus.Effects) {
	for i := range s.links {
		l := &s.links[i]
		s.send(l.replica, message{kind: kindReset, header: l.Header(l.LastSent() + 1)}, out)
	}
	s.links = nil
}

// report tells the primary which history the replica has, and how much of it.
func (s *server) report(kind consensus.MessageKind, out *consensus.Effects) {
	s.send(s.primary, message{kind: kind, header: s.upstream.Header(0), replID: s.replID, offset: s.offset(), beats: s.beats}, out)
}

// handlePsync sends a replica what it is missing if its stream is a prefix of the primary's, and otherwise schedules a
// full resync.
func (s *server) handlePsync(m *message, out *consensus.Effects) {
	if m.header.ToPort != 0 || s.linkOf(m) >= 0 {
		s.handleAck(m, out)
		return
	}
	if s.role != Primary && !s.upstream.isOnline || s.isOvertaken(m) {
		return
	}
	l := link{replica: m.from, lastHeard: s.now}
	l.Open(&s.rand)
	l.Observe(m.header)
	isPrefixOf := func(replID, offset, beats uint32) bool {
		return replID != 0 && m.replID == replID && m.offset <= offset && m.beats <= beats
	}
	s.links = slices.DeleteFunc(s.links, func(old link) bool { return old.replica == m.from })
	switch {
	case isPrefixOf(s.replID, s.offset(), s.beats) || isPrefixOf(s.previousID, s.previousEnd, s.previousBeats):
		s.feed(&l, kindContinue, m.offset, out)
	case s.newcomers.Has(m.from):
		s.feed(&l, kindFullResync, 0, out)
	default:
		s.delayFullResync(&l, out)
	}
	s.newcomers.Remove(m.from)
	s.links = append(s.links, l)
}

// delayFullResync makes a new link wait for repl-diskless-sync-delay. Redis sends one snapshot to all waiting replicas, as
// soon as any of them has waited that long.
func (s *server) delayFullResync(l *link, out *consensus.Effects) {
	if i := slices.IndexFunc(s.links, link.isWaiting); i >= 0 {
		s.fire(out, ruleSyncDelay, delayShared, l.replica, uint32(s.links[i].replica))
	} else {
		s.fire(out, ruleSyncDelay, delayBegins, l.replica)
	}
	// Only the cron starts a resync. Redis compares whole seconds there, so on average the nearest tick does.
	l.resyncAt = s.now + s.period(syncDelay-second/2)
	s.keepWaiting(l, out)
	s.noteProgress(l, out)
}

// serveWaitingReplicas sends all of them the current data if the resync of any is due.
func (s *server) serveWaitingReplicas(out *consensus.Effects) {
	isDue := slices.ContainsFunc(s.links, func(l link) bool { return l.isWaiting() && s.now >= l.resyncAt })
	for i := range s.links {
		switch l := &s.links[i]; {
		case l.isWaiting() && isDue:
			l.resyncAt = 0
			s.feed(l, kindFullResync, 0, out)
		case l.isWaiting():
			s.keepWaiting(l, out)
		}
	}
}

// keepWaiting sends a blank heartbeat, which stands for the newline that Redis sends a waiting replica every second.
func (s *server) keepWaiting(l *link, out *consensus.Effects) {
	m := message{kind: kindStream}
	m.header = l.Header(l.Send(m))
	s.send(l.replica, m, out)
}

// feed sends a replica the writes after an offset. Without any, a kindStream is a heartbeat.
func (s *server) feed(l *link, kind consensus.MessageKind, after uint32, out *consensus.Effects) {
	for isFirst := true; isFirst || after < s.offset(); isFirst = false {
		end := min(after+uint32(threshold.Of(batchMax, 8)), s.offset())
		m := message{kind: kind, replID: s.replID, offset: s.offset(), beats: s.beats, writes: s.log[after:end], hello: s.published()}
		m.wantsAck = s.options[optWait] > 0 && end > after || s.isStopping()
		m.header = l.Header(l.Send(m))
		s.send(l.replica, m, out)
		after = end
	}
	s.noteProgress(l, out)
}

func (s *server) feedAll(after uint32, out *consensus.Effects) {
	for i := range s.links {
		if l := &s.links[i]; !l.isWaiting() {
			s.feed(l, kindStream, after, out)
		}
	}
}

func (s *server) noteProgress(l *link, out *consensus.Effects) {
	out.Note(consensus.Note{Kind: consensus.NoteProgress, Peer: l.replica, A: s.offset() + 1, B: l.ackedOffset})
}

// linkOf returns the position in links of a message's connection, or -1.
func (s *server) linkOf(m *message) int {
	return slices.IndexFunc(s.links, func(l link) bool { return l.replica == m.from && l.Owns(m.header) })
}

// handleAck records a replica's report, and retransmits the packets that it should have had by now.
func (s *server) handleAck(m *message, out *consensus.Effects) {
	i := s.linkOf(m)
	if i < 0 {
		s.reset(m, out)
		return
	}
	l := &s.links[i]
	l.Observe(m.header)
	if l.lastHeard = s.now; m.kind != kindPsync {
		if l.isOnline = true; m.offset > l.ackedOffset {
			l.ackedOffset = m.offset
			s.noteProgress(l, out)
		}
	}
	if m.kind == kindWaitAck {
		return
	}
	for seq := m.header.Ack + 1; seq <= min(l.overdue, m.header.Ack+stream.MissingMax); seq++ {
		if packet, ok := l.Unacked(seq); ok {
			packet.header = l.Header(seq)
			s.send(l.replica, packet, out)
		}
	}
	l.overdue = l.LastSent()
}

// handleStream applies the primary's packets in order.
func (s *server) handleStream(m *message, out *consensus.Effects) {
	l := &s.upstream
	if m.from != s.primary || !l.Owns(m.header) {
		s.reset(m, out)
		return
	}

	l.Observe(m.header)
	l.Receive(m.header.Seq, *m)
	l.lastHeard = s.now

	wasOnline, wantsAck := l.isOnline, false
	for p, ok := l.Next(); ok; p, ok = l.Next() {
		if p.kind == kindReset {
			s.reconnect(out)
			return
		}
		if p.kind == kindStream && !l.isOnline { // See keepWaiting. The next packet is due in a second.
			l.quietUntil = s.now + s.period(2*second)
			continue
		}

		s.publish(p.hello)
		if p.kind != kindFullResync {
			s.extendData(&p, out)
		} else if s.loading = append(s.loading, p.writes...); uint32(len(s.loading)) < p.offset {
			continue
		} else {
			s.replaceData(&p, out)
		}
		l.isOnline = true
		s.linkDownSince = 0
		wantsAck = wantsAck || p.wantsAck
	}

	if wantsAck {
		s.report(kindWaitAck, out)
	} else if l.isOnline && !wasOnline {
		s.report(kindAck, out)
	}
}

// extendData applies the writes of a partial resync or of the stream, and passes them on.
func (s *server) extendData(p *message, out *consensus.Effects) {
	before := s.offset()
	if !s.upstream.isOnline {
		if p.replID != s.replID {
			s.shiftID(p.replID, out)
		}
		s.noteOffset(out)
		s.fire(out, rulePartialResync, onlyOutcome, s.primary, before)
	}
	for _, e := range p.writes {
		s.apply(e, out)
	}
	if len(p.writes) > 0 {
		s.persist(out)
		s.fire(out, ruleReplicate, onlyOutcome, s.primary, s.offset())
	}
	if len(p.writes) > 0 || p.beats > s.beats {
		s.beats = p.beats
		s.feedAll(before, out)
	}
}

// replaceData finishes a full resync. The trace shows only the writes in which the two datasets differ.
func (s *server) replaceData(p *message, out *consensus.Effects) {
	data, same := s.loading, 0
	for same < min(len(data), len(s.log)) && data[same].Note(0, 0) == s.log[same].Note(0, 0) {
		same++
	}

	s.replID, s.beats, s.previousID, s.loading = p.replID, p.beats, 0, nil
	s.closeLinks(out)

	if same == len(s.log) {
		s.fire(out, ruleFullResync, fullLoads, s.primary, uint32(len(data)))
	} else {
		s.fire(out, ruleFullResync, fullDiscards, s.primary, uint32(len(data)), uint32(len(s.log)-same))
		s.log = slices.Clip(s.log[:same])

		// A state machine cannot undo writes, so it is rebuilt from those that remain.
		s.logBytes = 0
		s.machine = s.emptyMachine.Clone()
		rebuilt := consensus.Note{Kind: consensus.NoteApply}
		for i, e := range s.log {
			out.Metered(s.machine).Apply(e.Command)
			s.logBytes += len(e.Command)
			rebuilt = e.Note(consensus.NoteApply, consensus.Index(i+1))
		}
		rebuilt.Sub = consensus.ApplyRebuilt
		out.Note(consensus.Note{Kind: consensus.NoteTruncate, A: uint32(same) + 1})
		out.Note(rebuilt)

		// The old snapshot may cover discarded writes, so it must not be written to the new disk.
		s.snapshotID, s.snapshotEnd, s.snapshotBeats = 0, 0, 0
		s.rewriteDisk(out)
	}

	s.noteOffset(out)
	for _, e := range data[same:] {
		s.apply(e, out)
	}

	// The data arrives as a snapshot, which the replica keeps.
	s.save(out)
	s.fsync(out)
}

// reset answers a message on an unknown connection, as TCP does.
func (s *server) reset(m *message, out *consensus.Effects) {
	s.send(m.from, message{kind: kindReset, header: stream.Header{FromPort: m.header.ToPort, ToPort: m.header.FromPort}}, out)
}

func (s *server) handleReset(m *message, out *consensus.Effects) {
	if i := s.linkOf(m); i >= 0 {
		s.fire(out, ruleLink, linkReset, m.from)
		s.links = slices.Delete(s.links, i, i+1)
	} else if m.from == s.primary && s.upstream.Owns(m.header) {
		if m.header.Seq == 0 {
			s.reconnect(out)
		} else {
			s.handleStream(m, out)
		}
	}
}

func (s *server) reconnect(out *consensus.Effects) {
	s.fire(out, ruleLink, linkReset, s.primary)
	s.disconnect()
	s.connect(out)
}
