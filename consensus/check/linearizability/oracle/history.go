// Package oracle decides with Porcupine whether a history is linearizable. Tests use it as a second opinion: it shares
// no search code with package linearizability, and it has no bound but time.
package oracle

import (
	"slices"

	"parley/consensus"
	"parley/consensus/check/linearizability"
	"parley/consensus/sim/trace"
)

// Op is one operation of a client.
type Op struct {
	Client  consensus.NodeID
	Seq     uint32
	Command string
	// HasResponse is set if the client got Result. Otherwise the client gave up or still
	// waits, and the operation may happen at any time or never.
	HasResponse bool
	// IsClockOp is set if the command comes from consensus.Clock. Such a command has no response. It returns when the
	// first node applies it.
	IsClockOp bool
	Result    string
	// CallPosition and ReturnPosition count the events of the history, from 1. ReturnPosition is 0 if the operation
	// has not returned.
	CallPosition, ReturnPosition int
}

// History collects the events of clients. The zero value is empty.
type History struct {
	Events []linearizability.Event
	filter linearizability.Filter
}

// Observe takes the next event of a World's trace.
func (h *History) Observe(e *trace.Event, w linearizability.World) {
	if event, ok := h.filter.Next(e, 0, w.Protocol(), w.Text); ok {
		h.Events = append(h.Events, event)
	}
}

// Ops returns the operations in the order of their requests, without those that were refused. Local reads have no response,
// because they need not be linearizable.
func (h *History) Ops() (ops []Op) {
	type request struct {
		client consensus.NodeID
		seq    uint32
	}

	open := map[request]int{} // indexes into ops
	for position, e := range h.Events {
		r := request{e.Client, e.Seq}
		isClockOp := e.Client == consensus.Clock
		i, isOpen := open[r]
		switch {
		case e.Kind == linearizability.Invoke && !isOpen:
			open[r] = len(ops)
			ops = append(ops, Op{Client: e.Client, Seq: e.Seq, Command: e.Text, IsClockOp: isClockOp, CallPosition: position + 1})
		case !isOpen || ops[i].ReturnPosition > 0: // A command of the clock stays in open, because another leader may repeat it.
		case e.Kind == linearizability.Apply && isClockOp:
			ops[i].ReturnPosition = position + 1
		case e.Kind == linearizability.Response:
			ops[i].HasResponse = true
			ops[i].Result = e.Text
			ops[i].ReturnPosition = position + 1
		case e.Kind == linearizability.Abandon, e.Kind == linearizability.LocalResponse:
			delete(open, r)
		case e.Kind == linearizability.Refuse:
			delete(open, r)
			ops[i] = Op{}
		}
	}
	return slices.DeleteFunc(ops, func(o Op) bool { return o == Op{} })
}
