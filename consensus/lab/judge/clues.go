package judge

import (
	"slices"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/internal/phrase"
)

// clue is a step that breaks a rule of Raft. It is not a bug by itself, because an engine may be safe in another way. See
// run.findClue for the clue that is reported.
type clue struct {
	id           string
	eventIndex   int // the last event of the step
	text, advice string

	before, after trace.Node      // the node that took the step; after has no log
	lostFrom      consensus.Index // see nodeStep.firstChangedIndex
}

// nodeStep is what a node did with one input.
type nodeStep struct {
	input            trace.Event // a Deliver, a TimerFire or a Boot
	before, after    *trace.Node
	leader           *trace.Node // the sender of the input, if it leads the node's term; otherwise nil
	cluster          *trace.State
	yesReplies       []trace.Event // the positive replies that the node has received as a candidate
	followsTornWrite bool          // the node's previous step ended with a torn write
	isLeader         bool          // after the step
	wasLeader        bool
	usesDisk         bool // some node has written in this run
	setsFlagYes      bool // see Judge.setsFlagYes
}

// findClue returns the likely cause of a broken invariant, or nil: the first of the clues that are most relevant to the
// violation. Simply taking the first clue would let a mistake that occurs in every run hide all others.
func (r *run) findClue() *clue {
	if r.brokenInvariant() == nil || r.violates(spec.NoTrap) {
		return nil
	}
	cause, best := r.responseClue(), unrelated
	if cause != nil && r.judge.reportsLog { // The logs broke no invariant before this response.
		return cause
	}
	for _, c := range r.stepClues() {
		if relevance := r.relevanceOf(c); relevance > best {
			cause, best = c, relevance
		}
	}
	return cause
}

// relevance says how closely a clue is related to a violation.
type relevance int

const (
	unrelated relevance = iota // it cannot have caused the violation
	possible
	likely // it affects the term or the entry of the violation
)

func (r *run) relevanceOf(c *clue) relevance {
	violation := &r.events[r.bug.eventIndex]
	hasTwoLeaders := r.violates(spec.ElectionSafety)
	votedFor := func(candidate node) bool {
		return slices.ContainsFunc(r.events, func(e trace.Event) bool {
			return e.Kind == trace.Vote && e.Node == c.after.ID && e.Term == violation.Term && e.Peer == candidate
		})
	}
	electedBoth := hasTwoLeaders && votedFor(violation.Node) && votedFor(violation.Peer)
	index := violation.Index()

	isPossible, isLikely := !hasTwoLeaders, true // A mistake in a log cannot elect a second leader.
	switch c.id {
	case "vote-changed", "vote-not-stored": // A run ends at its first violation, which would be the second leader.
		isPossible = electedBoth && c.before.Term == violation.Term
	case "nothing-stored", "term-not-stored", "old-term":
		isPossible = isPossible || c.after.Term < c.before.Term
		isLikely = !hasTwoLeaders || electedBoth
	case "old-vote", "too-few-votes":
		isPossible, isLikely = true, c.after.Term == violation.Term
	case "vote-for-old-log":
		isLikely = c.after.Term == violation.Term && c.after.Vote == violation.Node
	case "truncated", "log-not-stored": // Usually the leader sends the entries again in time.
		isLikely = c.lostFrom <= index && index <= c.before.LastIndex()
	case "too-few-copies", "old-entry-committed":
		isLikely = c.before.Commit < index && index <= c.after.Commit
	}

	switch {
	case !isPossible:
		return unrelated
	case isLikely:
		return likely
	}
	return possible
}

// stepClues returns the clues in the steps up to the bug, in order.
func (r *run) stepClues() (clues []*clue) {
	if !r.judge.isLikeRaft {
		return nil
	}

	tracker := stepTracker{roles: r.judge.protocol.Roles, cluster: trace.NewState(len(r.state.Nodes), len(r.state.Clients))}
	usesDisk := r.usesDisk()
	for i := 0; i <= r.bug.eventIndex; i++ {
		if e := &r.events[i]; !e.Kind.IsNote() {
			tracker.observe(e)
			continue
		}

		notes := notesOfStep(r.events[i:])
		i += len(notes) - 1
		s := tracker.applyStep(notes)
		s.usesDisk, s.setsFlagYes = usesDisk, r.judge.setsFlagYes

		for _, c := range [...]*clue{
			s.checkRestart(), s.checkStoredLog(), s.checkVote(), s.checkElection(), s.checkFollower(), s.checkCommit(),
		} {
			if c == nil {
				continue
			}
			c.eventIndex = i
			c.before, c.after = *s.before, *s.after
			c.lostFrom = s.firstChangedIndex()
			c.after.Log = nil // Later steps change it.
			clues = append(clues, c)
		}
	}
	return clues
}

