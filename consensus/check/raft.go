package check

import (
	"slices"

	"parley/consensus"
	"parley/consensus/trace"
)

// setRole handles a new role of a node, and checks the election if the node becomes a leader.
func (c *Checker) setRole(n *node, e *trace.Event, out func(trace.Event)) {
	n.starting = false
	leads := roleLeads(c.roles, e.Sub)
	elected := leads && !n.leads
	c.setLeads(n, e.Node, leads)
	if !elected {
		return
	}
	if c.restoring != consensus.None {
		c.finishRestore()
	}
	c.checkElection(n, e, out)
	if n.reconfigured() {
		c.checkQuorum(n, n.votes, e, out)
	}
}

// setLeads records whether a node is a leader.
func (c *Checker) setLeads(n *node, id consensus.NodeID, leads bool) {
	n.leads = leads
	if leads {
		c.leaders.Add(id)
	} else {
		c.leaders.Remove(id)
	}
}

// checkElection checks a node that has just become the leader of its term.
func (c *Checker) checkElection(n *node, e *trace.Event, out func(trace.Event)) {
	first, led := c.elected[n.term]
	switch {
	case !led:
		c.unshare()
		c.elected[n.term] = e.Node
	case first != e.Node:
		c.reportViolation(electionSafety, report{node: e.Node, term: n.term},
			trace.Event{T: e.T, Node: e.Node, Peer: first, Term: n.term}, out)
	}
	c.checkCompleteness(n, e.Node, e.T, out)
}

// reconfigured reports whether the node has noted a configuration since its start.
func (n *node) reconfigured() bool { return n.members.Voters != consensus.NodeSet{} }

// checkQuorum checks that the nodes that support a leader's decision are a quorum of its configuration.
func (c *Checker) checkQuorum(n *node, supporters consensus.NodeSet, e *trace.Event, out func(trace.Event)) {
	if !n.members.IsQuorum(supporters) {
		c.reportViolation(quorumInForce, report{node: e.Node, term: n.term}, trace.Event{T: e.T, Node: e.Node, Term: n.term}, out)
	}
}

// holders returns the nodes that have an entry at index i, in their logs or in a snapshot. The log of a node that is
// starting is unknown, so that node may have it.
func (c *Checker) holders(i uint32, x entry) (nodes consensus.NodeSet) {
	for k := range c.nodes {
		if m := &c.nodes[k]; m.starting || i <= m.base || i <= m.last && m.log.get(i) == x {
			nodes.Add(consensus.NodeID(k + 1))
		}
	}
	return nodes
}

// checkCompleteness checks Leader Completeness: a leader has all entries that were committed in
// earlier terms. It starts at n.committedUpTo, because the entries before it were checked.
func (c *Checker) checkCompleteness(n *node, id consensus.NodeID, now consensus.Time, out func(trace.Event)) {
	upTo := uint32(0)
	for i := len(c.commitSteps) - 1; i >= 0; i-- {
		if c.commitSteps[i].term < n.term {
			upTo = c.commitSteps[i].upTo
			break
		}
	}
	for n.committedUpTo < upTo {
		c.entriesVisited++
		i := n.committedUpTo + 1
		if want := c.committed.get(i); i > n.last || i > n.base && knownToDiffer(n.log.get(i), want) {
			committer := consensus.None
			for _, s := range c.commitSteps {
				if s.upTo >= i {
					committer = s.node
					break
				}
			}
			c.reportViolation(leaderCompleteness, report{node: id, term: n.term},
				trace.Event{T: now, Node: id, Peer: committer, Term: n.term, A: i, B: uint32(want.term)}, out)
			return
		}
		n.committedUpTo = i
	}
}

// knownToDiffer reports whether two entries are known to be different.
func knownToDiffer(a, b entry) bool { return a != b && a.term != 0 && b.term != 0 }

// sameRequest reports whether two entries are equal except for their terms.
func sameRequest(a, b entry) bool { return a.client == b.client && a.seq == b.seq && a.hash == b.hash }

