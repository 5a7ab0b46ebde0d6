package consensus

import (
	"slices"
	"strconv"
	"strings"
)

// Machine is a replicated state machine. It applies the committed commands of the log and
// is deterministic.
type Machine interface {
	// Apply executes one command and returns its response, which is valid until the next call. An invalid command changes
	// nothing, and its response is a sentence that says why. Apply keeps no reference to the command.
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

// Summarizer is a Machine whose contents can be drawn beside a node.
type Summarizer interface {
	// Summary returns at most limit short lines, in a stable order; none if the machine is empty. A line has a Value, and
	// may have a Name. If not everything fits, it prefers what the topics name: the arguments of recent commands, the
	// newest first.
	Summary(topics []string, limit int) []Field
}

// AppendContents appends the contents of a machine to b. Machines with the same contents give the same responses.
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
	// PartsMax is how many parts (see CommandInfo.Part) can have contents at once, or 0 if there is no limit. At the limit,
	// a command that overwrites an empty part gets FullResponse and changes nothing. Parts interact in no other way.
	PartsMax     int
	FullResponse string
	// ChangeOf returns what a client's command changes if it succeeds.
	ChangeOf func(command string) Change
	// WithPureReads is set if reading has a side effect, such as marking a key as used. It returns the machine without that
	// effect, for replicas that serve all reads on their own.
	WithPureReads func() MachineType
	// WithBlindDeletes is set if a delete reports whether its part had contents. It returns the machine in which a delete
	// Overwrites instead, for replicas that cannot read and write in one step.
	WithBlindDeletes func() MachineType
}

// Red is the false value that Byzantine nodes put into commands and responses.
const Red = "red"

// Change is the effect of a command that clients rely on, and that a cluster must not lose until it is replaced or expires.
// It is zero for a read and for an invalid command.
type Change struct {
	// IsConfirmedBy reports whether a response says that the change was made.
	IsConfirmedBy func(response string) bool
	// Item names what changes, such as a key. If it is empty, nothing replaces the change.
	Item string
	// Replaces means that earlier changes of Item no longer matter after the command, whatever its response.
	// ReplacesIfConfirmed is the same for a command that the state can make fail.
	Replaces, ReplacesIfConfirmed bool
	// ExpiresWith names the item whose time limit, if it has one, ends the change. A positive TTL starts or renews that limit.
	ExpiresWith string
	TTL         Duration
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
	// Responses has the formats of the responses that are sentences. The page translates these, and no other answers. It
	// translates only two placeholders: {parameter} is the name of a parameter, and {commands…} lists the commands.
	Responses TextFormats
	// FieldValues is like Responses, for the values of the fields that Machine.Inspect and Summarizer.Summary return.
	FieldValues TextFormats
	// Load holds the templates of the commands that clients send as built-in load. Each command is drawn at random, so
	// a template that is listed twice is drawn twice as often. {a|b|c} is one of these words, {n} is the number of the
	// command, and {client} is the client's name.
	Load []string
	// ContendedLoad is like Load, but all its commands use the same Part, and some depend on its contents. It may be empty.
	ContendedLoad []string
	// MemberWrites holds the templates of the commands with which a member of a live room writes data under their own
	// name. The templates are used in order, and the last one is repeated. {name} is the member's name as one word, and
	// {n} is the number of the command.
	MemberWrites []string
	Service      ServiceInfo
}

// CommandInfo describes a command: its name and then its parameters, separated by spaces.
type CommandInfo struct {
	Name        string // "set"
	Params      []ParamInfo
	Description string // the command's effect and answer, in one sentence
	Refusals    string // why the command can be refused: "an unknown account, an overdraft"; empty if it never is
	Short       string // template of its text in a log cell: "{key}={value}"; empty for the command itself
	Own         string // template for a client that is named like its first argument: "pay {to} {amount}"; may be empty
	ReadOnly    bool
	// Overwrites means that neither the response nor the new contents of Part depend on the old contents, unless the
	// command is invalid. The linearizability checker then need not try each order of such commands.
	Overwrites bool
	FromClock  bool // the leader proposes it when a deadline has passed (see Lessor); forms leave it out
	// Part is a template that names the part of the state that the command uses. Commands with different parts are
	// independent, so a history can be checked part by part. An empty Part means the whole state.
	Part string
}

// ParamKind is the type of a parameter's value.
type ParamKind uint8

// The kinds of parameters.
const (
	ParamWord   ParamKind = iota // one word
	ParamNumber                  // a whole number, not negative
	ParamWords                   // one or more words, up to the end of the command
	ParamFlag                    // no value: the Keyword is present or absent
)

// ParamInfo describes a parameter. Parameters with a Keyword are optional. They follow all others, in any order.
type ParamInfo struct {
	Name        string // "key"; unique in its command
	Kind        ParamKind
	Keyword     string // precedes the value: "PX" in "set x 1 PX 3000"
	Example     string // a value that works, for forms
	Max         int64  // the largest value of a number (required), or the most bytes of a word (0: no limit)
	Description string // what it is, in a few words
}

// GroupInfo describes a group of the fields that Machine.Inspect returns.
type GroupInfo struct {
	Name        string // Field.Group
	Description string // what the names and values are: "each key with its value"
}

// Command returns the description of the command that a text begins with, nil if there is none. An upper-case name may
// also be written in lower case.
func (m *MachineInfo) Command(text string) *CommandInfo {
	name, _ := cutWord(text)
	for i := range m.Commands {
		if known := m.Commands[i].Name; known == name || strings.EqualFold(known, name) && known == strings.ToUpper(name) {
			return &m.Commands[i]
		}
	}
	return nil
}

