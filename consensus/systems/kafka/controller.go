package kafka

import (
	"cmp"
	"slices"

	"parley/consensus"
)

// controller tracks which brokers are alive, keeps the ISR, and appoints the leader. It never sees a record.
type controller struct {
	node
	isWiped    bool           // it has lost the metadata, and with it the topic
	sessions   []session      // by NodeID
	seed       uint64         `disk:"-"`
	nextExpiry deadline       `disk:"-"`
	notedEpoch consensus.Term // as in the trace
}

// session is what the controller remembers of a broker's heartbeats. It outlasts a controlled shutdown.
type session struct {
	isOpen  bool
	end     consensus.Time // unless another heartbeat arrives
	version uint32         // of the broker's metadata
}

// Step handles one input and adds its effects to out.
func (c *controller) Step(in *consensus.Input, out *consensus.Effects) {
	c.readClock(in.Now)
	if in.Kind == consensus.InputStart {
		c.start(in.Disk, out)
	}
	if in.Kind == consensus.InputStop || in.Kind == consensus.InputKill { // All metadata is on disk already.
		out.Halt()
		return
	}
	if c.isWiped {
		return
	}

	switch in.Kind {
	case consensus.InputStart:
		c.applySettings(out)
	case consensus.InputConfigure:
		c.configure(in.Settings)
		c.applySettings(out)
	case consensus.InputMessage:
		c.receive(&in.Message, out)
	case consensus.InputTimer:
		if in.WasSuspended { // The controller was not paused, so the heartbeats that it has seen count.
			c.nextExpiry = c.earliestExpiry()
		}
		if in.Timer == sessionTimer && c.nextExpiry.broker != consensus.None {
			c.nextExpiry.broker = c.breakTie(c.nextExpiry)
			c.expireSession(c.nextExpiry.broker, out)
		}
	case consensus.InputRequest:
		c.redirect(in.Request, out)
	}

	// After a pause, Kafka's overdue check fences a broker before the heartbeats that have queued up can prevent it.
	isOverdue := c.nextExpiry.broker != consensus.None && c.nextExpiry.at < c.now
	if !isOverdue || in.Kind == consensus.InputTimer {
		c.nextExpiry.schedule(sessionTimer, c.earliestExpiry(), c.now, out)
	}
}

func (c *controller) earliestExpiry() (next deadline) {
	for _, id := range c.replicas {
		if s := c.sessions[id]; s.isOpen {
			next.consider(id, s.end)
		}
	}
	return next
}

// breakTie returns the broker to fence first among those whose sessions end together, as all do after a restart. Kafka
// takes them in the order of a hash table. If all brokers are down, the last one becomes the last known leader, so the
// order can decide which log survives.
func (c *controller) breakTie(due deadline) consensus.NodeID {
	rank := func(id consensus.NodeID) uint64 { return consensus.Mix(c.seed + uint64(id)) }
	first := due.broker
	for _, id := range c.replicas {
		if s := c.sessions[id]; s.isOpen && s.end == due.at && rank(id) < rank(first) {
			first = id
		}
	}
	return first
}

// start loads the metadata, or creates the topic. Sessions are not stored, so every unfenced broker gets a full one.
func (c *controller) start(disk []byte, out *consensus.Effects) {
	out.Note(consensus.Note{Kind: consensus.NoteRole, Sub: Controller})
	switch {
	case c.isWiped:
		c.fire(out, ruleRestart, restartWithoutMetadata, consensus.None)
	case !c.load(disk):
		c.isr = consensus.SetOf(c.replicas...)
		c.minISR = c.opt.minISR
		c.elect(&c.partition, out)
	}

	for _, id := range c.replicas {
		if !c.brokers[id].isFenced {
			c.extendSession(id, 0)
		}
	}

	c.store(out)
	c.noteMetadata(true, out)
}

func (c *controller) applySettings(out *consensus.Effects) {
	p := c.partition
	// Eligibility rests on the minimum that was in force when a replica left the ISR.
	if p.minISR != c.opt.minISR || c.rulesOff.Has(ruleEligibleReplicas) {
		p.minISR, p.elr = c.opt.minISR, consensus.NodeSet{}
	}
	c.elect(&p, out)
	if p != c.partition {
		c.publish(p, out)
	}
}

func (c *controller) receive(m *consensus.Message, out *consensus.Effects) {
	switch request, ok := c.accept(m, out); {
	case !ok:
	case m.Kind == kindRegistration:
		c.handleRegistration(m.From, &request, out)
	case m.Kind == kindHeartbeat:
		c.handleHeartbeat(m.From, &request, out)
	case m.Kind == kindAlterPartition:
		c.handleAlterPartition(m.From, &request, out)
	}
}

