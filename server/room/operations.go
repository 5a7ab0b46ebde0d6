package room

import (
	"errors"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/hosting"
	"parley/consensus/phrase"
	"parley/consensus/scenario"
)

// operation is a change of the run. It waits until all work that was sent ahead is done.
type operation struct {
	kind         operationKind
	action       scenario.Action  // opRequest, opGame
	asker        *conn            // opRequest: the connection that has asked; it may be closed by now
	request      uint32           // opRequest: the number of the request
	by           *member          // who wanted it; nil for the relay
	node         consensus.NodeID // opCrash, opRestart, opMove
	to           *member          // opMove: who gets the seat; nil for the relay
	withoutCrash bool             // opMove: the relay's engine continues, and the node does not crash
	why          frame.Reason     // opCrash, opRestart: the reason that members see
	message      uint32           // opLie: the ID of the reply
}

// operationKind says what an operation does.
type operationKind uint8

const (
	opRequest operationKind = iota // an action that somebody asked for
	opCrash                        // the node crashes, since the engine in its tab is lost
	opRestart                      // the node starts, since its tab is back
	opMove                         // the seat gets another holder, and the node starts there
	opLie                          // the reply of a node is inverted, as its member has answered
	opGame                         // an action that belongs to the game
)

var errRunFull = errors.New("this run is full: nothing more can happen in it")

// pendingMax is the largest number of operations that wait.
const pendingMax = 256

// textCost is how many bytes of text in an action count as another request.
const textCost = 256

// requestAction queues an action that a member asks for.
func (r *Room) requestAction(c *conn, request uint32, f frame.ActLine) error {
	f.At = 0 // The action happens when its turn comes.
	a, err := f.Action(r.world.PresentSetup())
	if err == nil {
		err = r.limitRequests(r.now, c.member, 1+len(a.Text)/textCost)
	}
	if err == nil {
		err = r.checkAction(c.member, &a)
	}
	if err == nil {
		r.pending = append(r.pending, operation{kind: opRequest, action: a, asker: c, request: request, by: c.member})
	}
	return err
}

// checkAction returns an error if a member may not do an action now.
func (r *Room) checkAction(m *member, a *scenario.Action) error {
	switch {
	case m.watchOnly:
		return errOnlyWatches
	case r.game.Stage.Secret():
		if err := r.checkGameAction(m, a); err != nil {
			return err
		}
	case !m.owner && !r.rights.Allows(a, r.nodesOf(m)):
		return r.rightsError(a)
	}
	switch {
	case !r.begun():
		return phrase.Errorf("nothing can be done yet: the run begins when {1} starts it", r.ownerName())
	case r.runIsOver():
		return errRunFull
	case len(r.pending) >= pendingMax:
		return errors.New("too many actions wait to be done: try again in a moment")
	}
	a.At = r.world.Now()
	if err := r.checkRecordingSize(*a); err != nil {
		return err
	}
	if !m.owner && r.recordingNearlyFull() {
		return errors.New("the members have done as much as the recording of this run can hold for them: only the owner can act now")
	}
	switch s := r.seat(a.Node); {
	case a.Kind != scenario.Restart || s == nil:
	case s.member != nil && s.tabClosed:
		return phrase.Errorf("{1} runs in the tab of {2}, which is gone: it starts when the tab is back, or when somebody else gets the seat",
			s.node.String(), s.member.name)
	case r.hasOwnEngines() && !s.hasFile():
		return phrase.Errorf("{1} has no engine: it starts when somebody takes it and brings a file", s.node.String())
	case r.hasOwnEngines() && !r.hasShare(s.own.Allowance.Used):
		return errNoShare
	}
	return nil
}

// This part of a recording is reserved for the crashes of members who leave when nobody can act any more.
const (
	actionsReserved = 500
	bytesReserved   = actionsReserved * 64
)

// checkRecordingSize refuses an action if the recording would become too large.
func (r *Room) checkRecordingSize(a scenario.Action) error {
	if len(r.world.Actions()) >= scenario.ActionsMax-actionsReserved || r.scriptSize+len(a.String()) >= scenario.TextMax-bytesReserved {
		return errors.New("this run has as many actions as its recording can hold: nothing more can be done in it")
	}
	return nil
}

// recordingNearlyFull reports whether the rest of the recording is reserved for owners. Then nothing that a guest does
// makes a node crash.
func (r *Room) recordingNearlyFull() bool {
	return len(r.world.Actions()) >= scenario.ActionsMax/4*3 || r.scriptSize >= scenario.TextMax/4*3
}

