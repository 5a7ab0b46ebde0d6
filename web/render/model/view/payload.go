package view

import (
	"cmp"
	"slices"
	"strings"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
)

// payload is what a message carries. The trace has only the size and hash of its data, so the index works this out from
// the step that sent it; see spec.PayloadKind.
type payload struct {
	Hash, Seq uint32          // of the first entry. For a snapshot, seq is the number of the chunk, from 1; for a refusal, the promise.
	First     consensus.Index // the index of the first of consecutive entries; 0: unknown
	Count     uint16          // of the entries, or of the snapshot's chunks; 0: unknown
	Client    consensus.NodeID
}

func payloadOf(c trace.Cell, count int) payload {
	return payload{Hash: c.Hash, Seq: c.Seq, Count: uint16(min(count, 1<<16-1)), Client: c.Client}
}

// payloadIndex is the part of Index that finds the payload of messages.
type payloadIndex struct {
	stepStart, nextRule int     // the first event of the current step, and the first whose rule no message has used
	batches             []batch // those of the current step that no message has used
	progress            map[NetworkLink]batch
	transfers           map[NetworkLink]transfer
}

// batch is a range of a leader's log that it has sent to a peer. In payloadIndex.progress, it is match to next.
type batch struct {
	peer       consensus.NodeID
	first, end consensus.Index
}

// transfer is the state of a snapshot on its way, in bytes.
type transfer struct{ offset, total, chunk uint32 }

// trackStep begins a new step at event i, for which ContinuesStep is false, unless a broadcast goes on.
func (c *payloadIndex) trackStep(run *Run, i int, e *trace.Event) {
	// The send after an interception may not have arrived yet.
	if continuesBroadcast := IsInterception(e.Kind) || e.Kind == trace.Send && ContinuesWholeStep(run, i); !continuesBroadcast {
		c.stepStart, c.nextRule, c.batches = i, i, c.batches[:0]
	}
}

// trackPayload records what the message of a Send event carries, and whether it is a heartbeat.
func (x *Index) trackPayload(run *Run, i int, e *trace.Event) {
	c := &x.payload
	m := x.Message(e.ID)
	if m == nil {
		return
	}
	m.inFlight = uint8(min(len(run.headState.Messages), 255))
	if e.IsClientMessage() {
		if client := cmp.Or(run.headState.Client(e.Node), run.headState.Client(e.Peer)); client != nil {
			m.Payload.Seq = client.Seq
		}
		return
	}

	info := run.MessageInfo(e.MessageKind())
	sender := run.headState.Node(e.Node)
	cause := x.Message(m.causeMessage)
	if info == nil || sender == nil {
		return
	}

	acknowledgesHeartbeat := e.Flags&consensus.FlagReply != 0 && cause != nil && cause.isHeartbeat
	s := run.Presenter.Classify(run, Sending{
		Event: e, HasCause: cause != nil, AnswersHeartbeat: acknowledgesHeartbeat,
		StepClass: x.block.class, StepAppends: x.block.hasEntries, IsStepNews: x.block.hasChanges,
		IsHeartbeat: (info.IsHeartbeat || acknowledgesHeartbeat) && e.Flags&(consensus.FlagPayload|consensus.FlagNo) == 0 && !IsLyingSend(e),
	})
	m.isHeartbeat, x.block.hasChanges = s.IsHeartbeat, s.IsStepNews

	// A broadcast has one rule for all its messages.
	if previous := c.previousInBroadcast(run, i, info); previous != nil {
		m.Payload = previous.Payload
		return
	}

	if e.Flags&consensus.FlagNo != 0 && run.traits.hasRegisters { // the rule that refuses has the promise in A
		for k := c.stepStart; k < i; k++ {
			if rule := run.Event(k); rule.Kind == trace.Rule && rule.Peer == e.Peer && !IsLyingSend(e) {
				m.Payload.Seq = rule.A
			}
		}
		return
	}

	switch info.Payload {
	case spec.PayloadEntries:
		if e.Flags&consensus.FlagPayload != 0 {
			m.Payload = c.entries(run, e, info, sender)
		}
	case spec.PayloadSlot, spec.PayloadSlots:
		m.Payload = c.slots(run, i, info, sender)
	case spec.PayloadRegister, spec.PayloadProposal:
		m.Payload = registerPayload(run, i, info.Payload)
	case spec.PayloadStatement:
		m.Payload = c.statement(run, i, info)
	case spec.PayloadSnapshot:
		m.Payload = c.chunk(run, i, info)
	}

	// A leader that writes in parallel sends a command before its log shows it.
	mayPassOnRequest := info.Payload == spec.PayloadRequest || info.Payload == spec.PayloadEntries && e.Flags&consensus.FlagPayload != 0
	if mayPassOnRequest && m.Payload.Count == 0 && cause != nil {
		if request := run.Event(int(cause.SendEvent) - 1); request.Node.IsClient() {
			m.Payload = payload{Seq: cause.Payload.Seq, Count: 1, Client: request.Node}
		}
	}
}

