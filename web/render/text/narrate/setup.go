package narrate

import (
	"slices"
	"strings"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/spec"
	"parley/web/render/model/view"
	"parley/web/render/text/wording"
)

// DescribeSetup returns a sentence with the algorithm, and the settings in which a run begins differently from the defaults.
// A preset stands for its options, if that makes the list shorter.
func DescribeSetup(run *view.Run) string {
	settings := changedOptions(run, nil)
	for _, preset := range run.Protocol.Presets {
		if others := changedOptions(run, preset.Values); len(others)+1 < len(settings) {
			settings = slices.Insert(others, 0, run.Lang.Get("overview.preset", "name", run.Lang.Say(preset.Title)))
		}
	}

	for _, id := range run.Setup.RulesOff {
		if rule, ok := run.Protocol.Rule(id); ok {
			settings = append(settings, RuleOff(run, rule))
		}
	}
	for p, value := range run.Setup.Parameters {
		if value != scenario.ParameterTable[p].Default {
			settings = append(settings, ParameterSetting(run, scenario.Parameter(p), value))
		}
	}

	title := run.Lang.Say(run.Protocol.Title)
	if len(settings) == 0 {
		return run.Lang.Get("overview.defaults", "algorithm", title)
	}
	return run.Lang.Get("overview.setup", "algorithm", title, "settings", run.Lang.Clauses(settings[0], settings[1:]...))
}

// changedOptions describes the options of the setup that differ from those of a preset, or else from their defaults.
func changedOptions(run *view.Run, preset []spec.PresetValue) (settings []string) {
	usual := run.Protocol.Defaults()
	for _, v := range preset {
		usual[run.OptionIndex(v.Option)] = v.Value
	}

	for i := range run.Protocol.Options {
		if value := run.Setup.OptionValue(run.Protocol, run.Protocol.Options[i].Name); value != usual[i] {
			settings = append(settings, OptionSetting(run, i, value))
		}
	}
	return settings
}

// OptionSetting describes the value of option i: "PreVote = off".
func OptionSetting(run *view.Run, i int, value int64) string {
	label, _ := wording.OptionLabel(run, i)
	return setting(label, wording.FormatOption(run, i, value))
}

// ParameterSetting describes the value of a parameter: "Latency = 110 ms".
func ParameterSetting(run *view.Run, p scenario.Parameter, value int64) string {
	label, _ := wording.ParameterLabel(run.Lang, p)
	return setting(label, wording.FormatParameter(run.Lang, p, value))
}

// setting keeps a space before the unit, which the font of a PNG would drop if it were thin.
func setting(label, value string) string {
	return label + " = " + strings.ReplaceAll(value, wording.ThinSpace, " ")
}

// RuleOff says that a rule is switched off.
func RuleOff(run *view.Run, rule consensus.RuleNumber) string {
	return run.Lang.Get("overview.rule-off", "rule", wording.RuleName(run, rule))
}
