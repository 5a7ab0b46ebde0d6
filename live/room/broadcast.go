package room

import (
	"parley/consensus/sim/tracestream"
	"parley/internal/limit"
	"parley/internal/phrase"
	"parley/live/frame"
)

const (
	// chunkEventsMax is the largest number of events in one frame.
	chunkEventsMax = 4096
	// chunkTextBytes is roughly the largest number of bytes of texts in one frame.
	chunkTextBytes = 64 << 10
	// traceBytesAtOnce is how many bytes of the trace are put into the queue of a connection at once.
	traceBytesAtOnce = 192 << 10
	// flushEffort is the effort after which a flush stops for now. It stands for 512 KiB. No limit of the relay counts
	// frames until the room has been stored, so all rooms together must have few.
	flushEffort = (512 << 10) / sentBytesPerEffort
	// latencyInterval is how often latencies are sent.
	latencyInterval = 2 * Second
	// frameCostBytesMin is the least size that a frame counts for in traceBytesAtOnce, and in the effort of the room.
	frameCostBytesMin = 512
)

// roomStateRate limits how often frame.Room is sent to everybody. The reply to a request is sent at once.
var roomStateRate = limit.PerSecond(4, 40)

// doneAction is an action that a member or the relay has added to the run.
type doneAction struct {
	frame.Did
	Events int // the number of events before it
}

// chunk is a part of the trace as a frame, shared by all connections that need the same part.
type chunk struct {
	eventRange, textRange [2]int // half-open ranges
	frame                 []byte
}

// head is the latest frame.Head, and its encoding.
type head struct {
	version uint64 // counts the heads of the run; 0: there is none yet
	frame   []byte
	frame.Head
}

// appendAction adds a done action to the list that the tabs receive, and to the size of the recording.
func (r *Room) appendAction(d frame.Did, eventsBefore int) {
	r.actions = append(r.actions, doneAction{d, eventsBefore})
	r.storedActions.add(&r.actions[len(r.actions)-1])
	r.recordingBytes += len(d.Line) + 1
}

// sendFrame asks the relay to send a frame, and counts its bytes as effort.
func (r *Room) sendFrame(c *conn, b []byte) {
	r.outs = append(r.outs, Out{Peer: c.peer, Frame: b})
	r.sentBytes += max(len(b), frameCostBytesMin)
}

// sendClose asks the relay to close a connection that the room has removed already.
func (r *Room) sendClose(c *conn, code int, reason string) {
	r.outs = append(r.outs, Out{Peer: c.peer, Close: code, CloseReason: reason})
}

// closeConn removes and closes a connection. The nodes of its tab crash.
func (r *Room) closeConn(c *conn, code int, reason string) {
	if r.connByPeer[c.peer] == c {
		r.removeConn(r.now, c, Closed)
		r.sendClose(c, code, reason)
	}
}

// closeAll closes all connections of a room that has ended.
func (r *Room) closeAll() {
	for _, c := range r.conns {
		r.sendClose(c, frame.CloseEnded, "the owner has ended this room")
		delete(r.connByPeer, c.peer)
	}
	r.conns = nil
}

// refuse replies to a request with the reason why it was not done.
func (r *Room) refuse(c *conn, request uint32, err error) {
	if reason := phrase.Of(err); r.connByPeer[c.peer] == c {
		r.sendFrame(c, frame.Append(nil, request, frame.Refused{Why: reason[:min(len(reason), frame.TextMax)]}))
	}
}

// guestFlushRate limits how often the guests of a room together make it write to all tabs between two ticks.
var guestFlushRate = limit.PerSecond(10, 100)

// requestFlush makes the next flush send a change. initiator has caused the change, and is nil for the relay. If
// guests have caused too many changes, only the initiator gets it at once, and the others at the next tick.
func (r *Room) requestFlush(initiator *member) {
	r.flushRequested = true
	if !r.flushAtOnce {
		byOwner := initiator != nil && initiator.isOwner
		r.flushAtOnce = byOwner || r.guestFlushBucket.Take(int64(r.now), guestFlushRate, 1) == 0
	}
	if initiator != nil && initiator.conn != nil {
		initiator.conn.flushAtOnce = true
	}
}

// flush sends updates to the tabs. All tabs get them at most once in tickInterval, unless flushAtOnce is set.
// A flush stops after flushEffort, because each tab may need frames of its own. The next call continues it.
func (r *Room) flush(now RealTime) {
	effortEnd := r.Effort() + flushEffort
	isDue := r.flushAtOnce || (now >= r.lastFlush+tickInterval && r.hasUpdates(now))
	toAll := isDue && !r.flushUnfinished // otherwise the last tabs might never get their turn
	if !toAll && !r.flushRequested && !r.flushUnfinished {
		return
	}
	if toAll {
		r.flushRequested, r.flushAtOnce = false, false
		r.lastFlush = now
		r.broadcastRoomIfDue(now)
	} else if r.isHeadStale() || r.head.Time != r.world.Now() {
		r.flushRequested = true // the other tabs get the new head with the next flush
	}
	r.updateHead()
	r.flushUnfinished = false
	for _, c := range r.conns {
		switch {
		case c.member == nil || !toAll && !c.flushAtOnce:
		case r.Effort() >= effortEnd:
			c.flushAtOnce, r.flushUnfinished = true, true
		default:
			r.flushConn(c)
		}
	}
}

