package narrate

import (
	"slices"

	"parley/consensus"
	"parley/consensus/check/availability"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/web/render/model/view"
	"parley/web/render/text/wording"
)

// Cure is a suggested fix: an option to enable, or an operation.
type Cure struct {
	Problem string // "disruption", "rejoin", "bridge", "ghost", "stuck-leader", "slow-disk", "stale-read", "gone", or "learner N4"
	Text    string // what is wrong and what helps
	Label   string // the text of the button

	Option        int                   // the index of the option to switch on
	WouldHelpFrom func() consensus.Time // returns when the option should have been switched on; nil for an operation
	Operation     consensus.Operation   // the operation to carry out, if WouldHelpFrom is nil
}

// SuggestCure returns a fix for the problem at the cursor. ok is false if there is no problem, or no fix left to try.
func SuggestCure(run *view.Run, at view.Cursor) (c Cure, ok bool) {
	st := run.State(at.Events)
	lacks := func(purpose spec.Purpose) bool { return lacksRemedy(run, st, purpose) }
	now := func() consensus.Time { return at.T }

	// The remedy is to leave an unsafe kind of read, which switching on the first kind does.
	if wrong := run.WrongResponses(at); len(wrong) > 0 && lacks(spec.PurposeReadMode) {
		responseEvent := int(wrong[0].ResponseEvent)
		response := run.Event(responseEvent)
		beforeRequest := lazyTimeBefore(run, responseEvent, trace.Invoke, response.Node)
		return optionCure(run, "stale-read", spec.PurposeReadMode, response.Peer, beforeRequest), true
	}
	if isQuorumLostForever(run, st) {
		return lastResortCure(run, st)
	}
	if id := diskBoundLeader(run, st, at.T); id != consensus.None && lacks(spec.PurposeTolerateSlowDisk) {
		return optionCure(run, "slow-disk", spec.PurposeTolerateSlowDisk, id, lazyTimeBefore(run, at.Events, trace.Write, id)), true
	}
	if id := disruptor(run, st); id != consensus.None && lacks(spec.PurposePreventDisruption) {
		return optionCure(run, "disruption", spec.PurposePreventDisruption, id, now), true
	}
	if id := stuckLeader(run, st); id != consensus.None && lacks(spec.PurposeCheckQuorum) {
		return optionCure(run, "stuck-leader", spec.PurposeCheckQuorum, id, now), true
	}
	if d, ok := lastDeposal(run, at); ok && lacks(spec.PurposePreventDisruption) {
		_, wasCutOff := slices.BinarySearch(run.Index.CutOffEvents, uint32(d.candidacyEvent))
		faults := run.Index.EventsByMark[view.MarkFault]
		if wasCutOff && view.CountBefore(faults, at.Events) == view.CountBefore(faults, d.electionEvent) {
			beforeTimeout := lazyTimeBefore(run, d.candidacyEvent, trace.TimerFire, d.challenger)
			return optionCure(run, "rejoin", spec.PurposePreventDisruption, d.challenger, beforeTimeout), true
		}
		isBridged := !run.Cluster().CanSend(st, d.oldLeader, d.challenger) && run.Cluster().Electable(st).Has(d.oldLeader)
		// After a later fault, such as the challenger's crash, the present network is not the one that caused the election.
		if n := view.CountBefore(faults, d.candidacyEvent); isBridged && n > 0 && n == view.CountBefore(faults, at.Events) {
			fault := run.Event(int(faults[n-1]))
			beforeFault := lazyTimeBefore(run, int(faults[n-1])+1, fault.Kind, fault.Node)
			return optionCure(run, "bridge", spec.PurposePreventDisruption, d.challenger, beforeFault, "old", run.Name(d.oldLeader)), true
		}
	}
	if ghosts := run.Index.GhostsBefore(at.Events); len(ghosts) > 0 && lacks(spec.PurposeFence) {
		write := &run.Index.Requests[ghosts[0].Write]
		beforeWrite := lazyTimeBefore(run, int(write.InvokeEvent)+1, trace.Invoke, write.Client)
		return optionCure(run, "ghost", spec.PurposeFence, write.Client, beforeWrite, ghostTextArgs(run, ghosts[0])...), true
	}
	return promotionCure(run, st)
}

// promotionCure returns the operation that makes a voter of a learner, once the leader knows that it has caught up.
func promotionCure(run *view.Run, st *trace.State) (c Cure, ok bool) {
	kind := slices.IndexFunc(run.Protocol.Operations, func(o spec.OperationInfo) bool {
		return o.ChangesMembers && o.NewKind == consensus.Voter && slices.Contains(o.AppliesTo, consensus.Learner)
	})
	_, leaderID := run.Leader(st)
	leader := st.Node(leaderID)
	if kind < 0 || leader == nil || leader.Members.IsJoint() || leader.Commit < max(leader.MembersIndex, 1) {
		return c, false
	}
	for i, peer := range leader.Peers {
		n := st.Node(consensus.NodeID(i + 1))
		hasCaughtUp := 10*peer.Match >= 9*leader.Commit // etcd's rule: under load, a learner is always a little behind
		if n != nil && hasCaughtUp && leader.Members.Kind(n.ID) == consensus.Learner && availability.IsRunning(n) {
			return Cure{
				Problem: "learner " + n.ID.String(), Text: run.Lang.Get("cure.learner", "node", run.Name(n.ID)),
				Label: run.Lang.Say(run.Protocol.Operations[kind].Label), Operation: consensus.Operation{Kind: uint8(kind), Node: n.ID},
			}, true
		}
	}
	return c, false
}

