package room

import (
	"bytes"
	"slices"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/hosting"
	"parley/consensus/sim"
	"parley/consensus/trace"
)

const (
	// sendAheadTime is how long before its time work is sent, in real time at the present pace. A tab that answers within
	// this time slows nobody down. An action skips at most this time.
	sendAheadTime = 200 * Millisecond
	// actionTimeUnit is what the times of actions are rounded to, so that links are short.
	actionTimeUnit = 100 * consensus.Microsecond
)

// runWorld runs the World up to the present time, or until it has to wait for a tab.
func (r *Room) runWorld(now Moment) {
	r.updateTarget(now)
	r.unfinished = false
	if !r.begun() {
		return
	}
	for slice := r.beginSlice(); ; {
		if r.work == nil && !r.advance(now) {
			break // nothing is due
		}
		if r.work != nil && !r.completeWork(now) {
			break // a tab has to answer first
		}
		if r.sliceIsOver(slice) {
			r.unfinished = true
			break
		}
	}
	r.drainEvents()
	r.updateAnswerTimer(now)
	r.sendAhead(now)
	if r.running() {
		r.pastEffort += r.world.Backlog() / backlogPerEffort
	}
}

// runIsOver reports whether nothing more can happen in the run.
func (r *Room) runIsOver() bool {
	return r.endedEarly || r.world.Full() || r.world.Events() >= r.config.Limits.Events || r.memory() >= r.config.Limits.Memory
}

// advance takes the next step: a pending operation, or else the World's next work. It reports whether there was one.
func (r *Room) advance(now Moment) bool {
	if r.runIsOver() {
		r.endRun()
		return false
	}
	switch {
	case len(r.pending) > 0:
		r.advanceToOperation(now)
		return true
	case r.stepping:
		return r.stepToNotable(now)
	case r.running():
		return r.runToTarget(now)
	}
	return r.takeWork(now, r.world.Now()) // a paused run finishes its present moment
}

// advanceToOperation takes one step towards the first pending operation, or performs it. All work that was sent ahead
// comes first.
func (r *Room) advanceToOperation(now Moment) {
	until, sentAhead := r.latestSentAhead()
	if !sentAhead {
		if until = r.world.Now(); r.pending[0].kind != opLie { // a lie must not come after its message
			until = r.stopAtQuestion((until + actionTimeUnit - 1) / actionTimeUnit * actionTimeUnit)
		}
		r.extendHorizon(until)
	}
	switch {
	case r.takeWork(now, until):
	case !sentAhead:
		op := r.pending[0]
		r.pending = r.pending[1:]
		r.perform(op)
	case !r.runIsOver():
		panic("room: work that was sent ahead did not come")
	}
}

// takeWork lets the World take its next step up to a time, and gets the work of that step if it has any. It reports whether
// there was a step.
func (r *Room) takeWork(now Moment, until consensus.Time) bool {
	w, more := r.world.StepOnce(until)
	if w != nil {
		r.dispatchWork(now, w)
	}
	return more
}

// stepToNotable runs to the next moment at which something happens. Stepping ends with the first notable event. It
// reports whether the World can advance further.
func (r *Room) stepToNotable(now Moment) bool {
	r.drainEvents()
	if !r.stepping {
		return false
	}
	at, more := r.world.Upcoming()
	if !more {
		r.stepping = false
		return false
	}
	if to := r.stopAtQuestion(at); to < at { // people answer first
		r.extendHorizon(to)
		r.takeWork(now, to)
		r.stepping, r.stateChanged = false, true
		return false
	}
	r.extendHorizon(at)
	if !r.takeWork(now, at) && r.world.Now() < at {
		r.stepping = false // the World cannot reach that time
	}
	return true
}

// isNotable reports whether an event is worth stopping for.
func isNotable(k trace.Kind) bool {
	switch k {
	case trace.TimerSet, trace.TimerCancel, trace.Write, trace.Sync, trace.Progress:
		return false
	}
	return true
}