// handleRegistration gives a broker that has just started a new broker epoch.
func (c *controller) handleRegistration(id consensus.NodeID, request *message, out *consensus.Effects) {
	p, previous := c.partition, c.brokers[id]
	switch {
	case request.incarnation == previous.incarnation: // a retry
		c.handleHeartbeat(id, &message{brokerEpoch: previous.epoch}, out)
		return
	case previous.epoch == 0: // its first start
	case c.rulesOff.Has(ruleRestartLeavesISR):
		if p.isr.Has(id) || p.elr.Has(id) {
			c.fire(out, ruleRestartLeavesISR, leavesOff, id)
		}
		if p.leader == id { // It must not write different records at the same offsets in the same epoch.
			p.leader = consensus.None
		}
	case c.sessions[id].isOpen: // It has to wait until its old session expires, which takes it out of the ISR.
		c.fire(out, ruleRestartLeavesISR, leavesDuplicate, id)
		c.send(id, &message{kind: kindControllerResponse, err: errDuplicateRegistration, metadata: c.metadata}, out)
		return
	case p.elr.Has(id) && request.brokerEpoch == previous.epoch:
		c.fire(out, ruleShutdown, shutdownTrusted, id)
	case p.elr.Has(id):
		c.fire(out, ruleRestartLeavesISR, leavesELR, id)
		p.elr.Remove(id)
	}

	c.brokers[id] = registration{incarnation: request.incarnation, epoch: c.version + 1}
	c.extendSession(id, 0)
	c.fire(out, ruleRegister, registerDone, id, c.brokers[id].epoch)

	c.elect(&p, out)
	c.publish(p, out)
}

// handleHeartbeat extends a broker's session. The response carries the metadata, which makes up for lost updates.
func (c *controller) handleHeartbeat(id consensus.NodeID, request *message, out *consensus.Effects) {
	r := &c.brokers[id]
	if request.brokerEpoch != r.epoch {
		c.send(id, &message{kind: kindControllerResponse, err: errStaleBrokerEpoch, metadata: c.metadata}, out)
		return
	}
	c.extendSession(id, request.version)

	switch isStopping := r.stoppingSince != 0; {
	case request.wantsShutdown && !isStopping && id == c.leader:
		c.fire(out, ruleShutdown, shutdownHandsOver, id)
		r.stoppingSince = c.version + 1
		c.withdraw(id, out)
	case request.wantsShutdown && !isStopping, isStopping && !r.isFenced && c.isKnownToAll(r.stoppingSince):
		c.fire(out, ruleShutdown, shutdownApproved, id)
		r.stoppingSince = cmp.Or(r.stoppingSince, c.version+1)
		r.isFenced = true
		c.withdraw(id, out)
	case r.isFenced && !isStopping:
		c.fire(out, ruleFence, fenceLifted, id)
		r.isFenced = false
		p := c.partition
		c.elect(&p, out)
		c.publish(p, out)
	default:
		c.send(id, &message{kind: kindControllerResponse, metadata: c.metadata}, out)
	}
}

func (c *controller) extendSession(id consensus.NodeID, version uint32) {
	c.sessions[id] = session{isOpen: true, end: c.now + c.opt.sessionTimeout, version: version}
}

// isKnownToAll reports whether every active broker has confirmed a version of the metadata.
func (c *controller) isKnownToAll(version uint32) bool {
	return !slices.ContainsFunc(c.replicas, func(id consensus.NodeID) bool {
		return c.brokers[id].isActive() && c.sessions[id].version < version
	})
}

// expireSession fences a silent broker, unless its shutdown has done that.
func (c *controller) expireSession(id consensus.NodeID, out *consensus.Effects) {
	c.sessions[id].isOpen = false
	if !c.brokers[id].isFenced {
		c.fire(out, ruleFence, fenceSilent, id)
		c.brokers[id].isFenced = true
		c.withdraw(id, out)
	}
}

// withdraw takes a broker that is no longer active out of the ISR, and replaces it if it was the leader.
func (c *controller) withdraw(id consensus.NodeID, out *consensus.Effects) {
	p := c.partition
	if c.rulesOff.Has(ruleEligibleReplicas) && p.isr == consensus.SetOf(id) {
		c.fire(out, ruleEligibleReplicas, eligibleOff, id)
	} else {
		c.setISR(&p, p.isr.Minus(consensus.SetOf(id)), out)
	}
	if p.leader == id {
		p.leader = consensus.None
		c.elect(&p, out)
	}
	c.publish(p, out)
}

