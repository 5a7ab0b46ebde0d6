package lesson

import (
	"slices"

	"parley/consensus"
	"parley/consensus/trace"
	"parley/web/view"
)

// Judge follows a run from the beginning of a step and evaluates a fact about it.
type Judge struct {
	run          *view.Run
	fact         *Fact
	stepStart    view.Cursor
	nextEvent    int            // the first event that the judge has not read yet
	now          consensus.Time // the judge has read the run up to this moment
	forksAtReset int            // if Run.Forks differs from this, the trace has changed

	actors    []idSet          // by clause: the nodes and clients that had a matching event in this step
	trueSince []consensus.Time // by clause: since when it has been true; -1: it is false
	// LastActor is the last node or client that made a clause true, or None.
	LastActor consensus.NodeID
}

// idSet is a set of nodes and clients, with one bit for each NodeID.
type idSet [4]uint64

func (s *idSet) add(id consensus.NodeID)      { s[id/64] |= 1 << (id % 64) }
func (s *idSet) has(id consensus.NodeID) bool { return s[id/64]&(1<<(id%64)) != 0 }

// NewJudge returns a judge of a fact for a step that begins at a moment.
func NewJudge(run *view.Run, fact *Fact, stepStart view.Cursor) *Judge {
	j := &Judge{run: run, fact: fact, stepStart: stepStart}
	j.reset()
	return j
}

// reset moves the judge back to the beginning of the step.
func (j *Judge) reset() {
	j.nextEvent, j.now = j.stepStart.Events, j.stepStart.T
	j.forksAtReset = j.run.Forks()
	j.actors = make([]idSet, len(j.fact.clauses))
	j.trueSince = make([]consensus.Time, len(j.fact.clauses))
	for i := range j.trueSince {
		j.trueSince[i] = -1
	}
	if j.stepStart == (view.Cursor{}) { // the nodes start at this moment
		j.readEventsUntil(0)
	}
	j.updateClauses()
}

// FirstTrueTime returns the first moment up to t at which the fact is true, and whether there is such a moment.
func (j *Judge) FirstTrueTime(t consensus.Time) (consensus.Time, bool) {
	return j.advanceTo(t, stopAtFirstTrue)
}

// IsTrueAt reports whether the fact is true at t.
func (j *Judge) IsTrueAt(t consensus.Time) bool {
	_, isTrue := j.advanceTo(t, stopAtEndTime)
	return isTrue
}

// The values of the parameter stopWhenTrue of advanceTo.
const (
	stopAtFirstTrue = true
	stopAtEndTime   = false
)

// advanceTo reads the run up to t, and returns the moment reached and whether the fact is true then. If stopWhenTrue
// is set, it ends as soon as the fact is true.
func (j *Judge) advanceTo(t consensus.Time, stopWhenTrue bool) (consensus.Time, bool) {
	if j.forksAtReset != j.run.Forks() {
		j.reset()
	}
	for {
		isTrue := j.factHolds()
		reachedEnd := j.now >= t && !j.hasEventBy(t)
		if (stopWhenTrue && isTrue) || reachedEnd {
			return j.now, isTrue
		}
		j.now = max(j.now, j.nextChangeTime(t))
		j.readEventsUntil(j.now)
		j.updateClauses()
	}
}

// nextChangeTime returns the next moment at which the fact can change: that of the next event, or the one at which a
// clause has been true for long enough. The result is at most limit.
func (j *Judge) nextChangeTime(limit consensus.Time) consensus.Time {
	next := limit
	if j.nextEvent < j.run.Len() {
		next = min(next, j.run.Event(j.nextEvent).T)
	}
	for i := range j.fact.clauses {
		if end, ok := j.durationEnd(i); ok && end > j.now {
			next = min(next, end)
		}
	}
	return next
}

func (j *Judge) readEventsUntil(t consensus.Time) {
	for ; j.hasEventBy(t); j.nextEvent++ {
		j.recordActor(j.run.Event(j.nextEvent))
	}
}

// hasEventBy reports whether the next event is at t or before it.
func (j *Judge) hasEventBy(t consensus.Time) bool {
	return j.nextEvent < j.run.Len() && j.run.Event(j.nextEvent).T <= t
}

// durationEnd returns the moment at which clause i will have been true for long enough. The second result is false if the
// clause demands no duration or is false now.
func (j *Judge) durationEnd(i int) (consensus.Time, bool) {
	c := &j.fact.clauses[i]
	if c.verb == &verbPassed {
		return j.stepStart.T + c.minDuration, true
	}
	return j.trueSince[i] + c.minDuration, j.trueSince[i] >= 0 && c.minDuration > 0
}

// updateClauses updates trueSince for the current moment.
func (j *Judge) updateClauses() {
	for i := range j.fact.clauses {
		c := &j.fact.clauses[i]
		demandsAbsence := c.verb.isEvent && (c.negated || c.subject.isNone)
		switch isTrue := j.clauseHolds(i); {
		case !isTrue && demandsAbsence && c.minDuration > 0:
			// "no client got for 1s" is about the last second, so each matching event restarts the period.
			j.actors[i] = idSet{}
			j.trueSince[i] = j.now
		case !isTrue:
			j.trueSince[i] = -1
		case j.trueSince[i] < 0:
			j.trueSince[i] = j.now
		}
	}
}