// dispatchWork makes w the present work, and sends it to the tab that runs its node.
func (r *Room) dispatchWork(now Moment, w *sim.Work) {
	r.work = w
	s := r.seat(w.Node)
	s.boot, s.seq = r.placeOf(s, w)
	if w.Input.Kind == consensus.InputStart {
		r.stateChanged = r.stateChanged || int(w.Node) > r.script.Setup.Nodes // the tabs may not know its seat
		r.assignEngine(s)
	}
	if t := s.sent; t != nil { // it was sent ahead
		if t.Boot != s.boot || t.Seq != s.seq || !bytes.Equal(t.frame, r.encodeWork(s, w, t.Place)) {
			panic("room: the work that was sent ahead for " + w.Node.String() + " did not come")
		}
		t.sentAhead, t.neededAt = false, now
		return
	}
	if s.tab() != nil && !s.tabBehind {
		r.sendWork(now, s, w, false)
	}
}

// placeOf returns which input of its node a piece of work is.
func (r *Room) placeOf(s *seat, w *sim.Work) (boot, seq uint32) {
	if w.Input.Kind == consensus.InputStart {
		return s.boot + 1, 1
	}
	return s.boot, s.seq + 1
}

// assignEngine decides who runs a node that starts: the holder of its seat, unless a tab got the start ahead of time and is
// lost.
func (r *Room) assignEngine(s *seat) {
	if s.runner != s.member && !s.engineLost {
		s.runner, s.instance = s.member, 0
	}
	s.inputs, s.inputBytes = nil, 0
	if r.hasOwnEngines() {
		r.assignOwnEngine(s)
	}
	if s.runner != nil && s.tabClosed {
		r.loseEngine(s, frame.TabGone)
	}
}

// sendWork sends a piece of work to the tab. If early is set, the World has not handed the work out yet.
func (r *Room) sendWork(now Moment, s *seat, w *sim.Work, early bool) {
	t := &task{at: w.At, isStart: w.Input.Kind == consensus.InputStart, sentAhead: early, neededAt: now}
	if t.isStart {
		s.tabBehind = false
	}
	t.Node = s.node
	if early {
		t.Boot, t.Seq = r.placeOf(s, w)
		r.stats.SentAhead++
	} else {
		t.Boot, t.Seq = s.boot, s.seq
	}
	t.frame = r.encodeWork(s, w, t.Place)
	s.sent = t
	r.resendWork(now, s)
}

// resendWork sends a tab its present work, if the tab is connected.
func (r *Room) resendWork(now Moment, s *seat) {
	t := s.sent
	if c := s.tab(); c != nil && !t.done {
		if t.isStart {
			s.instance = c.instance
			r.dirty = true
		}
		t.sentAt, t.diskSent = now, false
		c.frames.Give(r.config.Limits.frames(), 1)
		r.sendFrame(c, t.frame)
	}
}

// encodeWork encodes work as a frame. A start names the disk by its hash; a tab that does not have it
// asks for the bytes.
func (r *Room) encodeWork(s *seat, w *sim.Work, at hosting.Place) []byte {
	f := hosting.Work{Place: at, At: w.At, Input: w.Input}
	if w.Input.Kind == consensus.InputStart {
		f.Config = r.configOf(w)
		f.Disk = hosting.Disk{Size: uint32(len(w.Input.Disk)), Hash: consensus.Hash(w.Input.Disk)}
		f.Input.Disk = nil
	}
	return hosting.Append(nil, &f)
}

// configOf returns what a tab has to know to make the engine of a start.
func (r *Room) configOf(w *sim.Work) hosting.Config {
	return hosting.Config{Nodes: w.Config.Nodes, Wiped: w.Config.Wiped, Seed: w.Config.Seed, Settings: w.Config.Settings, Machine: r.script.Setup.Machine}
}

// completeWork completes the work that the World has handed out, unless a tab has to answer first. It
// reports whether it did.
func (r *Room) completeWork(now Moment) bool {
	s := r.seat(r.work.Node)
	if r.hasOwnEngines() {
		return r.completeOwnWork(now, s)
	}
	if s.tab() != nil && !s.tabBehind && s.sent == nil { // the tab has caught up just now
		r.sendWork(now, s, r.work, false)
	}
	if now < r.waitDeadline() {
		return false
	}
	t := s.sent
	answered := t != nil && t.done
	if s.runner != nil && !s.engineLost && !s.tabBehind && !answered {
		r.leaveBehind(now, s)
	}
	if r.inLesson() || s.tabBehind && !s.engineLost {
		r.keepInput(s, r.work)
	}
	fx, refused := r.verifyEffects(s, t, answered)
	r.applyEffects(s, fx)
	if refused {
		r.rejectTab(now, s)
	}
	return true
}

