// Package bot is a client for live rooms that needs no browser. A bot runs a tab.Tab with its own WebSocket, and keeps
// its disks in memory. Bots take part in rooms in tests, and generate the load in benchmarks of a relay.
package bot

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/coder/websocket"

	"parley/consensus/sim/trace"
	"parley/internal/phrase"
	"parley/live/frame"
	"parley/live/tab"
)

// closeBroken is the code that a browser reports for a connection that ended without a close frame.
const closeBroken = int(websocket.StatusAbnormalClosure)

// Config configures a bot.
type Config struct {
	// URL is the address of the site, such as "http://localhost:8080".
	URL string
	// Room is the ID of the room. Token comes from an earlier frame.Joined, or is the room's key; a newcomer has none.
	Room, Token, Name string
	// Client makes the connections; nil: http.DefaultClient.
	Client *http.Client
}

// Bot is a tab in a room. Its methods are safe for concurrent use.
type Bot struct {
	config      Config
	queuedCalls chan func() // loop runs them in order
	quit        chan struct{}
	goroutines  sync.WaitGroup
	workCount   atomic.Uint64

	// Only the goroutine of loop uses these fields.
	tab               *tab.Tab
	cancelDial        context.CancelFunc
	ws                *websocket.Conn // nil if no socket is open
	socketNumber      uint32          // the tab's number for the socket
	alarm             *time.Timer
	lastRequestNumber uint32
	isStopped         bool // the bot opens no more connections

	mu          sync.Mutex
	view        View
	viewChanged chan struct{} // closed at the next change of view
}

// View is what a bot has received from its room.
type View struct {
	// The latest frame of each kind.
	Connection frame.ConnStatus
	Joined     frame.Joined
	OwnerKey   string // from the latest frame.OwnerKey
	Room       frame.Room
	Opened     frame.Opened
	Head       frame.Head
	Questions  frame.Questions
	Results    frame.ClosedQuestions

	Actions             []frame.Did // the actions that the room has added to the run
	ClientResponseCount int         // answers that the simulated clients have received in the run
	OpenCount           int         // how often the run was sent from its beginning
	DisconnectCount     int         // sockets that were lost or could not be opened
	Errors              []string    // reported by the tab

	answerByRequest map[uint32]frame.Frame
}

// Join starts a bot that enters a room.
func Join(config Config) *Bot {
	if config.Client == nil {
		config.Client = http.DefaultClient
	}
	const queuedCallsMax = 64
	b := &Bot{
		config: config, queuedCalls: make(chan func(), queuedCallsMax),
		quit: make(chan struct{}), viewChanged: make(chan struct{}),
		alarm: time.NewTimer(time.Hour), // the tab resets it
	}
	b.view.answerByRequest = map[uint32]frame.Frame{}
	b.tab = tab.New((*platform)(b), b.recordFrame, tab.AllAlgorithms())
	b.goroutines.Go(b.loop)
	b.post(func() {
		b.tab.Join(frame.Join{
			Address: "ws" + strings.TrimPrefix(config.URL, "http") + "/rooms/" + config.Room + "/socket",
			Room:    config.Room, Token: config.Token, Name: config.Name,
		})
	})
	return b
}

// loop makes all calls to the tab, one at a time, until the bot ends.
func (b *Bot) loop() {
	for {
		select {
		case f := <-b.queuedCalls:
			f()
		case <-b.alarm.C:
			b.tab.Wake()
		case <-b.quit:
			return
		}
	}
}

// post makes the loop call f, unless the bot has ended.
func (b *Bot) post(f func()) {
	select {
	case b.queuedCalls <- f:
	case <-b.quit:
	}
}

// postAndWait is like post, but returns only when f has returned.
func (b *Bot) postAndWait(f func()) {
	done := make(chan struct{})
	b.post(func() {
		f()
		close(done)
	})
	select {
	case <-done:
	case <-b.quit:
	}
}

// sendCommand sends a command to the room, and returns the number of the request.
func (b *Bot) sendCommand(f frame.Frame) (request uint32) {
	b.postAndWait(func() {
		b.lastRequestNumber++
		request = b.lastRequestNumber
		b.tab.SendCommand(request, f)
	})
	return request
}

// Do sends a command (Conduct, Load, Act, ActLine) to the room and waits for the answer. It returns the reason if the
// room refuses the command, and otherwise "".
func (b *Bot) Do(ctx context.Context, f frame.Frame) (refusal string, err error) {
	answer, err := b.Ask(ctx, f)
	if refused, ok := answer.(frame.Refused); ok {
		return phrase.English(refused.Why), nil
	}
	return "", err
}

// Ask sends a command to the room and returns the frame that answers it.
func (b *Bot) Ask(ctx context.Context, f frame.Frame) (frame.Frame, error) {
	request := b.sendCommand(f)
	v, err := b.WaitUntil(ctx, func(v *View) bool { return v.answerByRequest[request] != nil })
	return v.answerByRequest[request], err
}

