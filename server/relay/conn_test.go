package relay

import (
	"context"
	"net"
	"net/http"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"
	"weak"

	"github.com/coder/websocket"

	"parley/internal/limit"
	"parley/live/frame"
	"parley/live/room"
)

// TestRoom carries frames between those who are in a room, in order, and tells of those
// who leave.
func TestRoom(t *testing.T) {
	b := start(t, Config{})
	id, other := b.create(), b.create()
	one := b.enter(id, "")
	one.say("a", "b")
	one.expect("a", "b")
	two := b.enter(id, "ab")
	beside := b.enter(other, "")
	two.say("c")
	one.expect("c")
	two.expect("c")
	if err := one.ws.Write(context.Background(), websocket.MessageText, []byte(frame.Ping)); err != nil {
		t.Fatal(err)
	}
	one.say("!more")
	got := map[string]websocket.MessageType{}
	for range 4 {
		kind, f, err := one.ws.Read(context.Background())
		if err != nil {
			t.Fatal(err)
		}
		got[string(f)] = kind
	}
	if got[frame.Pong] != websocket.MessageText || got["heard"] == 0 || got["piece"] == 0 || got["drained"] == 0 {
		t.Errorf("after a ping and a piece: %v", got)
	}
	_ = two.ws.Close(websocket.StatusNormalClosure, "")
	one.expect("one left")
	three := b.enter(id, "abc")
	_ = three.ws.CloseNow()
	one.expect("one hung up")
	four := b.enter(id, "abc")
	four.say("!close")
	four.expect("bye")
	four.closed(4006, strings.Repeat("é", 123/2))
	beside.say("x")
	beside.expect("x")
}

// TestFramesThatAreNone checks what follows of frames that are too large, or text.
func TestFramesThatAreNone(t *testing.T) {
	t.Parallel() // the relay waits for the end of the large frame
	b := start(t, Config{})
	id := b.create()
	one := b.enter(id, "")
	large := b.enter(id, "")
	go func() {
		_ = large.ws.Write(context.Background(), websocket.MessageBinary, make([]byte, 16<<20))
	}()
	large.closed(1009, "")
	one.expect("one lost")
	text := b.enter(id, "")
	if err := text.ws.Write(context.Background(), websocket.MessageText, []byte("hello")); err != nil {
		t.Fatal(err)
	}
	text.closed(frame.CloseMalformed, "text")
	one.expect("one lost")
	exact := strings.Repeat("y", frame.TabSizeMax)
	one.say(exact)
	one.expect(exact)
}

// A client that does not read is closed when its queue is full, or when a write takes too long. Nobody waits for it, and
// it learns the reason if it reads on in time.
func TestSlowReaders(t *testing.T) {
	b := start(t, Config{Limits: limits(func(l *Limits) { l.QueueBytes, l.WriteTimeout, l.CloseTimeout = 2<<20, time.Hour, time.Hour })})
	id := b.create()
	slow := b.enter(id, "")
	b.enter(id, "").flood("one lost")
	slow.closed(1013, "too slow")

	b = start(t, Config{Limits: limits(func(l *Limits) { l.QueueBytes, l.WriteTimeout = 1<<30, 100*time.Millisecond })})
	slow = b.dial(b.create(), nil)
	slow.say(slices.Repeat([]string{"!much"}, 40)...)
	b.until(func() bool { return strings.Contains(b.log.String(), "too slow") })
}

// TestSilence checks that a connection is ended on which nothing happens.
func TestSilence(t *testing.T) {
	b := start(t, Config{Limits: limits(func(l *Limits) { l.IdleTimeout = 50 * time.Millisecond })})
	b.dial(b.create(), nil).closed(frame.CloseIdle, "idle for too long")
}

// TestTabClosesWhileTheRelayWrites closes a socket as a browser does for a closed tab: it sends the close frame and does not
// wait. Bytes are unread, so the relay's next write fails. The room must still learn that the tab has hung up.
func TestTabClosesWhileTheRelayWrites(t *testing.T) {
	b := start(t, Config{Limits: limits(func(l *Limits) { l.CloseTimeout = time.Hour })})
	const masked, goingAway = "\x00\x00\x00\x00", "\x03\xe9"
	frames := strings.Repeat("\x81"+string([]byte{0x80 | byte(len(frame.Ping))})+masked+frame.Ping, 500) + "\x88\x82" + masked + goingAway
	for range 5 {
		id := b.create()
		other := b.enter(id, "")
		var socket net.Conn
		dial := func(_ context.Context, network, address string) (_ net.Conn, err error) {
			socket, err = net.Dial(network, address)
			return socket, err
		}
		b.dial(id, &websocket.DialOptions{HTTPClient: &http.Client{Transport: &http.Transport{DialContext: dial}}}).expect("so far ")
		if _, err := socket.Write([]byte(frames)); err != nil {
			t.Fatal(err)
		}
		_ = socket.Close()
		other.expect("one hung up")
	}
}