func (r *Room) flushConn(c *conn) {
	c.flushAtOnce = false
	if len(c.roomRequests) > 0 {
		r.replyWithRoom(c, r.roomState())
	}
	r.sendTrace(c)
}

func (r *Room) broadcastRoomIfDue(now RealTime) {
	if !r.roomStateDue(now) {
		return
	}
	r.roomStateBucket.Spend(int64(now), roomStateRate, 1)
	r.broadcastRoom()
	r.stateChanged, r.latenciesChanged = false, false
	r.lastBroadcast = now
}

func (r *Room) hasUpdates(now RealTime) bool {
	return r.flushRequested || r.roomStateDue(now) || r.head.version == 0 || r.isHeadStale()
}

// isHeadStale reports whether the tabs can no longer tell the state of the World from the last head.
func (r *Room) isHeadStale() bool {
	h := &r.head
	pace, quietUntil := r.quietStretch()
	return h.EventCount != uint32(r.log.Len()) || h.State != r.headState() ||
		h.Pace != pace || h.QuietUntil > quietUntil || r.world.Now() > max(h.Time, h.QuietUntil)
}

// roomStateDue reports whether frame.Room is to be sent to everybody.
func (r *Room) roomStateDue(now RealTime) bool {
	stateDue := r.stateChanged && r.roomStateBucket.TokensLeft(int64(now), roomStateRate) > 0
	latenciesDue := r.latenciesChanged && now >= r.lastBroadcast+latencyInterval
	return stateDue || latenciesDue && (r.head.Pace == 0 || r.isHeadStale()) // latencies share a write with the next head
}

// headState returns whether the run can continue, or the reason why it cannot.
func (r *Room) headState() tracestream.HeadState {
	switch {
	case r.world.HoldsTooMuch() || r.memoryBytes() >= r.config.Limits.MemoryBytes:
		return frame.TooLarge
	case r.runIsOver():
		return frame.Full
	case r.currentWork == nil && r.world.Idle():
		return frame.Idle
	}
	return frame.Running
}

// updateHead makes a new Head if anything in it has changed.
func (r *Room) updateHead() {
	h := frame.Head{Time: r.world.Now(), EventCount: uint32(r.log.Len()), Digest: uint64(r.world.Digest()), State: r.headState()}
	h.Pace, h.QuietUntil = r.quietStretch()
	h.QuietUntil = min(h.QuietUntil, r.timeAfter(h.Time, sleepMax))
	r.extendHorizon(h.QuietUntil)
	if r.head.version == 0 || h != r.head.Head {
		r.head = head{r.head.version + 1, frame.Append(nil, 0, h), h}
	}
}

// replyWithRoom replies to the requests of a tab with the state of the room.
func (r *Room) replyWithRoom(c *conn, f *frame.Room) {
	state := *f
	if c.member.isOwner {
		state.Knocks = r.knocks()
	}
	for _, request := range c.roomRequests {
		r.sendFrame(c, frame.Append(nil, request, state))
	}
	c.roomRequests = c.roomRequests[:0]
}

// broadcastRoom sends everybody the state of the room.
func (r *Room) broadcastRoom() {
	f := r.roomState()
	shared := frame.Append(nil, 0, *f)
	for _, c := range r.conns {
		switch {
		case c.member == nil:
		case len(c.roomRequests) > 0:
			r.replyWithRoom(c, f)
		case c.member.isOwner: // only owners see who knocks
			c.roomRequests = append(c.roomRequests, 0)
			r.replyWithRoom(c, f)
		default:
			r.sendFrame(c, shared)
		}
	}
}

// roomState returns the state of the room.
func (r *Room) roomState() *frame.Room {
	f := &frame.Room{
		RunNumber: r.number, Title: r.script.Title, Lesson: r.lesson, LessonEnded: r.lessonEnded, Continues: r.continues, Restarted: r.restarted,
		Rights: r.rights, State: r.state, Pace: r.pace, SkipIdle: r.skipsIdle, Code: r.code, Locked: r.locked,
		RetentionSeconds: uint32(r.config.Limits.EmptyRetention / Second),
	}
	for _, m := range r.members {
		f.Members = append(f.Members, frame.Member{
			Number: m.number, Name: m.name, Connected: m.conn != nil, Owner: m.isOwner, Excused: m.isExcused,
			Creator: m.number == r.creatorNumber, LacksLesson: m.lacksLesson,
		})
	}
	for i := range r.earlierRuns {
		f.EarlierRuns = append(f.EarlierRuns, r.earlierRuns[i].Earlier)
	}
	for i := range r.seats {
		s := &r.seats[i]
		f.Seats = append(f.Seats, frame.Seat{State: s.state(), LatencyMicros: s.latencyMicros, Member: memberNumberOf(s.holder)})
	}
	return f
}

