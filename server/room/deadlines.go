package room

import "parley/consensus/hosting"

// Next returns when Tick has to be called. It returns false if nothing is due.
func (r *Room) Next() (Moment, bool) {
	if r.endedByOwner {
		return 0, false
	}
	next := earliestMoment{}
	for _, c := range r.conns {
		if c.member == nil {
			next.add(c.deadline)
		}
	}
	if len(r.conns) == 0 {
		next.add(r.emptySince + r.retentionTime())
	}
	r.addSilenceDeadlines(&next)
	if r.unattended {
		return next.moment, next.found
	}
	for i := range r.seats {
		if s := &r.seats[i]; s.overdueTask != nil && !s.shownAsAway {
			next.add(s.overdueTask.waitingSince() + r.config.Limits.ShowAwayAfter)
		}
	}
	if until := r.waitDeadline(); until != 0 {
		next.add(until)
	}
	if r.hasUpdates(r.now) {
		next.add(r.lastFlush + r.flushInterval())
	} else if r.stateChanged {
		next.add(r.now + Moment(roomStateRate.Every))
	} else if r.latenciesChanged {
		next.add(r.lastBroadcast + latencyInterval)
	}
	if at, found := r.questions.nextBroadcast(); found {
		next.add(at)
	}
	switch {
	case r.stoppedMidway:
		next.add(r.now)
	case r.isRunning() && r.currentWork == nil && !r.runIsOver() && !r.world.Idle():
		next.add(r.now + tickInterval)
	}
	return next.moment, next.found
}

// earliestMoment collects the minimum of several moments.
type earliestMoment struct {
	moment Moment
	found  bool
}

func (e *earliestMoment) add(t Moment) {
	if !e.found || t < e.moment {
		e.moment, e.found = t, true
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
			hello := c.waitingHello
			m := r.memberByToken(hello.Token)
			c.waitingHello = nil
			if m != nil && m.conn != nil {
				r.closeConn(m.conn, hosting.CloseDuplicateTab, "another tab sits here with the same token, and this one did not answer")
			}
			if m != nil {
				r.connectMember(now, c, m, hello)
			}
		default:
			r.closeConn(c, hosting.CloseBadHello, "nothing was said")
		}
		i = -1 // the list has changed
	}
	r.closeSilentConns(now)
	for i := range r.seats {
		if s := &r.seats[i]; s.overdueTask != nil && !s.shownAsAway && now >= s.overdueTask.waitingSince()+r.config.Limits.ShowAwayAfter {
			s.shownAsAway, r.stateChanged = true, true
		}
	}
}