// optionCure returns the cure that switches on the option with a purpose. node is the node that has the problem.
// textArgs are further placeholders of its text.
func optionCure(run *view.Run,
	problem string, purpose spec.Purpose, node consensus.NodeID, wouldHelpFrom func() consensus.Time, textArgs ...string,
) Cure {
	option := run.Protocol.OptionIndexByPurpose(purpose)
	label, _ := wording.OptionLabel(run, option)
	return Cure{
		Problem: problem, Option: option, WouldHelpFrom: wouldHelpFrom,
		Text:  run.Lang.Get("cure."+problem, append(textArgs, "node", run.Name(node), "option", label, "termword", run.TermWord())...),
		Label: run.Lang.Get("cure.do", "option", label),
	}
}

// lazyTimeBefore returns a function that searches the first eventCount events for a node's last event of a kind. It
// yields the last whole millisecond before that event. The search can be slow, so it runs only when the function is called.
func lazyTimeBefore(run *view.Run, eventCount int, kind trace.Kind, node consensus.NodeID) func() consensus.Time {
	return func() consensus.Time {
		for i := min(eventCount, run.Len()) - 1; i >= 0; i-- {
			if e := run.Event(i); e.Kind == kind && e.Node == node {
				return max(0, e.T-1) / consensus.Millisecond * consensus.Millisecond
			}
		}
		return 0
	}
}

// lacksRemedy reports whether the algorithm has a remedy with a purpose that is not in force.
func lacksRemedy(run *view.Run, st *trace.State, purpose spec.Purpose) bool {
	return slices.ContainsFunc(run.Protocol.Remedies(len(st.Nodes)), func(r spec.Remedy) bool {
		return run.Protocol.Options[r.Option].Purpose&purpose != 0 && run.Option(st, r.Option) != r.Value
	})
}

// lastResortCure returns the unsafe operation that makes a new cluster of the survivor with the best log.
func lastResortCure(run *view.Run, st *trace.State) (c Cure, ok bool) {
	kind := slices.IndexFunc(run.Protocol.Operations, func(o spec.OperationInfo) bool { return o.Unsafe })
	if kind < 0 {
		return c, false
	}
	info := &run.Protocol.Operations[kind]
	isEligible := func(n *trace.Node) bool {
		return availability.IsRunning(n) && slices.Contains(info.AppliesTo, n.Members.Kind(n.ID))
	}
	n := view.MostUpToDateNode(st, st.NodesWhere(isEligible))
	if n == nil {
		return c, false
	}
	return Cure{
		Problem: "gone", Text: run.Lang.Get("cure.gone", "node", run.Name(n.ID)), Label: run.Lang.Say(info.Label),
		Operation: consensus.Operation{Kind: uint8(kind), Node: n.ID},
	}, true
}

// diskBoundLeader returns a leader that waits for its disk for longer than the timeout of another node, or None.
func diskBoundLeader(run *view.Run, st *trace.State, now consensus.Time) consensus.NodeID {
	for i := range st.Nodes {
		n := &st.Nodes[i]
		if !n.Writing || !run.Role(n.Role).IsLeader {
			continue
		}
		for k := range st.Nodes {
			if timer, ok := run.ArcTimer(&st.Nodes[k]); ok && k != i && timer.Span < n.DurableAt-now {
				return n.ID
			}
		}
	}
	return consensus.None
}

// disruptor returns a node that cannot win an election, although its vote requests reach nodes that can. It returns
// None if there is no such node.
func disruptor(run *view.Run, st *trace.State) consensus.NodeID {
	_, leader := run.Leader(st)
	members := run.Members(st)
	electable := run.Cluster().Electable(st)

	for i := range st.Nodes {
		n := &st.Nodes[i]
		isCandidate := run.Role(n.Role).CollectsVotes
		missesLeader := leader != consensus.None && !run.Cluster().CanSend(st, leader, n.ID) && n.Members.Kind(n.ID) == consensus.Voter
		campaignsInVain := (isCandidate || missesLeader) && !electable.Has(n.ID)
		campaignsWithoutVote := isCandidate && !members.HasVote(n.ID)
		cannotWin := campaignsInVain || campaignsWithoutVote
		if !availability.IsRunning(n) || !cannotWin {
			continue
		}

		if disturbed := receiversOf(run, st, n.ID).Intersect(electable).Minus(consensus.SetOf(n.ID)); disturbed.Len() > 0 {
			return n.ID
		}
	}
	return consensus.None
}

// stuckLeader returns a leader that cannot reach a quorum, if all nodes that could replace it still receive its
// messages. Otherwise it returns None.
func stuckLeader(run *view.Run, st *trace.State) consensus.NodeID {
	_, leader := run.Leader(st)
	n, electable := st.Node(leader), run.Cluster().Electable(st)
	if n == nil || !availability.IsRunning(n) || run.Cluster().CanDecide(st, n) {
		return consensus.None
	}
	if electable.Len() == 0 || electable.Minus(receiversOf(run, st, leader)).Len() > 0 {
		return consensus.None
	}
	return leader
}
