package timeline

import (
	"sort"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/consensus/sim/trace/faults"
	"parley/web/render/model/view"
	"parley/web/render/text/narrate"
)

// EventIndex holds what the timeline needs beyond a Run: when each node changed its role or term, and which messages were in
// flight at a time. CatchUp reads each event once, and starts again after a fork.
type EventIndex struct {
	run            *view.Run
	eventsRead     int
	forkCount      int // the value of Run.Forks when the events were read
	lastSendNumber uint32
	longestFlight  consensus.Time
	nodeChanges    [consensus.NodesMax][]nodeChange // by NodeID-1, in the order of time
	deliveries     [consensus.NodesMax][]uint32     // by NodeID-1: the numbers of its Deliver events
	pauses         []pausePeriod
	exchangeIndex

	// For an overview.
	nodePeriods [consensus.NodesMax]nodePeriods // by NodeID-1
	everInSync  consensus.NodeSet
	responses   moments
	changes     faults.Index
}

// nodeChange is the state of a node from a moment on.
type nodeChange struct {
	since consensus.Time
	term  consensus.Term
	role  uint8
	isUp  bool
}

// CatchUp reads the new events of a run.
func (x *EventIndex) CatchUp(run *view.Run) {
	if run != x.run || run.Forks() != x.forkCount {
		*x = EventIndex{run: run, forkCount: run.Forks()}
	}
	for n := run.Len(); x.eventsRead < n; x.eventsRead++ {
		x.addEvent(run.Event(x.eventsRead), x.eventsRead)
	}
}

// addEvent indexes e, which is event number i of the run.
func (x *EventIndex) addEvent(e *trace.Event, i int) {
	x.addExchange(e, i)
	switch e.Kind {
	case trace.Send, trace.Duplicate, trace.Delay:
		if e.Kind != trace.Delay && e.ID == x.lastSendNumber+1 {
			x.lastSendNumber++
		}
		x.longestFlight = max(x.longestFlight, e.Arrival()-e.T)
	case trace.Deliver:
		if e.Node.IsNode() {
			x.deliveries[e.Node-1] = append(x.deliveries[e.Node-1], uint32(i))
		}
	case trace.Boot, trace.Role, trace.Term:
		x.addChange(e)
	case trace.Crash:
		x.addChange(e)
		x.endPauses(e.Node, e.T)
	case trace.Pause:
		x.pauses = append(x.pauses, pausePeriod{e.Node, e.T, e.Deadline()})
	case trace.Wake:
		x.endPauses(e.Node, e.T)
	case trace.Response:
		if e.Node.IsClient() && e.Peer != consensus.Service {
			x.responses = append(x.responses, e.T)
		}
	}

	narrate.AddToFaults(&x.changes, x.run, i)
	if e.Node.IsNode() {
		x.addToPeriods(e, i)
	}
}

// endPauses cuts off the pauses of a node or client at time t.
func (x *EventIndex) endPauses(id consensus.NodeID, t consensus.Time) {
	for i := range x.pauses {
		if p := &x.pauses[i]; p.node == id {
			p.to = min(p.to, t)
		}
	}
}

// addChange records the state of a node after a start, a crash, or a change of its role or term.
func (x *EventIndex) addChange(e *trace.Event) {
	if !e.Node.IsNode() {
		return
	}
	changes := x.nodeChanges[e.Node-1]
	var c nodeChange
	if n := len(changes); n > 0 {
		c = changes[n-1]
	}
	c.since = e.T
	switch e.Kind {
	case trace.Boot:
		c.isUp, c.role = true, 0
	case trace.Crash:
		c.isUp, c.role = false, 0
	case trace.Role:
		c.role = e.Role()
	case trace.Term:
		c.term = e.Term
	}
	x.nodeChanges[e.Node-1] = append(changes, c)
}

// changeIndexAt returns the index of the last change of a node up to time t, or -1 if there is none yet.
func (x *EventIndex) changeIndexAt(node consensus.NodeID, t consensus.Time) int {
	changes := x.nodeChanges[node-1]
	return sort.Search(len(changes), func(i int) bool { return changes[i].since > t }) - 1
}

// termAt returns the term of a node at time t, or 0 before its first change.
func (x *EventIndex) termAt(node consensus.NodeID, t consensus.Time) consensus.Term {
	if i := x.changeIndexAt(node, t); i >= 0 {
		return x.nodeChanges[node-1][i].term
	}
	return 0
}

// sendEventNumber returns the number of the event that sent a message, -1 when it is not in the trace.
func (x *EventIndex) sendEventNumber(id uint32) int {
	i, _ := x.run.MessageEvents(id)
	return i
}

// firstSentAfter returns the number of the first message that was sent after time t.
func (x *EventIndex) firstSentAfter(t consensus.Time) uint32 {
	return 1 + uint32(sort.Search(int(x.lastSendNumber), func(i int) bool {
		event := x.sendEventNumber(uint32(i + 1))
		return event >= 0 && x.run.Event(event).T > t
	}))
}

// lookBackMax bounds how many messages before a window are checked for still being in flight in it.
const lookBackMax = 4096

// sendsBetween returns a half-open range of send numbers. It contains all messages that were in flight
// between two moments, and may contain others.
func (x *EventIndex) sendsBetween(from, to consensus.Time) (first, end uint32) {
	first, end = x.firstSentAfter(from-1), x.firstSentAfter(to)
	for stepsBack := 0; stepsBack < lookBackMax && first > 1; stepsBack++ {
		if event := x.sendEventNumber(first - 1); event >= 0 && x.run.Event(event).T < from-x.longestFlight {
			break
		}
		first--
	}
	return first, end
}
