package lesson

import (
	"slices"

	"parley/consensus"
	"parley/consensus/check/availability"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/text/shape"
)

// Evaluator follows a run from the beginning of a step and evaluates a fact about it.
type Evaluator struct {
	run          *view.Run
	fact         *Fact
	stepStart    view.Cursor
	nextEvent    int            // the first event that the evaluator has not read yet
	now          consensus.Time // the evaluator has read the run up to this moment
	forksAtReset int            // if Run.Forks differs from this, the trace has changed

	actors    []idSet          // by clause: the nodes and clients that had a matching event in this step
	trueSince []consensus.Time // by clause: since when it has been true, or notTrue
	// LastActor is the last node or client that made a clause true, or None.
	LastActor consensus.NodeID
}

// notTrue is the value in Evaluator.trueSince for a clause that is false now.
const notTrue consensus.Time = -1

// idSet is a set of nodes and clients, with one bit for each NodeID.
type idSet [4]uint64

func (s *idSet) add(id consensus.NodeID)      { s[id/64] |= 1 << (id % 64) }
func (s *idSet) has(id consensus.NodeID) bool { return s[id/64]&(1<<(id%64)) != 0 }

// NewEvaluator returns an evaluator of a fact for a step that begins at a moment.
func NewEvaluator(run *view.Run, fact *Fact, stepStart view.Cursor) *Evaluator {
	ev := &Evaluator{run: run, fact: fact, stepStart: stepStart}
	ev.reset()
	return ev
}

// reset moves the evaluator back to the beginning of the step.
func (ev *Evaluator) reset() {
	ev.nextEvent, ev.now = ev.stepStart.Events, ev.stepStart.T
	ev.forksAtReset = ev.run.Forks()
	ev.actors = make([]idSet, len(ev.fact.clauses))
	ev.trueSince = make([]consensus.Time, len(ev.fact.clauses))
	for i := range ev.trueSince {
		ev.trueSince[i] = notTrue
	}
	if ev.stepStart == (view.Cursor{}) { // the step begins with the run, so first let the nodes start
		ev.readEventsUntil(0)
	}
	ev.updateClauses()
}

// FirstTrueTime returns the first moment up to t at which the fact is true, and whether there is such a moment.
func (ev *Evaluator) FirstTrueTime(t consensus.Time) (consensus.Time, bool) {
	return ev.advanceTo(t, stopAtFirstTrue)
}

// IsTrueAt reports whether the fact is true at t.
func (ev *Evaluator) IsTrueAt(t consensus.Time) bool {
	_, isTrue := ev.advanceTo(t, stopAtEndTime)
	return isTrue
}

// The values of the parameter stopWhenTrue of advanceTo.
const (
	stopAtFirstTrue = true
	stopAtEndTime   = false
)

// advanceTo reads the run up to t, and returns the moment reached and whether the fact is true then. If stopWhenTrue
// is set, it ends as soon as the fact is true.
func (ev *Evaluator) advanceTo(t consensus.Time, stopWhenTrue bool) (consensus.Time, bool) {
	if ev.forksAtReset != ev.run.Forks() {
		ev.reset()
	}
	for {
		isTrue := ev.factHolds()
		reachedEnd := ev.now >= t && !ev.hasUnreadEventBy(t)
		if (stopWhenTrue && isTrue) || reachedEnd {
			return ev.now, isTrue
		}
		ev.now = max(ev.now, ev.nextChangeTime(t))
		ev.readEventsUntil(ev.now)
		ev.updateClauses()
	}
}

// nextChangeTime returns the next moment at which the fact can change: that of the next event, or the one at which a
// clause has been true for long enough. The result is at most limit.
func (ev *Evaluator) nextChangeTime(limit consensus.Time) consensus.Time {
	next := limit
	if ev.nextEvent < ev.run.Len() {
		next = min(next, ev.run.Event(ev.nextEvent).T)
	}
	for i := range ev.fact.clauses {
		if end, ok := ev.durationEnd(i); ok && end > ev.now {
			next = min(next, end)
		}
	}
	return next
}

func (ev *Evaluator) readEventsUntil(t consensus.Time) {
	for ; ev.hasUnreadEventBy(t); ev.nextEvent++ {
		ev.recordActor(ev.run.Event(ev.nextEvent))
	}
}

// hasUnreadEventBy reports whether the next unread event is at t or before it.
func (ev *Evaluator) hasUnreadEventBy(t consensus.Time) bool {
	return ev.nextEvent < ev.run.Len() && ev.run.Event(ev.nextEvent).T <= t
}

// durationEnd returns the moment at which clause i will have been true for long enough. The second result is false if the
// clause demands no duration or is false now.
func (ev *Evaluator) durationEnd(i int) (consensus.Time, bool) {
	c := &ev.fact.clauses[i]
	if c.verb == &verbPassed {
		return ev.stepStart.T + c.minDuration, true
	}
	return ev.trueSince[i] + c.minDuration, ev.trueSince[i] != notTrue && c.minDuration > 0
}

