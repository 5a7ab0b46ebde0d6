package plugin

import (
	"slices"
	"sync"

	"parley/consensus"
	"parley/internal/phrase"
)

// New returns an engine for one node, which runs the plugin: the module's WebAssembly code.
// It is the function for spec.Algorithm.New.
func (m *Module) New(c consensus.Config) consensus.Engine {
	t := &tape{module: m, config: c}
	return &engine{tape: t, nodeState: t.newNodeState()}
}

// engine implements consensus.Engine. It is a position on a tape, and the state of the node at that position.
type engine struct {
	tape      *tape
	stepsDone int
	nodeState nodeState
}

// tape records the steps of a node since its start.
type tape struct {
	module *Module
	config consensus.Config // its Machine is only cloned, and is never modified

	mu    sync.Mutex
	steps []step
}

// step is a call into the plugin, and the calls that the plugin made in response.
type step struct {
	exportCall
	importCalls []importCall
	failure     consensus.Failure
	tapeBytes   int // the size of the tape up to and including this step
}

// The bytes that a step and an importCall add to the size of a tape, without their data.
const (
	stepOverhead = 160
	callOverhead = 64
)

// exportCall is a call from the host to a function that the plugin exports.
type exportCall struct {
	export   string
	args     [5]uint32
	argCount int
	now      consensus.Time
	data     string
}

// exportCallFor returns the call for an input of the World. It returns false if plugins get no such input.
func exportCallFor(in *consensus.Input, c *consensus.Config) (call exportCall, ok bool) {
	newCall := func(export string, data []byte, args ...uint32) exportCall {
		call := exportCall{export: export, argCount: len(args), now: in.Now, data: string(data)}
		copy(call.args[:], args)
		return call
	}
	switch in.Kind {
	case consensus.InputStart:
		return newCall(exportStart, in.Disk, uint32(c.ID), uint32(c.Nodes.Len()), uint32(c.Seed), uint32(len(in.Disk))), true
	case consensus.InputMessage:
		m := &in.Message
		kind := uint32(m.Kind-consensus.KindEngine) + 1 // Plugins count kinds from 1.
		return newCall(exportMessage, m.Data, uint32(m.From), kind, uint32(m.Term), uint32(m.Flags), uint32(len(m.Data))), true
	case consensus.InputTimer:
		return newCall(exportTimer, nil, uint32(in.Timer)), true
	case consensus.InputRequest:
		r := &in.Request
		return newCall(exportRequest, r.Command, uint32(r.Client), r.Seq, uint32(len(r.Command))), true
	}
	return exportCall{}, false
}

// Step replays the next step from the tape, or runs the plugin if the tape does not have it. If the step fails, out has
// only the Failure.
func (e *engine) Step(in *consensus.Input, out *consensus.Effects) {
	call, ok := exportCallFor(in, &e.tape.config)
	if !ok {
		return
	}

	sharedTape := e.tape
	sharedTape.mu.Lock()
	defer sharedTape.mu.Unlock()

	e.nodeState.beginStep(&call, out)
	printedBefore := e.nodeState.outputBytes
	switch {
	case e.stepsDone == len(sharedTape.steps):
		sharedTape.recordStep(call, &e.nodeState)
	case sharedTape.steps[e.stepsDone].exportCall == call:
		sharedTape.steps[e.stepsDone].replay(&e.nodeState)
	default: // A clone got a different input here. The new tape needs no lock, because no clone shares it yet.
		e.tape = sharedTape.fork(e.stepsDone)
		e.tape.recordStep(call, &e.nodeState)
	}

	if failure := e.tape.steps[e.stepsDone].failure; failure.Kind != consensus.NoFailure {
		out.Reset()
		out.Failure = failure
		return
	}
	e.stepsDone++

	if e.nodeState.tracesOutput {
		out.Output = sanitize(e.nodeState.outputSince(printedBefore))
	}

	// The vote is counted before flush, so that it is reported in the step that received it.
	if in.Kind == consensus.InputMessage {
		e.nodeState.notes.countVote(&in.Message)
	}
	e.nodeState.notes.flush(sharedTape.config.ID, out)
}

func (e *engine) Clone() consensus.Engine {
	return &engine{tape: e.tape, stepsDone: e.stepsDone, nodeState: e.nodeState.clone()}
}

func (t *tape) newNodeState() nodeState {
	return nodeState{id: t.config.ID, nodes: t.config.Nodes, machineInfo: t.config.Info, machine: t.config.Machine.Clone()}
}

// fork returns a new tape that has the first stepCount steps of t.
func (t *tape) fork(stepCount int) *tape {
	return &tape{module: t.module, config: t.config, steps: slices.Clip(t.steps[:stepCount])}
}

// replay repeats the recorded calls of a step on n, without running the plugin.
func (s *step) replay(n *nodeState) {
	for i := range s.importCalls {
		n.execute(&s.importCalls[i])
	}
}

// recordStep runs the plugin for one more step, and adds the step to the tape. n is the state after the steps so far.
func (t *tape) recordStep(call exportCall, n *nodeState) {
	s := step{exportCall: call}
	p, err := t.acquireProcess()
	if err != nil {
		s.failure = consensus.Failure{Kind: consensus.Halted,
			Text: phrase.Format("{1} could not start its engine: {2}", n.id.String(), err)}
		t.steps = append(t.steps, s)
		return
	}
	s.importCalls, s.failure = p.runStep(&call, n)
	s.tapeBytes = t.sizeWith(&s)
	if s.tapeBytes > TapeBytesMax && s.failure.Kind == consensus.NoFailure {
		s.failure = consensus.Failure{Kind: consensus.Halted,
			Text: phrase.Format("{1} has sent, received and written more than {2} MiB since it started; try a shorter run",
				n.id.String(), TapeBytesMax>>20)}
	}
	t.steps = append(t.steps, s)
	if s.failure.Kind == consensus.NoFailure {
		t.module.putIdleProcess(p)
	} else {
		p.instance.Close()
	}
}

// sizeWith returns the size in bytes that the tape has with one more step.
func (t *tape) sizeWith(s *step) int {
	size := stepOverhead + len(s.data)
	if len(t.steps) > 0 {
		size += t.steps[len(t.steps)-1].tapeBytes
	}
	for i := range s.importCalls {
		size += callOverhead + len(s.importCalls[i].data)
	}
	return size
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
	n := t.newNodeState()
	var discarded consensus.Effects
	for i := range t.steps {
		n.beginStep(&t.steps[i].exportCall, &discarded)
		p.runStep(&t.steps[i].exportCall, &n)
		n.notes.flush(n.id, &discarded)
		discarded.Reset()
	}
	return p, nil
}
