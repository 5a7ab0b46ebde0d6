package timeline

import (
	"slices"
	"strings"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/web/render/model/view"
	"parley/web/render/text/narrate"
)

// changeIndex lists the faults, settings and operations that are not the status of a node.
type changeIndex struct {
	changes []period // in the order of their beginnings
	lasting []int    // the indexes of those that have not ended
}

// addClusterChange ends the changes that e replaces, and adds e unless it only restores the setup.
func (x *EventIndex) addClusterChange(e *trace.Event, i int) {
	x.lasting = slices.DeleteFunc(x.lasting, func(k int) bool {
		if replaces(e, x.run.Event(x.changes[k].event)) {
			x.changes[k].to = e.T
		}
		return x.changes[k].to != notEnded
	})

	switch {
	case isInstant(e):
		x.changes = append(x.changes, period{from: e.T, to: e.T, event: i})
	case x.departsFromSetup(e):
		x.lasting = append(x.lasting, len(x.changes))
		x.changes = append(x.changes, period{from: e.T, to: notEnded, event: i})
	}
}

func isInstant(e *trace.Event) bool {
	return e.Kind == trace.Operate || e.Kind == trace.Wipe || e.Kind == trace.Refused
}

// replaces reports whether an event ends what an earlier one began.
func replaces(e, earlier *trace.Event) bool {
	isSameKind, isSamePlace := e.Kind == earlier.Kind, e.Node == earlier.Node && e.Peer == earlier.Peer
	switch earlier.Kind {
	case trace.Cut:
		return isSamePlace && (isSameKind || e.Kind == trace.Heal)
	case trace.Pause:
		return isSamePlace && (isSameKind || e.Kind == trace.Wake)
	case trace.Partition:
		return isSameKind && e.Group() == 0
	case trace.Parameter, trace.Option:
		scope := trace.SettingChange{From: e.Node, To: e.Peer}
		return isSameKind && e.Setting() == earlier.Setting() && scope.Covers(earlier.Node, earlier.Peer)
	case trace.Switch:
		return isSameKind && e.RuleNumber() == earlier.RuleNumber()
	}
	return isSameKind && isSamePlace
}

func (x *EventIndex) departsFromSetup(e *trace.Event) bool {
	cluster, setup := x.run.Cluster(), new(trace.State)
	switch e.Kind {
	case trace.Partition:
		return e.Group() == 0 && e.NodeSet().Len() > 0
	case trace.Parameter:
		return e.Value() != cluster.Parameter(setup, scenario.Parameter(e.Setting()), consensus.None, consensus.None)
	case trace.Option:
		return e.Value() != cluster.Option(setup, int(e.Setting()))
	case trace.Switch:
		return e.IsOff() != slices.Contains(x.run.Setup.RulesOff, x.run.Rule(e.RuleNumber()).ID)
	case trace.Clock:
		return e.ClockOffset() != 0 || e.DriftPPM() != 0
	case trace.Byzantine:
		return e.Lie() != spec.Honest
	case trace.Pause:
		return e.Node.IsClient()
	}
	return e.Kind == trace.Cut
}

// changeNotes returns a note for each change between a moment and the cursor. Changes of one kind that begin and end
// together share a note.
func (x *EventIndex) changeNotes(from consensus.Time, at view.Cursor) (notes []note) {
	var visible []period
	for _, c := range x.changes {
		if c.event < at.Events && c.from <= at.T && c.to >= from && (c.from < c.to || isInstant(x.run.Event(c.event))) {
			visible = append(visible, period{from: c.from, to: min(c.to, at.T), event: c.event})
		}
	}

	for len(visible) > 0 {
		first, e := visible[0], x.run.Event(visible[0].event)
		end := 1
		for end < len(visible) && visible[end].from == first.from {
			end++
		}

		var where place
		others := slices.DeleteFunc(slices.Clone(visible[:end]), func(c period) bool {
			other := x.run.Event(c.event)
			isJoined := c == first || c.to == first.to && areAlike(e, other)
			if isJoined {
				where.add(other)
			}
			return isJoined
		})
		visible = visible[end-len(others):]
		copy(visible, others)

		notes = append(notes, note{period: first, kind: kindOfChange(e), text: changeText(x.run, first.event, where.text(x.run))})
	}
	return notes
}

