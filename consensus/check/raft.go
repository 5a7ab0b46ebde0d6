package check

import (
	"slices"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
)

// setRole handles a new role of a node, and checks the election if the node becomes a leader.
func (c *Checker) setRole(n *node, e *trace.Event, out func(trace.Event)) {
	n.isStarting = false
	isLeader := roleLeads(c.roles, e.Role())
	elected := isLeader && !n.isLeader
	if isLeader {
		n.isLeader = true
		c.leaders.Add(e.Node)
	} else {
		c.clearLeader(n, e.Node)
	}
	if !elected {
		return
	}
	if c.restoringNode != consensus.None {
		c.finishRestore()
	}
	c.checkElection(n, e, out)
	if n.isReconfigured() {
		c.checkQuorum(n, n.votes, e, out)
	}
}

// setTerm handles a new term of a node. If the node is a leader, that counts as an election in the new term.
func (c *Checker) setTerm(n *node, e *trace.Event, out func(trace.Event)) {
	if e.Term == n.term {
		return
	}
	n.term = e.Term
	if n.isLeader {
		c.checkElection(n, e, out)
	}
}

// clearLeader records that a node is not a leader.
func (c *Checker) clearLeader(n *node, id consensus.NodeID) {
	n.isLeader = false
	c.leaders.Remove(id)
}

// checkElection checks a node that has just become the leader of its term.
func (c *Checker) checkElection(n *node, e *trace.Event, out func(trace.Event)) {
	firstLeader, hadLeader := c.leaderByTerm[n.term]
	switch {
	case !hadLeader:
		c.unshare()
		c.leaderByTerm[n.term] = e.Node
	case firstLeader != e.Node:
		c.reportOnce(spec.ElectionSafety, violationKey{node: e.Node, term: n.term},
			trace.Event{T: e.T, Node: e.Node, Peer: firstLeader, Term: n.term}, out)
	}
	c.checkCompleteness(n, e.Node, e.T, out)
}

// knowsIndex reports whether index i is in the known part of the log.
func (n *node) knowsIndex(i consensus.Index) bool { return i > n.baseIndex && i <= n.lastIndex }

// isReconfigured reports whether the node has noted a configuration since its start.
func (n *node) isReconfigured() bool { return n.members.Voters != consensus.NodeSet{} }

// checkQuorum checks that the nodes that support a leader's decision are a quorum of its configuration.
func (c *Checker) checkQuorum(n *node, supporters consensus.NodeSet, e *trace.Event, out func(trace.Event)) {
	if !n.members.IsQuorum(supporters) {
		c.reportOnce(spec.QuorumInForce, violationKey{node: e.Node, term: n.term},
			trace.Event{T: e.T, Node: e.Node, Term: n.term}, out)
	}
}

// replicasOf returns the nodes that have an entry at index i, in their logs or in a snapshot. The log of a node that is
// starting is unknown, so that node may have it.
func (c *Checker) replicasOf(i consensus.Index, want entry) (nodes consensus.NodeSet) {
	for k := range c.nodes {
		n := &c.nodes[k]
		mayHaveIt := n.isStarting || i <= n.baseIndex
		if mayHaveIt || n.knowsIndex(i) && n.log.get(i) == want {
			nodes.Add(consensus.NodeID(k + 1))
		}
	}
	return nodes
}

// checkCompleteness checks Leader Completeness: a leader has all entries that were committed in
// earlier terms. It starts after n.completeUpTo, because the entries up to there were checked.
func (c *Checker) checkCompleteness(n *node, id consensus.NodeID, now consensus.Time, out func(trace.Event)) {
	upTo := c.committedBefore(n.term)
	for n.completeUpTo < upTo {
		c.entriesVisited++
		i := n.completeUpTo + 1
		want := c.committedEntries.get(i)
		if i > n.lastIndex || n.knowsIndex(i) && knownToDiffer(n.log.get(i), want) {
			c.reportOnce(spec.LeaderCompleteness, violationKey{node: id, term: n.term},
				trace.Event{T: now, Node: id, Peer: c.committerOf(i), Term: n.term, A: uint32(i), B: uint32(want.term)}, out)
			return
		}
		n.completeUpTo = i
	}
}

