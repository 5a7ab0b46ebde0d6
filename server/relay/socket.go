package relay

import (
	"context"
	"net/http"
	"strconv"

	"github.com/coder/websocket"

	"parley/server/room"
	"parley/server/roomhttp"
)

// refusalsMax is how many refused sockets may be open while their clients read the reason. No other limit counts them.
const refusalsMax = 256

// Mount adds the address of the sockets to a mux. Package roomhttp has the other addresses of rooms.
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
		OnPingReceived:     func(context.Context, []byte) bool { return hijacked.conn.countControlFrame() },
		OnPongReceived:     func(context.Context, []byte) { hijacked.conn.countControlFrame() },
	})
	if err != nil {
		return // Accept has answered
	}
	c := newConn(r, ws, hijacked.conn, r.config.Client(request))
	refusal := r.join(c, request.PathValue("id"))
	if refusal == nil {
		return
	}
	r.logClosure(c, refusal)
	select {
	case r.refusals <- struct{}{}:
		c.closeHandshake(refusal)
		<-r.refusals
	default:
		_ = ws.CloseNow()
	}
}

// join lets a new connection into its room, and wakes the room if it sleeps. It returns the reason if it refuses the
// connection.
func (r *Relay) join(c *conn, id string) *room.Closure {
	r.mu.Lock()
	defer r.mu.Unlock()
	e, limits := r.rooms[id], &r.config.Limits
	switch {
	case isClosed(r.stopping):
		return room.CloseRestart
	case r.usage.connections.Of(c.visitor) >= limits.Client:
		return room.CloseVisitorFull
	case r.usage.joins.Take(int64(r.now()), c.visitor, limits.joinRate(), 1) > 0:
		return room.CloseTooOften
	case e == nil:
		return room.CloseNoRoom
	case e.tooLarge:
		return room.CloseTooLarge
	case e.runner == nil && !r.hasMemoryFor(e.Maker):
		return room.CloseNoMemory
	case len(r.conns) >= limits.Connections && !r.evictConnection(c):
		return room.CloseServerFull
	}
	if e.runner == nil {
		r.startRunner(e, nil)
	}
	c.runner, e.entered = e.runner, true
	e.connections++
	r.conns[c] = struct{}{}
	r.usage.connections.Add(c.visitor, 1)
	r.goroutines.Go(func() {
		c.serve()
		r.mu.Lock()
		defer r.mu.Unlock()
		r.leave(c)
	})
	return nil
}

// evictConnection cuts a connection of the visitor who has most, if they have more than the newcomer's visitor and more
// than a quarter of Limits.Client. It reports whether it did. The caller holds r.mu.
func (r *Relay) evictConnection(newcomer *conn) bool {
	shares, victim := &r.usage.connections, newcomer
	for c := range r.conns {
		if shares.Of(c.visitor) > r.config.Limits.Client/4 && shares.More(c.visitor, victim.visitor) {
			victim = c
		}
	}
	if victim == newcomer {
		return false
	}
	_ = victim.raw.Close()
	r.leave(victim)
	return true
}

// leave stops counting a connection. The caller holds r.mu.
func (r *Relay) leave(c *conn) {
	if _, ok := r.conns[c]; ok {
		delete(r.conns, c)
		r.usage.connections.Add(c.visitor, -1)
		c.runner.entry.connections--
		notify(c.runner.wake)
	}
}

// logClosure counts a connection that the relay closes, and logs the reason if it is unusual.
func (r *Relay) logClosure(c *conn, why *room.Closure) {
	r.metrics.set.GetOrCreateCounter(`parley_connections_closed_total{code="` + strconv.Itoa(why.Code) + `"}`).Inc()
	if why.Code != int(websocket.StatusNormalClosure) && why != room.CloseRestart {
		r.config.Log.Info("connection ended", "client", c.address, "code", why.Code, "why", why.Reason)
	}
}
