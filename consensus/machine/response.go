package machine

import (
	"slices"
	"strconv"

	"parley/consensus"
)

// commonResponses lists the error answers that all machines share. Command.Parse and Leases.ExpireDeadline return them.
// A placeholder stands for one word, or for any text if its name ends with "…". Placeholders are filled in order.
var (
	commonResponses consensus.TextFormats

	emptyCommand    = commonResponses.Declare("the command is empty: say {commands…}")
	unknownCommand  = commonResponses.Declare("there is no such command: say {commands…}")
	takesNothing    = commonResponses.Declare("{1} stands alone: {2…}") // the command, its usage
	takesArguments  = commonResponses.Declare("{1} takes {2…}: {3…}")   // the command, its parameters, its usage
	textTooLong     = commonResponses.Declare("the {parameter} is too long: at most {1} bytes")
	invalidText     = commonResponses.Declare("the {parameter} is not valid UTF-8 text")
	negativeNumber  = commonResponses.Declare("the {parameter} cannot be negative")
	invalidNumber   = commonResponses.Declare("the {parameter} is not a whole number")
	numberTooLarge  = commonResponses.Declare("the {parameter} is too large: at most {1}")
	invalidDeadline = commonResponses.Declare("a deadline is written NAME@NUMBER")
	unknownDeadline = commonResponses.Declare("there is no such deadline: it was renewed or has ended")
)

// CommonResponses returns the formats that all machines share. Each machine appends its own to get
// consensus.MachineInfo.Responses.
func CommonResponses() consensus.TextFormats { return slices.Clip(commonResponses) }

// ResponseBuffer is a buffer that a machine reuses for its responses. It also counts the work for them.
type ResponseBuffer struct {
	buffer []byte
	work   int
}

// AddWork counts work that grows with the state or the command, such as a loop over all rows. The unit is that of
// consensus.MachineWorkMax.
func (a *ResponseBuffer) AddWork(units int) { a.work += units }

// TakeWork implements consensus.WorkCounter.
func (a *ResponseBuffer) TakeWork() (units int) {
	units, a.work = a.work, 0
	return units
}

// Reply fills a format of consensus.MachineInfo.Responses with values. The result is valid until the next call.
// Without values, format is copied unchanged, so it may be any text, such as a value that a client has stored.
// The method is not inlined, because its many calls would make the download larger.
//
//go:noinline
func (a *ResponseBuffer) Reply(format string, values ...string) []byte {
	a.buffer = consensus.AppendFormat(a.buffer[:0], format, values...)
	return a.buffer
}

// OK is the response to a command that changed the state and has no other result.
const OK = "ok"

// FormatNumber returns a number as text.
func FormatNumber(n int64) string { return strconv.FormatInt(n, 10) }
