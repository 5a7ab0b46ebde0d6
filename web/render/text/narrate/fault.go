package narrate

import (
	"slices"
	"strings"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/sim/trace/faults"
	"parley/web/render/model/view"
)

// AddToFaults passes event i of a run to an index of its faults.
func AddToFaults(x *faults.Index, run *view.Run, i int) {
	e, matchesSetup, text := run.Event(i), false, ""
	switch e.Kind {
	case trace.Operate, trace.Refused:
		text = run.Text(e.TextID())
	case trace.Parameter:
		matchesSetup = e.Value() == run.Cluster().Parameter(new(trace.State), scenario.Parameter(e.Setting()), consensus.None, consensus.None)
	case trace.Option:
		matchesSetup = e.Value() == run.Cluster().Option(new(trace.State), int(e.Setting()))
	case trace.Switch:
		matchesSetup = e.IsOff() == slices.Contains(run.Setup.RulesOff, run.Rule(e.RuleNumber()).ID)
	}
	x.Add(e, i, matchesSetup, text)
}

// FaultLabel describes a fault or a setting in a few words, without its times: "N1 ↔ N2 cut".
func FaultLabel(run *view.Run, f *faults.Fault) string {
	i := f.Events[0]
	switch e := run.Event(i); {
	case e.Kind == trace.Cut:
		return run.Lang.Get("overview.cut", "links", placesOf(run, f))
	case e.Kind == trace.Partition:
		var groups []string
		for ; i < run.Len() && run.Event(i).Kind == trace.Partition && run.Event(i).Group() == len(groups); i++ {
			groups = append(groups, strings.Join(view.NamesOf(run.Event(i).NodeSet(), run.Name), " "))
		}
		return run.Lang.Get("overview.partition", "groups", strings.Join(groups, " | "))
	case e.Kind == trace.Parameter && e.Node == consensus.None:
		return ParameterSetting(run, scenario.Parameter(e.Setting()), e.Value())
	case e.Kind == trace.Parameter:
		return run.Lang.Get("list.value", "name", placesOf(run, f), "value", ParameterSetting(run, scenario.Parameter(e.Setting()), e.Value()))
	case e.Kind == trace.Option:
		return OptionSetting(run, int(e.Setting()), e.Value())
	case e.Kind == trace.Switch && e.IsOff():
		return RuleOff(run, e.RuleNumber())
	case e.Kind == trace.Refused:
		return run.Lang.Get("overview.refused", "why", run.Lang.Sentence(run.Text(e.TextID())))
	case e.Kind == trace.Operate:
		return run.Lang.Get("overview.operation", "operation", describeOperations(run, run.Text(e.TextID())))
	}
	return strings.TrimSuffix(Sentence(run, i), run.Lang.Get("list.stop"))
}

// placesOf names the nodes and links of a fault briefly: "N1, N3 → N2". Senders with the same receivers share an arrow.
func placesOf(run *view.Run, f *faults.Fault) string {
	// A NodeSet can't hold clients, so these sets are lists, in ascending order. Single nodes are links to None.
	receiversOf := map[consensus.NodeID][]consensus.NodeID{}
	var ends []consensus.NodeID
	for _, i := range f.Events {
		e := run.Event(i)
		ends, receiversOf[e.Node] = withID(ends, e.Node), withID(receiversOf[e.Node], e.Peer)
	}

	names := func(ids []consensus.NodeID) (text string) {
		for _, id := range ids {
			text += ", " + run.Name(id)
		}
		return strings.TrimPrefix(text, ", ")
	}

	var parts []string
	var singles []consensus.NodeID
	for _, id := range ends {
		if receiversOf[id][0] == consensus.None {
			singles, receiversOf[id] = append(singles, id), receiversOf[id][1:]
		}
	}
	if len(singles) > 0 {
		parts = append(parts, names(singles))
	}

	for _, first := range ends {
		receivers := receiversOf[first]
		if len(receivers) == 0 {
			continue
		}

		var senders []consensus.NodeID
		for _, id := range ends {
			if slices.Equal(receiversOf[id], receivers) {
				senders, receiversOf[id] = append(senders, id), nil
			}
		}

		isMutual := true
		for _, id := range receivers {
			isMutual = isMutual && len(withoutIDs(senders, receiversOf[id])) == 0
		}

		arrow := " → "
		if isMutual {
			arrow = " ↔ "
			for _, id := range receivers {
				receiversOf[id] = withoutIDs(receiversOf[id], senders)
			}
		}
		parts = append(parts, names(senders)+arrow+names(receivers))
	}
	return strings.Join(parts, "; ")
}

// withID adds an id to an ascending list, unless it is there.
func withID(ids []consensus.NodeID, id consensus.NodeID) []consensus.NodeID {
	if i, isThere := slices.BinarySearch(ids, id); !isThere {
		return slices.Insert(ids, i, id)
	}
	return ids
}

func withoutIDs(ids, unwanted []consensus.NodeID) (rest []consensus.NodeID) {
	for _, id := range ids {
		if !slices.Contains(unwanted, id) {
			rest = append(rest, id)
		}
	}
	return rest
}