// commit handles a new commit index of a node. It also checks the leaders of later terms,
// which must have these entries already.
func (c *Checker) commit(n *node, e *trace.Event, out func(trace.Event)) {
	upTo := min(e.A, n.last)
	if upTo == 0 {
		return
	}
	for i := max(c.committedUpTo, n.base) + 1; i <= upTo; i++ {
		c.entriesVisited++
		*c.committed.at(c.owner, i) = n.log.get(i)
	}
	c.committedUpTo = max(c.committedUpTo, upTo)

	if !c.addCommitStep(commitStep{upTo, n.term, e.Node}) || c.leaders.Len() == 0 {
		return
	}
	for i := range c.nodes {
		if m := &c.nodes[i]; m.leads && m.term > n.term {
			c.checkCompleteness(m, consensus.NodeID(i+1), e.T, out)
		}
	}
}

// addCommitStep adds a step. It replaces the steps that say less: those with no higher index and no lower term. It
// returns false if the new step says nothing new.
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

// apply checks State Machine Safety.
func (c *Checker) apply(e *trace.Event, out func(trace.Event)) {
	if !c.inReach(e.A) {
		return
	}
	first, current := c.applied.get(e.A), entryOf(e)
	switch {
	case first.node == consensus.None:
		*c.applied.at(c.owner, e.A) = applied{current, e.Node}
	case !sameRequest(first.entry, current) || knownToDiffer(first.entry, current):
		c.reportViolation(stateMachineSafety, report{index: e.A},
			trace.Event{T: e.T, Node: e.Node, Peer: first.node, Term: current.term, A: e.A, B: uint32(first.term)}, out)
	case first.term == 0 && current.term != 0: // An own engine that notes no log does not say the term.
		*c.applied.at(c.owner, e.A) = applied{current, e.Node}
	}
}

// setEntry stores an entry in a node's log.
func (c *Checker) setEntry(n *node, e *trace.Event, out func(trace.Event)) {
	i, x := e.A, entryOf(e)
	if !c.inReach(i) || x.term == 0 {
		return
	}
	if c.restoring != consensus.None {
		if i == n.restoredUpTo+1 && i <= n.last && n.log.get(i) == x {
			n.restoredUpTo = i
			return
		}
		c.finishRestore()
	}
	replaced := false
	switch {
	case i > n.last+1: // the entries before it are unknown
		c.release(n, n.base+1)
		n.base, n.last, n.committedUpTo = i-1, i-1, i-1
	case i <= n.base:
		return
	case i <= n.last:
		if n.log.get(i) == x {
			return
		}
		c.release(n, i)
		replaced = true
	}
	*n.log.at(c.owner, i) = x
	n.last = i
	c.hold(n, i, e, out)
	if replaced {
		c.checkAppendOnly(n, i, e, out)
	}
}

// inReach reports whether an index is one that a log can have by now.
func (c *Checker) inReach(i uint32) bool { return i > 0 && i <= reach(c.entryNotes) }

// truncate removes the end of a node's log.
func (c *Checker) truncate(n *node, e *trace.Event, out func(trace.Event)) {
	if e.A == 0 || e.A > n.last {
		return
	}
	c.release(n, e.A)
	c.checkAppendOnly(n, e.A, e, out)
}

// checkAppendOnly checks Leader Append-Only after an entry of the node was changed or removed. A leader may lack
// committed entries now, so it also checks Leader Completeness.
func (c *Checker) checkAppendOnly(n *node, i uint32, e *trace.Event, out func(trace.Event)) {
	if n.leads {
		c.reportViolation(leaderAppendOnly, report{node: e.Node, term: n.term},
			trace.Event{T: e.T, Node: e.Node, Term: n.term, A: i}, out)
		c.checkCompleteness(n, e.Node, e.T, out)
	}
}

// boot starts to compare the log that the node notes after a start with the log that it had.
// Usually they are the same, so the entries stay until finishRestore removes the others.
func (c *Checker) boot(n *node, id consensus.NodeID) {
	if n.base > 0 {
		c.release(n, 1)
		return
	}
	c.restoring, n.restoredUpTo = id, 0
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
	n := &c.nodes[c.restoring-1]
	c.restoring = consensus.None
	c.release(n, n.restoredUpTo+1)
}

