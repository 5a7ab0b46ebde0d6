package paxos

import (
	"bytes"
	"errors"
	"slices"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/spec"
)

// A client of Synod asks any proposer. The proposer proposes the command in the first slot
// that it does not know to be decided. If another value is chosen there, it tries the next
// slot. It answers when it has executed all slots up to the command. So Synod serves the same
// clients as Multi-Paxos and Raft, without a leader.
//
// A client can also ask for one slot:
//
//	propose SLOT VALUE
//
// proposes VALUE in that slot. The response is the value that is chosen there, which may be
// another one. Such a value is not executed: the slot is an independent decision.

// The formats of the responses. Do not change them: they are a part of the digest of a run.
const (
	chosenInSlot    = "chosen in slot {1}"
	slotDecision    = "slot {1}: {2…}"
	slotUsage       = "propose takes a slot and a value: propose SLOT VALUE"
	noSuchSlot      = "there is no such slot: they are numbered from 1 to {1}"
	slotTooFarAhead = "slot {1} is too far ahead: the first open one is {2}"
)

var synodResponses = consensus.TextFormats{chosenInSlot, slotDecision, slotUsage, noSuchSlot, slotTooFarAhead}

// slotCommandName is the first word of a command that asks for a slot.
const slotCommandName = "propose"

// isSlotCommand reports whether a command asks for a slot.
func isSlotCommand(command []byte) bool {
	rest, ok := bytes.CutPrefix(command, []byte(slotCommandName))
	return ok && (len(rest) == 0 || rest[0] == ' ')
}

// parseSlotCommand parses a command that asks for a slot. For an invalid command, the error is the response to the client.
func parseSlotCommand(command []byte) (slot consensus.Index, value string, err error) {
	const digitsMax = 10
	number, value, _ := strings.Cut(strings.Trim(string(command[len(slotCommandName):]), " "), " ")
	if value == "" || strings.Trim(number, "0123456789") != "" {
		return 0, "", errors.New(slotUsage)
	}
	n, _ := strconv.ParseUint(number, 10, 64)
	if len(number) > digitsMax || n == 0 || n > uint64(SlotMax) {
		return 0, "", errors.New(consensus.FillFormat(noSuchSlot, strconv.Itoa(int(SlotMax))))
	}
	return consensus.Index(n), strings.Trim(value, " "), nil
}

// handleRequest handles a client's request.
func (s *synod) handleRequest(request *consensus.Request, out *consensus.Effects) {
	asksForSlot := isSlotCommand(request.Command)
	needsLearner := !asksForSlot && !s.isLearner // this node could not return the result of the command
	switch {
	case !request.Valid():
		s.fire(out, ruleMalformed, onlyOutcome, request.Client)
	case !s.isProposer() || needsLearner && s.redirectTarget() != consensus.None:
		s.redirect(request, out)
	case asksForSlot:
		s.handleSlotRequest(request, out)
	default:
		s.handleMachineRequest(request, out)
	}
}

// handleMachineRequest handles a request for a command of the state machine, which may be chosen in any slot.
func (s *synod) handleMachineRequest(request *consensus.Request, out *consensus.Effects) {
	if s.handleDuplicate(request, out) || s.refuseIfBusy(request, s.opt.pendingMax, out) {
		return
	}
	s.dropOlderRequests(request)
	s.pendingRequests = append(s.pendingRequests, pendingRequest{
		client: request.Client, seq: request.Seq, command: slices.Clone(request.Command),
	})
	s.executeAndPropose(out)
}

// redirect: a node that cannot serve a client sends it to a proposer. It prefers one that is also a
// learner, because only such a node can return the result of a command.
func (s *synod) redirect(request *consensus.Request, out *consensus.Effects) {
	to := s.redirectTarget()
	s.fire(out, ruleRedirect, redirectTo, request.Client, request.Seq, uint32(to))
	s.reply(request.Client, request.Seq, consensus.StatusNotLeader, to, nil, out)
}

// redirectTarget returns the next node after this one that is both proposer and learner. If there is none and this
// node is not a proposer, it returns the first proposer. Otherwise it returns None.
func (s *synod) redirectTarget() consensus.NodeID {
	next, _ := slices.BinarySearch(s.peers, s.id)
	for i := range s.peers {
		if peer := s.peers[(next+i)%len(s.peers)]; s.opt.proposers.Has(peer) && s.opt.learners.Has(peer) {
			return peer
		}
	}
	if i := slices.IndexFunc(s.peers, s.opt.proposers.Has); i >= 0 && !s.isProposer() {
		return s.peers[i]
	}
	return consensus.None
}

// handleSlotRequest handles a request for one slot. If the slot is decided, the response is the
// decision.
func (s *synod) handleSlotRequest(request *consensus.Request, out *consensus.Effects) {
	slot, _, err := parseSlotCommand(request.Command)
	if err == nil && slot > s.commit+aheadMax {
		err = errors.New(consensus.FillFormat(slotTooFarAhead, strconv.Itoa(int(slot)), strconv.Itoa(int(s.firstUnchosen()))))
	}
	switch {
	case err != nil:
		s.fire(out, ruleSlotRequest, slotRequestRefused, request.Client, request.Seq)
		s.reply(request.Client, request.Seq, consensus.StatusDone, s.id, []byte(err.Error()), out)
	case s.isChosen(slot):
		s.fire(out, ruleSlotRequest, slotRequestDecided, request.Client, uint32(slot), request.Seq)
		s.replyWithDecision(request.Client, request.Seq, slot, out)
	case s.isPending(request):
		s.fire(out, ruleExecuteOnce, onceWaits, request.Client, request.Seq, uint32(slot))
	default:
		if s.refuseIfBusy(request, s.opt.pendingMax, out) {
			return
		}
		s.dropOlderRequests(request)
		s.fire(out, ruleSlotRequest, slotRequestTaken, request.Client, uint32(slot), request.Seq)
		s.pendingRequests = append(s.pendingRequests, pendingRequest{
			client: request.Client, seq: request.Seq, slot: slot, hasFixedSlot: true, command: slices.Clone(request.Command),
		})
		s.proposeRequest(len(s.pendingRequests)-1, slot, out)
		s.executeAndPropose(out)
	}
}

