package machine

import (
	"bytes"
	"slices"
	"strings"
	"unicode/utf8"

	"parley/consensus"
	"parley/internal/phrase"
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
	name, rest := CutWord(command)
	if len(name) == 0 {
		return consensus.FillFormat(emptyCommand, commandNames(info))
	}
	for i := range info.Commands {
		if matchesName(name, info.Commands[i].Name) {
			*c = Command{Name: info.Commands[i].Name}
			return c.parseArguments(&info.Commands[i], rest)
		}
	}
	return consensus.FillFormat(unknownCommand, commandNames(info))
}

// CheckArguments returns an error that shows the right form if Parse would refuse the arguments of a command. Unlike a
// response, the error is a phrase, so it can be translated without a run.
func CheckArguments(info *consensus.CommandInfo, command string) error {
	var c Command
	_, arguments := CutWord([]byte(command))
	if rest, ok := c.parseRequired(info.Params, arguments); !ok || !c.parseOptional(info.Params, rest) {
		return phrase.Errorf("write this command as {1}", info.Usage())
	}

	for i := range info.Params {
		p := &info.Params[i]
		if c.parseValue(i, p) == "" {
			continue
		}

		usage := info.Usage()
		name := strings.ToUpper(p.Name)
		limit := FormatNumber(p.Max)
		if p.Kind == consensus.ParamNumber {
			return phrase.Errorf("in {1}, {2} must be a whole number up to {3}", usage, name, limit)
		}
		return phrase.Errorf("in {1}, {2} must be text of at most {3} bytes", usage, name, limit)
	}
	return nil
}

// parseArguments reads and checks the arguments of a command.
func (c *Command) parseArguments(info *consensus.CommandInfo, rest []byte) (problem string) {
	rest, ok := c.parseRequired(info.Params, rest)
	if !ok {
		return usageSentence(info)
	}
	if ok := c.parseOptional(info.Params, rest); !ok {
		return usageSentence(info)
	}
	for i := range info.Params {
		if problem := c.parseValue(i, &info.Params[i]); problem != "" {
			return problem
		}
	}
	return ""
}

// parseRequired reads the arguments without a keyword, and returns the text after them. It returns false if one is missing.
func (c *Command) parseRequired(params []consensus.ParamInfo, text []byte) (rest []byte, ok bool) {
	rest = text
	for i := range params {
		p := &params[i]
		if p.Keyword != "" { // the optional parameters begin here
			break
		}
		if p.Kind == consensus.ParamWords {
			c.Words[i], rest = bytes.TrimFunc(rest, isSeparator), nil
		} else {
			c.Words[i], rest = CutWord(rest)
		}
		if len(c.Words[i]) == 0 {
			return nil, false
		}
	}
	return rest, true
}

// parseOptional reads the arguments that begin with a keyword. It returns false if a keyword is unknown or repeated,
// or lacks its value.
func (c *Command) parseOptional(params []consensus.ParamInfo, text []byte) bool {
	for word, rest := CutWord(text); len(word) > 0; word, rest = CutWord(rest) {
		i := slices.IndexFunc(params, func(p consensus.ParamInfo) bool { return matchesName(word, p.Keyword) })
		if i < 0 || c.Words[i] != nil {
			return false
		}
		if params[i].Kind != consensus.ParamFlag {
			word, rest = CutWord(rest)
		}
		if len(word) == 0 {
			return false
		}
		c.Words[i] = word
	}
	return true
}

// parseValue reads argument i as a number or as text. It returns what is wrong with the argument, or "".
func (c *Command) parseValue(i int, p *consensus.ParamInfo) (problem string) {
	switch {
	case c.Words[i] == nil || p.Max == 0: // left out, or without a limit
		return ""
	case p.Kind == consensus.ParamNumber:
		return c.parseNumber(i, p)
	}
	return WhyInvalidText(p, c.Words[i])
}

// WhyInvalidText returns why a text does not fit a parameter that has a limit, or "".
func WhyInvalidText(p *consensus.ParamInfo, text []byte) (problem string) {
	switch {
	case int64(len(text)) > p.Max:
		return consensus.FillFormat(textTooLong, p.Name, FormatNumber(p.Max))
	case !utf8.Valid(text):
		return consensus.FillFormat(invalidText, p.Name)
	}
	return ""
}

// parseNumber stores the value of argument i in Numbers, or returns what is wrong with it.
func (c *Command) parseNumber(i int, p *consensus.ParamInfo) (problem string) {
	word := c.Words[i]
	if len(word) > 1 && word[0] == '-' {
		return consensus.FillFormat(negativeNumber, p.Name)
	}
	for _, digit := range word {
		if digit < '0' || digit > '9' {
			return consensus.FillFormat(invalidNumber, p.Name)
		}
		c.Numbers[i] = c.Numbers[i]*10 + int64(digit-'0')
		if c.Numbers[i] > p.Max {
			return consensus.FillFormat(numberTooLarge, p.Name, FormatNumber(p.Max))
		}
	}
	return ""
}

// usageSentence explains how a command is written: "set takes a key and a value: set KEY VALUE".
func usageSentence(c *consensus.CommandInfo) string {
	var required []string
	for i := range c.Params {
		if c.Params[i].Keyword == "" {
			required = append(required, c.Params[i].Description)
		}
	}
	if len(required) == 0 {
		return consensus.FillFormat(takesNothing, c.Name, c.Usage())
	}
	return consensus.FillFormat(takesArguments, c.Name, joinWords(required, "and"), c.Usage())
}

// commandNames lists the commands of a machine: "set, get or delete".
func commandNames(info *consensus.MachineInfo) string {
	var names []string
	for i := range info.Commands {
		names = append(names, info.Commands[i].Name)
	}
	return joinWords(names, "or")
}

// joinWords joins one or more words: "a, b and c".
func joinWords(words []string, conjunction string) string {
	last := len(words) - 1
	if last == 0 {
		return words[0]
	}
	return strings.Join(words[:last], ", ") + " " + conjunction + " " + words[last]
}

// matchesName reports whether a word is this name. An upper-case name may also be written in lower case.
func matchesName(word []byte, name string) bool {
	if len(word) != len(name) {
		return false
	}
	for i, c := range word {
		isLowerCaseOfName := c >= 'a' && c <= 'z' && c-'a'+'A' == name[i]
		if c != name[i] && !isLowerCaseOfName {
			return false
		}
	}
	return true
}

// CutWord returns the first word of b, and what follows it. It need not decode UTF-8, because all separators are ASCII.
func CutWord(b []byte) (word, rest []byte) {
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

// isSeparator reports whether r separates words. All ASCII control characters are separators, so they never get
// from a client's command into a response.
func isSeparator(r rune) bool { return r <= ' ' || r == asciiDelete }

const asciiDelete = 0x7f