// Sleep pauses the bot until wake is called, like a phone whose screen is off. Its socket stays open.
func (b *Bot) Sleep() (wake func()) {
	woken := make(chan struct{})
	b.post(func() {
		select {
		case <-woken:
		case <-b.quit:
		}
	})
	return func() { close(woken) }
}

// clone returns a copy that later frames do not change.
func (v View) clone() View {
	v.Actions = slices.Clone(v.Actions)
	v.Errors = slices.Clone(v.Errors)
	v.answerByRequest = maps.Clone(v.answerByRequest)
	return v
}

// WaitUntil waits until a condition holds for the bot's view, and returns that view.
func (b *Bot) WaitUntil(ctx context.Context, holds func(*View) bool) (View, error) {
	for {
		b.mu.Lock()
		if holds(&b.view) {
			defer b.mu.Unlock()
			return b.view.clone(), nil
		}
		changed := b.viewChanged
		b.mu.Unlock()
		select {
		case <-changed:
		case <-ctx.Done():
			b.mu.Lock()
			defer b.mu.Unlock()
			return b.view.clone(), fmt.Errorf("%s gave up waiting: line %+v, room %+v, head %+v, reports %q: %w",
				b.config.Name, b.view.Connection, b.view.Room, b.view.Head, b.view.Errors, ctx.Err())
		}
	}
}

// View returns a copy of the bot's present view.
func (b *Bot) View() View {
	v, _ := b.WaitUntil(context.Background(), func(*View) bool { return true })
	return v
}

// EventCount returns how many events the bot has received from the room.
func (b *Bot) EventCount() (n int) {
	b.postAndWait(func() { n, _ = b.tab.Events() })
	return n
}

// WorkCount returns how many messages with work for its engines the bot has received.
func (b *Bot) WorkCount() uint64 { return b.workCount.Load() }

// BreakConnection closes the socket without a handshake. The bot reconnects by itself, as the same tab.
func (b *Bot) BreakConnection() { b.postAndWait(b.breakConnection) }

func (b *Bot) breakConnection() {
	if b.cancelDial != nil {
		b.cancelDial()
	}
	if b.ws != nil {
		_ = b.ws.CloseNow()
	}
}

// Ping sends a ping in addition to those that the relay asks for.
func (b *Bot) Ping() { b.post((*platform)(b).Ping) }

// ReportOnline signals that the network is back, so the bot connects at once.
func (b *Bot) ReportOnline() { b.post(b.tab.NetworkRestored) }

// SwitchToDeadNetwork signals that the network is gone and back, so the bot replaces its socket. No new one ever opens.
func (b *Bot) SwitchToDeadNetwork() {
	b.postAndWait(func() {
		b.isStopped = true
		b.tab.NetworkLost()
		b.tab.NetworkRestored()
	})
}

// Leave leaves the room with a normal close, and ends the bot.
func (b *Bot) Leave() { b.shutDown(b.tab.Leave) }

// Kill ends the bot like a closed tab whose close frame is lost.
func (b *Bot) Kill() { b.shutDown(func() {}) }

// shutDown runs finalCall in the loop, breaks the connection, and waits for the goroutines of the bot.
func (b *Bot) shutDown(finalCall func()) {
	b.postAndWait(func() {
		finalCall()
		b.isStopped = true
		b.breakConnection()
	})
	close(b.quit)
	b.goroutines.Wait()
	b.alarm.Stop()
}

// updateView changes the view, and wakes the callers of WaitUntil.
func (b *Bot) updateView(change func(*View)) {
	b.mu.Lock()
	defer b.mu.Unlock()
	change(&b.view)
	close(b.viewChanged)
	b.viewChanged = make(chan struct{})
}

// platform gives the bot's tab what a browser would give it: a socket and a timer.
type platform Bot

// Connect opens a socket, and reads it.
func (p *platform) Connect(socket uint32, address string) {
	b := (*Bot)(p)
	if b.isStopped {
		return
	}
	ctx, cancel := context.WithCancel(context.Background())
	if b.cancelDial != nil {
		b.cancelDial()
	}
	b.cancelDial = cancel
	b.socketNumber = socket
	b.ws = nil
	b.goroutines.Go(func() {
		defer cancel()
		b.dialAndRead(ctx, socket, address)
	})
}

