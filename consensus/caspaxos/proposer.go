package caspaxos

import (
	"bytes"
	"math"
	"slices"

	"parley/consensus"
)

// proposal is a proposer's work on one key. It serves the requests one after the other, because two of its own ballots
// would only preempt each other.
type proposal struct {
	key      string
	requests []request // the ballot is for the first; Step removes a proposal without any
	phase    uint8
	ballot   consensus.Term
	sentAt   consensus.Time // of the last broadcast

	granted, refused consensus.NodeSet // the acceptors that have replied in this phase
	value            value             // in phase 1 the best one so far, in phase 2 the proposed one
	reportedBallot   consensus.Term    // of the best value so far
	result           []byte            // the response, once the value is chosen
	changesState     bool

	conflicts int // since the last success, up to conflictsMax
	wait      consensus.Duration
	due       consensus.Time
}

// request is a client's request that a node has taken.
type request struct {
	consensus.Request
	deadline consensus.Time // after it, the node sends no prepare for the request
}

const (
	// conflictsMax is enough doublings to get from the shortest backoff to the longest.
	conflictsMax = 17
	// waitWithoutBackoff is not 0, because the World's time must advance.
	waitWithoutBackoff = consensus.Millisecond
	// never is when a proposal is due that has stopped resending its prepare.
	never consensus.Time = math.MaxInt64
)

func (n *node) handleRequest(q consensus.Request, out *consensus.Effects) {
	if !q.Valid() {
		return
	}

	key := n.machineInfo.Part(string(q.Command))
	isRead := n.machineInfo.IsRead(string(q.Command))
	if key == "" { // The command is invalid, and any state machine says why.
		out.Respond(consensus.Reply{Client: q.Client, Seq: q.Seq, Status: consensus.StatusDone}, n.emptyMachine.Clone().Apply(q.Command))
		return
	}

	if p := n.proposal(key); p != nil && p.due == never && isRead {
		// The client still wants a read that has expired here. It joins the queue again.
		if i := slices.IndexFunc(p.requests, func(r request) bool { return r.Client == q.Client && r.Seq == q.Seq }); i >= 0 {
			renewed := request{p.requests[i].Request, n.now + n.duration(optContentionTimeout)}
			p.requests = append(slices.Delete(p.requests, i, i+1), renewed)
			n.retransmit(p, out)
			return
		}
	}

	// A copy of a write must not be proposed again, or it could take effect twice. The write's number goes
	// to disk, because a copy may arrive after a restart.
	lastWrite := &n.lastWrites[q.Client-consensus.ClientFirst]
	isAsNew := func(other request) bool { return other.Client == q.Client && other.Seq >= q.Seq }
	if q.Seq <= *lastWrite || slices.ContainsFunc(n.proposals, func(p proposal) bool { return slices.ContainsFunc(p.requests, isAsNew) }) {
		out.Fire(ruleRequest, requestRepeated, q.Client, 0, 0, q.Seq)
		return
	}
	if !isRead {
		*lastWrite = q.Seq
		n.writeRecord(recordRequest, body{value: value{client: q.Client, seq: q.Seq}}, out)
	}

	n.dropRequestOf(q.Client, out)
	q.Command = slices.Clone(q.Command)
	taken := request{q, n.now + n.duration(optContentionTimeout)}
	if p := n.proposal(key); p != nil {
		out.Fire(ruleRequest, requestQueued, q.Client, 0, 0, q.Seq)
		p.requests = append(p.requests, taken)
		if p.due == never {
			n.retransmit(p, out)
		}
		return
	}
	n.proposals = append(n.proposals, proposal{key: key, requests: []request{taken}})
	n.prepare(&n.proposals[len(n.proposals)-1], out)
}

// dropRequestOf forgets a request whose client has moved on. So a node holds at most one request of each client.
func (n *node) dropRequestOf(client consensus.NodeID, out *consensus.Effects) {
	for i := range n.proposals {
		p := &n.proposals[i]
		if k := slices.IndexFunc(p.requests, func(q request) bool { return q.Client == client }); k >= 0 {
			out.Fire(ruleRequest, requestDropped, client, 0, 0, p.requests[k].Seq)
			// Phase 1 does not depend on the command, so the next request can inherit it.
			if p.requests = slices.Delete(p.requests, k, k+1); k == 0 && p.phase == proposing {
				n.prepare(p, out)
			}
		}
	}
}

