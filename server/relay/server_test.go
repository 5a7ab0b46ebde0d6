package relay

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/coder/websocket"

	"parley/live/frame"
	"parley/live/room"
)

// bench is a relay of echo rooms behind a server.
type bench struct {
	*testing.T
	relay *Relay
	url   string // ws://…
	pipes *pipes // nil if the clients use sockets
	log   *syncBuffer
}

type syncBuffer struct {
	mu sync.Mutex
	b  bytes.Buffer
}

func (s *syncBuffer) Write(b []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.b.Write(b)
}

func (s *syncBuffer) String() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.b.String()
}

func start(t *testing.T, c Config) *bench {
	t.Helper()
	b, handler := startRelay(t, c)
	s := httptest.NewServer(handler)
	t.Cleanup(s.Close)
	b.url = "ws" + strings.TrimPrefix(s.URL, "http")
	return b
}

func startRelay(t *testing.T, c Config) (*bench, http.Handler) {
	t.Helper()
	b := &bench{T: t, log: new(syncBuffer)}
	c.Log = slog.New(slog.NewTextHandler(b.log, nil))
	c.ClientAddress = func(r *http.Request) string { return r.Header.Get("X-Client") }
	c.Limits, c.Store = cmp.Or(c.Limits, DefaultLimits()), cmp.Or[Store](c.Store, new(Memory))
	var err error
	if b.relay, err = New(c); err != nil {
		t.Fatal(err)
	}
	b.relay.newRoom = func(c room.Config, id, script, _ string, now room.RealTime) (logic, error) {
		switch script {
		case "bad":
			return nil, errors.New("it is bad")
		case "panic":
			panic("as it was told")
		}
		e := &echo{peers: map[room.Peer]bool{}, code: frame.Code(id)}
		if c.Limits.UnusedRetention < room.Second {
			e.enter = now + c.Limits.UnusedRetention
			e.record, e.dirty = []byte(script), true // a real room has a record from the start
		}
		return e, nil
	}
	b.relay.restoreRoom = func(c room.Config, _ string, record []byte, _ room.RealTime) (logic, error) {
		switch string(record) {
		case "damaged":
			return nil, errors.New("it is damaged")
		case "large":
			return nil, room.ErrTooLarge
		case "endless":
			for memory := 0; c.OnRestoreProgress(0, memory); memory += 1 << 20 {
			}
			return nil, room.ErrTooLarge
		}
		return &echo{peers: map[room.Peer]bool{}, record: record}, nil
	}
	mux := http.NewServeMux()
	b.relay.Mount(mux)
	t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		defer cancel()
		if err := b.relay.Stop(ctx); err != nil {
			t.Error(err)
		}
	})
	return b, mux
}

func (b *bench) create() string {
	b.Helper()
	made, err := b.relay.Create(context.Background(), "a client", "", "script")
	if err != nil {
		b.Fatal(err)
	}
	return made.ID
}

// client is a connection of a test.
type client struct {
	*testing.T
	ws *websocket.Conn
}

func (b *bench) dial(id string, o *websocket.DialOptions) *client {
	b.Helper()
	if b.pipes != nil {
		o = &websocket.DialOptions{HTTPClient: &http.Client{Transport: b.pipes}}
	}
	ws, _, err := websocket.Dial(context.Background(), b.url+"/rooms/"+id+"/socket", o)
	if err != nil {
		b.Fatal(err)
	}
	ws.SetReadLimit(-1)
	b.Cleanup(func() { _ = ws.CloseNow() })
	return &client{b.T, ws}
}

// enter comes into a room, where so much has been said.
func (b *bench) enter(id, said string) *client {
	b.Helper()
	c := b.dial(id, nil)
	c.expect("so far " + said)
	return c
}

func (c *client) say(words ...string) {
	c.Helper()
	for _, w := range words {
		if err := c.ws.Write(context.Background(), websocket.MessageBinary, []byte(w)); err != nil {
			c.Fatal(err)
		}
	}
}

func (c *client) expect(words ...string) {
	c.Helper()
	for _, want := range words {
		_, got, err := c.ws.Read(context.Background())
		if err != nil {
			c.Fatalf("waited for %q: %v", want, err)
		}
		if string(got) != want {
			c.Fatalf("heard %.80q, want %q", got, want)
		}
	}
}

// closed reads until the connection ends, and holds with which code and words.
func (c *client) closed(code int, says string) {
	c.Helper()
	for {
		_, _, err := c.ws.Read(context.Background())
		if err == nil {
			continue
		}
		var end websocket.CloseError
		if !errors.As(err, &end) || int(end.Code) != code || !strings.Contains(end.Reason, says) {
			c.Errorf("the connection ended with %v, want %d and %q", err, code, says)
		}
		return
	}
}

// closedNext is like closed, but no frame may come first. Frames arrive in order, so this shows that none was sent.
func (c *client) closedNext(code int, says string) {
	c.Helper()
	if _, f, err := c.ws.Read(context.Background()); err == nil {
		c.Fatalf("heard %.80q, want the end of the connection", f)
	} else if int(websocket.CloseStatus(err)) != code || !strings.Contains(err.Error(), says) {
		c.Errorf("the connection ended with %v, want %d and %q", err, code, says)
	}
}

// until waits until something is true. It calls is with the lock of the relay.
func (b *bench) until(is func() bool) {
	for done := false; !done; runtime.Gosched() {
		b.relay.mu.Lock()
		done = is()
		b.relay.mu.Unlock()
	}
}

// flood has everybody be sent much until the word comes.
func (c *client) flood(until string) {
	c.Helper()
	for {
		c.say("!much")
		for large := 0; large < 8; {
			_, f, err := c.ws.Read(context.Background())
			if err != nil {
				c.Fatal(err)
			}
			if string(f) == until {
				return
			}
			large++
		}
	}
}

// removed waits until a room is gone.
func (b *bench) removed(id string) { b.until(func() bool { return b.relay.rooms[id] == nil }) }

// asleep waits until a room has left the memory.
func (b *bench) asleep(id string) { b.until(func() bool { return b.relay.rooms[id].runner == nil }) }

// runnerOf returns the runner of a room, or nil if it sleeps.
func (b *bench) runnerOf(id string) *runner {
	b.relay.mu.Lock()
	defer b.relay.mu.Unlock()
	return b.relay.rooms[id].runner
}

// limits returns the default limits with a change.
func limits(change func(*Limits)) Limits {
	l := DefaultLimits()
	change(&l)
	return l
}

// from returns the options for a connection from an address.
func from(client string) *websocket.DialOptions {
	return &websocket.DialOptions{HTTPHeader: http.Header{"X-Client": {client}}}
}
