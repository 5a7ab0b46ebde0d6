package redis

import (
	"slices"

	"parley/consensus"
)

// sentinel monitors the servers, and replaces a primary that enough Sentinels suspect. It never sees the data.
type sentinel struct {
	node
	configEpoch consensus.Term   // on disk: the epoch in which the primary was promoted
	vote        consensus.NodeID // on disk: in the current epoch

	instances           []instance // the servers, in order
	suspected, eligible consensus.NodeSet
	lastHello           consensus.Time
	tiltUntil           consensus.Time // 0 outside TILT mode
	failover
}

// instance is what a Sentinel knows about a server.
type instance struct {
	id consensus.NodeID
	// silentSince is the time of the oldest unanswered PING. If there is none, it is that of the next one.
	silentSince                   consensus.Time
	lastPong, lastInfo, downSince consensus.Time
	owesPong                      bool

	// From INFO.
	primary         consensus.NodeID
	primarySince    consensus.Time
	runID, priority uint32
	offset, beats   uint32
	linkDowntime    consensus.Duration

	repointUntil consensus.Time // the leader of a failover repeats its REPLICAOF until then
}

func (s *sentinel) instance(id consensus.NodeID) *instance { return &s.instances[id-firstPrimary] }

// Step implements consensus.Engine.
func (s *sentinel) Step(in *consensus.Input, out *consensus.Effects) {
	before := s.now + max(in.Now-s.lastReading, 0)
	isHeldUp := s.isCronLate(before)
	hasJumped := in.Kind != consensus.InputStart && in.Now < s.lastReading ||
		in.Kind == consensus.InputTimer && in.Timer == cronTimer && isHeldUp && !in.WasSuspended
	s.readClock(in)
	s.checkTilt(hasJumped, out)

	for i := range s.instances {
		// It is not the server's fault if the PING has not been sent, or if its PONG may be queued behind this input.
		if r := &s.instances[i]; !r.owesPong || isHeldUp && !s.suspected.Has(r.id) {
			r.silentSince = max(r.silentSince, before)
		}
	}

	switch in.Kind {
	case consensus.InputStart:
		s.start(in.Disk, out)
	case consensus.InputMessage:
		if m, ok := s.accept(&in.Message, out); ok {
			s.receive(&m, out)
		}
	case consensus.InputRequest:
		s.fire(out, ruleReadOnly, readOnlySentinel, in.Request.Client, uint32(s.primary))
		s.refuse(in.Request, consensus.StatusNotLeader, out)
	case consensus.InputTimer:
		if in.Timer == cronTimer {
			s.cron(out)
			break
		}
		for i := range s.instances { // Time that was skipped by hand counts only against the server that the timer is about.
			if r := &s.instances[i]; in.Timer != downTimer || r.id != s.primary {
				r.silentSince += s.now - before
			} else if s.now > before || isHeldUp {
				r.owesPong = true
				r.silentSince = s.now - s.duration(optDownAfter)
			}
		}
		s.due[cronTimer] += s.now - before
	case consensus.InputConfigure:
		s.configure(in.Settings)
	case consensus.InputStop, consensus.InputKill: // Its configuration is on disk already.
		out.Halt()
		return
	}

	if s.isTilted() {
		s.updateEligible(out)
		return
	}
	s.checkSubjectivelyDown(out)
	s.advanceFailover(out)
}

// checkTilt enters or leaves TILT mode, in which a Sentinel keeps monitoring and voting, but draws no conclusions.
func (s *sentinel) checkTilt(hasJumped bool, out *consensus.Effects) {
	switch {
	case hasJumped:
		if !s.isTilted() {
			s.fire(out, ruleTilt, tiltEnters, consensus.None)
		}
		s.tiltUntil = s.now + s.period(tiltPeriod)
		s.schedule(downTimer, 0, out)
		s.schedule(failoverTimer, 0, out)
	case s.isTilted() && s.now >= s.tiltUntil:
		s.tiltUntil = 0
		s.fire(out, ruleTilt, tiltLeaves, consensus.None)
	}
}

