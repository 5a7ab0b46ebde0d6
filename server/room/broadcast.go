package room

import (
	"parley/consensus/frame"
	"parley/consensus/hosting"
	"parley/consensus/phrase"
	"parley/server/limit"
)

const (
	// chunkEvents is the largest number of events in one frame.
	chunkEvents = 4096
	// chunkTextBytes is roughly the largest number of bytes of texts in one frame.
	chunkTextBytes = 64 << 10
	// traceBytesAtOnce is how many bytes of the trace are put into the queue of a connection at once.
	traceBytesAtOnce = 192 << 10
	// latenciesEvery is how often latencies are sent.
	latenciesEvery = 2 * Second
	// frameCost is how many bytes a small frame counts for in traceBytesAtOnce, and in the effort of the room.
	frameCost = 512
)

// roomStateRate is how often frame.Room is sent to everybody. A member who asked for something gets an answer at once.
var roomStateRate = limit.PerSecond(4, 40)

// doneAction is an action that a member or the relay has added to the run.
type doneAction struct {
	frame.Did
	Events int // the number of events before it
}

// chunk is a part of the trace as a frame, shared by all connections that need the same part.
type chunk struct {
	events, texts [2]int // half-open ranges
	frame         []byte
}

// head is the latest frame.Head, and its encoding.
type head struct {
	number uint64 // counts the heads of the run; 0: there is none yet
	frame  []byte
	frame.Head
}

// recordAction notes that an action was done, and how many events came before it.
func (r *Room) recordAction(d frame.Did, events int) {
	r.actions = append(r.actions, doneAction{d, events})
	r.scriptSize += len(d.Line) + 1
}

// sendFrame asks the relay to send a frame, and counts its bytes as effort.
func (r *Room) sendFrame(c *conn, b []byte) {
	r.outs = append(r.outs, Out{Peer: c.peer, Frame: b})
	r.sentBytes += max(len(b), frameCost)
}

// sendClose tells the relay to close a connection that the room has removed already.
func (r *Room) sendClose(c *conn, code int, why string) {
	r.outs = append(r.outs, Out{Peer: c.peer, Close: code, Why: why})
}

// closeConn removes and closes a connection. The nodes of its tab crash.
func (r *Room) closeConn(c *conn, code int, why string) {
	if r.peers[c.peer] == c {
		r.removeConn(r.now, c, true)
		r.sendClose(c, code, why)
	}
}

// closeAll closes all connections of a room that has ended.
func (r *Room) closeAll() {
	for _, c := range r.conns {
		r.sendClose(c, hosting.CloseEnded, "the owner has ended this room")
		delete(r.peers, c.peer)
	}
	r.conns = nil
}

// refuse answers a request with the reason why it was not done.
func (r *Room) refuse(c *conn, request uint32, err error) {
	if why := phrase.Of(err); r.peers[c.peer] == c {
		r.sendFrame(c, frame.Append(nil, request, frame.Refused{Why: why[:min(len(why), frame.TextMax)]}))
	}
}

// flush sends everybody what is new, at most twenty times a second unless it is urgent.
func (r *Room) flush(now Moment) {
	if !r.urgent && (now < r.lastFlush+r.flushEvery() || !r.hasNews(now)) {
		return
	}
	r.urgent, r.lastFlush = false, now
	switch {
	case r.roomStateDue(now):
		r.broadcastRate.Spend(int64(now), roomStateRate, 1)
		r.broadcastRoom()
		r.stateChanged, r.latenciesChanged, r.lastBroadcast = false, false, now
	case r.stateChanged:
		for _, c := range r.conns {
			if len(c.roomRequests) > 0 {
				r.replyWithRoom(c, r.roomState())
			}
		}
	}
	r.updateHead()
	for _, c := range r.conns {
		if c.member != nil {
			r.sendTrace(c)
		}
	}
}

// flushEvery returns the time between two flushes. A room with a tape is stored for each, so a long tape makes them rarer.
func (r *Room) flushEvery() Moment {
	if !r.hasOwnEngines() {
		return tickEvery
	}
	return max(tickEvery, Second*Moment(r.tape.stored.Len())/tapeBytesPerSecond)
}

// hasNews reports whether there is anything new to send.
func (r *Room) hasNews(now Moment) bool {
	return r.roomStateDue(now) || r.head.number == 0 ||
		r.head.Events != uint32(r.log.Len()) || r.head.Time != r.world.Now() || r.head.State != r.headState()
}

// roomStateDue reports whether frame.Room is to be sent to everybody.
func (r *Room) roomStateDue(now Moment) bool {
	stateDue := r.stateChanged && r.broadcastRate.Left(int64(now), roomStateRate) > 0
	latenciesDue := r.latenciesChanged && now >= r.lastBroadcast+latenciesEvery
	return stateDue || latenciesDue
}

// headState says whether the run can continue, and why not.
func (r *Room) headState() frame.HeadState {
	switch {
	case r.world.Heavy() || r.memory() >= r.config.Limits.Memory:
		return frame.Heavy
	case r.runIsOver():
		return frame.Full
	case r.work == nil && r.world.Idle():
		return frame.Idle
	}
	return frame.Going
}

// updateHead makes a new Head if anything in it has changed.
func (r *Room) updateHead() {
	h := frame.Head{Time: r.world.Now(), Events: uint32(r.log.Len()), Digest: uint64(r.world.Digest()), State: r.headState()}
	if r.head.number == 0 || h != r.head.Head {
		r.head = head{r.head.number + 1, frame.Append(nil, 0, h), h}
	}
}

// replyWithRoom answers the requests of a tab with the state of the room.
func (r *Room) replyWithRoom(c *conn, f *frame.Room) {
	for _, request := range c.roomRequests {
		r.sendFrame(c, frame.Append(nil, request, *f))
	}
	c.roomRequests = c.roomRequests[:0]
}

