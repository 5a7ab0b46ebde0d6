package faults

import (
	"strings"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
)

// OrdinaryDelay is the longest time of a write or a message that can repair a slow disk or link. Few authors know the
// value that a disk had at the start, and write one that is plausible.
const OrdinaryDelay = 10 * consensus.Millisecond

// effect is what an event does, without its time. Two events with equal effects are repetitions.
type effect struct {
	kind       trace.Kind
	node, peer consensus.NodeID
	subject    int // the parameter, option or rule
	value      [2]int64
	text       string // of an operation or a refusal; of a partition, the members of each group and then a zero
}

// effectOf returns the effect of an event, if it can begin or end a fault.
func effectOf(e *trace.Event, text string) (f effect, ok bool) {
	f = effect{kind: e.Kind, node: e.Node, peer: e.Peer}
	switch e.Kind {
	case trace.Cut, trace.Heal, trace.Pause, trace.Wake, trace.Wipe:
	case trace.Parameter, trace.Option:
		f.subject, f.value[0] = int(e.Setting()), e.Value()
	case trace.Switch:
		if f.subject = int(e.RuleNumber()); e.IsOff() {
			f.value[0] = 1
		}
	case trace.Clock:
		f.value = [2]int64{int64(e.ClockOffset()), int64(e.DriftPPM())}
	case trace.Byzantine:
		f.value[0] = int64(e.Lie())
	case trace.Operate, trace.Refused:
		f = effect{kind: e.Kind, text: text}
	case trace.Partition:
		for _, id := range e.NodeSet().Members() {
			f.text += string(rune(id))
		}
		f.text += "\x00"
	default:
		return f, false
	}
	return f, true
}

// isRepair reports whether an event begins no fault, whatever the setup is.
func isRepair(e *trace.Event) bool {
	switch e.Kind {
	case trace.Partition:
		return e.NodeSet().Len() == 0
	case trace.Clock:
		return e.ClockOffset() == 0 && e.DriftPPM() == 0
	case trace.Byzantine:
		return e.Lie() == spec.Honest
	case trace.Pause:
		return !e.Node.IsClient()
	}
	return e.Kind == trace.Heal || e.Kind == trace.Wake
}

func (f effect) isInstant() bool {
	return f.kind == trace.Operate || f.kind == trace.Wipe || f.kind == trace.Refused
}

// isAdjustable reports whether the effect gives a value to something that always has one.
func (f effect) isAdjustable() bool {
	return f.kind == trace.Parameter || f.kind == trace.Option || f.kind == trace.Switch || f.kind == trace.Clock
}

// replaces reports whether the effect ends another one that came before it.
func (f effect) replaces(earlier effect) bool {
	isSameKind, isSamePlace := f.kind == earlier.kind && f.subject == earlier.subject, f.node == earlier.node && f.peer == earlier.peer
	switch earlier.kind {
	case trace.Cut:
		return isSamePlace && (isSameKind || f.kind == trace.Heal)
	case trace.Pause:
		return isSamePlace && (isSameKind || f.kind == trace.Wake)
	case trace.Partition, trace.Switch:
		return isSameKind
	case trace.Parameter, trace.Option:
		return isSameKind && trace.SettingChange{From: f.node, To: f.peer}.Covers(earlier.node, earlier.peer)
	}
	return isSameKind && isSamePlace
}

// speedsUp reports whether the effect replaces a slow disk or link with one that takes at most OrdinaryDelay.
func (f effect) speedsUp(earlier effect) bool {
	p := scenario.Parameter(f.subject)
	isDelay := f.kind == trace.Parameter && (p == scenario.DiskTime || p == scenario.Latency || p == scenario.Jitter)
	isOrdinary, wasSlow := f.value[0] <= int64(OrdinaryDelay), earlier.value[0] > int64(OrdinaryDelay)
	return isDelay && isOrdinary && wasSlow && f.replaces(earlier)
}

// involves reports whether the effect is on one of the nodes, or on a link of one.
func (f effect) involves(nodes consensus.NodeSet) bool {
	return nodes.Has(f.node) || nodes.Has(f.peer)
}

// separates reports whether a partition keeps any two of the nodes apart.
func (f effect) separates(nodes consensus.NodeSet) bool {
	for group := range strings.SplitSeq(f.text, "\x00") {
		count := 0
		for _, id := range group {
			if nodes.Has(consensus.NodeID(id)) {
				count++
			}
		}
		if count > 0 {
			return count < nodes.Len()
		}
	}
	return false
}

// isLike reports whether two effects do the same, each to a node or a link.
func (f effect) isLike(other effect) bool {
	hasPlaces := (f.kind == trace.Cut || f.kind == trace.Parameter) && f.node != consensus.None && other.node != consensus.None
	return hasPlaces && f.kind == other.kind && f.subject == other.subject && f.value == other.value
}
