package view

import (
	"cmp"
	"slices"

	"parley/consensus"
	"parley/consensus/sim/trace"
)

// A MembershipChange is what a configuration entry does: it replaces the configuration Before with After.
type MembershipChange struct {
	Before, After consensus.Membership
	entry         trace.Cell
}

// membershipIndex is the part of Index that follows configurations.
type membershipIndex struct {
	changes   map[consensus.Index][]MembershipChange // by log index; one for each term
	replaced  consensus.Membership                   // what the latest configuration entry found at its node
	entryNode consensus.NodeID                       // that node, until it has reported its new configuration

	// These are zero until the first commit; see orInitial.
	committed History[consensus.Membership] // the latest configuration that a leader has committed
	deciding  History[consensus.Membership] // that of the node that made the latest decision
}

// add indexes event i, after its decisions have been indexed.
func (x *membershipIndex) add(run *Run, i int, e *trace.Event) {
	n := run.headState.Node(e.Node)
	if n == nil {
		return
	}

	// The trace has only a hash of a configuration entry, but the node reports the new sets right after it.
	switch e.Kind {
	case trace.Entry:
		isRestarting := n.UpOrDownSince == e.T // it lists its whole log, but only its last configuration
		if e.Peer == consensus.None && e.Seq() == consensus.SeqMembership && !isRestarting {
			x.replaced, x.entryNode = n.Members, n.ID
		}
	case trace.Members:
		if isLastSet := int(e.MemberSet()) == len(n.Members.Sets())-1; isLastSet && n.ID == x.entryNode {
			x.addChange(n)
			x.entryNode = consensus.None
		}
	case trace.Commit:
		x.trackCommit(run, n, i)
	}
}

// addChange records the configuration entry that a node has just appended, unless another node had it first.
func (x *membershipIndex) addChange(n *trace.Node) {
	entry := n.At(n.MembersIndex)
	known := x.changes[n.MembersIndex]
	if !slices.ContainsFunc(known, func(c MembershipChange) bool { return c.entry.Term == entry.Term }) {
		x.changes[n.MembersIndex] = append(known, MembershipChange{Before: x.replaced, After: n.Members, entry: entry})
	}
}

// trackCommit indexes event i, in which a node advances its commit index.
func (x *membershipIndex) trackCommit(run *Run, n *trace.Node, i int) {
	decisions := run.Index.Decisions
	isDecision := len(decisions) > 0 && int(decisions[len(decisions)-1].Event) == i
	if isDecision && n.Members != x.deciding.After(i) {
		x.deciding.Add(i, n.Members)
	}

	// A follower may be catching up with configurations that were replaced long ago.
	if run.Role(n.Role).IsLeader && n.MembersIndex <= n.Commit && n.Members != x.committed.After(i) {
		x.committed.Add(i, n.Members)
	}
}

// ChangeAt returns what the entry c at log index i changes. ok is false for a joint configuration, and for an entry that
// is no configuration. c.Term may be that of a message that carries the entry, which can be later than the entry's own.
func (run *Run) ChangeAt(c trace.Cell, i consensus.Index) (found MembershipChange, ok bool) {
	for _, change := range run.Index.memberships.changes[i] {
		if term := change.entry.Term; EqualCommand(change.entry, c) && term <= c.Term && term >= found.entry.Term {
			found, ok = change, true
		}
	}
	return found, ok
}

// DecidingVoters returns the nodes that counted toward a decision. st is a state after it.
func (run *Run) DecidingVoters(st *trace.State, d *Decision) consensus.NodeSet {
	members := run.Index.memberships.deciding.After(int(d.Event) + 1)
	return run.QuorumsOf(st, orInitial(st, members)).Voters()
}

// LeavingVoters returns the nodes that the configuration in force leaves out, but whose removal is not committed, and
// that still count themselves as voters. They may yet vote for a leader that undoes it. st is the state at the cursor.
func (run *Run) LeavingVoters(at Cursor, st *trace.State) consensus.NodeSet {
	inForce := run.Members(st)
	committed := orInitial(st, run.Index.memberships.committed.After(at.Events))
	return st.NodesWhere(func(n *trace.Node) bool {
		return inForce.Kind(n.ID) == consensus.NonMember && committed.HasVote(n.ID) && n.Members.HasVote(n.ID)
	})
}

// orInitial returns m, or the configuration with which the cluster began if m is zero.
func orInitial(st *trace.State, m consensus.Membership) consensus.Membership {
	return cmp.Or(m, consensus.Membership{Voters: st.InitialNodes})
}