// factHolds reports whether the whole fact is true now. "and" joins clauses to groups, and "or" separates the groups.
func (j *Judge) factHolds() bool {
	earlierGroupHolds, groupHolds := false, true
	for i := range j.fact.clauses {
		if j.fact.clauses[i].followsOr {
			earlierGroupHolds, groupHolds = earlierGroupHolds || groupHolds, true
		}
		end, _ := j.durationEnd(i)
		groupHolds = groupHolds && j.trueSince[i] >= 0 && j.now >= end
	}
	return earlierGroupHolds || groupHolds
}

// recordActor records the node or client of an event in each clause that the event matches.
func (j *Judge) recordActor(e *trace.Event) {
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
			return e.Kind == trace.Served && e.Sub == trace.ServedStale
		}
		return e.Kind == trace.Served && e.Sub == trace.ServedRefused
	case "broke":
		return e.Kind == trace.Violation && (c.object == "" || j.run.Protocol.Invariants[e.Sub].ID == c.object)
	}
	return false
}

// followsBoot reports whether the next event belongs to the start of a node. Such events only repeat what is on
// the disk of the node.
func (j *Judge) followsBoot() bool {
	first, _ := j.run.Block(j.nextEvent)
	return first > 0 && j.run.Event(first-1).Kind == trace.Boot
}

// isMessage reports whether an event is about a message of that name. "" matches any message between nodes.
func (j *Judge) isMessage(name string, e *trace.Event) bool {
	info := j.run.MessageInfo(e.Sub)
	isBetweenNodes := e.Node.IsNode() && e.Peer.IsNode()
	return (name == "" && isBetweenNodes) || (info != nil && info.Name == name)
}

// clauseHolds reports whether clause i is true now. It ignores for how long the clause must be true.
func (j *Judge) clauseHolds(i int) bool {
	c := &j.fact.clauses[i]
	switch c.verb {
	case &verbPassed:
		return true
	case &verbBroke, &verbOldWrite:
		return j.actors[i] != idSet{}
	case &verbWriteLost, &verbWrongAnswer:
		wrong, lost := j.run.CountWrongAnswers(j.stepStart.Events, j.nextEvent)
		happened := lost > 0 || (c.verb == &verbWrongAnswer && wrong > 0) // a lost write counts as a wrong answer
		return happened != c.negated
	}
	st := j.run.State(j.nextEvent)
	switch c.verb {
	case &verbAllWorks:
		isFaulty := func(n trace.Node) bool { return !view.IsRunning(&n) && !st.Removed.Has(n.ID) }
		return view.IsNetworkIntact(st) && st.RulesOff == 0 && !slices.ContainsFunc(st.Nodes, isFaulty)
	case &verbLinksWork:
		return view.IsNetworkIntact(st) != c.negated
	}
	return j.holdsForSubject(i, st)
}

// holdsForSubject reports whether clause i is true of its node or client, or of enough of them. It updates LastActor.
func (j *Judge) holdsForSubject(i int, st *trace.State) bool {
	c := &j.fact.clauses[i]
	if c.subject.id != consensus.None {
		isTrue := j.holdsForID(i, st, c.subject.id) != c.negated
		if isTrue && !c.negated {
			j.LastActor = c.subject.id
		}
		return isTrue
	}
	firstID, total := consensus.Client(1), len(st.Clients)
	if !c.subject.isClient {
		firstID, total = 1, len(st.Nodes)
	}
	matchCount := 0
	for k := range total {
		if id := firstID + consensus.NodeID(k); j.holdsForID(i, st, id) != c.negated {
			matchCount++
			if !c.subject.isNone && !c.negated {
				j.LastActor = id
			}
		}
	}
	switch {
	case c.subject.isNone:
		return matchCount == 0
	case c.subject.minCount == 0:
		return matchCount == total
	}
	return matchCount >= c.subject.minCount
}

// holdsForID reports whether clause i is true of one node or client. It ignores a "not".
func (j *Judge) holdsForID(i int, st *trace.State, id consensus.NodeID) bool {
	c := &j.fact.clauses[i]
	if c.verb.isEvent {
		return j.actors[i].has(id)
	}
	if client := st.Client(id); client != nil {
		return client.HasRequest // "waits" is the only verb about the state of a client
	}
	n := st.Node(id)
	if n == nil {
		return false
	}
	switch c.verb.name {
	case "votes":
		return n.Tally.Len() == c.voteCount
	case "has":
		return j.lastIndexOf(n, c.object) > 0
	case "committed":
		index := j.lastIndexOf(n, c.object)
		return index > 0 && (index <= n.Commit || n.At(index).Chosen)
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
	for i := n.LastIndex(); i > n.SnapshotIndex; i-- {
		if e := n.At(i); e.HasEntry && e.Client != consensus.None && j.run.CellCommand(e) == command {
			return i
		}
	}
	return 0
}