// perform carries out an operation. No work may be under way.
func (r *Room) perform(op operation) {
	switch s := r.seat(op.node); op.kind {
	case opRequest:
		r.performRequest(op)
	case opCrash:
		r.crashWithoutEngine(s, op.why)
	case opRestart:
		if s.downWithTab && !r.world.Up(s.node) && s.member != nil && s.member.conn != nil {
			r.restartNode(s, nil, op.why)
		}
	case opLie:
		_ = r.applyAction(scenario.Action{Kind: scenario.Lie, Message: op.message}, op.by, frame.Against) // it may have arrived by now
	case opGame:
		_ = r.applyAction(op.action, op.by, frame.Wish) // the run may be full
	case opMove:
		r.moveSeat(s, op)
	}
}

// settlePending ends the operations that wait when a run ends. Requests are refused. Seats still get their new holders,
// because they outlast the run.
func (r *Room) settlePending(refusal error) {
	for _, op := range r.pending {
		switch op.kind {
		case opRequest:
			r.refuse(op.asker, op.request, refusal)
		case opMove:
			r.setHolder(r.seat(op.node), op.to)
		}
	}
	r.pending = nil
}

// crashWithoutEngine crashes a node whose engine was lost with its tab, unless the node is down already.
func (r *Room) crashWithoutEngine(s *seat, why frame.Reason) {
	if !s.engineLost {
		return
	}
	s.engineLost = false
	if !r.world.Up(s.node) {
		return
	}
	if r.applyAction(scenario.Action{Kind: scenario.Crash, Node: s.node}, nil, why) != nil {
		r.endedEarly = true // the run cannot continue without the node's engine
		return
	}
	s.downWithTab = true
}

// performRequest does the action that a member has asked for, if it is still allowed.
func (r *Room) performRequest(op operation) {
	err := r.checkAction(op.by, &op.action)
	if err == nil {
		err = r.applyAction(op.action, op.by, frame.Wish)
	}
	if err != nil {
		r.refuse(op.asker, op.request, err)
		return
	}
	op.asker.replies = append(op.asker.replies, frame.Append(nil, op.request, frame.Acted{Line: r.actions[len(r.actions)-1].Line}))
}

// applyAction does an action now, and notes who did it and why.
func (r *Room) applyAction(a scenario.Action, by *member, why frame.Reason) error {
	r.drainEvents()
	survival := r.survivalQuestion(&a)
	before := r.log.Len()
	if err := r.world.Act(a); err != nil {
		return err
	}
	r.recordAction(frame.Did{Member: numberOf(by), Why: why, Line: r.world.Actions()[r.world.Done()-1].String()}, before)
	r.drainEvents()
	if survival != nil {
		survival.Before = r.world.Now()
		r.addQuestion(*survival)
	}
	r.urgent, r.dirty = true, true
	r.extendHorizon(r.world.Now())
	return nil
}

// restartNode starts a node that is down.
func (r *Room) restartNode(s *seat, by *member, why frame.Reason) {
	if r.applyAction(scenario.Action{Kind: scenario.Restart, Node: s.node}, by, why) == nil {
		s.downWithTab = false
	}
}

// moveSeat gives a seat to another holder. The node crashes at the old holder and starts from its disk at the new one.
// In a lesson it does not crash.
func (r *Room) moveSeat(s *seat, op operation) {
	if r.hasOwnEngines() {
		r.moveOwnSeat(s, op)
		return
	}
	op.withoutCrash = op.withoutCrash || r.recordingNearlyFull() && (op.by == nil || !op.by.owner)
	if r.inLesson() || op.withoutCrash && !s.downWithTab {
		r.handOver(s, op.to)
		return
	}
	restart := s.downWithTab
	if r.world.Up(s.node) {
		why := frame.SeatMoved
		if s.engineLost {
			why = frame.TabGone
		}
		s.engineLost = false
		if r.applyAction(scenario.Action{Kind: scenario.Crash, Node: s.node}, op.by, why) != nil {
			return
		}
		restart = true
	}
	r.setHolder(s, op.to)
	if restart {
		s.downWithTab = true // until it is up: the run may be full
		r.restartNode(s, op.by, frame.SeatMoved)
	}
}

// handOver gives a seat to another holder, whose tab gets all inputs since the node's start. If these were too many, the relay
// runs the node until it starts the next time.
func (r *Room) handOver(s *seat, to *member) {
	if c := s.tab(); c != nil {
		r.sendFrame(c, forgetFrame(s.node))
	}
	r.setHolder(s, to)
	s.runner, s.tabBehind = nil, false
	if to != nil && r.world.Up(s.node) {
		s.runner, s.tabBehind = to, true
		if c := s.tab(); c != nil && !r.catchUp(c, s, hosting.Place{}) {
			s.runner, s.tabBehind = nil, false
		}
	}
}

// setHolder makes a member the holder of a seat; nil is the relay.
func (r *Room) setHolder(s *seat, m *member) {
	s.member, s.latency, s.tabClosed = m, 0, false
	s.own.Failure = ""
	s.clearOverdue()
	if m != nil {
		m.heldNodes.Add(s.node)
	}
	r.stateChanged, r.dirty = true, true
}
