package relay

import (
	"net"
	"sync/atomic"
)

// batchingConn sends several small messages with one system call. A tab that joins late gets two messages for each
// action of the run, and a system call for each of them would keep all processors busy.
type batchingConn struct {
	net.Conn
	isBuffering atomic.Bool  // true while batch writes a message that others follow at once
	sendCount   atomic.Int64 // calls of Write that have reached Conn
	buffer      []byte       // needs no lock: the WebSocket library never calls Write concurrently
}

// bufferBytesMax is how many bytes a batchingConn holds back at most.
const bufferBytesMax = 4 << 10

// batch calls write, which writes one message. If moreFollow is true, the message may be held back until the next write.
// batch reports whether a system call was made.
func (b *batchingConn) batch(moreFollow bool, write func() error) (sent bool, err error) {
	sendsBefore := b.sendCount.Load()
	b.isBuffering.Store(moreFollow)
	defer b.isBuffering.Store(false)
	err = write()
	return b.sendCount.Load() > sendsBefore, err
}

// Write holds p back, or sends it after the bytes that were held back.
func (b *batchingConn) Write(p []byte) (int, error) {
	if b.isBuffering.Load() && len(b.buffer)+len(p) <= bufferBytesMax {
		b.buffer = append(b.buffer, p...)
		return len(p), nil
	}
	b.sendCount.Add(1)
	parts := net.Buffers{b.buffer, p}
	b.buffer = nil
	if _, err := parts.WriteTo(b.Conn); err != nil {
		return 0, err
	}
	return len(p), nil
}
