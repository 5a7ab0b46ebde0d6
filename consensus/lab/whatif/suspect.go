package whatif

import (
	"cmp"
	"slices"
	"strings"

	"parley/consensus"
	"parley/consensus/check/availability"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/sim/trace/faults"
	"parley/internal/phrase"
	"parley/internal/sorting"
)

// suspect is a fault that an outage may have needed: a row of the overview, or a bar in a node's lane.
type suspect struct {
	faults.Fault
	name string // a phrase: "the slow disk of N5"
}

// faultLog collects the faults of the original run. Its World numbers the actions as the script does, from 1.
type faultLog struct {
	rows       faults.Index
	bars       []bar
	eventCount int
}

// bar is one time for which a node is down or paused. It lasts until scenario.RunMax if nothing ends it.
type bar struct {
	faults.Fault
	node    consensus.NodeID
	isPause bool
}

// observe takes the next event of a World that plays a script.
func (l *faultLog) observe(w *sim.World, s *scenario.Script, e *trace.Event) {
	text := ""
	if e.Kind == trace.Operate {
		text = w.Text(e.TextID())
	}
	l.rows.Add(e, l.eventCount, availability.Cluster{Protocol: w.Protocol(), Setup: w.Setup()}.MatchesSetup(e), text)

	switch e.Kind {
	case trace.Boot:
		l.endBar(e, false)
	case trace.Wake:
		l.endBar(e, true)
	case trace.Crash:
		l.endBar(e, true)
		fallthrough
	case trace.Signal, trace.Removed, trace.Pause:
		// No action causes the halt that follows a signal. A wipe and a client's pause have rows.
		if e.ID != 0 && e.Node.IsNode() && s.Actions[e.ID-1].Kind != scenario.Wipe {
			l.addToBar(e)
		}
	}
	l.eventCount++
}

// addToBar begins a bar, unless the event only continues one, as a kill does after a stop.
func (l *faultLog) addToBar(e *trace.Event) {
	isPause := e.Kind == trace.Pause
	if b := l.openBar(e.Node, isPause); b != nil {
		b.Actions = append(b.Actions, e.ID)
		return
	}
	f := faults.Fault{Events: []int{l.eventCount}, Periods: []faults.Period{{From: e.T, To: scenario.RunMax}}, Actions: []uint32{e.ID}}
	l.bars = append(l.bars, bar{f, e.Node, isPause})
}

func (l *faultLog) endBar(e *trace.Event, isPause bool) {
	if b := l.openBar(e.Node, isPause); b != nil {
		b.Periods[0].To = e.T
	}
}

func (l *faultLog) openBar(node consensus.NodeID, isPause bool) *bar {
	for i := range slices.Backward(l.bars) {
		if b := &l.bars[i]; b.node == node && b.isPause == isPause && b.Periods[0].To == scenario.RunMax {
			return b
		}
	}
	return nil
}

// suspects returns the faults of a script that has been played to its end, in the order of their beginnings.
func (l *faultLog) suspects(w *sim.World, s *scenario.Script) (list []suspect) {
	all := l.rows.Between(0, s.End(), l.eventCount)
	for _, b := range l.bars {
		all = append(all, b.Fault)
	}
	sorting.StableFunc(all, func(a, b faults.Fault) int { return cmp.Compare(a.Events[0], b.Events[0]) })

	uses := map[string]int{}
	for _, f := range all {
		// An action that was refused did nothing. Nor is the load a fault, although there is no outage without it.
		a := s.Actions[f.Actions[0]-1]
		if f.IsRefusal() || a.Kind == scenario.SetParameter && a.Parameter.Info().Scope == scenario.PerRun {
			continue
		}

		// A disk that gets slower has two rows, but one repair. Without either row alone, it would still be slow.
		if i := slices.IndexFunc(list, func(earlier suspect) bool { return f.Continues(&earlier.Fault) }); i >= 0 {
			list[i].Periods = append(list[i].Periods, f.Periods...)
			list[i].Actions = append(list[i].Actions, f.Actions...)
			continue
		}

		name := faultName(w, &f, a)
		list = append(list, suspect{f, name})
		uses[name]++
	}

	for i, f := range list {
		if uses[f.name] > 1 {
			list[i].name = phrase.Format("{1} at {2}", f.name, w.Setup().FormatExact(f.Periods[0].From))
		}
	}
	return list
}

// faultName returns a phrase for a fault, given its first action.
func faultName(w *sim.World, f *faults.Fault, a scenario.Action) string {
	setup := w.Setup()
	name := func(id consensus.NodeID) string { return cmp.Or(setup.ClientName(id), setup.NameWithHost(id)) }

	switch a.Kind {
	case scenario.Crash, scenario.Kill:
		return phrase.Format("the crash of {1}", name(a.Node))
	case scenario.Stop, scenario.Remove:
		return phrase.Format("the shutdown of {1}", name(a.Node))
	case scenario.Pause:
		return phrase.Format("the pause of {1}", name(a.Node))
	case scenario.Wipe:
		return phrase.Format("the wiped disk of {1}", name(a.Node))
	case scenario.SetClock:
		return phrase.Format("the wrong clock of {1}", name(a.Node))
	case scenario.Byzantine:
		return phrase.Format("the lies of {1}", name(a.Node))
	case scenario.Partition:
		if len(a.Groups) == 1 {
			return phrase.Format("the isolation of {1}", groupNames(a.Groups, name))
		}
		return phrase.Format("the partition {1}", groupNames(a.Groups, name))
	case scenario.Cut:
		if len(f.Periods) > 1 {
			return phrase.Format("the flapping link {1}", f.Places(name))
		}
		return phrase.Format("the cut {1}", f.Places(name))
	case scenario.SetOption:
		return phrase.Format("the change of “{1}”", a.Text)
	case scenario.SetParameter:
		return parameterFaultName(setup, a, f.Places(name))
	}
	return phrase.Format("the action “{1}”", actionText(a, w.Protocol()))
}

// parameterFaultName leaves out the value, because a fault can have several.
func parameterFaultName(setup *scenario.Setup, a scenario.Action, places string) string {
	switch {
	case a.AppliesEverywhere():
		return phrase.Format("the change of “{1}”", a.Parameter.String())
	case a.Parameter == scenario.DiskTime && a.Value > setup.Parameters[scenario.DiskTime]:
		return phrase.Format("the slow disk of {1}", places)
	}
	return phrase.Format("the change of “{1}” for {2}", a.Parameter.String(), places)
}

// groupNames returns "N1, N2 | N3".
func groupNames(groups []consensus.NodeSet, name func(consensus.NodeID) string) string {
	var parts []string
	for _, group := range groups {
		var names []string
		for _, id := range group.Members() {
			names = append(names, name(id))
		}
		parts = append(parts, strings.Join(names, ", "))
	}
	return strings.Join(parts, " | ")
}

// distance returns how long before or after a moment the fault holds, or 0 if it holds then.
func (s *suspect) distance(t consensus.Time) consensus.Duration {
	least := scenario.RunMax
	for _, p := range s.Periods {
		least = min(least, max(0, p.From-t, t-p.To))
	}
	return least
}
