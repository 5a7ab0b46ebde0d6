// Package bot is a tab without a browser: package tab on a socket of its own, with its
// disks in memory. Bots play rooms in tests, and are the load when a relay is measured.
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

	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/hosting"
	"parley/consensus/hosting/tab"
	"parley/consensus/phrase"
	"parley/consensus/registry"
	"parley/consensus/scenario"
	"parley/consensus/trace"
)

// closeBroken is the code that a browser reports for a connection that ended without a close frame.
const closeBroken = int(websocket.StatusAbnormalClosure)

// Config configures a bot.
type Config struct {
	// URL is the address of the site, such as "http://localhost:8080".
	URL string
	// Room is the ID of the room. Token is that of an earlier Joined, or the room's key, or "" for a newcomer.
	Room, Token, Name string
	// Disks are the bot's storage; nil means empty disks. With the disks of an earlier bot, it is that tab after a
	// reload.
	Disks *tab.Memory
	// Own makes the engines of the files that the bot brings; nil: those that the registry has loaded.
	Own func(id consensus.NodeID, c hosting.Config, file uint64) (consensus.Engine, error)
	// Client makes the connections; nil: http.DefaultClient.
	Client *http.Client
}

// Bot is a tab in a room. Its methods are safe for concurrent use.
type Bot struct {
	c           Config
	tab         *tab.Tab // only loop uses this field and the following ones, up to stopped
	do          chan func()
	quit        chan struct{}
	ended       sync.WaitGroup
	stop        context.CancelFunc // cancels the opening of the socket
	ws          *websocket.Conn    // nil: none is open
	socket      uint32             // the tab's number for the socket
	alarm       *time.Timer
	disks       *tab.Memory
	lastRequest uint32
	stopped     bool // it opens no more connections

	workCount atomic.Uint64

	mu      sync.Mutex
	view    View
	changed chan struct{} // closed at the next change
}

// View is what a bot has received from its room.
type View struct {
	Line    frame.Line
	Joined  frame.Joined
	Room    frame.Room
	Opened  frame.Opened
	Head    frame.Head
	Dids    []frame.Did
	Asked   frame.Questions
	Seen    consensus.NodeSet // the nodes of which the run has events
	Answers int               // how many answers clients have got in the run
	Opens   int               // how often the run was sent from its beginning
	Lost    int               // how often the connection was lost
	Reports []string          // errors that the tab has reported

	answers map[uint32]frame.Frame // by the number of the request
}

// Join starts a bot, which enters a room.
func Join(c Config) *Bot {
	if c.Client == nil {
		c.Client = http.DefaultClient
	}
	if c.Disks == nil {
		c.Disks = new(tab.Memory)
	}
	b := &Bot{c: c, do: make(chan func(), 64), quit: make(chan struct{}), disks: c.Disks, alarm: time.NewTimer(time.Hour), changed: make(chan struct{})}
	b.view.answers = map[uint32]frame.Frame{}
	engines := registry.Engines()
	for i := range engines {
		if engines[i].Name == scenario.OwnEngine && c.Own != nil {
			engines[i].New = c.Own
		}
	}
	b.tab = tab.New((*platform)(b), b.recordFrame, engines)
	b.ended.Go(b.loop)
	b.post(func() {
		b.tab.Join(frame.Join{
			Address: "ws" + strings.TrimPrefix(c.URL, "http") + "/rooms/" + c.Room + "/socket",
			Room:    c.Room, Token: c.Token, Name: c.Name,
		})
	})
	return b
}

