package narrate

import (
	"strings"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/sim/trace/faults"
	"parley/web/render/model/view"
)

// AddToFaults passes event i of a run to an index of its faults.
func AddToFaults(x *faults.Index, run *view.Run, i int) {
	e, text := run.Event(i), ""
	switch e.Kind {
	case trace.Operate:
		text = run.Text(e.TextID())
	case trace.Refused:
		text = run.SkippedAction(e) + "\n" + run.Text(e.TextID())
	}
	x.Add(e, i, run.Cluster().MatchesSetup(e), text)
}

// FaultLabel describes a fault or a setting in a few words, without its times: "N1 ↔ N2 cut".
func FaultLabel(run *view.Run, f *faults.Fault) string {
	i := f.Events[0]
	switch e := run.Event(i); {
	case e.Kind == trace.Cut:
		return run.Lang.Get("overview.cut", "links", f.Places(run.Name))
	case e.Kind == trace.Partition:
		var groups []string
		for ; i < run.Len() && run.Event(i).Kind == trace.Partition && run.Event(i).Group() == len(groups); i++ {
			groups = append(groups, strings.Join(view.NamesOf(run.Event(i).NodeSet(), run.Name), " "))
		}
		return run.Lang.Get("overview.partition", "groups", strings.Join(groups, " | "))
	case e.Kind == trace.Parameter && e.Node == consensus.None:
		return ParameterSetting(run, scenario.Parameter(e.Setting()), e.Value())
	case e.Kind == trace.Parameter:
		return run.Lang.Get("list.value", "name", f.Places(run.Name), "value", ParameterSetting(run, scenario.Parameter(e.Setting()), e.Value()))
	case e.Kind == trace.Option:
		return OptionSetting(run, int(e.Setting()), e.Value())
	case e.Kind == trace.Switch && e.IsOff():
		return RuleOff(run, e.RuleNumber())
	case e.Kind == trace.Operate:
		return run.Lang.Get("overview.operation", "operation", describeOperations(run, run.Text(e.TextID())))
	}
	return strings.TrimSuffix(Sentence(run, i), run.Lang.Get("list.stop"))
}
