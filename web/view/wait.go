package view

import (
	"parley/consensus"
	"parley/consensus/trace"
	"parley/web/texts"
)

// WaitsFor says what a node, a client or an entry waits for at a moment, one sentence for each
// reason. It returns nil when it waits for nothing.
//
// The sentences for each role come from the algorithm: see consensus.RoleInfo.Waits.
func (s *Run) WaitsFor(at Cursor, p Pick) []string {
	if at.Events == 0 || s.Source.Real { // the trace of a real system may lack the reasons
		return nil
	}
	if p.Node.IsClient() {
		return s.clientWaits(at, p.Node)
	}
	w := waitReasons{s, s.State(at.Events), at.T, nil}
	if n := w.state.Node(p.Node); n != nil && p.Entry != 0 {
		w.addEntry(n, p.Entry)
	} else if n != nil {
		w.addNode(n)
	}
	return w.sentences
}

// waitReasons collects the sentences of WaitsFor.
type waitReasons struct {
	*Run
	state     *trace.State
	now       consensus.Time
	sentences []string
}

// add adds a text of the page. args are the names and values of its placeholders.
func (w *waitReasons) add(key string, args ...string) {
	w.sentences = append(w.sentences, w.text("wait."+key, args...))
}

// addNode adds what a node waits for.
func (w *waitReasons) addNode(n *trace.Node) {
	role, q := w.Role(n.Role), w.QuorumsOf(w.state, n.Members)
	switch {
	case w.state.Removed.Has(n.ID):
		w.add("gone", "node", n.ID.String())
		return
	case !n.Up:
		w.add("down", "node", n.ID.String())
		return
	case n.Pause.Running():
		w.add("paused", "client", n.ID.String(), "left", formatLeft(n.Pause.Due-w.now))
		return
	case n.Writing && w.WritesInBackground(w.state, n):
		w.add("disk-background", "node", n.ID.String(), "left", formatLeft(n.Durable-w.now))
	case n.Writing && n.Durable > w.now:
		w.add("disk", "node", n.ID.String(), "left", formatLeft(n.Durable-w.now))
	}
	standing := w.Standing(w.state, n)
	if standing != "" {
		_, description := w.Symbol(standing, "node", n.ID.String())
		w.sentences = append(w.sentences, description)
	}
	switch {
	case role.Seeks:
		need, enough := q.Lead, q.Elects
		if role.Leads {
			need, enough = q.Decide, q.Decides
		}
		if !enough(n.Tally) {
			w.addQuorum(n, n.Last(), n.Tally, need)
			w.addMissingNodes(n, n.Tally, true)
		}
	case role.Leads:
		if i := w.nextToCommit(n, q); i != 0 {
			w.addUncommitted(n, i)
			w.addCommittedElsewhere(n, i)
		}
	case n.Members.Kind(n.ID) == consensus.Voter:
		if t, ok := w.ArcTimer(n); ok {
			w.addRole(n, 0, 0, 0, "left", formatLeft(t.Due-w.now))
		}
	}
}

// addQuorum adds how much of its quorum a node has. In a joint configuration it counts both halves.
func (w *waitReasons) addQuorum(n *trace.Node, i consensus.Index, have consensus.NodeSet, need int) {
	q := w.QuorumsOf(w.state, n.Members)
	if !q.Joint() {
		w.addRole(n, i, have.Intersect(q.Among).Len(), need)
		return
	}
	w.add("joint", "node", n.ID.String(),
		"old", itoa(int64(have.Intersect(q.Outgoing).Len())), "oldneed", itoa(int64(q.Outgoing.Len()/2+1)),
		"new", itoa(int64(have.Intersect(q.Among).Len())), "newneed", itoa(int64(need)))
}

// addRole adds the algorithm's sentence for the role of a node. The sentence may name the entry at index i.
func (w *waitReasons) addRole(n *trace.Node, i consensus.Index, have, need int, more ...string) {
	r := w.Role(n.Role)
	if r.Waits == "" {
		return
	}
	c := n.At(i)
	args := append(more, "node", n.ID.String(), "term", w.TermText(n.Term), "have", itoa(int64(have)), "need", itoa(int64(need)),
		"nodes", itoa(int64(w.QuorumsOf(w.state, n.Members).Among.Len())), "command", w.shortEntry(c.Client, c.Seq), "index", FormatInt(int64(i)))
	w.sentences = append(w.sentences, texts.Fill(texts.Say(r.Waits), args...))
}