// proposal returns the proposal for a key, or nil.
func (n *node) proposal(key string) *proposal {
	if i := slices.IndexFunc(n.proposals, func(p proposal) bool { return p.key == key && len(p.requests) > 0 }); i >= 0 {
		return &n.proposals[i]
	}
	return nil
}

// prepare starts phase 1 with a new ballot, if a request is left. The node's own promise puts the ballot on its disk, so it
// is never used again.
func (n *node) prepare(p *proposal, out *consensus.Effects) {
	p.rejectExpired(n.now, out)
	round := n.highestBallot/ballotsPerRound + 1
	for round > roundMax && len(p.requests) > 0 {
		p.reply(consensus.StatusBusy, nil, out)
	}
	if len(p.requests) == 0 {
		return
	}
	*p = proposal{key: p.key, requests: p.requests, conflicts: p.conflicts, phase: preparing, ballot: round*ballotsPerRound + consensus.Term(n.id)}
	p.fire(rulePrepare, 0, uint32(n.majority()), out)
	report := n.promise(p.key, p.ballot, out)
	n.broadcast(p, out)
	n.countPromise(p, n.id, &report, out)
}

// broadcast sends the request of the current phase to the other acceptors that have not granted it.
func (n *node) broadcast(p *proposal, out *consensus.Effects) {
	m, b := consensus.Message{From: n.id, Kind: kindPrepare, Term: p.ballot}, body{key: p.key}
	if p.phase == proposing {
		m.Kind, m.Flags, b.value = kindAccept, consensus.FlagPayload, p.value
	}
	for _, m.To = range n.nodes.Minus(p.granted).Minus(consensus.SetOf(n.id)).Members() {
		out.Send(m, b.appendTo(out.Buffer()))
	}
	p.sentAt, p.wait = n.now, n.duration(optRetry)
	p.due = n.now + p.wait
}

func (n *node) handleReply(m *consensus.Message, b *body, out *consensus.Effects) {
	p, phase := n.proposal(b.key), preparing
	if m.Kind == kindAccepted {
		phase = proposing
	}
	switch {
	case p == nil || p.ballot != m.Term || p.phase != phase || p.granted.Has(m.From):
		out.Fire(ruleIgnore, ignoredLate, m.From, m.Term)
	case m.Flags&consensus.FlagYes == 0:
		n.highestBallot = max(n.highestBallot, b.ballot)
		p.refused.Add(m.From)
		out.Fire(ruleConflict, conflictReported, m.From, p.ballot, uint32(b.ballot))
		// Giving up costs little in phase 1. In phase 2 it costs the outcome, so the proposer hopes for the others.
		if phase == preparing || n.nodes.Minus(p.refused).Len() < n.majority() {
			n.abandonBallot(p, out)
		}
	case phase == preparing:
		n.countPromise(p, m.From, b, out)
	default:
		n.countAcceptance(p, m.From, out)
	}
}

func (n *node) countPromise(p *proposal, from consensus.NodeID, report *body, out *consensus.Effects) {
	p.granted.Add(from)
	if report.ballot > p.reportedBallot {
		p.reportedBallot, p.value = report.ballot, report.value
	}
	if p.granted.Len() < n.majority() {
		return
	}
	if promised := n.register(p.key).promised; promised > p.ballot { // No accept has left yet, so a retry is safe.
		out.Fire(ruleConflict, conflictOwn, protocol.Proposer(promised), p.ballot, uint32(promised))
		n.abandonBallot(p, out)
		return
	}
	// A prepare that was resent for a later request must not revive an expired one. Rejecting that any sooner would make
	// its client stay with a node that may be cut off.
	p.rejectExpired(p.sentAt, out)
	if len(p.requests) > 0 {
		n.propose(p, out)
	}
}

// propose applies the command to the value that phase 1 has found, and starts phase 2 with the result.
func (n *node) propose(p *proposal, out *consensus.Effects) {
	q, machine := p.requests[0], n.machineOf(&p.value)
	before := machine.Save(nil)
	p.result = slices.Clone(machine.Apply(q.Command))
	after := machine.Save(nil)
	p.changesState = !bytes.Equal(before, after)

	rule, outcome := ruleChange, changeApplied
	switch command := n.machineInfo.Command(string(q.Command)); {
	case command.ReadOnly:
		rule, outcome = ruleReadWritesBack, writeBackDone
	case !p.changesState && !command.Overwrites:
		rule, outcome = ruleFailedCompareWritesBack, writeBackDone
	case p.value.ballot == 0:
		outcome = changeFirst
	}
	if n.isOff(rule) {
		p.fire(rule, writeBackOff, 0, out)
		n.respond(p, out)
		return
	}
	p.fire(rule, outcome, uint32(p.reportedBallot), out)
	p.value.base, p.value.ballot = p.value.ballot, p.ballot
	if p.changesState {
		p.value.state, p.value.client, p.value.seq = after, q.Client, q.Seq
	}
	p.phase, p.granted = proposing, consensus.NodeSet{}
	n.accept(p.key, &p.value, out)
	n.broadcast(p, out)
	n.countAcceptance(p, n.id, out)
}

