package judge

import (
	"slices"

	"parley/consensus"
	"parley/consensus/phrase"
	"parley/consensus/trace"
)

// clue is a step that breaks a rule of Raft. It is no fault by itself, because an engine may be safe in another way. In a
// run with a fault, the first clue is most likely its cause.
type clue struct {
	id           string
	event        int // the number of the last event of the step
	text, advice string
}

// step is what a node did with one input.
type step struct {
	input         trace.Event // a Deliver, a TimerFire or a Boot
	before, after *trace.Node
	leader        *trace.Node // the sender of the input, if it leads the node's term; otherwise nil
	cluster       *trace.State
	yes           []trace.Event     // the messages with a yes that the node got since it became a candidate
	torn          consensus.NodeSet // the nodes whose last step before this one ended with a torn write
	leads         bool              // the node leads after the step
	ledBefore     bool
	usesDisk      bool // some node has written in this run
	usesFlags     bool // see Judge.usesFlags
}

// firstClue returns the first clue before the fault, or nil.
func (r *run) firstClue() *clue {
	if !r.judge.likeRaft {
		return nil
	}
	events, roles := r.events, r.judge.protocol.Roles
	s := step{cluster: trace.NewState(len(r.state.Nodes), len(r.state.Clients))}
	s.usesDisk = slices.ContainsFunc(events, func(e trace.Event) bool { return e.Kind == trace.Write })
	s.usesFlags = r.judge.usesFlags
	var inputs [consensus.NodesMax + 1]trace.Event
	var yes [consensus.NodesMax + 1][]trace.Event
	for i := 0; i <= r.fault.event; i++ {
		e := &events[i]
		if e.Node.IsNode() && (e.Kind == trace.Deliver || e.Kind == trace.TimerFire || e.Kind == trace.Boot) {
			if inputs[e.Node] = *e; !roles[s.cluster.Node(e.Node).Role].Seeks {
				yes[e.Node] = nil
			} else if isYes(e) {
				yes[e.Node] = append(yes[e.Node], *e)
			}
		}
		if e.Kind == trace.WriteLost && e.B > 0 {
			s.torn.Add(e.Node)
		}
		if !e.Kind.IsNote() {
			s.cluster.Apply(e)
			continue
		}
		before := *s.cluster.Node(e.Node)
		before.Log = slices.Clone(before.Log)
		for ; i < len(events) && isInStep(&events[i], e.Node); i++ {
			s.cluster.Apply(&events[i])
		}
		i--
		s.input, s.yes, s.leader = inputs[e.Node], yes[e.Node], nil
		s.before, s.after = &before, s.cluster.Node(e.Node)
		s.leads, s.ledBefore = roles[s.after.Role].Leads, roles[before.Role].Leads
		if from := s.cluster.Node(s.input.Peer); s.input.Kind == trace.Deliver && from != nil && roles[from.Role].Leads && from.Term == s.after.Term {
			s.leader = from
		}
		for _, check := range [...]func() *clue{s.checkRestart, s.checkVote, s.checkElection, s.checkFollower, s.checkCommit} {
			if c := check(); c != nil {
				c.event = i
				return c
			}
		}
		s.torn.Remove(e.Node)
	}
	return nil
}

// isInStep reports whether an event continues the notes of a node's step. Violations stand between the notes.
func isInStep(e *trace.Event, n node) bool {
	return e.Kind.IsNote() && e.Node == n || e.Kind == trace.Violation
}

// isYes reports whether an event delivers a positive reply from one node to another.
func isYes(e *trace.Event) bool {
	return e.Kind == trace.Deliver && e.Peer.IsNode() && e.Node.IsNode() && e.Flags&consensus.FlagYes != 0
}

// entriesDiffer reports whether two nodes are known to have different entries at an index.
func entriesDiffer(a, b *trace.Node, i consensus.Index) bool {
	x, y := a.At(i), b.At(i)
	return i > max(a.Base, b.Base) && x.Set && y.Set && (x.Term != y.Term || !sameRequest(x, y))
}

// hasEntryOf reports whether a node has the entry that another one has at an index.
func hasEntryOf(n, other *trace.Node, i consensus.Index) bool {
	return i <= n.Last() && !entriesDiffer(n, other, i)
}

// firstChange returns the first index whose entry the step has removed or replaced, or 0.
func (s *step) firstChange() consensus.Index {
	for i := s.after.Base + 1; i <= s.before.Last(); i++ {
		if !hasEntryOf(s.after, s.before, i) {
			return i
		}
	}
	return 0
}

