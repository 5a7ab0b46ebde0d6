package lesson

import (
	"slices"

	"parley/consensus"
	"parley/consensus/trace"
	"parley/web/view"
)

// Judge follows a run from the beginning of a step and evaluates a fact about it.
type Judge struct {
	run   *view.Run
	fact  *Fact
	from  view.Cursor    // the beginning of the step
	next  int            // the first event that the judge has not read yet
	now   consensus.Time // the judge has read the run up to this moment
	forks int            // the value of Run.Forks when the judge began

	actors    []idSet          // by clause: the nodes and clients that have had its event in this step
	trueSince []consensus.Time // by clause: since when it has been true; -1: it is false
	// Who is the last node or client that made a clause true, or None.
	Who consensus.NodeID
}

// idSet is a set of nodes and clients, with one bit for each NodeID.
type idSet [4]uint64

func (s *idSet) add(id consensus.NodeID)      { s[id/64] |= 1 << (id % 64) }
func (s *idSet) has(id consensus.NodeID) bool { return s[id/64]&(1<<(id%64)) != 0 }

// NewJudge returns a judge of a fact for a step that begins at a moment.
func NewJudge(run *view.Run, fact *Fact, from view.Cursor) *Judge {
	j := &Judge{run: run, fact: fact, from: from}
	j.reset()
	return j
}

// reset resets the judge to the beginning of the step.
func (j *Judge) reset() {
	j.next, j.now, j.forks = j.from.Events, j.from.T, j.run.Forks()
	j.actors = make([]idSet, len(j.fact.clauses))
	j.trueSince = make([]consensus.Time, len(j.fact.clauses))
	for i := range j.trueSince {
		j.trueSince[i] = -1
	}
	if j.from == (view.Cursor{}) { // the nodes start at this moment
		for ; j.hasEventBy(0); j.next++ {
			j.observe(j.run.Event(j.next))
		}
	}
	j.updateClauses()
}

// When returns the first moment, at most t, at which the fact is true.
func (j *Judge) When(t consensus.Time) (consensus.Time, bool) { return j.follow(t, true) }

// At reports whether the fact is true at t.
func (j *Judge) At(t consensus.Time) bool {
	_, isTrue := j.follow(t, false)
	return isTrue
}

// follow advances to t, and returns the moment reached and whether the fact is true then. If stopWhenTrue is set,
// it ends as soon as the fact is true.
func (j *Judge) follow(t consensus.Time, stopWhenTrue bool) (consensus.Time, bool) {
	if j.forks != j.run.Forks() {
		j.reset()
	}
	for {
		isTrue := j.holds()
		if stopWhenTrue && isTrue || j.now >= t && !j.hasEventBy(t) {
			return j.now, isTrue
		}
		// Go to the next event, or to the moment at which a clause has been true for long enough.
		next := t
		if j.next < j.run.Len() {
			next = min(next, j.run.Event(j.next).T)
		}
		for i := range j.fact.clauses {
			if end, ok := j.durationEnd(i); ok && end > j.now {
				next = min(next, end)
			}
		}
		j.now = max(j.now, next)
		for ; j.hasEventBy(j.now); j.next++ {
			j.observe(j.run.Event(j.next))
		}
		j.updateClauses()
	}
}

// hasEventBy reports whether the next event is at t or before it.
func (j *Judge) hasEventBy(t consensus.Time) bool {
	return j.next < j.run.Len() && j.run.Event(j.next).T <= t
}

// durationEnd returns the moment at which clause i will have been true for long enough. The second result is false if the
// clause demands no duration or is false now.
func (j *Judge) durationEnd(i int) (consensus.Time, bool) {
	c := &j.fact.clauses[i]
	if c.verb == &verbPassed {
		return j.from.T + c.lasting, true
	}
	return j.trueSince[i] + c.lasting, j.trueSince[i] >= 0 && c.lasting > 0
}

// updateClauses notes which clauses are true now.
func (j *Judge) updateClauses() {
	for i := range j.fact.clauses {
		c := &j.fact.clauses[i]
		switch isTrue := j.clauseHolds(i); {
		case !isTrue && c.verb.isEvent && c.lasting > 0 && (c.not || c.who.none):
			// "no client got for 1s" means: not in the last second.
			j.actors[i], j.trueSince[i] = idSet{}, j.now
		case !isTrue:
			j.trueSince[i] = -1
		case j.trueSince[i] < 0:
			j.trueSince[i] = j.now
		}
	}
}

// holds reports whether the whole fact is true now. "and" binds more strongly than "or".
func (j *Judge) holds() bool {
	someGroup, all := false, true
	for i := range j.fact.clauses {
		if j.fact.clauses[i].or {
			someGroup, all = someGroup || all, true
		}
		end, _ := j.durationEnd(i)
		all = all && j.trueSince[i] >= 0 && j.now >= end
	}
	return someGroup || all
}

// observe records the node or client of an event in each clause that the event matches.
func (j *Judge) observe(e *trace.Event) {
	for i := range j.fact.clauses {
		if c := &j.fact.clauses[i]; c.verb.isEvent && j.matchesEvent(c, e) {
			j.actors[i].add(e.Node)
		}
	}
}

