package plugin

import (
	"errors"
	"strings"

	"parley/consensus"
	"parley/internal/phrase"
)

// process is a running instance of an engine.
type process struct {
	tape      *tape
	instance  Instance
	random    consensus.Rand     // for WASI
	sleptTime consensus.Duration // how far WASI's clock is ahead of the node's

	// These belong to the step that is running.
	nodeState     *nodeState
	now           consensus.Time
	recordedCalls []importCall
	callCount     int // the number of calls of imports
	byteCount     int // the number of bytes that imports have read or written
	failure       consensus.Failure
}

func newProcess(t *tape) (p *process, err error) {
	p = &process{tape: t, random: consensus.Rand(t.config.Seed)}
	p.instance, err = t.module.program.Instantiate(p.handleImport)
	return p, err
}

// runStep makes a call into the plugin. It returns the calls of imports that have changed n or its effects.
func (p *process) runStep(call *exportCall, n *nodeState) ([]importCall, consensus.Failure) {
	p.nodeState, p.now = n, call.now
	p.recordedCalls, p.callCount, p.byteCount = nil, 0, 0
	printedBefore := n.outputBytes
	if trap := p.callExport(call); trap != nil && !p.hasFailed() {
		p.failAfterTrap(trap, call.export)
	}
	if p.failure.Kind == consensus.Trapped {
		p.failure.Text = describeTrap(n.outputSince(printedBefore), p.failure.Text)
	}
	p.nodeState = nil
	return p.recordedCalls, p.failure
}

// callExport refills the fuel, and calls a function of the plugin. The error is a trap.
func (p *process) callExport(call *exportCall) error {
	p.instance.SetFuel(StepFuel)
	if call.export == exportStart && p.tape.module.layout.hasInitialize {
		if trap := p.instance.Call(exportInitialize); trap != nil {
			return trap
		}
	}
	return p.instance.Call(call.export, call.args[:call.argCount]...)
}

// failAfterTrap ends the step. The trap crashes the node, or halts the run if the engine has used up its fuel.
func (p *process) failAfterTrap(trap error, export string) {
	if p.instance.Fuel() >= 0 {
		p.fail(consensus.Trapped, trap)
		return
	}
	p.fail(consensus.Halted, phrase.Errorf(
		"{1} did not finish a step within {2}. Look for an infinite loop: an engine must return, and use a timer to wait.",
		p.nodeState.id.String(), export))
}

// describeTrap puts the output of a step before the text of its trap. If the output has a panic message of Go or Rust,
// it keeps only the part from that message on, which has the location of the panic.
func describeTrap(printed, trap string) string {
	printed = strings.TrimSpace(printed)
	for _, beginning := range []string{"panic: ", "fatal error: ", "panicked at "} {
		if i := strings.Index(printed, beginning); i >= 0 {
			printed = printed[i:]
			break
		}
	}
	text := phrase.Clip(sanitize(printed), consensus.FailureTextMax*3/4) + "\n" + trap
	return phrase.Clip(strings.TrimSpace(text), consensus.FailureTextMax)
}

func (p *process) hasFailed() bool { return p.failure.Kind != consensus.NoFailure }

// fail ends the step. It takes away the engine's fuel, so the engine traps in its next call or loop.
func (p *process) fail(kind consensus.FailureKind, cause error) {
	if !p.hasFailed() {
		p.failure = consensus.Failure{Kind: kind, Text: phrase.Of(cause)}
	}
	p.instance.SetFuel(-1)
}

// handleImport handles a call of an import. It is the Host of the instance.
func (p *process) handleImport(importIndex int, args []uint32) uint32 {
	p.callCount++
	if p.callCount > CallsMax {
		p.fail(consensus.Halted, phrase.Errorf(
			"{1} called Parley more than {2} times in one step. Look for an infinite loop.",
			p.nodeState.id.String(), CallsMax))
	}
	if p.hasFailed() {
		return 0
	}

	f := p.tape.module.layout.hostFunctions[importIndex]
	if f.runOnProcess != nil {
		return f.runOnProcess(p, args)
	}

	c := importCall{function: f}
	copy(c.args[:], args)
	if f.elementSize > 0 {
		address := args[f.paramCount-2]
		length := args[f.paramCount-1]
		c.data = p.readMemory(address, uint64(length)*uint64(f.elementSize))
	}
	if f.trimCall != nil {
		f.trimCall(p.nodeState, &c)
	}
	return p.executeCall(c)
}

// executeCall carries out a call, and keeps it for the tape.
func (p *process) executeCall(c importCall) uint32 {
	if p.hasFailed() {
		return 0
	}
	result, err := p.nodeState.execute(&c)
	if err != nil {
		p.fail(consensus.Trapped, phrase.Errorf("invalid call to {1}: {2}", c.function.name, err))
	}
	p.recordedCalls = append(p.recordedCalls, c)
	return result
}

var errOutsideMemory = errors.New("the engine passed Parley an address outside its memory")

// chargeBytes adds size to the bytes of this step. If the sum exceeds StepBytesMax, it ends the step and returns false.
func (p *process) chargeBytes(size uint64) bool {
	if uint64(p.byteCount)+size > StepBytesMax {
		p.fail(consensus.Trapped, phrase.Errorf("the engine passed Parley more than {1} MiB in one step", StepBytesMax>>20))
		return false
	}
	p.byteCount += int(size)
	return true
}

// readMemory returns bytes of the engine's memory. If that fails, it ends the step and returns nil.
func (p *process) readMemory(address uint32, size uint64) []byte {
	if size == 0 || !p.chargeBytes(size) {
		return nil
	}
	b := make([]byte, size)
	if !p.instance.Read(address, b) {
		p.fail(consensus.Trapped, errOutsideMemory)
		return nil
	}
	return b
}

// writeMemory copies bytes into the engine's memory. If that fails, it ends the step.
func (p *process) writeMemory(address uint32, b []byte) {
	if len(b) > 0 && !p.instance.Write(address, b) {
		p.fail(consensus.Trapped, errOutsideMemory)
	}
}