// nextToCommit returns the index of the entry that a leader should commit next, or 0. That is the first uncommitted
// entry. If entries of earlier terms follow it and already have enough copies, it is the last of those.
func (w *waitReasons) nextToCommit(n *trace.Node, q consensus.Quorums) (next consensus.Index) {
	for i := n.Commit + 1; i <= n.Last(); i++ {
		c := n.At(i)
		switch {
		case !c.Set || c.Chosen:
		case next == 0:
			next = i
		case c.Term == n.Term || !q.Decides(Holders(w.state, c, i)):
			return next
		default:
			next = i
		}
	}
	return next
}

// addUncommitted adds why a leader has not decided an entry.
func (w *waitReasons) addUncommitted(n *trace.Node, i consensus.Index) {
	q := w.QuorumsOf(w.state, n.Members)
	holders := Holders(w.state, n.At(i), i).Intersect(q.Voters())
	if !q.Decides(holders) {
		w.addQuorum(n, i, holders, q.Decide)
		w.addMissingNodes(n, holders, false)
		return
	}
	c := n.At(i)
	holdingRule, ok := w.Protocol.Rule(w.Role(n.Role).Holds)
	if !ok || c.Term == n.Term || w.state.Off.Has(holdingRule) { // the acknowledgements have not arrived yet
		var heard consensus.NodeSet
		for _, id := range holders.Members() {
			if w.canSend(w.state, id, n.ID) {
				heard.Add(id)
			}
		}
		key := "unheard"
		if !q.Decides(heard) {
			key = "never-heard"
		}
		w.add(key, "node", n.ID.String(), "command", w.shortEntry(c.Client, c.Seq), "have", itoa(int64(holders.Len())), "nodes", itoa(int64(q.Voters().Len())))
		return
	}
	// A rule holds the entry back, because it is from an earlier term. That rule's sentence explains the wait.
	e := trace.Event{Kind: trace.Rule, Node: n.ID, Rule: holdingRule, Term: n.Term, A: uint32(i), B: uint32(c.Term)}
	w.sentences = append(w.sentences, w.ruleSentence(&e))
	for i < n.Last() && n.At(i).Term != n.Term { // committing the first entry of its own term commits the older ones too
		i++
	}
	if n.At(i).Term == n.Term {
		w.addUncommitted(n, i)
	} else {
		w.add("own-term", "termword", w.TermWord(), "term", w.TermText(n.Term))
	}
	w.add("without", "without", texts.Say(w.rule(holdingRule).Without))
}

// Holders returns the nodes that have an entry at an index, with the same command and the same term or ballot.
func Holders(st *trace.State, c trace.Cell, i consensus.Index) consensus.NodeSet {
	return nodesThat(st, func(n *trace.Node) bool {
		o := n.At(i)
		return o.Set && o.Term == c.Term && equalCommand(o, c) || !o.Set && i <= n.Base
	})
}

// equalCommand reports whether two entries hold the same request with the same contents.
func equalCommand(a, b trace.Cell) bool {
	return a.Hash == b.Hash && a.Client == b.Client && a.Seq == b.Seq
}