// notesOfStep returns the leading events that belong to one step of one node. The first event must be a note.
func notesOfStep(events []trace.Event) []trace.Event {
	end := 1
	for end < len(events) && isInStep(&events[end], events[0].Node) {
		end++
	}
	return events[:end]
}

// stepTracker follows the events of a run, and describes each step of a node.
type stepTracker struct {
	roles       []spec.RoleInfo
	cluster     *trace.State
	lastInputs  [consensus.NodesMax + 1]trace.Event   // by node
	yesReplies  [consensus.NodesMax + 1][]trace.Event // by node
	tornWriters consensus.NodeSet                     // the nodes whose last step ended with a torn write
}

// observe applies an event that is not a note.
func (t *stepTracker) observe(e *trace.Event) {
	if e.Node.IsNode() && isInput(e) {
		t.lastInputs[e.Node] = *e
		if !t.roles[t.cluster.Node(e.Node).Role].CollectsVotes {
			t.yesReplies[e.Node] = nil
		} else if isYesReply(e) {
			t.yesReplies[e.Node] = append(t.yesReplies[e.Node], *e)
		}
	}
	if isTornWrite(e) {
		t.tornWriters.Add(e.Node)
	}
	t.cluster.Apply(e)
}

// applyStep applies the notes of one step, and returns that step.
func (t *stepTracker) applyStep(notes []trace.Event) nodeStep {
	id := notes[0].Node
	before := *t.cluster.Node(id)
	before.Log = slices.Clone(before.Log)
	for i := range notes {
		t.cluster.Apply(&notes[i])
	}
	s := nodeStep{
		input: t.lastInputs[id], before: &before, after: t.cluster.Node(id), cluster: t.cluster,
		yesReplies: t.yesReplies[id], followsTornWrite: t.tornWriters.Has(id),
	}
	t.tornWriters.Remove(id)
	s.isLeader, s.wasLeader = t.roles[s.after.Role].IsLeader, t.roles[before.Role].IsLeader
	if sender := t.cluster.Node(s.input.Peer); s.input.Kind == trace.Deliver && sender != nil {
		if t.roles[sender.Role].IsLeader && sender.Term == s.after.Term {
			s.leader = sender
		}
	}
	return s
}

// isInput reports whether an event begins a step.
func isInput(e *trace.Event) bool {
	return e.Kind == trace.Deliver || e.Kind == trace.TimerFire || e.Kind == trace.Boot
}

// isTornWrite reports whether a crash has left a part of a write on the disk.
func isTornWrite(e *trace.Event) bool { return e.Kind == trace.WriteLost && e.TornBytes() > 0 }

// isInStep reports whether an event continues the notes of a node's step. Violations can occur between the notes.
func isInStep(e *trace.Event, n node) bool {
	return e.Kind.IsNote() && e.Node == n || e.Kind.IsReport()
}

// isYesReply reports whether an event delivers a positive reply from one node to another.
func isYesReply(e *trace.Event) bool {
	return e.Kind == trace.Deliver && e.Peer.IsNode() && e.Node.IsNode() && e.Flags&consensus.FlagYes != 0
}

// entriesDiffer reports whether two nodes are known to have different entries at an index.
func entriesDiffer(a, b *trace.Node, i consensus.Index) bool {
	x, y := a.At(i), b.At(i)
	areKnown := i > max(a.SnapshotIndex, b.SnapshotIndex) && x.HasEntry && y.HasEntry
	return areKnown && (x.Term != y.Term || !isSameRequest(x, y))
}

// hasEntryOf reports whether a node has the entry that another one has at an index.
func hasEntryOf(n, other *trace.Node, i consensus.Index) bool {
	return i <= n.LastIndex() && !entriesDiffer(n, other, i)
}

// firstChangedIndex returns the first index whose entry the step has removed or replaced, or 0.
func (s *nodeStep) firstChangedIndex() consensus.Index {
	for i := s.after.SnapshotIndex + 1; i <= s.before.LastIndex(); i++ {
		if !hasEntryOf(s.after, s.before, i) {
			return i
		}
	}
	return 0
}

