package narrate

import (
	"slices"
	"strconv"

	"parley/consensus"
	"parley/consensus/check/availability"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/web/render/model/view"
	"parley/web/render/text/wording"
)

// byzantineNodeChangeSentence describes an event with which a node starts or stops lying.
func byzantineNodeChangeSentence(run *view.Run, e *trace.Event) string {
	lie, audience := e.Lie(), LieAudience(run, e)
	if lie == spec.Honest {
		return run.Lang.Get("event.honest", "node", run.Name(e.Node), "names", audience)
	}
	_, description := wording.DescribeLie(run, lie)
	return run.Lang.Join(run.Lang.Get("event.liar", "node", run.Name(e.Node), "names", audience), description)
}

// LieAudience names those whom a Byzantine event concerns.
func LieAudience(run *view.Run, e *trace.Event) string {
	switch {
	case e.Lie() == spec.Invent:
		return run.Lang.Get("lie.clients")
	case e.NodeSet().Len() == 0:
		return run.Lang.Get("lie.everybody")
	}
	return run.Names(e.NodeSet())
}

// lyingMessageSentence describes the message of event i, which is a lie, and what the lie needs to succeed.
func lyingMessageSentence(run *view.Run, i int, e *trace.Event) string {
	lie := e.Lie()
	args := []string{
		"from", run.Name(e.Node), "to", run.Name(e.Peer), "message", wording.MessageName(run, e.MessageKind()),
		"termword", run.TermWord(), "term", run.TermText(e.Term),
	}
	text := run.Lang.Or("event.lie."+lie.String(), run.Lang.Get("event.lie"), args...)
	switch {
	case run.Index.StatementRule == 0: // without signed statements, receivers cannot check anything
		return run.Lang.Join(text, run.Lang.Get("lie.believed", args...))
	case lie == spec.TwoFaced && e.Flags&consensus.FlagPayload != 0:
		return run.Lang.Join(text, describeMissingVotes(run, i, e.Node))
	}
	return text
}

// describeMissingVotes returns a sentence about how many more honest votes a Byzantine node needs at event i to get two
// conflicting blocks decided, which it has proposed to different nodes.
func describeMissingVotes(run *view.Run, i int, byzantineNode consensus.NodeID) string {
	st := byzantineNodeStateBefore(run, i)
	honest := consensus.FirstNodes(len(st.Nodes)).Minus(view.ByzantineNodes(st))
	undeceived := honest.Intersect(st.NodesWhere(func(n *trace.Node) bool { return st.Node(byzantineNode).Lies.To(n.ID) == spec.Honest }))
	deceived := honest.Minus(undeceived)
	key, smaller, larger := "lie.needs-red", deceived, undeceived
	if smaller.Len() > larger.Len() {
		key, smaller, larger = "lie.needs-true", larger, smaller
	}
	missing := spec.TwoThirds(len(st.Nodes)) - view.ByzantineNodes(st).Len() - smaller.Len()
	if missing <= 0 {
		return run.Lang.Get("lie.enough")
	}
	return run.Lang.Count(key, missing, "names", run.Names(larger))
}

// byzantineNodeStateBefore returns a state that holds only which nodes tell which lies before event i.
func byzantineNodeStateBefore(run *view.Run, i int) *trace.State {
	st := trace.NewState(len(run.Head().Nodes), 0)
	byzantineNodeEvents := run.Index.ByzantineNodeEvents
	for _, change := range byzantineNodeEvents[:view.CountBefore(byzantineNodeEvents, i)] {
		st.Apply(run.Event(int(change)))
	}
	return st
}

