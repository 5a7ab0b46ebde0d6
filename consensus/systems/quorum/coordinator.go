package quorum

import (
	"bytes"
	"math"
	"slices"

	"parley/consensus"
	"parley/consensus/spec"
)

// operation is a coordinator's work on one request. Operations do not wait for each other, even on the same key.
type operation struct {
	consensus.Request
	phase   uint8             // Step removes an idle operation
	value   write             // while reading or asking, the newest one so far; then the one that is sent
	replied consensus.NodeSet // in this phase, including the coordinator
	holders consensus.NodeSet // the replicas that have reported the value

	// waited counts the whole periods of the timer in this phase. It does not use the clock, which can jump.
	waited      consensus.Duration
	hasTimedOut bool
}

// timeMax is the largest time or counter that fits into a timestamp. As milliseconds, it is over nine hours.
const timeMax = math.MaxUint32 / spec.BallotsPerRound

func (n *node) handleRequest(q consensus.Request, now consensus.Time, out *consensus.Effects) {
	if !q.Valid() || n.reject(q, out) {
		return
	}

	lastWrite := &n.lastWrites[q.Client-consensus.ClientFirst]
	isRead := n.machineInfo.IsRead(string(q.Command))
	switch earlier := n.operationOf(q.Client); {
	case earlier != nil && earlier.Seq == q.Seq && earlier.hasTimedOut && isRead:
		if n.refuseUnavailable(q, isRead, out) {
			earlier.phase = idle
			return
		}
		earlier.fire(ruleRetransmit, n.resendOutcome(earlier), 0, out)
		n.beginPhase(earlier, earlier.phase, earlier.replied, out)
		return
	case q.Seq <= *lastWrite || earlier != nil && earlier.Seq >= q.Seq:
		out.Fire(ruleRequest, requestRepeated, q.Client, 0, 0, q.Seq)
		return
	case earlier != nil:
		earlier.fire(ruleRequest, requestDropped, 0, out)
		earlier.phase = idle
	}

	if i := slices.IndexFunc(n.queue, func(w consensus.Request) bool { return w.Client == q.Client }); i >= 0 {
		out.Fire(ruleRequest, requestDropped, q.Client, 0, 0, n.queue[i].Seq)
		n.queue = slices.Delete(n.queue, i, i+1)
	}

	q.Command = slices.Clone(q.Command)
	if !isRead {
		*lastWrite = q.Seq
		n.writeRecord(recordRequest, body{client: q.Client, seq: q.Seq}, out)
	}

	// The refusal comes after lastWrites is updated, so that no copy of a refused write can take effect.
	if n.refuseUnavailable(q, isRead, out) {
		return
	}

	// A timestamp ahead of the clock would beat later writes through other nodes. A clock that was set back is not worth
	// waiting for, because that could take hours.
	isTaken := int64(now/consensus.Millisecond) == int64(n.lastIssued/spec.BallotsPerRound)
	if isRead || n.option(optAskFirst) == 1 || !isTaken && len(n.queue) == 0 {
		n.beginOperation(q, now, out)
		return
	}

	out.Fire(ruleClockTimestamp, writeQueued, q.Client, 0, 0, q.Seq)
	n.queue = append(n.queue, q)
	if len(n.queue) == 1 {
		n.setQueueTimer(now, out)
	}
}

// dequeue begins the write that has waited longest.
func (n *node) dequeue(now consensus.Time, out *consensus.Effects) {
	if len(n.queue) == 0 {
		return
	}
	n.beginOperation(n.queue[0], now, out)
	if n.queue = n.queue[1:]; len(n.queue) > 0 {
		n.setQueueTimer(now, out)
	}
}

// setQueueTimer waits for the next unused millisecond, but no longer than a millisecond.
func (n *node) setQueueTimer(now consensus.Time, out *consensus.Effects) {
	next := consensus.Time(n.lastIssued/spec.BallotsPerRound+1) * consensus.Millisecond
	out.SetTimer(queueTimer, min(max(next-now, 0), consensus.Millisecond))
}

func (n *node) beginOperation(q consensus.Request, now consensus.Time, out *consensus.Effects) {
	self := consensus.SetOf(n.id)
	n.operations = append(n.operations, operation{Request: q, value: n.valueOf(n.machineInfo.Part(string(q.Command))), holders: self})
	op := &n.operations[len(n.operations)-1]
	if n.machineInfo.IsRead(string(q.Command)) {
		op.fire(ruleRead, 0, n.needed(reading), out)
		n.beginPhase(op, reading, self, out)
		return
	}
	if n.option(optAskFirst) == 0 {
		n.beginWrite(op, int64(now/consensus.Millisecond), ruleClockTimestamp, out)
		return
	}
	op.fire(ruleAskFirst, askBegins, n.needed(asking), out)
	n.beginPhase(op, asking, self, out)
}

