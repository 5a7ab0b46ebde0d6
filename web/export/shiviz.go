package export

import (
	"slices"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/trace"
	"parley/web/view"
)

// ShiVizMax is the largest number of events in a log for ShiViz, because ShiViz draws all of
// them.
const ShiVizMax = 5000

// shivizHeader holds the first two lines of a ShiViz file. The first is the regular expression for an event. The
// second would separate runs, and is empty. The lines do no harm if somebody pastes the log into ShiViz instead of
// opening it.
const shivizHeader = `(?<event>.*)\n(?<host>\S*) (?<clock>{.*})` + "\n\n"

// ShiViz returns a time range of a run as a log for ShiViz (bestchai.bitbucket.io/shiviz). The log has the events of
// the feed and each send and delivery, at most ShiVizMax in all. Each event takes two lines: what happened, and then
// the node or client with its vector clock (Fidge, 1988; Mattern, 1989). The clocks start at the beginning of the
// range, so they ignore earlier messages.
func ShiViz(run *view.Run, r Range) []byte {
	first, end := r.eventRange(run)
	c := newVectorClocks(run.NodesAfter(end), len(run.State(first).Clients))
	b := []byte(shivizHeader)
	loggedCount := 0
	for i := first; i < end && loggedCount < ShiVizMax; i++ {
		e := run.Event(i)
		if e.Kind == trace.Duplicate { // a copy has the vector clock of the original
			c.bySendID[e.ID] = c.bySendID[e.A]
			continue
		}
		if !isLogged(run, i, e) {
			continue
		}
		clock := c.tick(e)
		if clock == nil {
			continue
		}
		loggedCount++
		b = append(b, oneLine(view.FormatTime(e.T)+" "+describeEvent(run, i))...)
		b = append(b, '\n')
		b = append(b, participantName(e.Node)...)
		b = append(b, " "+c.format(clock)+"\n"...)
	}
	return b
}

// isLogged reports whether an event is in the log.
func isLogged(run *view.Run, i int, e *trace.Event) bool {
	switch e.Kind {
	case trace.Send, trace.Deliver, trace.Invoke, trace.Answer:
		return true
	case trace.Loss, trace.Delay, trace.Lie, trace.Liar, trace.Cut, trace.Heal, trace.Partition,
		trace.Dial, trace.Option, trace.Switch, trace.Refused:
		return false // these events belong to no node
	}
	return run.InSynopsis(i)
}

// vectorClocks holds the vector clocks of a time range. A lane is the index of a participant: first the nodes, then
// the clients, and last the service outside the cluster.
type vectorClocks struct {
	nodeCount int
	byLane    [][]uint32          // the current clock of each participant
	bySendID  map[uint32][]uint32 // the sender's clock at the time when it sent the message
}

// newVectorClocks returns vector clocks in which all counters are 0.
func newVectorClocks(nodes, clients int) *vectorClocks {
	c := &vectorClocks{nodeCount: nodes, byLane: make([][]uint32, nodes+clients+1), bySendID: map[uint32][]uint32{}}
	for i := range c.byLane {
		c.byLane[i] = make([]uint32, len(c.byLane))
	}
	return c
}

// laneOf returns the lane of a participant, or -1 if it has none.
func (c *vectorClocks) laneOf(id consensus.NodeID) int {
	lane := -1
	switch {
	case id == consensus.Service:
		return len(c.byLane) - 1
	case id.IsNode():
		lane = int(id) - 1
	case id.IsClient():
		lane = c.nodeCount + int(id-consensus.ClientFirst)
	}
	if lane >= len(c.byLane)-1 {
		return -1
	}
	return lane
}

// laneName returns the name of the node, client or service of a lane.
func (c *vectorClocks) laneName(lane int) string {
	if lane < c.nodeCount {
		return consensus.NodeID(lane + 1).String()
	}
	if lane == len(c.byLane)-1 {
		return participantName(consensus.Service)
	}
	return consensus.Client(lane - c.nodeCount + 1).String()
}

// format returns a vector clock as a JSON object. It leaves out the counters that are 0.
func (c *vectorClocks) format(clock []uint32) string {
	var counters []string
	for lane, count := range clock {
		if count > 0 {
			counters = append(counters, `"`+c.laneName(lane)+`":`+strconv.Itoa(int(count)))
		}
	}
	return "{" + strings.Join(counters, ", ") + "}"
}

// tick advances the vector clock of an event's node or client, and returns it. The result is valid until the next tick.
// It is nil if the event belongs to no lane.
func (c *vectorClocks) tick(e *trace.Event) []uint32 {
	lane := c.laneOf(e.Node)
	if lane < 0 {
		return nil
	}
	clock := c.byLane[lane]
	if e.Kind == trace.Deliver {
		for k, v := range c.bySendID[e.ID] {
			clock[k] = max(clock[k], v)
		}
		delete(c.bySendID, e.ID)
	}
	clock[lane]++
	if e.Kind == trace.Send {
		c.bySendID[e.ID] = slices.Clone(clock)
	}
	return clock
}
