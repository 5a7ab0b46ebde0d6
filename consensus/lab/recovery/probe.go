package recovery

import (
	"cmp"
	"slices"

	"parley/consensus"
	"parley/consensus/check/availability"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/internal/phrase"
)

const (
	// StallTimeouts is the number of timeouts without progress that make a stall, plus one for each node that the client
	// has to try. See [Monitor.Timeout].
	StallTimeouts = 20
	// bugTimeouts replaces StallTimeouts if nothing explains the stall, as far as the budget allows. Elections are random,
	// and a streak of bad luck must not be reported as a bug.
	bugTimeouts = 100
	// eventsPerBatch is the number of events after which the probe looks for a response.
	eventsPerBatch = 32
	// duelAttemptsMin is the number of attempts to lead that distinguishes a duel from a lost request.
	duelAttemptsMin = 10
	// patientClient sends the requests of [sim.Fork.Ask].
	patientClient = consensus.ClientFirst
)

// probe is a copy of a Monitor that follows a fork of its World.
type probe struct {
	Monitor
	fork sim.Fork
	// underLoad means that the script's clients and load continue in place of the patient client.
	underLoad       bool
	needsOnlyLeader bool

	commands []string         // a write, and a read if the machine has one
	served   int              // how many of them are done
	target   consensus.NodeID // the node that was asked last
	askedAt  consensus.Time
	latency  consensus.Duration // the longest time from asking a node to its response

	firstSeq    uint32            // the number of the patient client's first request
	holders     consensus.NodeSet // the nodes that have applied one of its writes
	confirmedBy consensus.NodeID  // the node that has acknowledged its latest write, until that write counts

	backlogEnd   consensus.Index // the highest index in any log when the run ended
	snapshotRule consensus.RuleNumber
	furthest     map[transfer]uint32
	progressAt   consensus.Time

	traffic [consensus.NodesMax + 1]struct{ messages, sentBytes int64 }

	// These count since progressAt.
	attempts, victories int
	failedRequests      int // retried or given up
	contenders          consensus.NodeSet
}

// transfer identifies something that can get further, by the kind of event that shows it.
type transfer struct {
	kind       trace.Kind
	node, peer consensus.NodeID
}

// Probe finds out whether the cluster works now. The Monitor must have observed all events so far. Neither it nor the
// World changes, so the run can continue.
//
// A plugin may not handle requests yet. If the run has sent it none, electing a leader is enough.
func (m *Monitor) Probe() Verdict {
	v, latency := m.examine(false)
	if v.Outcome != Works {
		return v
	}

	v.Why = m.noteOnClients(latency)
	isServed := !m.isWaiting || m.IsServing() && m.respondedAt >= m.world.Now()-m.WaitUnit()
	if !m.HasLoad() || isServed && m.failures == 0 {
		return v
	}

	loaded, _ := m.examine(true)
	events := v.Events + loaded.Events
	violation := cmp.Or(v.Violation, loaded.Violation)
	if loaded.Outcome != Works {
		v = loaded
	}
	v.Events, v.Violation = events, violation
	return v
}

// StallsWrites reports whether a patient client's write gets no response now. Unlike Probe, it does not ask why.
func (m *Monitor) StallsWrites() bool {
	p := m.newProbe(false)
	p.commands = p.commands[:1]
	if m.HasQuorum() {
		return p.await(StallTimeouts) == Stalled
	}

	// Waiting brings no quorum back, but it may be missing only for reads. So each node is asked once.
	return p.await(0) != Works
}

// await continues until the cluster has responded (Works), has made no progress for some timeouts (Stalled), or the
// budget is spent. In that case StallTimeouts are enough for a stall, and fewer are Unknown.
func (p *probe) await(timeouts int) Outcome {
	for !p.isServed() {
		switch {
		case p.isSpent() && !p.hasWaited(StallTimeouts):
			return Unknown
		case p.isSpent(), p.hasWaited(timeouts) && !p.waitsForWake():
			return Stalled
		}
		p.advance()
	}
	return Works
}

func (p *probe) isServed() bool {
	return p.served == len(p.commands) || p.needsOnlyLeader && p.hasUsableLeader()
}

// waitsForWake reports whether a pause may be part of the cause. A pause ends by itself.
func (p *probe) waitsForWake() bool { return p.anyNode(isPaused) && p.MayStall() }

func isPaused(n *trace.Node) bool { return n.Up && n.Pause.IsSet() }

