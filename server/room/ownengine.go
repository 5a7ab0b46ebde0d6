package room

import (
	"errors"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/hosting"
	"parley/consensus/phrase"
	"parley/consensus/registry"
	"parley/consensus/scenario"
	"parley/consensus/sim"
	"parley/server/limit"
)

// In a run of own engines, each member brings a file, which stays in their tab. The relay has no engine that could
// replace such a tab. So a node is up only while its tab responds, and it starts again from its disk when the tab is
// back.

// ownSeat is the additional state of a seat in a run of own engines. The exported fields are stored.
type ownSeat struct {
	Failure   string // see frame.Seat
	Silent    bool   // the node has crashed because its tab did not send effects in time
	Allowance allowance

	waitCredit limit.Bucket // how much longer than ownFreeWait the World may wait for the tab, in milliseconds
}

// ownFreeWait is the part of each wait for an own engine that costs no credit. It is enough for a distant tab.
const ownFreeWait = 500 * Millisecond

var errTabTimeout = errors.New("the tab did not answer in time")

// ownCreditRate refills ownSeat.waitCredit by 100 ms each second. So the node of a slow tab crashes before it has cost
// the others much time.
func (l *Limits) ownCreditRate() limit.Rate {
	return limit.PerSecond(100, max(int((l.OwnEffectsTimeout-ownFreeWait)/Millisecond), 1))
}

// worldConfig returns the configuration of a World for a room. The error is written for members.
func (r *Room) worldConfig(setup scenario.Setup) (sim.Config, error) {
	switch {
	case setup.Engine != scenario.OwnEngine:
		return registry.Config(setup)
	case !r.config.Limits.AllowOwnEngines:
		return sim.Config{}, errors.New("this server does not allow own engines in rooms")
	case setup.File != scenario.FilesInTabs:
		return sim.Config{}, errors.New("a server runs no own engine: let the members bring their own engines instead")
	}
	return registry.ConfigWithoutFile(setup)
}

// hasFile reports whether the holder of a seat has brought an engine.
func (s *seat) hasFile() bool { return s.holder != nil && s.holder.engineFile.Digest != 0 }

// restartWithFile restarts the nodes of a member with another file, or with the same one after a failure.
func (r *Room) restartWithFile(m *member, file frame.File) error {
	if !r.hasOwnEngines() {
		return errors.New("the owner has not allowed own engines in this run")
	}
	if r.hasBegun() && r.nodesOf(m).Len() > 0 && !r.allowCrash(m) {
		return errors.New("your nodes have restarted several times: try again in 20 s")
	}
	r.setFile(m, file)
	for i := range r.seats {
		if s := &r.seats[i]; s.holder == m {
			if s.ownEngine.Failure != "" && !r.world.Up(s.node) {
				s.crashedWithTab = true // so that queueRestart starts it
			}
			r.queueRestart(s, frame.NewFile)
		}
	}
	return nil
}

// setFile stores which file the tab of a member has. Their nodes crash if they run another one.
func (r *Room) setFile(m *member, file frame.File) {
	reason := frame.NewFile
	file.Name = cleanName(file.Name)
	if file.Digest == 0 {
		file, reason = frame.File{}, frame.TabGone
	}
	for i := range r.seats {
		if s := &r.seats[i]; r.hasOwnEngines() && s.runningMember == m && file.Digest != m.engineFile.Digest {
			r.markEngineLost(s, reason)
		}
	}
	m.engineFile = file
}

// isWithoutEngine reports whether a node is down for lack of an engine, or about to crash for that reason.
func (s *seat) isWithoutEngine() bool { return s.crashedWithTab || s.engineLost }

// queueRestart starts a node that lacks its engine, if its holder has a file.
func (r *Room) queueRestart(s *seat, reason frame.Reason) {
	if s.isWithoutEngine() && s.hasFile() {
		r.queueForNode(operation{kind: opRestart, node: s.node, reason: reason})
	}
}

// queueLimitedRestart is queueRestart with a rate limit. If the member's nodes have restarted too often, the node stays
// down until the member brings a file again, or somebody restarts it.
func (r *Room) queueLimitedRestart(s *seat, reason frame.Reason) {
	if s.isWithoutEngine() && s.hasFile() && r.allowCrash(s.holder) {
		r.queueRestart(s, reason)
	}
}

// restartSilentNodes is called when a tab has sent ProbeReply. It restarts the nodes that crashed because the tab did not
// send effects in time.
func (r *Room) restartSilentNodes(m *member) {
	for i := range r.seats {
		if s := &r.seats[i]; s.holder == m && s.ownEngine.Silent {
			s.ownEngine.Silent = false
			r.queueLimitedRestart(s, frame.TabBack)
		}
	}
}

// assignOwnEngine clears the last failure of a node that starts. If its holder has no file, no tab runs the node.
func (r *Room) assignOwnEngine(s *seat) {
	if !s.hasFile() {
		s.runningMember = nil
	}
	r.stateChanged = r.stateChanged || s.ownEngine.Failure != ""
	s.ownEngine.Failure, s.ownEngine.Silent = "", false
	s.crashedWithTab = false
}