// matchesEvent reports whether an event matches the verb and the object of a clause. It ignores the subject.
func (j *Judge) matchesEvent(c *clause, e *trace.Event) bool {
	if c.peer != consensus.None && c.peer != e.Peer {
		return false
	}
	switch c.verb.name {
	case "crashed":
		return e.Kind == trace.Crash
	case "restarted":
		return e.Kind == trace.Boot && e.T > 0
	case "voted":
		return e.Kind == trace.Vote && e.Peer != consensus.None && !j.followsBoot()
	case "accepted":
		return e.Kind == trace.Send && e.Flags&consensus.FlagYes != 0
	case "refused":
		return e.Kind == trace.Send && e.Flags&consensus.FlagNo != 0
	case "sent":
		return e.Kind == trace.Send && j.isMessage(c.object, e)
	case "received":
		return e.Kind == trace.Deliver && j.isMessage(c.object, e)
	case "used":
		r, _ := j.run.Protocol.Rule(c.object)
		return e.Kind == trace.Rule && (c.object == "" || e.Rule == r)
	case "asked":
		return (e.Kind == trace.Invoke || e.Kind == trace.Retry) && (c.object == "" || j.run.Command(e.Node, e.B) == c.object)
	case "got":
		return e.Kind == trace.Answer && (c.object == "" || j.run.Text(e.D) == c.object)
	case "gave-up":
		return e.Kind == trace.GiveUp
	case "paused":
		return e.Kind == trace.Pause
	case "woke":
		return e.Kind == trace.Wake
	case "served":
		if c.object == "taken" {
			return e.Kind == trace.Served && e.Sub == trace.ServedLost
		}
		return e.Kind == trace.Served && e.Sub == trace.ServedRefused
	case "broke":
		return e.Kind == trace.Violation && (c.object == "" || j.run.Protocol.Invariants[e.Sub].ID == c.object)
	}
	return false
}

// followsBoot reports whether the next event belongs to the start of a node, which only repeats what is on its disk.
func (j *Judge) followsBoot() bool {
	first, _ := j.run.Block(j.next)
	return first > 0 && j.run.Event(first-1).Kind == trace.Boot
}

// isMessage reports whether an event is about a message of that name. "" matches any message between nodes.
func (j *Judge) isMessage(name string, e *trace.Event) bool {
	info := j.run.MessageInfo(e.Sub)
	return name == "" && e.Node.IsNode() && e.Peer.IsNode() || info != nil && info.Name == name
}

// clauseHolds reports whether clause i is true now. It ignores for how long the clause must be true.
func (j *Judge) clauseHolds(i int) bool {
	c := &j.fact.clauses[i]
	switch c.verb {
	case &verbPassed:
		return true
	case &verbBroke, &verbServed:
		return j.actors[i] != idSet{}
	case &verbLost, &verbWrong:
		wrong, lost := j.run.CountWrongAnswers(j.from.Events, j.next)
		return (lost > 0 || c.verb == &verbWrong && wrong > 0) != c.not
	}
	st := j.run.State(j.next)
	switch c.verb {
	case &verbWorks:
		isFaulty := func(n trace.Node) bool { return !view.Runs(&n) && !st.Removed.Has(n.ID) }
		return networkIntact(st) && st.Off == 0 && !slices.ContainsFunc(st.Nodes, isFaulty)
	case &verbLinked:
		return networkIntact(st) != c.not
	}
	return j.holdsForSubject(i, st)
}

// holdsForSubject reports whether clause i is true of its node or client, or of enough of them. It updates Who.
func (j *Judge) holdsForSubject(i int, st *trace.State) bool {
	c := &j.fact.clauses[i]
	if c.who.id != consensus.None {
		isTrue := j.holdsFor(i, st, c.who.id) != c.not
		if isTrue && !c.not {
			j.Who = c.who.id
		}
		return isTrue
	}
	first, total, count := consensus.Client(1), len(st.Clients), 0
	if !c.who.clients {
		first, total = 1, len(st.Nodes)
	}
	for k := range total {
		if id := first + consensus.NodeID(k); j.holdsFor(i, st, id) != c.not {
			count++
			if !c.who.none && !c.not {
				j.Who = id
			}
		}
	}
	switch {
	case c.who.none:
		return count == 0
	case c.who.count == 0:
		return count == total
	}
	return count >= c.who.count
}

// networkIntact reports whether the network has neither a partition nor a link that is cut.
func networkIntact(st *trace.State) bool {
	hasCut := func(cuts consensus.NodeSet) bool { return cuts.Len() > 0 }
	return len(st.Groups) == 0 && !slices.ContainsFunc(st.Cuts[:], hasCut)
}

// holdsFor reports whether clause i is true of one node or client. It ignores a "not".
func (j *Judge) holdsFor(i int, st *trace.State, id consensus.NodeID) bool {
	c := &j.fact.clauses[i]
	if c.verb.isEvent {
		return j.actors[i].has(id)
	}
	if client := st.Client(id); client != nil {
		return client.Busy // "waits"
	}
	n := st.Node(id)
	if n == nil {
		return false
	}
	switch c.verb.name {
	case "votes":
		return n.Tally.Len() == c.count
	case "has":
		return j.lastIndexOf(n, c.object) > 0
	case "committed":
		at := j.lastIndexOf(n, c.object)
		return at > 0 && (at <= n.Commit || n.At(at).Chosen)
	}
	switch c.object {
	case "up":
		return n.Up
	case "down":
		return !n.Up
	}
	return n.Up && j.run.Role(n.Role).Name == c.object
}

// lastIndexOf returns the index of the last entry with a command, 0 if there is none.
func (j *Judge) lastIndexOf(n *trace.Node, command string) consensus.Index {
	for i := n.Last(); i > n.Base; i-- {
		if e := n.At(i); e.Set && e.Client != consensus.None && j.run.CellCommand(e) == command {
			return i
		}
	}
	return 0
}
