package scenario

import (
	"slices"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/spec"
)

// Edit parses a script, applies change to it, and prints the result. It needs no catalog: log and preset lines are
// hidden from change and kept as they are, and so are the values of options.
// An invalid script is returned unchanged, so that running it reports the error.
func Edit(text string, change func(*Script)) string {
	p := parser{defersLines: true}
	if p.parseLines(text) != nil {
		return text
	}
	change(&p.script)
	edited, defaults := p.script.String(), Defaults()

	// Other algorithms may have their own defaults for these settings, and only a catalog knows them.
	defaultLines := []string{"machine " + defaults.Machine}
	if len(p.script.Setup.Hosts) == 0 {
		defaultLines = append(defaultLines, "nodes "+strconv.Itoa(defaults.Nodes))
	}
	for _, line := range defaultLines {
		setting, _, _ := strings.Cut(line, " ")
		if _, isSet := p.settingLines[setting]; !isSet && AlgorithmOf(text) != defaults.Engine {
			edited = strings.Replace(edited, "\n"+line+"\n", "\n", 1)
		}
	}
	return p.deferredLines + edited
}

// ActionsOf returns the actions of a script, or nil if it is invalid. Like Edit, it needs no catalog.
func ActionsOf(text string) []Action {
	if p := (parser{defersLines: true}); p.parseLines(text) == nil {
		return p.script.Actions
	}
	return nil
}

// IsAlgorithmSpecific reports whether actions of this kind make sense for one algorithm only, because they name a
// message, a timer, a rule, an option or a change of members.
func (k ActionKind) IsAlgorithmSpecific() bool {
	return k.Has(FieldMessage, FieldTimer, FieldRule, FieldOption, FieldNewNode) || k == Operate || k == Retry
}

// SwitchesRule reports whether the action switches a rule off or on.
func (a Action) SwitchesRule() bool { return a.Kind.Has(FieldRule) }

// SwitchRulesOn returns an action for each rule in a set that switches it on.
func SwitchRulesOn(p *spec.Protocol, rules consensus.RuleSet) (actions []Action) {
	for i := range p.Rules {
		if rules.Has(consensus.RuleNumber(i + 1)) {
			actions = append(actions, Action{Kind: SwitchOn, Text: p.Rules[i].ID})
		}
	}
	return actions
}

// FitsCluster reports whether a cluster of this size has the action's Node, Peer and Groups. It ignores clients.
func (a *Action) FitsCluster(nodes int) bool {
	named := consensus.SetOf(a.Node, a.Peer)
	for _, group := range a.Groups {
		named = named.Union(group)
	}
	return !slices.ContainsFunc(named.Members(), func(id consensus.NodeID) bool { return int(id) > nodes })
}

// ConvertTo converts the script for another algorithm, which is named as by AlgorithmOf. It keeps the initial nodes, with
// empty disks, and the actions on them that every algorithm understands. These include a timeout of the first timer, which
// always makes a node try to lead. Stops and kills become crashes.
func (s *Script) ConvertTo(algorithm string) {
	setup := &s.Setup
	setup.Engine, setup.File = SplitAlgorithm(algorithm)
	setup.EarlierEpochs, setup.Options, setup.RulesOff, setup.Disks = Epochs{}, nil, nil, nil
	s.Actions = slices.DeleteFunc(s.Actions, func(a Action) bool {
		isPortable := !a.Kind.IsAlgorithmSpecific() || a.Kind == Timeout && a.Timer == 0
		return !isPortable || !a.FitsCluster(setup.Nodes) || a.Kind == Byzantine && setup.File != 0 // a plugin cannot lie
	})
	for i := range s.Actions {
		if a := &s.Actions[i]; a.Kind.TakesDown() {
			a.Kind = Crash
		}
	}
}

// Insert adds actions at a time, after those that the script has at that time. It keeps the later actions, but not the
// later markers, which describe another run.
func (s *Script) Insert(at consensus.Time, actions ...Action) {
	all := s.Actions
	s.CutAfter(at)
	first := len(s.Actions)
	s.Actions = slices.Concat(s.Actions, actions, all[first:])
	for i := range actions {
		s.Actions[first+i].At = at
	}
}

// SetRulesOff switches exactly these rules off, for the whole run. It removes the markers, which describe another run.
func (s *Script) SetRulesOff(rules []string) {
	s.Setup.RulesOff, s.Markers = rules, nil
	s.Actions = slices.DeleteFunc(s.Actions, Action.SwitchesRule)
}

// CutAfter removes the actions and markers after a time.
func (s *Script) CutAfter(end consensus.Time) {
	for n := len(s.Actions); n > 0 && s.Actions[n-1].At > end; n-- {
		s.Actions = s.Actions[:n-1]
	}
	for n := len(s.Markers); n > 0 && s.Markers[n-1].At > end; n-- {
		s.Markers = s.Markers[:n-1]
	}
}
