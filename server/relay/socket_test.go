package relay

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/coder/websocket"

	"parley/live/frame"
	"parley/server/roomhttp"
)

// TestWhoIsNotLetIn checks the code for each reason why one does not come in.
func TestWhoIsNotLetIn(t *testing.T) {
	b := start(t, Config{Limits: limits(func(l *Limits) { l.Rooms, l.Connections, l.ConnsPerClient = 2, 3, 2 }), Origins: []string{"https://friend.example"}})
	id := b.create()
	b.dial("nonsense", nil).closed(frame.CloseNoRoom, "There is no such room.")
	b.dial(strings.Repeat("a", len(id)), nil).closed(frame.CloseNoRoom, "There is no such room.")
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
	if _, err := b.relay.Create(context.Background(), "a client", "", "script"); !errors.Is(err, roomhttp.ErrFull) {
		t.Errorf("a room too many: %v", err)
	}
	http.DefaultClient.CloseIdleConnections()
}

// A class comes in at once and can reload its pages, and nobody opens connections without end. Others notice nothing.
func TestEnteringIsLimited(t *testing.T) {
	b := start(t, Config{Limits: limits(func(l *Limits) { l.ConnsPerClient = 20 })})
	id := b.create()
	for range 40 {
		b.dial("none", from("192.0.2.1")).closed(frame.CloseNoRoom, "")
	}
	for !strings.Contains(b.log.String(), "opened too many connections") {
		_, _, _ = b.dial("none", from("192.0.2.1")).ws.Read(t.Context())
	}
	b.dial(id, from("198.51.100.1")).expect("so far ")
}

func TestPerClientSocketLimit(t *testing.T) {
	b := start(t, Config{Limits: limits(func(l *Limits) { l.Connections, l.ConnsPerClient = 3, 2 })})
	id := b.create()
	b.dial(id, from("stranger")).expect("so far ")
	b.dial(id, from("stranger")).expect("so far ")
	b.dial(id, from("stranger")).closed(1013, "Your network has reached its connection limit")
	teacher := b.dial(id, from("teacher"))
	teacher.expect("so far ")
	b.dial(id, from("late")).closed(1013, "The server has reached its connection limit")
	_ = teacher.ws.CloseNow()
	b.until(func() bool { return b.relay.usage.connections.Total() == 2 })
	b.dial(id, from("late")).expect("so far ")
}

// Refused clients that never read the reason keep only a bounded number of sockets open.
func TestRefusalsAreBounded(t *testing.T) {
	b := start(t, Config{})
	b.relay.pendingRefusals.TryAcquire(refusedSocketsMax)
	if _, _, err := b.dial("none", nil).ws.Read(t.Context()); websocket.CloseStatus(err) != -1 {
		t.Errorf("one socket too many waits for its client: %v", err)
	}
}

func TestAMisconfiguredProxyIsLogged(t *testing.T) {
	for want, proxy := range map[string]func(*http.Request){
		"the Upgrade header is missing": func(r *http.Request) { r.Header.Del("Upgrade") },
		"send Connection: upgrade":      func(r *http.Request) { r.Header.Set("Connection", "close") },
		"forward the Host header":       func(r *http.Request) { r.Host = "localhost:8080" },
		"":                              func(r *http.Request) { clear(r.Header) }, // a crawler
	} {
		b := start(t, Config{})
		request := httptest.NewRequest(http.MethodGet, "https://parley.example/rooms/x/socket", nil)
		request.Header = http.Header{
			"Upgrade": {"websocket"}, "Connection": {"Upgrade"}, "Origin": {"https://parley.example"}, "Sec-Websocket-Key": {"key"},
		}
		proxy(request)
		b.relay.serveSocket(httptest.NewRecorder(), request)
		if log := b.log.String(); !strings.Contains(log, want) || strings.Contains(log, "WebSocket refused") != (want != "") {
			t.Errorf("the log is %q, want %q", log, want)
		}
	}
}