// newProbe returns a copy of the cluster in which some causes have been removed.
func (m *Monitor) newProbe(underLoad bool, removed ...cause) *probe {
	p := &probe{Monitor: *m, underLoad: underLoad, backlogEnd: m.lastIndex, furthest: map[transfer]uint32{}}
	p.needsOnlyLeader = m.cluster.Setup.File != 0 && !m.wasAsked
	if underLoad {
		p.fork = m.world.ForkWithLoad()
	} else {
		p.fork = m.world.Fork()
	}
	p.state = m.state.Clone()

	machine, protocol := m.world.Machine(), m.cluster.Protocol
	p.commands = []string{machine.ExampleWrite(1, patientClient)}
	// Reads can bypass the log, so a response to one says nothing about the other.
	if i := slices.IndexFunc(machine.Commands, func(c consensus.CommandInfo) bool { return c.ReadOnly }); i >= 0 {
		p.commands = append(p.commands, machine.Commands[i].Example())
	}

	for _, message := range protocol.Messages {
		if message.Payload == spec.PayloadSnapshot {
			p.snapshotRule, _ = protocol.Rule(protocol.Name + "." + message.Rules[0])
		}
	}

	p.runUntil(p.fork.Now()) // to observe the fork's switch to automatic delivery

	// All copies start asking at the same time, so that a change without effect cannot succeed by luck.
	start := p.CalmAt + m.ReactionTime()
	for _, c := range removed {
		for _, a := range c.cure {
			_ = p.fork.Act(a) // An impossible change cures nothing.
		}
	}
	p.runUntil(max(start, p.fork.Now()))
	p.progressAt = max(p.fork.Now(), m.busyUntil, p.CalmAt)
	return p
}

// isSpent reports whether the copy has used its budget, which is that of any run.
func (p *probe) isSpent() bool { return p.fork.LimitReached() }

func (p *probe) hasWaited(timeouts int) bool {
	if p.underLoad && p.failedRequests < timeouts { // A light load takes longer to try every node.
		return false
	}
	return p.fork.Now()-p.progressAt >= consensus.Duration(timeouts+len(p.state.Nodes))*p.WaitUnit()
}

func (p *probe) hasUsableLeader() bool {
	return p.anyNode(func(n *trace.Node) bool { return p.leaders.Has(n.ID) && p.cluster.CanDecide(p.state, n) })
}

// advance waits for a response for one timeout. The patient client first sends its command to the next running node
// that serves clients.
func (p *probe) advance() {
	if p.underLoad {
		p.runUntil(p.fork.Now() + p.WaitUnit())
		return
	}
	for range p.state.Nodes {
		p.target = p.target%consensus.NodeID(len(p.state.Nodes)) + 1
		if availability.IsRunning(p.state.Node(p.target)) && p.cluster.Protocol.HasDuty(p.target, spec.Serves) {
			break
		}
	}
	p.askedAt, p.confirmedBy = p.fork.Now(), consensus.None
	p.fork.Ask(p.target, p.commands[p.served])
	p.runUntil(p.askedAt + p.WaitUnit())
}

// runUntil stops early at a response that counts, or when the budget is spent.
func (p *probe) runUntil(end consensus.Time) {
	p.wasDisputed = p.wasDisputed || !p.hasUndisputedLeader()
	for served, isOver := p.served, false; !isOver && p.served == served && !p.isSpent(); {
		isOver = p.fork.RunUntil(end, eventsPerBatch)
		_, events := p.fork.Drain()

		for i := range events {
			e := &events[i]
			p.Observe(e)
			switch {
			case e.Kind == trace.Role && p.cluster.RoleInfo(e.Role()).IsLeader:
				p.victories++
			case e.Kind == trace.Role && p.cluster.RoleInfo(e.Role()).CollectsVotes:
				p.attempts++
				p.contenders.Add(e.Node)
			case e.Kind == trace.Send && e.Node.IsNode():
				p.traffic[e.Node].sentBytes += sim.HeaderBytes + int64(e.MessageSize())
				fallthrough
			case e.Kind == trace.Deliver && e.Node.IsNode():
				p.traffic[e.Node].messages++
			case e.Kind == trace.Retry || e.Kind == trace.GiveUp:
				p.failedRequests++
			case e.Kind == trace.Response && p.underLoad:
				if e.Peer.IsNode() && p.failures == 0 {
					p.served = len(p.commands)
				}
			case !p.underLoad && p.followRequest(e), p.isProgress(e):
				p.progressAt = max(p.progressAt, e.T)
				p.attempts, p.victories = 0, 0
				p.contenders = consensus.NodeSet{}
				p.failedRequests = 0
			}
		}
	}
}

