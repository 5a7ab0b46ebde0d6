// Package tab is the tab's side of a live room: it follows the trace of the room, passes on the
// commands of its page, and runs the engines of its nodes. It is a state machine. Everything that
// happens to it is a method of [Tab], and everything that it does goes through its [Platform]: the
// socket, the storage and the clock. So a browser, a bot and a test run the same tab.
//
// # Nodes
//
// Work comes one input at a time. The engine takes a step, the tab writes to its storage, and when
// that is durable, it sends the effects to the relay (Done). It keeps the last Done of
// each node. If the same work comes again after a lost connection, it sends the same bytes, and the
// engine does not take the step twice.
//
// If the work does not fit what the tab knows, for example because the relay has restarted from an
// older record, the tab gives up its engines and connects as a new instance. For the room that is a
// crash of its nodes, and never a wrong answer.
//
// The storage of a tab is only a copy. A start names the disk. If the storage has it, the node
// starts from there; bytes after its end were not durable when the node crashed, and are cut off.
// If not, the tab asks the relay for the bytes. So a tab without a working storage can run nodes
// too.
//
// # Connection
//
// After a lost connection, the tab connects again: at once the first time, then after waits that
// double. A part of each wait is random, so that not all tabs return at the same moment when a
// relay restarts. Some close codes are final, because the next attempt would fail too. After a
// reconnect, the tab continues where it was. Its page gets each event exactly once, and the tab
// compares its digest with that of each Head.
//
// While it is connected, the tab sends pings at the interval that the relay has asked for. If
// nothing comes back for a minute, the connection is lost, whatever the socket says. So a tab
// recovers soon after its computer has slept or has changed its network.
//
// # Where to look
//
//	tab.go     Platform, Tab, and what a page can ask for
//	line.go    the connection: attempts, pings, incoming messages
//	frames.go  frames from the relay, and how much of the trace the tab has
//	work.go    nodes, their inputs and their disks
//	memory.go  a storage in memory, for bots and tests
package tab

import (
	"slices"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/hosting"
	"parley/consensus/trace"
)

// Platform is what a tab needs from its browser. Its methods must not call back into the
// tab, except Load and Store, which may answer at once.
type Platform interface {
	// Connect opens a WebSocket to an address. The platform then calls Opened or Closed. The number
	// identifies the socket. The socket before it is already closed.
	Connect(socket uint32, address string)
	// Send sends a binary message through the open socket. It must not change the bytes, which may
	// be sent again.
	Send(b []byte)
	// Ping sends hosting.Ping as a text message through the open socket.
	Ping()
	// Close closes the socket with a close code, even if it is not open yet. The tab ignores
	// everything that still comes from it.
	Close(code int)
	// Alarm makes the platform call Wake after that many milliseconds. It replaces the last alarm.
	Alarm(after int)
	// Draw returns random bits.
	Draw() uint64
	// Report logs an error for developers.
	Report(why string)

	// Load reads a disk. The platform then calls Loaded.
	Load(ticket uint32, d Disk)
	// Store appends bytes to a disk. The offset is the end of the disk, or 0 to replace the disk.
	// The platform calls Stored when the bytes are durable. It must keep the order of calls, and
	// must not keep the bytes.
	Store(ticket uint32, d Disk, offset int, b []byte)
	// Discard removes all disks of a room.
	Discard(room string)
}

// Disk identifies the disk of a node in a storage, which also has the disks of other rooms.
type Disk struct {
	Room string
	Node consensus.NodeID
}

// Engine is an algorithm that a tab can run.
type Engine struct {
	hosting.Engine
	// New makes the engine of one node. File is the digest of the own engine that the page has brought. The error is a sentence.
	New func(id consensus.NodeID, c hosting.Config, file uint64) (consensus.Engine, error)
}

// Tab is one tab, in a room or in none. It is not safe for concurrent use. Make one with New.
type Tab struct {
	platform Platform
	page     func(frame.Frame, []byte) // takes each frame for the page, with its encoding
	engines  []Engine
	instance uint64 // a random number that changes when the tab drops its engines
	join     frame.Join
	file     frame.File // the own engine that the page has brought to this room

	state             lineState
	socket            uint32    // the number of the last socket that was opened
	attempts          int       // attempts since the last steady connection
	pingTimer         pingTimer // measures the current connection
	awaited           []uint32  // request numbers of the page that have no answer yet
	saidBye           bool      // the tab has sent Bye
	reportedNoStorage bool      // the page knows that the storage does not work

	opened    bool    // the tab knows what the room runs
	engine    *Engine // the engine for that run; nil: this tab has none
	run       uint32  // the number of the room's current run
	position  tracePosition
	earlyWork []*hosting.Work   // work that came before Opened
	nodes     []*node           // in the order of their first work
	ticket    uint32            // number of the last request to the storage
	fx        consensus.Effects // the effects of the current step; kept to reuse its memory
}

