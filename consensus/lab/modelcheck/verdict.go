package modelcheck

import (
	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/internal/phrase"
)

// UnknownReason returns a phrase that says why finding no violation does not show that the setup is safe, however many
// states the search may visit. The setup is safe within the bounds only if the result is "" and VisitedAll is true.
// The result is "" while the search runs, and after it has found a violation.
func (x *Checker) UnknownReason() string {
	if !x.Done || x.firstBrokenState != 0 {
		return ""
	}

	p, settings := x.model.config.Algorithm.Protocol, x.model.settings
	for i, o := range p.Options {
		if settings.Options[i] != 0 && p.InvariantKind(o.BreaksInvariant) == spec.Linearizability {
			return phrase.Format("{1} affects the responses to clients, which only fuzzing checks", o.Name)
		}
	}

	hasDecided, decisiveRules := x.model.coverage()
	reason := ""
	for i, r := range p.Rules {
		switch number := consensus.RuleNumber(i + 1); {
		case !settings.Off.Has(number):
		case p.InvariantKind(r.Protects) == spec.Linearizability:
			return phrase.Format("{1} affects the responses to clients, which only fuzzing checks", r.ID)
		case r.Protects == "" && r.NeededForLiveness:
			return phrase.Format("{1} is needed for liveness, which only fuzzing checks", r.ID)
		case !decisiveRules.Has(number):
			reason = phrase.Format("switching off {1} made no visible difference within these bounds", r.ID)
		case r.Protects != "":
			reason = phrase.Format("this model is too small to show why safety needs {1}", r.ID)
		}
	}

	switch {
	case !x.VisitedAll(): // the remaining states may still have what is missing
		return ""
	case !hasDecided:
		return phrase.Format("nothing is ever decided within these bounds")
	}
	return reason
}

// Omission returns a phrase that says what the options make possible but the model leaves out whatever its bounds, or "".
func (x *Checker) Omission() string {
	// stepEngine confirms a write in the move that sends the messages, so no crash can come between the two.
	i := x.model.config.Algorithm.Protocol.OptionIndexByPurpose(spec.PurposeTolerateSlowDisk)
	if i < 0 || x.model.settings.Options[i] == 0 {
		return ""
	}
	return phrase.Format("the model never crashes a node during a parallel write; only fuzzing checks that")
}

// coverage reports whether any step so far has decided a value, and which rules have had a decisive outcome.
func (m *model) coverage() (hasDecided bool, decisiveRules consensus.RuleSet) {
	rules := m.config.Algorithm.Protocol.Rules
	for _, s := range m.steps {
		for _, e := range s.events {
			hasDecided = hasDecided || e.Kind == trace.Chosen || e.Kind == trace.Apply
			if e.Kind == trace.Rule && rules[e.Rule-1].IsDecisive(e.Outcome()) {
				decisiveRules = decisiveRules.With(e.Rule)
			}
		}
	}
	return hasDecided, decisiveRules
}