// followRequest reports whether an event completes the patient client's command. A response counts only once its sender
// shows the write to readers, which can be later than its acknowledgment, or never.
func (p *probe) followRequest(e *trace.Event) bool {
	node := p.confirmedBy
	switch {
	case e.Kind == trace.Invoke && e.Node == patientClient:
		p.firstSeq = cmp.Or(p.firstSeq, e.Seq())
		return false
	case e.Kind == trace.Apply && e.Peer == patientClient && 0 < p.firstSeq && p.firstSeq <= e.Seq():
		p.holders.Add(e.Node)
	case e.Kind == trace.Response:
		node, p.latency = e.Peer, max(p.latency, e.T-p.askedAt)
	default:
		return false
	}

	switch {
	case node != consensus.None && p.showsWrite(node):
		p.served++
		p.confirmedBy = consensus.None
		p.target = node - 1 // so that this node is asked next
		return true
	case p.served == 0:
		p.confirmedBy = node
	case e.Kind == trace.Response: // The read has missed the write, which may be lost, so start over.
		p.served = 0
	}
	return false
}

// showsWrite reports whether a read at a node sees a write of the patient client. If reads are not local, the node need not
// have the write itself.
func (p *probe) showsWrite(node consensus.NodeID) bool {
	return (p.cluster.Protocol.LocalReadRule == "" || p.holders.Has(node)) && !p.isDeposed(node)
}

// isProgress reports whether an event takes the cluster further than it has been during the probe. Only work that was
// left over from the run counts, because that is finite. New entries do not: each of endless elections can append one.
func (p *probe) isProgress(e *trace.Event) bool {
	getsFurther := func(node, peer consensus.NodeID, position uint32) bool {
		t := transfer{e.Kind, node, peer}
		if position <= p.furthest[t] {
			return false
		}
		p.furthest[t] = position
		return true
	}
	switch e.Kind {
	case trace.Entry, trace.Commit, trace.Chosen:
		if e.Kind == trace.Entry && p.cluster.Protocol.CommitsLocally && p.leaders.Has(e.Node) {
			// A primary that has lost writes reuses their offsets for new ones.
			p.backlogEnd = min(p.backlogEnd, e.Index()-1)
		}
		return getsFurther(e.Node, consensus.None, uint32(min(e.Index(), p.backlogEnd)))
	case trace.Compact:
		if !getsFurther(e.Node, consensus.None, uint32(min(e.Index(), p.backlogEnd))) {
			return false
		}
		for i := range p.state.Nodes { // The node may need a newer snapshot next, which starts at byte 0.
			delete(p.furthest, transfer{trace.Rule, p.state.Nodes[i].ID, e.Node})
		}
		return true
	case trace.Rule: // see spec.PayloadSnapshot
		return e.Rule == p.snapshotRule && e.Outcome() == 1 && getsFurther(e.Node, e.Peer, e.A)
	case trace.Progress: // A leader searches backward for the last entry that it shares with a follower.
		return getsFurther(e.Node, e.Peer, uint32(p.backlogEnd-min(e.NextIndex(), p.backlogEnd)))
	case trace.Apply: // The script's requests are ahead in the queue. Without sessions, each retry would look like one.
		return e.Peer.IsClient() && !p.underLoad && !p.cluster.Protocol.LacksSessions && getsFurther(consensus.None, e.Peer, e.Seq())
	}
	return e.Kind == trace.Wake
}

func (p *probe) symptom() string {
	rounds := p.victories
	if p.cluster.Protocol.Leadership == spec.LeaderNone {
		rounds = p.attempts
	}
	switch {
	case p.isAppointed() && p.victories+p.leaders.Len() > 0: // Appointees do not compete.
	case rounds >= duelAttemptsMin && p.contenders.Len() > 1 && p.cluster.Protocol.Leadership != spec.LeaderRotating:
		return Duel
	case p.needsLeader() && p.reportsRoles && p.victories == 0 && !p.hasUsableLeader():
		return NoLeader
	}
	return Unanswered
}

// noteOnClients explains why the script's clients gave up on a cluster that served the probe with the given latency. It
// returns "" if they did not.
func (m *Monitor) noteOnClients(latency consensus.Duration) string {
	patience := consensus.Duration(m.cluster.Parameter(m.state, scenario.Patience, consensus.None, consensus.None))
	switch {
	case m.gaveUpAt <= m.CalmAt:
	case latency > patience:
		return phrase.Format("a request takes {1}, so clients with a patience of {2} give up too early", rounded(latency), rounded(patience))
	case m.gaveUpAt > m.respondedAt:
		return phrase.Format("the script's clients gave up, but a single patient client that tried every node was served")
	}
	return ""
}

// rounded formats a duration with at most three significant digits.
func rounded(d consensus.Duration) string {
	unit := consensus.Duration(1)
	for d/unit >= 1000 {
		unit *= 10
	}
	return ((d + unit/2) / unit * unit).String()
}