// byzantineHeadline is the headline of an algorithm that tolerates Byzantine nodes, while no guarantee is broken.
func byzantineHeadline(run *view.Run, at view.Cursor, st *trace.State) Status {
	quorums := run.Quorums(st)
	notSilent := st.NodesWhere(func(n *trace.Node) bool { return n.Up && !isSilentToAll(st, n) })
	args := []string{"nodes", strconv.Itoa(len(st.Nodes)), "majority", strconv.Itoa(quorums.DecisionSize)}
	if notSilent.Len() < quorums.DecisionSize {
		return Trouble(run.Lang.Count("status.silent", len(st.Nodes)-notSilent.Len(), args...))
	}
	if paused := notSilent.Minus(st.NodesWhere(availability.IsRunning)); notSilent.Len()-paused.Len() < quorums.DecisionSize {
		return Trouble(run.Lang.Count("status.paused-majority", paused.Len(), "names", run.Names(paused)))
	}
	if !view.IsNetworkIntact(st) && run.Cluster().Electable(st).Len() == 0 {
		return Trouble(run.Lang.Get("status.no-group", append(args, "voters", run.Lang.Get("status.nodes"))...))
	}

	byzantineNodes := view.ByzantineNodes(st)
	isTolerated := byzantineNodes.Len() > 0 && st.RulesOff == 0 // unless they are too many, which is checked first
	caught := run.CaughtByzantineNodes(at)
	tolerated := spec.ByzantineMax(len(st.Nodes))
	switch {
	case byzantineNodes.Len() > tolerated:
		return Trouble(run.Lang.Count("status.too-many-liars", byzantineNodes.Len(), append(args, "tolerated", strconv.Itoa(tolerated))...))
	case isTolerated && caught.Len() > 0:
		return Remark(run.Lang.Count("status.safety-held-caught", caught.Len(), "names", run.Names(caught), "share", wording.ByzantineShare(run, st)))
	case isTolerated && recentDecision(run, at) != nil:
		return Remark(run.Lang.Get("status.safety-held", "share", wording.ByzantineShare(run, st)))
	case caught.Len() > 0:
		return Remark(run.Lang.Count("status.found-out", caught.Len(), "names", run.Names(caught)))
	}

	isIdle := !slices.ContainsFunc(st.Clients, func(c trace.ClientState) bool { return c.HasRequest })
	if decided := DescribeDecision(run, at, st); decided != "" && isIdle && run.Parameter(st, scenario.Pace, consensus.None, consensus.None) == 0 {
		return Remark(decided)
	}
	round := describeHighestRound(run, st, notSilent)
	if round.IsTrouble && hasLoad(run, st) { // it holds up all clients
		return round
	}
	return StrandedClientOr(run, st, round.Text)
}

// isSilentToAll reports whether a node has peers, and sends nothing to any of them.
func isSilentToAll(st *trace.State, n *trace.Node) bool {
	peerCount := len(st.Nodes) - 1
	return peerCount > 0 && view.LieAudience(st, n, spec.Silent).Len() >= peerCount
}

// describeHighestRound returns a sentence about the proposer of the highest round. At least one node must be up.
func describeHighestRound(run *view.Run, st *trace.State, notSilent consensus.NodeSet) Status {
	var furthest *trace.Node
	for i := range st.Nodes {
		if n := &st.Nodes[i]; n.Up && (furthest == nil || n.Term > furthest.Term) {
			furthest = n
		}
	}
	args := []string{"node", run.Name(furthest.Leader), "term", run.TermText(furthest.Term)}
	if !notSilent.Intersect(run.Cluster().Electable(st)).Has(furthest.Leader) {
		return Trouble(fillHeadline(run, "idle", run.Protocol.Headlines.Idle, args))
	}
	return Remark(fillHeadline(run, "leads", run.Protocol.Headlines.Leader, args))
}

// provenByzantineNodesSentence names the nodes that are to blame for a broken guarantee, or is "".
func provenByzantineNodesSentence(run *view.Run, at view.Cursor) string {
	if proven := run.ProvenByzantineNodes(at); proven.Len() > 0 {
		return run.Lang.Count("status.guilty", proven.Len(), "names", run.Names(proven))
	}
	return ""
}
