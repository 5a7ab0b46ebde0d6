// Package linear checks whether the history of a run's clients is linearizable: whether one
// order of their operations explains all answers, with each operation at some moment between
// its request and its answer (Herlihy and Wing, "Linearizability: a correctness condition for
// concurrent objects", 1990). Porcupine does the search. It judges runs of real processes, and is the
// oracle of tests, also for package answers.
package linear

import (
	"slices"

	"parley/consensus"
	"parley/consensus/trace"
)

// Op is one operation of a client.
type Op struct {
	Client  consensus.NodeID
	Seq     uint32
	Command string
	// Done says that the client got Result as the answer. Otherwise it gave up or still
	// waits, and the operation may happen at any time or never.
	Done bool
	// Own says that the command comes from consensus.Clock. Such a command has no answer. If To is not 0, it has
	// happened by then.
	Own    bool
	Result string
	// From and To are positions in the order of events: of the request and of the answer.
	// To is set only if Done or Own is.
	From, To int
}

// Collector collects the operations of a run from its events. The zero value is ready to
// use.
type Collector struct {
	ops    []Op
	open   map[consensus.NodeID]int // the operation that each client waits for
	own    map[uint32]int           // the operations of the clock, by their numbers
	events int                      // the number of events so far
}

// Add handles the next event. The function text returns the texts of events.
func (c *Collector) Add(e *trace.Event, text func(uint32) string) {
	c.events++
	if e.Kind == trace.Invoke && e.Node == consensus.Clock || e.Kind == trace.Apply && e.Peer == consensus.Clock {
		c.addOwn(e, text)
		return
	}
	switch e.Kind {
	case trace.Invoke:
		if e.Peer == consensus.Service {
			return // A write to the service does not reach the cluster.
		}
		if c.open == nil {
			c.open = map[consensus.NodeID]int{}
		}
		c.open[e.Node] = len(c.ops)
		c.ops = append(c.ops, Op{Client: e.Node, Seq: e.B, Command: text(e.D), From: c.events})
	case trace.Answer, trace.GiveUp:
		i, waits := c.open[e.Node]
		if !waits || c.ops[i].Seq != e.B {
			return // the answer belongs to no open operation
		}
		delete(c.open, e.Node)
		if o := &c.ops[i]; e.Kind == trace.Answer {
			o.Done, o.Result, o.To = true, text(e.D), c.events
		}
	}
}

// addOwn handles an event of a command of consensus.Clock. The command begins when the first node proposes it, and ends
// when the first node applies it.
func (c *Collector) addOwn(e *trace.Event, text func(uint32) string) {
	i, known := c.own[e.B]
	switch {
	case e.Kind == trace.Apply && known && c.ops[i].To == 0:
		c.ops[i].To = c.events
	case e.Kind == trace.Invoke && !known:
		if c.own == nil {
			c.own = map[uint32]int{}
		}
		c.own[e.B] = len(c.ops)
		c.ops = append(c.ops, Op{Client: e.Node, Seq: e.B, Command: text(e.D), Own: true, From: c.events})
	}
}

// Ops returns the operations so far, in the order of their requests.
func (c *Collector) Ops() []Op { return slices.Clip(c.ops) }