// reject responds to a command that is invalid or unsupported, and reports whether it did.
func (n *node) reject(q consensus.Request, out *consensus.Effects) bool {
	command := n.machineInfo.Command(string(q.Command))
	result, isEmpty := n.tryCommand(q.Command)
	isValid := n.machineInfo.Part(string(q.Command)) != ""
	isDelete := false
	if isValid && command.Overwrites && isEmpty {
		// Only the response tells a delete from an invalid write.
		success, _ := n.tryCommand([]byte(command.Example()))
		isDelete = bytes.Equal(result, success)
		isValid = isDelete
	}

	// A copy of a request must get the same treatment, even if the option has changed.
	client := q.Client - consensus.ClientFirst
	mayDelete := q.Seq == n.lastWrites[client] || n.option(optTombstones) == 1 && q.Seq > n.lastRefusals[client]
	switch {
	case !isValid: // the result says what is wrong
		out.Respond(consensus.Reply{Client: q.Client, Seq: q.Seq, Status: consensus.StatusDone}, result)
	case !command.ReadOnly && !command.Overwrites, isDelete && !mayDelete:
		n.lastRefusals[client] = max(n.lastRefusals[client], q.Seq)
		out.Fire(ruleRefuse, 0, q.Client, 0, 0, q.Seq)
		out.Respond(consensus.Reply{Client: q.Client, Seq: q.Seq, Status: consensus.StatusUnsupported}, nil)
	default:
		return false
	}
	return true
}

// tryCommand applies a command to an empty state machine. It returns the result, and whether the machine is still empty.
func (n *node) tryCommand(command []byte) (result []byte, isEmpty bool) {
	m := n.emptyMachine.Clone()
	result = m.Apply(command)
	return result, len(m.Inspect()) == 0
}

// operationOf returns a client's operation, or nil.
func (n *node) operationOf(client consensus.NodeID) *operation {
	if i := slices.IndexFunc(n.operations, func(op operation) bool { return op.Client == client }); i >= 0 {
		return &n.operations[i]
	}
	return nil
}

// needed returns the number of replicas that a phase waits for.
func (n *node) needed(phase uint8) int {
	level := optReadLevel
	if phase == writing {
		level = optWriteLevel
	}
	return spec.LevelSize(n.option(level), n.nodes.Len())
}

// beginWrite gives a write an unused timestamp of at least the given time, and sends it to the replicas that are up.
func (n *node) beginWrite(op *operation, time int64, rule consensus.RuleNumber, out *consensus.Effects) {
	if time = max(time, int64(n.lastIssued/spec.BallotsPerRound)+1); time > timeMax {
		op.phase = idle
		return
	}
	n.lastIssued = consensus.Term(time)*spec.BallotsPerRound + consensus.Term(n.id)
	n.writeRecord(recordIssued, body{value: write{timestamp: n.lastIssued}}, out)
	op.value = write{op.value.key, n.lastIssued, op.Request}
	outcome := writeBegins
	if n.down.Len() > 0 {
		outcome = writeSkipsDown
	}
	op.fire(rule, outcome, n.needed(writing), out)
	n.store(&op.value, out)
	if n.option(optHintedHandoff) == 1 {
		n.awaitAcks(&op.value, out)
	}
	n.beginPhase(op, writing, consensus.SetOf(n.id), out)
}

// beginPhase starts a phase in which some replicas already count as having replied.
func (n *node) beginPhase(op *operation, phase uint8, replied consensus.NodeSet, out *consensus.Effects) {
	op.phase, op.replied, op.waited, op.hasTimedOut = phase, replied, 0, false
	if slices.ContainsFunc(n.operations, func(other operation) bool { return other.Client != op.Client && other.isActive() }) {
		op.waited = -1 // Restarting the timer could starve the others, so its current period does not count.
	} else if replied.Len() < n.needed(phase) {
		n.isRunning[retryTimer] = false // so that Step restarts it
	}
	if phase == writing || replied.Len() < n.needed(phase) {
		n.broadcast(op, out)
	}
	n.advance(op, out)
}

// broadcast sends the request of the current phase to the replicas that are up and have not replied.
func (n *node) broadcast(op *operation, out *consensus.Effects) {
	b, flags := body{op.Client, op.Seq, op.value}, consensus.FlagPayload
	if op.phase == reading || op.phase == asking {
		b.value, flags = write{key: op.value.key}, 0
	}
	for _, to := range n.nodes.Minus(op.replied).Minus(n.down).Members() {
		n.send(to, phaseMessages[op.phase].request, flags, b, out)
	}
}

