package consensus

// A node that starts or catches up applies its whole log in one step, and a command may visit thousands of rows. A host
// cannot interrupt a step. So the work of the state machine is counted by a fixed rule, and bounded for each step.

// MachineWorkMax is how much work a state machine may do in one step of a node. A unit is about 100 ns.
const MachineWorkMax = 200_000

// TooMuchWorkText is the Failure.Text of a step that exceeds MachineWorkMax.
const TooMuchWorkText = "A node would have to apply too many costly commands at once. Give the state machine fewer entries."

const (
	// freeWorkPerCommand is the part of each command's work that is not counted, so ordinary commands never reach the limit.
	freeWorkPerCommand = 16
	// responseBytesPerWork is how many bytes of a response count as one unit of work.
	responseBytesPerWork = 64
)

// WorkCounter is a Machine with commands whose work grows with its state or with their length.
type WorkCounter interface {
	// TakeWork returns the work since its last call, in the unit of MachineWorkMax.
	TakeWork() int
}

// meteredMachine is a Machine that counts its work against the budget of a step.
type meteredMachine struct {
	Machine
	out        *Effects
	workInStep int
}

// Metered returns the Machine through which an engine applies commands to m in this step. Once the work exceeds
// MachineWorkMax, that Machine skips further commands and ends the run with the failure Halted.
func (e *Effects) Metered(m Machine) Machine {
	e.metered.Machine, e.metered.out = m, e
	return &e.metered
}

// Apply implements Machine.
func (m *meteredMachine) Apply(command []byte) []byte {
	if m.workInStep > MachineWorkMax {
		m.out.Failure = Failure{Kind: Halted, Text: TooMuchWorkText}
		return nil
	}
	result := m.Machine.Apply(command)
	work := len(result) / responseBytesPerWork
	if counter, ok := m.Machine.(WorkCounter); ok {
		work += counter.TakeWork()
	}
	m.workInStep += max(work-freeWorkPerCommand, 0)
	return result
}
