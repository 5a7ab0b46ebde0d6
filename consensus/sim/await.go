package sim

import (
	"slices"

	"parley/consensus"
	"parley/consensus/phrase"
	"parley/consensus/scenario"
)

// waitingMax is the largest number of actions that wait for a message at the same time. Each of them
// costs time whenever a message is sent.
const waitingMax = 64

// messageOnLink is a kind of message on a link.
type messageOnLink struct {
	kind     consensus.MessageKind
	from, to consensus.NodeID
}

func (m messageOnLink) matches(f *flight) bool { return m == messageOnLink{f.kind, f.from, f.to} }

// waitingAction is an action on the next message of some kind, which has not been sent yet.
type waitingAction struct {
	wanted messageOnLink
	number uint32 // of the action, from 1
}

// firstInFlight returns the slot of the wanted message that is due first, and whether one is in flight.
func (w *World) firstInFlight(wanted messageOnLink) (slot uint32, ok bool) {
	for i := range w.flights {
		if f := &w.flights[i]; f.id != 0 && !f.arrived && wanted.matches(f) && (!ok || f.due < w.flights[slot].due) {
			slot, ok = uint32(i), true
		}
	}
	return slot, ok
}

// prepareWait prepares an action that has to wait until its message is sent.
func (w *World) prepareWait(wanted messageOnLink) (performer, error) {
	if len(w.waiting) == waitingMax {
		return nil, phrase.Errorf("{1} actions already wait for their messages", waitingMax)
	}
	return func(number uint32) { w.waiting = append(w.waiting, waitingAction{wanted, number}) }, nil
}

// doWaitingActions does the actions that have waited for a message like the new one, f. If one of them drops the
// message, the remaining actions wait for the next message.
func (w *World) doWaitingActions(f flight) {
	matches := func(a waitingAction) bool { return a.wanted.matches(&f) }
	if !slices.ContainsFunc(w.waiting, matches) {
		return
	}
	all := w.waiting
	w.waiting = slices.DeleteFunc(slices.Clone(all), matches)
	for _, a := range all {
		if matches(a) {
			w.doAction(a.number)
		}
	}
}

// Waiting returns the actions that still wait for their messages to be sent.
func (w *World) Waiting() (actions []scenario.Action) {
	for _, a := range w.waiting {
		actions = append(actions, w.plan[a.number-1])
	}
	return actions
}
