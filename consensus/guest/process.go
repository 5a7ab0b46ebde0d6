package guest

import (
	"errors"
	"strings"

	"parley/consensus"
	"parley/consensus/phrase"
)

// process is a running instance of an engine.
type process struct {
	tape     *tape
	instance Instance
	random   consensus.Rand     // for WASI
	slept    consensus.Duration // how far WASI's clock is ahead of the node's

	// These belong to the step that is running.
	node      *node
	now       consensus.Time
	calls     []call
	callCount int // the number of calls of imports
	byteCount int // the number of bytes that imports have read or written
	failure   consensus.Failure
}

func newProcess(t *tape) (p *process, err error) {
	p = &process{tape: t, random: consensus.Rand(t.config.Seed)}
	p.instance, err = t.module.program.Instantiate(p.handleImport)
	return p, err
}

// run gives the engine an input. It returns the calls that have changed n or its effects.
func (p *process) run(x *input, n *node) ([]call, consensus.Failure) {
	p.node, p.now, p.calls, p.callCount, p.byteCount = n, x.now, nil, 0, 0
	printedBefore := n.printedBytes
	p.instance.SetFuel(StepFuel)
	var trap error
	if x.export == exportStart && p.tape.module.layout.initializes {
		trap = p.instance.Call(exportInitialize)
	}
	if trap == nil {
		trap = p.instance.Call(x.export, x.args[:x.count]...)
	}
	switch {
	case trap == nil, p.failure.Kind != consensus.NoFailure:
	case p.instance.Fuel() < 0:
		p.fail(consensus.Halted, phrase.Errorf("{1} did not finish a step in {2}. Look for a loop without an end: an engine must return, and wait with a timer.",
			n.id.String(), x.export))
	default:
		p.fail(consensus.Trapped, trap)
	}
	if p.failure.Kind == consensus.Trapped {
		printedInStep := n.printed[max(0, len(n.printed)-(n.printedBytes-printedBefore)):]
		p.failure.Text = describeTrap(printedInStep, p.failure.Text)
	}
	p.node = nil
	return p.calls, p.failure
}

// describeTrap puts the output of a step before the text of its trap. The runtimes of Go and Rust print the place of a
// panic, so the output is kept from there on.
func describeTrap(printed, trap string) string {
	printed = strings.TrimSpace(printed)
	for _, beginning := range []string{"panic: ", "fatal error: ", "panicked at "} {
		if i := strings.Index(printed, beginning); i >= 0 {
			printed = printed[i:]
			break
		}
	}
	text := phrase.Clip(readable(printed), consensus.FailureTextMax*3/4) + "\n" + trap
	return phrase.Clip(strings.TrimSpace(text), consensus.FailureTextMax)
}

// fail ends the step. The engine has no fuel left, so it traps in its next call or loop.
func (p *process) fail(kind consensus.FailureKind, why error) {
	if p.failure.Kind == consensus.NoFailure {
		p.failure = consensus.Failure{Kind: kind, Text: phrase.Of(why)}
	}
	p.instance.SetFuel(-1)
}

// handleImport handles a call of import number i. It is the Host of the instance.
func (p *process) handleImport(i int, args []uint32) uint32 {
	if p.callCount++; p.callCount > CallsMax {
		p.fail(consensus.Halted, phrase.Errorf("{1} called Parley more than {2} times in one step. Look for a loop without an end.", p.node.id.String(), CallsMax))
	}
	if p.failure.Kind != consensus.NoFailure {
		return 0
	}
	f := p.tape.module.layout.functions[i]
	if f.direct != nil {
		return f.direct(p, args)
	}
	c := call{function: f}
	copy(c.args[:], args)
	if f.unit > 0 {
		c.data = p.read(args[f.params-2], uint64(args[f.params-1])*uint64(f.unit))
	}
	if f.shorten != nil {
		f.shorten(p.node, &c)
	}
	return p.do(c)
}

// do carries out a call, and keeps it for the tape.
func (p *process) do(c call) uint32 {
	if p.failure.Kind != consensus.NoFailure {
		return 0
	}
	result, err := p.node.do(&c)
	if err != nil {
		p.fail(consensus.Trapped, phrase.Errorf("a wrong call of {1}: {2}", c.function.name, err))
	}
	p.calls = append(p.calls, c)
	return result
}

var errOutside = errors.New("the engine gave Parley an address outside its memory")

// countBytes counts bytes that the step moves. If they exceed StepBytesMax, it ends the step and returns false.
func (p *process) countBytes(size uint64) bool {
	if uint64(p.byteCount)+size > StepBytesMax {
		p.fail(consensus.Trapped, phrase.Errorf("the engine gave Parley more than {1} MiB in one step", StepBytesMax>>20))
		return false
	}
	p.byteCount += int(size)
	return true
}

// read returns bytes of the engine's memory. If that fails, it ends the step and returns nil.
func (p *process) read(address uint32, size uint64) []byte {
	if size == 0 || !p.countBytes(size) {
		return nil
	}
	b := make([]byte, size)
	if !p.instance.Read(address, b) {
		p.fail(consensus.Trapped, errOutside)
		return nil
	}
	return b
}

// write copies bytes into the engine's memory. If that fails, it ends the step.
func (p *process) write(address uint32, b []byte) {
	if len(b) > 0 && !p.instance.Write(address, b) {
		p.fail(consensus.Trapped, errOutside)
	}
}