func (s *nodeStep) changesVoteInTerm() bool {
	return s.after.Term == s.before.Term && s.before.Vote != consensus.None && s.after.Vote != s.before.Vote
}

// checkRestart compares the term and the vote of a node with those before its crash.
func (s *nodeStep) checkRestart() *clue {
	name := s.after.ID.String()
	switch {
	case s.input.Kind != trace.Boot:
	case s.after.Term < s.before.Term && !s.usesDisk:
		return &clue{id: "nothing-stored",
			text:   phrase.Format("{1} has lost all its state. It never wrote to disk.", name),
			advice: phrase.Format("Persist the term, vote and log whenever they change, and load them when the node starts (Figure 2, State).")}
	case s.after.Term < s.before.Term:
		return &clue{id: "term-not-stored",
			text: phrase.Format("{1} is back in term {2}. Before its crash it was in term {3}.",
				name, int(s.after.Term), int(s.before.Term)),
			advice: phrase.Format("The term must survive a crash. Persist it whenever it changes, before the node sends " +
				"anything (Figure 2, State).")}
	case s.changesVoteInTerm():
		return &clue{id: "vote-not-stored",
			text: phrase.Format("{1} has forgotten that it voted for {2} in term {3}.",
				name, s.before.Vote.String(), int(s.before.Term)),
			advice: phrase.Format("The vote must survive a crash. Persist it together with the term, before the node " +
				"replies (Figure 2, State).")}
	}
	return nil
}

// checkStoredLog looks for entries that were lost in a crash. After a torn write this is no clue: the write may have
// removed entries that it was about to replace.
func (s *nodeStep) checkStoredLog() *clue {
	if s.input.Kind == trace.Boot && s.firstChangedIndex() > 0 && !s.followsTornWrite {
		return &clue{id: "log-not-stored",
			text: phrase.Format("{1} lost its entries from index {2} onward in the crash.", s.after.ID.String(), int(s.firstChangedIndex())),
			advice: phrase.Format("Persist every change to the log before the node replies. If a crash leaves a torn " +
				"record, truncate it before you append more.")}
	}
	return nil
}

// lastTerm returns the term of a node's last entry. It is 0 if that is unknown.
func lastTerm(n *trace.Node) consensus.Term { return n.At(n.LastIndex()).Term }

// hasOlderLog reports whether the log of a candidate is known to be less up to date than that of a voter.
func hasOlderLog(candidate, voter *trace.Node) bool {
	haveLastEntries := candidate.LastIndex() > candidate.SnapshotIndex && voter.LastIndex() > voter.SnapshotIndex
	if !haveLastEntries && candidate.LastIndex() != 0 {
		return false
	}
	candidateTerm := lastTerm(candidate)
	voterTerm := lastTerm(voter)
	return candidateTerm < voterTerm || candidateTerm == voterTerm && candidate.LastIndex() < voter.LastIndex()
}

// checkVote looks for a term that decreases, a second vote in a term, and a vote for a candidate with an older log.
func (s *nodeStep) checkVote() *clue {
	name := s.after.ID.String()
	candidate := s.cluster.Node(s.after.Vote)
	switch {
	case s.input.Kind == trace.Boot:
	case s.after.Term < s.before.Term:
		return s.oldTermClue()
	case s.changesVoteInTerm():
		return &clue{id: "vote-changed",
			text: phrase.Format("{1} clears its vote for {2}, although it is still in term {3}.",
				name, s.before.Vote.String(), int(s.after.Term)),
			advice: phrase.Format("A node votes once per term. Clear the vote only when the term increases, not whenever " +
				"the node becomes a follower (section 5.2).")}
	case s.after.Vote == s.before.Vote && s.after.Term == s.before.Term: // The vote is not new.
	case candidate == nil || candidate.Term != s.after.Term: // The candidate may have another log by now.
	case hasOlderLog(candidate, s.after):
		return &clue{id: "vote-for-old-log",
			text: phrase.Format("{1} votes for {2}, whose log is less up to date than its own.",
				name, candidate.ID.String()),
			advice: phrase.Format("Compare the terms of the last entries first, and compare log lengths only if the terms are equal (section 5.4.1).")}
	}
	return nil
}

func (s *nodeStep) oldTermClue() *clue {
	return &clue{id: "old-term",
		text: phrase.Format("{1} is in term {2}, but acts on a message from term {3}.",
			s.after.ID.String(), int(s.before.Term), int(s.input.Term)),
		advice: phrase.Format("Reject any message from an older term before you look at the rest of it (section 5.1).")}
}

