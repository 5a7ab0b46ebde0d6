package visitor

import (
	"io"
	"net"
	"net/http"
	"sync"
	"time"

	"parley/server/limit"
)

// Connections limits how many HTTP connections each visitor has open. A connection that becomes a
// WebSocket does not count any more.
type Connections struct {
	// PerVisitorMax is how many connections one visitor may have. The networks that contain its address have limits too.
	// At that limit, a new connection replaces an idle one of the same visitor.
	PerVisitorMax int
	// TotalMax is how many connections all visitors may have together. At that limit, a new connection replaces one
	// that has been idle for a while, or else one of a visitor who has more, or else an idle one of its own visitor.
	TotalMax int

	mu            sync.Mutex
	visitorByConn map[io.Closer]limit.Visitor
	idleByVisitor map[limit.Visitor]map[io.Closer]time.Time // since when connections wait for their next request
	openCounts    limit.Shares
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
	visitor, isCounted := c.visitorByConn[conn]
	if !isCounted {
		return
	}
	if c.idleByVisitor[visitor] == nil {
		c.idleByVisitor[visitor] = map[io.Closer]time.Time{}
	}
	c.idleByVisitor[visitor][conn] = time.Now()
}

func (c *Connections) markActive(conn io.Closer) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.removeIdle(conn, c.visitorByConn[conn])
}

func (c *Connections) removeIdle(conn io.Closer, visitor limit.Visitor) {
	delete(c.idleByVisitor[visitor], conn)
	if len(c.idleByVisitor[visitor]) == 0 {
		delete(c.idleByVisitor, visitor)
	}
}

// closeIdle closes the connection of a visitor that has been idle longest, if that is at least idleMin. It reports whether
// it did. A browser keeps six connections open, so fifty browsers behind one router would otherwise use up the limit.
func (c *Connections) closeIdle(visitor limit.Visitor, idleMin time.Duration) bool {
	var oldest io.Closer
	idleSince := c.idleByVisitor[visitor]
	for conn, since := range idleSince {
		if oldest == nil || since.Before(idleSince[oldest]) {
			oldest = conn
		}
	}
	if oldest == nil || time.Since(idleSince[oldest]) < idleMin {
		return false
	}
	c.remove(oldest)
	_ = oldest.Close()
	return true
}

const (
	// answerTailTime is how long the end of an answer may be under way after its connection has become idle.
	answerTailTime = 5 * time.Second
	// idleSampleSize is how many visitors closeAnyIdle looks at.
	idleSampleSize = 16
)

// closeAnyIdle closes a connection of any visitor that has been idle for answerTailTime, and reports whether it found one.
func (c *Connections) closeAnyIdle() bool {
	sampled := 0
	for visitor := range c.idleByVisitor { // in random order
		if c.closeIdle(visitor, answerTailTime) {
			return true
		}
		if sampled++; sampled == idleSampleSize {
			break
		}
	}
	return false
}

// Enter counts a connection for the visitor with this address, or returns false if the limits do not allow the connection.
func (c *Connections) Enter(conn io.Closer, address string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	visitor := limit.VisitorOf(address)
	if c.openCounts.AmountOf(visitor) >= c.PerVisitorMax && !c.closeIdle(visitor, 0) {
		return false
	}
	if len(c.visitorByConn) >= c.TotalMax && !c.closeAnyIdle() && !c.evictFor(visitor) && !c.closeIdle(visitor, 0) {
		return false
	}
	if c.visitorByConn == nil {
		c.visitorByConn = map[io.Closer]limit.Visitor{}
		c.idleByVisitor = map[limit.Visitor]map[io.Closer]time.Time{}
	}
	c.visitorByConn[conn] = visitor
	c.openCounts.Add(visitor, 1)
	return true
}

// evictFor closes a connection of a visitor who has more than the newcomer, and reports whether there was one.
// It prefers an idle connection of that visitor.
func (c *Connections) evictFor(newcomer limit.Visitor) bool {
	victim, found := limit.ChooseVictim(&c.openCounts, c.visitorByConn, newcomer)
	if found && !c.closeIdle(c.visitorByConn[victim], 0) {
		c.remove(victim)
		_ = victim.Close()
	}
	return found
}

// Leave stops counting a connection. It ignores one that is not counted.
func (c *Connections) Leave(conn io.Closer) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.remove(conn)
}

func (c *Connections) remove(conn io.Closer) {
	if visitor, isCounted := c.visitorByConn[conn]; isCounted {
		delete(c.visitorByConn, conn)
		c.removeIdle(conn, visitor)
		c.openCounts.Add(visitor, -1)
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