// dialAndRead opens a socket and reads it until it ends. It reports a failure to the tab.
func (b *Bot) dialAndRead(ctx context.Context, socket uint32, address string) {
	options := &websocket.DialOptions{HTTPClient: b.config.Client, CompressionMode: websocket.CompressionDisabled}
	ws, response, err := websocket.Dial(ctx, address, options)
	if err != nil {
		reason := err.Error()
		if response != nil {
			reason = response.Status
		}
		b.post(func() { b.tab.SocketClosed(socket, closeBroken, reason) })
		return
	}
	ws.SetReadLimit(frame.SizeMax + frame.DiskMax)
	defer func() { _ = ws.CloseNow() }()
	// If the bot ends before its loop sees the socket, nobody would close it, and reading would never end.
	var wasSeen atomic.Bool
	b.postAndWait(func() {
		wasSeen.Store(true)
		b.adoptSocket(ctx, socket, ws)
	})
	if wasSeen.Load() {
		b.readLoop(socket, ws)
	}
}

// adoptSocket gives a new socket to the tab, or closes it if it was canceled meanwhile. It runs in the loop.
func (b *Bot) adoptSocket(ctx context.Context, socket uint32, ws *websocket.Conn) {
	switch {
	case b.socketNumber != socket: // the tab has closed this socket already
		_ = ws.CloseNow()
	case ctx.Err() != nil:
		b.tab.SocketClosed(socket, closeBroken, "it was cut")
		_ = ws.CloseNow()
	default:
		b.ws = ws
		b.tab.SocketOpened(socket)
	}
}

// readLoop passes the relay's messages to the tab until the socket ends.
func (b *Bot) readLoop(socket uint32, ws *websocket.Conn) {
	for {
		kind, data, err := ws.Read(context.Background())
		if err != nil {
			code, reason := closeBroken, err.Error()
			var closeErr websocket.CloseError
			if errors.As(err, &closeErr) {
				code, reason = int(closeErr.Code), closeErr.Reason
			}
			b.post(func() {
				if b.socketNumber == socket {
					b.ws = nil
					b.tab.SocketClosed(socket, code, reason)
				}
			})
			return
		}
		if kind == websocket.MessageText {
			b.post(func() { b.tab.ReceivedText(socket, string(data)) })
			continue
		}
		if frame.HasType(data, &frame.Work{}) {
			b.workCount.Add(1)
		}
		b.post(func() { b.tab.ReceivedBinary(socket, data) })
	}
}

// Send writes to the socket. It ignores errors, since readLoop reports a broken socket.
func (p *platform) Send(data []byte) { p.write(websocket.MessageBinary, data) }

// Ping sends the text message frame.Ping.
func (p *platform) Ping() { p.write(websocket.MessageText, []byte(frame.Ping)) }

func (p *platform) write(kind websocket.MessageType, data []byte) {
	if p.ws != nil {
		_ = p.ws.Write(context.Background(), kind, data)
	}
}

// Close closes the socket; it does not wait for the other side's answer.
func (p *platform) Close(code int) {
	ws, cancelDial := p.ws, p.cancelDial
	p.ws, p.socketNumber = nil, 0
	if ws == nil {
		cancelDial() // the socket is still being opened
		return
	}
	(*Bot)(p).goroutines.Go(func() {
		_ = ws.Close(websocket.StatusCode(code), "")
		cancelDial()
	})
}

// recordFrame records a frame that the tab passes to its page.
func (b *Bot) recordFrame(f frame.Frame, encoded []byte) {
	request, _, err := frame.Decode(encoded)
	b.updateView(func(v *View) {
		if err != nil {
			v.Errors = append(v.Errors, err.Error())
		}
		if request != 0 {
			v.answerByRequest[request] = f
		}

		switch f := f.(type) {
		case frame.ConnStatus:
			v.Connection = f
			if f.State == frame.Lost && b.ws == nil { // The tab also reports a slow ping, but keeps its socket.
				v.DisconnectCount++
			}
		case frame.Joined:
			v.Joined = f
		case frame.OwnerKey:
			v.OwnerKey = f.Key
		case frame.Room:
			v.Room = f
		case frame.Questions:
			v.Questions = f
		case frame.ClosedQuestions:
			v.Results = f
		case frame.Opened:
			v.Opened = f
			v.Actions = nil
			v.ClientResponseCount = 0
			v.OpenCount++
		case frame.Events:
			for i := range f.Events {
				if e := &f.Events[i]; e.Kind == trace.Response && !e.Node.IsNode() {
					v.ClientResponseCount++
				}
			}
		case frame.Head:
			v.Head = f
		case frame.Did:
			v.Actions = append(v.Actions, f)
		}
	})
}

// SetAlarm wakes the tab after some milliseconds.
func (p *platform) SetAlarm(millis int) { p.alarm.Reset(time.Duration(millis) * time.Millisecond) }

// RandomBits returns random bits.
func (p *platform) RandomBits() uint64 { return rand.Uint64() }

// Report records an error of the tab.
func (p *platform) Report(why string) {
	(*Bot)(p).updateView(func(v *View) { v.Errors = append(v.Errors, why) })
}