// checkRestart compares a node with what it was before its crash.
func (s *step) checkRestart() *clue {
	name := s.after.ID.String()
	switch {
	case s.input.Kind != trace.Boot:
	case s.after.Term < s.before.Term && !s.usesDisk:
		return &clue{id: "nothing-stored", text: phrase.Format("{1} has forgotten everything. It never wrote to its disk.", name),
			advice: phrase.Format("Write term, vote and log to the disk whenever they change, and read them when the node starts (Figure 2, State).")}
	case s.after.Term < s.before.Term:
		return &clue{id: "term-not-stored", text: phrase.Format("{1} is back in term {2}. Before its crash it was in term {3}.", name, int(s.after.Term), int(s.before.Term)),
			advice: phrase.Format("The term must survive a crash. Write it whenever it changes, before the node sends anything (Figure 2, State).")}
	case s.after.Term == s.before.Term && s.before.Vote != consensus.None && s.after.Vote != s.before.Vote:
		return &clue{id: "vote-not-stored", text: phrase.Format("{1} has forgotten that it voted for {2} in term {3}.", name, s.before.Vote.String(), int(s.before.Term)),
			advice: phrase.Format("The vote must survive a crash. Write it together with the term, before the node replies (Figure 2, State).")}
	case s.firstChange() > 0 && !s.torn.Has(s.after.ID): // A torn write can have removed entries that it was about to replace.
		return &clue{id: "log-not-stored", text: phrase.Format("{1} has lost its entries from index {2} on in the crash.", name, int(s.firstChange())),
			advice: phrase.Format("Write each change of the log before the node replies. If a crash has left half a record, remove it before you append more.")}
	}
	return nil
}

// lastTerm returns the term of a node's last entry. It is 0 if that is unknown.
func lastTerm(n *trace.Node) consensus.Term { return n.At(n.Last()).Term }

// checkVote looks for a term that falls, a second vote in a term, and a vote for a candidate with an older log.
func (s *step) checkVote() *clue {
	name, candidate := s.after.ID.String(), s.cluster.Node(s.after.Vote)
	switch {
	case s.input.Kind == trace.Boot:
	case s.after.Term < s.before.Term:
		return s.oldTerm()
	case s.after.Term == s.before.Term && s.before.Vote != consensus.None && s.after.Vote != s.before.Vote:
		return &clue{id: "vote-changed", text: phrase.Format("{1} gives up its vote for {2}, although it is still in term {3}.", name, s.before.Vote.String(), int(s.after.Term)),
			advice: phrase.Format("A node votes once in a term. Clear the vote only when the term grows, not whenever the node becomes a follower (section 5.2).")}
	case s.after.Vote == s.before.Vote && s.after.Term == s.before.Term: // The vote is not new.
	case candidate == nil || candidate.Term != s.after.Term: // The candidate may have another log by now.
	case candidate.Last() > candidate.Base && s.after.Last() > s.after.Base || candidate.Last() == 0: // The last terms are known.
		if a, b := lastTerm(candidate), lastTerm(s.after); a < b || a == b && candidate.Last() < s.after.Last() {
			return &clue{id: "vote-for-old-log", text: phrase.Format("{1} votes for {2}, whose log is less up to date than its own.", name, candidate.ID.String()),
				advice: phrase.Format("Compare the terms of the last entries first, and the lengths of the logs only if those are equal (section 5.4.1).")}
		}
	}
	return nil
}

func (s *step) oldTerm() *clue {
	return &clue{id: "old-term", text: phrase.Format("{1} is in term {2}, and obeys a message of term {3}.", s.after.ID.String(), int(s.before.Term), int(s.input.Term)),
		advice: phrase.Format("Reject each message of an older term before you look at anything else in it (section 5.1).")}
}

// checkElection counts the votes of a new leader.
func (s *step) checkElection() *clue {
	if !s.leads || s.ledBefore || !s.usesFlags {
		return nil
	}
	voters, old := consensus.SetOf(s.after.ID), false
	for _, e := range s.yes {
		if old = e.Term < s.after.Term; !old {
			voters.Add(e.Peer)
		}
	}
	if 2*voters.Len() > len(s.cluster.Nodes) {
		return nil
	}
	if old {
		return &clue{id: "old-vote", text: phrase.Format("{1} counts a vote of term {2} for term {3}.", s.after.ID.String(), int(s.input.Term), int(s.after.Term)),
			advice: phrase.Format("Ignore a reply whose term is not the current one, and forget the votes when a new election begins (section 5.2).")}
	}
	return &clue{id: "too-few-votes", text: phrase.Format("{1} takes the lead with the votes of only {2} of {3} nodes.", s.after.ID.String(), voters.Len(), len(s.cluster.Nodes)),
		advice: phrase.Format("Keep the set of voters, not a counter, because a message can arrive twice. A majority is more than half of all nodes (section 5.2).")}
}