// checkElection counts the votes of a new leader.
func (s *nodeStep) checkElection() *clue {
	if !s.isLeader || s.wasLeader || !s.setsFlagYes {
		return nil
	}
	voters, lastReplyIsOld := consensus.SetOf(s.after.ID), false
	for _, e := range s.yesReplies {
		lastReplyIsOld = e.Term < s.after.Term
		if !lastReplyIsOld {
			voters.Add(e.Peer)
		}
	}
	if 2*voters.Len() > len(s.cluster.Nodes) {
		return nil
	}
	if lastReplyIsOld {
		return &clue{id: "old-vote",
			text: phrase.Format("{1} counts a vote from term {2} toward term {3}.",
				s.after.ID.String(), int(s.input.Term), int(s.after.Term)),
			advice: phrase.Format("Ignore replies from any term but the current one, and reset the votes when a new election begins (section 5.2).")}
	}
	return &clue{id: "too-few-votes",
		text: phrase.Format("{1} becomes leader with votes from only {2} of {3} nodes.",
			s.after.ID.String(), voters.Len(), len(s.cluster.Nodes)),
		advice: phrase.Format("Keep the set of voters, not a counter, because a message can arrive twice. A majority is more than half of all nodes (section 5.2).")}
}

// checkFollower looks for a follower that obeys an old leader, removes correct entries, or skips the consistency check.
func (s *nodeStep) checkFollower() *clue {
	name := s.after.ID.String()
	changedIndex := s.firstChangedIndex()
	isFromNode := s.input.Kind == trace.Deliver && s.input.Peer.IsNode()
	isOldMessage := isFromNode && s.input.Term != 0 && s.input.Term < s.before.Term
	if isOldMessage && !s.isLeader && (changedIndex > 0 || s.after.LastIndex() > s.before.LastIndex()) {
		return s.oldTermClue()
	}

	if s.leader == nil || s.after.SnapshotIndex > s.before.SnapshotIndex {
		return nil
	}
	if changedIndex > 0 && hasEntryOf(s.leader, s.before, changedIndex) && changedIndex > s.leader.SnapshotIndex {
		return &clue{id: "truncated",
			text: phrase.Format("{1} truncates its log from index {2}, although those entries match the leader's.",
				name, int(changedIndex)),
			advice: phrase.Format("Messages can arrive out of order. Truncate the log only from the first entry whose term conflicts (Figure 2, AppendEntries 3).")}
	}
	return s.checkConsistency(changedIndex)
}

// checkConsistency looks for a follower that appends or commits although one of its entries is not the leader's.
// changedIndex is the result of firstChangedIndex.
func (s *nodeStep) checkConsistency(changedIndex consensus.Index) *clue {
	name, lastIndex := s.after.ID.String(), s.after.LastIndex()
	for i := s.after.SnapshotIndex + 1; i <= lastIndex; i++ {
		switch {
		case hasEntryOf(s.leader, s.after, i):
		case i < lastIndex && (changedIndex > i || lastIndex > s.before.LastIndex()):
			return &clue{id: "unchecked",
				text: phrase.Format("{1} appends entries, although its entry at index {2} differs from the leader's.", name, int(i)),
				advice: phrase.Format("Check the index and term of the entry before the new ones, and replace any " +
					"entries that conflict (Figure 2, AppendEntries 2 and 3).")}
		case i <= s.after.Commit && s.after.Commit > s.before.Commit:
			return &clue{id: "unchecked",
				text:   phrase.Format("{1} commits index {2}, although its entry there differs from the leader's.", name, int(i)),
				advice: phrase.Format("A follower commits only after the consistency check, and only up to the last entry in that message (Figure 2, AppendEntries 5).")}
		}
	}
	return nil
}

