package guest

import (
	"slices"
	"sync"

	"parley/consensus"
	"parley/consensus/phrase"
)

// New returns a node that runs the module. It is the function for consensus.Algorithm.New.
func (m *Module) New(c consensus.Config) consensus.Engine {
	t := &tape{module: m, config: c}
	return &engine{tape: t, node: t.newNode()}
}

// engine is a node that has done the first steps of a tape.
type engine struct {
	tape *tape
	done int // the number of steps that it has done
	node node
}

// tape has the steps of a node since its start.
type tape struct {
	module *Module
	config consensus.Config // its Machine stays empty

	mu    sync.Mutex
	steps []step
}

// step is an input, and what the engine did with it.
type step struct {
	input
	calls   []call
	failure consensus.Failure
	size    int // the size of the tape up to and including this step, in bytes
}

// The bytes that a step and a call add to the size of a tape, without their data.
const (
	stepSize = 160
	callSize = 64
)

// input is a call of an exported function.
type input struct {
	export string
	args   [5]uint32
	count  int // the number of args that are used
	now    consensus.Time
	data   string
}

// inputFor returns the call for an input of the World. It returns false if own engines get no such input.
func inputFor(in *consensus.Input, c *consensus.Config) (x input, ok bool) {
	with := func(export string, data []byte, args ...uint32) input {
		x := input{export: export, count: len(args), now: in.Now, data: string(data)}
		copy(x.args[:], args)
		return x
	}
	switch m, q := &in.Message, &in.Request; in.Kind {
	case consensus.InputStart:
		return with(exportStart, in.Disk, uint32(c.ID), uint32(c.Nodes.Len()), uint32(c.Seed), uint32(len(in.Disk))), true
	case consensus.InputMessage:
		return with(exportMessage, m.Data, uint32(m.From), uint32(m.Kind-consensus.KindEngine)+1, uint32(m.Term), uint32(m.Flags), uint32(len(m.Data))), true
	case consensus.InputTimer:
		return with(exportTimer, nil, uint32(in.Timer)), true
	case consensus.InputRequest:
		return with(exportRequest, q.Command, uint32(q.Client), q.Seq, uint32(len(q.Command))), true
	}
	return input{}, false
}

// Step takes the next step from the tape, or runs the engine for it. If the step fails, out has the Failure only.
func (e *engine) Step(in *consensus.Input, out *consensus.Effects) {
	x, ok := inputFor(in, &e.tape.config)
	if !ok {
		return
	}
	t := e.tape
	t.mu.Lock()
	defer t.mu.Unlock()
	e.node.begin(&x, out)
	if e.done < len(t.steps) && t.steps[e.done].input != x { // This clone leaves the shared tape.
		e.tape = &tape{module: t.module, config: t.config, steps: slices.Clip(t.steps[:e.done])}
	}
	if e.done == len(e.tape.steps) {
		e.tape.record(x, &e.node)
	} else {
		for i := range t.steps[e.done].calls {
			e.node.do(&t.steps[e.done].calls[i])
		}
	}
	if failure := e.tape.steps[e.done].failure; failure.Kind != consensus.NoFailure {
		out.Reset()
		out.Failure = failure
		return
	}
	e.done++
	if in.Kind == consensus.InputMessage {
		e.node.notes.countVote(&in.Message)
	}
	e.node.notes.flush(t.config.ID, out)
}

func (e *engine) Clone() consensus.Engine {
	return &engine{tape: e.tape, done: e.done, node: e.node.clone()}
}

func (t *tape) newNode() node {
	return node{id: t.config.ID, nodes: t.config.Nodes, info: t.config.Info, machine: t.config.Machine.Clone()}
}

// record runs the engine for one more step, and adds that to the tape. n is the node after the steps so far.
func (t *tape) record(x input, n *node) {
	s := step{input: x}
	p, err := t.process()
	if err != nil {
		s.failure = consensus.Failure{Kind: consensus.Halted, Text: phrase.Format("{1} could not start its engine: {2}", n.id.String(), err)}
		t.steps = append(t.steps, s)
		return
	}
	s.calls, s.failure = p.run(&x, n)
	if s.size = stepSize + len(x.data); len(t.steps) > 0 {
		s.size += t.steps[len(t.steps)-1].size
	}
	for i := range s.calls {
		s.size += callSize + len(s.calls[i].data)
	}
	if s.size > TapeMax && s.failure.Kind == consensus.NoFailure {
		s.failure = consensus.Failure{Kind: consensus.Halted,
			Text: phrase.Format("{1} has sent, received and written more than {2} MiB since its start; a shorter run has room", n.id.String(), TapeMax>>20)}
	}
	t.steps = append(t.steps, s)
	if s.failure.Kind == consensus.NoFailure {
		t.module.keepProcess(p)
	} else {
		p.instance.Close()
	}
}

// process returns a process that has run all steps of the tape. If there is none, a new one repeats them.
func (t *tape) process() (*process, error) {
	if p := t.module.takeProcess(t); p != nil {
		return p, nil
	}
	p, err := newProcess(t)
	if err != nil {
		return nil, err
	}
	n := t.newNode()
	var unused consensus.Effects
	for i := range t.steps {
		n.begin(&t.steps[i].input, &unused)
		p.run(&t.steps[i].input, &n)
		n.notes.flush(n.id, &unused)
		unused.Reset()
	}
	return p, nil
}
