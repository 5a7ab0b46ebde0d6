package narrate

import (
	"slices"
	"strings"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/web/render/model/view"
	"parley/web/render/text/wording"
)

// actionSentence describes a start, a fault, a repair or a changed setting.
func actionSentence(run *view.Run, i int, e *trace.Event) string {
	args := []string{"node", run.Name(e.Node), "peer", run.Name(e.Peer)}
	switch e.Kind {
	case trace.Boot:
		return bootSentence(run, i, e, args)
	case trace.Signal:
		return run.Lang.Get(signalKey(e), args...)
	case trace.Crash:
		switch e.Exit() {
		case trace.ExitStopped:
			if isAbort(run, i) {
				return run.Lang.Get("event.aborted", args...)
			}
			return run.Lang.Get("event.stopped", args...)
		case trace.ExitKilled:
			return run.Lang.Get("event.killed", args...)
		}
		if e.IsTrap() {
			return describeTrap(run, i).Sentence
		}
		if crashLosesDisk(run, i) {
			return run.Lang.Get("event.stop", args...)
		}
		if run.Protocol.VolatileLog && run.Protocol.HasDuty(e.Node, spec.Stores) {
			return run.Lang.Get("event.power-failure", args...)
		}
		return run.Lang.Get("event.crash", args...)
	case trace.Wipe:
		return run.Lang.Get("event.wipe", args...)
	case trace.Added:
		return run.Lang.Get("event.added", args...)
	case trace.Removed:
		return run.Lang.Get("event.removed", args...)
	case trace.Operate:
		return run.Lang.Get("event.operate", append(args, "operations", describeOperations(run, run.Text(e.TextID())))...)
	case trace.Cut, trace.Heal:
		return LinksSentence(run, i, i+1)
	case trace.Partition:
		return partitionSentence(run, i, e)
	case trace.Clock:
		return run.Lang.Get("event.clock", append(args, "clock", wording.FormatSkew(run.Lang, e.ClockOffset(), e.DriftPPM()))...)
	case trace.Parameter:
		return parameterSentence(run, e)
	case trace.Option:
		label, _ := wording.OptionLabel(run, int(e.Setting()))
		return run.Lang.Get("event.option", "option", label, "value", wording.FormatOption(run, int(e.Setting()), e.Value()))
	case trace.Switch:
		if e.IsOff() {
			return run.Lang.Get("event.switch-off", "rule", wording.RuleName(run, e.RuleNumber()), "says", wording.RuleDescription(run, e.RuleNumber()))
		}
		return run.Lang.Get("event.switch-on", "rule", wording.RuleName(run, e.RuleNumber()), "says", wording.RuleDescription(run, e.RuleNumber()))
	}

	why := run.Lang.Sentence(run.Text(e.TextID()))
	if action := run.SkippedAction(e); action != "" {
		return run.Lang.Get("event.skipped", "action", action, "why", why)
	}
	return run.Lang.Get("event.refused", "why", why)
}

func signalKey(e *trace.Event) string {
	switch {
	case e.Exit() != trace.ExitKilled:
		return "event.signal-stop"
	case e.ID == 0:
		return "event.signal-overdue"
	}
	return "event.signal-kill"
}

// bootSentence describes the start of the run, or the start or restart of a node. args name the node.
func bootSentence(run *view.Run, i int, e *trace.Event, args []string) string {
	beginsRun := e.T == 0 && view.IsFirstAfterSetup(run, i)
	isNewNode := i > 0 && run.Event(i-1).Kind == trace.Added
	switch {
	case beginsRun:
		return run.Lang.Count(leadershipOf(run).beginKey, run.NodesAfter(0), "leaderword", run.LeaderWord())
	case e.IsFromDisk():
		return run.Lang.Get("event.restart", append(args, "size", wording.FormatSize(int64(e.DiskBytes())))...)
	case run.State(i).Wiped.Has(e.Node):
		return run.Lang.Get("event.reboot", args...)
	case e.T > 0 && !isNewNode:
		return run.Lang.Get("event.restart-unsaved", args...)
	}
	return run.Lang.Get("event.boot", args...)
}

// parameterSentence describes the change of a parameter of the simulation, such as the latency.
func parameterSentence(run *view.Run, e *trace.Event) string {
	parameter := scenario.Parameter(e.Setting())
	if parameter == scenario.Service {
		key := "event.service-fenced"
		switch e.Value() {
		case scenario.ServiceNone:
			key = "event.service-none"
		case scenario.ServiceOpen:
			key = "event.service-open"
		}
		return run.Lang.Get(key, "service", run.ServiceName())
	}
	key := "event.dial-disk"
	switch info := parameter.Info(); {
	case e.Node == consensus.None:
		key = "event.dial"
	case e.Peer != consensus.None:
		key = "event.dial-link"
	case info != nil && info.Scope == scenario.PerLink:
		key = "event.dial-links"
	}
	label, _ := wording.ParameterLabel(run.Lang, parameter)
	value := wording.FormatParameter(run.Lang, parameter, e.Value())
	return run.Lang.Get(key, "node", run.Name(e.Node), "peer", run.Name(e.Peer), "dial", label, "value", value)
}

