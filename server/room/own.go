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
// replace such a tab. So a node is up only while its tab answers, and it starts again from its disk when the tab is
// back.

// ownSeat is the additional state of a seat in a run of own engines. The exported fields are stored.
type ownSeat struct {
	Failure   string // see frame.Seat
	Silent    bool   // the node has crashed because its tab did not answer in time
	Allowance allowance

	waitCredit limit.Bucket // milliseconds for which the World has waited beyond ownFreeWait
}

// ownFreeWait is the part of each wait for an own engine that costs no credit. It is enough for a distant tab.
const ownFreeWait = 500 * Millisecond

var errSilent = errors.New("the tab did not answer in time")

// ownCredit is the rate of ownSeat.waitCredit. So a slow tab crashes before it has cost the others much time.
func (l *Limits) ownCredit() limit.Rate {
	return limit.PerSecond(100, max(int((l.OwnPatience-ownFreeWait)/Millisecond), 1))
}

// worldConfig returns the configuration of a World for a room. The error is written for members.
func (r *Room) worldConfig(setup scenario.Setup) (sim.Config, error) {
	switch {
	case setup.Engine != scenario.OwnEngine:
		return registry.Config(setup)
	case !r.config.Limits.OwnEngines:
		return sim.Config{}, errors.New("this server does not allow own engines in rooms")
	case setup.File != scenario.FilesInTabs:
		return sim.Config{}, errors.New("a server runs no own engine: let the members bring their own engines instead")
	}
	return registry.ConfigWithoutFile(setup)
}

// hasFile reports whether the holder of a seat has brought an engine.
func (s *seat) hasFile() bool { return s.member != nil && s.member.file.Digest != 0 }

// bringFile restarts the nodes of a member with another file, or with the same one after a failure.
func (r *Room) bringFile(m *member, file frame.File) error {
	if !r.hasOwnEngines() {
		return errors.New("the owner has not allowed own engines in this run")
	}
	if r.begun() && r.nodesOf(m).Len() > 0 && !r.allowCrash(m) {
		return errors.New("your nodes have restarted several times: try again in 20 s")
	}
	r.setFile(m, file)
	for i := range r.seats {
		if s := &r.seats[i]; s.member == m {
			s.downWithTab = s.downWithTab || s.own.Failure != "" && !r.world.Up(s.node)
			r.queueRestart(s, frame.NewFile)
		}
	}
	return nil
}

// setFile notes which file the tab of a member has. Their nodes crash if they run another one.
func (r *Room) setFile(m *member, file frame.File) {
	why := frame.NewFile
	if file.Name = cleanName(file.Name); file.Digest == 0 {
		file, why = frame.File{}, frame.TabGone
	}
	for i := range r.seats {
		if s := &r.seats[i]; r.hasOwnEngines() && s.runner == m && file.Digest != m.file.Digest {
			r.loseEngine(s, why)
		}
	}
	m.file = file
}

// isWithoutEngine reports whether a node is down for lack of an engine, or about to crash for that reason.
func (s *seat) isWithoutEngine() bool { return s.downWithTab || s.engineLost }

// queueRestart starts a node that lacks its engine, if its holder has a file.
func (r *Room) queueRestart(s *seat, why frame.Reason) {
	if s.isWithoutEngine() && s.hasFile() {
		r.pending = append(r.pending, operation{kind: opRestart, node: s.node, why: why})
	}
}

// revive is queueRestart for a tab that is back. If the member's nodes have restarted too often, the node stays down
// until the member brings a file again, or somebody restarts it.
func (r *Room) revive(s *seat, why frame.Reason) {
	if s.isWithoutEngine() && s.hasFile() && r.allowCrash(s.member) {
		r.queueRestart(s, why)
	}
}

// reviveSilent is called when a tab says that it is there. Its nodes start again if they had crashed for its silence.
func (r *Room) reviveSilent(m *member) {
	for i := range r.seats {
		if s := &r.seats[i]; s.member == m && s.own.Silent {
			s.own.Silent = false
			r.revive(s, frame.TabBack)
		}
	}
}