// isCronLate reports whether the Sentinel has been held up for about tiltTrigger. On average, the timer is half a period
// away when a pause begins.
func (s *sentinel) isCronLate(now consensus.Time) bool {
	return now-s.due[cronTimer] > s.period(tiltTrigger-second/2)
}

func (s *sentinel) isTilted() bool { return s.tiltUntil != 0 }

func (s *sentinel) start(disk []byte, out *consensus.Effects) {
	pairs, _, isTorn := s.load(disk)
	s.configEpoch = consensus.Term(pairs[recordPrimary][1])
	s.epoch = consensus.Term(pairs[recordVote][1])
	s.vote = consensus.NodeID(pairs[recordVote][0])
	if isTorn {
		s.store(out)
	}

	s.lastHello = longAgo
	// Messages take far longer here than in Redis, relative to the periods. With random phases, votes would often split.
	s.schedule(cronTimer, s.now+(consensus.Duration(s.id-1)*s.period(second)+s.jitter()/4)/sentinelCount+1, out)
	s.monitor(out)

	out.Note(consensus.Note{Kind: consensus.NoteTerm, Term: s.epoch})
	out.Note(consensus.Note{Kind: consensus.NoteVote, Term: s.epoch, Peer: s.vote})
	out.Note(consensus.Note{Kind: consensus.NoteLeader, Term: s.configEpoch, Peer: s.primary})
}

// monitor starts afresh with the current primary, assuming that all servers are up and follow it.
func (s *sentinel) monitor(out *consensus.Effects) {
	out.SetRole(&s.role, Sentinel)
	out.SetTally(&s.votes, consensus.NodeSet{})
	s.failover, s.instances, s.suspected = failover{}, nil, consensus.NodeSet{}
	out.NoteReplicas(consensus.FencedReplicas, s.suspected)
	for _, id := range s.servers.Members() {
		s.instances = append(s.instances, instance{
			id: id, silentSince: max(s.due[cronTimer], s.now), lastPong: s.now, lastInfo: longAgo, downSince: longAgo,
			primary: s.primary, primarySince: s.now, priority: defaultPriority,
		})
	}
}

// store rewrites the configuration file.
func (s *sentinel) store(out *consensus.Effects) {
	out.Write = diskMark.AppendPair(out.Write[:0], recordPrimary, uint32(s.primary), uint32(s.configEpoch))
	out.Write = diskMark.AppendPair(out.Write, recordVote, uint32(s.vote), uint32(s.epoch))
	out.Replace = true
}

// cron sends the periodic commands, and repeats those of a failover.
func (s *sentinel) cron(out *consensus.Effects) {
	s.schedule(cronTimer, s.now+s.period(second), out)
	for i := range s.instances {
		r := &s.instances[i]
		r.owesPong = true
		s.send(r.id, message{kind: kindPing, hello: hello{s.primary, s.configEpoch, s.epoch}}, out)
		switch {
		case r.id == s.chosen && !s.isTilted():
			s.send(r.id, message{kind: kindPromote, primary: r.id}, out)
		case s.now < r.repointUntil && !s.suspected.Has(r.id) && s.role == Sentinel && !s.isTilted():
			s.send(r.id, message{kind: kindReplicaOf}, out)
		case s.now-r.lastInfo >= s.period(infoPeriod) || r.id != s.primary && (s.role != Sentinel || r.linkDowntime > 0):
			s.send(r.id, message{kind: kindInfo}, out)
		}
	}
	if s.now-s.lastHello >= s.period(helloPeriod) {
		s.lastHello = s.now
		s.broadcast(kindHello, out)
	}
	if s.isTilted() {
		return
	}
	if s.role == Candidate {
		s.broadcast(kindVoteRequest, out)
	} else if s.suspected.Has(s.primary) {
		s.broadcast(kindIsDown, out)
	}
}

func (s *sentinel) broadcast(kind consensus.MessageKind, out *consensus.Effects) {
	for id := consensus.NodeID(1); id <= sentinelCount; id++ {
		if id != s.id {
			s.send(id, message{kind: kind, configEpoch: s.configEpoch}, out)
		}
	}
}