// committedBefore returns the highest index that was committed in an earlier term, or 0.
func (c *Checker) committedBefore(term consensus.Term) consensus.Index {
	for i := len(c.commitSteps) - 1; i >= 0; i-- {
		if c.commitSteps[i].term < term {
			return c.commitSteps[i].upTo
		}
	}
	return 0
}

// committerOf returns a node that has committed index i, or None.
func (c *Checker) committerOf(i consensus.Index) consensus.NodeID {
	for _, s := range c.commitSteps {
		if s.upTo >= i {
			return s.node
		}
	}
	return consensus.None
}

// knownToDiffer reports whether two entries are known to be different.
func knownToDiffer(a, b entry) bool { return a != b && a.term != 0 && b.term != 0 }

// sameRequest reports whether two entries are equal except for their terms.
func sameRequest(a, b entry) bool { return a.client == b.client && a.seq == b.seq && a.hash == b.hash }

// handleCommit records a node's new commit index. It also checks the leaders of later terms,
// which must have these entries already.
func (c *Checker) handleCommit(n *node, e *trace.Event, out func(trace.Event)) {
	upTo := min(e.Index(), n.lastIndex)
	if upTo == 0 {
		return
	}
	for i := max(c.committedUpTo, n.baseIndex) + 1; i <= upTo; i++ {
		c.entriesVisited++
		*c.committedEntries.writable(c.vectorOwner, i) = n.log.get(i)
	}
	c.committedUpTo = max(c.committedUpTo, upTo)

	isNew := c.addCommitStep(commitStep{upTo, n.term, e.Node})
	if !isNew || c.leaders.Len() == 0 {
		return
	}
	for i := range c.nodes {
		if other := &c.nodes[i]; other.isLeader && other.term > n.term {
			c.checkCompleteness(other, consensus.NodeID(i+1), e.T, out)
		}
	}
}

// addCommitStep adds a step. It removes the steps that the new one implies: those with no higher index and no lower
// term. It returns false if an existing step implies the new one.
func (c *Checker) addCommitStep(step commitStep) bool {
	to := len(c.commitSteps)
	for to > 0 && c.commitSteps[to-1].upTo >= step.upTo {
		to--
	}
	if to < len(c.commitSteps) {
		if c.commitSteps[to].term <= step.term {
			return false
		}
		if c.commitSteps[to].upTo == step.upTo {
			to++
		}
	}
	from := to
	for from > 0 && c.commitSteps[from-1].term >= step.term {
		from--
	}
	c.unshare()
	c.commitSteps = slices.Replace(c.commitSteps, from, to, step)
	if len(c.commitSteps) > commitStepsMax { // The second step then covers the entries of the first, with a later term.
		c.commitSteps = slices.Delete(c.commitSteps, 0, 1)
	}
	return true
}

// checkApplied checks State Machine Safety for the entry that a node has applied.
func (c *Checker) checkApplied(e *trace.Event, out func(trace.Event)) {
	i := e.Index()
	if !c.isWithinLimit(i) {
		return
	}
	first, current := c.appliedEntries.get(i), entryOf(e)
	switch {
	case first.node == consensus.None:
		*c.appliedEntries.writable(c.vectorOwner, i) = nodeEntry{current, e.Node}
	case !sameRequest(first.entry, current) || knownToDiffer(first.entry, current):
		c.reportOnce(spec.StateMachineSafety, violationKey{index: i},
			trace.Event{T: e.T, Node: e.Node, Peer: first.node, Term: current.term, A: uint32(i), B: uint32(first.term)}, out)
	case first.term == 0 && current.term != 0: // The first node did not report the term, because it notes no log.
		*c.appliedEntries.writable(c.vectorOwner, i) = nodeEntry{current, e.Node}
	}
}

