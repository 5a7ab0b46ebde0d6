package relay

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/coder/websocket"

	"parley/consensus/hosting"
	"parley/server/limit"
	"parley/server/room"
)

// conn is one socket. One goroutine reads it and another one writes it.
type conn struct {
	relay   *Relay
	ws      *websocket.Conn
	raw     *meteredConn // the TCP connection below ws
	address string
	visitor limit.Visitor
	runner  *runner
	peer    room.Peer     // used by the runner only
	wake    chan struct{} // wakes the writer

	pieceBytes int // written since the last whole piece; used by the writer only

	mu          sync.Mutex
	queue       []outgoing
	queuedBytes int           // including the message that is being written
	closing     *room.Closure // set once: the writer closes the socket when the queue is empty
}

// outgoing is a message in a queue.
type outgoing struct {
	kind          websocket.MessageType
	data          []byte
	reportWritten bool // see room.Out.ReportDrained
}

// outgoingOverhead is the memory for a message beside its data, in bytes.
const outgoingOverhead = 64

// size returns roughly how many bytes of memory a message takes in a queue.
func (o *outgoing) size() int { return len(o.data) + outgoingOverhead }

func newConn(r *Relay, ws *websocket.Conn, raw *meteredConn, address string) *conn {
	ws.SetReadLimit(hosting.SizeMax)
	return &conn{relay: r, ws: ws, raw: raw, address: address, visitor: limit.VisitorOf(address), wake: make(chan struct{}, 1)}
}

// serve runs the connection until it has ended.
func (c *conn) serve() {
	var writer sync.WaitGroup
	readerDone := make(chan struct{})
	writer.Go(func() { c.write(readerDone) })
	c.runner.post(event{kind: eventOpened, conn: c})
	c.runner.post(event{kind: c.read(), conn: c})
	close(readerDone)
	c.close(&room.Closure{}) // the client is gone, so it is told nothing
	writer.Wait()
	c.dropQueue()
}

// send adds a message to the queue. It returns false if the queue is full. An empty queue takes a message of any size.
func (c *conn) send(o outgoing) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case c.closing != nil:
	case c.queuedBytes > 0 && c.queuedBytes+o.size() > c.relay.config.Limits.QueueBytes:
		return false
	default:
		c.queue = append(c.queue, o)
		c.addQueued(o.size())
		notify(c.wake)
	}
	return true
}

// close closes the connection after the queue is written. Only the first call counts.
func (c *conn) close(why *room.Closure) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closing != nil {
		return
	}
	c.closing = why
	if why.Code == 0 {
		_ = c.raw.Close()
	} else {
		c.relay.logClosure(c, why)
		_ = c.raw.SetDeadline(time.Now().Add(c.relay.config.Limits.CloseWithin))
	}
	notify(c.wake)
}

// abort empties the queue and closes the connection.
func (c *conn) abort(why *room.Closure) {
	c.close(why)
	c.dropQueue()
}

// cut is like abort, but closes the TCP connection at once. The client gets no reason.
func (c *conn) cut(why *room.Closure) {
	c.abort(why)
	_ = c.raw.Close()
}

// addQueued changes the count of queued bytes, for the connection and for the relay. The caller holds c.mu.
func (c *conn) addQueued(bytes int) {
	c.queuedBytes += bytes
	c.relay.queued.Add(int64(bytes))
}

// dropQueue empties the queue of a connection that is closing. A message that is being written counts until the writer
// is done with it.
func (c *conn) dropQueue() {
	c.mu.Lock()
	defer c.mu.Unlock()
	for i := range c.queue {
		c.addQueued(-c.queue[i].size())
	}
	c.queue = nil
}

func (c *conn) waitingBytes() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.queuedBytes
}

func (c *conn) isClosing() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.closing != nil
}

// abortAfter returns a timer that aborts the connection. The room learns of that at once, while the client may still
// take some time to read the reason.
func (c *conn) abortAfter(delay time.Duration, why *room.Closure) *time.Timer {
	return time.AfterFunc(delay, func() {
		c.abort(why)
		c.runner.post(event{kind: eventBroken, conn: c})
	})
}