func (s *sentinel) receive(m *message, out *consensus.Effects) {
	switch m.kind {
	case kindPong:
		r := s.instance(m.from)
		r.lastPong = s.now
		r.silentSince = max(s.due[cronTimer], s.now)
		r.owesPong = false
		s.handleHello(m.hello, m.from, out)
	case kindReset: // This rules out a promotion at once, but a suspicion takes as long as ever.
		s.instance(m.from).lastPong = longAgo
	case kindInfoReply, kindOK:
		if !s.isOvertaken(m) {
			s.handleInfo(m, out)
		}
	case kindHello, kindAnnouncement:
		s.handleHello(hello{m.primary, m.configEpoch, m.epoch}, m.from, out)
	case kindIsDown, kindVoteRequest:
		s.handleIsDown(m, out)
	case kindOpinion, kindVote:
		s.handleOpinion(m, out)
	}
}

func (s *sentinel) switchPrimary(primary consensus.NodeID, configEpoch consensus.Term, out *consensus.Effects) {
	s.primary, s.configEpoch = primary, configEpoch
	s.store(out)
	out.Note(consensus.Note{Kind: consensus.NoteLeader, Term: configEpoch, Peer: primary})
	s.monitor(out)
}

// handleInfo records a server's state. It corrects a server that disagrees with the configuration, but only after a delay
// in which a newer configuration could have arrived.
func (s *sentinel) handleInfo(m *message, out *consensus.Effects) {
	r, primary := s.instance(m.from), s.instance(s.primary)
	if r.primary != m.primary {
		r.primary, r.primarySince = m.primary, s.now
	}
	r.lastInfo, r.runID, r.linkDowntime = s.now, m.runID, m.linkDowntime

	outcome, delay := reconfigureDemotes, s.period(demotionDelay)
	if r.primary != r.id { // Only a replica reports its priority and offset.
		r.priority, r.offset, r.beats = m.priority, m.offset, m.beats
		outcome = reconfigureRepoints
		delay = s.duration(optFailoverTimeout)
	}

	looksHealthy := s.role == Sentinel && primary.primary == primary.id && s.now-primary.lastInfo < 2*s.period(infoPeriod)
	switch {
	case s.isTilted():
	case r.id == s.chosen && r.primary == r.id:
		s.finishFailover(out)
	case r.primary == s.primary:
		r.repointUntil = 0
	case looksHealthy && !s.isCronLate(s.now) && s.now-max(r.primarySince, r.downSince) > delay:
		s.fire(out, ruleReconfigure, outcome, r.id, uint32(s.primary))
		s.send(r.id, message{kind: kindReplicaOf}, out)
	}
}

// checkSubjectivelyDown decides which servers this Sentinel suspects.
func (s *sentinel) checkSubjectivelyDown(out *consensus.Effects) {
	var suspected consensus.NodeSet
	downAfter := s.duration(optDownAfter)
	for i := range s.instances {
		r, outcome := &s.instances[i], downCleared
		if s.now-r.silentSince >= downAfter {
			outcome = downSilent
		} else if r.id == s.primary && r.primary != r.id && s.now-r.primarySince > downAfter+2*s.period(infoPeriod) {
			outcome = downWrongRole
		}
		if outcome != downCleared {
			suspected.Add(r.id)
		}
		if suspected.Has(r.id) != s.suspected.Has(r.id) {
			s.fire(out, ruleSDown, outcome, r.id)
			if outcome != downCleared {
				r.downSince = s.now
			}
		}
	}
	if suspected.Minus(s.suspected).Has(s.primary) {
		s.broadcast(kindIsDown, out)
		for _, id := range s.servers.Minus(suspected).Members() {
			s.send(id, message{kind: kindInfo}, out)
		}
	}
	out.SetReplicas(&s.suspected, consensus.FencedReplicas, suspected)
	s.schedule(downTimer, s.instance(s.primary).silentSince+downAfter, out)
}

// Clone implements consensus.Engine.
func (s *sentinel) Clone() consensus.Engine {
	c := *s
	c.newest = slices.Clone(s.newest)
	c.instances = slices.Clone(s.instances)
	return &c
}