// broadcastRoom sends everybody the state of the room.
func (r *Room) broadcastRoom() {
	f := r.roomState()
	all := frame.Append(nil, 0, *f)
	for _, c := range r.conns {
		switch {
		case c.member == nil:
		case len(c.roomRequests) > 0:
			r.replyWithRoom(c, f)
		default:
			r.sendFrame(c, all)
		}
	}
}

// roomState returns the state of the room.
func (r *Room) roomState() *frame.Room {
	f := &frame.Room{
		Run: r.number, Title: r.script.Title, Lesson: r.lesson, Game: r.game.Stage, OwnEngines: r.hasOwnEngines(),
		Rights: r.rights, State: r.state, Pace: r.pace, Hurry: r.hurry,
	}
	for _, m := range r.members {
		f.Members = append(f.Members, frame.Member{Number: m.number, Name: m.name, Here: m.conn != nil, Owner: m.owner, Excused: m.isExcused()})
	}
	for i := range r.earlier {
		f.Runs = append(f.Runs, r.earlier[i].Earlier)
	}
	for i := range r.seats {
		s := &r.seats[i]
		seat := frame.Seat{State: s.state(), Latency: s.latency, Member: numberOf(s.member), Failure: s.own.Failure}
		if r.hasOwnEngines() && s.member != nil {
			seat.File = s.member.file
		}
		f.Seats = append(f.Seats, seat)
	}
	return f
}

// canResumeTrace reports whether a tab with so much of a run's trace needs only the rest. That is never so in a game,
// where tabs have different traces.
func (r *Room) canResumeTrace(run uint32, events, texts, actions int) bool {
	isPrefix := events <= r.log.Len() && texts <= r.world.Texts() && actions <= len(r.actions)
	return run == r.number && r.game.Stage == frame.NoGame && isPrefix
}

// resumeTrace continues the trace where a returning tab has stopped. It reports whether that is possible.
func (r *Room) resumeTrace(c *conn, h *hosting.Hello) bool {
	events, texts, actions := int(h.Events), int(h.Texts), int(h.Actions)
	if texts == 0 || !r.canResumeTrace(h.Run, events, texts, actions) {
		return false
	}
	c.events, c.texts, c.actions = events, texts, actions
	return true
}

// sendSetup sends a tab the setup of the run. The tab forgets what it had of another one.
func (r *Room) sendSetup(c *conn) {
	if s := &r.script; r.setup == nil {
		r.setup = frame.Append(nil, 0, frame.Opened{
			Protocol: *r.protocol, Machine: *r.machine, Script: s.String(), Title: s.Title, Setup: s.Setup, For: s.For, Markers: s.Markers,
		})
	}
	r.sendFrame(c, r.setup)
}

// sendTrace sends a tab the part of the trace that it lacks, as much as its queue may hold.
func (r *Room) sendTrace(c *conn) {
	if c.awaitsDrain {
		return
	}
	if r.hasOwnEngines() && r.tape.unsaved {
		r.dirty = true // the relay cannot compute these events again, so they are stored before anybody sees them
	}
	if r.game.Stage.Secret() {
		r.sendNodeTrace(c)
		return
	}
	for left := traceBytesAtOnce; ; {
		f := r.nextTraceFrame(c)
		if f == nil {
			break
		}
		r.sendFrame(c, f)
		if left -= max(len(f), frameCost); left < 0 {
			r.outs[len(r.outs)-1].ReportDrained, c.awaitsDrain = true, true
			return
		}
	}
	if r.head.number > 0 && c.headNumber != r.head.number && r.head.Events == uint32(c.events) {
		c.headNumber = r.head.number
		r.sendFrame(c, r.head.frame)
	}
	r.sendReplies(c)
}

// sendReplies sends the answers that have waited for their events.
func (r *Room) sendReplies(c *conn) {
	for _, f := range c.replies {
		r.sendFrame(c, f)
	}
	c.replies = nil
}

// nextTraceFrame returns the next frame that a tab lacks, nil if there is none. A Did comes before the
// events that follow from it, and texts come before the events that mention them.
func (r *Room) nextTraceFrame(c *conn) []byte {
	to := r.log.Len()
	if c.actions < len(r.actions) {
		d := &r.actions[c.actions]
		if d.Events <= c.events {
			c.actions++
			return frame.Append(nil, 0, d.Did)
		}
		to = min(to, d.Events)
	}
	if c.events == to && c.texts == r.world.Texts() {
		return nil
	}
	return r.nextChunk(c, to)
}

// nextChunk returns a frame with the next texts that a tab lacks. If these are the last texts, the frame also has the
// next events before the index end.
func (r *Room) nextChunk(c *conn, end int) []byte {
	firstEvent, firstText := c.events, c.texts
	textsEnd := min(r.world.Texts(), firstText+frame.EventsMax)
	for size := 0; c.texts < textsEnd && size < chunkTextBytes; c.texts++ {
		size += len(r.world.Text(uint32(c.texts)))
	}
	if c.texts == r.world.Texts() {
		c.events = min(end, firstEvent+chunkEvents)
	}
	events, texts := [2]int{firstEvent, c.events}, [2]int{firstText, c.texts}
	if r.lastChunk.frame == nil || r.lastChunk.events != events || r.lastChunk.texts != texts {
		f := frame.Events{First: uint32(firstEvent), FirstText: uint32(firstText), Events: r.log.Events(firstEvent, c.events)}
		for i := firstText; i < c.texts; i++ {
			f.Texts = append(f.Texts, r.world.Text(uint32(i)))
		}
		r.lastChunk = chunk{events, texts, frame.Append(nil, 0, f)}
	}
	return r.lastChunk.frame
}
