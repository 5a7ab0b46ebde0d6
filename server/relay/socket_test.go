package relay

import (
	"context"
	"errors"
	"net"
	"net/http"
	"runtime"
	"strings"
	"testing"
	"time"
	"weak"

	"github.com/coder/websocket"

	"parley/consensus/hosting"
	"parley/server/limit"
	"parley/server/room"
	"parley/server/roomhttp"
)

// TestWhoIsNotLetIn checks the code for each reason why one does not come in.
func TestWhoIsNotLetIn(t *testing.T) {
	b := start(t, Config{Limits: limits(func(l *Limits) { l.Rooms, l.Connections, l.ConnsPerVisitor = 2, 3, 2 }), Origins: []string{"https://friend.example"}})
	id := b.create()
	b.dial("nonsense", nil).closed(hosting.CloseNoRoom, "There is no such room.")
	b.dial(strings.Repeat("a", len(id)), nil).closed(hosting.CloseNoRoom, "There is no such room.")
	one, two := b.dial(id, from("a")), b.dial(id, from("a"))
	one.expect("so far ")
	two.expect("so far ")
	b.dial(id, from("a")).closed(1013, "Your network has")

	for origin, want := range map[string]int{
		"https://elsewhere.example": 403, "null": 403, "https://friend.example.evil.example": 403, "://": 403,
		"https://friend.example": 101, "http" + strings.TrimPrefix(b.url, "ws"): 101,
	} {
		ws, r, err := websocket.Dial(context.Background(), b.url+"/rooms/"+id+"/socket", &websocket.DialOptions{HTTPHeader: http.Header{"Origin": {origin}}})
		if r.StatusCode != want {
			t.Errorf("origin %s: %d, %v", origin, r.StatusCode, err)
		}
		if ws != nil {
			_ = ws.CloseNow()
		}
	}
	r, err := http.Get("http" + strings.TrimPrefix(b.url, "ws") + "/rooms/" + id + "/socket")
	if err != nil || r.StatusCode != http.StatusUpgradeRequired {
		t.Errorf("no upgrade: %v, %v", r, err)
	}
	_ = r.Body.Close()
	b.create()
	if _, err := b.relay.Create(context.Background(), "a client", "script"); !errors.Is(err, roomhttp.ErrFull) {
		t.Errorf("a room too many: %v", err)
	}
	http.DefaultClient.CloseIdleConnections()
}

// A class comes in at once and can reload its pages, and nobody opens connections without end. Others notice nothing.
func TestEnteringIsLimited(t *testing.T) {
	b := start(t, Config{Limits: limits(func(l *Limits) { l.ConnsPerVisitor = 20 })})
	id := b.create()
	for range 40 {
		b.dial("none", from("192.0.2.1")).closed(hosting.CloseNoRoom, "")
	}
	for !strings.Contains(b.log.String(), "opened many connections") {
		_, _, _ = b.dial("none", from("192.0.2.1")).ws.Read(t.Context())
	}
	b.dial(id, from("198.51.100.1")).expect("so far ")
}

// When all connections are taken, a newcomer gets one of whoever has most, until all have the same number.
func TestConnectionsAreShared(t *testing.T) {
	b := start(t, Config{Limits: limits(func(l *Limits) { l.Connections, l.ConnsPerVisitor = 4, 8 })})
	id := b.create()
	for _, client := range []string{"stranger", "stranger", "stranger", "stranger"} {
		b.dial(id, from(client)).expect("so far ")
	}
	b.dial(id, from("stranger")).closed(1013, "The server has as many connections")
	b.dial(id, from("teacher")).expect("so far ")
	b.dial(id, from("pupil")).expect("so far ")
	b.dial(id, from("teacher")).closed(1013, "The server has as many connections")
	b.dial(id, from("second pupil")).expect("so far ")
	b.dial(id, from("late")).closed(1013, "The server has as many connections")
}

// Refused clients that never read the reason keep only a bounded number of sockets open.
func TestRefusalsAreBounded(t *testing.T) {
	b := start(t, Config{})
	for range refusedSocketsMax {
		b.relay.pendingRefusals <- struct{}{}
	}
	if _, _, err := b.dial("none", nil).ws.Read(t.Context()); websocket.CloseStatus(err) != -1 {
		t.Errorf("one socket too many waits for its client: %v", err)
	}
}

// Each handshake lets a client send frames that the relay has to parse. So a visitor gets few of them.
func TestRefusalsHaveARate(t *testing.T) {
	b := start(t, Config{Limits: limits(func(l *Limits) { l.ConnsPerVisitor = 1 })})
	getsReason := func(visitor string) bool {
		_, _, err := b.dial("none", from(visitor)).ws.Read(t.Context())
		return websocket.CloseStatus(err) != -1
	}
	reasons := 0
	for reasons < 1000 && getsReason("stranger") {
		reasons++
	}
	if reasons < 2 || reasons == 1000 || !getsReason("teacher") {
		t.Errorf("a stranger has got %d reasons, or another visitor none", reasons)
	}
}

// No limit finds the queue of an evicted connection. So it is dropped at once, without waiting for the room.
func TestAnEvictedConnectionDropsItsQueue(t *testing.T) {
	r := &Relay{config: Config{Limits: DefaultLimits()}, conns: map[*conn]limit.Visitor{}}
	for range 2 {
		socket, _ := net.Pipe()
		c := &conn{relay: r, tcp: &meteredConn{batchingConn: batchingConn{Conn: socket}}, visitor: limit.VisitorOf("stranger")}
		c.runner, c.evicted = &runner{entry: new(roomEntry)}, make(chan struct{})
		c.enqueue(outgoingMessage{data: make([]byte, 1000)})
		r.conns[c] = c.visitor
		r.usage.connections.Add(c.visitor, 1)
	}
	before := r.queuedBytes.Load()
	if !r.evictConnection(&conn{visitor: limit.VisitorOf("teacher")}) || r.queuedBytes.Load() != before/2 {
		t.Errorf("%d of %d bytes are still queued", r.queuedBytes.Load(), before)
	}
}

// An evicted connection is no longer counted. So it has to end, even if its room takes no events for a long time.
func TestAnEvictedConnectionDoesNotWaitForItsRoom(t *testing.T) {
	b := start(t, Config{Limits: limits(func(l *Limits) { l.Connections = 2 })})
	busy := &runner{relay: b.relay, entry: new(roomEntry), closure: room.CloseNoRoom, ended: make(chan struct{})}
	defer close(busy.ended)
	id := b.create()
	b.relay.mu.Lock()
	b.relay.rooms["busy"] = &roomEntry{id: "busy", runner: busy}
	b.relay.mu.Unlock()
	b.dial("busy", from("stranger"))
	b.dial("busy", from("stranger"))
	var waiting []weak.Pointer[conn]
	b.until(func() bool { return len(b.relay.conns) == 2 })
	b.relay.mu.Lock()
	for c := range b.relay.conns {
		waiting = append(waiting, weak.Make(c))
	}
	b.relay.mu.Unlock()
	b.dial(id, from("teacher")).expect("so far ")
	for deadline := time.Now().Add(20 * time.Second); waiting[0].Value() != nil && waiting[1].Value() != nil; runtime.GC() {
		if time.Now().After(deadline) {
			t.Fatal("both connections of the stranger are still in memory")
		}
	}
}