// IsRead reports whether a command is known to change nothing. m may be nil.
func (m *MachineInfo) IsRead(text string) bool {
	if m == nil {
		return false
	}
	c := m.Command(text)
	return c != nil && c.ReadOnly
}

// Short returns the text of a command in a log cell: "x=3" for "set x 3". It returns an unknown command unchanged.
func (m *MachineInfo) Short(command string) string {
	if c := m.Command(command); c != nil && c.Short != "" {
		if s, ok := c.fillTemplate(c.Short, command); ok {
			if id := strings.LastIndexByte(s, '@'); c.FromClock && id >= 0 { // a deadline's ID means nothing to readers
				return s[:id]
			}
			return s
		}
	}
	return command
}

// Part returns the part of the state that a command is about; see CommandInfo.Part.
func (m *MachineInfo) Part(command string) string {
	if c := m.Command(command); c != nil {
		if s, ok := c.fillTemplate(c.Part, command); ok {
			return s
		}
	}
	return ""
}

// FitsRegisters reports whether each command uses a single part of the state and none depends on time, so that each part
// can be a register of its own; see spec.StoreRegisters.
func (m *MachineInfo) FitsRegisters() bool {
	return !slices.ContainsFunc(m.Commands, func(c CommandInfo) bool { return c.Part == "" || c.FromClock })
}

// Contended returns the description with ContendedLoad as its Load, or m itself if that is empty.
func (m *MachineInfo) Contended() *MachineInfo {
	if len(m.ContendedLoad) == 0 {
		return m
	}
	contended := *m
	contended.Load = m.ContendedLoad
	return &contended
}

// Usage returns how the command is written: "set KEY VALUE".
func (c *CommandInfo) Usage() string {
	s := c.Name
	for i := range c.Params {
		switch p := &c.Params[i]; {
		case p.Kind == ParamFlag:
			s += " [" + p.Keyword + "]"
		case p.Keyword != "":
			s += " [" + p.Keyword + " " + strings.ToUpper(p.Name) + "]"
		case p.Kind == ParamWords:
			s += " " + strings.ToUpper(p.Name) + "…"
		default:
			s += " " + strings.ToUpper(p.Name)
		}
	}
	return s
}

// Format returns the command with these values, one for each parameter. Values that are empty
// are left out; a flag is set by any value.
func (c *CommandInfo) Format(values []string) string {
	s := c.Name
	for i := range c.Params {
		p := &c.Params[i]
		if i >= len(values) || values[i] == "" {
			continue
		}
		if p.Keyword != "" {
			s += " " + p.Keyword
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
	return c.Format(values)
}

// fillTemplate replaces each {name} in a template by the command's argument of that name. It reports whether all
// these arguments are present.
func (c *CommandInfo) fillTemplate(template, command string) (string, bool) {
	filled, complete := "", true
	for {
		before, name, after, found := CutPlaceholder(template)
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
		var word string
		switch {
		case p.Keyword != "":
			word = p.optionalArgument(rest)
		case p.Kind == ParamWords:
			word = rest
			_, rest = cutWord(rest)
		default:
			word, rest = cutWord(rest)
		}
		if p.Name == name {
			return word
		}
	}
	return ""
}

// optionalArgument returns the word after the parameter's keyword in text, or the keyword itself for a flag. It returns
// "" if text lacks the keyword.
func (p *ParamInfo) optionalArgument(text string) string {
	word, rest := cutWord(text)
	for word != "" && word != p.Keyword {
		word, rest = cutWord(rest)
	}
	if word != "" && p.Kind != ParamFlag {
		word, _ = cutWord(rest)
	}
	return word
}

// AppendLoadCommand appends the n-th command of the built-in load to b. The number random selects a template of
// Load and the choices in it.
func (m *MachineInfo) AppendLoadCommand(b []byte, n uint32, client NodeID, random uint64) []byte {
	if len(m.Load) == 0 {
		return b
	}
	// The first {a|b|c} is chosen by the lowest bits of random. The shift keeps that choice independent of the template.
	template := m.Load[(random>>2)%uint64(len(m.Load))]
	for {
		before, word, after, found := CutPlaceholder(template)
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
			b = append(b, choices[random%uint64(len(choices))]...)
			random = Mix(random)
		}
		template = after
	}
}

// ExampleWrite returns a command that changes the state, or "" if Load has none. It fills in the first such template of
// Load, differently for each n.
func (m *MachineInfo) ExampleWrite(n uint32, client NodeID) string {
	for _, template := range m.Load {
		if c := m.Command(template); c != nil && !c.ReadOnly {
			writeOnly := MachineInfo{Load: []string{template}}
			return string(writeOnly.AppendLoadCommand(nil, n, client, Mix(uint64(n))))
		}
	}
	return ""
}

// MemberWrite returns the n-th command of MemberWrites for the member with this name; n counts from 1.
func (m *MachineInfo) MemberWrite(n int, name string) string {
	if len(m.MemberWrites) == 0 {
		return ""
	}
	template := m.MemberWrites[min(n, len(m.MemberWrites))-1]
	return strings.NewReplacer("{name}", name, "{n}", strconv.Itoa(n)).Replace(template)
}

// cutWord returns the first word of s, and the rest without its leading spaces.
func cutWord(s string) (word, rest string) {
	isBlank := func(r rune) bool { return r <= ' ' }
	s = strings.TrimLeftFunc(s, isBlank)
	if end := strings.IndexFunc(s, isBlank); end >= 0 {
		return s[:end], strings.TrimLeftFunc(s[end:], isBlank)
	}
	return s, ""
}
