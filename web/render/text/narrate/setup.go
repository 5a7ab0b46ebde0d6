package narrate

import (
	"strings"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/sim/trace/faults"
	"parley/web/render/model/view"
	"parley/web/render/text/wording"
)

// DescribeSetup returns a sentence with the algorithm, and the settings in which a run begins differently from the defaults.
// What its script sets at time 0 is among them. The nearest preset stands for its options.
func DescribeSetup(run *view.Run) string {
	startEvents := run.CountEventsUntil(0)
	start := run.State(startEvents)

	var settings []string
	values, usual := optionValues(run, start), run.Protocol.Defaults()
	if preset := run.Protocol.NearestPreset(values); preset != nil {
		settings = []string{run.Lang.Get("overview.preset", "name", run.Lang.Say(preset.Title))}
		usual = run.Protocol.ValuesWith(preset.Values)
	}
	for i, value := range values {
		if value != usual[i] {
			settings = append(settings, OptionSetting(run, i, value))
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
	values := optionValues(run, run.State(run.CountEventsUntil(0)))
	if name := run.Protocol.UnscaledPreset(values); name != "" {
		return run.Lang.Get("overview.shortened", "name", name)
	}
	return ""
}

func optionValues(run *view.Run, st *trace.State) []int64 {
	values := run.Protocol.Defaults()
	for i := range values {
		values[i] = run.Cluster().Option(st, i)
	}
	return values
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
