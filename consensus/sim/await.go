package sim

import (
	"slices"

	"parley/consensus"
	"parley/internal/phrase"
)

// waitingActionsMax is the largest number of actions that wait for a message at the same time. Each of them
// costs time whenever a message is sent.
const waitingActionsMax = 64

// messageOnLink is a kind of message on a link.
type messageOnLink struct {
	kind     consensus.MessageKind
	from, to consensus.NodeID
}

func (m messageOnLink) matches(f *flight) bool { return m == messageOnLink{f.kind, f.from, f.to} }

// waitingAction is an action that waits until a matching message is sent.
type waitingAction struct {
	message      messageOnLink
	actionNumber uint32 // from 1
}

// firstInFlight returns the slot of the wanted message that is next in line, and whether one is in flight. During
// manual delivery, that is the oldest one that is held.
func (w *World) firstInFlight(wanted messageOnLink) (slot uint32, ok bool) {
	for i := range w.flights {
		f := &w.flights[i]
		isReleased := w.manual && !f.held && f.from.IsNode() && f.to.IsNode()
		if f.isUnderWay() && wanted.matches(f) && !isReleased && (!ok || f.isAheadOf(&w.flights[slot])) {
			slot, ok = uint32(i), true
		}
	}
	return slot, ok
}

// isAheadOf reports whether f is ahead of another message on its link. That is the order of sending, unless one of them
// was delayed or reordered. Messages that keep their order often arrive at the same time.
func (f *flight) isAheadOf(other *flight) bool {
	if f.held || f.dueAt == other.dueAt {
		return f.id < other.id
	}
	return f.dueAt < other.dueAt
}

// InFlight returns the send numbers of the messages of a kind on a link, in ascending order: either those that wait to be
// delivered by hand, or those on their way.
func (w *World) InFlight(kind consensus.MessageKind, from, to consensus.NodeID, held bool) (numbers []uint32) {
	wanted := messageOnLink{kind, from, to}
	for i := range w.flights {
		if f := &w.flights[i]; f.isUnderWay() && f.held == held && wanted.matches(f) {
			numbers = append(numbers, f.id)
		}
	}
	slices.Sort(numbers)
	return numbers
}

// prepareWait prepares an action that has to wait until its message is sent.
func (w *World) prepareWait(wanted messageOnLink) (performer, error) {
	if len(w.waitingActions) == waitingActionsMax {
		return nil, phrase.Errorf("{1} actions are already waiting for their messages", waitingActionsMax)
	}
	return func(number uint32) { w.waitingActions = append(w.waitingActions, waitingAction{wanted, number}) }, nil
}

// doWaitingActions does the actions that have waited for a message like f, which was just sent. If one of them drops
// the message, the remaining actions wait for the next message.
func (w *World) doWaitingActions(f flight) {
	matches := func(a waitingAction) bool { return a.message.matches(&f) }
	if !slices.ContainsFunc(w.waitingActions, matches) {
		return
	}
	all := w.waitingActions
	w.waitingActions = slices.DeleteFunc(slices.Clone(all), matches)
	for _, a := range all {
		switch {
		case !matches(a):
		case slices.ContainsFunc(w.waitingActions, matches): // an earlier one has searched all flights in vain
			w.waitingActions = append(w.waitingActions, a)
		default:
			w.doAction(a.actionNumber)
		}
	}
}

// WaitingActions returns the actions that still wait for their messages to be sent, as positions in Actions, from 1.
func (w *World) WaitingActions() (numbers []uint32) {
	for _, a := range w.waitingActions {
		numbers = append(numbers, a.actionNumber)
	}
	return numbers
}
