package modelcheck

import (
	"slices"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/check"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
)

// node is a node of the explored cluster. It has no clock: a running timer can expire at any moment.
type node struct {
	id            consensus.NodeID
	engine        consensus.Engine // nil: the node is down
	disk          []byte
	runningTimers uint8 // a bit for each TimerID
}

// nodeRunner applies moves to nodes. Both Checker and Walker use it.
type nodeRunner struct {
	config         sim.Config
	settings       consensus.Settings
	hasAsyncWrites bool    // a node has sent messages before its write was durable
	operationKinds []uint8 // see OperationKinds
}

func newNodeRunner(setup scenario.Setup) (r nodeRunner, err error) {
	if r.config, err = catalog.Config(setup); err != nil {
		return r, err
	}
	r.config.Watch = r.config.Watch.(*check.Account).Invariants // A model has no clients, so no write is confirmed.
	p := r.config.Algorithm.Protocol
	r.config.Setup = WithNeededOptions(setup, p)
	r.operationKinds = OperationKinds(&setup, p)
	r.settings, err = r.config.Settings()
	return r, err
}

// newEngine returns the engine of a node that has not started yet.
func (r *nodeRunner) newEngine(id consensus.NodeID) consensus.Engine {
	return r.config.Algorithm.New(consensus.Config{
		ID: id, Nodes: consensus.FirstNodes(r.config.Setup.Nodes), Settings: r.settings,
		Machine: r.config.Machine.New(), Info: r.config.Machine.Info,
	})
}

// applyMove makes a move at a node, and passes each event to observe. Only a Deliver uses message. effects must be
// empty; afterwards it holds the messages that the caller must send.
func (r *nodeRunner) applyMove(
	n *node, move Move, message consensus.Message, effects *consensus.Effects, observe func(trace.Event),
) {
	var in consensus.Input
	switch move.Kind {
	case Crash:
		n.engine, n.runningTimers = nil, 0
		observe(trace.Event{Kind: trace.Crash, Node: n.id})
		return
	case Restart:
		n.engine = r.newEngine(n.id)
		observe(trace.Event{Kind: trace.Boot, Node: n.id})
		in = consensus.Input{Kind: consensus.InputStart, Disk: n.disk}
	case Timeout:
		n.runningTimers &^= 1 << move.Timer
		in = consensus.Input{Kind: consensus.InputTimer, Timer: move.Timer}
	case Request:
		req := nthRequest(&r.config, move.RequestIndex)
		observe(trace.Event{Kind: trace.Invoke, Node: req.Client, Peer: n.id, B: req.Seq})
		in = consensus.Input{Kind: consensus.InputRequest, Request: req}
	case Operate:
		in = consensus.Input{Kind: consensus.InputOperations, Operations: move.Operations}
	case Deliver:
		in = consensus.Input{Kind: consensus.InputMessage, Message: message}
	}
	r.stepEngine(n, &in, effects)
	n.updateTimers(effects)
	for i := range effects.Notes {
		observe(eventOf(n.id, &effects.Notes[i]))
	}
}

// stepEngine gives an input to the engine, and applies its writes. A write takes no time, so it is confirmed at once.
func (r *nodeRunner) stepEngine(n *node, in *consensus.Input, effects *consensus.Effects) {
	n.engine.Step(in, effects)
	r.applyWrite(n, effects)
	for effects.Confirm {
		effects.Write = effects.Write[:0]
		effects.Replace, effects.AsyncWrite, effects.Confirm = false, false, false
		n.engine.Step(&consensus.Input{Kind: consensus.InputDurable}, effects)
		r.applyWrite(n, effects)
	}
}

func (n *node) updateTimers(effects *consensus.Effects) {
	for _, t := range effects.Timers {
		n.runningTimers &^= 1 << t.Timer
		if t.After >= 0 {
			n.runningTimers |= 1 << t.Timer
		}
	}
}

// applyWrite applies the write of a step to the node's disk.
func (r *nodeRunner) applyWrite(n *node, effects *consensus.Effects) {
	switch {
	case effects.AsyncWrite && !effects.Confirm:
		// The engine does not wait for the write. Assume the worst case: the disk is so slow that a crash loses it.
		r.hasAsyncWrites = true
	case effects.Replace:
		n.disk = slices.Clone(effects.Write)
	default:
		n.disk = append(slices.Clip(n.disk), effects.Write...)
	}
}

// eventOf converts a note to an event, as a World does.
func eventOf(id consensus.NodeID, note *consensus.Note) trace.Event {
	return trace.Event{
		Kind: trace.KindOfNote(note.Kind), Node: id,
		Peer: note.Peer, Sub: note.Sub, Rule: note.Rule, Term: note.Term, A: note.A, B: note.B, C: note.C, D: note.D,
	}
}

// nthRequest returns the n-th request of the clients, from 0. The first ones come from different clients, so that
// none has to wait for a response.
func nthRequest(config *sim.Config, n int) consensus.Request {
	info := config.Machine.Info
	if config.Algorithm.Protocol.Store == spec.StoreRegisters { // requests for different keys would never meet
		info = info.Contended()
	}
	req := consensus.Request{Client: consensus.Client(n%consensus.ClientsMax + 1), Seq: uint32(n/consensus.ClientsMax + 1)}
	req.Command = []byte(info.ExampleWrite(uint32(n+1), req.Client))
	return req
}