// updateClauses updates trueSince for the current moment.
func (ev *Evaluator) updateClauses() {
	for i := range ev.fact.clauses {
		c := &ev.fact.clauses[i]
		demandsAbsence := c.verb.isEvent && (c.negated || c.subject.isNone)
		switch isTrue := ev.clauseHolds(i); {
		case !isTrue && demandsAbsence && c.minDuration > 0:
			// "no client got for 1s" is about the last second, so each matching event restarts the period.
			ev.actors[i] = idSet{}
			ev.trueSince[i] = ev.now
		case !isTrue:
			ev.trueSince[i] = notTrue
		case ev.trueSince[i] == notTrue:
			ev.trueSince[i] = ev.now
		}
	}
}

// factHolds reports whether the whole fact is true now. "and" joins clauses into groups, and "or" separates the groups.
func (ev *Evaluator) factHolds() bool {
	earlierGroupHolds, groupHolds := false, true
	for i := range ev.fact.clauses {
		if ev.fact.clauses[i].followsOr {
			earlierGroupHolds = earlierGroupHolds || groupHolds
			groupHolds = true
		}
		end, _ := ev.durationEnd(i)
		groupHolds = groupHolds && ev.trueSince[i] != notTrue && ev.now >= end
	}
	return earlierGroupHolds || groupHolds
}

// recordActor records the node or client of an event in each clause that the event matches.
func (ev *Evaluator) recordActor(e *trace.Event) {
	for i := range ev.fact.clauses {
		if c := &ev.fact.clauses[i]; c.verb.isEvent && ev.matchesEvent(c, e) {
			ev.actors[i].add(e.Node)
		}
	}
}

// matchesEvent reports whether an event matches the verb and the object of a clause. It ignores the subject.
func (ev *Evaluator) matchesEvent(c *clause, e *trace.Event) bool {
	if c.peer != consensus.None && c.peer != e.Peer {
		return false
	}
	switch c.verb.name {
	case "crashed":
		return e.Kind == trace.Crash
	case "restarted":
		return e.Kind == trace.Boot && e.T > 0
	case "voted":
		return e.Kind == trace.Vote && e.Peer != consensus.None && !ev.isReadingBootEvent()
	case "proposed": // the proposer is the first to accept its own ballot
		acceptsOwnBallot := e.Kind == trace.Entry && !e.WasLearned() && ev.run.Protocol.Proposer(e.Term) == e.Node
		return acceptsOwnBallot && (c.object == "" || ev.run.Command(e.Peer, e.Seq()) == c.object)
	case "accepted":
		return e.Kind == trace.Send && e.Flags&consensus.FlagYes != 0
	case "refused":
		return e.Kind == trace.Send && e.Flags&consensus.FlagNo != 0
	case "sent":
		return e.Kind == trace.Send && ev.isMessage(c.object, e)
	case "received":
		return e.Kind == trace.Deliver && ev.isMessage(c.object, e)
	case "used":
		r, _ := ev.run.Protocol.Rule(c.object)
		return e.Kind == trace.Rule && (c.object == "" || e.RuleNumber() == r)
	case "asked":
		return (e.Kind == trace.Invoke || e.Kind == trace.Retry) && (c.object == "" || ev.run.Command(e.Node, e.Seq()) == c.object)
	case "got":
		return e.Kind == trace.Response && (c.object == "" || ev.run.Text(e.TextID()) == c.object)
	case "gave-up":
		return e.Kind == trace.GiveUp
	case "paused":
		return e.Kind == trace.Pause
	case "woke":
		return e.Kind == trace.Wake
	case "served":
		if c.object == "taken" {
			return e.Kind == trace.Served && e.Outcome() == trace.ServedStale
		}
		return e.Kind == trace.Served && e.Outcome() == trace.ServedRefused
	case "broke":
		return e.Kind == trace.Violation && (c.object == "" || ev.run.Protocol.Invariants[e.Invariant()].ID == c.object)
	}
	return false
}

// isReadingBootEvent reports whether the event at nextEvent belongs to the start of a node. Such events only repeat
// what is on the disk of the node.
func (ev *Evaluator) isReadingBootEvent() bool {
	first, _ := ev.run.StepEvents(ev.nextEvent)
	return first > 0 && ev.run.Event(first-1).Kind == trace.Boot
}

// isMessage reports whether an event is about a message of that name. "" matches any message between nodes.
func (ev *Evaluator) isMessage(name string, e *trace.Event) bool {
	info := ev.run.MessageInfo(e.MessageKind())
	isBetweenNodes := e.Node.IsNode() && e.Peer.IsNode()
	return (name == "" && isBetweenNodes) || (info != nil && info.Name == name)
}

