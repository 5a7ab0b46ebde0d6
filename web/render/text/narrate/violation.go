package narrate

import (
	"slices"
	"strconv"

	"parley/consensus"
	"parley/consensus/check/linearizability"
	"parley/consensus/lab/verdict"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/web/render/model/view"
	"parley/web/render/text/shape"
	"parley/web/render/text/wording"
)

// Violation is a broken guarantee: a violated invariant, a response that is not linearizable, or a lost write.
type Violation struct {
	Event int
	T     consensus.Time
	Name  string // "Election Safety"
	Text  string // what happened
	Trap  Trap   // the crash of a plugin (one that a visitor supplies); empty for other violations
	// IsCalm is set by Failure if the violation deserves no alarm.
	IsCalm bool

	// Index and Nodes locate where two logs contradict each other. Index is 0 if the invariant is not about a position
	// in the log.
	Index consensus.Index
	Nodes [2]consensus.NodeID
	// Lacked is the entry that Nodes[1] has committed at Index, if Nodes[0] has become a later leader without it.
	Lacked trace.Cell
}

// Violations returns at most limit violations of invariants before the cursor, newest first. It omits those that only
// identify a Byzantine node. To ask whether the run has failed, use [Failure].
func Violations(run *view.Run, at view.Cursor, limit int) []Violation {
	var all []Violation
	events := run.Index.EventsByMark[view.MarkViolation]
	for k := len(events) - 1; k >= 0 && len(all) < limit; k-- {
		i := int(events[k])
		if i >= at.Events || view.BlamesByzantineNode(run, run.Event(i)) {
			continue
		}
		all = append(all, violationAt(run, i))
	}
	return all
}

// violationAt describes event i, which is a violation.
func violationAt(run *view.Run, i int) Violation {
	e := run.Event(i)
	name, _, text := describeViolation(run, e)
	b := Violation{Event: i, T: e.T, Name: name, Text: withConflictingValues(run, i, text)}
	if trap, ok := LastTrap(run, i, e.Node); ok && trap.T == e.T {
		b.Trap = trap
	}
	if view.IsAboutLogIndex(run, e) {
		b.Index = e.Index()
		b.Nodes = [2]consensus.NodeID{e.Node, e.Peer}
		b.Lacked = run.Index.LackedEntries[i]
	}
	return b
}

// withConflictingValues returns the sentence of the violation at event i. If the sentence of the invariant could only
// name one term twice, it names the two values instead.
func withConflictingValues(run *view.Run, i int, sentence string) string {
	entries, ok := run.Index.Conflicts[i]
	if !ok {
		return sentence
	}

	e := run.Event(i)
	value := wording.EntryLabel(run, entries[0])
	other := wording.EntryLabel(run, entries[1])
	isSameRequest := entries[0].Client == entries[1].Client && entries[0].Seq == entries[1].Seq
	if value == other && !isSameRequest {
		other = run.Lang.Get("violation.other-request", "value", other)
	}

	values := run.Lang.Get("violation.values", "node", run.Name(e.Node), "value", value,
		"peer", run.Name(e.Peer), "other", other, "indexword", run.IndexWord(), "index", wording.FormatInt(run.OriginalIndex(e.Index())))

	traits := shape.Of(run).Traits()
	isAboutChoice := traits.HasChoices && run.Protocol.Invariants[e.Invariant()].Kind == spec.Agreement
	if traits.HidesTerms || isAboutChoice { // the sentence names no terms, or is needed to say that both values are chosen
		return run.Lang.Join(sentence, values)
	}
	return run.Lang.Join(values, run.Lang.Get("violation.same-term", "termword", run.TermWord(), "term", run.TermText(entries[0].Term)))
}

// Failure returns the violation to report if the run has failed before the cursor. That is the last violation of an
// invariant, which is usually the cause of any harm to clients, unless the harm is more serious.
func Failure(run *view.Run, at view.Cursor) (b Violation, hasFailed bool) {
	b, isAlarming := AlarmingViolation(run, at)
	if harms := run.Harms(at); len(harms) > 0 {
		// Later harms would raise the alarm again and again.
		harm := harms[max(0, slices.IndexFunc(harms, func(h view.Harm) bool { return !h.IsAllowed }))]
		if !isAlarming || isUnpromised(run, b) && !harm.IsAllowed {
			return describeHarm(run, harm), true
		}
	}
	b.IsCalm = !isAlarming
	return b, b.Name != ""
}

func describeHarm(run *view.Run, harm view.Harm) Violation {
	e := run.Event(harm.Event)
	b := Violation{Event: harm.Event, T: e.T, IsCalm: harm.IsAllowed}
	if harm.Response != nil {
		b.Name = run.Lang.Get("seen.promise")
		b.Text = DescribeWrongResponse(run, *harm.Response)
	} else {
		b.Name = run.Lang.Get("fate.promise")
		b.Text = FateSentence(run, e)
	}
	return b
}

// isUnpromised reports whether b violates an invariant that the algorithm never guaranteed.
func isUnpromised(run *view.Run, b Violation) bool {
	invariants, e := run.Protocol.Invariants, run.Event(b.Event)
	return e.Kind == trace.Violation && e.Invariant() < len(invariants) && invariants[e.Invariant()].NotGuaranteed
}