// handleReply counts a reply. It may be from an earlier attempt at the same read, before a restart. Such a value is recent
// enough, because the read had already begun, but such an ack can be for an older value.
func (n *node) handleReply(m *consensus.Message, b *body, out *consensus.Effects) {
	wasHinted := m.Kind == kindAck && n.settleHint(&b.value, m.From, out)
	op := n.operationOf(b.client)
	if op == nil || op.Seq != b.seq || m.Kind != phaseMessages[op.phase].reply || op.replied.Has(m.From) ||
		m.Kind == kindAck && b.value.timestamp != op.value.timestamp {
		if !wasHinted {
			out.Fire(ruleIgnore, ignoredLate, m.From, m.Term)
		}
		return
	}
	if b.value.timestamp > op.value.timestamp {
		op.value, op.holders = b.value, consensus.NodeSet{}
	}
	if b.value.timestamp == op.value.timestamp {
		op.holders.Add(m.From)
	}
	op.replied.Add(m.From)
	n.advance(op, out)
}

// advance ends the current phase if enough replicas have replied.
func (n *node) advance(op *operation, out *consensus.Effects) {
	switch needed := n.needed(op.phase); {
	case op.replied.Len() < needed:
	case op.phase == asking:
		n.beginWrite(op, int64(op.value.timestamp/spec.BallotsPerRound)+1, ruleAskFirst, out)
	case op.phase == writing:
		n.respond(op, ruleAcknowledge, 0, out)
	case op.phase == repairing:
		n.respond(op, ruleReadRepair, n.readOutcome(op, repairDone, tombstoneRepaired), out)
	case op.value.timestamp == 0:
		n.respond(op, ruleNewest, newestNone, out)
	case op.holders.Len() >= needed:
		n.respond(op, ruleNewest, n.readOutcome(op, newestAgreed, tombstoneAgreed), out)
	case n.option(optReadRepair) == 0:
		n.respond(op, ruleNewest, n.readOutcome(op, newestUnrepaired, tombstoneUnrepaired), out)
	default:
		op.fire(ruleReadRepair, n.readOutcome(op, repairBegins, tombstoneRepair), needed, out)
		if !op.holders.Has(n.id) {
			n.store(&op.value, out)
			op.holders.Add(n.id)
		}
		n.beginPhase(op, repairing, op.holders, out)
	}
}

// readOutcome picks the outcome that names what a read has found.
func (n *node) readOutcome(op *operation, forValue, forTombstone uint8) uint8 {
	if _, isDelete := n.tryCommand(op.value.Command); isDelete {
		return forTombstone
	}
	return forValue
}

// respond ends an operation with its result. The rule gives the reason.
func (n *node) respond(op *operation, rule consensus.RuleNumber, outcome uint8, out *consensus.Effects) {
	op.fire(rule, outcome, op.replied.Len(), out)
	out.NoteEntry(consensus.NoteApply, 0, &consensus.Entry{Term: op.value.timestamp, Client: op.Client, Seq: op.Seq, Command: op.Command})
	out.Respond(consensus.Reply{Client: op.Client, Seq: op.Seq, Status: consensus.StatusDone}, n.machineOf(&op.value).Apply(op.Command))
	op.phase = idle
}

// retransmit resends the requests of all operations until they time out. After that, an operation still counts the replies
// that are on their way, or nothing would succeed on a slow network. It sends no error, because its client would then stay
// with a node that may be cut off.
func (n *node) retransmit(out *consensus.Effects) {
	for i := range n.operations {
		op := &n.operations[i]
		if op.hasTimedOut || op.waited < 0 {
			op.waited = 0
			continue
		}
		op.waited += consensus.Duration(n.option(optRetry))
		switch op.hasTimedOut = op.waited >= consensus.Duration(n.option(optRequestTimeout)); {
		case !op.hasTimedOut:
			op.fire(ruleRetransmit, n.resendOutcome(op), 0, out)
			n.broadcast(op, out)
		case op.phase == writing:
			op.fire(ruleTimeout, timeoutWriting, 0, out)
		default:
			op.fire(ruleTimeout, timeoutOther, 0, out)
		}
	}
}

// resendOutcome says how many of the replicas that have not replied get the request again.
func (n *node) resendOutcome(op *operation) uint8 {
	switch silent := n.nodes.Minus(op.replied); silent.Intersect(n.down).Len() {
	case 0:
		return resentToAll
	case silent.Len():
		return resentToNone
	}
	return resentToSome
}

func (op *operation) isActive() bool { return op.phase != idle && !op.hasTimedOut }

// fire notes a rule whose sentence has the request as {entry}, the value's timestamp as {term}, and a count as {a}.
func (op *operation) fire(rule consensus.RuleNumber, outcome uint8, count int, out *consensus.Effects) {
	out.Fire(rule, outcome, op.Client, op.value.timestamp, uint32(count), op.Seq)
}