// trackProgress follows what a leader has sent to each peer. A Progress event updates that, and a Role event resets it.
func (c *payloadIndex) trackProgress(run *Run, e *trace.Event) {
	switch e.Kind {
	case trace.Progress:
		link := NetworkLink{e.Node, e.Peer}
		before := c.progress[link]
		now := batch{e.Peer, e.MatchIndex(), e.NextIndex()}
		c.progress[link] = now
		if before.end > 0 && now.first == before.first && now.end > before.end {
			c.batches = append(c.batches, batch{e.Peer, before.end, now.end})
		}
	case trace.Role:
		for to := range run.headState.Nodes {
			delete(c.progress, NetworkLink{e.Node, consensus.NodeID(to + 1)})
		}
	}
}

// previousInBroadcast returns the message sent just before that of event i, if both are part of one broadcast about a
// slot. Otherwise it returns nil.
func (c *payloadIndex) previousInBroadcast(run *Run, i int, info *spec.MessageInfo) *MessageRecord {
	if info.Payload != spec.PayloadSlot || i <= c.stepStart {
		return nil
	}
	previous := skipInterceptions(run, i-1, -1)
	e := run.Event(i)
	isSameKind := previous.Kind == trace.Send && previous.Sub == e.Sub
	isSameExceptForLie := previous.D == e.D || previous.Lie() != e.Lie()
	if !isSameKind || !isSameExceptForLie {
		return nil
	}
	return run.Index.Message(previous.ID)
}

// entries returns the part of the sender's log that a message carries.
func (c *payloadIndex) entries(run *Run, e *trace.Event, info *spec.MessageInfo, sender *trace.Node) payload {
	b := batch{first: c.progress[NetworkLink{e.Node, e.Peer}].end}
	if k := slices.IndexFunc(c.batches, func(b batch) bool { return b.peer == e.Peer }); k >= 0 {
		b = c.batches[k]
		c.batches = slices.Delete(c.batches, k, k+1)
	}
	if b.first == 0 || int(b.first) > len(sender.Log) {
		return payload{}
	}
	entries := sender.Log[b.first-1:]
	count := 0
	if b.end > 0 {
		count = int(b.end - b.first)
	} else {
		// A probe leaves the next index where it is, so only its size tells how many entries it has.
		for left := int(e.MessageSize()) - info.HeadBytes; left >= info.EntryBytes && count < len(entries); count++ {
			left -= info.EntryBytes + len(run.Command(entries[count].Client, entries[count].Seq))
		}
	}
	carried := payloadOf(entries[0], count)
	carried.First = b.first
	return carried
}

// nextRuleOf returns the next event before the Send event i in which one of the message's rules fired; nil for none.
func (c *payloadIndex) nextRuleOf(run *Run, i int, info *spec.MessageInfo) *trace.Event {
	for k := c.nextRule; k < i; k++ {
		e := run.Event(k)
		if run.IsSendingRule(e, info) {
			c.nextRule = k + 1
			return e
		}
	}
	return nil
}

// slots returns the values of the slots that the message of event i is about.
func (c *payloadIndex) slots(run *Run, i int, info *spec.MessageInfo, sender *trace.Node) (found payload) {
	rule := c.nextRuleOf(run, i, info)
	if rule == nil || rule.Slot() == 0 {
		return found
	}
	if rule.Peer.IsClient() { // a proposer that is not an acceptor has no log
		found = payload{Seq: rule.Seq(), Count: 1, Client: rule.Peer}
	}
	cells := sender.Log[min(int(rule.Slot())-1, len(sender.Log)):]
	if info.Payload == spec.PayloadSlot || run.traits.anyNodeProposes {
		cells = cells[:min(1, len(cells))]
	}
	count := 0
	for _, cell := range cells {
		if cell.HasEntry {
			count++
			found = payloadOf(cell, count)
		}
	}
	return found
}

