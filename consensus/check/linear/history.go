// Package linear checks whether the history of a run's clients is linearizable: whether one
// order of their operations explains all answers, with each operation at some moment between
// its request and its answer (Herlihy and Wing, "Linearizability: a correctness condition for
// concurrent objects", 1990). Porcupine does the search. This package checks runs of real processes. Tests use
// it as an oracle, including those of package linearizability.
package linear

import (
	"slices"

	"parley/consensus"
	"parley/consensus/sim/trace"
)

// Op is one operation of a client.
type Op struct {
	Client  consensus.NodeID
	Seq     uint32
	Command string
	// HasAnswer is set if the client got Result. Otherwise the client gave up or still
	// waits, and the operation may happen at any time or never.
	HasAnswer bool
	// IsClockOp is set if the command comes from consensus.Clock. Such a command has no answer. It returns when the
	// first node applies it.
	IsClockOp bool
	Result    string
	// CallPosition and ReturnPosition count events from the beginning of the run. ReturnPosition is 0 if the operation
	// has not returned.
	CallPosition, ReturnPosition int
}

// Collector collects the operations of a run from its events. The zero value is ready to
// use.
type Collector struct {
	ops           []Op
	openByClient  map[consensus.NodeID]int // the index in ops of the operation that the client waits for
	clockOpsBySeq map[uint32]int           // indexes into ops
	eventCount    int
}

// Add handles the next event. textByID looks up the texts that events refer to.
func (c *Collector) Add(e *trace.Event, textByID func(uint32) string) {
	c.eventCount++
	isClockEvent := e.Kind == trace.Invoke && e.Node == consensus.Clock || e.Kind == trace.Apply && e.Peer == consensus.Clock
	if isClockEvent {
		c.addClockEvent(e, textByID)
		return
	}
	switch e.Kind {
	case trace.Invoke:
		if e.Peer == consensus.Service {
			return // A write to the service does not reach the cluster.
		}
		if c.openByClient == nil {
			c.openByClient = map[consensus.NodeID]int{}
		}
		c.openByClient[e.Node] = len(c.ops)
		c.ops = append(c.ops, Op{Client: e.Node, Seq: e.Seq(), Command: textByID(e.TextID()), CallPosition: c.eventCount})
	case trace.Answer, trace.GiveUp:
		i, isOpen := c.openByClient[e.Node]
		if !isOpen || c.ops[i].Seq != e.Seq() {
			return // the answer belongs to no open operation
		}
		delete(c.openByClient, e.Node)
		if o := &c.ops[i]; e.Kind == trace.Answer {
			o.HasAnswer, o.Result, o.ReturnPosition = true, textByID(e.TextID()), c.eventCount
		}
	}
}

// addClockEvent handles an event of a command of consensus.Clock. The command begins when the first node proposes it,
// and ends when the first node applies it.
func (c *Collector) addClockEvent(e *trace.Event, textByID func(uint32) string) {
	i, known := c.clockOpsBySeq[e.Seq()]
	switch {
	case e.Kind == trace.Apply && known && c.ops[i].ReturnPosition == 0:
		c.ops[i].ReturnPosition = c.eventCount
	case e.Kind == trace.Invoke && !known:
		if c.clockOpsBySeq == nil {
			c.clockOpsBySeq = map[uint32]int{}
		}
		c.clockOpsBySeq[e.Seq()] = len(c.ops)
		c.ops = append(c.ops, Op{Client: e.Node, Seq: e.Seq(), Command: textByID(e.TextID()), IsClockOp: true, CallPosition: c.eventCount})
	}
}

// Ops returns the operations so far, in the order of their requests.
func (c *Collector) Ops() []Op { return slices.Clip(c.ops) }
