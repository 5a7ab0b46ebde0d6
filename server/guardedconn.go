package main

import (
	"context"
	"errors"
	"net"
	"net/http"
	"sync/atomic"
)

// net/http bounds the head of a request only in bytes. Thousands of tiny headers fit into these bytes, and take half a
// megabyte once they are parsed. No handler sees a head that never ends, so its parts are counted while they arrive.

// headPartsMax is how many lines, list items and query parameters the head of a request may have. A browser sends about 50.
const headPartsMax = 300

// readBytesMax is how many bytes net/http may read at once. A read can reach beyond the end of one request into the head
// of the next, and those bytes are not counted.
const readBytesMax = 512

var errHeadTooLarge = errors.New("the head of the request has too many parts")

// guardConns returns a listener for a server, whose connections are guardedConns. It adds to the server's ConnState and
// ConnContext.
func guardConns(s *http.Server, l net.Listener) net.Listener {
	nextState, nextContext := s.ConnState, s.ConnContext
	s.ConnState = func(conn net.Conn, state http.ConnState) {
		conn.(*guardedConn).setState(state)
		if nextState != nil {
			nextState(conn, state)
		}
	}
	s.ConnContext = func(ctx context.Context, conn net.Conn) context.Context {
		ctx, conn.(*guardedConn).cancelRequests = context.WithCancel(ctx)
		if nextContext != nil {
			return nextContext(ctx, conn)
		}
		return ctx
	}
	return guardedListener{l.(*net.TCPListener)}
}

type guardedListener struct{ *net.TCPListener }

// Accept implements net.Listener.
func (l guardedListener) Accept() (net.Conn, error) {
	conn, err := l.AcceptTCP()
	if err != nil {
		return nil, err
	}
	return &guardedConn{TCPConn: conn}, nil
}

// guardedConn bounds the memory that one connection can hold. A request with more than headPartsMax parts in its head is
// answered with status 400. When the connection is closed, the context of its request ends.
type guardedConn struct {
	*net.TCPConn
	cancelRequests context.CancelFunc
	expectsHead    atomic.Bool
	isWebSocket    atomic.Bool
	head           headScanner
}

func (c *guardedConn) setState(state http.ConnState) {
	switch state {
	case http.StateNew, http.StateIdle:
		c.expectsHead.Store(true)
		c.head = headScanner{parts: c.head.parts} // after a pipelined head, it may have scanned a body
	case http.StateHijacked:
		c.isWebSocket.Store(true)
	}
}

// Close implements net.Conn. net/http does not notice a closed connection while the body of its request is unread, so
// the handler would go on waiting for its turn.
func (c *guardedConn) Close() error {
	c.cancelRequests()
	return c.TCPConn.Close()
}

// Read implements net.Conn.
func (c *guardedConn) Read(p []byte) (int, error) {
	if c.isWebSocket.Load() {
		return c.TCPConn.Read(p)
	}
	if c.head.parts > headPartsMax { // net/http may read again after an error
		return 0, errHeadTooLarge
	}
	n, err := c.TCPConn.Read(p[:min(len(p), readBytesMax)])
	if !c.expectsHead.Load() {
		return n, err
	}
	hasEnded := c.head.scan(p[:n])
	if c.head.parts > headPartsMax {
		return 0, errHeadTooLarge
	}
	if hasEnded {
		c.expectsHead.Store(false)
		c.head = headScanner{}
	}
	return n, err
}

// headScanner follows the bytes of one head.
type headScanner struct {
	parts       int
	hasBegun    bool // empty lines before a request do not end its head
	atLineStart bool
}

// scan counts the parts in the next bytes, and reports whether they have the empty line that ends the head.
func (s *headScanner) scan(data []byte) (hasEnded bool) {
	for _, b := range data {
		switch b {
		case '\r':
			continue
		case '\n':
			if s.atLineStart && s.hasBegun {
				return true
			}
			s.parts++
		case ',', '&':
			s.parts++
		}
		s.atLineStart = b == '\n'
		s.hasBegun = s.hasBegun || b != '\n'
	}
	return false
}
