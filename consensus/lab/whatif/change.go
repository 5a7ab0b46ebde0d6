package whatif

import (
	"cmp"
	"slices"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/lab/verdict"
	"parley/consensus/sim/scenario"
	"parley/internal/phrase"
)

// Change is a setting that holds for a whole run. Its actions set an option, switch a rule, or set a parameter everywhere.
// Their times are ignored. There is more than one only if a setting has no effect without another.
type Change []scenario.Action

// Changes returns the changes that are worth trying for a script: each disabled rule, the options that decide the
// algorithm's guarantees, and persistence. It fails if the catalog cannot run the script.
func Changes(s scenario.Script) ([]Change, error) {
	config, err := catalog.Config(s.Setup)
	if err != nil {
		return nil, err
	}
	p := config.Algorithm.Protocol
	var changes []Change
	for _, a := range scenario.SwitchRulesOn(p, rulesEverOff(&s, p)) {
		changes = append(changes, Change{a})
	}
	var persistence Change
	for i := range p.Options {
		o := &p.Options[i]
		for _, value := range valuesToTry(p, o, &s.Setup) {
			if holdsThroughout(&s, p, o.Name, value) {
				continue
			}
			c := Change{{Kind: scenario.SetOption, Text: o.Name, Value: value}}
			if o.Purpose&consensus.PurposePersistence != 0 {
				persistence = slices.Concat(persistence, c)
				c = persistence
			}
			// Another option may require the present value.
			if setup, err := c.apply(s, p); err == nil && isSatisfiable(p, &setup) {
				changes = append(changes, c)
			}
		}
	}
	return changes, nil
}

// isSatisfiable reports whether the healthy cluster has enough nodes to confirm a write.
func isSatisfiable(p *consensus.Protocol, setup *scenario.Setup) bool {
	settings := setup.Settings(p)
	q := p.Quorums(setup.Nodes, func(i int) int64 { return settings.Options[i] }, settings.Off)
	return q.DecisionSize <= q.Acceptors.Len()
}

// warningFor returns a clause on why the settings after some actions are unsafe whatever the timing, or "".
func warningFor(p *consensus.Protocol, setup *scenario.Setup, actions []scenario.Action) string {
	values, rulesOff := setup.Settings(p).Options, slices.Clone(setup.RulesOff)
	for _, a := range actions {
		switch a.Kind {
		case scenario.SetOption:
			values[p.OptionIndex(a.Text)] = a.Value
		case scenario.SwitchOff:
			rulesOff = append(rulesOff, a.Text)
		case scenario.SwitchOn:
			rulesOff = slices.DeleteFunc(rulesOff, func(id string) bool { return id == a.Text })
		}
	}
	// The other warnings would be on nearly every row, so they would not tell the cures apart.
	warnings := verdict.WarningsFor(p, setup.Nodes, func(i int) int64 { return values[i] })
	if warnings.DisjointQuorums {
		return "R + W ≤ N"
	}
	for _, o := range warnings.On {
		if !o.AssumesBoundedClockDrift {
			return phrase.Format("“{1}” is still on", o.Label)
		}
	}
	if len(rulesOff) > 0 {
		return phrase.Format("a rule is still off")
	}
	return ""
}

func rulesEverOff(s *scenario.Script, p *consensus.Protocol) consensus.RuleSet {
	off := s.Setup.Settings(p).Off
	for _, a := range s.Actions {
		if r, ok := p.Rule(a.Text); ok && a.Kind == scenario.SwitchOff {
			off = off.With(r)
		}
	}
	return off
}

// openingLength returns the number of actions before the first fault or the second request. On the page, the run has
// already started, and sent one request, when the visitor chooses its settings.
func openingLength(s *scenario.Script) int {
	requests := 0
	for i, a := range s.Actions {
		if a.Kind == scenario.Request {
			requests++
		}
		if isFault(a) || requests > 1 {
			return i
		}
	}
	if s.Setup.Parameters[scenario.Pace] > 0 { // Without a fault, any request of the load may be the one that went wrong.
		return 0
	}
	return len(s.Actions)
}

// holdsThroughout reports whether an option has a value from the end of the script's opening on.
func holdsThroughout(s *scenario.Script, p *consensus.Protocol, option string, value int64) bool {
	opening := openingLength(s)
	initial, rest := s.Setup.OptionValue(p, option), s.Actions[opening:]
	for _, a := range s.Actions[:opening] {
		if a.Kind == scenario.SetOption && a.Text == option {
			initial = a.Value
		}
	}
	return initial == value && !slices.ContainsFunc(rest, func(a scenario.Action) bool {
		return a.Kind == scenario.SetOption && a.Text == option && a.Value != value
	})
}

