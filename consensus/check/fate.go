package check

import (
	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
)

// laterWrites says whether a write is safe once a later one has replaced it.
type laterWrites bool

const (
	heedLaterWrites   laterWrites = true  // for the verdict, which is about the state that clients can see
	ignoreLaterWrites laterWrites = false // for the count of what a log has undone
)

// fatesOf returns the fate of a confirmed write for the verdict, the one to report, and the changes after which it must be
// judged again.
func (a *Account) fatesOf(w *clientWrite) (fate, reported trace.Fate, awaits changeSet) {
	fate, awaits = a.fateOf(w, w.fate, heedLaterWrites)
	if fate != trace.FateConfirmed || a.hasRegisters() {
		return fate, fate, awaits
	}

	// Further writes to its part change nothing here. To await them would take quadratic time during a long split brain.
	reported, more := a.fateOf(w, w.reported, ignoreLaterWrites)
	return fate, reported, awaits | more&^w.part.change()
}

// fateOf returns the fate of a confirmed write that has had the former one, and the changes that can alter it.
func (a *Account) fateOf(w *clientWrite, former trace.Fate, later laterWrites) (trace.Fate, changeSet) {
	if former == trace.FateLost {
		return trace.FateLost, 0
	}
	fate, awaits := a.fateOfLasting(w, former, later)
	switch {
	case fate == trace.FateConfirmed || w.expiresWith == 0:
	case a.hasExpired(w) && !a.uncoversOlderValue(w):
		return trace.FateConfirmed, 0
	case fate != trace.FateLost:
		awaits |= limitChanged
	}
	return fate, awaits
}

// fateOfLasting is fateOf without regard to time limits.
func (a *Account) fateOfLasting(w *clientWrite, former trace.Fate, later laterWrites) (trace.Fate, changeSet) {
	switch {
	case w.changedNothing, w.lastHolder == consensus.None, later == heedLaterWrites && w.confirmedAt < a.replacedAt.get(w.part):
		return trace.FateConfirmed, 0
	case a.history.isAmbiguous(w.index):
		return trace.FateUncertain, w.part.change()
	case w.holders.Has(a.leader):
		return trace.FateConfirmed, 0
	case w.holders.Len() > 0:
		return a.fateOfHeld(w, former, later)
	}

	for i := range a.nodes {
		if later == heedLaterWrites && a.isReplacedOn(&a.nodes[i], w) {
			return trace.FateConfirmed, w.part.change()
		}
	}

	hasHintOnDisk, hasHintInMemory := a.findHints(w)
	if hasHintOnDisk {
		return trace.FateConfirmed, w.part.change()
	}
	if w.mayBeInSnapshot || hasHintInMemory || a.mayBeHidden(w) {
		a.hiddenUntil = max(a.hiddenUntil, w.droppedAt, w.confirmedAt)
		return trace.FateUncertain, w.part.change() | hidingPlaceGone
	}
	return trace.FateLost, 0
}

// fateOfHeld is fateOf for a write that some node has, but not the latest leader.
func (a *Account) fateOfHeld(w *clientWrite, former trace.Fate, later laterWrites) (trace.Fate, changeSet) {
	leader := a.node(a.leader)
	isServing := leader != nil && leader.isLeader && (a.protocol.Store != spec.StoreSlots || leader.applied >= w.index)
	switch {
	case !isServing && former != trace.FateMissing:
		return trace.FateConfirmed, 0
	case later == heedLaterWrites && a.isReplacedOn(leader, w):
		return trace.FateConfirmed, w.part.change()
	}
	return trace.FateMissing, w.part.change()
}

// isReplacedOn reports whether a node's current value comes from a write that clients could order after w.
func (a *Account) isReplacedOn(n *holder, w *clientWrite) bool {
	id := n.cells.get(n.current.get(w.part)).write
	confirmedAt := a.writes.get(id).confirmedAt
	return id != 0 && (confirmedAt == 0 || confirmedAt > w.beganAt)
}
