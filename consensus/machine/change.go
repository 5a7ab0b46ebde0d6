package machine

import (
	"strings"

	"parley/consensus"
)

// Changes returns a consensus.MachineType.ChangeOf that asks describe about each valid command that is not ReadOnly.
func Changes(info *consensus.MachineInfo, describe func(Command) consensus.Change) func(string) consensus.Change {
	return func(command string) consensus.Change {
		var c Command
		if info.IsRead(command) || c.Parse(info, []byte(command)) != "" {
			return consensus.Change{}
		}
		if c.Name == Expire.Name {
			return consensus.Change{IsConfirmedBy: IsOK}
		}
		return describe(c)
	}
}

// IsOK reports whether a response is OK.
func IsOK(response string) bool { return response == OK }

// IsWord reports whether a response is a single word, such as OK, a number or a name. A refusal is a sentence.
func IsWord(response string) bool { return !strings.Contains(response, " ") }

// HasFormat returns a function that reports whether a response has one of the formats.
func HasFormat(formats ...string) func(response string) bool {
	return func(response string) bool {
		_, _, ok := consensus.TextFormats(formats).Decode(response)
		return ok
	}
}
