package relay

import (
	"parley/server/limit"
	"parley/server/room"
)

// Rooms whose maker has used up their share of the processors take turns, and so do rooms that wake up. The order is
// that of self-clocked fair queueing (Golestani, 1994). A room that begins to wait gets a tag: the tag of the room that
// went last, plus its own cost. The smallest tag goes next. So a light room hardly waits, no room waits without an end,
// and nothing that a room has done before its last turn counts against it.

// turnEffortMin is the effort that each turn counts for, in addition to the work that the room has done.
const turnEffortMin = room.SliceEffort / 16

// awaitSlot waits for a slot of throttledRooms, and returns false if cancel is closed first. effort is the cost of the room's
// last turn. It counts once for each waiting room of the maker, so a maker gains nothing by having many rooms.
func (r *Relay) awaitSlot(maker limit.Visitor, effort int, cancel <-chan struct{}) bool {
	r.mu.Lock()
	r.usage.waitingRooms.Add(maker, 1)
	tag := r.lastTurnTag + int64(turnEffortMin+effort)*int64(r.usage.waitingRooms.AmountOf(maker))
	r.mu.Unlock()

	admitted := r.throttledRooms.Enter(func() int64 { return tag }, cancel)

	r.mu.Lock()
	defer r.mu.Unlock()
	r.usage.waitingRooms.Add(maker, -1)
	if admitted {
		r.lastTurnTag = max(r.lastTurnTag, tag)
	}
	return admitted
}
