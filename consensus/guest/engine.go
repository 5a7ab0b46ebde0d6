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

// engine implements consensus.Engine. It is a position on a tape, and the state of the node at that position.
type engine struct {
	tape      *tape
	stepsDone int
	node      node
}

// tape records the steps of a node since its start.
type tape struct {
	module *Module
	config consensus.Config // its Machine is only cloned, and never gets a command

	mu    sync.Mutex
	steps []step
}

// step is an input, and what the engine did with it.
type step struct {
	input
	calls     []call
	failure   consensus.Failure
	tapeBytes int // the size of the tape up to and including this step
}

// The bytes that a step and a call add to the size of a tape, without their data.
const (
	stepOverhead = 160
	callOverhead = 64
)

// input is a call of an exported function.
type input struct {
	export   string
	args     [5]uint32
	argCount int
	now      consensus.Time
	data     string
}

// inputFor returns the call for an input of the World. It returns false if own engines get no such input.
func inputFor(in *consensus.Input, c *consensus.Config) (exportCall input, ok bool) {
	newInput := func(export string, data []byte, args ...uint32) input {
		exportCall := input{export: export, argCount: len(args), now: in.Now, data: string(data)}
		copy(exportCall.args[:], args)
		return exportCall
	}
	switch in.Kind {
	case consensus.InputStart:
		return newInput(exportStart, in.Disk, uint32(c.ID), uint32(c.Nodes.Len()), uint32(c.Seed), uint32(len(in.Disk))), true
	case consensus.InputMessage:
		m := &in.Message
		kind := uint32(m.Kind-consensus.KindEngine) + 1 // Engines count kinds from 1.
		return newInput(exportMessage, m.Data, uint32(m.From), kind, uint32(m.Term), uint32(m.Flags), uint32(len(m.Data))), true
	case consensus.InputTimer:
		return newInput(exportTimer, nil, uint32(in.Timer)), true
	case consensus.InputRequest:
		r := &in.Request
		return newInput(exportRequest, r.Command, uint32(r.Client), r.Seq, uint32(len(r.Command))), true
	}
	return input{}, false
}

// Step replays the next step from the tape, or runs the engine if the tape does not have it. If the step fails, out has
// only the Failure.
func (e *engine) Step(in *consensus.Input, out *consensus.Effects) {
	exportCall, ok := inputFor(in, &e.tape.config)
	if !ok {
		return
	}
	t := e.tape
	t.mu.Lock()
	defer t.mu.Unlock()
	e.node.beginStep(&exportCall, out)
	if e.stepsDone < len(t.steps) && t.steps[e.stepsDone].input != exportCall { // The input differs: continue on a new tape.
		e.tape = &tape{module: t.module, config: t.config, steps: slices.Clip(t.steps[:e.stepsDone])}
	}
	if e.stepsDone == len(e.tape.steps) {
		e.tape.recordStep(exportCall, &e.node)
	} else {
		for i := range t.steps[e.stepsDone].calls {
			e.node.execute(&t.steps[e.stepsDone].calls[i])
		}
	}
	if failure := e.tape.steps[e.stepsDone].failure; failure.Kind != consensus.NoFailure {
		out.Reset()
		out.Failure = failure
		return
	}
	e.stepsDone++
	if in.Kind == consensus.InputMessage {
		e.node.notes.countVote(&in.Message)
	}
	e.node.notes.flush(t.config.ID, out)
}

func (e *engine) Clone() consensus.Engine {
	return &engine{tape: e.tape, stepsDone: e.stepsDone, node: e.node.clone()}
}

func (t *tape) newNode() node {
	return node{id: t.config.ID, nodes: t.config.Nodes, machineInfo: t.config.Info, machine: t.config.Machine.Clone()}
}

// recordStep runs the engine for one more step, and adds the step to the tape. n is the node after the steps so far.
func (t *tape) recordStep(in input, n *node) {
	s := step{input: in}
	p, err := t.acquireProcess()
	if err != nil {
		s.failure = consensus.Failure{Kind: consensus.Halted, Text: phrase.Format("{1} could not start its engine: {2}", n.id.String(), err)}
		t.steps = append(t.steps, s)
		return
	}
	s.calls, s.failure = p.runStep(&in, n)
	s.tapeBytes = stepOverhead + len(in.data)
	if len(t.steps) > 0 {
		s.tapeBytes += t.steps[len(t.steps)-1].tapeBytes
	}
	for i := range s.calls {
		s.tapeBytes += callOverhead + len(s.calls[i].data)
	}
	if s.tapeBytes > TapeMax && s.failure.Kind == consensus.NoFailure {
		s.failure = consensus.Failure{Kind: consensus.Halted,
			Text: phrase.Format("{1} has sent, received and written more than {2} MiB since its start; a shorter run has room", n.id.String(), TapeMax>>20)}
	}
	t.steps = append(t.steps, s)
	if s.failure.Kind == consensus.NoFailure {
		t.module.putIdleProcess(p)
	} else {
		p.instance.Close()
	}
}

// acquireProcess returns a process that has run all steps of the tape. If none is idle, a new process replays the steps.
func (t *tape) acquireProcess() (*process, error) {
	if p := t.module.takeIdleProcess(t); p != nil {
		return p, nil
	}
	p, err := newProcess(t)
	if err != nil {
		return nil, err
	}
	n := t.newNode()
	var discarded consensus.Effects
	for i := range t.steps {
		n.beginStep(&t.steps[i].input, &discarded)
		p.runStep(&t.steps[i].input, &n)
		n.notes.flush(n.id, &discarded)
		discarded.Reset()
	}
	return p, nil
}
