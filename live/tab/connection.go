package tab

import (
	"cmp"
	"slices"
	"strconv"

	"parley/live/frame"
)

// connState is the state of the connection.
type connState uint8

const (
	connOutOfRoom connState = iota
	connOpening             // a socket is being opened
	connHelloSent           // Hello was sent and has no answer yet
	connKnocking            // the room is locked, and the tab waits to be admitted
	connJoined
	connLost // another attempt will follow at the next alarm
)

const (
	// handshakeMillisMax is how long a relay may need to accept a socket and to answer Hello.
	handshakeMillisMax = 20_000
	// steadyAgeMillis is the age at which a connection counts as steady. If a steady connection is lost, the tab
	// connects again at once.
	steadyAgeMillis = 10_000
	// backoffMillisMin is the wait before the second attempt to reconnect. The first attempt is immediate.
	backoffMillisMin = 500
	// backoffMillisMax is the longest wait.
	backoffMillisMax = 15_000
	// nodeBackoffMillisMax is the longest wait of a tab that has a node. It leaves a third of the room's time for the handshake.
	nodeBackoffMillisMax = frame.ReconnectMillis * 2 / 3
	// pingMillisMax is the longest time between two pings, whatever the relay asks for. A ping that has no answer when the
	// next one is due is how a tab notices that its network has died.
	pingMillisMax = 2_000
	// silenceMillisMax is how long the tab keeps a silent socket. If the close frame is lost, a relay takes an earlier
	// hang-up for a closed tab, and crashes its nodes.
	silenceMillisMax = 30_000
)

// isSocketOpen reports whether the tab can send messages.
func (t *Tab) isSocketOpen() bool { return t.connState >= connHelloSent && t.connState <= connJoined }

// isInHandshake reports whether the tab is waiting for its socket to open, or for the answer to Hello.
func (t *Tab) isInHandshake() bool { return t.connState == connOpening || t.connState == connHelloSent }

// connect opens a socket.
func (t *Tab) connect() {
	t.connState = connOpening
	t.isOnRestoredNetwork = false
	t.socketNumber++
	t.reportConnState(frame.ConnStatus{State: frame.Connecting})
	t.platform.SetAlarm(handshakeMillisMax)
	t.platform.Connect(t.socketNumber, t.joinCommand.Address)
}

// reportConnState sends the state of the connection to the page.
func (t *Tab) reportConnState(l frame.ConnStatus) { t.sendToPage(0, l) }

// SocketOpened is called by the platform when the socket is open.
func (t *Tab) SocketOpened(socket uint32) {
	if socket != t.socketNumber || t.connState != connOpening {
		return
	}
	t.connState = connHelloSent
	h := &frame.Hello{
		Room: t.joinCommand.Room, Token: t.joinCommand.Token, Name: t.joinCommand.Name, Instance: t.instanceID,
		RunNumber: t.position.runNumber, EventCount: t.position.eventCount, TextCount: t.position.textCount,
		ActionCount: t.position.actionCount, LastPlaces: t.LastPlaces(),
	}
	for _, a := range t.algorithms {
		h.Algorithms = append(h.Algorithms, a.Algorithm)
	}
	t.platform.Send(frame.Append(nil, 0, h))
}

// SocketClosed is called by the platform when the socket is closed or could not be opened. The close code and the reason
// come from the relay or from the platform. The code 1006 means that the socket was closed without a code.
func (t *Tab) SocketClosed(socket uint32, code int, why string) {
	if socket != t.socketNumber || t.connState == connOutOfRoom || t.connState == connLost {
		return
	}
	wasHelloLate := code == frame.CloseBadHello && t.connState == connHelloSent // the network's fault, so try again
	if isFinalCloseCode(code) && !wasHelloLate {
		t.leaveRoom(code, why)
		return
	}
	if code != codeServerError && code != codeTryAgainLater {
		why = noReason // the reason may come from the platform, and says nothing to a visitor
	}
	t.reconnectLater(why)
}

