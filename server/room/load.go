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

// earlierRun is the title and the recording of a run that the room has left.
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
func (r *Room) loadRun(now Moment, m *member, f frame.Load, stage frame.Game) error {
	if !m.owner {
		return r.ownersOnlyError()
	}
	if err := r.limitRequests(now, m, loadCost); err != nil {
		return err
	}
	if strings.Trim(f.Lesson, lessonNameLetters) != "" {
		return errors.New("there is no such lesson")
	}
	r.pastEffort += len(f.Script) / scriptBytesPerEffort
	next, err := r.newRun(r.number+1, f.Script)
	if err == nil {
		err = next.world.Schedule(next.script.Actions)
	}
	if err == nil && next.hasOwnEngines() && f.Lesson != "" {
		err = errors.New("a lesson needs the engines of Parley")
	}
	if err != nil {
		return phrase.Errorf("this cannot run in the room: {1}", err)
	}
	next.lesson, next.game.Stage = f.Lesson, stage
	if r.finishMoment() {
		r.archiveRun()
	}
	r.pastEffort += r.run.effort()
	r.carrySeatsOver(next)
	r.run = next
	r.questions.changed = true
	for _, m := range r.members {
		if m.misses <= 1 { // one missed question is forgiven when a run begins
			m.misses = 0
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
			next.seats[i].member = holders[i]
		}
		next.seats[i].boot = next.earlierBoots
	}
	r.spare = holders[min(len(next.seats), len(holders)):]
}

// resendRun makes all tabs forget their trace, and get the run from its beginning.
func (r *Room) resendRun() {
	r.dirty, r.urgent = true, true
	r.broadcastRoom()
	for _, c := range r.conns {
		if c.member != nil {
			c.events, c.texts, c.actions, c.headNumber, c.replies = 0, 0, 0, 0, nil
			r.sendSetup(c)
		}
	}
}

// finishMoment does all steps of the present moment, so that the recording ends after them. It returns false if there is
// nothing to record: the run has not begun, or cannot be repeated, or the moment takes too much effort.
func (r *Room) finishMoment() bool {
	r.settlePending(errors.New("the room has gone on to another run"))
	if !r.begun() || r.hasOwnEngines() {
		return false
	}
	for bound := r.Effort() + momentEffortMax; r.work != nil || r.takeWork(r.now, r.world.Now()); {
		if r.Effort() > bound {
			return false
		}
		if r.work == nil {
			continue
		}
		r.effects.Reset()
		r.host.Step(r.work, &r.effects)
		if err := r.world.Complete(r.work, &r.effects); err != nil {
			panic("room: " + err.Error())
		}
		r.seat(r.work.Node).sent = nil
		r.work = nil
	}
	r.drainEvents()
	return true
}

// archiveRun keeps the recording of the run, and drops the oldest recordings beyond the limits.
func (r *Room) archiveRun() {
	r.earlier = append(r.earlier, earlierRun{
		frame.Earlier{Number: r.number, Title: r.title()},
		frame.Past{Script: r.recording(), End: r.world.Now(), Digest: uint64(r.world.Digest())},
	})
	size := 0
	for i := len(r.earlier) - 1; i >= 0; i-- {
		if size += len(r.earlier[i].Script); size > earlierBytesMax || len(r.earlier)-i > frame.RunsMax {
			r.earlier = slices.Delete(r.earlier, 0, i+1)
			break
		}
	}
}

// sendEarlierRun sends a member the recording of an earlier run.
func (r *Room) sendEarlierRun(c *conn, request, number uint32) error {
	if err := r.limitRequests(r.now, c.member, getRunCost); err != nil {
		return err
	}
	i := slices.IndexFunc(r.earlier, func(p earlierRun) bool { return p.Number == number })
	if i < 0 {
		return phrase.Errorf("the room does not keep run {1} any more", int(number))
	}
	r.sendFrame(c, frame.Append(nil, request, r.earlier[i].Past))
	return nil
}

// holders returns the holder of each node, N1 first. The spare members follow them.
func (r *Room) holders() []*member {
	var all []*member
	for i := range r.seats {
		all = append(all, r.seats[i].member)
	}
	for _, m := range r.spare {
		if slices.Contains(all[:len(r.seats)], m) { // they have taken another node meanwhile
			m = nil
		}
		all = append(all, m)
	}
	return all
}
