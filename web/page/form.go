package page

import (
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/scenario"
	"parley/web/texts"
	"parley/web/view"
)

// Forms are the forms of the page.
type Forms struct {
	Nodes, Seed view.Field // the size and the seed of a new run; an empty seed asks for a random one
	Dials       [len(scenario.DialTable)]view.Field
	Options     []view.Field

	Command string                 // the name of the command whose form is shown; "": the first one of the machine
	Params  map[string]*view.Field // its parameters; see Param
	Typed   view.Field             // a command that is typed as free text
	Problem string                 // why the command was not sent
}

// AnyCommand is chosen in place of a command to type one.
const AnyCommand = "*"

// reset fills the forms for a run.
func (f *Forms) reset(setup scenario.Setup, protocol *consensus.Protocol) {
	*f = Forms{Command: f.Command, Params: f.Params, Typed: f.Typed}
	f.Nodes.Text = strconv.Itoa(min(setup.Nodes, scenario.NodesShown))
	if protocol != nil {
		f.Options = make([]view.Field, len(protocol.Options))
	}
}

// applyField handles a typed value. If problem is not empty, it shows that beside the field. Otherwise it applies
// the action, provided that the value has changed.
func (p *Page) applyField(f *view.Field, text, problem string, changed bool, a scenario.Action) {
	if problem != "" {
		*f = view.Field{Text: text, Dirty: true, Problem: problem}
		return
	}
	*f = view.Field{}
	if changed {
		p.act(a, Act{OnRefusal: refusalShownAt(f)})
	}
}

// refusalShownAt returns a function that shows a refusal beside a field.
func refusalShownAt(f *view.Field) func(why string) { return func(why string) { f.Problem = why } }

// TurnDial sets a dial to what was typed.
func (p *Page) TurnDial(d scenario.Dial, text string) {
	v, problem := view.ParseDial(d, text)
	p.applyField(&p.Forms.Dials[d], text, problem, v != p.Side().Dial(d), scenario.Action{Kind: scenario.Turn, Dial: d, Value: v})
}

// SetOption sets an option of the algorithm to what was typed.
func (p *Page) SetOption(i int, text string) {
	s := p.Side()
	v, problem := s.Run.ParseOption(i, text)
	p.applyField(&p.Forms.Options[i], text, problem, v != s.Option(i), scenario.Action{Kind: scenario.SetOption, Text: s.Run.Protocol.Options[i].Name, Value: v})
}

// Command returns the command whose form is shown, nil if any can be typed.
func (p *Page) Command() *consensus.CommandInfo {
	all := p.Side().Run.Machine.Commands
	for i := range all {
		if all[i].Name == p.Forms.Command {
			return &all[i]
		}
	}
	if p.Forms.Command == AnyCommand || len(all) == 0 {
		return nil
	}
	return &all[0]
}

// ChooseCommand shows the form of a command.
func (p *Page) ChooseCommand(name string) { p.Forms.Command, p.Forms.Problem = name, "" }

// Param returns the field of a parameter. Commands share the fields of parameters that have the
// same name and example: you can write a key and then read it.
func (f *Forms) Param(param *consensus.ParamInfo) *view.Field {
	name := param.Name + " " + param.Word + " " + param.Example
	field := f.Params[name]
	if field == nil {
		field = &view.Field{}
		if param.Word == "" {
			field.Text = param.Example
		}
		if f.Params == nil {
			f.Params = map[string]*view.Field{}
		}
		f.Params[name] = field
	}
	return field
}

// CommandLine returns the command of the form as a client sends it.
func (p *Page) CommandLine() string {
	c := p.Command()
	if c == nil {
		return strings.TrimSpace(p.Forms.Typed.Text)
	}
	values := make([]string, len(c.Params))
	for i := range c.Params {
		values[i] = strings.TrimSpace(p.Forms.Param(&c.Params[i]).Text)
	}
	return c.Line(values)
}

// SendCommand lets a client send the command of the form to the selected node. The form checks each parameter. The
// state machine refuses other mistakes, and the form shows its reason.
func (p *Page) SendCommand() {
	f, valid := &p.Forms, true
	if c := p.Command(); c != nil {
		for i := range c.Params {
			param := &c.Params[i]
			field := f.Param(param)
			field.Problem = view.ParamProblem(param, strings.TrimSpace(field.Text))
			valid = valid && field.Problem == ""
		}
	}
	line := p.CommandLine()
	switch f.Problem = ""; {
	case line == "":
		f.Problem = texts.Get("store.command-empty")
	case len(line) > consensus.CommandMax:
		f.Problem = texts.Get("form.word-long", "what", texts.Get("store.command-name"), "max", strconv.Itoa(consensus.CommandMax))
	case valid:
		node := p.Side().Selected.Node
		if !node.IsNode() {
			node = consensus.None
		}
		p.sendCommand(line, node, func(why string) { f.Problem = why })
	}
}
