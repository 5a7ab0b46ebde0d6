package workspace

import (
	"strconv"

	"parley/consensus/sim/scenario"
	"parley/consensus/spec"
	"parley/web/render/text/forms"
	"parley/web/texts"
)

// Forms holds what the visitor has typed into the forms for settings and for commands.
type Forms struct {
	Nodes, Seed    forms.Field // the size and the seed of a new run; an empty seed asks for a random one
	Parameters     [len(scenario.ParameterTable)]forms.Field
	Options        []forms.Field
	OptionsProblem string // why the last call of SetOptions changed nothing

	Command forms.Field // a client's command
	Value   forms.Field // a value to propose
}

// reset fills the forms for a run.
func (f *Forms) reset(setup scenario.Setup, protocol *spec.Protocol) {
	*f = Forms{Command: forms.Field{Text: f.Command.Text}}
	f.Nodes.Text = strconv.Itoa(min(setup.Nodes, scenario.ShownNodesMax))
	if protocol != nil {
		f.Options = make([]forms.Field, len(protocol.Options))
	}
}

// applyField handles a typed value. If it could not be parsed, it shows err beside the field. Otherwise it applies
// the action, provided that the value has changed.
func (ac *Actions) applyField(field *forms.Field, text string, err error, changed bool, action scenario.Action) {
	if err != nil {
		*field = forms.Field{Text: text, Dirty: true, Problem: err.Error()}
		return
	}
	*field = forms.Field{}
	if changed {
		ac.actWithOptions(action, Act{OnRefusal: showRefusalAt(field)})
	}
}

// showRefusalAt returns a function that shows a refusal beside a field.
func showRefusalAt(f *forms.Field) func(why string) { return func(why string) { f.Problem = why } }

// ChangeParameter sets a parameter to what was typed.
func (ac *Actions) ChangeParameter(d scenario.Parameter, text string) {
	ac.ws.InTurn(func() {
		current := ac.ws.Side().Parameter(d)
		value, err := forms.ParseParameter(texts.Page(), d, text, current)
		action := scenario.Action{Kind: scenario.SetParameter, Parameter: d, Value: value}
		ac.applyField(&ac.ws.Forms.Parameters[d], text, err, value != current, action)
	})
}

// SetOption sets an option of the algorithm to what was typed.
func (ac *Actions) SetOption(i int, text string) {
	ac.ws.inTurnOfAlgorithm(func() {
		s := ac.ws.Side()
		value, err := forms.ParseOption(&s.Run, i, text, s.Option(i))
		values := forms.Options(&s.Run, s.State())
		values[i] = value
		if problem := forms.RequirementProblem(&s.Run, values); err == nil && problem != "" {
			ac.ws.Forms.Options[i] = forms.Field{Problem: problem}
			return
		}
		for k := range ac.ws.Forms.Options { // the new value may be what another option was refused for
			if field := &ac.ws.Forms.Options[k]; !field.Dirty {
				field.Problem = ""
			}
		}
		ac.ws.Forms.OptionsProblem = ""
		action := scenario.Action{Kind: scenario.SetOption, Text: s.Run.Protocol.Options[i].Name, Value: value}
		ac.applyField(&ac.ws.Forms.Options[i], text, err, value != s.Option(i), action)
	})
}
