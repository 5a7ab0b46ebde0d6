package room

import (
	"parley/consensus"
	"parley/internal/limit"
	"parley/live/frame"
)

// conn is the connection of one tab.
type conn struct {
	peer           Peer
	clientAddress  ClientAddress
	deadline       RealTime       // the time limit for its Hello, its knock, or the reply of the member's first tab
	waitingHello   *frame.Hello   // its Hello, if another tab uses the same token; see secondTab
	knock          *frame.Hello   // its name and instance, while it waits at the door of a locked room
	member         *member        // nil: it has not been let in yet
	workerInstance uint64         // identifies the worker of the tab
	lastActAt      consensus.Time // the time in its latest frame.ActLine, or in a later frame.Load
	lastReceivedAt RealTime
	pingQueriedAt  RealTime // when the relay was asked for its last ping; 0: it was not
	probedAt       RealTime // when probeIfSilent sent a probe that has no reply yet; 0: there is none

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

// noRequest is the request number of a frame that replies to no request.
const noRequest = 0

// Receive handles one binary message from a connection. It keeps no reference to b.
func (r *Room) Receive(now RealTime, p Peer, b []byte) {
	r.advanceClock(now)
	if c := r.connByPeer[p]; c != nil && !r.endedByOwner {
		r.handleMessage(now, c, b)
	}
	r.update(now)
}

// shortFrameBytesMax bounds the frames of a tab, except for the three that carry long texts or effects and have no
// lists. It is enough for the longest Hello. Decoding a frame that is full of lists would take milliseconds, during
// which the whole room waits.
const shortFrameBytesMax = 2 << 10

// handleMessage checks a message, and passes it to the handler for its type.
func (r *Room) handleMessage(now RealTime, c *conn, message []byte) {
	c.noteAlive(now)
	r.pastEffort++
	if len(message) > frame.TabSizeMax {
		r.closeConn(c, closeTooBig, "a frame is too large")
		return
	}
	if accepted := r.chargeMessage(now, c, len(message)); !accepted {
		return
	}
	switch {
	case frame.HasOtherVersion(message):
		r.closeConn(c, frame.CloseVersion, "this page and the server have different versions: reload the page")
	case len(message) > shortFrameBytesMax && !frame.HasType(message, &frame.Done{}, frame.ActLine{}, frame.Load{}):
		r.closeConn(c, frame.CloseMalformed, "the frame is too long for its type")
	default:
		r.handleFrame(now, c, message)
	}
}

// handleFrame decodes a frame and carries it out, or sends the member a refusal. The first frame of a connection must
// be Hello.
func (r *Room) handleFrame(now RealTime, c *conn, message []byte) {
	request, f, err := frame.Decode(message)
	if err != nil {
		r.closeConn(c, frame.CloseMalformed, err.Error())
		return
	}

	hello, isHello := f.(*frame.Hello)
	expectsHello := c.member == nil
	if isHello != expectsHello || c.waitingHello != nil || c.knock != nil {
		r.closeConn(c, frame.CloseBadHello, "a tab must send Hello first, and only once")
		return
	}
	if isHello {
		r.handleHello(now, c, hello)
		return
	}

	r.rejectSecondTab(c)
	r.noteHeard(c)
	switch f := f.(type) {
	case *frame.Done:
		r.handleDone(now, c, f, len(message))
	case frame.ProbeReply: // it only shows that the tab is alive
	case frame.Bye:
		r.removeConn(now, c, Closed)
		r.sendClose(c, closeNormal, "")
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
		r.closeConn(c, frame.CloseMalformed, "a tab may not send this frame")
	}

	if err != nil {
		r.refuse(c, request, err)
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
	r.closeConn(c, frame.CloseRateLimit, "too much data was sent too quickly")
	return false
}

// announceChange makes the next flush send the state of the room, which is also the reply to the request.
func (r *Room) announceChange(c *conn, request uint32) {
	c.roomRequests = append(c.roomRequests, request)
	r.stateChanged, r.dirty = true, true
	r.requestFlush(c.member)
}