// checkCommit looks for a leader that commits an entry without a majority, or an entry of an older term.
func (s *nodeStep) checkCommit() *clue {
	index := s.after.Commit
	isInLog := index > s.after.SnapshotIndex && index <= s.after.LastIndex()
	if !s.isLeader || index <= s.before.Commit || !isInLog {
		return nil
	}

	copyCount := 0
	for i := range s.cluster.Nodes {
		if hasEntryOf(&s.cluster.Nodes[i], s.after, index) {
			copyCount++
		}
	}

	name := s.after.ID.String()
	term := s.after.At(index).Term
	switch {
	case 2*copyCount <= len(s.cluster.Nodes):
		return &clue{id: "too-few-copies",
			text: phrase.Format("{1} commits index {2}, which only {3} of {4} nodes have.",
				name, int(index), copyCount, len(s.cluster.Nodes)),
			advice: phrase.Format("Replies can be delayed. Set matchIndex from what the reply confirms, not from the " +
				"current log, and ignore replies from older terms. Then check how you count a majority, and when a follower " +
				"reports success (Figure 2, Leaders).")}
	case term != s.after.Term:
		return &clue{id: "old-entry-committed",
			text: phrase.Format("{1} leads term {2}, and commits an entry from term {3} because a majority has it.",
				name, int(s.after.Term), int(term)),
			advice: phrase.Format("Count replicas only for entries from the current term. Older entries are committed " +
				"along with them (section 5.4.2 and Figure 8).")}
	}
	return nil
}

// requestID identifies a request of a client.
type requestID struct {
	client node
	number uint32
}

// requestHistory is what has happened to a request so far.
type requestHistory struct {
	command             string
	isLogged, isApplied bool            // by any node
	firstApplyIndex     consensus.Index // the log index at which it was first applied
}

// responseClue explains a wrong response by what the nodes have applied. It returns nil if that explains nothing.
func (r *run) responseClue() *clue {
	isApply := func(e trace.Event) bool { return e.Kind == trace.Apply }
	if len(r.checks.Responses.Anomalies) == 0 || !slices.ContainsFunc(r.events, isApply) {
		return nil
	}

	histories := map[requestID]*requestHistory{}
	historyOf := func(client node, number uint32) *requestHistory {
		id := requestID{client, number}
		if histories[id] == nil {
			histories[id] = new(requestHistory)
		}
		return histories[id]
	}

	for i := range r.events[:r.bug.eventIndex+1] {
		switch e := &r.events[i]; e.Kind {
		case trace.Invoke:
			historyOf(e.Node, e.Seq()).command = r.world.Text(e.TextID())
		case trace.Entry:
			historyOf(e.Peer, e.Seq()).isLogged = true
		case trace.Apply:
			if h := historyOf(e.Peer, e.Seq()); !h.isApplied {
				h.isApplied, h.firstApplyIndex = true, e.Index()
			} else if c := r.checkRepeatedApply(i, h); c != nil {
				return c
			}
		case trace.Response:
			if c := r.checkResponse(i, historyOf(e.Node, e.Seq())); c != nil {
				return c
			}
		}
	}
	return nil
}

// checkRepeatedApply looks for a write that takes effect a second time. The event applies a request that was applied before.
func (r *run) checkRepeatedApply(eventIndex int, h *requestHistory) *clue {
	e := &r.events[eventIndex]
	isExecuted := !e.IsRepeated() && !e.IsRebuilt() && e.Peer.IsClient()
	isAtLaterIndex := e.Index() > h.firstApplyIndex
	if !isAtLaterIndex || !isExecuted || r.world.Machine().IsRead(h.command) {
		return nil
	}
	return &clue{id: "applied-twice", eventIndex: eventIndex,
		text: phrase.Format("{1} applies \"{2}\" a second time, at index {3}.",
			e.Node.String(), h.command, int(e.Index())),
		advice: phrase.Format("A client retries a request when it gets no response. Remember each client's last request " +
			"number and response, and include them in snapshots (section 8).")}
}

// checkResponse looks for a response to a request that no node has applied.
func (r *run) checkResponse(eventIndex int, h *requestHistory) *clue {
	e := &r.events[eventIndex]
	isWrongResponse := eventIndex == r.bug.eventIndex
	switch {
	case h.isApplied:
	case !r.world.Machine().IsRead(h.command), h.isLogged && isWrongResponse:
		return &clue{id: "answer-without-apply", eventIndex: eventIndex,
			text: phrase.Format("No node has applied \"{1}\", but {2} has responded to it.", h.command, e.Peer.String()),
			advice: phrase.Format("Respond when the entry is applied, and take the client and request number from that " +
				"entry. After a leader change, a different request can be at the same index.")}
	case isWrongResponse && r.judge.reportsLog:
		return &clue{id: "local-read", eventIndex: eventIndex,
			text: phrase.Format("{1} served this read from its local state, bypassing the log.", e.Peer.String()),
			advice: phrase.Format("A node may be behind or deposed without knowing it. Put reads in the log, or commit " +
				"an entry in the current term and then confirm leadership with a majority for each read (section 8).")}
	}
	return nil
}