// handleAlterPartition changes the ISR, if the leader based its request on the current state.
func (c *controller) handleAlterPartition(from consensus.NodeID, request *message, out *consensus.Effects) {
	p, change := c.partition, request.change
	joining := change.isr.Minus(p.isr).Members()
	ineligible := slices.IndexFunc(joining, func(id consensus.NodeID) bool {
		return !c.brokers[id].isActive() || c.brokers[id].epoch != change.brokerEpoch
	})
	switch {
	case from != p.leader || request.leaderEpoch != p.leaderEpoch:
		c.fire(out, ruleAlterPartition, alterOldLeader, from)
		c.send(from, &message{kind: kindControllerResponse, err: errFencedLeaderEpoch, metadata: c.metadata}, out)
		return
	case change.partitionEpoch != c.partitionEpoch:
		c.fire(out, ruleAlterPartition, alterOldVersion, from)
		c.send(from, &message{kind: kindControllerResponse, err: errInvalidUpdateVersion, metadata: c.metadata}, out)
		return
	case ineligible >= 0:
		c.fire(out, ruleAlterPartition, alterIneligible, joining[ineligible])
		c.partitionEpoch++ // Otherwise a duplicate of the request could succeed after the leader has given it up.
	default:
		for _, id := range joining {
			c.fire(out, ruleAlterPartition, alterAdded, id)
		}
		for _, id := range p.isr.Minus(change.isr).Members() {
			c.fire(out, ruleAlterPartition, alterRemoved, id)
		}
		c.setISR(&p, change.isr, out)
	}
	c.publish(p, out)
}

// setISR changes the ISR, and the ELR with it. The high watermark stands still while the ISR is below the minimum, so a
// replica that leaves then cannot miss a committed record.
func (c *controller) setISR(p *partition, isr consensus.NodeSet, out *consensus.Effects) {
	leaving := p.isr.Minus(isr)
	p.isr = isr
	if !p.isUnderMinISR() || c.rulesOff.Has(ruleEligibleReplicas) {
		p.elr = consensus.NodeSet{}
		return
	}
	p.elr = p.elr.Union(leaving).Minus(isr)
	for _, id := range leaving.Members() {
		c.fire(out, ruleEligibleReplicas, eligibleStays, id)
	}
}

// elect appoints a leader if the partition has none. Nobody votes, and no logs are compared.
func (c *controller) elect(p *partition, out *consensus.Effects) {
	if p.leader != consensus.None {
		return
	}
	// appoint takes the first active candidate, and reports whether there was one.
	appoint := func(candidates []consensus.NodeID, rule consensus.RuleNumber, outcome uint8) bool {
		i := slices.IndexFunc(candidates, func(id consensus.NodeID) bool { return c.brokers[id].isActive() })
		if i >= 0 {
			p.leader, p.lastKnownLeader = candidates[i], candidates[i]
			p.leaderEpoch++
			out.Fire(rule, outcome, p.leader, p.leaderEpoch)
		}
		return i >= 0
	}

	noneIsSafe := p.isr.Union(p.elr).Len() == 0
	switch {
	case appoint(p.isr.Members(), ruleElect, electFromISR):
	case p.isr.Len() == 0 && appoint(p.elr.Members(), ruleElect, electFromELR):
		c.setISR(p, consensus.SetOf(p.leader), out)
	case noneIsSafe && appoint(consensus.SetOf(p.lastKnownLeader).Members(), ruleUncleanElection, uncleanLastLeader),
		c.opt.uncleanElections && appoint(c.replicas, ruleUncleanElection, uncleanAnyReplica):
		p.isr = consensus.SetOf(p.leader)
		p.elr = consensus.NodeSet{}
	case c.leader != consensus.None:
		p.leaderEpoch++
		out.Fire(ruleElect, electNobody, consensus.None, p.leaderEpoch)
	}
}

// publish stores the next version of the metadata, and sends it to all registered brokers.
func (c *controller) publish(p partition, out *consensus.Effects) {
	if p != c.partition {
		c.partition = p
		c.partitionEpoch++
	}
	c.version++
	c.noteMetadata(false, out)
	c.store(out)
	for _, id := range c.replicas {
		if c.brokers[id].epoch != 0 {
			c.send(id, &message{kind: kindMetadata, metadata: c.metadata}, out)
		}
	}
}

// Clone returns an independent copy.
func (c *controller) Clone() consensus.Engine {
	clone := *c
	clone.brokers = slices.Clone(c.brokers)
	clone.sessions = slices.Clone(c.sessions)
	return &clone
}
