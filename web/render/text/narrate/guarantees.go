package narrate

import (
	"slices"

	"parley/consensus"
	"parley/consensus/lab/verdict"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/web/render/model/view"
)

// LostGuarantee is a guarantee that no longer applies, though it may not have been violated yet.
type LostGuarantee struct{ Label, Why string }

// LostGuarantees returns what the algorithm no longer guarantees at a moment because of faults, operations and options.
func LostGuarantees(run *view.Run, at view.Cursor) (lost []LostGuarantee) {
	st := run.State(at.Events)
	risks := run.Index.RiskEvents[:view.CountBefore(run.Index.RiskEvents, at.Events)]
	if st.Wiped.Len() > 0 {
		lost = append(lost, LostGuarantee{run.Lang.Get("promise.all"), run.Lang.Get("promise.wiped", "names", run.Names(st.Wiped))})
	}
	if e := findUnsafeOperation(run, risks); e != nil {
		operation := describeOperations(run, run.Text(e.TextID()))
		lost = append(lost, LostGuarantee{run.Lang.Get("promise.all"), run.Lang.Get("promise.forced", "operation", operation)})
	}
	warnings := verdict.WarningsFor(run.Protocol, len(st.Nodes), func(i int) int64 { return run.Option(st, i) })
	return slices.Concat(lost, guaranteesLostByOptions(run, st, warnings.On, risks), unmetConditions(run, warnings))
}

// UnreachableLogs explains why the algorithm is not to blame for a failure at a moment, if the initial logs have an entry
// of a term that no quorum has reached. Its leader would have needed their votes. Otherwise it returns "", and also if the
// failure may have another cause.
func UnreachableLogs(run *view.Run, at view.Cursor) string {
	term := run.Setup.LatestStoredTerm()
	if term == 0 || run.Protocol.SlotCommand != "" { // in single-decree Paxos, each slot has its own ballots
		return ""
	}

	// A run begins with the start of each node, which reports the term on its disk.
	var reached consensus.NodeSet
	starting, startEvents := consensus.None, 0
	for ; startEvents < run.Len(); startEvents++ {
		e := run.Event(startEvents)
		if e.Kind == trace.Boot {
			starting = e.Node
		}
		if e.T > 0 || e.Node != starting || e.Kind == trace.TimerFire {
			break
		}
		if e.Kind == trace.Term && e.Term >= term {
			reached.Add(e.Node)
		}
	}

	quorums := run.Quorums(run.State(startEvents))
	isReachable := quorums.CanElect(reached) || quorums.Voters().Minus(reached).Len() == 0
	if isReachable || mayFailOtherwise(run, at) {
		return ""
	}
	return run.Lang.Get("promise.unreachable", "termword", run.TermWord(), "term", run.TermText(term))
}

// mayFailOtherwise reports whether anything but the initial logs can explain a failure at a moment.
func mayFailOtherwise(run *view.Run, at view.Cursor) bool {
	if !run.Protocol.IsSafe() || len(LostGuarantees(run, at)) > 0 {
		return true
	}

	// The present state is not enough: the damage stays when a rule is back on, or an option is safe again.
	for i := range at.Events {
		switch run.Event(i).Kind {
		case trace.Switch, trace.Option, trace.Byzantine, trace.Lie:
			return true
		}
	}
	return false
}

// unmetConditions returns linearizability if it needs certain options and consistency levels, and lacks some of them.
func unmetConditions(run *view.Run, warnings verdict.Warnings) (lost []LostGuarantee) {
	for _, invariant := range run.Protocol.Invariants {
		if invariant.Kind != spec.Linearizability {
			continue
		}
		name, why := run.Lang.Say(invariant.Name), ""
		switch {
		case warnings.DisjointQuorums:
			why = run.Lang.Get("promise.disjoint-levels")
		case warnings.DisjointReads:
			why = run.Lang.Get("promise.disjoint-reads")
		}
		for _, o := range warnings.Off {
			why = run.Lang.Join(why, run.Lang.Get("promise.option-off", "name", name, "option", run.Lang.Say(o.Label)))
		}
		if why != "" {
			lost = append(lost, LostGuarantee{run.Lang.Get("promise.one", "name", name), why})
		}
	}
	return lost
}

// findUnsafeOperation returns the first of the events that is an unsafe operation, or nil.
func findUnsafeOperation(run *view.Run, events []uint32) *trace.Event {
	operations := run.Protocol.Operations
	for _, i := range events {
		if e := run.Event(int(i)); e.Kind == trace.Operate && e.Operation() < len(operations) && operations[e.Operation()].Unsafe {
			return e
		}
	}
	return nil
}

// guaranteesLostByOptions returns a lost guarantee for each option that is on and can break an invariant. An option that
// relies on clocks counts only if a fault of a clock is among the events in risks.
func guaranteesLostByOptions(run *view.Run, st *trace.State, on []*spec.OptionInfo, risks []uint32) (lost []LostGuarantee) {
	for _, o := range on {
		invariant := run.Invariant(o.BreaksInvariant)
		if invariant == nil {
			continue
		}
		key, node := "promise.option", consensus.None
		if o.AssumesBoundedClockDrift {
			key, node = findClockFault(run, st, risks)
			if key == "" {
				continue
			}
		}
		args := []string{"name", run.Lang.Say(invariant.Name), "option", run.Lang.Say(o.Label), "node", run.Name(node)}
		lost = append(lost, LostGuarantee{run.Lang.Get("promise.one", args...), run.Lang.Get(key, args...)})
	}
	return lost
}

// findClockFault finds the first event at which a clock jumps or drifts too much, or a timer is tampered with. It returns
// the key of the text that describes the fault, and the node. The key is "" if there is no such event.
func findClockFault(run *view.Run, st *trace.State, events []uint32) (key string, node consensus.NodeID) {
	driftOption := run.Protocol.OptionIndexByPurpose(spec.PurposeMaxClockDrift)
	driftMax := run.Option(st, driftOption) * scenario.Million / 100 // from percent to ppm

	var offsets [consensus.NodesMax + 1]int64 // by node: the offset to which its clock was last set
	var isDrifting [consensus.NodesMax + 1]bool
	for _, i := range events {
		switch e := run.Event(int(i)); {
		case e.Kind == trace.Manual:
			return "promise.manual", consensus.None
		case e.Kind == trace.TimerFire:
			return "promise.timer", e.Node
		case e.Kind == trace.Clock && e.Node.IsNode():
			offset, drift := int64(e.ClockOffset()), int64(e.DriftPPM())
			if max(drift, -drift) > driftMax {
				return "promise.drift", e.Node
			}
			jumps := offset != offsets[e.Node] || isDrifting[e.Node] // setting a clock that has drifted makes it jump too
			if e.T > 0 && jumps {
				return "promise.jump", e.Node
			}
			offsets[e.Node] = offset
			isDrifting[e.Node] = drift != 0
		}
	}
	return "", consensus.None
}