// setEntry stores an entry in a node's log.
func (c *Checker) setEntry(n *node, e *trace.Event, out func(trace.Event)) {
	i, newEntry := e.Index(), entryOf(e)
	if !c.isWithinLimit(i) || newEntry.term == 0 {
		return
	}

	if c.restoringNode != consensus.None {
		if i == n.restoredUpTo+1 && i <= n.lastIndex && n.log.get(i) == newEntry {
			n.restoredUpTo = i
			return
		}
		c.finishRestore()
	}

	replaced := false
	switch {
	case i > n.lastIndex+1: // the entries before it are unknown
		c.resetLogAfter(n, i-1)
	case i <= n.baseIndex:
		return
	case i <= n.lastIndex:
		if n.log.get(i) == newEntry {
			return
		}
		c.removeEntriesFrom(n, i)
		replaced = true
	}

	*n.log.writable(c.vectorOwner, i) = newEntry
	n.lastIndex = i
	c.addReplica(n, i, e, out)
	if replaced {
		c.checkAppendOnly(n, i, e, out)
	}
}

// isWithinLimit reports whether a log can have reached index i by now; see AheadMax.
func (c *Checker) isWithinLimit(i consensus.Index) bool {
	return i > 0 && i <= indexLimit(c.entryNoteCount)
}

// truncate removes the end of a node's log.
func (c *Checker) truncate(n *node, e *trace.Event, out func(trace.Event)) {
	i := e.Index()
	if i == 0 || i > n.lastIndex {
		return
	}
	c.removeEntriesFrom(n, i)
	c.checkAppendOnly(n, i, e, out)
}

// checkAppendOnly checks Leader Append-Only after an entry of the node was changed or removed. A leader may lack
// committed entries now, so it also checks Leader Completeness.
func (c *Checker) checkAppendOnly(n *node, i consensus.Index, e *trace.Event, out func(trace.Event)) {
	if n.isLeader {
		c.reportOnce(spec.LeaderAppendOnly, violationKey{node: e.Node, term: n.term},
			trace.Event{T: e.T, Node: e.Node, Term: n.term, A: uint32(i)}, out)
		c.checkCompleteness(n, e.Node, e.T, out)
	}
}

// beginRestore starts to compare the log that a node notes after a Boot with its old log. Usually they are the same,
// so the old entries stay. Later, finishRestore removes those that the node has not noted again.
func (c *Checker) beginRestore(n *node, id consensus.NodeID) {
	if n.baseIndex > 0 {
		c.removeEntriesFrom(n, 1)
		return
	}
	c.restoringNode = id
	n.restoredUpTo = 0
}

// isRestoreNote reports whether the event still belongs to the notes of a node's state after a
// Boot.
func isRestoreNote(id consensus.NodeID, e *trace.Event) bool {
	if e.Node != id {
		return false
	}
	switch e.Kind {
	case trace.Role, trace.Term, trace.Vote, trace.Leader, trace.Truncate, trace.Entry:
		return true
	}
	return false
}

// finishRestore ends the notes after a Boot. Entries that were not noted again are not in the log.
func (c *Checker) finishRestore() {
	n := &c.nodes[c.restoringNode-1]
	c.restoringNode = consensus.None
	c.removeEntriesFrom(n, n.restoredUpTo+1)
}

// removeEntriesFrom removes index i and all later ones from a node's log.
func (c *Checker) removeEntriesFrom(n *node, i consensus.Index) {
	for ; n.lastIndex >= i && n.lastIndex > n.baseIndex; n.lastIndex-- {
		c.entriesVisited++
		c.removeReplica(n, n.lastIndex)
	}
	if i <= n.baseIndex {
		n.baseIndex, n.lastIndex = i-1, i-1
	}
	n.completeUpTo = min(n.completeUpTo, n.lastIndex)
	n.restoredUpTo = min(n.restoredUpTo, n.lastIndex)
}

// resetLogAfter empties a node's log, and lets it continue after an index. The entries up to that index are unknown.
func (c *Checker) resetLogAfter(n *node, baseIndex consensus.Index) {
	c.removeEntriesFrom(n, n.baseIndex+1)
	n.baseIndex, n.lastIndex, n.completeUpTo = baseIndex, baseIndex, baseIndex
}