// isFinalCloseCode reports whether another attempt would fail for the same reason.
func isFinalCloseCode(code int) bool {
	switch code {
	case frame.CloseRateLimit, frame.CloseIdle:
		return false
	case codeLeft, codeProtocolError, codeTooLarge:
		return true
	}
	return code >= codeFirstOfParley
}

// Close codes; see RFC 6455, section 7.4.
const (
	codeLeft          = 1000 // the tab has left the room
	codeProtocolError = 1002 // the other side could not read the bytes
	codeTooLarge      = 1009 // a message was too large
	codeServerError   = 1011 // the relay has failed; the reason says how
	codeTryAgainLater = 1013 // a limit of the relay is reached; the reason says which
	codeFirstOfParley = 4000 // the first code of package frame
)

// leaveRoom leaves the room without another attempt, and sends the reason to the page.
func (t *Tab) leaveRoom(code int, why string) {
	var answered uint32
	if code == frame.CloseEnded && slices.Contains(t.pendingRequests, t.endRequest) { // a room responds to End by closing
		answered = t.endRequest
		t.removePending(answered)
	}

	t.connState = connOutOfRoom
	t.refusePending()
	t.dropEngines()
	t.sendToPage(answered, frame.ConnStatus{State: frame.Closed, CloseCode: uint32(code), Why: truncateReason(why)})
}

// noReason is the argument of reconnectLater if the relay has not said why it has closed the connection.
const noReason = ""

// reconnectLater sets the alarm for another attempt. The wait doubles with each attempt, and half of it is random.
func (t *Tab) reconnectLater(why string) {
	t.connState = connLost
	t.refusePending()

	// A tab with a node hurries however long an outage lasts, because the first tab to return starts the room's clock for all.
	// But a relay that gives a reason is overloaded or failing, and more attempts would make that worse.
	waitMax := backoffMillisMax
	hasNode := t.holdsSeat || len(t.nodes) > 0
	if hasNode && why == noReason {
		waitMax = nodeBackoffMillisMax
	}

	wait := 0
	if t.connectAttempts > 0 {
		const doublingsMax = 8 // enough to reach backoffMillisMax, and too few to overflow
		wait = min(backoffMillisMin<<min(t.connectAttempts-1, doublingsMax), waitMax)
		wait = wait/2 + int(t.platform.RandomBits()%uint64(wait/2+1))
	}
	t.connectAttempts++

	t.reportConnState(frame.ConnStatus{State: frame.Lost, RetryMillis: uint32(wait), Why: truncateReason(why)})
	t.platform.SetAlarm(wait)
}

// refusePending refuses all commands that will not get an answer any more.
func (t *Tab) refusePending() {
	list := t.pendingRequests
	t.pendingRequests = nil
	for _, request := range list {
		t.refuse(request, "the connection was lost before the room responded: check whether the action took effect")
	}
}

// Wake handles the alarm that the tab has set with Platform.SetAlarm.
func (t *Tab) Wake() {
	switch t.connState {
	case connLost:
		t.connect()
	case connOpening, connHelloSent:
		// The attempt has taken longer than any backoff, so the next one need not wait for long.
		t.connectAttempts = min(t.connectAttempts, 1)
		t.platform.Close(frame.CloseReconnect)
		t.reconnectLater(noReason)
	case connKnocking, connJoined:
		t.handlePingAlarm()
	}
}

// pingTimer schedules the pings of a connection, and measures its age and the silence of the relay.
type pingTimer struct {
	intervalMillis int // the time between two pings; 0: no pings
	connAgeMillis  int
	silenceMillis  int  // time since the last message of the relay
	isStalled      bool // the page was told that the connection is lost, although the socket is still open
}

func (t *Tab) startPings(intervalMillis uint32) {
	t.pingTimer = pingTimer{intervalMillis: min(int(intervalMillis), pingMillisMax)}
	t.platform.SetAlarm(cmp.Or(t.pingTimer.intervalMillis, steadyAgeMillis))
}