func (n *node) countAcceptance(p *proposal, from consensus.NodeID, out *consensus.Effects) {
	p.granted.Add(from)
	if p.granted.Len() >= n.majority() {
		p.fire(ruleChosen, 0, uint32(p.granted.Len()), out)
		n.respond(p, out)
	}
}

// respond gives the first request its result, and goes on to the next.
func (n *node) respond(p *proposal, out *consensus.Effects) {
	q := p.requests[0]
	out.NoteEntry(consensus.NoteApply, 0, &consensus.Entry{Term: p.ballot, Client: q.Client, Seq: q.Seq, Command: q.Command})
	p.reply(consensus.StatusDone, p.result, out)
	p.conflicts = 0
	n.prepare(p, out)
}

// abandonBallot ends a ballot that was preempted, and backs off before the next. A change that an acceptor may hold cannot
// be tried again: a rival may have built on it already.
func (n *node) abandonBallot(p *proposal, out *consensus.Effects) {
	switch {
	case !p.changesState:
	case n.isOff(ruleNoBlindRetry):
		p.fire(ruleNoBlindRetry, blindRetryOff, 0, out)
	default:
		p.fire(ruleNoBlindRetry, blindRetryAvoided, 0, out)
		p.reply(consensus.StatusUnknown, nil, out)
		if len(p.requests) == 0 {
			return
		}
	}

	p.phase = waiting
	p.conflicts = min(p.conflicts+1, conflictsMax)
	p.wait = waitWithoutBackoff
	outcome := backoffOff
	if !n.isOff(ruleBackoff) {
		limit := min(n.duration(optBackoffMin)<<(p.conflicts-1), n.duration(optBackoffMax))
		outcome = backoffWaits
		p.wait = max(p.wait, consensus.Duration(n.rand.Below(int64(limit))))
	}
	p.due = n.now + p.wait
	p.fire(ruleBackoff, outcome, uint32(p.wait/consensus.Millisecond), out)
}

func (n *node) handleTimeout(p *proposal, out *consensus.Effects) {
	switch {
	case p.phase == waiting:
		n.prepare(p, out)
	case p.refused.Len() > 0:
		n.abandonBallot(p, out)
	default:
		n.retransmit(p, out)
	}
}

// retransmit resends the request of the current phase, but no prepare once all requests have expired. The node then still
// waits for promises that are on their way. Otherwise nothing would ever succeed on a network whose round trip exceeds
// the contention timeout.
func (n *node) retransmit(p *proposal, out *consensus.Effects) {
	if p.phase == preparing && !slices.ContainsFunc(p.requests, func(q request) bool { return q.deadline >= n.now }) {
		p.fire(ruleContentionTimeout, timeoutStopsResending, 0, out)
		p.due = never
		return
	}
	out.Fire(ruleRetransmit, 0, consensus.None, p.ballot)
	n.broadcast(p, out)
}

// rejectExpired rejects the requests at the front of the queue that had expired at a time. None may be in phase 2.
func (p *proposal) rejectExpired(at consensus.Time, out *consensus.Effects) {
	for len(p.requests) > 0 && p.requests[0].deadline < at {
		p.fire(ruleContentionTimeout, timeoutRejects, 0, out)
		p.reply(consensus.StatusBusy, nil, out)
	}
}

// reply ends the first request.
func (p *proposal) reply(status consensus.Status, result []byte, out *consensus.Effects) {
	out.Respond(consensus.Reply{Client: p.requests[0].Client, Seq: p.requests[0].Seq, Status: status}, result)
	p.requests = p.requests[1:]
}

// fire notes a rule whose sentence has the ballot as {term}, the first request as {entry}, and a number as {a}.
func (p *proposal) fire(rule consensus.RuleNumber, outcome uint8, a uint32, out *consensus.Effects) {
	out.Fire(rule, outcome, p.requests[0].Client, p.ballot, a, p.requests[0].Seq)
}