// addMissingNodes adds why the voters that are not in have are missing from the quorum of node n. If needsVotes is set,
// n needs their votes or promises. Otherwise it needs their copies of an entry.
func (w *waitReasons) addMissingNodes(n *trace.Node, have consensus.NodeSet, needsVotes bool) {
	var down, paused, unreachable, unheard, votedOtherwise, inLaterTerm, inFlight, refused consensus.NodeSet
	for _, id := range w.QuorumsOf(w.state, n.Members).Voters().Members() {
		peer := w.state.Node(id)
		switch {
		case peer == nil || have.Has(id) || id == n.ID:
		case !peer.Up:
			down.Add(id)
		case !Runs(peer):
			paused.Add(id)
		case !w.canSend(w.state, n.ID, id):
			unreachable.Add(id)
		case !w.canSend(w.state, id, n.ID):
			unheard.Add(id)
		case w.hasMessageBetween(n.ID, id):
			inFlight.Add(id)
		case needsVotes && peer.Term > n.Term:
			inLaterTerm.Add(id)
		case needsVotes && w.Protocol.TermBase == 0 && peer.Term == n.Term && peer.Vote != consensus.None:
			votedOtherwise.Add(id)
		case needsVotes:
			refused.Add(id)
		}
	}
	for _, reason := range [...]struct {
		key string
		set consensus.NodeSet
	}{
		{"are-down", down}, {"are-paused", paused}, {"are-away", unreachable}, {"are-unheard", unheard},
		{"voted", votedOtherwise}, {"are-later", inLaterTerm}, {"coming", inFlight}, {"refused", refused},
	} {
		if reason.set.Len() > 0 {
			w.sentences = append(w.sentences, texts.Count("wait."+reason.key, reason.set.Len(),
				"names", Members(reason.set), "node", n.ID.String(), "termword", w.TermWord()))
		}
	}
}

// hasMessageBetween reports whether a message is on its way from one of two nodes to the other.
func (w *waitReasons) hasMessageBetween(a, b consensus.NodeID) bool {
	for i := range w.state.Messages {
		if f := &w.state.Messages[i]; f.From == a && f.To == b || f.From == b && f.To == a {
			return true
		}
	}
	return false
}

// addEntry adds why an entry of a log has no effect yet.
func (w *waitReasons) addEntry(n *trace.Node, i consensus.Index) {
	c := n.At(i)
	args := []string{"node", n.ID.String(), "indexword", w.IndexWord(), "index", FormatInt(int64(i)), "command", w.shortEntry(c.Client, c.Seq)}
	with := func(more ...string) []string { return append(args, more...) }
	switch {
	case !c.Set || i <= n.Applied || i <= n.Base:
		return
	case c.Chosen && i > n.Commit+1:
		w.add("gap", with("gap", FormatInt(int64(n.Commit)+1))...)
		return
	case c.Chosen || i <= n.Commit:
		w.add("apply", args...)
		return
	}
	if w.addCommittedElsewhere(n, i) {
		return
	}
	q := w.Quorums(w.state)
	holders := Holders(w.state, c, i)
	_, id := w.Leader(w.state)
	leader := w.state.Node(id)
	switch {
	case leader != nil && holders.Has(id) && !w.Role(leader.Role).Seeks:
		w.addUncommitted(leader, i)
	case leader != nil && !w.Protocol.Slots:
		w.add("overruled", with("leader", id.String())...)
	default:
		w.add("undecided", with("have", itoa(int64(holders.Intersect(q.Among).Len())), "nodes", itoa(int64(q.Among.Len())),
			"need", itoa(int64(q.Decide)), "term", w.TermText(c.Term))...)
	}
}

// addCommittedElsewhere adds a sentence if some node knows what is committed at index i. It reports whether it added one.
func (w *waitReasons) addCommittedElsewhere(n *trace.Node, i consensus.Index) bool {
	c := n.At(i)
	for k := range w.state.Nodes {
		o := w.state.Nodes[k].At(i)
		if !o.Set || i > w.state.Nodes[k].Commit && !o.Chosen {
			continue
		}
		args := []string{
			"node", n.ID.String(), "peer", w.state.Nodes[k].ID.String(), "indexword", w.IndexWord(), "index", FormatInt(int64(i)),
			"command", w.shortEntry(c.Client, c.Seq), "other", w.shortEntry(o.Client, o.Seq),
		}
		if equalCommand(o, c) && (o.Term == c.Term || w.Protocol.Slots) {
			if w.Role(n.Role).Leads { // a leader commits the entry itself
				return false
			}
			w.add("untold", args...)
		} else {
			w.add("replaced", args...)
		}
		return true
	}
	return false
}

// shortEntry returns the command of an entry as the logs show it: "x=1".
func (s *Run) shortEntry(client consensus.NodeID, seq uint32) string {
	if command := s.Command(client, seq); client != consensus.None && command != "" {
		return s.Machine.Short(command)
	}
	return s.EntryText(client, seq)
}