// assignOwnEngine clears the last failure of a node that starts. If its holder has no file, no tab runs the node.
func (r *Room) assignOwnEngine(s *seat) {
	if !s.hasFile() {
		s.runner = nil
	}
	r.stateChanged = r.stateChanged || s.own.Failure != ""
	s.own.Failure, s.own.Silent, s.downWithTab = "", false, false
}

// moveOwnSeat gives a seat to another holder. The node crashes, and starts from its disk with the new holder's file.
func (r *Room) moveOwnSeat(s *seat, op operation) {
	restart := s.downWithTab || s.own.Failure != "" || r.world.Up(s.node)
	if r.world.Up(s.node) && r.applyAction(scenario.Action{Kind: scenario.Crash, Node: s.node}, op.by, frame.SeatMoved) != nil {
		return
	}
	r.setHolder(s, op.to)
	s.downWithTab = restart
	r.revive(s, frame.SeatMoved)
}

// resumeOwnSeat is called when the holder of a seat is connected again. The last input that their engine took is at.
// The node continues if the engine is in step with the World. Otherwise it crashes and starts again.
func (r *Room) resumeOwnSeat(now Moment, s *seat, c *conn, at hosting.Place) {
	t, done := s.sent, r.lastCompleted(s)
	starts := t != nil && t.isStart && !t.done
	// The tab is one step ahead if its answer was lost, or if the relay was killed before it had stored that.
	inStep := at.Boot == s.boot && (at.Seq == done || at.Seq == done+1)
	if !inStep || s.tab() != c {
		r.sendFrame(c, forgetFrame(s.node))
	}
	switch {
	case s.tab() != c || !inStep && !starts:
		r.loseEngine(s, frame.TabGone)
		r.revive(s, frame.TabBack)
	case t != nil:
		r.resendWork(now, s)
	}
}

// ownDeadline returns until when the World waits for the own engine that has the present work, or 0 if it does not.
func (r *Room) ownDeadline(s *seat) Moment {
	if s.runner == nil || s.engineLost || s.sent == nil || s.sent.done {
		return 0
	}
	from := max(s.sent.neededAt, r.attendedSince)
	return from + ownFreeWait + Moment(s.own.waitCredit.Left(int64(from), r.config.Limits.ownCredit()))*Millisecond
}

// completeOwnWork is completeWork for own engines. Without a valid answer in time, the node crashes.
func (r *Room) completeOwnWork(now Moment, s *seat) bool {
	if s.sent == nil && s.runner != nil && !s.engineLost { // the tab is away, and gets the work when it is back
		r.sendWork(now, s, r.work, false)
	}
	deadline := r.ownDeadline(s)
	if deadline != 0 && (r.unattended || now < deadline) {
		return false
	}
	t, tab := s.sent, s.tab()
	fx := &consensus.Effects{Failure: consensus.Failure{Kind: consensus.Absent}}
	if t != nil {
		waited := now - max(t.neededAt, r.attendedSince) - ownFreeWait
		s.own.waitCredit.Spend(int64(now), r.config.Limits.ownCredit(), int(min(max(waited, 0), r.config.Limits.OwnPatience)/Millisecond))
	}
	if t != nil && t.done {
		var err error
		if fx, err = r.checkAnswer(s, t.effects); err != nil {
			fx = &consensus.Effects{Failure: consensus.Failure{Kind: consensus.Trapped, Text: phrase.Of(err)}}
		}
		r.stats.Work++
	} else if deadline != 0 {
		fx.Failure.Text, s.own.Silent = errSilent.Error(), true
	}
	s.own.Allowance.charge(fx, r.tape.add(fx))
	r.host.bytes += sim.BytesOfStep(&r.work.Input, fx)
	failure, engineLost := fx.Failure, s.engineLost
	r.applyEffects(s, fx)
	if failure.Kind != consensus.NoFailure {
		s.own.Failure, s.downWithTab = failure.Text, engineLost || failure.Kind == consensus.Absent
		r.stateChanged = true
	}
	if s.own.Silent && tab != nil {
		r.sendFrame(tab, hosting.Append(nil, hosting.Ask{}))
	}
	return true
}
