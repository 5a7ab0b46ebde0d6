package room

import "parley/consensus/hosting"

// Next returns when Tick has to be called. It returns false if nothing is due.
func (r *Room) Next() (Moment, bool) {
	if r.ended {
		return 0, false
	}
	next := earliest{}
	for _, c := range r.conns {
		if c.member == nil {
			next.add(c.deadline)
		}
	}
	if len(r.conns) == 0 {
		next.add(r.emptySince + r.keepTime())
	}
	r.addSilenceDeadlines(&next)
	if r.unattended {
		return next.when, next.found
	}
	for i := range r.seats {
		if s := &r.seats[i]; s.overdue != nil && !s.longOverdue {
			next.add(s.overdue.waitingSince() + r.config.Limits.Lost)
		}
	}
	if until := r.waitDeadline(); until != 0 {
		next.add(until)
	}
	if r.hasNews(r.now) {
		next.add(r.lastFlush + r.flushEvery())
	} else if r.stateChanged {
		next.add(r.now + Moment(roomStateRate.Every))
	} else if r.latenciesChanged {
		next.add(r.lastBroadcast + latenciesEvery)
	}
	if at, found := r.questions.nextBroadcast(); found {
		next.add(at)
	}
	switch {
	case r.unfinished:
		next.add(r.now)
	case r.running() && r.work == nil && !r.runIsOver() && !r.world.Idle():
		next.add(r.now + tickEvery)
	}
	return next.when, next.found
}

// earliest is the earliest of several moments.
type earliest struct {
	when  Moment
	found bool
}

func (e *earliest) add(t Moment) {
	if !e.found || t < e.when {
		e.when, e.found = t, true
	}
}

// passDeadlines closes the connections whose time is up, and marks the tabs whose answers are long overdue.
func (r *Room) passDeadlines(now Moment) {
	for i := 0; i < len(r.conns); i++ {
		c := r.conns[i]
		switch {
		case c.member != nil || now < c.deadline:
			continue
		case c.waitingHello != nil: // the other tab with its token has not answered
			h := c.waitingHello
			m := r.memberByToken(h.Token)
			c.waitingHello = nil
			if m != nil && m.conn != nil {
				r.closeConn(m.conn, hosting.CloseTwice, "another tab sits here with the same token, and this one did not answer")
			}
			if m != nil {
				r.welcome(now, c, m, h)
			}
		default:
			r.closeConn(c, hosting.CloseHello, "nothing was said")
		}
		i = -1 // the list has changed
	}
	r.closeSilent(now)
	for i := range r.seats {
		if s := &r.seats[i]; s.overdue != nil && !s.longOverdue && now >= s.overdue.waitingSince()+r.config.Limits.Lost {
			s.longOverdue, r.stateChanged = true, true
		}
	}
}