// statement returns the block that the proposal or vote of event i is for.
func (c *payloadIndex) statement(run *Run, i int, info *spec.MessageInfo) payload {
	e, wanted := run.Event(i), info.Statement
	red := payload{Seq: consensus.SeqRed, Count: 1}
	switch e.Lie() {
	case spec.TwoFaced, spec.Bluff, spec.Forget:
		return red
	case spec.VoteAll: // a prevote and a precommit for red, then both for the block of its honest prevote
		if twin := run.Event(max(i-2, 0)); twin.Kind != trace.Send || twin.Sub != e.Sub || twin.Peer != e.Peer {
			return red
		}
		wanted = spec.Prevote
	}
	for k := c.stepStart; k < i; k++ {
		s := run.Event(k)
		isOwn := s.Kind == trace.Rule && s.Signer() == e.Node
		matchesMessage := s.Outcome() == wanted && (s.Term == e.Term || IsLyingSend(e))
		if !isOwn || !matchesMessage {
			continue
		}
		if r := run.Rule(s.RuleNumber()); r != nil && r.ID == run.Protocol.Byzantine.StatementRule {
			return payload{Hash: s.ValueHash(), Seq: s.Seq(), Count: 1, Client: s.Peer}
		}
	}
	if IsLyingSend(e) { // the opposite of a vote for nil
		return red
	}
	return payload{}
}

// chunk returns which chunk of a snapshot the message of event i is.
func (c *payloadIndex) chunk(run *Run, i int, info *spec.MessageInfo) payload {
	e := run.Event(i)
	link := NetworkLink{e.Node, e.Peer}
	t := c.transfers[link]
	switch rule := c.nextRuleOf(run, i, info); {
	case rule == nil: // the chunk is sent again
	case rule.Outcome() == 0:
		t = transfer{total: rule.C, chunk: e.MessageSize() - uint32(info.HeadBytes)}
	default:
		t.offset = rule.A
	}
	c.transfers[link] = t
	if t.chunk == 0 {
		return payload{}
	}
	return payload{Seq: t.offset/t.chunk + 1, Count: uint16((t.total + t.chunk - 1) / t.chunk)}
}

// BallotLabel returns a message's ballot, "4.N5", or for a refusal the one that the sender has promised. A timestamp is
// returned without its node.
func (run *Run) BallotLabel(m *MessageRecord) string {
	sent := run.Event(int(m.SendEvent) - 1)
	ballot := sent.Term
	isRefusal := sent.Flags&consensus.FlagNo != 0
	if isRefusal && run.traits.hasRegisters {
		ballot = max(ballot, consensus.Term(m.Payload.Seq))
	}

	if run.traits.hasBallots {
		return run.TermText(ballot)
	}
	number, _, _ := strings.Cut(run.TermText(ballot), ".")
	return number
}

// IsHeartbeat reports whether a message only shows that its sender is alive, or acknowledges such a message.
func (run *Run) IsHeartbeat(message uint32) bool {
	m := run.Index.Message(message)
	return m != nil && (m.isHeartbeat || m.isRoutine && run.HasPlugin())
}

// InFlightAtSend returns how many messages were in flight just after a message was sent, or 255 if there were more.
func (run *Run) InFlightAtSend(message uint32) int {
	if m := run.Index.Message(message); m != nil {
		return int(m.inFlight)
	}
	return 0
}

// IsVote reports whether messages of a kind name a candidate.
func (run *Run) IsVote(kind consensus.MessageKind) bool {
	info := run.MessageInfo(kind)
	return info != nil && info.Payload == spec.PayloadVote
}

// IsSendingRule reports whether an event is about one of the rules that send a kind of message. info may be nil.
func (run *Run) IsSendingRule(e *trace.Event, info *spec.MessageInfo) bool {
	rule := run.Rule(e.RuleNumber())
	if e.Kind != trace.Rule || rule == nil || info == nil {
		return false
	}
	return slices.Contains(info.Rules, rule.ID[strings.IndexByte(rule.ID, '.')+1:])
}