// moveOwnSeat gives a seat to another holder. The node crashes, and starts from its disk with the new holder's file.
func (r *Room) moveOwnSeat(s *seat, op operation) {
	restart := s.crashedWithTab || s.ownEngine.Failure != "" || r.world.Up(s.node)
	if r.world.Up(s.node) {
		if err := r.crashNode(s, op.initiator, frame.SeatMoved); err != nil {
			return
		}
	}
	r.setHolder(s, op.newHolder)
	s.crashedWithTab = restart
	r.queueLimitedRestart(s, frame.SeatMoved)
}

// resumeOwnSeat is called when the holder of a seat is connected again. tabPlace is the last input that their engine
// took. The node continues if the engine is in sync with the World. Otherwise it crashes and starts again.
func (r *Room) resumeOwnSeat(now RealTime, s *seat, c *conn, tabPlace hosting.Place) {
	t := s.currentTask
	completedSeq := r.lastCompletedSeq(s)
	isStarting := t != nil && t.isStart && !t.hasAllEffects
	// The tab is one step ahead if its effects were lost, or if the relay was killed before it had stored them.
	inSync := tabPlace.Boot == s.boot && (tabPlace.Seq == completedSeq || tabPlace.Seq == completedSeq+1)
	if !inSync || s.tab() != c {
		r.sendFrame(c, forgetFrame(s.node))
	}
	switch {
	case s.tab() != c || !inSync && !isStarting:
		r.markEngineLost(s, frame.TabGone)
		r.queueLimitedRestart(s, frame.TabBack)
	case t != nil:
		r.transmitTask(now, s)
	}
}

// ownEngineDeadline returns until when the World waits for the effects of a seat's own engine, or 0 if it does not wait.
func (r *Room) ownEngineDeadline(s *seat) RealTime {
	if !s.tabHasEngine() || s.currentTask == nil || s.currentTask.hasAllEffects {
		return 0
	}
	waitStart := max(s.currentTask.neededAt, r.attendedSince)
	credit := RealTime(s.ownEngine.waitCredit.TokensLeft(int64(waitStart), r.config.Limits.ownCreditRate())) * Millisecond
	return waitStart + ownFreeWait + credit
}

// completeOwnWork is completeWork for own engines. Without valid effects in time, the node crashes.
func (r *Room) completeOwnWork(now RealTime, s *seat) bool {
	if s.currentTask == nil && s.tabHasEngine() { // the tab is away, and gets the work when it is back
		r.sendWork(now, s, r.currentWork, workDue)
	}
	deadline := r.ownEngineDeadline(s)
	lacksEffects := deadline != 0
	if lacksEffects && (r.unattended || now < deadline) {
		return false
	}
	tab := s.tab() // after a crash, the seat no longer knows its tab
	if s.currentTask != nil {
		r.chargeOwnWait(now, s)
	}
	fx := &consensus.Effects{Failure: consensus.Failure{Kind: consensus.Absent}}
	if t := s.currentTask; t != nil && t.hasAllEffects {
		fx = r.effectsOrFailure(s, t.effects)
		r.stats.TabSteps++
	} else if lacksEffects {
		fx.Failure.Text = errTabTimeout.Error()
		s.ownEngine.Silent = true
	}
	r.applyOwnEffects(s, fx)
	if s.ownEngine.Silent && tab != nil {
		r.sendFrame(tab, hosting.Append(nil, hosting.Probe{}))
	}
	return true
}

// chargeOwnWait takes the time that the World has waited for the seat's task from the seat's credit.
func (r *Room) chargeOwnWait(now RealTime, s *seat) {
	waited := s.currentTask.waitEnd(now) - max(s.currentTask.neededAt, r.attendedSince) - ownFreeWait
	charged := min(max(waited, 0), r.config.Limits.OwnEffectsTimeout)
	s.ownEngine.waitCredit.Spend(int64(now), r.config.Limits.ownCreditRate(), int(charged/Millisecond))
}

// effectsOrFailure decodes the effects that a tab has sent. If they are not allowed, it returns effects that crash the node.
func (r *Room) effectsOrFailure(s *seat, encoded []byte) *consensus.Effects {
	fx, err := r.checkOwnEffects(s, encoded)
	if err != nil {
		fx = &consensus.Effects{Failure: consensus.Failure{Kind: consensus.Trapped, Text: phrase.Of(err)}}
	}
	if fx.Failure.Kind != consensus.NoFailure { // the effects were decoded, but they will not count as a part of the tape
		r.pastEffort += len(encoded) / tapeBytesPerEffort
	}
	return fx
}

// applyOwnEffects is applyEffects for own engines. It also adds the step to the tape, and keeps the text of a failure.
func (r *Room) applyOwnEffects(s *seat, fx *consensus.Effects) {
	tapeBytes := r.tape.add(fx)
	s.ownEngine.Allowance.charge(fx, tapeBytes)
	r.host.ioBytes += sim.BytesOfStep(&r.currentWork.Input, fx)
	failure := fx.Failure
	wasEngineLost := s.engineLost // a crash resets the field
	r.applyEffects(s, fx)
	if failure.Kind != consensus.NoFailure {
		s.ownEngine.Failure = failure.Text
		s.crashedWithTab = wasEngineLost || failure.Kind == consensus.Absent
		r.stateChanged = true
	}
}