// termBefore returns the term of the entry before index i, or 0 if it is unknown.
func (n *node) termBefore(i consensus.Index) consensus.Term {
	if i <= n.baseIndex+1 {
		return 0
	}
	return n.log.get(i - 1).term
}

// addReplica counts the replica of an entry that a node has appended at index i, and checks Log Matching.
func (c *Checker) addReplica(n *node, i consensus.Index, e *trace.Event, out func(trace.Event)) {
	added, prevTerm := n.log.get(i), n.termBefore(i)
	group, inOtherTerms := c.findGroup(i, added.term)
	switch {
	case group.replicaCount == 0:
		group = replicaGroup{entry: added, hasOtherTerms: group.hasOtherTerms}
		if inOtherTerms {
			c.replicaGroups.writable(c.vectorOwner, i).hasOtherTerms = true
		}
	case !group.matches(added, prevTerm):
		c.reportMismatch(n, i, e, out)
		return
	}
	group.replicaCount++
	if prevTerm != 0 {
		group.prevTerm = prevTerm
		group.prevTermCount++
	}
	c.storeGroup(i, group, inOtherTerms)
}

// removeReplica is the reverse of addReplica.
func (c *Checker) removeReplica(n *node, i consensus.Index) {
	removed, prevTerm := n.log.get(i), n.termBefore(i)
	group, inOtherTerms := c.findGroup(i, removed.term)
	if group.replicaCount == 0 || !group.matches(removed, prevTerm) {
		return // addReplica has not counted the entry, because it violated Log Matching.
	}
	group.replicaCount--
	if prevTerm != 0 {
		group.prevTermCount--
		if group.prevTermCount == 0 {
			group.prevTerm = 0
		}
	}
	c.storeGroup(i, group, inOtherTerms)
}

// matches reports whether another entry equals that of the group, and the terms of their previous entries can be equal.
func (g *replicaGroup) matches(other entry, prevTerm consensus.Term) bool {
	return g.entry == other && termsMatch(g.prevTerm, prevTerm)
}

// termsMatch reports whether two terms are equal, or one of them is unknown.
func termsMatch(a, b consensus.Term) bool { return a == b || a == 0 || b == 0 }

// findGroup returns the group of a term at an index, and whether it belongs in otherTermGroups. Its
// replicaCount is 0 if no node has such an entry.
func (c *Checker) findGroup(i consensus.Index, term consensus.Term) (group replicaGroup, inOtherTerms bool) {
	group = c.replicaGroups.get(i)
	if group.replicaCount > 0 && group.term == term {
		return group, false
	}
	if group.hasOtherTerms {
		if other, ok := c.otherTermGroups[position{i, term}]; ok {
			return other, true
		}
	}
	if group.replicaCount > 0 {
		return replicaGroup{}, true
	}
	return group, false
}

// storeGroup stores a group in the table that findGroup has selected.
func (c *Checker) storeGroup(i consensus.Index, group replicaGroup, inOtherTerms bool) {
	switch {
	case !inOtherTerms:
		*c.replicaGroups.writable(c.vectorOwner, i) = group
	case group.replicaCount == 0:
		c.unshare()
		delete(c.otherTermGroups, position{i, group.term})
	default:
		c.unshare()
		c.otherTermGroups[position{i, group.term}] = group
	}
}

// reportMismatch reports a violation of Log Matching if another node still has a different entry at
// index i.
func (c *Checker) reportMismatch(n *node, i consensus.Index, e *trace.Event, out func(trace.Event)) {
	ours, ourPrevTerm := n.log.get(i), n.termBefore(i)
	for j := range c.nodes {
		other := &c.nodes[j]
		if other == n || !other.knowsIndex(i) {
			continue
		}
		theirs := other.log.get(i)
		theirPrevTerm := other.termBefore(i)
		if theirs.term == ours.term && (theirs != ours || !termsMatch(theirPrevTerm, ourPrevTerm)) {
			c.reportOnce(spec.LogMatching, violationKey{term: ours.term, index: i},
				trace.Event{T: e.T, Node: e.Node, Peer: consensus.NodeID(j + 1), Term: ours.term, A: uint32(i)}, out)
			return
		}
	}
}
