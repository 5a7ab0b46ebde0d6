package tab

import (
	"strconv"

	"parley/consensus/frame"
	"parley/consensus/hosting"
)

// lineState is the state of the connection.
type lineState uint8

const (
	lineOut        lineState = iota // in no room
	lineConnecting                  // a socket is being opened
	lineHello                       // Hello was sent and has no answer yet
	lineJoined                      // in the room
	lineLost                        // another attempt will follow at the next alarm
)

// Times in milliseconds.
const (
	// handshakeMax is how long a relay may need to accept a socket and to answer Hello.
	handshakeMax = 20_000
	// steadyAfter is the age at which a connection counts as steady. If a steady connection is lost, the tab connects
	// again at once.
	steadyAfter = 10_000
	// waitMin is the wait before the second attempt. The first one is immediate.
	waitMin = 500
	// waitMax is the longest wait.
	waitMax = 15_000
	// silenceMax is how long a relay may be silent if the tab sends pings.
	silenceMax = 60_000
)

// socketOpen reports whether the tab can send messages.
func (t *Tab) socketOpen() bool { return t.state == lineHello || t.state == lineJoined }

// connect opens a socket.
func (t *Tab) connect() {
	t.state = lineConnecting
	t.socket++
	t.reportLineState(frame.Line{State: frame.Connecting})
	t.platform.Alarm(handshakeMax)
	t.platform.Connect(t.socket, t.join.Address)
}

// reportLineState tells the page the state of the connection.
func (t *Tab) reportLineState(l frame.Line) { t.sendToPage(0, l) }

// Opened says that the socket is open.
func (t *Tab) Opened(socket uint32) {
	if socket != t.socket || t.state != lineConnecting {
		return
	}
	t.state = lineHello
	h := &hosting.Hello{
		Room: t.join.Room, Token: t.join.Token, Name: t.join.Name, Instance: t.instance, File: t.file,
		Run: t.position.run, Events: t.position.events, Texts: t.position.texts, Actions: t.position.actions, Nodes: t.Nodes(),
	}
	for _, e := range t.engines {
		h.Engines = append(h.Engines, e.Engine)
	}
	t.platform.Send(hosting.Append(nil, h))
}

// Closed says that the socket is closed or could not be opened. The close code and the reason come
// from the relay or from the platform. 1006 means that there was none.
func (t *Tab) Closed(socket uint32, code int, why string) {
	if socket != t.socket || t.state == lineOut || t.state == lineLost {
		return
	}
	if isFinal(code) {
		if code == hosting.CloseNoRoom || code == hosting.CloseEnded {
			t.platform.Discard(t.join.Room)
		}
		t.leaveRoom(code, why)
		return
	}
	t.reconnectLater()
}

// isFinal reports whether another attempt would fail for the same reason.
func isFinal(code int) bool {
	switch code {
	case hosting.CloseRate, hosting.CloseIdle:
		return false
	case codeLeft, codeProtocol, codeTooLarge:
		return true
	}
	return code >= codeFirstOfHosting
}

// Close codes; see RFC 6455, section 7.4.
const (
	codeLeft           = 1000 // the tab has left the room
	codeProtocol       = 1002 // the other side could not read the bytes
	codeTooLarge       = 1009 // a message was too large
	codeReconnect      = 3000 // the tab will connect again; a browser may not send 1006
	codeFirstOfHosting = 4000 // the first code of package hosting
)

// leaveRoom gives up the room for good, and tells the page why.
func (t *Tab) leaveRoom(code int, why string) {
	t.state = lineOut
	t.refuseAwaited()
	t.giveUpEngines()
	t.reportLineState(frame.Line{State: frame.Closed, Code: uint32(code), Why: clip(why)})
}

// reconnectLater sets the alarm for another attempt. The wait doubles with each attempt, and half of it is random.
func (t *Tab) reconnectLater() {
	t.state = lineLost
	t.refuseAwaited()
	wait := 0
	if t.attempts > 0 {
		const doublingsMax = 8 // enough to reach waitMax, and too few to overflow
		wait = min(waitMin<<min(t.attempts-1, doublingsMax), waitMax)
		wait = wait/2 + int(t.platform.Draw()%uint64(wait/2+1))
	}
	t.attempts++
	t.reportLineState(frame.Line{State: frame.Lost, Again: uint32(wait)})
	t.platform.Alarm(wait)
}

