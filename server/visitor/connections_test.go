package visitor

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
)

// TestConnections opens more connections than one address may have: the others are refused with a
// sentence, and there is room again when one is closed.
func TestConnections(t *testing.T) {
	c := &Connections{PerVisitorMax: 2, TotalMax: 10}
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
	if !strings.HasPrefix(string(b), "HTTP/1.1 503 ") || !strings.Contains(string(b), "Close some pages of it") {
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
}

// connection notes whether it was closed.
type connection struct{ closed bool }

func (c *connection) Close() error {
	c.closed = true
	return nil
}

// When strangers have taken all connections, a class still gets as many as each of them. Then nobody takes them away.
func TestManyConnections(t *testing.T) {
	c := Connections{PerVisitorMax: 30, TotalMax: 60}
	fill := func(client string) (open []*connection) {
		for conn := new(connection); c.Enter(conn, client); conn = new(connection) {
			open = append(open, conn)
		}
		return open
	}
	strangers := append(fill("192.0.2.1"), fill("203.0.113.1")...)
	class := fill("198.51.100.1")
	isClosed := func(c *connection) bool { return c.closed }
	if len(class) != 20 || slices.ContainsFunc(class, isClosed) || len(slices.DeleteFunc(strangers, isClosed)) != 40 {
		t.Errorf("the class has got %d connections, and all have %d", len(class), len(c.visitorByConn))
	}
	if n := len(fill("192.0.2.1")); n > 0 {
		t.Errorf("a stranger has taken %d connections back", n)
	}
}

// One person with many networks of 56 bits is not many clients.
func TestConnectionsOfANetwork(t *testing.T) {
	c, allowed := Connections{PerVisitorMax: 100, TotalMax: 1000}, 0
	for n := range 256 {
		if c.Enter(new(connection), fmt.Sprintf("2001:db8:0:%x00::/56", n)) {
			allowed++
		}
	}
	if allowed < 100 || allowed > 200 || !c.Enter(new(connection), "192.0.2.1") {
		t.Errorf("a network of 48 bits has %d connections", allowed)
	}
}

// A class behind one address can open more WebSockets than it may have HTTP connections.
func TestAWebSocketDoesNotCount(t *testing.T) {
	c := Connections{PerVisitorMax: 1, TotalMax: 10}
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

// The server reports the end of connections that were refused or evicted, too. That frees no place.
func TestAConnectionLeavesOnce(t *testing.T) {
	c, first := Connections{PerVisitorMax: 1, TotalMax: 10}, new(connection)
	c.Enter(first, "192.0.2.1")
	c.Leave(first)
	c.Leave(first)
	if c.openCounts.Total() != 0 || !c.Enter(new(connection), "192.0.2.1") || c.Enter(new(connection), "192.0.2.1") {
		t.Errorf("the connections count as %+v", c.openCounts)
	}
}

// The browsers of a lecture hall keep their connections open. The next browser gets the place of an idle one.
func TestIdleConnectionsMakeWay(t *testing.T) {
	c, idle, busy := Connections{PerVisitorMax: 2, TotalMax: 10}, new(connection), new(connection)
	for _, conn := range []*connection{idle, busy} {
		c.Enter(conn, "192.0.2.1")
		c.markIdle(conn)
	}
	c.markActive(busy)
	if !c.Enter(new(connection), "192.0.2.1") || !idle.closed {
		t.Error("the idle connection has kept its place")
	}
	if c.Enter(new(connection), "192.0.2.1") || busy.closed || len(c.idleByVisitor) > 0 {
		t.Errorf("a busy connection has lost its place, or these are still idle: %v", c.idleByVisitor)
	}
}

// Many strangers have kept a few connections idle for a while. A class gets all their places, although it then has more than they do.
func TestIdleStrangersKeepNoClassOut(t *testing.T) {
	c := Connections{PerVisitorMax: 30, TotalMax: 30}
	for n := range 30 {
		conn := new(connection)
		c.Enter(conn, fmt.Sprintf("%d.0.0.1", 1+n))
		c.markIdle(conn)
	}
	for _, conns := range c.idleByVisitor {
		for conn, since := range conns {
			conns[conn] = since.Add(-answerTailTime)
		}
	}
	for n := range 30 {
		if !c.Enter(new(connection), "192.0.2.1") {
			t.Fatalf("the class gets only %d connections", n)
		}
	}
}

// The end of a pupil's download is still under way. A stranger who has more cannot close that connection.
func TestAStrangerCutsNoAnswerShort(t *testing.T) {
	c, pupil := Connections{PerVisitorMax: 30, TotalMax: 10}, new(connection)
	c.Enter(pupil, "192.0.2.1")
	c.markIdle(pupil)
	for range 20 {
		c.Enter(new(connection), "203.0.113.1")
	}
	c.Enter(new(connection), "192.0.2.1")    // a classmate
	c.Enter(new(connection), "198.51.100.1") // another address of the stranger
	if pupil.closed {
		t.Error("the pupil's connection is closed")
	}
}
