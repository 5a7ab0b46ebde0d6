package main

import (
	"context"
	"errors"
	"net"
	"net/http"
	"sync/atomic"

	"parley/server/sendbuffer"
)

// The head of a request is its request line and its headers. net/http bounds it only in bytes. Thousands of tiny headers
// fit into that limit, and take half a megabyte once they are parsed. A handler cannot check this, because it is never
// called if the head does not end. So the connection counts the parts of the head while they arrive.

// headPartsMax is how many lines, list items and query parameters the head of a request may have. A browser sends about 50.
const headPartsMax = 300

// readBytesMax is how many bytes net/http may read at once. It is small, because a read can reach beyond the end of one
// request into the head of the next, and the parts in those bytes are not counted.
const readBytesMax = 512

var errHeadTooLarge = errors.New("the head of the request has too many parts")

// guardConns wraps l, which must be a TCP listener, so that it accepts guardedConns. It also wraps the hooks ConnState
// and ConnContext of the server.
func guardConns(s *http.Server, l net.Listener) net.Listener {
	originalConnState, originalConnContext := s.ConnState, s.ConnContext
	s.ConnState = func(conn net.Conn, state http.ConnState) {
		conn.(*guardedConn).setState(state)
		if originalConnState != nil {
			originalConnState(conn, state)
		}
	}
	s.ConnContext = func(ctx context.Context, conn net.Conn) context.Context {
		ctx, conn.(*guardedConn).cancelRequests = context.WithCancel(ctx)
		if originalConnContext != nil {
			return originalConnContext(ctx, conn)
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
	sendbuffer.Limit(conn)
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
		// Keep only the count. After a pipelined request, the scanner may have taken a body for the start of a head.
		c.head = headScanner{partCount: c.head.partCount}
	case http.StateHijacked:
		c.isWebSocket.Store(true)
	}
}

// Close also cancels the context of the connection's requests. net/http does not do so while a request's body is unread,
// so a handler that waits in a queue would keep waiting.
func (c *guardedConn) Close() error {
	c.cancelRequests()
	return sendbuffer.Close(c.TCPConn)
}

// Read implements net.Conn.
func (c *guardedConn) Read(p []byte) (int, error) {
	if c.isWebSocket.Load() {
		return c.TCPConn.Read(p)
	}
	if c.head.partCount > headPartsMax { // net/http may read again after an error
		return 0, errHeadTooLarge
	}
	n, err := c.TCPConn.Read(p[:min(len(p), readBytesMax)])
	if !c.expectsHead.Load() {
		return n, err
	}
	hasEnded := c.head.scan(p[:n])
	if c.head.partCount > headPartsMax {
		return 0, errHeadTooLarge
	}
	if hasEnded {
		c.expectsHead.Store(false)
		c.head = headScanner{}
	}
	return n, err
}

// headScanner counts the parts of one head, and finds its end.
type headScanner struct {
	partCount   int
	hasBegun    bool // a non-empty line was seen; empty lines before it do not end the head
	atLineStart bool
}

// scan counts the parts in the next bytes, and reports whether these bytes contain the empty line that ends the head.
func (s *headScanner) scan(data []byte) (hasEnded bool) {
	for _, b := range data {
		switch b {
		case '\r':
			continue
		case '\n':
			if s.atLineStart && s.hasBegun {
				return true
			}
			s.partCount++
		case ',', '&':
			s.partCount++
		}
		s.atLineStart = b == '\n'
		s.hasBegun = s.hasBegun || b != '\n'
	}
	return false
}
