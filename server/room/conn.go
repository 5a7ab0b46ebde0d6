package room

import (
	"parley/consensus/frame"
	"parley/consensus/hosting"
	"parley/server/limit"
)

// conn is a connection.
type conn struct {
	peer         Peer
	from         Visitor
	deadline     Moment         // the time limit for its Hello, or for the answer of the member's first tab
	waitingHello *hosting.Hello // its Hello, if another tab uses the same token; see secondTab
	member       *member        // nil: it has not said Hello yet
	instance     uint64         // identifies the worker of the tab
	lastHeard    Moment         // when its last message came
	pingQueried  Moment         // when the relay was asked for its last ping; 0: it was not

	frames, bytes limit.Bucket // the rate limits for what it sends

	// How much of the trace the tab has.
	events, texts, actions int
	headNumber             uint64   // number of the Head that it has
	awaitsDrain            bool     // nothing more of the trace is sent until Drained is called
	replies                [][]byte // answers to send after the events
	roomRequests           []uint32 // requests that the next Room answers

	attached      *attachment // what the relay keeps with it; nil: nothing
	attachedBytes string      // attached, encoded
}

// Receive takes one binary message from a connection. It keeps no reference to b.
func (r *Room) Receive(now Moment, p Peer, b []byte) {
	r.now = now
	if c := r.peers[p]; c != nil && !r.ended {
		r.receive(now, c, b)
	}
	r.update(now)
}

// receive checks a message, and passes it to the handler for its type.
func (r *Room) receive(now Moment, c *conn, b []byte) {
	c.noteAlive(now)
	r.pastEffort++
	switch {
	case len(b) > hosting.SizeMax:
		r.closeConn(c, closeBig, "a frame is too large")
		return
	case !r.withinRate(now, c, len(b)):
		return
	case hosting.HasOtherVersion(b):
		r.closeConn(c, hosting.CloseVersion, "this page is of another version than the relay: load it anew")
		return
	case c.member != nil && hosting.IsFrame(b):
		r.rejectSecondTab(c)
		r.handleCommand(now, c, b)
		return
	}
	f, err := hosting.Decode(b)
	if err != nil && (c.member != nil || !hosting.IsFrame(b)) {
		r.closeConn(c, hosting.CloseMalformed, err.Error())
		return
	}
	h, isHello := f.(*hosting.Hello)
	if isHello != (c.member == nil) || c.waitingHello != nil {
		r.closeConn(c, hosting.CloseHello, "a tab says Hello first, and once")
		return
	}
	if isHello {
		r.handleHello(now, c, h)
		return
	}
	r.rejectSecondTab(c)
	switch f := f.(type) {
	case *hosting.Done:
		r.handleDone(now, c, f, len(b))
	case hosting.WantDisk:
		r.handleWantDisk(c, f)
	case hosting.Here:
		r.reviveSilent(c.member)
	case hosting.Bye:
		r.removeConn(now, c, true)
		r.sendClose(c, closeLeft, "")
	default:
		r.closeConn(c, hosting.CloseMalformed, "a relay says this, no tab does")
	}
}

// withinRate counts a message against the limits of its connection, and closes the connection if it
// sends too much. It reports whether the message is accepted.
func (r *Room) withinRate(now Moment, c *conn, size int) bool {
	l := &r.config.Limits
	if c.frames.Take(int64(now), l.frames(), 1) == 0 && c.bytes.Take(int64(now), l.bytes(), size) == 0 {
		return true
	}
	r.closeConn(c, hosting.CloseRate, "too much was sent in too short a time")
	return false
}

// handleCommand carries out a frame of package frame, or tells the member why not.
func (r *Room) handleCommand(now Moment, c *conn, b []byte) {
	request, f, err := frame.Decode(b)
	if err != nil {
		r.closeConn(c, hosting.CloseMalformed, err.Error())
		return
	}
	changesRoom := false
	switch f := f.(type) {
	case frame.ActLine:
		err = r.requestAction(c, request, f)
	case frame.Choose:
		if err = r.recordChoice(c.member, f); err == nil {
			r.sendFrame(c, frame.Append(nil, request, r.questionsFor(c.member)))
		}
	case frame.GetRun:
		err = r.sendEarlierRun(c, request, f.Number)
	case frame.Conduct:
		err, changesRoom = r.handleConduct(now, c, &f), true
	case frame.Load:
		err, changesRoom = r.loadRun(now, c.member, f, frame.NoGame), true
	default:
		r.closeConn(c, hosting.CloseMalformed, "this is no command for a room")
	}
	if err != nil {
		r.refuse(c, request, err)
	} else if changesRoom {
		c.roomRequests = append(c.roomRequests, request)
		r.stateChanged, r.urgent, r.dirty = true, true, true
	}
}