// AlarmingViolation returns the last of the Violations, and whether it deserves an alarm. A violation is harmless
// if the algorithm never guaranteed the invariant and no fault or request came before it. For example, two nodes may both
// become the leader at the start.
func AlarmingViolation(run *view.Run, at view.Cursor) (b Violation, isAlarming bool) {
	latest := Violations(run, at, 1)
	if len(latest) == 0 {
		return b, false
	}
	b = latest[0]
	afterRequest := len(run.Index.Requests) > 0 && int(run.Index.Requests[0].InvokeEvent) < b.Event
	afterFault := view.CountBefore(run.Index.EventsByMark[view.MarkFault], b.Event) > 0
	return b, !isUnpromised(run, b) || afterRequest || afterFault
}

// FirstViolation returns the first broken guarantee in the known part of the run: a violated invariant, or a response
// that is not linearizable.
func FirstViolation(run *view.Run) (b Violation, ok bool) {
	v := run.Verdict(view.Cursor{Events: run.Len()})
	for _, first := range v.Broken {
		if run.Event(first.Event).Kind != trace.Violation {
			return describeHarm(run, view.Harm{Event: first.Event, Response: v.FirstWrongResponse()}), true
		}
		if !v.Invariant(first).IdentifiesByzantineNode {
			return violationAt(run, first.Event), true
		}
	}
	return b, false
}

// harmfulKinds are the invariants whose violation is a harm in itself: two leaders, two decisions, or a lost write.
// Most others are steps in the proof of these.
var harmfulKinds = []spec.InvariantKind{
	spec.ElectionSafety, spec.Agreement, spec.StateMachineSafety, spec.Durability,
}

// FirstHarm returns the first broken guarantee before the cursor that a user of the cluster would recognize: one of the
// harmfulKinds, or a response that is not linearizable.
func FirstHarm(run *view.Run, at view.Cursor) (b Violation, ok bool) {
	v := run.Verdict(at)
	for _, first := range v.Broken {
		if run.Event(first.Event).Kind != trace.Violation {
			return describeHarm(run, view.Harm{Event: first.Event, Response: v.FirstWrongResponse()}), true
		}
		if invariant := v.Invariant(first); slices.Contains(harmfulKinds, invariant.Kind) && !invariant.NotGuaranteed {
			return violationAt(run, first.Event), true
		}
	}
	return b, false
}

// describeViolation returns the name of the invariant that a Violation event is about, its place in the
// paper, and how it was broken.
func describeViolation(run *view.Run, e *trace.Event) (name, source, howBroken string) {
	if e.Invariant() >= len(run.Protocol.Invariants) {
		name = run.Lang.Get("invariant.unknown", "n", strconv.Itoa(e.Invariant()))
		return name, "", name
	}

	info := &run.Protocol.Invariants[e.Invariant()]
	name = run.Lang.Say(info.Name)
	source = run.Lang.Say(info.Source)
	return name, source, wording.ProtocolSentence(run, info.Sentence(e.Variant()), e.SentenceValues(run.Protocol))
}

// InvariantName returns the name of invariant i.
func InvariantName(run *view.Run, i uint8) string {
	name, _, _ := describeViolation(run, &trace.Event{Sub: i})
	return name
}

// Caveat returns a sentence that says why a run without a FirstViolation has not passed, or "" if it has.
func Caveat(run *view.Run) string {
	switch v := run.Verdict(view.Cursor{Events: run.Len()}); {
	case v.Status() == verdict.Passed:
		return ""
	case v.Responses.Status == verdict.Unknown && !v.Writes.IsViolation:
		return run.Lang.Get("seen.unknown", "why", run.Lang.Sentence(v.Responses.Why))
	default:
		return run.Lang.Get("replay.caveat", "why", run.Lang.Sentence(v.Writes.Why))
	}
}

// DescribeWrongResponse returns a sentence that explains why a response is not linearizable.
func DescribeWrongResponse(run *view.Run, anomaly linearizability.Anomaly) string {
	response := run.Event(int(anomaly.ResponseEvent))
	args := []string{
		"client", run.Name(response.Node), "command", run.Command(response.Node, response.Seq()), "result", run.TranslateResponse(run.Text(response.TextID())),
	}
	with := func(event uint32) []string {
		other := run.Event(int(event))
		return append(args, "other", run.Name(other.Node), "othercommand", run.Command(other.Node, other.Seq()))
	}
	_, isForSlot := run.Protocol.CutSlotCommand(run.Command(response.Node, response.Seq()))
	switch {
	case isForSlot:
		return run.Lang.Get("seen.not-chosen", args...)
	case anomaly.Kind == spec.InventedValue:
		return run.Lang.Get("seen.invented", args...)
	case anomaly.Kind == spec.LostWrite:
		return run.Lang.Get("seen.lost-write", with(anomaly.Missed)...)
	case anomaly.Kind == spec.SessionOrder:
		return run.Lang.Get("seen.session-order", with(anomaly.Missed)...)
	case anomaly.Kind == spec.StaleRead:
		return run.Lang.Get("seen.outdated", with(anomaly.Missed)...)
	case len(anomaly.Contradicted) > 0:
		return run.Lang.Count("seen.lost", len(anomaly.Contradicted), with(anomaly.Contradicted[0])...)
	}
	return run.Lang.Get("seen.unexplained", args...)
}