// handlePingAlarm measures the age of the connection, and sends a ping. If the relay was silent for too long, the tab
// reconnects instead.
func (t *Tab) handlePingAlarm() {
	timer := &t.pingTimer
	timer.connAgeMillis += cmp.Or(timer.intervalMillis, steadyAgeMillis)
	if timer.connAgeMillis >= steadyAgeMillis {
		t.connectAttempts = 0
	}
	if timer.intervalMillis == 0 {
		return
	}
	if lastPingUnanswered := timer.silenceMillis > 0; lastPingUnanswered {
		t.NetworkLost()
	}
	timer.silenceMillis += timer.intervalMillis
	if timer.silenceMillis >= silenceMillisMax {
		t.platform.Close(frame.CloseReconnect)
		t.reconnectLater(noReason)
		return
	}
	t.platform.Ping()
	t.platform.SetAlarm(timer.intervalMillis)
}

// NetworkLost is called by the platform when it is offline. The tab tells its page, but keeps the socket, which often
// survives a short outage. The next message from the relay restores the connection.
func (t *Tab) NetworkLost() {
	t.isOnRestoredNetwork = false
	if t.connState == connJoined && !t.pingTimer.isStalled {
		t.pingTimer.isStalled = true
		t.reportConnState(frame.ConnStatus{State: frame.Lost})
	}
}

// NetworkRestored is called by the platform when the network is back, possibly twice. A tab that has lost its connection, or
// is still waiting for a handshake, opens another socket at once, since the old one may belong to another network.
func (t *Tab) NetworkRestored() {
	isStalled := t.connState == connJoined && t.pingTimer.isStalled
	hasOldHandshake := t.isInHandshake() && !t.isOnRestoredNetwork
	if isStalled || hasOldHandshake {
		t.platform.Close(frame.CloseReconnect)
		t.reconnectLater(noReason)
	}

	if t.connState == connLost {
		t.connect()
		t.isOnRestoredNetwork = true
	}
}

// reconnect logs the reason, closes the connection, and opens another one later.
func (t *Tab) reconnect(why string) {
	t.platform.Report(why)
	if t.isSocketOpen() {
		t.platform.Close(frame.CloseReconnect)
		t.reconnectLater(noReason)
	}
}

// acceptMessage reports whether the tab handles a message from this socket. If so, it resets the time of silence.
func (t *Tab) acceptMessage(socket uint32) bool {
	if socket != t.socketNumber || !t.isSocketOpen() {
		return false
	}
	if t.connState == connJoined && t.pingTimer.isStalled {
		t.reportConnState(frame.ConnStatus{State: frame.Connected})
	}
	t.pingTimer.silenceMillis, t.pingTimer.isStalled = 0, false
	return true
}

// ReceivedText handles a text message from the socket. Only the answer to a ping is allowed; others are
// reported.
func (t *Tab) ReceivedText(socket uint32, s string) {
	if t.acceptMessage(socket) && s != frame.Pong {
		t.platform.Report("the relay sent an unknown text message")
	}
}

// ReceivedBinary handles a binary message from the socket. Malformed ones are reported.
func (t *Tab) ReceivedBinary(socket uint32, b []byte) {
	if !t.acceptMessage(socket) {
		return
	}
	if frame.HasOtherVersion(b) && t.connState == connHelloSent {
		t.platform.Close(frame.CloseVersion)
		t.leaveRoom(frame.CloseVersion,
			"the relay has version "+strconv.Itoa(int(b[0]))+", this page has version "+strconv.Itoa(frame.Version))
		return
	}
	request, f, err := frame.Decode(b)
	if err != nil {
		t.platform.Report("the relay sent a " + err.Error())
		return
	}
	t.handleFrame(request, f, b)
}

// truncateReason cuts a close reason to the bounds of a frame.
func truncateReason(s string) string { return s[:min(len(s), frame.TextMax)] }
