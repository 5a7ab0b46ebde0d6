package relay

import (
	"bufio"
	"io"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"parley/consensus/hosting"
)

// Pings of WebSocket are answered, but a flood of them ends the connection.
func TestControlFramesAreLimited(t *testing.T) {
	b := start(t, Config{})
	one := b.enter(b.create(), "")
	open, answered := one.ws.CloseRead(t.Context()), 0
	for answered < 10_000 && one.ws.Ping(open) == nil {
		answered++
	}
	if answered < controlRate.Burst || answered == 10_000 {
		t.Errorf("%d pings were answered", answered)
	}
}

// endless is a connection from which any number of bytes can be read.
type endless struct{ net.Conn }

func (endless) Read(p []byte) (int, error) { return len(p), nil }

// Messages are read at once. Bytes that never become a message, such as empty fragments, are read slowly.
func TestOverheadIsLimited(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := &meteredConn{batchingConn: batchingConn{Conn: endless{}}, openedAt: time.Now()}
		buffered := bufio.NewReader(m) // as in coder/websocket
		for size := 1; size <= hosting.SizeMax; size += 97 {
			_, _ = buffered.Discard(frameHeaderBytesMax)
			_, _ = m.readMessage(io.LimitReader(buffered, int64(size)))
		}
		if waited := time.Since(m.openedAt); waited > 0 {
			t.Errorf("messages have waited for %v", waited)
		}
		if _, _ = io.CopyN(io.Discard, m, 80<<10); time.Since(m.openedAt) < time.Minute {
			t.Errorf("80 KiB without a message were read in %v", time.Since(m.openedAt))
		}
	})
}
