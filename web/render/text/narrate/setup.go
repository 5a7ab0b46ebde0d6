package narrate

import (
	"slices"
	"strings"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/sim/trace/faults"
	"parley/consensus/spec"
	"parley/web/render/model/view"
	"parley/web/render/text/wording"
)

// DescribeSetup returns a sentence with the algorithm, and the settings in which a run begins differently from the defaults.
// What its script sets at time 0 is among them. A preset stands for its options, if that makes the list shorter.
func DescribeSetup(run *view.Run) string {
	startEvents := run.CountEventsUntil(0)
	start := run.State(startEvents)

	settings := changedOptions(run, start, nil)
	for _, preset := range run.Protocol.Presets {
		if others := changedOptions(run, start, preset.Values); len(others)+1 < len(settings) {
			settings = slices.Insert(others, 0, run.Lang.Get("overview.preset", "name", run.Lang.Say(preset.Title)))
		}
	}

	for _, id := range run.Setup.RulesOff {
		if rule, ok := run.Protocol.Rule(id); ok {
			settings = append(settings, RuleOff(run, rule))
		}
	}
	for p := range run.Setup.Parameters {
		value := run.Cluster().Parameter(start, scenario.Parameter(p), consensus.None, consensus.None)
		if value != scenario.ParameterTable[p].Default {
			settings = append(settings, ParameterSetting(run, scenario.Parameter(p), value))
		}
	}

	var changes faults.Index
	for i := range startEvents {
		AddToFaults(&changes, run, i)
	}
	for _, s := range changes.Settings() {
		e := run.Event(s.Events[0])
		if isListed := e.Kind == trace.Option || e.Kind == trace.Parameter && e.Node == consensus.None; !isListed {
			settings = append(settings, FaultLabel(run, &s))
		}
	}

	title := run.Lang.Say(run.Protocol.Title)
	if len(settings) == 0 {
		return run.Lang.Get("overview.defaults", "algorithm", title)
	}
	return run.Lang.Get("overview.setup", "algorithm", title, "settings", run.Lang.Clauses(settings[0], settings[1:]...))
}

// DescribeShortenedTimes returns a sentence that names the preset with the real times, or "" if the run begins with none of
// Parley's shortened timeouts.
func DescribeShortenedTimes(run *view.Run) string {
	start := run.State(run.CountEventsUntil(0))
	values := run.Protocol.Defaults()
	for i := range values {
		values[i] = run.Cluster().Option(start, i)
	}

	if name := run.Protocol.UnscaledPreset(values); name != "" {
		return run.Lang.Get("overview.shortened", "name", name)
	}
	return ""
}

// changedOptions describes the options at the start that differ from those of a preset, or else from their defaults.
func changedOptions(run *view.Run, start *trace.State, preset []spec.PresetValue) (settings []string) {
	usual := run.Protocol.ValuesWith(preset)
	for i := range run.Protocol.Options {
		if value := run.Cluster().Option(start, i); value != usual[i] {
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
