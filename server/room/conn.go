package room

import (
	"parley/internal/frame"
	"parley/internal/hosting"
	"parley/server/internal/limit"
)

// conn is the connection of one tab.
type conn struct {
	peer           Peer
	visitor        Visitor
	deadline       RealTime       // the time limit for its Hello, its knock, or the reply of the member's first tab
	waitingHello   *hosting.Hello // its Hello, if another tab uses the same token; see secondTab
	knock          *hosting.Hello // its name and instance, while it waits at the door of a locked room
	member         *member        // nil: it has not been let in yet
	workerInstance uint64         // identifies the worker of the tab
	lastReceivedAt RealTime
	pingQueriedAt  RealTime // when the relay was asked for its last ping; 0: it was not

	frameBucket, byteBucket limit.Bucket // the rate limits for what it sends

	// How much of the trace the tab has.
	eventsSent, textsSent, actionsSent int
	headVersion                        uint64   // number of the Head that it has
	awaitsDrain                        bool     // nothing more of the trace is sent until Drained is called
	pendingReplies                     [][]byte // replies to send after the events
	flushAtOnce                        bool     // it gets the changes before the next tick: it has caused one, or was left out
	roomRequests                       []uint32 // requests whose reply is the next frame.Room

	lastAttachment    *attachment // the one that the relay has stored; nil: none
	encodedAttachment string      // lastAttachment as bytes
}

// Receive handles one binary message from a connection. It keeps no reference to b.
func (r *Room) Receive(now RealTime, p Peer, b []byte) {
	r.now = now
	if c := r.connByPeer[p]; c != nil && !r.endedByOwner {
		r.handleMessage(now, c, b)
	}
	r.update(now)
}

// shortFrameBytesMax bounds the frames of a tab that are not hosting.MayBeLong. It is enough for the longest Hello.
// Decoding a frame that is full of lists would take milliseconds, during which the whole room waits.
const shortFrameBytesMax = 2 << 10

// handleMessage checks a message, and passes it to the handler for its type.
func (r *Room) handleMessage(now RealTime, c *conn, message []byte) {
	c.noteAlive(now)
	r.pastEffort++
	if len(message) > hosting.SizeMax {
		r.closeConn(c, closeTooBig, "a frame is too large")
		return
	}
	if accepted := r.chargeMessage(now, c, len(message)); !accepted {
		return
	}
	switch {
	case hosting.HasOtherVersion(message):
		r.closeConn(c, hosting.CloseVersion, "this page is of another version than the relay: load it anew")
	case len(message) > shortFrameBytesMax && !hosting.MayBeLong(message):
		r.closeConn(c, hosting.CloseMalformed, "a frame of this type is never so long")
	case c.member != nil && hosting.IsPageFrame(message):
		r.rejectSecondTab(c)
		r.handleCommand(now, c, message)
	default:
		r.handleHostingFrame(now, c, message)
	}
}

// handleHostingFrame handles a frame of package hosting. The first frame of a connection must be Hello.
func (r *Room) handleHostingFrame(now RealTime, c *conn, message []byte) {
	f, err := hosting.Decode(message)
	isEarlyCommand := c.member == nil && hosting.IsPageFrame(message) // refused below, because it is not Hello
	if err != nil && !isEarlyCommand {
		r.closeConn(c, hosting.CloseMalformed, err.Error())
		return
	}
	hello, isHello := f.(*hosting.Hello)
	expectsHello := c.member == nil
	if isHello != expectsHello || c.waitingHello != nil || c.knock != nil {
		r.closeConn(c, hosting.CloseBadHello, "a tab says Hello first, and once")
		return
	}
	if isHello {
		r.handleHello(now, c, hello)
		return
	}
	r.rejectSecondTab(c)
	switch f := f.(type) {
	case *hosting.Done:
		r.handleDone(now, c, f, len(message))
	case hosting.ProbeReply: // it only shows that the tab is alive
	case hosting.Bye:
		r.removeConn(now, c, Closed)
		r.sendClose(c, closeNormal, "")
	default:
		r.closeConn(c, hosting.CloseMalformed, "a relay says this, no tab does")
	}
}

// chargeMessage counts a message against the limits of its connection, and closes the connection if it
// sends too much. It reports whether the message is accepted.
func (r *Room) chargeMessage(now RealTime, c *conn, size int) bool {
	limits := &r.config.Limits
	cost := 1
	if c.member == nil {
		cost = limits.FramesPerSecond // one message a second, so that those who are locked out cannot keep the room busy
	}
	if c.frameBucket.Take(int64(now), limits.frameRate(), cost) == 0 &&
		c.byteBucket.Take(int64(now), limits.byteRate(), size) == 0 {
		return true
	}
	r.closeConn(c, hosting.CloseRateLimit, "too much was sent in too short a time")
	return false
}

// handleCommand carries out a frame of package frame, or sends the member a refusal.
func (r *Room) handleCommand(now RealTime, c *conn, b []byte) {
	request, f, err := frame.Decode(b)
	if err != nil {
		r.closeConn(c, hosting.CloseMalformed, err.Error())
		return
	}
	switch f := f.(type) {
	case frame.ActLine:
		err = r.requestAction(c, request, f)
	case frame.Choose:
		if err = r.acceptChoice(c.member, f); err == nil {
			r.sendFrame(c, frame.Append(nil, request, r.questionsFor(c.member)))
		}
	case frame.GetRun:
		err = r.sendEarlierRun(c, request, f.Number)
	case frame.Conduct:
		if err = r.handleConduct(now, c, &f); err == nil {
			r.announceChange(c, request)
		}
	case frame.Load:
		if err = r.loadRun(now, c.member, f); err == nil {
			r.announceChange(c, request)
		}
	default:
		r.closeConn(c, hosting.CloseMalformed, "this is no command for a room")
	}
	if err != nil {
		r.refuse(c, request, err)
	}
}

// announceChange makes the next flush send the state of the room, which is also the reply to the request.
func (r *Room) announceChange(c *conn, request uint32) {
	c.roomRequests = append(c.roomRequests, request)
	r.stateChanged, r.dirty = true, true
	r.requestFlush(c.member)
}
