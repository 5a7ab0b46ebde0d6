package scene

import (
	"sort"

	"parley/consensus"
	"parley/consensus/trace"
	"parley/web/view"
)

// Index holds what the diagram needs beyond a Run: when each node changed its role or term, and which messages were in
// flight at a time. Follow reads each event once, and starts again after a fork.
type Index struct {
	run        *view.Run
	n          int                              // events read so far
	forks      int                              // the value of Run.Forks when the events were read
	sends      uint32                           // the highest send number so far
	longest    consensus.Time                   // the longest flight so far
	lanes      [consensus.NodesMax][]nodeChange // by NodeID-1: the changes of each node, in the order of time
	deliveries [consensus.NodesMax][]uint32     // the events with which each node received a message
	pauses     []pausePeriod
}

// nodeChange is the state of a node from a moment on.
type nodeChange struct {
	t    consensus.Time
	term consensus.Term
	role uint8
	up   bool
}

// Follow reads the new events of a run.
func (x *Index) Follow(run *view.Run) {
	if run != x.run || run.Forks() != x.forks {
		*x = Index{run: run, forks: run.Forks()}
	}
	for n := run.Len(); x.n < n; x.n++ {
		x.add(run.Event(x.n), x.n)
	}
}

// add indexes event i.
func (x *Index) add(e *trace.Event, i int) {
	switch e.Kind {
	case trace.Send, trace.Duplicate, trace.Delay:
		if e.Kind != trace.Delay && e.ID == x.sends+1 {
			x.sends++
		}
		x.longest = max(x.longest, due(e)-e.T)
	case trace.Deliver:
		if e.Node.IsNode() {
			x.deliveries[e.Node-1] = append(x.deliveries[e.Node-1], uint32(i))
		}
	case trace.Boot, trace.Crash, trace.Role, trace.Term:
		x.addChange(e)
	case trace.Pause:
		x.pauses = append(x.pauses, pausePeriod{e.Node, e.T, consensus.Time(trace.Wide(e.A, e.B))})
	}
	if e.Kind == trace.Wake || e.Kind == trace.Crash { // a crash ends a pause too
		for i := range x.pauses {
			if p := &x.pauses[i]; p.id == e.Node {
				p.to = min(p.to, e.T)
			}
		}
	}
}

// due returns when the message of a Send, Duplicate or Delay arrives.
func due(e *trace.Event) consensus.Time {
	if e.Kind == trace.Duplicate {
		return consensus.Time(trace.Wide(e.B, e.C))
	}
	return consensus.Time(trace.Wide(e.A, e.B))
}

// addChange records the state of a node after a start, a crash, or a change of its role or term.
func (x *Index) addChange(e *trace.Event) {
	if !e.Node.IsNode() {
		return
	}
	changes := x.lanes[e.Node-1]
	var c nodeChange
	if n := len(changes); n > 0 {
		c = changes[n-1]
	}
	c.t = e.T
	switch e.Kind {
	case trace.Boot:
		c.up, c.role = true, 0
	case trace.Crash:
		c.up, c.role = false, 0
	case trace.Role:
		c.role = e.Sub
	case trace.Term:
		c.term = e.Term
	}
	x.lanes[e.Node-1] = append(changes, c)
}

// changeAt returns the index of the last change of a node up to time t, or -1 if there is none yet.
func (x *Index) changeAt(node consensus.NodeID, t consensus.Time) int {
	l := x.lanes[node-1]
	return sort.Search(len(l), func(i int) bool { return l[i].t > t }) - 1
}

// sent returns the event that sent a message, -1 when it is not in the trace.
func (x *Index) sent(id uint32) int {
	i, _ := x.run.Message(id)
	return i
}

// lookBack bounds how many messages before a window are checked for still being in flight in it.
const lookBack = 4096

// sendsBetween returns a half-open range of send numbers. It contains all messages that were in flight
// sendsBetween two moments, and may contain others.
func (x *Index) sendsBetween(from, to consensus.Time) (first, end uint32) {
	after := func(t consensus.Time) uint32 { // the first message sent after t
		return 1 + uint32(sort.Search(int(x.sends), func(i int) bool {
			at := x.sent(uint32(i + 1))
			return at >= 0 && x.run.Event(at).T > t
		}))
	}
	first, end = after(from-1), after(to)
	for back := 0; back < lookBack && first > 1; back++ {
		if at := x.sent(first - 1); at >= 0 && x.run.Event(at).T < from-x.longest {
			break
		}
		first--
	}
	return first, end
}