// release removes the entries from index i on.
func (c *Checker) release(n *node, i uint32) {
	for ; n.last >= i && n.last > n.base; n.last-- {
		c.entriesVisited++
		c.releaseAt(n, n.last)
	}
	if i <= n.base {
		n.base, n.last = i-1, i-1
	}
	n.committedUpTo = min(n.committedUpTo, n.last)
	n.restoredUpTo = min(n.restoredUpTo, n.last)
}

// before returns the term of the entry before index i.
func (n *node) before(i uint32) consensus.Term {
	if i <= n.base+1 {
		return 0
	}
	return n.log.get(i - 1).term
}

// hold checks Log Matching for the entry that a node now has at index i.
func (c *Checker) hold(n *node, i uint32, e *trace.Event, out func(trace.Event)) {
	x, before := n.log.get(i), n.before(i)
	h, inOtherTerms := c.find(i, x.term)
	switch {
	case h.count == 0:
		h = held{entry: x, hasOtherTerms: h.hasOtherTerms}
		if inOtherTerms {
			c.held.at(c.owner, i).hasOtherTerms = true
		}
	case !h.matches(x, before):
		c.reportMismatch(n, i, e, out)
		return
	}
	h.count++
	if before != 0 {
		h.before = before
		h.countWithBefore++
	}
	c.put(i, h, inOtherTerms)
}

// releaseAt is the reverse of hold.
func (c *Checker) releaseAt(n *node, i uint32) {
	x, before := n.log.get(i), n.before(i)
	h, inOtherTerms := c.find(i, x.term)
	if h.count == 0 || !h.matches(x, before) {
		return // hold has not counted it, because it violated Log Matching.
	}
	h.count--
	if before != 0 {
		h.countWithBefore--
		if h.countWithBefore == 0 {
			h.before = 0
		}
	}
	c.put(i, h, inOtherTerms)
}

// matches reports whether an entry, after one of the term before, can be this one. An unknown term matches every term.
func (h *held) matches(x entry, before consensus.Term) bool {
	return h.entry == x && (h.before == before || h.before == 0 || before == 0)
}

// find returns the entry of a term at an index, and whether its place is in heldOtherTerms. If its
// count is 0, no node has one.
func (c *Checker) find(i uint32, term consensus.Term) (h held, inOtherTerms bool) {
	h = c.held.get(i)
	if h.count > 0 && h.term == term {
		return h, false
	}
	if h.hasOtherTerms {
		if m, ok := c.heldOtherTerms[place{i, term}]; ok {
			return m, true
		}
	}
	if h.count > 0 {
		return held{}, true
	}
	return h, false
}

// put stores a held entry at the place that find has returned.
func (c *Checker) put(i uint32, h held, inOtherTerms bool) {
	switch {
	case !inOtherTerms:
		*c.held.at(c.owner, i) = h
	case h.count == 0:
		c.unshare()
		delete(c.heldOtherTerms, place{i, h.term})
	default:
		c.unshare()
		c.heldOtherTerms[place{i, h.term}] = h
	}
}

// reportMismatch reports a violation of Log Matching if another node still has a different entry at
// index i.
func (c *Checker) reportMismatch(n *node, i uint32, e *trace.Event, out func(trace.Event)) {
	x, before := n.log.get(i), n.before(i)
	for j := range c.nodes {
		m := &c.nodes[j]
		if m == n || i <= m.base || i > m.last {
			continue
		}
		y, prior := m.log.get(i), m.before(i)
		if y.term == x.term && (y != x || prior != before && prior != 0 && before != 0) {
			c.reportViolation(logMatching, report{term: x.term, index: i},
				trace.Event{T: e.T, Node: e.Node, Peer: consensus.NodeID(j + 1), Term: x.term, A: i}, out)
			return
		}
	}
}
