package main

import (
	"errors"
	"net"
	"net/http"
	"sync/atomic"
)

// net/http bounds the head of a request only in bytes. Thousands of tiny headers fit into these bytes, and take half a
// megabyte once they are parsed. No handler sees a head that never ends, so its parts are counted while they arrive.

// headPartsMax is how many lines, list items and query parameters the head of a request may have. A browser sends about 50.
const headPartsMax = 300

var errHeadTooLarge = errors.New("the head of the request has too many parts")

// limitHeads returns a listener for a server. On its connections, a request with more than headPartsMax parts in its
// head is answered with status 400. It adds to the server's ConnState.
func limitHeads(s *http.Server, l net.Listener) net.Listener {
	next := s.ConnState
	s.ConnState = func(conn net.Conn, state http.ConnState) {
		if c, ok := conn.(*headLimitedConn); ok && state != http.StateActive {
			c.expectsHead.Store(state == http.StateNew || state == http.StateIdle)
		}
		if next != nil {
			next(conn, state)
		}
	}
	return headLimitedListener{l}
}

type headLimitedListener struct{ net.Listener }

// Accept implements net.Listener.
func (l headLimitedListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if tcp, ok := conn.(*net.TCPConn); ok {
		return &headLimitedConn{TCPConn: tcp}, nil
	}
	return conn, err
}

// headLimitedConn counts the parts of each head that is read from it. It leaves bodies and WebSockets alone.
type headLimitedConn struct {
	*net.TCPConn
	expectsHead atomic.Bool
	head        headScanner
}

// Read implements net.Conn.
func (c *headLimitedConn) Read(p []byte) (int, error) {
	n, err := c.TCPConn.Read(p)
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
