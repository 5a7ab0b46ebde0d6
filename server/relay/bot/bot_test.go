package bot

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/coder/websocket"

	"parley/live/frame"
)

// Load tests rely on DisconnectCount, so it must not depend on the speed of the machine.
func TestASlowPingIsNoDisconnect(t *testing.T) {
	ctx := t.Context()
	ignoresPings := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		ws, err := websocket.Accept(w, r, nil)
		if err != nil {
			return
		}
		defer ws.CloseNow()
		err = ws.Write(ctx, websocket.MessageBinary, frame.Append(nil, 0, frame.Joined{Room: "room", Member: 1, PingMillis: 1}))
		for err == nil {
			_, _, err = ws.Read(ctx)
		}
	}))
	defer ignoresPings.Close()
	b := Join(Config{URL: ignoresPings.URL, Room: "room"})
	defer b.Kill()

	v, err := b.WaitUntil(ctx, func(v *View) bool { return v.Connection.State == frame.Lost })
	if err != nil || v.DisconnectCount != 0 {
		t.Fatalf("got %d disconnects after an unanswered ping: %v", v.DisconnectCount, err)
	}
	b.postAndWait(b.tab.NetworkRestored) // The tab replaces its silent socket.
	if got := b.View().DisconnectCount; got != 1 {
		t.Errorf("got %d disconnects after a closed socket, want 1", got)
	}
}
