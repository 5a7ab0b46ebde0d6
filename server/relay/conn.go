package relay

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/coder/websocket"

	"parley/internal/limit"
	"parley/live/frame"
	"parley/live/room"
)

// conn is one socket. One goroutine reads it and another one writes it.
type conn struct {
	relay         *Relay
	ws            *websocket.Conn
	tcp           *wire // the TCP connection below ws
	clientAddress string
	client        limit.Client
	runner        *runner
	peer          room.Peer // used by the runner only
	wakeWriter    chan struct{}

	mu               sync.Mutex
	queue            []outgoingMessage
	removedSinceCopy int           // messages removed since the array of queue was last copied
	queuedBytes      int           // including the message that is being written
	closure          *room.Closure // the close code and reason; once set, the writer closes the socket after the queue
}

// outgoingMessage is a message in the queue of a connection.
type outgoingMessage struct {
	kind          websocket.MessageType
	data          []byte
	reportWritten bool // send eventWritten to the room after the write (room.Out.ReportDrained)
}

// outgoingOverhead is how many bytes a queued message takes in addition to its data.
const outgoingOverhead = 64

// size returns roughly how many bytes of memory a message takes in a queue.
func (o *outgoingMessage) size() int { return len(o.data) + outgoingOverhead }

func newConn(r *Relay, ws *websocket.Conn, tcp *wire, address string) *conn {
	ws.SetReadLimit(frame.TabSizeMax)
	return &conn{
		relay: r, ws: ws, tcp: tcp, clientAddress: address, client: limit.ClientOf(address),
		wakeWriter: make(chan struct{}, 1),
	}
}

// serve runs the connection until it has ended.
func (c *conn) serve() {
	var writer sync.WaitGroup
	readerDone := make(chan struct{})
	writer.Go(func() { c.writeLoop(readerDone) })
	c.runner.postEvent(connEvent{kind: eventOpened, conn: c})
	ending := c.readLoop()
	c.runner.postEvent(connEvent{kind: eventEnded, conn: c, ending: ending})
	close(readerDone)
	c.close(&room.Closure{}) // the client is gone, so no close frame is sent
	writer.Wait()
	c.dropQueue()
}

// enqueue adds a message to the queue. It returns false if this queue is full, or those of the client or of all clients
// are. A single message may exceed Limits.QueueBytes.
func (c *conn) enqueue(o outgoingMessage) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	limits, all := &c.relay.config.Limits, &c.relay.usage.queuedBytes
	switch bytes := c.queuedBytes + o.size(); {
	case c.closure != nil:
		return true // the message is dropped
	case c.queuedBytes > 0 && bytes > limits.QueueBytes:
		return false
	case bytes <= shortQueueBytes:
		all.Add(c.client, o.size())
	case !all.TryAdd(c.client, o.size(), limits.AllQueueBytes/2, limits.AllQueueBytes):
		return false
	}
	c.queuedBytes += o.size()
	c.queue = append(c.queue, o)
	notify(c.wakeWriter)
	return true
}

// close closes the connection after the queue is written. Without a close code, it closes the TCP connection at
// once. Only the first call has an effect.
func (c *conn) close(closure *room.Closure) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closure != nil {
		return
	}
	c.closure = closure
	if closure.Code == 0 {
		_ = c.tcp.Close()
	} else {
		c.relay.recordClosure(c, closure)
		_ = c.tcp.SetDeadline(time.Now().Add(c.relay.config.Limits.CloseTimeout))
	}
	notify(c.wakeWriter)
}

// abort empties the queue and closes the connection.
func (c *conn) abort(closure *room.Closure) {
	c.close(closure)
	c.dropQueue()
}

// release stops counting a message as queued. The caller holds c.mu.
func (c *conn) release(o *outgoingMessage) {
	c.queuedBytes -= o.size()
	c.relay.usage.queuedBytes.Add(c.client, -o.size())
}

// dropQueue empties the queue of a connection that is closing. A message that is being written counts until the writer
// is done with it.
func (c *conn) dropQueue() {
	c.mu.Lock()
	defer c.mu.Unlock()
	for i := range c.queue {
		c.release(&c.queue[i])
	}
	c.queue = nil
}

// backlog returns how many bytes are queued.
func (c *conn) backlog() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.queuedBytes
}

func (c *conn) isClosing() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.closure != nil
}

// abortAfter returns a timer that aborts the connection. The room gets eventEnded at once, while the client may still
// take some time to read the reason.
func (c *conn) abortAfter(delay time.Duration, closure *room.Closure) *time.Timer {
	return time.AfterFunc(delay, func() {
		c.abort(closure)
		c.runner.postEvent(connEvent{kind: eventEnded, conn: c, ending: room.Dropped})
	})
}