// clauseHolds reports whether clause i is true now. It ignores for how long the clause must be true.
func (ev *Evaluator) clauseHolds(i int) bool {
	c := &ev.fact.clauses[i]
	switch c.verb {
	case &verbPassed:
		return true
	case &verbBroke, &verbOldWrite:
		return ev.actors[i] != idSet{}
	case &verbWriteLost:
		return ev.run.CountAbsentWrites(ev.nextEvent).LostWrites > ev.run.CountAbsentWrites(ev.stepStart.Events).LostWrites
	case &verbWriteMissing:
		return ev.run.CountAbsentWrites(ev.nextEvent).MissingWrites > 0
	case &verbWrongResponse:
		happened := len(ev.run.WrongResponses(view.Cursor{Events: ev.nextEvent})) > len(ev.run.WrongResponses(ev.stepStart))
		return happened != c.negated
	case &verbStaleRead:
		harmless := func(at view.Cursor) int { return len(ev.run.Anomalies(at)) - len(ev.run.WrongResponses(at)) }
		happened := harmless(view.Cursor{Events: ev.nextEvent}) > harmless(ev.stepStart)
		return happened != c.negated
	}

	st := ev.run.State(ev.nextEvent)
	switch c.verb {
	case &verbAllWorks:
		isFaulty := func(n trace.Node) bool { return !availability.IsRunning(&n) && !st.Removed.Has(n.ID) }
		return view.IsNetworkIntact(st) && st.RulesOff == 0 && !slices.ContainsFunc(st.Nodes, isFaulty)
	case &verbChosen:
		now := shape.Moment{Run: ev.run, Cursor: view.Cursor{T: ev.now, Events: ev.nextEvent}, State: st}
		return shape.Of(ev.run).Choice(now, 1 /* slot */, ev.run.Quorums(st)).Chosen != c.negated
	case &verbLinksWork:
		return view.IsNetworkIntact(st) != c.negated
	}
	return ev.holdsForSubject(i, st)
}

// holdsForSubject reports whether clause i is true of its node or client, or of enough of them. It updates LastActor.
func (ev *Evaluator) holdsForSubject(i int, st *trace.State) bool {
	c := &ev.fact.clauses[i]
	if c.subject.id != consensus.None {
		isTrue := ev.holdsForID(i, st, c.subject.id) != c.negated
		if isTrue && !c.negated {
			ev.LastActor = c.subject.id
		}
		return isTrue
	}

	firstID, total := consensus.Client(1), len(st.Clients)
	if !c.subject.isClient {
		firstID, total = 1, len(st.Nodes)
	}
	matchCount := 0
	for k := range total {
		if id := firstID + consensus.NodeID(k); ev.holdsForID(i, st, id) != c.negated {
			matchCount++
			if !c.subject.isNone && !c.negated {
				ev.LastActor = id
			}
		}
	}

	switch {
	case c.subject.isNone:
		return matchCount == 0
	case c.subject.minCount == 0: // "all nodes" or "all clients"
		return matchCount == total
	}
	return matchCount >= c.subject.minCount
}

// holdsForID reports whether clause i is true of one node or client. It ignores a "not".
func (ev *Evaluator) holdsForID(i int, st *trace.State, id consensus.NodeID) bool {
	c := &ev.fact.clauses[i]
	if c.verb.isEvent {
		return ev.actors[i].has(id)
	}
	if client := st.Client(id); client != nil {
		return client.HasRequest // "waits" is the only verb about the state of a client
	}

	n := st.Node(id)
	if n == nil {
		return false
	}

	// An algorithm with registers keeps its values there, and not in the log that the cases below search.
	for keyNumber := range ev.run.RegisterCount(ev.nextEvent) {
		if c.verb.name == "has" || c.verb.name == "committed" {
			r := ev.run.Register(ev.nextEvent, id, keyNumber)
			if r.Client.IsClient() && ev.run.CellCommand(r.Cell) == c.object && (r.Chosen || c.verb.name == "has") {
				return true
			}
		}
	}

	switch c.verb.name {
	case "votes":
		return n.Tally.Len() == c.voteCount
	case "has":
		return ev.lastIndexOf(n, c.object) > 0
	case "committed":
		index := ev.lastIndexOf(n, c.object)
		return index > 0 && (index <= n.Commit || n.At(index).Chosen)
	}

	switch c.object {
	case "up":
		return n.Up
	case "down":
		return !n.Up
	}
	return n.Up && ev.run.Role(n.Role).Name == c.object
}

// lastIndexOf returns the index of the last entry with a command, 0 if there is none.
func (ev *Evaluator) lastIndexOf(n *trace.Node, command string) consensus.Index {
	for i := n.LastIndex(); i > n.SnapshotIndex; i-- {
		if e := n.At(i); e.HasEntry && e.Client != consensus.None && ev.run.CellCommand(e) == command {
			return i
		}
	}
	return 0
}
