package visitor

import (
	"io"
	"net"
	"net/http"
	"sync"

	"parley/server/limit"
)

// Connections limits how many HTTP connections each visitor has open. A connection that becomes a
// WebSocket does not count any more.
type Connections struct {
	// PerVisitorMax is how many connections one visitor may have. The networks that contain its address have limits too.
	// At that limit, a new connection replaces an idle one of the same visitor.
	PerClientMax int
	// TotalMax is how many connections all visitors may have together. At that limit, a new connection replaces an
	// idle one, or else one of a visitor who has more than the newcomer.
	TotalMax int

	mu           sync.Mutex
	clientByConn map[io.Closer]limit.Visitor
	idleByClient map[limit.Visitor]map[io.Closer]struct{} // the connections that wait for their next request
	openCounts   limit.Shares
}

// TrackState counts the connections of an http.Server. Use it as the server's ConnState.
func (c *Connections) TrackState(conn net.Conn, state http.ConnState) {
	switch state {
	case http.StateNew:
		if !c.Enter(conn, clientOf(conn.RemoteAddr().String())) {
			refuseConnection(conn)
		}
	case http.StateIdle:
		c.markIdle(conn)
	case http.StateActive:
		c.markActive(conn)
	case http.StateClosed, http.StateHijacked:
		c.Leave(conn)
	}
}

func (c *Connections) markIdle(conn io.Closer) {
	c.mu.Lock()
	defer c.mu.Unlock()
	from, counted := c.clientByConn[conn]
	if !counted {
		return
	}
	if c.idleByClient[from] == nil {
		c.idleByClient[from] = map[io.Closer]struct{}{}
	}
	c.idleByClient[from][conn] = struct{}{}
}

func (c *Connections) markActive(conn io.Closer) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.removeIdle(conn, c.clientByConn[conn])
}

func (c *Connections) removeIdle(conn io.Closer, from limit.Visitor) {
	delete(c.idleByClient[from], conn)
	if len(c.idleByClient[from]) == 0 {
		delete(c.idleByClient, from)
	}
}

// closeIdle closes an idle connection of a visitor, and reports whether there was one. A browser keeps six connections
// open, so fifty browsers behind one router would otherwise use up the limit.
func (c *Connections) closeIdle(client limit.Visitor) bool {
	for conn := range c.idleByClient[client] { // any of them
		c.remove(conn)
		_ = conn.Close()
		return true
	}
	return false
}

// closeAnyIdle closes an idle connection of any visitor, and reports whether there was one.
func (c *Connections) closeAnyIdle() bool {
	for client := range c.idleByClient {
		return c.closeIdle(client)
	}
	return false
}

// Enter counts a connection for the visitor with this address, or returns false if the limits do not allow the connection.
func (c *Connections) Enter(conn io.Closer, client string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	from := limit.VisitorOf(client)
	if c.openCounts.AmountOf(from) >= c.PerClientMax && !c.closeIdle(from) {
		return false
	}
	if len(c.clientByConn) >= c.TotalMax && !c.closeAnyIdle() && !c.evictFor(from) {
		return false
	}
	if c.clientByConn == nil {
		c.clientByConn = map[io.Closer]limit.Visitor{}
		c.idleByClient = map[limit.Visitor]map[io.Closer]struct{}{}
	}
	c.clientByConn[conn] = from
	c.openCounts.Add(from, 1)
	return true
}

// evictFor closes a connection of a visitor who has more than the newcomer, and reports whether there was one.
func (c *Connections) evictFor(newcomer limit.Visitor) bool {
	victim, found := limit.ChooseVictim(&c.openCounts, c.clientByConn, newcomer)
	if !found {
		return false
	}
	c.remove(victim)
	_ = victim.Close()
	return true
}

// Leave stops counting a connection. It ignores one that is not counted.
func (c *Connections) Leave(conn io.Closer) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.remove(conn)
}

func (c *Connections) remove(conn io.Closer) {
	if from, counted := c.clientByConn[conn]; counted {
		delete(c.clientByConn, conn)
		c.removeIdle(conn, from)
		c.openCounts.Add(from, -1)
	}
}

// TooManyConnections is the message for a visitor whose connection is refused.
const TooManyConnections = "Your address has too many connections to this server. Close some pages of it, or try again in a minute."

// refuseConnection writes an error response without waiting for a request, and closes the connection.
func refuseConnection(conn net.Conn) {
	const head = "HTTP/1.1 503 Service Unavailable\r\n" +
		"Content-Type: text/plain; charset=utf-8\r\nRetry-After: 60\r\nConnection: close\r\n\r\n"
	_, _ = io.WriteString(conn, head+TooManyConnections+"\n")
	_ = conn.Close()
}
