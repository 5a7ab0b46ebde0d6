package machine

import (
	"slices"
	"strconv"

	"parley/consensus"
)

// commonAnswers lists the error answers that all machines share. Command.Parse and Leases.ExpireDeadline return them.
// A placeholder stands for one word, or for any text if its name ends with "…". Placeholders are filled in order.
var (
	commonAnswers consensus.TextFormats

	emptyCommand    = commonAnswers.Declare("the command is empty: say {commands…}")
	unknownCommand  = commonAnswers.Declare("there is no such command: say {commands…}")
	takesNothing    = commonAnswers.Declare("{1} stands alone: {2…}") // the command, its usage
	takesArguments  = commonAnswers.Declare("{1} takes {2…}: {3…}")   // the command, its parameters, its usage
	textTooLong     = commonAnswers.Declare("the {parameter} is too long: at most {1} bytes")
	invalidText     = commonAnswers.Declare("the {parameter} is not valid UTF-8 text")
	negativeNumber  = commonAnswers.Declare("the {parameter} cannot be negative")
	invalidNumber   = commonAnswers.Declare("the {parameter} is not a whole number")
	numberTooLarge  = commonAnswers.Declare("the {parameter} is too large: at most {1}")
	invalidDeadline = commonAnswers.Declare("a deadline is written NAME@NUMBER")
	unknownDeadline = commonAnswers.Declare("there is no such deadline: it was renewed or has ended")
)

// CommonAnswers returns the formats that all machines share. Each machine appends its own to get
// consensus.MachineInfo.Answers.
func CommonAnswers() consensus.TextFormats { return slices.Clip(commonAnswers) }

// AnswerBuffer is a buffer that a machine reuses for its answers. It also counts the work for them.
type AnswerBuffer struct {
	buffer []byte
	work   int
}

// AddWork counts work that grows with the state or the command, such as a loop over all rows. The unit is that of
// consensus.MachineWorkMax.
func (a *AnswerBuffer) AddWork(units int) { a.work += units }

// TakeWork implements consensus.WorkCounter.
func (a *AnswerBuffer) TakeWork() (units int) {
	units, a.work = a.work, 0
	return units
}

// Reply fills a format of consensus.MachineInfo.Answers with values. The result is valid until the next call.
// Without values, format is copied unchanged, so it may be any text, such as a value that a client has stored.
// The method is not inlined, because its many calls would make the download larger.
//
//go:noinline
func (a *AnswerBuffer) Reply(format string, values ...string) []byte {
	a.buffer = consensus.AppendFormat(a.buffer[:0], format, values...)
	return a.buffer
}

// OK is the answer to a command that changed the state and has no other result.
const OK = "ok"

// FormatNumber returns a number as text.
func FormatNumber(n int64) string { return strconv.FormatInt(n, 10) }
