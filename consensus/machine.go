package consensus

import (
	"strconv"
	"strings"
)

// Machine is a replicated state machine. It applies the committed commands of the log and
// is deterministic.
type Machine interface {
	// Apply executes one command and returns its answer, which is valid until the next call. An invalid command changes
	// nothing, and its answer is a sentence that says why. Apply keeps no reference to the command.
	Apply(command []byte) (result []byte)
	// Clone returns an independent copy. It must be cheap, because each checkpoint of a run
	// needs one.
	Clone() Machine
	// Inspect returns the contents, in a stable order.
	Inspect() []Field
}

// Saver is a Machine whose contents can be saved and loaded. Then the commands that led to
// them can be deleted.
type Saver interface {
	Machine
	// Save appends the contents to b.
	Save(b []byte) []byte
	// Load replaces the contents with what Save wrote. If b is invalid it returns false and
	// changes nothing. It keeps no reference to b.
	Load(b []byte) bool
}

// AppendContents appends the contents of a machine to b. Machines with the same contents give the same answers.
func AppendContents(b []byte, m Machine) []byte {
	if s, ok := m.(Saver); ok {
		return s.Save(b)
	}
	for _, f := range m.Inspect() {
		b = append(b, f.Group+"\x00"+f.Name+"\x00"+f.Value+"\x00"...)
	}
	return b
}

// MachineType is a kind of state machine that hosts can make.
type MachineType struct {
	Info *MachineInfo
	New  func() Machine // makes an empty one
}

// MachineInfo describes a state machine. It is data only, so that it can be sent to a page that has no machine.
//
// Some of its texts are templates: "{key}={value}" is filled with the arguments of a command.
type MachineInfo struct {
	Name        string // "kv": in scripts, links and flags
	Title       string // "Key-value store"
	Description string // what it is for, in one or two sentences
	Commands    []CommandInfo
	Groups      []GroupInfo
	// Load holds the templates of the commands that clients send as built-in load. Each command is drawn at random, so
	// a template that is listed twice is drawn twice as often. {a|b|c} is one of these words, {n} is the number of the
	// command, and {client} is the client's name.
	Load []string
	// Own holds the templates of the commands with which a member of a live room writes data under their own name. They
	// are used in order, and the last one is repeated. {name} is the member's name as one word, and {n} is the number
	// of the command.
	Own     []string
	Service ServiceInfo
}

// CommandInfo describes a command: its name and then its parameters, separated by spaces.
type CommandInfo struct {
	Name        string // "set"
	Params      []ParamInfo
	Description string // what it does and answers, in one sentence
	Refuses     string // what it refuses, as a list: "an unknown account, an overdraft"; empty: nothing
	Short       string // template of its text in a log cell: "{key}={value}"
	Reads       bool   // it changes nothing
	Clock       bool   // the leader proposes it when a deadline has passed (see Lessor); forms leave it out
	// Part is a template that names the part of the state that the command uses. Commands with different parts are
	// independent, so a history can be checked part by part. An empty Part means the whole state.
	Part string
}

// ParamKind says what a parameter takes.
type ParamKind uint8

// The kinds of parameters.
const (
	ParamWord   ParamKind = iota // one word
	ParamNumber                  // a whole number, not negative
	ParamWords                   // one or more words, up to the end of the command
	ParamFlag                    // no value: Word is present or absent
)

// ParamInfo describes a parameter. Parameters with a Word are optional. They follow all others, in any order.
type ParamInfo struct {
	Name        string // "key"; unique in its command
	Kind        ParamKind
	Word        string // the keyword before the value: "PX" in "set x 1 PX 3000"
	Example     string // a value that works, for forms
	Max         int64  // the largest value of a number (required), or the most bytes of a word (0: no limit)
	Description string // what it is, in a few words
}

// GroupInfo describes a group of the fields that Machine.Inspect returns.
type GroupInfo struct {
	Name        string // Field.Group
	Description string // what the names and values are: "each key with its value"
}

// Command returns the description of the command that a text begins with, nil if there is none.
func (m *MachineInfo) Command(text string) *CommandInfo {
	name, _ := cutWord(text)
	for i := range m.Commands {
		if m.Commands[i].Name == name {
			return &m.Commands[i]
		}
	}
	return nil
}

// Short returns the text of a command in a log cell: "x=3" for "set x 3". It returns an unknown command unchanged.
func (m *MachineInfo) Short(command string) string {
	if c := m.Command(command); c != nil && c.Short != "" {
		if s, ok := c.fill(c.Short, command); ok {
			return s
		}
	}
	return command
}

