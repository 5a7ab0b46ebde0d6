package room

import "parley/live/frame"

// NextTickTime returns when Tick has to be called. It returns false if nothing is due.
func (r *Room) NextTickTime() (RealTime, bool) {
	if r.endedByOwner {
		return 0, false
	}
	next := earliestTime{}
	r.addConnDeadlines(&next)
	r.addSilenceDeadlines(&next)
	if !r.unattended {
		r.addWorldDeadlines(&next)
		r.addBroadcastDeadlines(&next)
	}
	return max(next.time, r.throttledUntil), next.found
}

// addConnDeadlines adds the time limits for Hello, knocks and reconnecting, and the time at which an empty room expires.
func (r *Room) addConnDeadlines(next *earliestTime) {
	for _, c := range r.conns {
		if c.member == nil {
			next.add(c.deadline)
		}
	}
	for _, m := range r.members {
		if at, found := r.reconnectDeadline(m); found {
			next.add(at)
		}
	}
	if len(r.conns) == 0 {
		next.add(r.emptySince + r.retentionTime())
	}
}

// addWorldDeadlines adds the times at which the World continues, or a late tab is shown as away.
func (r *Room) addWorldDeadlines(next *earliestTime) {
	for i := range r.seats {
		if at, found := r.awayDeadline(&r.seats[i]); found {
			next.add(at)
		}
	}
	isWaitPaused := r.state == frame.Paused && r.currentWork == nil // only the wait for a tab runs out during a pause
	if until := r.waitDeadline(); until != 0 && !isWaitPaused {
		next.add(until)
	}
	switch {
	case r.stoppedMidway:
		next.add(r.now)
	case r.waitDeadline() != 0 && r.world.Now() >= r.questionStopTime() && len(r.pendingOps) == 0: // people read or answer
	case r.questions.awaitsOwner && len(r.pendingOps) == 0:
	case r.isRunning() && r.currentWork == nil && !r.runIsOver() && !r.world.Idle():
		next.add(r.now + r.sleepTime())
	}
}

// addBroadcastDeadlines adds the times at which pending changes may be sent to the tabs.
func (r *Room) addBroadcastDeadlines(next *earliestTime) {
	switch {
	case r.flushUnfinished || r.flushAtOnce:
		next.add(r.now)
	case r.hasUpdates(r.now):
		next.add(r.lastFlush + tickInterval)
	case r.stateChanged:
		next.add(r.now + RealTime(roomStateRate.Every))
	case r.latenciesChanged && r.head.Pace == 0:
		next.add(r.lastBroadcast + latencyInterval)
	}
	if at, found := r.nextQuestionsBroadcast(); found {
		next.add(at)
	}
}

// awayDeadline returns when the tab of a seat is to be shown as away. It returns false if the tab is not late, or is
// shown as away already.
func (r *Room) awayDeadline(s *seat) (RealTime, bool) {
	if s.overdueTask == nil || s.shownAsAway {
		return 0, false
	}
	return s.overdueTask.neededAt + r.config.Limits.ShowAwayAfter, true
}

// earliestTime collects the minimum of several times.
type earliestTime struct {
	time  RealTime
	found bool
}

func (e *earliestTime) add(t RealTime) {
	if !e.found || t < e.time {
		e.time, e.found = t, true
	}
}

// handleDeadlines closes the connections whose time is up, gives up on tabs that have not reconnected, and marks the
// tabs whose effects are long overdue.
func (r *Room) handleDeadlines(now RealTime) {
	r.expireHellos(now)
	r.closeSilentConns(now)
	for _, m := range r.members {
		if at, found := r.reconnectDeadline(m); found && now >= at {
			r.handleClosedTab(m)
		}
	}
	for i := range r.seats {
		s := &r.seats[i]
		if at, found := r.awayDeadline(s); found && now >= at {
			s.shownAsAway = true
			r.stateChanged = true
		}
	}
}

// expireHellos handles the connections that have not become members by their deadline.
func (r *Room) expireHellos(now RealTime) {
	isExpired := func(c *conn) bool { return c.member == nil && now >= c.deadline }
	for c := find(r.conns, isExpired); c != nil; c = find(r.conns, isExpired) {
		switch {
		case c.waitingHello != nil:
			r.replaceFirstTab(now, c)
		case c.knock != nil:
			r.closeConn(c, frame.CloseLocked, "the room is locked, and nobody has let you in")
		default:
			r.closeConn(c, frame.CloseBadHello, "no Hello arrived in time")
		}
	}
}

// replaceFirstTab gives a member's second tab the place of the first one, which has not replied in time.
func (r *Room) replaceFirstTab(now RealTime, second *conn) {
	hello := second.waitingHello
	second.waitingHello = nil
	m := r.memberByToken(hello.Token)
	if m == nil {
		return
	}
	if m.conn != nil {
		r.closeConn(m.conn, frame.CloseDuplicateTab, "another tab connected with the same token, and this one did not respond")
	}
	r.connectMember(now, second, m, hello)
}