// crashLosesDisk reports whether the crash at event i belongs to an action that wipes or removes the node.
func crashLosesDisk(run *view.Run, i int) bool {
	crash := run.Event(i)
	for i++; i < run.Len() && run.Event(i).T == crash.T; i++ {
		if e := run.Event(i); e.ID == crash.ID && (e.Kind == trace.Wipe || e.Kind == trace.Removed) {
			return true
		}
	}
	return false
}

// A link is the connection between two nodes or clients, in one direction or in both.
type link struct {
	from, to consensus.NodeID
	isTwoWay bool
}

// changedLinks returns the links of the events from first to end that have the kind of the first. The trace has an event
// for each direction.
func changedLinks(run *view.Run, first, end int) (links []link) {
	for i := first; i < end; i++ {
		e := run.Event(i)
		if e.Kind != run.Event(first).Kind {
			continue
		}

		k := slices.IndexFunc(links, func(l link) bool {
			return l.from == e.Node && l.to == e.Peer || l.from == e.Peer && l.to == e.Node
		})
		if k < 0 {
			links = append(links, link{from: e.Node, to: e.Peer})
		} else if links[k].from == e.Peer {
			links[k] = link{from: min(e.Node, e.Peer), to: max(e.Node, e.Peer), isTwoWay: true}
		}
	}
	return links
}

// LinksSentence describes the links that the events from first to end (exclusive) cut, if the first is a [trace.Cut], or
// else heal. It names a few links, and counts many. The two directions of a link count as one.
func LinksSentence(run *view.Run, first, end int) string {
	const namedMax = 5

	oneWayKey, twoWayKey, namedKey, countedKey := "event.cut", "event.cut-both", "feed.cut-named", "feed.cut"
	if run.Event(first).Kind == trace.Heal {
		oneWayKey, twoWayKey, namedKey, countedKey = "event.heal", "event.heal-both", "feed.heal-named", "feed.heal"
	}

	links := changedLinks(run, first, end)
	if len(links) > namedMax {
		return run.Lang.Count(countedKey, len(links))
	}
	if len(links) == 1 {
		key := oneWayKey
		if links[0].isTwoWay {
			key = twoWayKey
		}
		return run.Lang.Get(key, "node", run.Name(links[0].from), "peer", run.Name(links[0].to))
	}

	var names []string
	for _, l := range links {
		sign := "→"
		if l.isTwoWay {
			sign = "–"
		}
		names = append(names, run.Name(l.from)+sign+run.Name(l.to))
	}
	return run.Lang.Get(namedKey, "links", view.List(run.Lang, names))
}

// partitionSentence describes a partition. The trace has one event for each group, and the sentence of each lists all
// groups. The nodes that are in none form one more.
func partitionSentence(run *view.Run, i int, e *trace.Event) string {
	if e.NodeSet().Len() == 0 {
		return run.Lang.Get("event.partition-end")
	}
	for i > 0 && run.Event(i).Group() > 0 && run.Event(i-1).Kind == trace.Partition {
		i--
	}
	var groups []string
	others := consensus.FirstNodes(run.NodesAfter(i))
	for k := i; k == i || k < run.Len() && run.Event(k).Kind == trace.Partition && run.Event(k).Group() > 0; k++ {
		groups = append(groups, run.Names(run.Event(k).NodeSet()))
		others = others.Minus(run.Event(k).NodeSet())
	}
	if others.Len() > 0 {
		groups = append(groups, run.Names(others))
	}
	return run.Lang.Get("event.partition", "groups", strings.Join(groups, " | "))
}

// describeOperations names the operations in the text of an action, with the labels of the menu.
func describeOperations(run *view.Run, text string) string {
	operations, _ := (&scenario.Action{Text: text}).Operations(run.Protocol)
	var labels []string
	for _, o := range operations {
		label := run.Lang.Say(run.Protocol.Operations[o.Kind].Label)
		if o.Node != consensus.None {
			label = run.Lang.Get("event.operation", "label", label, "node", run.Name(o.Node))
		}
		labels = append(labels, label)
	}
	return view.List(run.Lang, labels)
}

// isAbort reports whether event i is the exit of a node that nobody has told to stop.
func isAbort(run *view.Run, i int) bool {
	exit := run.Event(i)
	if exit.Kind != trace.Crash || exit.Exit() != trace.ExitStopped {
		return false
	}
	for i--; i >= 0 && run.Protocol.HandlesSignals(); i-- {
		if e := run.Event(i); e.Node == exit.Node && (e.Kind == trace.Signal || e.Kind == trace.Boot) {
			return e.Kind == trace.Boot
		}
	}
	return true
}

// AbortReason returns the event that says why a node aborts at event i: the last rule of its last step. It returns -1 if
// there is none, or if i is not an abort.
func AbortReason(run *view.Run, i int) int {
	if !isAbort(run, i) {
		return -1
	}
	exit := run.Event(i)
	for i--; i >= 0 && run.Event(i).T == exit.T; i-- {
		if e := run.Event(i); e.Kind == trace.Rule && e.Node == exit.Node {
			return i
		}
	}
	return -1
}