// Part returns the part of the state that a command is about; see CommandInfo.Part.
func (m *MachineInfo) Part(command string) string {
	if c := m.Command(command); c != nil {
		if s, ok := c.fill(c.Part, command); ok {
			return s
		}
	}
	return ""
}

// Usage returns how the command is written: "set KEY VALUE".
func (c *CommandInfo) Usage() string {
	s := c.Name
	for i := range c.Params {
		switch p := &c.Params[i]; {
		case p.Kind == ParamFlag:
			s += " [" + p.Word + "]"
		case p.Word != "":
			s += " [" + p.Word + " " + strings.ToUpper(p.Name) + "]"
		case p.Kind == ParamWords:
			s += " " + strings.ToUpper(p.Name) + "…"
		default:
			s += " " + strings.ToUpper(p.Name)
		}
	}
	return s
}

// Line returns the command with these values, one for each parameter. Values that are empty
// are left out; a flag is set by any value.
func (c *CommandInfo) Line(values []string) string {
	s := c.Name
	for i := range c.Params {
		p := &c.Params[i]
		if i >= len(values) || values[i] == "" {
			continue
		}
		if p.Word != "" {
			s += " " + p.Word
		}
		if p.Kind != ParamFlag {
			s += " " + values[i]
		}
	}
	return s
}

// Example returns the command with the example of each parameter that has one.
func (c *CommandInfo) Example() string {
	values := make([]string, len(c.Params))
	for i := range c.Params {
		values[i] = c.Params[i].Example
	}
	return c.Line(values)
}

// fill replaces each {name} in a template by the command's argument of that name. It reports whether all these
// arguments are present.
func (c *CommandInfo) fill(template, command string) (string, bool) {
	filled, complete := "", true
	for {
		before, name, after, found := cutPlaceholder(template)
		filled += before
		if !found {
			return filled, complete
		}
		value := c.argument(name, command)
		complete = complete && value != ""
		filled += value
		template = after
	}
}

// argument returns the argument of a command for the parameter with this name, or "" if the command has none.
func (c *CommandInfo) argument(name, command string) string {
	_, rest := cutWord(command)
	for i := range c.Params {
		p := &c.Params[i]
		word, after := cutWord(rest)
		if p.Word != "" {
			for word != "" && word != p.Word {
				word, after = cutWord(after)
			}
			if word != "" && p.Kind != ParamFlag {
				word, _ = cutWord(after)
			}
			after = rest
		} else if p.Kind == ParamWords {
			word = rest
		}
		if p.Name == name {
			return word
		}
		rest = after
	}
	return ""
}

// AppendLoadCommand appends the n-th command of the built-in load to b. The random number draw selects a template of
// Load and the choices in it.
func (m *MachineInfo) AppendLoadCommand(b []byte, n uint32, client NodeID, draw uint64) []byte {
	if len(m.Load) == 0 {
		return b
	}
	line := m.Load[draw>>2%uint64(len(m.Load))]
	for {
		before, word, after, found := cutPlaceholder(line)
		b = append(b, before...)
		if !found {
			return b
		}
		switch word {
		case "n":
			b = strconv.AppendUint(b, uint64(n), 10)
		case "client":
			b = append(b, client.String()...)
		default:
			choices := strings.Split(word, "|")
			b = append(b, choices[draw%uint64(len(choices))]...)
			draw = Mix(draw)
		}
		line = after
	}
}

// ExampleWrite returns a command that changes the state, or "" if Load has none. It fills in the first such template of
// Load, differently for each n.
func (m *MachineInfo) ExampleWrite(n uint32, client NodeID) string {
	for _, line := range m.Load {
		if c := m.Command(line); c != nil && !c.Reads {
			one := MachineInfo{Load: []string{line}}
			return string(one.AppendLoadCommand(nil, n, client, Mix(uint64(n))))
		}
	}
	return ""
}

// OwnWrite returns the n-th command of Own for the member with this name; n counts from 1.
func (m *MachineInfo) OwnWrite(n int, name string) string {
	if len(m.Own) == 0 {
		return ""
	}
	line := m.Own[min(n, len(m.Own))-1]
	return strings.NewReplacer("{name}", name, "{n}", strconv.Itoa(n)).Replace(line)
}

// cutWord returns the first word of s, and the rest without its leading spaces.
func cutWord(s string) (word, rest string) {
	blank := func(r rune) bool { return r <= ' ' }
	s = strings.TrimLeftFunc(s, blank)
	if end := strings.IndexFunc(s, blank); end >= 0 {
		return s[:end], strings.TrimLeftFunc(s[end:], blank)
	}
	return s, ""
}
