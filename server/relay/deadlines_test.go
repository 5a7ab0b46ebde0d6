package relay

import (
	"bufio"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"runtime"
	"strings"
	"testing"
	"testing/synctest"
	"time"
	"weak"

	"github.com/coder/websocket"

	"parley/live/frame"
)

// pipes connects clients to a relay without a network. Unlike a socket, a pipe works with the fake clock of package
// synctest. It also has no buffer, so a client that does not read blocks the relay's next write.
type pipes struct {
	handler http.Handler

	// Of the latest connection:
	clientEnd, relayEnd net.Conn
	response            weak.Pointer[pipeResponse]
}

func (p *pipes) RoundTrip(r *http.Request) (*http.Response, error) {
	p.clientEnd, p.relayEnd = net.Pipe()
	w := &pipeResponse{httptest.NewRecorder(), p.relayEnd}
	p.response = weak.Make(w)
	go p.handler.ServeHTTP(w, r.Clone(r.Context()))
	synctest.Wait()
	return &http.Response{StatusCode: w.Code, Header: w.Header(), Body: p.clientEnd}, nil
}

type pipeResponse struct {
	*httptest.ResponseRecorder
	conn net.Conn
}

func (w *pipeResponse) Hijack() (net.Conn, *bufio.ReadWriter, error) {
	return w.conn, bufio.NewReadWriter(bufio.NewReader(w.conn), bufio.NewWriter(w.conn)), nil
}

// withFakeClock runs a test against a relay whose time passes only while everybody waits.
func withFakeClock(t *testing.T, c Config, test func(*bench)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		b, handler := startRelay(t, c)
		b.url, b.pipes = "ws://relay", &pipes{handler: handler}
		test(b)
	})
}

// advance moves the fake clock, and lets the relay do everything that is due by then.
func advance(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

// isOpen reports whether the relay has yet to close the latest connection.
func (p *pipes) isOpen() bool {
	synctest.Wait()
	return !errors.Is(p.clientEnd.SetDeadline(time.Time{}), io.ErrClosedPipe)
}

// Neither a room that is slow to respond, nor the time between two messages, counts against a client.
func TestALiveConnectionHasNoDeadline(t *testing.T) {
	l := limits(func(l *Limits) { l.WriteTimeout, l.IdleTimeout = time.Second, 5*time.Second })
	withFakeClock(t, Config{Limits: l}, func(b *bench) {
		id := b.create()
		b.relay.spendEffort(b.relay.rooms[id].Creator, l.effortRate().Burst+2*l.EffortPerSecond)
		one := b.enter(id, "")
		for range 5 {
			advance(2 * time.Second)
			one.say("a")
			one.expect("a")
		}

		runtime.GC()
		if b.pipes.response.Value() != nil {
			b.Error("the connection keeps its HTTP request in memory, where no limit counts it")
		}
	})
}

// The room need not wait while a client that does not read gets its time for the close frame. Then its socket is closed.
func TestAClientThatNeverReadsIsCutOff(t *testing.T) {
	l := DefaultLimits()
	withFakeClock(t, Config{}, func(b *bench) {
		id := b.create()
		other := b.enter(id, "")
		b.dial(id, nil)
		other.expect("one lost")
		if !b.pipes.isOpen() {
			b.Error("the room has waited for the end of the socket")
		}

		advance(l.CloseTimeout)
		if b.pipes.isOpen() || b.relay.usage.connections.Total() != 1 {
			b.Error("the connection has outlived its deadline")
		}
	})
}

// After a failed write, the client's close frame still decides whether its nodes crash, but only if it comes in time.
func TestAFailedWriteWaitsForTheCloseFrame(t *testing.T) {
	for _, sendsClose := range []bool{true, false} {
		withFakeClock(t, Config{}, func(b *bench) {
			id := b.create()
			other, one := b.enter(id, ""), b.enter(id, "")
			_ = b.pipes.relayEnd.SetWriteDeadline(time.Now())
			for range 2 { // the second message stays in the queue
				other.say("a")
				other.expect("a")
				synctest.Wait()
			}

			if sendsClose {
				_ = one.ws.Close(websocket.StatusNormalClosure, "")
				other.expect("one left")
			} else {
				other.expect("one hung up")
			}
			if b.pipes.isOpen() || b.relay.usage.queuedBytes.Total() != 0 {
				b.Error("the connection has left its socket or its queue behind")
			}
		})
	}
}

func TestARefusedClientGetsLittleTimeAndFewBytes(t *testing.T) {
	const hugeFrameHeader = "\x82\xff\x00\x00\x00\x01\x00\x00\x00\x00" + "\x00\x00\x00\x00"
	for _, size := range []int{1, frame.TabSizeMax} {
		withFakeClock(t, Config{Limits: limits(func(l *Limits) { l.CloseTimeout = 2 * time.Second })}, func(b *bench) {
			b.dial("none", nil)
			go func() { _, _ = io.Copy(io.Discard, b.pipes.clientEnd) }()
			read, _ := io.WriteString(b.pipes.clientEnd, hugeFrameHeader+strings.Repeat("x", size))

			advance(2 * time.Second)
			if isOpen := b.pipes.isOpen(); isOpen || read > 2*refusedReadCredit {
				b.Errorf("the relay has read %d bytes; the socket is still open: %v", read, isOpen)
			}
		})
	}
}

// A sleeping room may have to give way to a new one, so it must stay awake while its last tab reloads.
func TestARoomSleepsOnlyAfterItsLastClient(t *testing.T) {
	const sleepAfter = 4 * time.Second
	for name, leave := range map[string]func(*client){
		"hangs up":     func(c *client) { _ = c.ws.CloseNow() },
		"is sent away": func(c *client) { c.say("!close"); c.closed(4006, "") },
	} {
		withFakeClock(t, Config{Limits: limits(func(l *Limits) { l.SleepAfter = sleepAfter })}, func(b *bench) {
			id := b.create()
			one := b.enter(id, "")
			advance(sleepAfter / 2)
			leave(one)

			advance(sleepAfter - time.Millisecond)
			if b.runnerOf(id) == nil {
				b.Errorf("the last client %s, and the room sleeps too early", name)
			}
			b.enter(id, "")
		})
	}
}
