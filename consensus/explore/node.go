package explore

import (
	"slices"

	"parley/consensus"
	"parley/consensus/registry"
	"parley/consensus/scenario"
	"parley/consensus/sim"
	"parley/consensus/trace"
)

// node is a node without time.
type node struct {
	id     consensus.NodeID
	engine consensus.Engine // nil: the node is down
	disk   []byte
	timers uint8 // the timers that are running, as bits
}

// nodeRunner lets nodes without time take steps. Both Explorer and Walker use it.
type nodeRunner struct {
	config         sim.Config
	settings       consensus.Settings
	loose          bool    // a node has sent messages before its write was durable
	operationKinds []uint8 // see OperationKinds
}

func newNodeRunner(setup scenario.Setup) (r nodeRunner, err error) {
	if r.config, err = registry.Config(setup); err != nil {
		return r, err
	}
	p := r.config.Algorithm.Protocol
	r.config.Setup, r.operationKinds = WithNeededOptions(setup, p), OperationKinds(&setup, p)
	r.settings, err = r.config.Settings()
	return r, err
}

// engine returns the engine of a node that has not started yet.
func (r *nodeRunner) engine(id consensus.NodeID) consensus.Engine {
	return r.config.Algorithm.New(consensus.Config{
		ID: id, Nodes: consensus.FirstNodes(r.config.Setup.Nodes), Settings: r.settings,
		Machine: r.config.Machine.New(), Info: r.config.Machine.Info,
	})
}

// step makes a move at a node. m is the message of a Deliver. fx must be empty, and afterwards has the messages that
// the caller must send. Each event goes to observe.
func (r *nodeRunner) step(n *node, v Move, m consensus.Message, fx *consensus.Effects, observe func(trace.Event)) {
	var in consensus.Input
	switch v.Kind {
	case Crash:
		n.engine, n.timers = nil, 0
		observe(trace.Event{Kind: trace.Crash, Node: n.id})
		return
	case Restart:
		n.engine = r.engine(n.id)
		observe(trace.Event{Kind: trace.Boot, Node: n.id})
		in = consensus.Input{Kind: consensus.InputStart, Disk: n.disk}
	case Timeout:
		n.timers &^= 1 << v.Timer
		in = consensus.Input{Kind: consensus.InputTimer, Timer: v.Timer}
	case Request:
		q := request(r.config.Machine.Info, v.Client)
		observe(trace.Event{Kind: trace.Invoke, Node: q.Client, Peer: n.id, B: q.Seq})
		in = consensus.Input{Kind: consensus.InputRequest, Request: q}
	case Operate:
		in = consensus.Input{Kind: consensus.InputOperations, Operations: v.Operations}
	case Deliver:
		in = consensus.Input{Kind: consensus.InputMessage, Message: m}
	}
	n.engine.Step(&in, fx)
	r.write(n, fx)
	for fx.Confirm { // The write takes no time, so the engine gets its confirmation at once.
		fx.Write, fx.Replace, fx.Loose, fx.Confirm = fx.Write[:0], false, false, false
		n.engine.Step(&consensus.Input{Kind: consensus.InputDurable}, fx)
		r.write(n, fx)
	}
	for _, t := range fx.Timers {
		n.timers &^= 1 << t.Timer
		if t.After >= 0 {
			n.timers |= 1 << t.Timer
		}
	}
	for i := range fx.Notes {
		observe(eventOf(n.id, &fx.Notes[i]))
	}
}

// write applies the write of a step to the node's disk.
func (r *nodeRunner) write(n *node, fx *consensus.Effects) {
	switch {
	case fx.Loose && !fx.Confirm: // The engine does not wait. In the worst case, the disk is so slow that a crash loses the write.
		r.loose = true
	case fx.Replace:
		n.disk = slices.Clone(fx.Write)
	default:
		n.disk = append(slices.Clip(n.disk), fx.Write...)
	}
}

// eventOf returns the event that a World makes of a note.
func eventOf(id consensus.NodeID, n *consensus.Note) trace.Event {
	return trace.Event{
		Kind: trace.KindOfNote(n.Kind), Node: id,
		Peer: n.Peer, Sub: n.Sub, Rule: n.Rule, Term: n.Term, A: n.A, B: n.B, C: n.C, D: n.D,
	}
}

// request returns the n-th request of the clients, from 0. The first ones come from different clients, so that
// none has to wait for an answer.
func request(m *consensus.MachineInfo, n int) consensus.Request {
	q := consensus.Request{Client: consensus.Client(n%consensus.ClientsMax + 1), Seq: uint32(n/consensus.ClientsMax + 1)}
	q.Command = []byte(m.ExampleWrite(uint32(n+1), q.Client))
	return q
}
