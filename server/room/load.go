package room

import (
	"errors"
	"slices"
	"strings"

	"parley/consensus/frame"
	"parley/consensus/phrase"
)

// A room has one run at a time. When an owner loads another run, all members stay. Each keeps the node with the same
// number, if the new run has it. The room keeps the recordings of the runs before, so that they can be shared.

// earlierRun is the title and the recording of a run that was replaced.
type earlierRun struct {
	frame.Earlier
	frame.Past
}

// earlierBytesMax is how many bytes the recordings of earlier runs may take together. The oldest are dropped.
const earlierBytesMax = 128 << 10

// lessonNameLetters are the characters that the name of a lesson may have.
const lessonNameLetters = "abcdefghijklmnopqrstuvwxyz0123456789-/"

// The costs for a member's rate limit, in simple requests: to load a run, and to get the recording of an earlier one.
const (
	loadCost   = 20
	getRunCost = 10
)

// loadRun replaces the present run with a new one, which waits in the lobby.
func (r *Room) loadRun(now Moment, m *member, request frame.Load, stage frame.Game) error {
	if !m.isOwner {
		return r.ownersOnlyError()
	}
	if err := r.chargeRequest(now, m, loadCost); err != nil {
		return err
	}
	if strings.Trim(request.Lesson, lessonNameLetters) != "" {
		return errors.New("there is no such lesson")
	}
	r.pastEffort += len(request.Script) / scriptBytesPerEffort
	next, err := r.newRun(r.number+1, request.Script)
	if err == nil {
		err = next.world.Schedule(next.script.Actions)
	}
	if err == nil && next.hasOwnEngines() && request.Lesson != "" {
		err = errors.New("a lesson needs the engines of Parley")
	}
	if err != nil {
		return phrase.Errorf("this cannot run in the room: {1}", err)
	}
	next.lesson, next.game.Stage = request.Lesson, stage
	if r.finishMoment() {
		r.archiveRun()
	}
	r.pastEffort += r.run.effort()
	r.carrySeatsOver(next)
	r.run = next
	r.questions.changed = true
	for _, m := range r.members {
		if m.missedQuestions <= 1 { // one missed question is forgiven when a run begins
			m.missedQuestions = 0
			r.setProbation(m, 0)
		}
	}
	r.drainEvents()
	r.extendHorizon(0)
	r.resendRun()
	return nil
}

// carrySeatsOver stops the engines in the tabs, and gives the members the same nodes in the next run.
func (r *Room) carrySeatsOver(next *run) {
	for i := range r.seats {
		s := &r.seats[i]
		next.earlierBoots = max(next.earlierBoots, s.boot)
		if c := s.tab(); c != nil {
			r.sendFrame(c, forgetFrame(s.node))
		}
	}
	holders := r.holders()
	for i := range next.seats {
		if i < len(holders) {
			next.seats[i].holder = holders[i]
		}
		next.seats[i].boot = next.earlierBoots
	}
	r.spareHolders = holders[min(len(next.seats), len(holders)):]
}

// resendRun makes all tabs forget their trace, and get the run from its beginning.
func (r *Room) resendRun() {
	r.dirty, r.flushAtOnce = true, true
	r.broadcastRoom()
	for _, c := range r.conns {
		if c.member != nil {
			c.eventsSent, c.textsSent, c.actionsSent, c.headVersion, c.pendingReplies = 0, 0, 0, 0, nil
			r.sendSetup(c)
		}
	}
}

// finishMoment does all steps at the present virtual time, so that the recording ends after them. It returns false if there is
// nothing to record: the run has not begun, or cannot be repeated, or the moment takes too much effort.
func (r *Room) finishMoment() bool {
	r.settlePendingOps(errors.New("the room has gone on to another run"))
	if !r.hasBegun() || r.hasOwnEngines() {
		return false
	}
	for effortLimit := r.Effort() + momentEffortMax; r.currentWork != nil || r.stepWorld(r.now, r.world.Now()); {
		if r.Effort() > effortLimit {
			return false
		}
		if r.currentWork == nil {
			continue
		}
		r.effectsBuffer.Reset()
		r.host.Step(r.currentWork, &r.effectsBuffer)
		if err := r.world.Complete(r.currentWork, &r.effectsBuffer); err != nil {
			panic("room: " + err.Error())
		}
		r.seat(r.currentWork.Node).currentTask = nil
		r.currentWork = nil
	}
	r.drainEvents()
	return true
}

// archiveRun keeps the recording of the run, and drops the oldest recordings beyond the limits.
func (r *Room) archiveRun() {
	r.earlierRuns = append(r.earlierRuns, earlierRun{
		frame.Earlier{Number: r.number, Title: r.title()},
		frame.Past{Script: r.recording(), End: r.world.Now(), Digest: uint64(r.world.Digest())},
	})
	totalBytes := 0
	for i := len(r.earlierRuns) - 1; i >= 0; i-- {
		if totalBytes += len(r.earlierRuns[i].Script); totalBytes > earlierBytesMax || len(r.earlierRuns)-i > frame.RunsMax {
			r.earlierRuns = slices.Delete(r.earlierRuns, 0, i+1)
			break
		}
	}
}

// sendEarlierRun sends a member the recording of an earlier run.
func (r *Room) sendEarlierRun(c *conn, request, number uint32) error {
	if err := r.chargeRequest(r.now, c.member, getRunCost); err != nil {
		return err
	}
	i := slices.IndexFunc(r.earlierRuns, func(p earlierRun) bool { return p.Number == number })
	if i < 0 {
		return phrase.Errorf("the room does not keep run {1} any more", int(number))
	}
	r.sendFrame(c, frame.Append(nil, request, r.earlierRuns[i].Past))
	return nil
}

// holders returns the holder of each node, N1 first, followed by the spareHolders.
func (r *Room) holders() []*member {
	var holders []*member
	for i := range r.seats {
		holders = append(holders, r.seats[i].holder)
	}
	for _, m := range r.spareHolders {
		if slices.Contains(holders[:len(r.seats)], m) { // the member has taken another node meanwhile
			m = nil
		}
		holders = append(holders, m)
	}
	return holders
}
