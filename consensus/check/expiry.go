package check

import "parley/consensus"

// timeLimit is the time to live of a part, as its clients know it. Nodes may enforce it later.
type timeLimit struct {
	endsAt   consensus.Time // 0 if there is none
	lapsedAt moment         // writes that were confirmed before this have expired with an earlier limit
}

func (l timeLimit) isOver(now consensus.Time) bool { return l.endsAt != 0 && l.endsAt <= now }

// updateLimit starts, renews or removes a time limit for a write that has just been confirmed.
func (a *Account) updateLimit(w *clientWrite, ttl consensus.Duration) {
	if w.expiresWith != 0 && a.limits.get(w.expiresWith).isOver(a.time) {
		*a.limits.writable(a.vectorOwner, w.expiresWith) = timeLimit{lapsedAt: a.now}
	}
	if w.hasReplaced && a.limits.get(w.part).endsAt != 0 {
		a.limits.writable(a.vectorOwner, w.part).endsAt = 0
	}
	if ttl > 0 {
		l := a.limits.writable(a.vectorOwner, w.expiresWith)
		l.endsAt = max(l.endsAt, a.time+ttl)
		a.changes |= limitChanged
	}
	w.endsAt = a.limits.get(w.expiresWith).endsAt
}

// awaitExpiry has the unsettled writes with a time limit judged again at a time, unless that has passed.
func (a *Account) awaitExpiry(at consensus.Time) {
	if at > a.time && (a.nextExpiry == 0 || at < a.nextExpiry) {
		a.nextExpiry = at
	}
}

// hasExpired reports whether the time of a confirmed write is over. If that is still to come, it awaits that time.
func (a *Account) hasExpired(w *clientWrite) bool {
	l := a.limits.get(w.expiresWith)
	a.awaitExpiry(l.endsAt)
	return w.confirmedAt < l.lapsedAt || l.isOver(a.time)
}

// uncoversOlderValue reports whether a node that lacks a write has an unexpired value that the write replaced. Clients can
// then notice its absence even after it has expired.
func (a *Account) uncoversOlderValue(w *clientWrite) bool {
	settled := w.holders // the nodes whose value has expired too
	for id := w.previous; id != 0 && w.hasReplaced; {
		older := a.writes.get(id)
		if !older.changedNothing && older.holders.Minus(settled).Len() > 0 {
			if older.endsAt == 0 || older.endsAt > a.time {
				a.awaitExpiry(older.endsAt)
				return true
			}
			settled = settled.Union(older.holders)
		}
		id = older.previous
	}
	return false
}