// refuseAwaited refuses all commands that will not get an answer any more.
func (t *Tab) refuseAwaited() {
	list := t.awaited
	t.awaited = nil
	for _, request := range list {
		t.refuse(request, "the connection was lost before the room answered: check in the room whether it happened")
	}
}

// Wake handles the alarm that the tab has set with Platform.Alarm.
func (t *Tab) Wake() {
	switch t.state {
	case lineLost:
		t.connect()
	case lineConnecting, lineHello:
		t.platform.Close(codeReconnect)
		t.reconnectLater()
	case lineJoined:
		t.sendPing()
	}
}

// pingTimer measures the time of a connection in milliseconds.
type pingTimer struct {
	every  int // the time between two pings; 0: no pings
	wait   int // the time until the next alarm
	lasted int // age of the connection
	silent int // time since the last message of the relay
}

// next returns the time until the next alarm. The first alarm comes after steadyAfter at the latest.
func (p *pingTimer) next() int {
	p.wait = p.every
	if p.lasted == 0 && (p.every == 0 || p.every > steadyAfter) {
		p.wait = steadyAfter
	}
	return p.wait
}

// sendPing handles the alarm while the tab is connected. If the relay was silent for too long, the tab reconnects.
func (t *Tab) sendPing() {
	timer := &t.pingTimer
	timer.lasted += timer.wait
	if timer.lasted >= steadyAfter {
		t.attempts = 0
	}
	if timer.every == 0 {
		return
	}
	if timer.silent += timer.wait; timer.silent >= silenceMax {
		t.platform.Close(codeReconnect)
		t.reconnectLater()
		return
	}
	t.platform.Ping()
	t.platform.Alarm(timer.next())
}

// Online says that the network is back, so that the tab can connect at once.
func (t *Tab) Online() {
	if t.state == lineLost {
		t.connect()
	}
}

// reconnect reports why, closes the connection, and opens another one later.
func (t *Tab) reconnect(why string) {
	t.platform.Report(why)
	if t.socketOpen() {
		t.platform.Close(codeReconnect)
		t.reconnectLater()
	}
}

// acceptMessage reports whether the tab handles a message from this socket. If so, it resets the time of silence.
func (t *Tab) acceptMessage(socket uint32) bool {
	if socket != t.socket || !t.socketOpen() {
		return false
	}
	t.pingTimer.silent = 0
	return true
}

// Said handles a text message from the socket. Only the answer to a ping is allowed; others are
// reported.
func (t *Tab) Said(socket uint32, s string) {
	if t.acceptMessage(socket) && s != hosting.Pong {
		t.platform.Report("the relay sent an unknown text message")
	}
}

// Received handles a binary message from the socket. Malformed ones are reported.
func (t *Tab) Received(socket uint32, b []byte) {
	if !t.acceptMessage(socket) {
		return
	}
	switch {
	case hosting.HasOtherVersion(b) && t.state == lineHello:
		t.platform.Close(hosting.CloseVersion)
		t.leaveRoom(hosting.CloseVersion, "the relay has version "+strconv.Itoa(int(b[0]))+", this page has version "+strconv.Itoa(hosting.Version))
	case hosting.IsFrame(b):
		request, f, err := frame.Decode(b)
		if err != nil {
			t.platform.Report("the relay sent a " + err.Error())
			return
		}
		t.handleFrame(request, f, b)
	default:
		f, err := hosting.Decode(b)
		if err != nil {
			t.platform.Report("the relay sent a " + err.Error())
			return
		}
		switch f := f.(type) {
		case *hosting.Work:
			t.takeWork(f)
		case hosting.Forget:
			t.removeNode(f.Node)
		case hosting.Ask:
			t.send(hosting.Append(nil, hosting.Here{}))
		default:
			t.platform.Report("the relay sent a frame that only a tab may send")
		}
	}
}

// clip cuts a close reason to the bounds of a frame.
func clip(s string) string { return s[:min(len(s), frame.TextMax)] }
