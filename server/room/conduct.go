package room

import (
	"errors"
	"math"
	"slices"
	"strconv"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/phrase"
)

// handleConduct carries out a member's request to change the room. The error says why it is refused.
func (r *Room) handleConduct(now Moment, c *conn, f *frame.Conduct) error {
	m := c.member
	if err := r.limitRequests(now, m, 1); err != nil {
		return err
	}
	if m.watchOnly {
		return errOnlyWatches
	}
	switch f.Verb {
	case frame.Claim, frame.Release, frame.Give:
		return r.changeSeat(now, m, f)
	case frame.Rename:
		return r.rename(now, m, f.Text)
	case frame.Bring:
		return r.bringFile(m, frame.File{Name: f.Text, Digest: f.Value})
	}
	if !m.owner {
		return r.ownersOnlyError()
	}
	switch f.Verb {
	case frame.NewGame:
		return r.newGame(now, m)
	case frame.GameOn:
		return r.advanceGame(m)
	case frame.Play, frame.Pause, frame.Step:
		if r.game.Stage == frame.GameLobby && f.Verb != frame.Pause {
			return r.advanceGame(m)
		}
		return r.controlTime(f.Verb)
	case frame.SetPace:
		if f.Value < PaceMin || f.Value > PaceMax {
			return phrase.Errorf("the pace is from a thousandth of real time to a hundred times as much, not {1} ns a second", strconv.FormatUint(f.Value, 10))
		}
		r.pace = f.Value
		r.resetTarget()
	case frame.SetHurry:
		r.hurry = f.Value != 0
	case frame.SetRights:
		if f.Value > uint64(frame.MayAct) {
			return errors.New("there are no such rights")
		}
		r.rights = frame.Rights(f.Value)
	case frame.Pose:
		return r.askLessonQuestion(f.Value)
	case frame.Expect:
		if at := consensus.Time(min(f.Value, math.MaxInt64)); at == 0 || at > r.world.Now() { // else the question is past
			r.questions.lessonDue = at
		}
	case frame.SetAsking:
		if f.Value > uint64(frame.AsksObeys) {
			return errors.New("a room cannot ask like that")
		}
		r.asking, r.questions.changed = frame.Asking(f.Value), true
	case frame.Appoint:
		appointee := r.member(f.Member)
		if err := checkPresent(appointee); err != nil {
			return err
		}
		appointee.owner, appointee.watchOnly = true, false
	case frame.Remove:
		return r.removeMember(now, m, r.member(f.Member))
	case frame.End:
		r.ended = true
	}
	return nil
}

// errOnlyWatches refuses the requests of members who can only watch, see ban.
var errOnlyWatches = errors.New("the owner has sent away somebody from your network a short time ago: you can watch until the owner gives you a node")

// checkPresent returns an error unless m is a member who is connected.
func checkPresent(m *member) error {
	switch {
	case m == nil:
		return errors.New("there is no such member in this room")
	case m.conn == nil:
		return phrase.Errorf("{1} is not here", m.name)
	}
	return nil
}

// controlTime plays, pauses or steps.
func (r *Room) controlTime(v frame.Verb) error {
	if r.state == frame.Over {
		return errRunFull
	}
	r.stepping = false
	if v != frame.Pause {
		r.closeQuestions()
	}
	switch v {
	case frame.Play:
		r.state = frame.Playing
		r.resetTarget()
	case frame.Pause:
		if !r.begun() {
			return errors.New("the run has not begun")
		}
		r.state = frame.Paused
	case frame.Step:
		r.state, r.stepping = frame.Paused, true
	}
	return nil
}

// changeSeat changes who holds a seat.
func (r *Room) changeSeat(now Moment, m *member, f *frame.Conduct) error {
	if r.game.Stage.Secret() && r.begun() {
		return errGame
	}
	node := f.Node
	if f.Verb == frame.Claim && node == consensus.None {
		if node = r.freeNode(now); node == consensus.None {
			return errors.New("all nodes are taken: whoever has several can give one up")
		}
	}
	s := r.seat(node)
	if s == nil {
		return phrase.Errorf("there is no node {1} in this room", f.Node.String())
	}
	to := m
	switch f.Verb {
	case frame.Claim:
		if s.member == m {
			return errors.New("this is your seat already")
		}
		if !r.isFree(now, s) {
			return phrase.Errorf("{1} is {2}'s: only the owner gives it to somebody else", s.node.String(), s.member.name)
		}
	case frame.Release:
		if s.member == nil {
			return phrase.Errorf("nobody holds the seat of {1}", s.node.String())
		}
		if s.member != m && !m.owner {
			return phrase.Errorf("{1} is {2}'s: only they and the owner leave it", s.node.String(), s.member.name)
		}
		to = nil
	case frame.Give:
		if !m.owner {
			return phrase.Errorf("only the owner gives seats, and that is {1}", r.ownerName())
		}
		to = r.member(f.Member)
		if err := checkPresent(to); err != nil {
			return err
		}
		if s.member == to {
			return phrase.Errorf("{1} is {2}'s already", s.node.String(), to.name)
		}
		to.watchOnly = false
	}
	if r.isMoving(s) {
		return phrase.Errorf("{1} is on its way to another seat: try again in a moment", s.node.String())
	}
	if f.Verb == frame.Claim && r.begun() && !m.owner && !r.allowVisibleChange(now, m) {
		return errors.New("you have taken several nodes in a short time: try again in 20 s")
	}
	r.assignSeat(s, m, to)
	return nil
}

// isFree reports whether anybody may take a seat: nobody holds it, or its holder has been away for as
// long as Limits.SeatAway.
func (r *Room) isFree(now Moment, s *seat) bool {
	return s.member == nil || s.member.conn == nil && now >= s.member.left+r.config.Limits.SeatAway
}

// freeNode returns a node that is free and not about to move, None if there is none. It prefers a
// seat that nobody holds.
func (r *Room) freeNode(now Moment) consensus.NodeID {
	first := consensus.None
	for i := range r.seats {
		switch s := &r.seats[i]; {
		case r.isMoving(s) || !r.isFree(now, s):
		case s.member == nil:
			return s.node
		case first == consensus.None:
			first = s.node
		}
	}
	return first
}

// assignSeat gives a seat to a member, or to the relay (nil), because a member wants it.
func (r *Room) assignSeat(s *seat, by, to *member) {
	if !r.begun() || r.runIsOver() {
		r.setHolder(s, to)
		return
	}
	r.pending = append(r.pending, operation{kind: opMove, node: s.node, by: by, to: to})
}

// isMoving reports whether a seat is about to get another holder.
func (r *Room) isMoving(s *seat) bool {
	return slices.ContainsFunc(r.pending, func(a operation) bool { return a.kind == opMove && a.node == s.node })
}