// dequeue waits for the next message of the queue. If the queue is empty and the connection is closing, it returns the
// closure instead.
func (c *conn) dequeue() (outgoingMessage, *room.Closure) {
	for {
		c.mu.Lock()
		if len(c.queue) > 0 {
			o := c.removeFirst()
			c.mu.Unlock()
			return o, nil
		}
		closure := c.closure
		c.mu.Unlock()
		if closure != nil {
			return outgoingMessage{}, closure
		}
		select {
		case <-c.wakeWriter:
		case <-c.runner.ended: // the room has ended before it took this connection's first event
			c.close(c.runner.closure)
		}
	}
}

// removeFirst removes the first message from the queue. It frees the array of a queue that was much longer, because no
// limit counts that memory. The caller holds c.mu.
func (c *conn) removeFirst() outgoingMessage {
	const unusedMin = 64 // a smaller array is not worth a copy
	first := c.queue[0]
	c.queue[0] = outgoingMessage{} // so that its data can be collected
	c.queue = c.queue[1:]
	c.removedSinceCopy++
	if c.removedSinceCopy > max(len(c.queue), unusedMin) {
		c.queue, c.removedSinceCopy = slices.Clone(c.queue), 0
	}
	return first
}

// writeLoop writes the messages of the queue until the connection ends.
func (c *conn) writeLoop(readerDone <-chan struct{}) {
	defer func() { _ = c.ws.CloseNow() }()
	timeout := c.relay.config.Limits.WriteTimeout
	slowTimer := c.abortAfter(timeout, room.CloseTooSlow)
	defer slowTimer.Stop()
	slowTimer.Stop() // it runs only during a write
	for {
		message, closure := c.dequeue()
		if closure != nil {
			c.closeHandshake(closure)
			return
		}
		slowTimer.Reset(timeout)
		err := c.writeMessage(message)
		slowTimer.Stop()
		if err != nil {
			c.awaitReader(readerDone)
			return
		}
		if message.reportWritten {
			go c.runner.postEvent(connEvent{kind: eventWritten, conn: c})
		}
	}
}

// awaitReader gives the reader time to find out how the connection has ended after a failed write. The write may
// have failed just because the user closed the tab.
func (c *conn) awaitReader(readerDone <-chan struct{}) {
	if !c.isClosing() {
		_ = c.tcp.SetReadDeadline(time.Now().Add(c.relay.config.Limits.CloseTimeout))
		<-readerDone
	}
}

// writeMessage writes a message that dequeue has returned, and then stops counting it as queued. If more messages wait,
// a small one is sent together with them.
func (c *conn) writeMessage(o outgoingMessage) error {
	moreFollow := c.backlog() > o.size()
	err := c.tcp.batch(moreFollow, func() error { return c.ws.Write(context.Background(), o.kind, o.data) })
	if err == nil {
		c.relay.metrics.framesOut.Inc()
		c.relay.metrics.bytesOut.Add(len(o.data))
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.release(&o)
	return err
}

// closeHandshake sends the close frame and waits a short time for the answer. A client whose connection is cut at once
// may never see the reason.
func (c *conn) closeHandshake(closure *room.Closure) {
	_ = c.tcp.SetDeadline(time.Now().Add(c.relay.config.Limits.CloseTimeout))
	_ = c.ws.Close(websocket.StatusCode(closure.Code), closure.ShortReason())
}

// readLoop passes messages to the room until the connection ends, and returns how it has ended.
func (c *conn) readLoop() room.Ending {
	timeout := c.relay.config.Limits.IdleTimeout
	idleTimer := c.abortAfter(timeout, room.CloseIdle)
	defer idleTimer.Stop()

	for {
		kind, data, err := c.ws.Read(context.Background())
		switch ending := room.EndingOf(int(websocket.CloseStatus(err))); {
		case ending == room.Closed:
			return ending
		case errors.Is(err, websocket.ErrMessageTooBig):
			// The close handshake reads the rest. With unread bytes, TCP would reset the connection and lose the close frame.
			c.abort(room.CloseLargeFrame)
			return room.Dropped
		case c.isClosing():
			return room.Dropped
		case err != nil:
			return ending
		}

		idleTimer.Reset(timeout)
		c.tcp.creditMessage(len(data))
		c.relay.metrics.framesIn.Inc()
		c.relay.metrics.bytesIn.Add(len(data))

		switch {
		case kind == websocket.MessageBinary:
			c.runner.postEvent(connEvent{kind: eventFrame, conn: c, data: data})
		case string(data) == frame.Ping:
			pong := outgoingMessage{kind: websocket.MessageText, data: []byte(frame.Pong)}
			c.enqueue(pong) // a full queue drops it, and the tab notices that
			c.runner.postEvent(connEvent{kind: eventPing, conn: c})
		default:
			c.abort(room.CloseText)
			return room.Dropped
		}
	}
}