// valuesToTry returns the usual values of a defining option, the safe value of another that affects safety, or nil.
func valuesToTry(p *consensus.Protocol, o *consensus.OptionInfo, setup *scenario.Setup) []int64 {
	relaxes := func(when consensus.Condition) bool {
		return slices.ContainsFunc(p.Relaxations, func(r consensus.Relaxation) bool { return r.Option == o.Name && r.When == when })
	}
	isDefining := slices.ContainsFunc(p.DefiningOptions, func(d consensus.DefiningOption) bool { return d.Option == o.Name })
	persists := o.Purpose&consensus.PurposePersistence != 0
	switch {
	case isDefining, relaxes(consensus.OptionIs):
		return usualValues(o, int64(p.NodesWith(consensus.Stores, setup.Nodes, nil).Len()))
	case relaxes(consensus.OptionOn), o.BreaksInvariant != "", persists && o.Unit == "ms":
		return []int64{o.Min}
	case relaxes(consensus.OptionOff), persists:
		return []int64{o.Max}
	}
	return nil
}

// usualValues returns an option's choices, or else the numbers up to two, a majority of the replicas, and all of them.
func usualValues(o *consensus.OptionInfo, replicas int64) (values []int64) {
	for _, c := range o.Choices {
		values = append(values, c.Value)
	}
	if values != nil {
		return values
	}
	for v := o.Min; v <= min(o.Max, replicas); v++ {
		if v <= 2 || v == replicas/2+1 || v == replicas {
			values = append(values, v)
		}
	}
	return values
}

// replaces reports whether an action sets something that the change holds fixed.
func (c Change) replaces(a scenario.Action) bool {
	return slices.ContainsFunc(c, func(own scenario.Action) bool {
		isSameKind := a.Kind == own.Kind || a.SwitchesRule() && own.SwitchesRule()
		return isSameKind && a.Text == own.Text && a.Parameter == own.Parameter && a.AppliesEverywhere()
	})
}

// apply returns the changed setup of a script, or an error if the script is invalid with it.
func (c Change) apply(s scenario.Script, p *consensus.Protocol) (scenario.Setup, error) {
	setup := &s.Setup
	setup.Options, setup.RulesOff = slices.Clone(setup.Options), slices.Clone(setup.RulesOff)
	for _, a := range c {
		if err := cmp.Or(a.Validate(setup), a.ValidateFor(p)); err != nil {
			return *setup, err
		}
		switch {
		case a.Kind == scenario.SetOption:
			setup.Options = slices.DeleteFunc(setup.Options, func(o scenario.Option) bool { return o.Name == a.Text })
			setup.Options = append(setup.Options, scenario.Option{Name: a.Text, Value: a.Value})
		case a.SwitchesRule():
			setup.RulesOff = slices.DeleteFunc(setup.RulesOff, func(id string) bool { return id == a.Text })
			if a.Kind == scenario.SwitchOff {
				setup.RulesOff = append(setup.RulesOff, a.Text)
			}
		case a.Kind == scenario.SetParameter && a.AppliesEverywhere():
			setup.Parameters[a.Parameter] = a.Value
		default:
			return *setup, phrase.Errorf("a replay can change only an option, a rule, or a parameter of the whole cluster")
		}
	}
	if err := cmp.Or(s.Validate(), s.ValidateFor(p)); err != nil {
		return *setup, err
	}
	values := setup.Settings(p).Options
	for _, a := range s.Actions {
		if a.Kind == scenario.SetOption && !c.replaces(a) {
			values[p.OptionIndex(a.Text)] = a.Value
			if err := scenario.CheckRequirements(p, values); err != nil {
				return *setup, err
			}
		}
	}
	return *setup, nil
}

// label returns a phrase that names a valid change.
func (c Change) label(p *consensus.Protocol) string {
	if len(c) == 0 {
		return phrase.Format("Your run")
	}
	if len(c) > 1 {
		return phrase.Format("{1}, {2}", c[:1].label(p), c[1:].label(p))
	}
	a := c[0]
	rule, _ := p.Rule(a.Text)
	switch a.Kind {
	case scenario.SwitchOn:
		return phrase.Format("Rule on: {1}", p.Rules[rule-1].Title)
	case scenario.SwitchOff:
		return phrase.Format("Rule off: {1}", p.Rules[rule-1].Title)
	case scenario.SetParameter:
		return a.Parameter.String() + ": " + scenario.FormatParameter(a.Parameter, a.Value)
	}
	o := &p.Options[p.OptionIndex(a.Text)]
	switch {
	case o.Unit != "on":
		return phrase.Format("{1}: {2}", o.Label, scenario.FormatOption(o, a.Value))
	case a.Value == 0:
		return phrase.Format("{1}: off", o.Label)
	}
	return phrase.Format("{1}: on", o.Label)
}
