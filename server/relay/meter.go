package relay

import (
	"bufio"
	"io"
	"net"
	"net/http"
	"sync"
	"time"

	"parley/server/limit"
)

// hijacker remembers the connection below a WebSocket, so that the relay can set deadlines on it. Without deadlines,
// coder/websocket can wait forever for the rest of a frame while it closes a socket.
type hijacker struct {
	http.ResponseWriter
	conn *meteredConn
}

// socketBufferBytes is how many bytes the kernel may hold for a client that does not read. That is enough for 2 MB a second
// to a client that is 100 ms away.
const socketBufferBytes = 256 << 10

// Hijack implements http.Hijacker, and wraps the connection in a meteredConn.
func (h *hijacker) Hijack() (net.Conn, *bufio.ReadWriter, error) {
	conn, buffers, err := http.NewResponseController(h.ResponseWriter).Hijack()
	if tcp, ok := conn.(interface{ SetWriteBuffer(bytes int) error }); ok {
		_ = tcp.SetWriteBuffer(socketBufferBytes)
	}
	h.conn = &meteredConn{batchingConn: batchingConn{Conn: conn}, openedAt: time.Now()}
	if err == nil {
		err = buffers.Flush()
		buffers.Writer.Reset(h.conn)
	}
	return h.conn, buffers, err
}

// meteredConn limits client traffic that never reaches a room: control frames of WebSocket, empty fragments, and
// data that arrives while the socket is being closed.
type meteredConn struct {
	batchingConn
	openedAt time.Time

	mu                            sync.Mutex
	overheadBucket, controlBucket limit.Bucket
}

var (
	overheadRate = limit.PerSecond(1<<10, 3*readBytesMax) // bytes that are not part of a message
	controlRate  = limit.PerSecond(1, 20)                 // pings and pongs; browsers send no pings, and proxies send few
)

// readBytesMax is the most that is read at once. A byte counts as overhead until it turns out to be part of a message.
// Until then it is in the buffer of coder/websocket or in that of the caller, so the burst has to cover both.
const readBytesMax = 4 << 10

// frameHeaderBytesMax is the size of the largest header of a WebSocket frame (RFC 6455, section 5.2).
const frameHeaderBytesMax = 14

// Read counts the bytes that it reads, and waits if they exceed overheadRate.
func (m *meteredConn) Read(p []byte) (int, error) {
	n, err := m.Conn.Read(p[:min(len(p), readBytesMax)])
	m.mu.Lock()
	wait := m.overheadBucket.Spend(int64(time.Since(m.openedAt)), overheadRate, n)
	m.mu.Unlock()
	time.Sleep(time.Duration(wait))
	return n, err
}

// readMessage reads a whole message, and gives back the tokens that Read has spent on it. The room has its own limits for
// messages.
func (m *meteredConn) readMessage(message io.Reader) ([]byte, error) {
	m.refund(frameHeaderBytesMax)
	return io.ReadAll(refundingReader{message, m})
}

func (m *meteredConn) refund(bytes int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.overheadBucket.Refund(overheadRate, bytes)
}

// refundingReader reads the payload of a message, and refunds it at once.
type refundingReader struct {
	payload io.Reader
	conn    *meteredConn
}

func (r refundingReader) Read(p []byte) (int, error) {
	n, err := r.payload.Read(p[:min(len(p), readBytesMax)])
	r.conn.refund(n)
	return n, err
}

// allowControlFrame counts a WebSocket ping or pong. If there were too many, it closes the connection and returns false.
func (m *meteredConn) allowControlFrame() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.controlBucket.Take(int64(time.Since(m.openedAt)), controlRate, 1) > 0 {
		_ = m.Close()
		return false
	}
	return true
}
