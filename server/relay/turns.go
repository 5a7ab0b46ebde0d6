package relay

import (
	"time"

	"parley/server/limit"
	"parley/server/room"
)

// A room needs a slot of Relay.throttledRooms if its maker has used up their share of the processors, if two other rooms of
// that maker are at work, or if it is made or wakes up. Any other room in the middle of a long computation needs a slot of
// Relay.computingRooms. So the bursts of many makers do not run all at once, and do not wait behind throttled rooms.
//
// Makers get the slots by start-time fair queueing (Goyal, Vin and Cheng, 1996). Each maker has a lead: the slot time
// that they have used beyond a virtual clock (Relay.fairQueueClock). The maker with the smallest lead goes next, and the
// clock advances by that lead. So a maker who has used little waits for one turn of each other maker, however many
// rooms those have. A lead comes only from the maker's latest turns.

const (
	// unthrottledRoomsMax is how many rooms of a maker may work at once without a slot. Work is charged afterwards, so
	// all of them could otherwise begin a long step at the same moment.
	unthrottledRoomsMax = 2
	// delayPerEffort orders the rooms of one maker. A room counts as if it had begun to wait this much later for each
	// unit of effort in its last turn. So a light room goes first, and a heavy one does not starve.
	delayPerEffort = room.Millisecond / 4
)

// slotTimeRate makes a limit.Table add up slot time on the virtual clock. A token is a microsecond.
var slotTimeRate = limit.Rate{Every: int64(time.Microsecond)}

// turn is the time in which a room works without a break.
type turn struct {
	maker            limit.Visitor
	unthrottled      bool // it has needed no slot of throttledRooms
	hasSlot          bool // of throttledRooms
	hasComputingSlot bool // of computingRooms
	start            room.RealTime
}

// beginTurn waits until a room may work. lastEffort is the cost of its last turn. If cancel is closed first, the turn has no
// slot, and the room should end soon. The caller has to call endTurn.
func (r *Relay) beginTurn(maker limit.Visitor, lastEffort int, needsSlot bool, cancel <-chan struct{}) *turn {
	t := &turn{maker: maker}
	r.mu.Lock()
	t.unthrottled = !needsSlot && r.hasEffortLeft(maker) && r.usage.unthrottledRooms.AmountOf(maker) < unthrottledRoomsMax
	if t.unthrottled {
		r.usage.unthrottledRooms.Add(maker, 1)
	}
	r.mu.Unlock()

	if !t.unthrottled {
		t.hasSlot = r.awaitSlot(maker, lastEffort, cancel)
	}
	t.start = r.now()
	return t
}

// awaitSlot waits for a slot of throttledRooms, and returns false if cancel is closed first.
func (r *Relay) awaitSlot(maker limit.Visitor, lastEffort int, cancel <-chan struct{}) bool {
	lead := func() int64 {
		r.mu.Lock()
		defer r.mu.Unlock()
		return r.usage.slotTime.TimeUntilFull(r.fairQueueClock, maker)
	}
	rank := r.now() + room.RealTime(lastEffort)*delayPerEffort
	if !r.throttledRooms.Enter(lead, int64(rank), cancel) {
		return false
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.fairQueueClock += r.usage.slotTime.TimeUntilFull(r.fairQueueClock, maker)
	return true
}

// awaitComputingSlot waits until a turn may go on with a long computation, or cancel is closed. Rooms go in the order in
// which they came. That is fair enough, because each maker's share bounds their unthrottled turns.
func (r *Relay) awaitComputingSlot(t *turn, cancel <-chan struct{}) {
	if t.unthrottled {
		t.hasComputingSlot = r.computingRooms.Enter(func() int64 { return 0 }, 0, cancel)
	}
}

// endTurn charges the time for which a turn has held a slot, and lets the next room have the slot.
func (r *Relay) endTurn(t *turn) {
	r.mu.Lock()
	if t.unthrottled {
		r.usage.unthrottledRooms.Add(t.maker, -1)
	}
	if t.hasSlot {
		r.usage.slotTime.Spend(r.fairQueueClock, t.maker, slotTimeRate, int(time.Duration(r.now()-t.start).Microseconds()))
	}
	r.mu.Unlock()
	if t.hasSlot {
		r.throttledRooms.Leave()
	}
	if t.hasComputingSlot {
		r.computingRooms.Leave()
	}
}
