package relay

import (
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
		m, message := &meteredConn{batchingConn: batchingConn{Conn: endless{}}, openedAt: time.Now()}, make([]byte, hosting.SizeMax)
		for range 1000 {
			_, _ = m.Read(message)
			m.refundMessage(len(message))
		}
		if waited := time.Since(m.openedAt); waited > 0 {
			t.Errorf("messages have waited for %v", waited)
		}
		if _, _ = io.CopyN(io.Discard, m, 512<<10); time.Since(m.openedAt) < time.Minute {
			t.Errorf("512 KiB without a message were read in %v", time.Since(m.openedAt))
		}
	})
}
