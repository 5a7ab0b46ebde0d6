package relay

import (
	"context"
	"net/http"
	"strconv"

	"github.com/coder/websocket"

	"parley/server/limit"
	"parley/server/room"
	"parley/server/roomhttp"
)

// refusedSocketsMax is how many refused sockets may stay open while their clients read the reason. No other limit
// counts these sockets.
const refusedSocketsMax = 256

// Mount registers the WebSocket route in mux. Package roomhttp has the other routes of rooms.
func (r *Relay) Mount(mux *http.ServeMux) { mux.HandleFunc("/rooms/{id}/socket", r.serveSocket) }

// serveSocket answers GET /rooms/ID/socket. It refuses with a close code where it can, since a page cannot read the
// status of a refused upgrade.
func (r *Relay) serveSocket(w http.ResponseWriter, request *http.Request) {
	if !roomhttp.IsUpgrade(request) || !room.AllowsOrigin(request.Header.Get("Origin"), request.Host, r.config.Origins) {
		roomhttp.RefuseSocket.ServeHTTP(w, request)
		return
	}
	hijacked := &hijacker{ResponseWriter: w}
	ws, err := websocket.Accept(hijacked, request, &websocket.AcceptOptions{
		InsecureSkipVerify: true, // the origin is verified above
		OnPingReceived:     func(context.Context, []byte) bool { return hijacked.conn.allowControlFrame() },
		OnPongReceived:     func(context.Context, []byte) { hijacked.conn.allowControlFrame() },
	})
	if err != nil {
		return // Accept has answered
	}
	hijacked.ResponseWriter = nil // otherwise the callbacks would keep the request in memory as long as the socket
	c := newConn(r, ws, hijacked.conn, r.config.ClientAddress(request))
	if refusal := r.admitConn(c, request.PathValue("id")); refusal != nil {
		r.refuseConn(c, refusal)
	}
}

// refuseConn closes a connection that was not admitted. The client gets the reason, unless its visitor was refused too
// often or too many refusals are pending. That takes a handshake, in which the client can make the relay parse frames.
func (r *Relay) refuseConn(c *conn, refusal *room.Closure) {
	r.recordClosure(c, refusal)
	r.mu.Lock()
	wait := r.usage.refusals.Take(int64(r.now()), c.visitor, r.config.Limits.joinRate(), 1)
	r.mu.Unlock()
	if wait > 0 {
		_ = c.ws.CloseNow()
		return
	}
	select {
	case r.pendingRefusals <- struct{}{}:
		c.closeHandshake(refusal)
		<-r.pendingRefusals
	default: // too many refused sockets are open
		_ = c.ws.CloseNow()
	}
}

// admitConn adds a new connection to its room, and wakes the room if it sleeps. It returns the reason if it refuses the
// connection.
func (r *Relay) admitConn(c *conn, id string) *room.Closure {
	r.mu.Lock()
	defer r.mu.Unlock()
	if refusal := r.chargeJoin(c.visitor); refusal != nil {
		return refusal
	}
	e := r.rooms[id]
	switch {
	case e == nil:
		return room.CloseNoRoom
	case e.tooLarge:
		return room.CloseTooLarge
	case e.runner == nil && !r.hasMemoryFor(e.Maker):
		return room.CloseNoMemory
	}
	if len(r.conns) >= r.config.Limits.Connections {
		if evicted := r.evictConnection(c); !evicted {
			return room.CloseServerFull
		}
	}
	if e.runner == nil {
		r.startRunner(e, nil)
	}
	r.startConn(c, e)
	return nil
}

// chargeJoin counts a new connection against a visitor's rate. It returns the reason if the visitor may not connect now.
// The caller holds r.mu.
func (r *Relay) chargeJoin(visitor limit.Visitor) *room.Closure {
	limits := &r.config.Limits
	switch {
	case isClosed(r.stopping):
		return room.CloseRestart
	case r.usage.connections.AmountOf(visitor) >= limits.ConnsPerVisitor:
		return room.CloseVisitorFull
	}
	if wait := r.usage.joins.Take(int64(r.now()), visitor, limits.joinRate(), 1); wait > 0 {
		return room.CloseTooOften
	}
	return nil
}

// startConn counts a connection for a room that is awake, and serves it in a new goroutine. The caller holds r.mu.
func (r *Relay) startConn(c *conn, e *roomEntry) {
	c.runner = e.runner
	e.wasEntered = true
	e.connCount++
	r.conns[c] = c.visitor
	r.usage.connections.Add(c.visitor, 1)
	r.goroutines.Go(func() {
		c.serve()
		r.mu.Lock()
		defer r.mu.Unlock()
		r.removeConn(c)
	})
}

// evictConnection makes space for newcomer: it closes a connection of the visitor who has the most. That visitor must have
// more connections than the newcomer's visitor will have. It reports whether it has closed a connection. The caller
// holds r.mu.
func (r *Relay) evictConnection(newcomer *conn) bool {
	shares := &r.usage.connections
	shares.Add(newcomer.visitor, 1) // so two visitors do not take one connection from each other again and again
	defer shares.Add(newcomer.visitor, -1)
	victim, found := limit.ChooseVictim(shares, r.conns, newcomer.visitor)
	if !found {
		return false
	}
	victim.abortNow(&room.Closure{}) // frees its queue now, because enforceQueueLimit ignores removed connections
	close(victim.evicted)
	r.removeConn(victim)
	return true
}

// removeConn stops counting a connection. A second call does nothing. The caller holds r.mu.
func (r *Relay) removeConn(c *conn) {
	if _, ok := r.conns[c]; ok {
		delete(r.conns, c)
		r.usage.connections.Add(c.visitor, -1)
		c.runner.entry.connCount--
		notify(c.runner.wake)
	}
}

// recordClosure counts a connection that the relay closes, and logs the reason if it is unusual.
func (r *Relay) recordClosure(c *conn, closure *room.Closure) {
	r.metrics.set.GetOrCreateCounter(`parley_connections_closed_total{code="` + strconv.Itoa(closure.Code) + `"}`).Inc()
	if closure.Code != int(websocket.StatusNormalClosure) && closure != room.CloseRestart {
		r.config.Log.Info("connection ended", "client", c.clientAddress, "code", closure.Code, "why", closure.Reason)
	}
}