// loop makes all calls of the tab, one at a time, until the bot ends.
func (b *Bot) loop() {
	for {
		select {
		case f := <-b.do:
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
	case b.do <- f:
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

// send sends a command to the room, and returns the number of the request.
func (b *Bot) send(f frame.Frame) (request uint32) {
	b.postAndWait(func() {
		b.lastRequest++
		request = b.lastRequest
		b.tab.Ask(request, f)
	})
	return request
}

// Do asks the room for something (Conduct, Load, Act, ActLine) and waits for the answer. It
// returns the sentence of a refusal, "" if it was done.
func (b *Bot) Do(ctx context.Context, f frame.Frame) (why string, err error) {
	answer, err := b.Ask(ctx, f)
	if no, ok := answer.(frame.Refused); ok {
		return phrase.English(no.Why), nil
	}
	return "", err
}

// Ask asks the room for something and returns the answer.
func (b *Bot) Ask(ctx context.Context, f frame.Frame) (frame.Frame, error) {
	request := b.send(f)
	v, err := b.Until(ctx, func(v *View) bool { return v.answers[request] != nil })
	return v.answers[request], err
}

// Sleep lets the bot do nothing until wake is called, as a phone whose screen is off. Its socket stays open.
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
	v.Dids, v.Reports, v.answers = slices.Clone(v.Dids), slices.Clone(v.Reports), maps.Clone(v.answers)
	return v
}

// Until waits until a condition holds for the bot's view, and returns that view.
func (b *Bot) Until(ctx context.Context, holds func(*View) bool) (View, error) {
	for {
		b.mu.Lock()
		if holds(&b.view) {
			defer b.mu.Unlock()
			return b.view.clone(), nil
		}
		changed := b.changed
		b.mu.Unlock()
		select {
		case <-changed:
		case <-ctx.Done():
			b.mu.Lock()
			defer b.mu.Unlock()
			return b.view.clone(), fmt.Errorf("%s waited in vain: line %+v, room %+v, head %+v, reports %q: %w", b.c.Name, b.view.Line, b.view.Room, b.view.Head, b.view.Reports, ctx.Err())
		}
	}
}

// View returns a copy of the bot's present view.
func (b *Bot) View() View {
	v, _ := b.Until(context.Background(), func(*View) bool { return true })
	return v
}

// Events returns how many events of the room have come.
func (b *Bot) Events() (n int) {
	b.postAndWait(func() { n, _ = b.tab.Events() })
	return n
}

// Works returns how many pieces of work have come.
func (b *Bot) Works() uint64 { return b.workCount.Load() }

// Cut breaks the connection. The bot comes back by itself, as the same tab.
func (b *Bot) Cut() { b.postAndWait(b.cut) }

func (b *Bot) cut() {
	if b.stop != nil {
		b.stop()
	}
	if b.ws != nil {
		_ = b.ws.CloseNow()
	}
}

// Ping sends a ping in addition to those that the relay asks for.
func (b *Bot) Ping() { b.post((*platform)(b).Ping) }

// Online tells the bot that the network is back, so it connects at once.
func (b *Bot) Online() { b.post(b.tab.Online) }

// Leave leaves the room in good order, and ends the bot.
func (b *Bot) Leave() { b.end(b.tab.Leave) }

// Die ends the bot as if its machine were switched off.
func (b *Bot) Die() { b.end(func() {}) }

// end calls last in the loop, cuts the connection, and waits for the goroutines of the bot.
func (b *Bot) end(last func()) {
	b.postAndWait(func() {
		last()
		b.stopped = true
		b.cut()
	})
	close(b.quit)
	b.ended.Wait()
	b.alarm.Stop()
}

// updateView changes the view, and wakes the callers of Until.
func (b *Bot) updateView(change func(*View)) {
	b.mu.Lock()
	defer b.mu.Unlock()
	change(&b.view)
	close(b.changed)
	b.changed = make(chan struct{})
}

// platform gives the bot's tab what a browser would give it: a socket, a timer and disks.
type platform Bot

// Connect opens a socket, and reads it.
func (p *platform) Connect(socket uint32, address string) {
	b := (*Bot)(p)
	if b.stopped {
		return
	}
	ctx, cancel := context.WithCancel(context.Background())
	if b.stop != nil {
		b.stop()
	}
	b.stop, b.socket, b.ws = cancel, socket, nil
	b.ended.Go(func() {
		defer cancel()
		ws, r, err := websocket.Dial(ctx, address, &websocket.DialOptions{HTTPClient: b.c.Client, CompressionMode: websocket.CompressionDisabled})
		if err != nil {
			why := err.Error()
			if r != nil {
				why = r.Status
			}
			b.post(func() { b.tab.Closed(socket, closeBroken, why) })
			return
		}
		ws.SetReadLimit(frame.SizeMax + hosting.DiskMax)
		defer func() { _ = ws.CloseNow() }()
		b.post(func() {
			switch {
			case b.socket != socket: // the tab has closed this socket already
			case ctx.Err() != nil:
				b.tab.Closed(socket, closeBroken, "it was cut")
			default:
				b.ws = ws
				b.tab.Opened(socket)
				return
			}
			_ = ws.CloseNow()
		})
		b.read(socket, ws)
	})
}

// read hands what the relay sends to the tab.
func (b *Bot) read(socket uint32, ws *websocket.Conn) {
	for {
		kind, p, err := ws.Read(context.Background())
		if err != nil {
			code, why := closeBroken, err.Error()
			var end websocket.CloseError
			if errors.As(err, &end) {
				code, why = int(end.Code), end.Reason
			}
			b.post(func() {
				if b.socket == socket {
					b.ws = nil
					b.tab.Closed(socket, code, why)
				}
			})
			return
		}
		if kind == websocket.MessageText {
			b.post(func() { b.tab.Said(socket, string(p)) })
			continue
		}
		if !hosting.IsFrame(p) {
			b.workCount.Add(1)
		}
		b.post(func() { b.tab.Received(socket, p) })
	}
}

// Send writes to the socket. If that is broken, its reader finds out.
func (p *platform) Send(data []byte) { p.write(websocket.MessageBinary, data) }

// Ping sends the text message hosting.Ping.
func (p *platform) Ping() { p.write(websocket.MessageText, []byte(hosting.Ping)) }

func (p *platform) write(kind websocket.MessageType, data []byte) {
	if p.ws != nil {
		_ = p.ws.Write(context.Background(), kind, data)
	}
}

// Close closes the socket; it does not wait for the other side's answer.
func (p *platform) Close(code int) {
	ws, stop := p.ws, p.stop
	p.ws, p.socket = nil, 0
	if ws == nil {
		stop() // it is being opened
		return
	}
	(*Bot)(p).ended.Go(func() {
		_ = ws.Close(websocket.StatusCode(code), "")
		stop()
	})
}

// recordFrame records a frame that the tab passes to its page.
func (b *Bot) recordFrame(f frame.Frame, p []byte) {
	request, _, err := frame.Decode(p)
	b.updateView(func(v *View) {
		if err != nil {
			v.Reports = append(v.Reports, err.Error())
		}
		if request != 0 {
			v.answers[request] = f
		}
		switch f := f.(type) {
		case frame.Line:
			v.Line = f
			if f.State == frame.Lost {
				v.Lost++
			}
		case frame.Joined:
			v.Joined = f
		case frame.Room:
			v.Room = f
		case frame.Questions:
			v.Asked = f
		case frame.Opened:
			v.Opened, v.Dids, v.Seen, v.Answers = f, nil, consensus.NodeSet{}, 0
			v.Opens++
		case frame.Events:
			for i := range f.Events {
				if id := f.Events[i].Node; id.IsNode() {
					v.Seen.Add(id)
				} else if f.Events[i].Kind == trace.Answer {
					v.Answers++
				}
			}
		case frame.Head:
			v.Head = f
		case frame.Did:
			v.Dids = append(v.Dids, f)
		}
	})
}

// Alarm wakes the tab after some milliseconds.
func (p *platform) Alarm(after int) { p.alarm.Reset(time.Duration(after) * time.Millisecond) }

// Draw returns random bits.
func (p *platform) Draw() uint64 { return rand.Uint64() }

// Report records an error of the tab.
func (p *platform) Report(why string) {
	(*Bot)(p).updateView(func(v *View) { v.Reports = append(v.Reports, why) })
}

// Load reads a disk, at once.
func (p *platform) Load(ticket uint32, d tab.Disk) { p.tab.Loaded(ticket, p.disks.Load(d), true) }

// Store writes to a disk, at once.
func (p *platform) Store(ticket uint32, d tab.Disk, offset int, data []byte) {
	p.disks.Store(d, offset, data)
	p.tab.Stored(ticket, true)
}

// Discard removes the disks of a room.
func (p *platform) Discard(room string) { p.disks.Discard(room) }
