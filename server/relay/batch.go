package relay

import (
	"net"
	"sync/atomic"
)

// batchingConn sends several small messages with one system call. A tab that joins late gets two messages for each
// action of the run, and a system call for each of them would keep all processors busy.
type batchingConn struct {
	net.Conn
	holdsBack atomic.Bool  // true while batch writes a message that others follow at once
	sends     atomic.Int64 // calls of Write that have reached Conn
	held      []byte       // needs no lock: the WebSocket library never calls Write concurrently
}

// bufferBytesMax is how many bytes a batchingConn holds back at most.
const heldBytesMax = 4 << 10

// batch calls write, which writes one message. If moreFollow is true, the message may be held back until the next write.
// batch reports whether a system call was made.
func (b *batchingConn) batch(moreFollow bool, write func() error) (sent bool, err error) {
	sendsBefore := b.sends.Load()
	b.holdsBack.Store(moreFollow)
	defer b.holdsBack.Store(false)
	err = write()
	return b.sends.Load() > sendsBefore, err
}

// Write holds p back, or sends it after the bytes that were held back.
func (b *batchingConn) Write(p []byte) (int, error) {
	if b.holdsBack.Load() && len(b.held)+len(p) <= heldBytesMax {
		b.held = append(b.held, p...)
		return len(p), nil
	}
	b.sends.Add(1)
	parts := net.Buffers{b.held, p}
	b.held = nil
	if _, err := parts.WriteTo(b.Conn); err != nil {
		return 0, err
	}
	return len(p), nil
}
