package machine

import (
	"bytes"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"parley/consensus"
)

// ParamsMax is the largest number of parameters of a command.
const ParamsMax = 6

// Command is a command whose arguments fit the description of the machine.
type Command struct {
	Name string // spelled as in the description
	// Words holds the argument for each parameter, nil where it was left out. For ParamWords it is
	// the rest of the command.
	Words   [ParamsMax][]byte
	Numbers [ParamsMax]int64 // the value of each argument that is a ParamNumber
}

// Parse reads a command. If it does not fit the description, problem is a sentence that says why.
func (c *Command) Parse(info *consensus.MachineInfo, command []byte) (problem string) {
	name, rest := Cut(command)
	if len(name) == 0 {
		return "the command is empty: say " + commandNames(info)
	}
	for i := range info.Commands {
		if matchesName(name, info.Commands[i].Name) {
			*c = Command{Name: info.Commands[i].Name}
			return c.parseArguments(&info.Commands[i], rest)
		}
	}
	return "there is no such command: say " + commandNames(info)
}

// parseArguments reads and checks the arguments of a command.
func (c *Command) parseArguments(info *consensus.CommandInfo, rest []byte) (problem string) {
	for i := range info.Params {
		p := &info.Params[i]
		if p.Word != "" {
			break
		}
		if p.Kind == consensus.ParamWords {
			c.Words[i], rest = bytes.TrimFunc(rest, isSeparator), nil
		} else {
			c.Words[i], rest = Cut(rest)
		}
		if len(c.Words[i]) == 0 {
			return usageSentence(info)
		}
	}
	if !c.parseOptional(info.Params, rest) {
		return usageSentence(info)
	}
	for i := range info.Params {
		if problem := c.checkArgument(i, &info.Params[i]); problem != "" {
			return problem
		}
	}
	return ""
}

// parseOptional reads the arguments that begin with a keyword. It returns false if a keyword is unknown or repeated,
// or lacks its value.
func (c *Command) parseOptional(params []consensus.ParamInfo, text []byte) bool {
	for word, rest := Cut(text); len(word) > 0; word, rest = Cut(rest) {
		i := slices.IndexFunc(params, func(p consensus.ParamInfo) bool { return matchesName(word, p.Word) })
		if i < 0 || c.Words[i] != nil {
			return false
		}
		if params[i].Kind != consensus.ParamFlag {
			word, rest = Cut(rest)
		}
		if len(word) == 0 {
			return false
		}
		c.Words[i] = word
	}
	return true
}

// checkArgument says what is wrong with argument i, if anything. It stores the value of a number in Numbers.
func (c *Command) checkArgument(i int, p *consensus.ParamInfo) string {
	word := c.Words[i]
	switch {
	case word == nil || p.Max == 0:
	case p.Kind == consensus.ParamNumber:
		for j, digit := range word {
			switch {
			case digit == '-' && j == 0 && len(word) > 1:
				return "the " + p.Name + " cannot be negative"
			case digit < '0' || digit > '9':
				return "the " + p.Name + " is not a whole number"
			}
			c.Numbers[i] = c.Numbers[i]*10 + int64(digit-'0')
			if c.Numbers[i] > p.Max {
				return "the " + p.Name + " is too large: at most " + strconv.FormatInt(p.Max, 10)
			}
		}
	case int64(len(word)) > p.Max:
		return "the " + p.Name + " is too long: at most " + strconv.FormatInt(p.Max, 10) + " bytes"
	case !utf8.Valid(word):
		return "the " + p.Name + " is not valid UTF-8 text"
	}
	return ""
}

// usageSentence says how a command is written: "set takes a key and a value: set KEY VALUE".
func usageSentence(c *consensus.CommandInfo) string {
	var text []string
	for i := range c.Params {
		if c.Params[i].Word == "" {
			text = append(text, c.Params[i].Description)
		}
	}
	if len(text) == 0 {
		return c.Name + " stands alone: " + c.Usage()
	}
	return c.Name + " takes " + joinWords(text, "and") + ": " + c.Usage()
}

// commandNames lists the commands of a machine: "set, get or delete".
func commandNames(info *consensus.MachineInfo) string {
	var all []string
	for i := range info.Commands {
		all = append(all, info.Commands[i].Name)
	}
	return joinWords(all, "or")
}

// joinWords joins one or more words: "a, b and c".
func joinWords(words []string, conjunction string) string {
	last := len(words) - 1
	if last == 0 {
		return words[0]
	}
	return strings.Join(words[:last], ", ") + " " + conjunction + " " + words[last]
}

// matchesName reports whether a word is this name. A name in capitals may also be written in small letters.
func matchesName(word []byte, name string) bool {
	if len(word) != len(name) {
		return false
	}
	for i, c := range word {
		if c != name[i] && !(c >= 'a' && c <= 'z' && c-'a'+'A' == name[i]) {
			return false
		}
	}
	return true
}

// Cut returns the first word of b, and what follows it. It need not decode UTF-8, because all separators are ASCII.
func Cut(b []byte) (word, rest []byte) {
	for len(b) > 0 && isSeparator(rune(b[0])) {
		b = b[1:]
	}
	if len(b) == 0 {
		return nil, nil
	}
	end := 0
	for end < len(b) && !isSeparator(rune(b[end])) {
		end++
	}
	return b[:end:end], b[end:]
}

// isSeparator reports whether r separates words. Control characters do, so no answer of a machine
// contains one, whatever a client sends.
func isSeparator(r rune) bool { return r <= ' ' || r == 0x7f }

// Answer is a buffer that a machine reuses for its answers.
type Answer struct{ b []byte }

// Say joins the parts to an answer, which is valid until the next call. It is not inlined, because its many calls would
// make the download larger.
//
//go:noinline
func (a *Answer) Say(parts ...string) []byte {
	a.b = a.b[:0]
	for _, s := range parts {
		a.b = append(a.b, s...)
	}
	return a.b
}

// OK is the answer to a command that changed the state and has nothing else to say.
const OK = "ok"

// Number returns a number as text.
func Number(n int64) string { return strconv.FormatInt(n, 10) }
