package relay

import (
	"context"
	"net/http"
	"strconv"

	"github.com/coder/websocket"

	"parley/live/room"
	"parley/server/roomhttp"
)

// refusedSocketsMax is how many refused sockets may stay open while their clients read the reason. No other limit
// counts these sockets.
const refusedSocketsMax = 256

// refusedReadCredit is how many bytes are read from a refused socket: enough for a Hello and a close frame.
const refusedReadCredit = 4 << 10

// Mount registers the WebSocket route in mux. Package roomhttp has the other routes of rooms.
func (r *Relay) Mount(mux *http.ServeMux) { mux.HandleFunc("/rooms/{id}/socket", r.serveSocket) }

// serveSocket answers GET /rooms/ID/socket. It refuses with a close code where it can, since a page cannot read the
// status of a refused upgrade.
func (r *Relay) serveSocket(w http.ResponseWriter, request *http.Request) {
	if !roomhttp.IsUpgrade(request) || !room.AllowsOrigin(request.Header.Get("Origin"), request.Host, r.config.Origins) {
		r.logFailedHandshake(request)
		roomhttp.RefuseSocket.ServeHTTP(w, request)
		return
	}
	hijacked := &hijacker{ResponseWriter: w}
	ws, err := websocket.Accept(hijacked, request, &websocket.AcceptOptions{
		InsecureSkipVerify: true, // the origin is verified above
		OnPingReceived:     func(context.Context, []byte) bool { return hijacked.wire.allowControlFrame() },
		OnPongReceived:     func(context.Context, []byte) { hijacked.wire.allowControlFrame() },
	})
	if err != nil {
		r.logFailedHandshake(request)
		return // Accept has answered
	}
	hijacked.ResponseWriter = nil // otherwise the callbacks would keep the request in memory as long as the socket
	c := newConn(r, ws, hijacked.wire, r.config.ClientAddress(request))
	if refusal := r.admitConn(c, request.PathValue("id")); refusal != nil {
		r.refuseConn(c, refusal)
	}
}

// logFailedHandshake names the likely mistake in the setup of a reverse proxy, which the page cannot see.
func (r *Relay) logFailedHandshake(request *http.Request) {
	if request.Header.Get("Sec-WebSocket-Key") == "" { // unlike Upgrade, this header passes through proxies
		return
	}
	why := "the handshake is invalid: a proxy must use HTTP/1.1 and send Connection: upgrade"
	if !roomhttp.IsUpgrade(request) {
		why = "the Upgrade header is missing: a proxy must forward WebSockets"
	} else if !room.AllowsOrigin(request.Header.Get("Origin"), request.Host, r.config.Origins) {
		why = "Origin matches neither Host nor -origins: a proxy must forward the Host header"
	}
	r.config.Log.Warn("WebSocket refused", "client", r.config.ClientAddress(request), "why", why, "see", "docs/hosting.md")
}

// refuseConn closes a connection that was not admitted. The client gets the reason, unless too many refusals are pending.
func (r *Relay) refuseConn(c *conn, refusal *room.Closure) {
	r.recordClosure(c, refusal)
	if !r.pendingRefusals.TryAcquire(1) {
		_ = c.ws.CloseNow()
		return
	}
	defer r.pendingRefusals.Release(1)
	c.tcp.readCredit.Store(refusedReadCredit)
	c.closeHandshake(refusal)
}

// admitConn adds a new connection to its room, and wakes the room if it sleeps. It returns the reason if it refuses the
// connection.
func (r *Relay) admitConn(c *conn, id string) *room.Closure {
	r.mu.Lock()
	defer r.mu.Unlock()
	limits, e := &r.config.Limits, r.rooms[id]
	switch {
	case isClosed(r.stopping):
		return room.CloseRestart
	case r.usage.connections.Of(c.client) >= limits.ConnsPerClient:
		return room.CloseClientFull
	case r.usage.joins.Take(int64(r.now()), c.client, limits.joinRate(), 1) > 0:
		return room.CloseTooOften
	case e == nil:
		return room.CloseNoRoom
	case e.tooLarge:
		return room.CloseTooLarge
	case e.runner == nil && !r.hasMemoryFor(e.Creator):
		return room.CloseNoMemory
	case r.usage.connections.Total() >= limits.Connections:
		return room.CloseServerFull
	}
	if e.runner == nil {
		r.startRunner(e, nil)
	}
	r.startConn(c, e)
	return nil
}

// startConn counts a connection for a room that is awake, and serves it in a new goroutine. The caller holds r.mu.
func (r *Relay) startConn(c *conn, e *roomEntry) {
	c.runner = e.runner
	e.connCount++
	r.usage.connections.Add(c.client, 1)
	r.goroutines.Go(func() {
		c.serve()
		r.mu.Lock()
		defer r.mu.Unlock()
		e.connCount--
		r.usage.connections.Add(c.client, -1)
		notify(c.runner.wake)
	})
}

// recordClosure counts a connection that the relay closes, and logs the reason if it is unusual.
func (r *Relay) recordClosure(c *conn, closure *room.Closure) {
	r.metrics.set.GetOrCreateCounter(`parley_connections_closed_total{code="` + strconv.Itoa(closure.Code) + `"}`).Inc()
	if closure.Code != int(websocket.StatusNormalClosure) && closure != room.CloseRestart {
		r.config.Log.Info("connection ended", "client", c.clientAddress, "code", closure.Code, "why", closure.Reason)
	}
}