// proposePendingRequests proposes each pending command that has no slot yet, in the first undecided slot in
// which this node proposes nothing else.
func (s *synod) proposePendingRequests(out *consensus.Effects) {
	if s.proposeDepth == proposeDepthMax {
		return // the loop of the caller goes on
	}
	s.proposeDepth++
	defer func() { s.proposeDepth-- }()
	for i := 0; i < len(s.pendingRequests); i++ {
		if s.pendingRequests[i].slot != 0 {
			continue
		}
		pending := &s.pendingRequests[i]
		slot, ok := s.findFreeSlot(pending.lostSlotCount)
		if !ok {
			return
		}
		pending.slot = slot
		outcome := requestTaken
		if pending.lostSlotCount > lossesBeforeSkip {
			outcome = requestSkipsSlots
		}
		s.fire(out, ruleRequest, outcome, pending.client, uint32(slot), pending.seq, uint32(pending.lostSlotCount))
		if s.proposeRequest(i, slot, out) {
			i = -1 // start again: the slot is decided, so pendingRequests has changed
		}
	}
}

// proposeDepthMax bounds a recursion. If a node is a quorum by itself, a proposal decides its slot at once, and that calls
// proposePendingRequests again.
const proposeDepthMax = 64

// A command loses a slot if another value is chosen there. After more than lossesBeforeSkip losses, the node skips some
// free slots. Otherwise a slow node could lose every slot to a faster one.
const lossesBeforeSkip = 3

// lossesMax limits the count of the slots that a command has lost.
const lossesMax = 100

// findFreeSlot returns the first slot in which a command may be proposed. It returns false if there is none, or if the
// window is full. It skips one slot for each loss beyond lossesBeforeSkip.
func (s *synod) findFreeSlot(losses uint8) (consensus.Index, bool) {
	first := s.firstUnchosen()
	if losses > lossesBeforeSkip {
		first += consensus.Index(losses - lossesBeforeSkip)
	}
	for slot := first; slot <= min(s.commit+aheadMax, SlotMax); slot++ {
		if s.isChosen(slot) {
			continue
		}
		p := s.proposerStateAt(slot)
		if p == nil {
			return slot, len(s.proposerStates) < s.opt.windowSlots
		}
		if !p.hasOwnValue && p.phase != phaseTwo {
			return slot, true
		}
	}
	return 0, false
}

// proposeRequest proposes the command of pendingRequests[i] in a slot, and reports whether this decided the
// slot at once. If the node already proposes another value there, the command waits for the
// outcome.
func (s *synod) proposeRequest(i int, slot consensus.Index, out *consensus.Effects) (decided bool) {
	w := &s.pendingRequests[i]
	ownValue := consensus.Entry{Client: w.client, Seq: w.seq, Command: w.command}
	if p := s.proposerStateAt(slot); p != nil {
		// Keep the value even in phase 2: that ballot may be preempted, and the next one may find the slot empty.
		if !p.hasOwnValue {
			p.ownValue, p.hasOwnValue = ownValue, true
		}
		return false
	}
	s.propose(proposerState{slot: slot, ownValue: ownValue, hasOwnValue: true}, out)
	return s.isChosen(slot)
}

// updateRequestsForSlot handles the decision of a slot. A request for this slot gets the decision. A command that lost
// the slot waits for another one. A command that won it waits to be executed, or is answered if the node is no learner.
func (s *synod) updateRequestsForSlot(slot consensus.Index, v consensus.Entry, out *consensus.Effects) {
	for i := 0; i < len(s.pendingRequests); {
		pending := &s.pendingRequests[i]
		switch {
		case pending.slot != slot: // it waits for another slot
		case pending.hasFixedSlot:
			s.fire(out, ruleSlotRequest, slotRequestDecided, pending.client, uint32(slot), pending.seq)
			s.replyWithDecision(pending.client, pending.seq, slot, out)
			s.dropPendingRequest(i)
			continue
		case pending.client != v.Client || pending.seq != v.Seq:
			pending.slot = 0 // proposePendingRequests will choose another one
			pending.lostSlotCount = min(pending.lostSlotCount+1, lossesMax)
		case !s.isLearner:
			s.fire(out, ruleRespond, respondChosen, pending.client, uint32(slot), pending.seq)
			response := consensus.FillFormat(chosenInSlot, strconv.Itoa(int(slot)))
			s.reply(pending.client, pending.seq, consensus.StatusDone, s.id, []byte(response), out)
			s.dropPendingRequest(i)
			continue
		}
		i++
	}
}

// replyWithDecision answers with the value that is chosen in a slot.
func (s *synod) replyWithDecision(client consensus.NodeID, seq uint32, slot consensus.Index, out *consensus.Effects) {
	response := consensus.FillFormat(slotDecision, strconv.Itoa(int(slot)), valueText(s.log.entryAt(slot)))
	s.reply(client, seq, consensus.StatusDone, s.id, []byte(response), out)
}

// valueText returns the text of a value in a response. For "propose SLOT VALUE", that is VALUE.
func valueText(e consensus.Entry) string {
	if isNoop(e) {
		return spec.NoopValue
	}
	if isSlotCommand(e.Command) {
		if _, v, err := parseSlotCommand(e.Command); err == nil {
			return v
		}
	}
	return string(e.Command)
}
