package client

import (
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"
)

// TestConnections opens more connections than one address may have: the others are refused with a
// sentence, and there is room again when one is closed.
func TestConnections(t *testing.T) {
	c := &Connections{PerClientMax: 2, TotalMax: 10, Rate: &Limit{Burst: 4, Every: time.Hour}}
	s := httptest.NewUnstartedServer(http.NotFoundHandler())
	seen := make(chan http.ConnState, 100)
	s.Config.ConnState = func(conn net.Conn, state http.ConnState) {
		c.TrackState(conn, state)
		seen <- state
	}
	s.Start()
	defer s.Close()
	open := func() net.Conn {
		conn, err := net.Dial("tcp", s.Listener.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		for <-seen != http.StateNew {
		}
		return conn
	}
	first, second := open(), open()
	defer second.Close()
	b, _ := io.ReadAll(open())
	if !strings.HasPrefix(string(b), "HTTP/1.1 503 ") || !strings.Contains(string(b), "too many connections") {
		t.Errorf("the third connection gets %q", b)
	}
	for <-seen != http.StateClosed { // of the third
	}
	first.Close()
	for <-seen != http.StateClosed {
	}
	again := open()
	defer again.Close()
	if _, err := io.WriteString(again, "GET / HTTP/1.1\r\nHost: parley.example\r\nConnection: close\r\n\r\n"); err != nil {
		t.Error(err)
	}
	if b, _ := io.ReadAll(again); !strings.HasPrefix(string(b), "HTTP/1.1 404 ") {
		t.Errorf("when there is room again, a connection gets %q", b)
	}
	for <-seen != http.StateClosed {
	}
	if b, _ := io.ReadAll(open()); !strings.HasPrefix(string(b), "HTTP/1.1 503 ") {
		t.Errorf("a connection beyond the rate gets %q", b)
	}
	if n := c.open.Total(); n != 1 {
		t.Errorf("%d connections count, want 1", n)
	}
}

func TestPerClientConnectionLimit(t *testing.T) {
	c := Connections{PerClientMax: 30, TotalMax: 50}
	fill := func(client string) (n int) {
		for c.Enter(client) {
			n++
		}
		return n
	}
	if first, second := fill("192.0.2.1"), fill("192.0.2.2"); first != 30 || second != 20 {
		t.Errorf("two visitors get %d and %d connections", first, second)
	}
	if c.MayKeepAlive("192.0.2.3") {
		t.Error("idle connections may fill a server")
	}
}

// A class behind one address can open more WebSockets than it may have HTTP connections.
func TestAWebSocketDoesNotCount(t *testing.T) {
	c := Connections{PerClientMax: 1, TotalMax: 10, Rate: &Limit{Burst: 3, Every: time.Hour}}
	for n := 1; n <= 3; n++ {
		server, client := net.Pipe()
		go func() {
			c.TrackState(server, http.StateNew)
			c.TrackState(server, http.StateHijacked)
			server.Close()
		}()
		if refusal, _ := io.ReadAll(client); len(refusal) > 0 {
			t.Fatalf("connection %d gets %q", n, refusal)
		}
	}
}
