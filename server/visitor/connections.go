package visitor

import (
	"io"
	"net"
	"net/http"
	"sync"

	"parley/server/limit"
)

// Connections limits how many HTTP connections each client has open. A connection that becomes a
// WebSocket does not count any more.
type Connections struct {
	// Max is how many a client may have; the networks around it have a limit too.
	Max int
	// Total is how many all clients may have. At that limit, a new connection replaces a connection of a client who has
	// more.
	Total int

	mu      sync.Mutex
	clients map[io.Closer]limit.Visitor
	open    limit.Shares
}

// State counts the connections of an http.Server. Use it as its ConnState.
func (c *Connections) State(conn net.Conn, state http.ConnState) {
	switch state {
	case http.StateNew:
		if !c.Enter(conn, clientOf(conn.RemoteAddr().String())) {
			refuseConnection(conn)
		}
	case http.StateClosed, http.StateHijacked:
		c.Leave(conn)
	}
}

// Enter counts a connection for a client, or returns false if the client may not have it.
func (c *Connections) Enter(conn io.Closer, client string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	from := limit.VisitorOf(client)
	if c.open.Of(from) >= c.Max || len(c.clients) >= c.Total && !c.evictFor(from) {
		return false
	}
	if c.clients == nil {
		c.clients = map[io.Closer]limit.Visitor{}
	}
	c.clients[conn] = from
	c.open.Add(from, 1)
	return true
}

// sampleSize is how many connections evictFor compares. A client with many connections is nearly always in the sample.
const sampleSize = 64

// evictFor closes a connection of a client who has more than a newcomer, and reports whether there was one.
func (c *Connections) evictFor(newcomer limit.Visitor) bool {
	var victim io.Closer
	most, seen := newcomer, 0
	for conn, from := range c.clients { // in random order
		if c.open.More(from, most) {
			victim, most = conn, from
		}
		if seen++; seen == sampleSize {
			break
		}
	}
	if victim == nil {
		return false
	}
	c.forget(victim)
	_ = victim.Close()
	return true
}

// Leave stops counting a connection. It ignores one that is not counted.
func (c *Connections) Leave(conn io.Closer) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.forget(conn)
}

func (c *Connections) forget(conn io.Closer) {
	if from, counted := c.clients[conn]; counted {
		delete(c.clients, conn)
		c.open.Add(from, -1)
	}
}

// TooManyConnections is the message for a client whose connection is refused.
const TooManyConnections = "Your address has too many connections to this server. Close some pages of it, or try again in a minute."

// refuseConnection says why, without waiting for a request, and closes the connection.
func refuseConnection(conn net.Conn) {
	const head = "HTTP/1.1 503 Service Unavailable\r\n" +
		"Content-Type: text/plain; charset=utf-8\r\nRetry-After: 60\r\nConnection: close\r\n\r\n"
	_, _ = io.WriteString(conn, head+TooManyConnections+"\n")
	_ = conn.Close()
}
