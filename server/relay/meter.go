package relay

import (
	"bufio"
	"net"
	"net/http"
	"sync"
	"time"

	"parley/server/limit"
)

// hijacker remembers the connection below a WebSocket, so that the relay can set deadlines on it. While the library
// closes a socket, it would otherwise wait forever for the rest of a frame.
type hijacker struct {
	http.ResponseWriter
	conn *meteredConn
}

// socketBuffer is how many bytes the kernel may hold for a client that does not read. That is enough for 2 MB a second
// to a client that is 100 ms away.
const socketBuffer = 256 << 10

// Hijack implements http.Hijacker, and wraps the connection in a meteredConn.
func (h *hijacker) Hijack() (net.Conn, *bufio.ReadWriter, error) {
	conn, buffers, err := http.NewResponseController(h.ResponseWriter).Hijack()
	if tcp, ok := conn.(*net.TCPConn); ok {
		_ = tcp.SetWriteBuffer(socketBuffer)
	}
	h.conn = &meteredConn{Conn: conn, opened: time.Now()}
	return h.conn, buffers, err
}

// meteredConn limits what a client sends beside its messages, since no room sees that: control frames of WebSocket, empty
// fragments, and whatever comes while the socket is being closed.
type meteredConn struct {
	net.Conn
	opened time.Time

	mu             sync.Mutex
	bytes, control limit.Bucket
}

// overheadRate counts the bytes beside messages, and controlRate counts pings and pongs. Browsers send no pings, and
// proxies send few.
var overheadRate, controlRate = limit.PerSecond(64<<10, 1<<20), limit.PerSecond(1, 20)

// frameHeaderMax is the largest size of the header of a WebSocket frame, in bytes.
const frameHeaderMax = 14

// Read counts the bytes that it reads, and waits if there were too many.
func (m *meteredConn) Read(p []byte) (int, error) {
	n, err := m.Conn.Read(p)
	m.mu.Lock()
	now := int64(time.Since(m.opened))
	m.bytes.Spend(now, overheadRate, n)
	wait := m.bytes.Take(now, overheadRate, 0)
	m.mu.Unlock()
	time.Sleep(time.Duration(wait))
	return n, err
}

// accept takes a message out of the count, since the room has limits for it.
func (m *meteredConn) accept(size int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.bytes.Give(overheadRate, frameHeaderMax+size)
}

// countControlFrame counts a ping or a pong of WebSocket. If there were too many, it cuts the connection and returns false.
func (m *meteredConn) countControlFrame() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.control.Take(int64(time.Since(m.opened)), controlRate, 1) > 0 {
		_ = m.Close()
		return false
	}
	return true
}
