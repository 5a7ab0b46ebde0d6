package live

import (
	"slices"

	"parley/live/frame"
)

// ClosedQuestions collects the closed questions of a run until the page can word them, which needs the events of the
// run, and its lesson.
type ClosedQuestions struct {
	Run     uint32
	Pending []frame.Question  // those that are not among the results yet, or lack their right answer there
	Names   map[uint32]string // by member number, also of those who have left

	received      map[uint32]bool // the numbers of the questions since the room last began to send them all; nil before that
	droppedBefore int             // how many it had dropped by then
}

// Total returns how many questions the room is known to have closed in the run.
func (c *ClosedQuestions) Total() int {
	if c.received == nil {
		return 0
	}
	return c.droppedBefore + len(c.received)
}

// awaitAllClosed notes that the room will send all its closed questions again.
func (r *Room) awaitAllClosed() {
	for _, c := range r.Closed {
		c.received = nil
	}
}

func (r *Room) addClosed(f frame.ClosedQuestions) {
	i := slices.IndexFunc(r.Closed, func(c *ClosedQuestions) bool { return c.Run == f.Run })
	if i < 0 {
		i = len(r.Closed)
		r.Closed = append(r.Closed, &ClosedQuestions{Run: f.Run, Names: map[uint32]string{}})
	}
	c := r.Closed[i]
	if c.received == nil {
		c.received, c.droppedBefore = map[uint32]bool{}, int(f.Dropped)
	}

	for _, member := range f.Names {
		c.Names[member.Member] = cleanName(member.Name)
	}
	for _, q := range f.List {
		c.received[q.Number] = true
		c.Pending = append(slices.DeleteFunc(c.Pending, func(old frame.Question) bool { return old.Number == q.Number }), q)
	}
}