// isTracePrefix reports whether a tab's trace, given by its run number and its lengths, is a prefix of the present trace.
func (r *Room) isTracePrefix(runNumber uint32, events, texts, actions int) bool {
	return runNumber == r.number && events <= r.log.Len() && texts <= r.world.TextCount() && actions <= len(r.actions)
}

// resumeTrace continues the trace where a returning tab has stopped. It reports whether that is possible.
func (r *Room) resumeTrace(c *conn, h *frame.Hello) bool {
	events := int(h.EventCount)
	texts := int(h.TextCount)
	actions := int(h.ActionCount)
	if texts == 0 || !r.isTracePrefix(h.RunNumber, events, texts, actions) {
		return false
	}
	c.eventsSent, c.textsSent, c.actionsSent = events, texts, actions
	return true
}

// sendSetup sends a tab the setup of the run. The tab then discards its trace.
func (r *Room) sendSetup(c *conn) {
	if s := &r.script; r.openedFrame == nil {
		r.openedFrame = frame.Append(nil, 0, frame.Opened{
			Protocol: *r.protocol, Machine: *r.machine, Script: s.String(),
			Title: s.Title, Setup: s.Setup, Duration: s.Duration, Markers: s.Markers,
		})
	}
	r.sendFrame(c, r.openedFrame)
}

// sendTrace sends a tab the part of the trace that it lacks, as much as its queue may hold.
func (r *Room) sendTrace(c *conn) {
	if c.awaitsDrain {
		return
	}
	for bytesLeft := traceBytesAtOnce; ; {
		f := r.nextTraceFrame(c)
		if f == nil {
			break
		}
		r.sendFrame(c, f)
		bytesLeft -= max(len(f), frameCostBytesMin)
		if bytesLeft < 0 {
			r.outs[len(r.outs)-1].ReportDrained = true
			c.awaitsDrain = true
			return
		}
	}
	isReplaying := r.replayUntil > 0 && !r.runIsOver() // a page shows the run from its first head on
	if !isReplaying && r.head.version > 0 && c.headVersion != r.head.version && r.head.EventCount == uint32(c.eventsSent) {
		c.headVersion = r.head.version
		r.sendFrame(c, r.head.frame)
	}
	r.sendReplies(c)
}

// sendReplies sends the replies that have waited for their events.
func (r *Room) sendReplies(c *conn) {
	for _, f := range c.pendingReplies {
		r.sendFrame(c, f)
	}
	c.pendingReplies = nil
}

// nextTraceFrame returns the next frame that a tab lacks, nil if there is none. A Did comes before the
// events that follow from it, and texts come before the events that mention them.
func (r *Room) nextTraceFrame(c *conn) []byte {
	end := r.log.Len()
	if c.actionsSent < len(r.actions) {
		d := &r.actions[c.actionsSent]
		if d.Events <= c.eventsSent {
			c.actionsSent++
			return frame.Append(nil, 0, d.Did)
		}
		end = min(end, d.Events)
	}
	if c.eventsSent == end && c.textsSent == r.world.TextCount() {
		return nil
	}
	return r.nextChunk(c, end)
}

// nextChunk returns a frame with the next texts that a tab lacks. If these are the last texts, the frame also has the
// next events before the index eventsEnd.
func (r *Room) nextChunk(c *conn, eventsEnd int) []byte {
	firstEvent, firstText := c.eventsSent, c.textsSent
	textsEnd := min(r.world.TextCount(), firstText+tracestream.EventsMax)
	for size := 0; c.textsSent < textsEnd && size < chunkTextBytes; c.textsSent++ {
		size += len(r.world.Text(uint32(c.textsSent)))
	}
	if c.textsSent == r.world.TextCount() {
		c.eventsSent = min(eventsEnd, firstEvent+chunkEventsMax)
	}
	events, texts := [2]int{firstEvent, c.eventsSent}, [2]int{firstText, c.textsSent}
	if r.lastChunk.frame == nil || r.lastChunk.eventRange != events || r.lastChunk.textRange != texts {
		f := frame.Events{First: uint32(firstEvent), FirstText: uint32(firstText), Events: r.log.Events(firstEvent, c.eventsSent)}
		for i := firstText; i < c.textsSent; i++ {
			f.Texts = append(f.Texts, r.world.Text(uint32(i)))
		}
		r.lastChunk = chunk{events, texts, frame.Append(nil, 0, f)}
	}
	return r.lastChunk.frame
}
