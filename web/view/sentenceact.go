package view

import (
	"strings"

	"parley/consensus"
	"parley/consensus/scenario"
	"parley/consensus/trace"
	"parley/web/texts"
)

// actionSentence describes a start, a fault, a repair or a changed setting.
func (s *Run) actionSentence(i int, e *trace.Event) string {
	args := []string{"node", s.Name(e.Node), "peer", s.Name(e.Peer)}
	with := func(more ...string) []string { return append(args, more...) }
	switch e.Kind {
	case trace.Boot:
		beginsRun := e.T == 0 && i == 0
		isNewMachine := i > 0 && s.Event(i-1).Kind == trace.Added
		switch {
		case beginsRun && (s.Protocol.Leaderless || s.Protocol.IsByzantine()):
			return texts.Count("event.begin-leaderless", s.NodesAfter(0))
		case beginsRun:
			return texts.Count("event.begin", s.NodesAfter(0))
		case e.Sub == trace.BootFromDisk:
			return texts.Get("event.restart", with("size", FormatSize(int64(e.A)))...)
		case e.T > 0 && !isNewMachine:
			return texts.Get("event.reboot", args...)
		}
		return texts.Get("event.boot", args...)
	case trace.Crash:
		if isTrap(e) {
			return s.describeTrap(i).Sentence
		}
		if s.crashLosesDisk(i) {
			return texts.Get("event.stop", args...)
		}
		return texts.Get("event.crash", args...)
	case trace.Wipe:
		return texts.Get("event.wipe", args...)
	case trace.Added:
		return texts.Get("event.added", args...)
	case trace.Removed:
		return texts.Get("event.removed", args...)
	case trace.Operate:
		return texts.Get("event.operate", with("operations", s.describeOperations(s.Text(e.D)))...)
	case trace.Cut:
		return texts.Get("event.cut", args...)
	case trace.Heal:
		return texts.Get("event.heal", args...)
	case trace.Partition:
		return s.partitionSentence(i, e)
	case trace.Clock:
		return texts.Get("event.clock", with("clock", FormatSkew(consensus.Time(trace.Wide(e.A, e.B)), int32(e.C)))...)
	case trace.Dial:
		return s.dialSentence(e)
	case trace.Option:
		label, _ := s.OptionLabel(int(e.Sub))
		return texts.Get("event.option", "option", label, "value", s.FormatOption(int(e.Sub), trace.Wide(e.A, e.B)))
	case trace.Switch:
		if e.Sub == trace.SwitchedOff {
			return texts.Get("event.switch-off", "rule", s.RuleName(e.Rule), "says", s.RuleDescription(e.Rule))
		}
		return texts.Get("event.switch-on", "rule", s.RuleName(e.Rule), "says", s.RuleDescription(e.Rule))
	}
	return texts.Get("event.refused", "why", texts.Sentence(s.Text(e.D)))
}

// dialSentence describes the change of a dial: a setting of the simulation, such as the latency.
func (s *Run) dialSentence(e *trace.Event) string {
	dial := scenario.Dial(e.Sub)
	if dial == scenario.Service {
		key := [...]string{"event.service-none", "event.service-open", "event.service-fenced"}[min(e.A, scenario.ServiceFenced)]
		return texts.Get(key, "service", s.ServiceName())
	}
	key := "event.dial-disk"
	switch info := dial.Info(); {
	case e.Node == consensus.None:
		key = "event.dial"
	case e.Peer != consensus.None:
		key = "event.dial-link"
	case info != nil && info.Scope == scenario.PerLink:
		key = "event.dial-links"
	}
	label, _ := DialLabel(dial)
	return texts.Get(key, "node", s.Name(e.Node), "peer", s.Name(e.Peer), "dial", label, "value", FormatDial(dial, trace.Wide(e.A, e.B)))
}

// crashLosesDisk reports whether the crash at event i belongs to an action that wipes or removes the machine.
func (s *Run) crashLosesDisk(i int) bool {
	crash := s.Event(i)
	for i++; i < s.Len() && s.Event(i).T == crash.T; i++ {
		if e := s.Event(i); e.ID == crash.ID && (e.Kind == trace.Wipe || e.Kind == trace.Removed) {
			return true
		}
	}
	return false
}

// partitionSentence describes a partition. The trace has one event for each group, and the sentence of the first
// event lists all groups.
func (s *Run) partitionSentence(i int, e *trace.Event) string {
	if e.NodeSet().Len() == 0 {
		return texts.Get("event.partition-end")
	}
	groups := []string{s.Names(e.NodeSet())}
	if isFirstGroup := e.Sub == 0; !isFirstGroup {
		return texts.Get("event.partition", "groups", groups[0])
	}
	for k := i + 1; k < s.Len() && s.Event(k).Kind == trace.Partition && s.Event(k).Sub != 0; k++ {
		groups = append(groups, s.Names(s.Event(k).NodeSet()))
	}
	return texts.Get("event.partition", "groups", strings.Join(groups, " | "))
}