// checkFollower looks for a follower that obeys an old leader, removes correct entries, or skips the consistency check.
func (s *step) checkFollower() *clue {
	name, changed := s.after.ID.String(), s.firstChange()
	isOldMessage := s.input.Kind == trace.Deliver && s.input.Peer.IsNode() && s.input.Term != 0 && s.input.Term < s.before.Term
	if isOldMessage && !s.leads && (changed > 0 || s.after.Last() > s.before.Last()) {
		return s.oldTerm()
	}
	if s.leader == nil || s.after.Base > s.before.Base {
		return nil
	}
	if changed > 0 && hasEntryOf(s.leader, s.before, changed) && changed > s.leader.Base {
		return &clue{id: "truncated", text: phrase.Format("{1} removes its entries from index {2} on, although its leader has the same ones.", name, int(changed)),
			advice: phrase.Format("A message can arrive after later ones. Remove entries only from the first one whose term conflicts (Figure 2, AppendEntries 3).")}
	}
	last := s.after.Last()
	for i := s.after.Base + 1; i <= last; i++ {
		switch {
		case hasEntryOf(s.leader, s.after, i):
		case i < last && (changed > i || last > s.before.Last()):
			return &clue{id: "unchecked", text: phrase.Format("{1} appends entries, although its entry at index {2} is not the leader's.", name, int(i)),
				advice: phrase.Format("Check index and term of the entry before the new ones, and replace each entry that conflicts (Figure 2, AppendEntries 2 and 3).")}
		case i <= s.after.Commit && s.after.Commit > s.before.Commit:
			return &clue{id: "unchecked", text: phrase.Format("{1} commits index {2}, although its entry there is not the leader's.", name, int(i)),
				advice: phrase.Format("A follower commits only after the consistency check, and only up to the last entry of that message (Figure 2, AppendEntries 5).")}
		}
	}
	return nil
}

// checkCommit looks for a leader that commits an entry without a majority, or an entry of an older term.
func (s *step) checkCommit() *clue {
	index := s.after.Commit
	if !s.leads || index <= s.before.Commit || index <= s.after.Base || index > s.after.Last() {
		return nil
	}
	holders := 0
	for i := range s.cluster.Nodes {
		if hasEntryOf(&s.cluster.Nodes[i], s.after, index) {
			holders++
		}
	}
	switch name, term := s.after.ID.String(), s.after.At(index).Term; {
	case 2*holders <= len(s.cluster.Nodes):
		return &clue{id: "too-few-copies", text: phrase.Format("{1} commits index {2}, which only {3} of {4} nodes have.", name, int(index), holders, len(s.cluster.Nodes)),
			advice: phrase.Format("A reply can be late. Take matchIndex from what that reply confirms, not from the log as it is now, and ignore replies of older terms. Then check how you count a majority, and when a follower says yes (Figure 2, Leaders).")}
	case term != s.after.Term:
		return &clue{id: "old-entry-committed", text: phrase.Format("{1} leads term {2}, and commits an entry of term {3} because a majority has it.", name, int(s.after.Term), int(term)),
			advice: phrase.Format("Count copies only of entries of the current term. Older entries are committed together with those (section 5.4.2 and Figure 8).")}
	}
	return nil
}

// answerClue explains a wrong answer by what the nodes have applied. It returns nil if that explains nothing.
func (r *run) answerClue() *clue {
	if len(r.answers.Anomalies) == 0 || !slices.ContainsFunc(r.events, func(e trace.Event) bool { return e.Kind == trace.Apply }) {
		return nil
	}
	type request struct {
		client node
		number uint32
	}
	applied := map[request]uint32{} // the index at which each request was first applied
	commands := map[request]string{}
	logged := map[request]bool{}
	for i := range r.events[:r.fault.event+1] {
		switch e := &r.events[i]; e.Kind {
		case trace.Invoke:
			commands[request{e.Node, e.B}] = r.world.Text(e.D)
		case trace.Entry:
			logged[request{e.Peer, e.B}] = true
		case trace.Apply:
			q := request{e.Peer, e.B}
			if first, again := applied[q]; !again {
				applied[q] = e.A
			} else if first < e.A && e.Sub == 0 && e.Peer.IsClient() && !r.isRead(commands[q]) {
				return &clue{"applied-twice", i, phrase.Format("{1} carries out \"{2}\" a second time, at index {3}.", e.Node.String(), commands[q], int(e.A)),
					phrase.Format("A client repeats a request when it gets no answer. Remember the last number and answer of each client, also in snapshots (section 8).")}
			}
		case trace.Answer:
			q := request{e.Node, e.B}
			switch _, done := applied[q]; {
			case done:
			case !r.isRead(commands[q]), logged[q] && i == r.fault.event:
				return &clue{"answer-without-apply", i, phrase.Format("No node has applied \"{1}\", but {2} has answered it.", commands[q], e.Peer.String()),
					phrase.Format("Answer when the entry is applied, and take client and number from that entry. After a change of leader, another request can be at the same index.")}
			case i == r.fault.event && r.judge.notesLog:
				return &clue{"local-read", i, phrase.Format("{1} has answered this read from its own state, without the log.", e.Peer.String()),
					phrase.Format("A node may be behind or deposed without knowing it. Put reads into the log, or commit an entry of the term and then confirm the lead with a majority for each read (section 8).")}
			}
		}
	}
	return nil
}

func (r *run) isRead(command string) bool {
	c := r.world.Machine().Command(command)
	return c != nil && c.Reads
}
