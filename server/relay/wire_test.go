package relay

import (
	"context"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"

	"github.com/coder/websocket"

	"parley/live/frame"
)

// Pings of WebSocket are answered, but a flood of them ends the connection.
func TestControlFramesAreLimited(t *testing.T) {
	b := start(t, Config{})
	one := b.enter(b.create(), "")
	open, answered := one.ws.CloseRead(t.Context()), 0
	for answered < 10_000 && one.ws.Ping(open) == nil {
		answered++
	}
	if answered < controlFrameBurst || answered == 10_000 {
		t.Errorf("%d pings were answered", answered)
	}
}

func TestPongsAreLimited(t *testing.T) {
	withFakeClock(t, Config{}, func(b *bench) {
		const pong = "\x8a\x80\x00\x00\x00\x00"
		b.enter(b.create(), "")
		_, _ = io.WriteString(b.pipes.clientEnd, strings.Repeat(pong, controlFrameBurst+1))
		if b.pipes.isOpen() {
			b.Error("a flood of pongs has not ended the connection")
		}
	})
}

// Any number of messages is read. Bytes that never become a message, such as empty fragments, end the connection.
func TestEmptyFragmentsEndAConnection(t *testing.T) {
	t.Parallel()
	b := start(t, Config{})
	id := b.create()
	other := b.enter(id, "")
	var socket net.Conn
	dial := func(_ context.Context, network, address string) (_ net.Conn, err error) {
		socket, err = net.Dial(network, address)
		return socket, err
	}
	one := b.dial(id, &websocket.DialOptions{HTTPClient: &http.Client{Transport: &http.Transport{DialContext: dial}}})
	for range 5 {
		largest := strings.Repeat("x", frame.TabSizeMax)
		one.say(largest)
		other.expect(largest)
	}
	const first, continuation = "\x02\x80\x00\x00\x00\x00", "\x00\x80\x00\x00\x00\x00"
	_, _ = io.WriteString(socket, first+strings.Repeat(continuation, readCreditMax/4))
	other.expect("one hung up")
}

// recordingConn keeps what is written to it.
type recordingConn struct {
	net.Conn
	written []byte
}

func (r *recordingConn) Write(p []byte) (int, error) {
	r.written = append(r.written, p...)
	return len(p), nil
}

// Small messages are held back while more follow, and arrive in order.
func TestSmallMessagesAreBatched(t *testing.T) {
	socket := new(recordingConn)
	w, large := newWire(socket), strings.Repeat("x", bufferBytesMax)
	for i, c := range []struct {
		message    string
		moreFollow bool
		sent       string
	}{{"a", true, ""}, {"b", true, ""}, {"c", false, "abc"}, {"d", true, "abc"}, {large, true, "abcd" + large}} {
		_ = w.batch(c.moreFollow, func() error { _, err := io.WriteString(w, c.message); return err })
		if string(socket.written) != c.sent {
			t.Errorf("after message %d, %.10q is sent", i, socket.written)
		}
	}
}