// next takes the next message from the queue, and waits if there is none. Without a message, it returns how to close the
// connection.
func (c *conn) next() (outgoing, *room.Closure) {
	for {
		c.mu.Lock()
		if len(c.queue) > 0 {
			o := c.queue[0]
			c.queue[0], c.queue = outgoing{}, c.queue[1:]
			c.mu.Unlock()
			return o, nil
		}
		closing := c.closing
		c.mu.Unlock()
		if closing != nil {
			return outgoing{}, closing
		}
		select {
		case <-c.wake:
		case <-c.runner.ended: // the room has ended before it took this connection's first event
			c.close(c.runner.closure)
		}
	}
}

// write writes the messages of the queue until the connection ends.
func (c *conn) write(readerDone <-chan struct{}) {
	defer func() { _ = c.ws.CloseNow() }()
	within := c.relay.config.Limits.WriteWithin
	slow := c.abortAfter(within, room.CloseTooSlow)
	defer slow.Stop()
	slow.Stop()
	for {
		o, closing := c.next()
		if closing != nil {
			c.closeHandshake(closing)
			return
		}
		slow.Reset(within)
		if c.writeMessage(o) != nil {
			// The write may have failed because the tab was closed. So the reader gets time to find its close frame.
			if slow.Stop(); !c.isClosing() {
				_ = c.raw.SetReadDeadline(time.Now().Add(c.relay.config.Limits.CloseWithin))
				<-readerDone
			}
			return
		}
		slow.Stop()
		c.pace(len(o.data), readerDone)
		if o.reportWritten {
			go c.runner.post(event{kind: eventWritten, conn: c})
		}
	}
}

// writeMessage writes a message that next has returned, and then stops counting its bytes.
func (c *conn) writeMessage(o outgoing) error {
	err := c.ws.Write(context.Background(), o.kind, o.data)
	if err == nil {
		c.relay.metrics.framesOut.Inc()
		c.relay.metrics.bytesOut.Add(len(o.data))
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.addQueued(-o.size())
	return err
}

// messageBytesMin is how many bytes a written message counts for at least, because each costs a system call. A class of
// a hundred still gets 80 messages a second for each tab.
const messageBytesMin = 2 << 10

// pace counts a message of so many bytes that was written. After each whole piece it waits until the visitor may get more,
// or until cancel is closed.
func (c *conn) pace(bytes int, cancel <-chan struct{}) {
	if c.pieceBytes += max(bytes, messageBytesMin); c.pieceBytes < room.PieceSize {
		return
	}
	wait := c.relay.delayNextPiece(c.visitor, c.pieceBytes/room.PieceSize)
	c.pieceBytes %= room.PieceSize
	select {
	case <-time.After(wait):
	case <-cancel:
	}
}

// closeHandshake sends the close frame and waits a short time for the answer. A client whose connection is cut at once
// may never see the reason.
func (c *conn) closeHandshake(why *room.Closure) {
	_ = c.raw.SetDeadline(time.Now().Add(c.relay.config.Limits.CloseWithin))
	_ = c.ws.Close(websocket.StatusCode(why.Code), why.ShortReason())
}

// read passes messages to the room until the connection ends, and returns how it has ended.
func (c *conn) read() eventKind {
	within := c.relay.config.Limits.Idle
	idle := c.abortAfter(within, room.CloseIdle)
	defer idle.Stop()
	for {
		kind, data, err := c.ws.Read(context.Background())
		switch code := websocket.CloseStatus(err); {
		case code == websocket.StatusNormalClosure || code == websocket.StatusGoingAway:
			return eventClosed
		case errors.Is(err, websocket.ErrMessageTooBig):
			c.abort(room.CloseLargeFrame) // the handshake reads the rest, since unread bytes would destroy the close frame
			return eventBroken
		case err != nil || c.isClosing():
			return eventBroken
		}
		c.raw.accept(len(data))
		idle.Reset(within)
		c.relay.metrics.framesIn.Inc()
		c.relay.metrics.bytesIn.Add(len(data))
		switch {
		case kind == websocket.MessageBinary:
			c.runner.post(event{kind: eventFrame, conn: c, data: data})
		case string(data) == hosting.Ping:
			c.send(outgoing{kind: websocket.MessageText, data: []byte(hosting.Pong)}) // a full queue drops it, and the tab notices that
			c.runner.post(event{kind: eventPing, conn: c})
		default:
			c.abort(room.CloseText)
			return eventBroken
		}
	}
}