// An empty queue takes any message, and another one takes as much as fits exactly. The relay counts what all queues hold.
func TestTheLimitOfAQueue(t *testing.T) {
	r := &Relay{config: Config{Limits: Limits{QueueBytes: 1000}}}
	overhead := new(outgoingMessage).size()
	for _, sizes := range [][]int{{5000}, {400, 600}} {
		c, total := &conn{relay: r}, 0
		for _, size := range sizes {
			if total > 0 && c.enqueue(outgoingMessage{data: make([]byte, size+1-overhead)}) || !c.enqueue(outgoingMessage{data: make([]byte, size-overhead)}) {
				t.Errorf("a queue of %d bytes does not take exactly %d more", total, size)
			}
			total += size
		}
		if c.enqueue(outgoingMessage{}) || r.usage.queuedBytes.Total() != total {
			t.Errorf("a queue of %d bytes takes more, or counts as %d", total, r.usage.queuedBytes.Total())
		}
		c.dropQueue()
	}
}

// A queue that was long once holds little memory afterwards, even if it never becomes empty.
func TestAQueueShrinks(t *testing.T) {
	c := &conn{queue: make([]outgoingMessage, 30_000)}
	c.queue[0].data = make([]byte, 1000)
	array, data := weak.Make(&c.queue[0]), weak.Make(&c.queue[0].data[0])
	c.removeFirst()
	runtime.GC()
	if data.Value() != nil {
		t.Error("the queue still holds a message that has left it")
	}

	for len(c.queue) > 3 {
		c.removeFirst()
	}
	runtime.GC()
	if array.Value() != nil || cap(c.queue) > 200 {
		t.Errorf("the queue still holds its array, or has a capacity of %d", cap(c.queue))
	}
}

// Clients that do not read fill at most half of all queues for each client. Tabs that keep up still get their messages.
func TestPerClientQueueLimit(t *testing.T) {
	r := &Relay{config: Config{Limits: Limits{QueueBytes: 1 << 20, AllQueueBytes: 4 << 20}}}
	fits := func(v limit.Client, size int) bool {
		return (&conn{relay: r, client: v}).enqueue(outgoingMessage{data: make([]byte, size-outgoingOverhead)})
	}
	var got []bool
	for _, v := range []limit.Client{1, 1, 1, 2, 2, 3} {
		got = append(got, fits(v, 1<<20))
	}
	if !slices.Equal(got, []bool{true, true, false, true, true, false}) || !fits(1, shortQueueBytes) {
		t.Errorf("large messages fit: %v; or a small one does not", got)
	}
}

// The writer of an aborted connection holds its message until the client reads it or the time is over.
func TestAMessageCountsUntilItIsWritten(t *testing.T) {
	socket, _ := net.Pipe()
	c := &conn{relay: &Relay{config: Config{Limits: DefaultLimits()}}, tcp: newWire(socket), wakeWriter: make(chan struct{}, 1)}
	c.enqueue(outgoingMessage{data: make([]byte, 1000)})
	c.enqueue(outgoingMessage{data: make([]byte, 50)})
	beingWritten, _ := c.dequeue()
	c.abort(&room.Closure{})
	if socket.SetDeadline(time.Time{}) == nil {
		t.Error("the socket is still open, so the writer could wait forever")
	}
	afterAbort := c.relay.usage.queuedBytes.Total()

	c.dropQueue() // as the end of every connection does
	c.enqueue(outgoingMessage{data: make([]byte, 7)})
	if atEnd, held := c.relay.usage.queuedBytes.Total(), beingWritten.size(); afterAbort != held || atEnd != held {
		t.Errorf("%d bytes count after the abort and %d at the end, and the writer holds %d", afterAbort, atEnd, held)
	}
}
