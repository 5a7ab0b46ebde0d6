// Package tab is the tab's side of a live room: it follows the trace of the room, passes on the
// commands of its page, and runs the engines of its nodes. It is a state machine. Everything that
// happens to it is a method of [Tab], and everything that it does goes through its [Platform]: the
// socket and the clock. So a browser, a bot and a test run the same tab.
//
// # Nodes
//
// Work comes one input at a time. The engine takes a step, and the tab sends the effects to the relay
// (Done). It keeps the last Done of each node. If the same work comes again after a lost connection,
// it sends the same bytes, and the engine does not take the step twice.
//
// If the work does not fit what the tab knows, for example because the relay has restarted from an
// older record, the tab drops its engines and connects as a new instance. For the room that is a
// crash of its nodes, and never a wrong answer.
//
// # Connection
//
// After a lost connection, the tab connects again: at once the first time, then after waits that
// double. A part of each wait is random, so that not all tabs return at the same moment when a
// relay restarts. A tab with a node keeps its waits below frame.ReconnectMillis, unless the relay has
// turned it away. Some close codes are final, because the next attempt would fail too. After a
// reconnect, the tab continues where it was. Its page gets each event exactly once, and the tab
// compares its digest with that of each Head.
//
// While it is connected, the tab sends a ping every two seconds. If one gets no answer, the page learns at once that
// the connection is lost, even though the socket is still open. After half a minute of silence the tab opens another one.
//
// # Where to look
//
//	tab.go         Platform, Tab, and what a page can ask for
//	connection.go  the connection: attempts, pings, incoming messages
//	frames.go      frames from the relay, and how much of the trace the tab has
//	work.go        nodes and their inputs
//	algorithms.go  the engines that a tab can run
package tab

import (
	"slices"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/live/frame"
)

// Platform is what a tab needs from its browser. Its methods must not call back into the tab.
type Platform interface {
	// Connect opens a WebSocket to an address. The platform then calls SocketOpened or SocketClosed with
	// the number of the socket. The previous socket is already closed.
	Connect(socket uint32, address string)
	// Send sends a binary message through the open socket. It must not change the bytes, which may
	// be sent again.
	Send(b []byte)
	// Ping sends frame.Ping as a text message through the open socket.
	Ping()
	// Close closes the socket with a close code, even if it is not open yet. The tab ignores
	// everything that still comes from it.
	Close(code int)
	// SetAlarm makes the platform call Wake after a delay. It replaces the last alarm.
	SetAlarm(delayMillis int)
	// RandomBits returns 64 random bits.
	RandomBits() uint64
	// Report logs an error for developers.
	Report(why string)
}

// Algorithm makes the engines of one algorithm that a tab can run.
type Algorithm struct {
	frame.Algorithm
	// New makes the engine of one node. The error is a sentence for users.
	New func(id consensus.NodeID, c frame.Config) (consensus.Engine, error)
}

// Tab is one tab, in a room or in none. It is not safe for concurrent use. Make one with New.
type Tab struct {
	platform      Platform
	deliverToPage func(frame.Frame, []byte) // takes each frame for the page, with its encoding
	algorithms    []Algorithm
	instanceID    uint64 // a random number that changes when the tab drops its engines
	joinCommand   frame.Join

	connState       connState
	socketNumber    uint32
	connectAttempts int // since the last steady connection
	// isOnRestoredNetwork is set if NetworkRestored has opened the socket, and the network has not been lost since.
	isOnRestoredNetwork bool
	pingTimer           pingTimer
	pendingRequests     []uint32 // request numbers of the page that have no answer yet
	endRequest          uint32   // the latest request to end the room

	memberNumber uint32
	holdsSeat    bool // according to the last frame.Room; the seat's node may be down, or still on its way to this tab

	runAlgorithm *Algorithm // nil before frame.Opened, or if this tab lacks the algorithm of the run
	runNumber    uint32
	position     tracePosition
	nodes        []*node           // in the order of their starts
	effects      consensus.Effects // of the current step; kept here to reuse its memory
}

// New returns a tab that is in no room. The tab calls deliverToPage with each frame for its page, and with
// the encoding of that frame, which may be kept. It announces its algorithms to the relay; there may be at
// most frame.AlgorithmsMax.
func New(p Platform, deliverToPage func(f frame.Frame, b []byte), algorithms []Algorithm) *Tab {
	return &Tab{platform: p, deliverToPage: deliverToPage, algorithms: algorithms, instanceID: p.RandomBits()}
}

// Join leaves the current room and enters another. The page gets a ConnStatus whenever the connection changes,
// and the frames of the relay.
func (t *Tab) Join(j frame.Join) {
	t.Leave()
	t.forgetRoom()
	t.joinCommand = j
	t.connect()
}

// Leave leaves the room and tells the relay, so that the room does not wait for this tab.
func (t *Tab) Leave() {
	switch t.connState {
	case connOutOfRoom:
		return
	case connHelloSent, connKnocking, connJoined:
		t.platform.Send(frame.Append(nil, 0, frame.Bye{}))
		t.platform.Close(codeLeft)
	case connOpening:
		t.platform.Close(codeLeft)
	}
	t.leaveRoom(codeLeft, "")
}

// InRoom reports whether the tab is in a room or tries to connect to one.
func (t *Tab) InRoom() bool { return t.connState != connOutOfRoom }

// Events returns the number of events that the tab has, and their digest.
func (t *Tab) Events() (int, trace.Digest) { return int(t.position.eventCount), t.position.digest }

// LastPlaces returns the place of the last input of each running node.
func (t *Tab) LastPlaces() []frame.Place {
	var list []frame.Place
	for _, n := range t.nodes {
		list = append(list, n.lastPlace)
	}
	return list
}

// SendCommand passes a command on to the relay: Conduct, Load, GetRun, Choose or ActLine. The page gets the answer as a
// frame with the same request number. It is Refused if there is no connection, or if the connection
// is lost before the answer. The answer to End is the ConnStatus that says that the room has ended.
func (t *Tab) SendCommand(request uint32, f frame.Frame) {
	switch {
	case t.connState != connJoined:
		t.refuse(request, "not connected to the room: try again once it reconnects")
	case len(t.pendingRequests) >= pendingRequestsMax:
		t.refuse(request, "the room has not responded to your last commands yet: wait a moment")
	default:
		if request != 0 {
			t.pendingRequests = append(t.pendingRequests, request)
		}
		if conduct, ok := f.(frame.Conduct); ok && conduct.Verb == frame.End {
			t.endRequest = request
		}
		t.platform.Send(frame.Append(nil, request, f))
	}
}

const pendingRequestsMax = 256

// sendToPage sends the page a frame that does not come from the relay.
func (t *Tab) sendToPage(request uint32, f frame.Frame) {
	t.deliverToPage(f, frame.Append(nil, request, f))
}

func (t *Tab) refuse(request uint32, why string) { t.sendToPage(request, frame.Refused{Why: why}) }

func (t *Tab) removePending(request uint32) {
	if i := slices.Index(t.pendingRequests, request); i >= 0 {
		t.pendingRequests = slices.Delete(t.pendingRequests, i, i+1)
	}
}

// forgetRoom drops everything that belongs to the last room.
func (t *Tab) forgetRoom() {
	t.holdsSeat = false
	t.dropEngines()
	t.runAlgorithm = nil
	t.position = tracePosition{}
	t.connectAttempts = 0
}

// dropEngines drops the engines of all nodes. The tab is then another instance.
func (t *Tab) dropEngines() {
	t.instanceID = t.platform.RandomBits()
	t.nodes = nil
}