// applyEffects completes the present work with effects that were checked.
func (r *Room) applyEffects(s *seat, fx *consensus.Effects) {
	work := r.work
	r.work, s.sent = nil, nil
	if err := r.world.Complete(work, fx); err != nil {
		panic("room: " + err.Error())
	}
	if r.world.Events()-r.log.Len() >= drainEvery {
		r.drainEvents()
	}
}

// verifyEffects lets the relay's engine do the present work. It returns the tab's effects if they are the same, and
// otherwise the relay's. The result refused is true if the tab has sent wrong effects.
func (r *Room) verifyEffects(s *seat, t *task, answered bool) (fx *consensus.Effects, refused bool) {
	r.effects.Reset()
	r.host.Step(r.work, &r.effects)
	isOverdue := t != nil && t == s.overdue
	if s.runner == nil || s.engineLost || !answered && !isOverdue {
		return &r.effects, false
	}
	expected := hosting.AppendEffects(nil, &r.effects)
	if !answered {
		t.expectedHash = consensus.Hash(expected)
		return &r.effects, false
	}
	r.stats.Work++
	if !bytes.Equal(t.effects, expected) {
		return &r.effects, true
	}
	fx, err := hosting.DecodeEffects(t.effects)
	if err != nil {
		panic("room: " + err.Error())
	}
	return fx, false
}

// rejectTab takes the node from a tab whose engine does something else than the relay's.
func (r *Room) rejectTab(now Moment, s *seat) {
	tab := s.tab()
	r.takeOver(s, frame.TabWrong)
	if tab != nil {
		r.removeConn(now, tab, true)
		r.sendClose(tab, hosting.CloseEffects, s.node.String()+"'s engine does not answer like this tab: the server runs the node now. Load the page again")
	}
}

// drainEvery is the number of events after which the room takes them out of the World.
const drainEvery = 1024

// sendAhead sends work ahead of its time if it is certain to come. So several tabs work at once, and
// their answers are there when the World needs them.
func (r *Room) sendAhead(now Moment) {
	if !r.running() || r.stepping || len(r.pending) > 0 || r.runIsOver() {
		return
	}
	if !slices.ContainsFunc(r.seats, func(s seat) bool { return s.sent == nil && s.member != nil && s.member.conn != nil }) {
		return
	}
	until := r.stopAtQuestion(r.target + r.virtualSpan(sendAheadTime))
	r.extendHorizon(until)
	r.lookahead = r.world.Lookahead(r.lookahead[:0], until)
	for i := range r.lookahead {
		w := &r.lookahead[i]
		s := r.seat(w.Node)
		start := w.Input.Kind == consensus.InputStart
		switch {
		case s.sent != nil, r.work != nil && r.work.Node == w.Node:
		case start && r.hasOwnEngines(): // the member may bring another file before the start
		case start && s.member != nil && s.member.conn != nil && !s.tabClosed && !s.engineLost:
			s.runner = s.member
			r.sendWork(now, s, w, true)
		case !start && s.tab() != nil && !s.tabBehind:
			r.sendWork(now, s, w, true)
		}
	}
	clear(r.lookahead)
}

// drainEvents moves the new events from the World to the room's log, and updates what depends on them.
func (r *Room) drainEvents() {
	first, events := r.world.Drain()
	if first != r.log.Len() {
		panic("room: events were drained by somebody else")
	}
	for i := range events {
		r.log.Append(events[i])
		r.updateQuestions(&events[i])
		if r.game.Stage.Secret() {
			r.addToNodeTraces(&events[i])
		}
		if r.stepping && isNotable(events[i].Kind) {
			r.stepping, r.stateChanged = false, true
		}
	}
}

// endRun ends a run that is full.
func (r *Room) endRun() {
	if r.state != frame.Over {
		r.state, r.stepping = frame.Over, false
		r.stateChanged, r.dirty = true, true
		r.horizon = r.world.Now()
	}
	r.settlePending(errRunFull)
}
