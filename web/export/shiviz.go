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

// shivizHead holds the first two lines of a ShiViz file. The first is the regular expression for an event. The
// second would separate runs, and is empty. The lines do no harm if somebody pastes the log into ShiViz instead of
// opening it.
const shivizHead = `(?<event>.*)\n(?<host>\S*) (?<clock>{.*})` + "\n\n"

// ShiViz returns a time range of a run as a log for ShiViz (bestchai.bitbucket.io/shiviz). The log has the events of
// the feed and each send and delivery, at most ShiVizMax in all. Each event takes two lines: what happened, and then
// the node or client with its vector clock (Fidge, 1988; Mattern, 1989). The clocks start at the beginning of the
// range, so they ignore earlier messages.
func ShiViz(run *view.Run, r Range) []byte {
	first, end := r.events(run)
	c := newClocks(run.NodesAfter(end), len(run.State(first).Clients))
	b := []byte(shivizHead)
	count := 0
	for i := first; i < end && count < ShiVizMax; i++ {
		e := run.Event(i)
		if e.Kind == trace.Duplicate { // a copy has the vector clock of the original
			c.sent[e.ID] = c.sent[e.A]
			continue
		}
		if !isLogged(run, i, e) {
			continue
		}
		clock := c.tick(e)
		if clock == nil {
			continue
		}
		count++
		b = append(b, oneLine(view.FormatTime(e.T)+" "+sentence(run, i))...)
		b = append(b, '\n')
		b = append(b, participant(e.Node)...)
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
	return run.InStory(i)
}

// clocks holds the vector clocks of a time range.
type clocks struct {
	nodes int
	now   [][]uint32          // by lane: nodes, clients, and the service outside the cluster
	sent  map[uint32][]uint32 // by send number: the sender's clock when it was sent
}

// newClocks returns vector clocks in which all counters are 0.
func newClocks(nodes, clients int) *clocks {
	c := &clocks{nodes: nodes, now: make([][]uint32, nodes+clients+1), sent: map[uint32][]uint32{}}
	for i := range c.now {
		c.now[i] = make([]uint32, len(c.now))
	}
	return c
}

// lane returns the place of a node or client in the clocks, -1 for none.
func (c *clocks) lane(id consensus.NodeID) int {
	lane := -1
	switch {
	case id == consensus.Service:
		return len(c.now) - 1
	case id.IsNode():
		lane = int(id) - 1
	case id.IsClient():
		lane = c.nodes + int(id-consensus.ClientFirst)
	}
	if lane >= len(c.now)-1 {
		return -1
	}
	return lane
}

// name returns the name of the node, client or service of a lane.
func (c *clocks) name(lane int) string {
	if lane < c.nodes {
		return consensus.NodeID(lane + 1).String()
	}
	if lane == len(c.now)-1 {
		return participant(consensus.Service)
	}
	return consensus.Client(lane - c.nodes + 1).String()
}

// format returns a vector clock as a JSON object. It leaves out the counters that are 0.
func (c *clocks) format(clock []uint32) string {
	var counters []string
	for lane, count := range clock {
		if count > 0 {
			counters = append(counters, `"`+c.name(lane)+`":`+strconv.Itoa(int(count)))
		}
	}
	return "{" + strings.Join(counters, ", ") + "}"
}

// tick advances the vector clock of an event's node or client, and returns it. The result is valid until the next tick.
// It is nil if the event belongs to no lane.
func (c *clocks) tick(e *trace.Event) []uint32 {
	lane := c.lane(e.Node)
	if lane < 0 {
		return nil
	}
	now := c.now[lane]
	if e.Kind == trace.Deliver {
		for k, v := range c.sent[e.ID] {
			now[k] = max(now[k], v)
		}
		delete(c.sent, e.ID)
	}
	now[lane]++
	if e.Kind == trace.Send {
		c.sent[e.ID] = slices.Clone(now)
	}
	return now
}