// New returns a tab that is in no room. It calls page with each frame for its page, and with
// the encoding of that frame, which may be kept. It tells the relay which engines it has, at
// most hosting.EnginesMax.
func New(p Platform, page func(f frame.Frame, b []byte), engines []Engine) *Tab {
	return &Tab{platform: p, page: page, engines: engines, instance: p.Draw()}
}

// Join enters a room and leaves the last one. The page gets a Line whenever the connection changes,
// and the frames of the relay.
func (t *Tab) Join(j frame.Join) {
	t.Leave()
	t.forgetRoom()
	if j.Room != t.join.Room {
		t.file = frame.File{}
	}
	t.join = j
	t.connect()
}

// Leave leaves the room and tells the relay, so that the room does not wait for this tab.
func (t *Tab) Leave() {
	t.saidBye = false
	if t.state != lineOut {
		t.sendBye()
		t.leaveRoom(codeLeft, "")
	}
}

// Bye says that the page closes, or may be closed soon. Its nodes crash. Call Back if the page is
// shown again.
func (t *Tab) Bye() {
	if t.state != lineOut {
		t.sendBye()
		t.state, t.saidBye = lineOut, true
		t.refuseAwaited()
		t.giveUpEngines()
	}
}

// Back connects again when the page is shown after Bye.
func (t *Tab) Back() {
	if t.saidBye {
		t.saidBye, t.attempts = false, 0
		t.connect()
	}
}

// sendBye closes the socket. If it is open, the relay gets a Bye first.
func (t *Tab) sendBye() {
	switch t.state {
	case lineHello, lineJoined:
		t.platform.Send(hosting.Append(nil, hosting.Bye{}))
		t.platform.Close(codeLeft)
	case lineConnecting:
		t.platform.Close(codeLeft)
	}
}

// In reports whether the tab is in a room or tries to connect to one.
func (t *Tab) In() bool { return t.state != lineOut }

// Joined reports whether the tab is connected to its room.
func (t *Tab) Joined() bool { return t.state == lineJoined }

// Events returns the number of events that the tab has, and their digest.
func (t *Tab) Events() (int, trace.Digest) { return int(t.position.events), t.position.digest }

// Nodes returns how far each node of this tab is.
func (t *Tab) Nodes() []hosting.Place {
	var list []hosting.Place
	for _, n := range t.nodes {
		if n.engine != nil {
			list = append(list, n.place)
		}
	}
	return list
}

// Ask passes a command on to the relay: Conduct, Load, GetRun, Choose or ActLine. The page gets the answer as a
// frame with the same request number. It is Refused if there is no connection, or if the connection
// is lost before the answer.
func (t *Tab) Ask(request uint32, f frame.Frame) {
	switch {
	case t.state != lineJoined:
		t.refuse(request, "there is no connection to the room: try again when it is back")
	case len(t.awaited) >= awaitedMax:
		t.refuse(request, "the room has not answered your last commands yet: wait a moment")
	default:
		if request != 0 {
			t.awaited = append(t.awaited, request)
		}
		if c, ok := f.(frame.Conduct); ok && c.Verb == frame.Bring {
			t.file = frame.File{Name: c.Text, Digest: c.Value}
		}
		t.platform.Send(frame.Append(nil, request, f))
	}
}

// awaitedMax is the largest number of commands without an answer.
const awaitedMax = 256

// sendToPage sends the page a frame that does not come from the relay.
func (t *Tab) sendToPage(request uint32, f frame.Frame) { t.page(f, frame.Append(nil, request, f)) }

func (t *Tab) refuse(request uint32, why string) { t.sendToPage(request, frame.Refused{Why: why}) }

// removeAwaited removes a command from the list of those without an answer.
func (t *Tab) removeAwaited(request uint32) {
	if i := slices.Index(t.awaited, request); i >= 0 {
		t.awaited = slices.Delete(t.awaited, i, i+1)
	}
}

// forgetRoom drops everything that belongs to the last room.
func (t *Tab) forgetRoom() {
	t.giveUpEngines()
	t.opened, t.engine, t.position, t.attempts, t.reportedNoStorage = false, nil, tracePosition{}, 0, false
}

// giveUpEngines drops all engines. The tab is then another instance.
func (t *Tab) giveUpEngines() {
	t.instance = t.platform.Draw()
	t.nodes, t.earlyWork = nil, nil
}