// areAlike reports whether two events do the same to different nodes or links.
func areAlike(e, other *trace.Event) bool {
	hasPlaces := (e.Kind == trace.Cut || e.Kind == trace.Parameter) && e.Node != consensus.None && other.Node != consensus.None
	return hasPlaces && other.Kind == e.Kind && other.Setting() == e.Setting() && other.Value() == e.Value()
}

func kindOfChange(e *trace.Event) noteKind {
	switch e.Kind {
	case trace.Operate, trace.Refused, trace.Option, trace.Switch:
		return noteAction
	case trace.Parameter:
		if p := scenario.Parameter(e.Setting()); p == scenario.Pace || p == scenario.Patience {
			return noteAction
		}
	}
	return noteFault
}

// changeText describes the change that event i begins. where names its nodes and links, if it has any.
func changeText(run *view.Run, i int, where string) string {
	switch e := run.Event(i); {
	case e.Kind == trace.Cut:
		return run.Lang.Get("overview.cut", "links", where)
	case e.Kind == trace.Partition:
		var groups []string
		for ; i < run.Len() && run.Event(i).Kind == trace.Partition && run.Event(i).Group() == len(groups); i++ {
			groups = append(groups, strings.Join(view.NamesOf(run.Event(i).NodeSet(), run.Name), " "))
		}
		return run.Lang.Get("overview.partition", "groups", strings.Join(groups, " | "))
	case e.Kind == trace.Parameter && where == "":
		return narrate.ParameterSetting(run, scenario.Parameter(e.Setting()), e.Value())
	case e.Kind == trace.Parameter:
		return run.Lang.Get("list.value", "name", where, "value", narrate.ParameterSetting(run, scenario.Parameter(e.Setting()), e.Value()))
	case e.Kind == trace.Option:
		return narrate.OptionSetting(run, int(e.Setting()), e.Value())
	case e.Kind == trace.Switch && e.IsOff():
		return narrate.RuleOff(run, e.RuleNumber())
	case e.Kind == trace.Refused:
		return run.Lang.Get("overview.refused", "why", run.Lang.Sentence(run.Text(e.TextID())))
	case e.Kind == trace.Operate:
		return run.Lang.Get("overview.operation", "operation", run.Text(e.TextID()))
	}
	return strings.TrimSuffix(narrate.Sentence(run, i), run.Lang.Get("list.stop"))
}

// place holds the nodes and the links that a change applies to.
type place struct {
	nodes consensus.NodeSet
	links [][2]consensus.NodeID
}

func (p *place) add(e *trace.Event) {
	switch {
	case e.Peer != consensus.None:
		p.links = append(p.links, [2]consensus.NodeID{e.Node, e.Peer})
	case e.Node != consensus.None:
		p.nodes.Add(e.Node)
	}
}

// text names the place briefly: "N1, N3 → N2". Senders with the same receivers share an arrow.
func (p *place) text(run *view.Run) string {
	names := func(set consensus.NodeSet) string { return strings.Join(view.NamesOf(set, run.Name), ", ") }
	var parts []string
	if p.nodes.Len() > 0 {
		parts = append(parts, names(p.nodes))
	}

	receiversOf := map[consensus.NodeID]consensus.NodeSet{}
	for _, link := range p.links {
		receiversOf[link[0]] = receiversOf[link[0]].Union(consensus.SetOf(link[1]))
	}

	for _, link := range p.links {
		receivers := receiversOf[link[0]]
		if receivers.Len() == 0 {
			continue
		}

		var senders consensus.NodeSet
		for sender, others := range receiversOf {
			if others == receivers {
				senders.Add(sender)
				delete(receiversOf, sender)
			}
		}

		arrow := " → "
		if !slices.ContainsFunc(receivers.Members(), func(id consensus.NodeID) bool { return senders.Minus(receiversOf[id]).Len() > 0 }) {
			arrow = " ↔ "
			for _, id := range receivers.Members() {
				receiversOf[id] = receiversOf[id].Minus(senders)
			}
		}
		parts = append(parts, names(senders)+arrow+names(receivers))
	}
	return strings.Join(parts, "; ")
}
