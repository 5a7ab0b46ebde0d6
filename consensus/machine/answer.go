package machine

import (
	"slices"
	"strconv"

	"parley/consensus"
)

// commonAnswers has the formats of the problems that Command.Parse and Leases.ExpireDeadline return.
var (
	commonAnswers consensus.TextFormats

	emptyCommand    = commonAnswers.Declare("the command is empty: say {commands…}")
	noCommand       = commonAnswers.Declare("there is no such command: say {commands…}")
	takesNothing    = commonAnswers.Declare("{1} stands alone: {2…}")
	takesArguments  = commonAnswers.Declare("{1} takes {2…}: {3…}")
	textTooLong     = commonAnswers.Declare("the {parameter} is too long: at most {1} bytes")
	invalidText     = commonAnswers.Declare("the {parameter} is not valid UTF-8 text")
	negativeNumber  = commonAnswers.Declare("the {parameter} cannot be negative")
	invalidNumber   = commonAnswers.Declare("the {parameter} is not a whole number")
	numberTooLarge  = commonAnswers.Declare("the {parameter} is too large: at most {1}")
	invalidDeadline = commonAnswers.Declare("a deadline is written NAME@NUMBER")
	noDeadline      = commonAnswers.Declare("there is no such deadline: it was renewed or has ended")
)

// CommonAnswers returns the formats with which the consensus.MachineInfo.Answers of every machine begin.
func CommonAnswers() consensus.TextFormats { return slices.Clip(commonAnswers) }

// Answer is a buffer that a machine reuses for its answers. It also counts the work for them.
type Answer struct {
	buffer []byte
	work   int
}

// AddWork counts work that grows with the state or the command, such as a loop over all rows. The unit is that of consensus.MachineWorkMax.
func (a *Answer) AddWork(units int) { a.work += units }

// TakeWork implements consensus.WorkCounter.
func (a *Answer) TakeWork() (units int) {
	units, a.work = a.work, 0
	return units
}

// Reply returns an answer, which is valid until the next call. The answer is a format of consensus.MachineInfo.Answers
// with its values. Without values, it may be any text, such as a value that a client has stored. Reply is not inlined,
// because its many calls would make the download larger.
//
//go:noinline
func (a *Answer) Reply(format string, values ...string) []byte {
	a.buffer = consensus.AppendFormat(a.buffer[:0], format, values...)
	return a.buffer
}

// OK is the answer to a command that changed the state and has no other result.
const OK = "ok"

// FormatNumber returns a number as text.
func FormatNumber(n int64) string { return strconv.FormatInt(n, 10) }
