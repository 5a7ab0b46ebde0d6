package relay

import (
	"net/http"
	"net/http/httptest"
	"strconv"
	"testing"

	"github.com/coder/websocket"
)

// Messages that wait together share system calls, arrive in their order, and cost less than messages that go alone.
func TestSmallMessagesShareSystemCalls(t *testing.T) {
	const messages = 1000
	type totals struct{ systemCalls, cost int }
	written := make(chan totals, 1)
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		hijacked := &hijacker{ResponseWriter: w}
		ws, err := websocket.Accept(hijacked, r, nil)
		if err != nil {
			t.Error(err)
			return
		}
		defer func() { _ = ws.CloseNow() }()
		c, sum := newConn(newAwakeRooms(1000).Relay, ws, hijacked.conn, "192.0.2.1"), 0
		for i := range messages {
			c.enqueue(outgoingMessage{kind: websocket.MessageBinary, data: []byte(strconv.Itoa(i))})
		}
		for range messages {
			message, _ := c.dequeue()
			cost, _ := c.writeMessage(message)
			sum += cost
		}
		written <- totals{int(c.tcp.sendCount.Load()), sum}
	}))
	defer s.Close()
	client, _, err := websocket.Dial(t.Context(), s.URL, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = client.CloseNow() }()
	for i := range messages {
		if _, data, err := client.Read(t.Context()); err != nil || string(data) != strconv.Itoa(i) {
			t.Fatalf("message %d is %q: %v", i, data, err)
		}
	}
	// The messages have about 5 KB with their headers.
	if got, want := <-written, (totals{2, 2*systemCallCostMin + (messages-2)*messageCostMin}); got != want {
		t.Errorf("writing has taken %+v, want %+v", got, want)
	}
}
