package room

import (
	"slices"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/hosting"
)

// seat is where a node runs.
type seat struct {
	node     consensus.NodeID
	member   *member // who holds it; nil: the relay runs the node
	runner   *member // whose tab runs the present boot; nil: the relay does, or the node is down
	instance uint64  // identifies the worker of that tab
	boot     uint32  // how many starts the World has handed out
	seq      uint32  // how many inputs it has handed out since the last start
	sent     *task   // work that the tab has, or gets when it is back; nil: none
	latency  uint32  // the average time of the tab's answers, in microseconds

	tabClosed   bool // the holder has closed their tab
	engineLost  bool // the tab's engine is lost; the relay's engine continues until the node has crashed
	downWithTab bool // the node has crashed because its engine was lost

	// tabBehind says that the relay's engine has continued without the tab, which is not connected or was too slow. The tab
	// catches up with inputs. In a lesson all inputs are kept, for a tab that takes the node later.
	tabBehind   bool
	inputs      []input
	inputBytes  int   // the size of all inputs
	overdue     *task // work that the World has stopped waiting for; the tab has to answer it before it catches up
	longOverdue bool  // members are told that the tab is away

	own ownSeat // in a run of own engines
}

// input is encoded work that is kept for a tab that has to catch up.
type input struct {
	seq   uint32
	frame []byte
}

// task is a piece of work that was sent to a tab, or will be sent when the tab is back.
type task struct {
	hosting.Place
	at        consensus.Time // its time in the World
	isStart   bool
	frame     []byte
	sentAhead bool   // its turn has not come yet
	sentAt    Moment // when it was sent; 0: it was not, since the tab was away
	neededAt  Moment // when the World began to need the answer
	diskSent  bool   // the tab was given the bytes of the disk

	effects      []byte // what the tab has sent so far
	done         bool   // effects is complete
	expectedHash uint64 // hash of the effects of the relay's engine, if that continued without the tab
}

// waitingSince returns since when the World waits for the tab.
func (t *task) waitingSince() Moment { return max(t.sentAt, t.neededAt) }

// state returns what members see of a seat.
func (s *seat) state() frame.SeatState {
	switch {
	case s.member == nil:
		return frame.SeatRelay
	case s.member.conn != nil && !s.longOverdue:
		return frame.SeatHere
	case s.tabClosed:
		return frame.SeatGone
	}
	return frame.SeatAway
}

// tasks returns the work whose answers the seat collects.
func (s *seat) tasks() []*task {
	return slices.DeleteFunc([]*task{s.sent, s.overdue}, func(t *task) bool { return t == nil })
}

// clearOverdue forgets the overdue work.
func (s *seat) clearOverdue() { s.overdue, s.longOverdue = nil, false }

// tab returns the connection of the tab that has the engine, nil if there is none.
func (s *seat) tab() *conn {
	if s.runner == nil || s.engineLost {
		return nil
	}
	return s.runner.conn
}

// lastCompleted returns the number of the last input of a node that was completed.
func (r *Room) lastCompleted(s *seat) uint32 {
	if r.work != nil && r.work.Node == s.node {
		return s.seq - 1
	}
	return s.seq
}

// latestSentAhead returns the latest time of work that was sent ahead, and whether there is any.
func (r *Room) latestSentAhead() (last consensus.Time, found bool) {
	for i := range r.seats {
		if t := r.seats[i].sent; t != nil && t.sentAhead {
			last, found = max(last, t.at), true
		}
	}
	return last, found
}
