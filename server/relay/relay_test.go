package relay

import (
	"bytes"
	"context"
	"errors"
	"strings"
	"testing"

	"parley/internal/tier"
	"parley/live/frame"
	"parley/server/roomhttp"
)

// TestAPanicEndsOneRoomOnly has a room fail: it is put in order, and no other one notices.
func TestAPanicEndsOneRoomOnly(t *testing.T) {
	b := start(t, Config{})
	id, other := b.create(), b.create()
	one, beside := b.enter(id, ""), b.enter(other, "")
	one.say("a")
	one.expect("a")
	one.say("!panic")
	one.closed(1011, "failed")
	beside.say("x")
	beside.expect("x")
	two := b.enter(id, "a")
	two.say("b")
	two.expect("b")
	if log := b.log.String(); !strings.Contains(log, "as it was told") {
		t.Errorf("the log says\n%s", log)
	}
}

// TestExtendedStop checks that those in a room are told, that it is stored, and that nobody comes
// in any more.
func TestExtendedStop(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel() // the relay waits for clients that do not answer
	b := start(t, Config{})
	id := b.create()
	all := make([]*client, 10)
	for i := range all {
		all[i] = b.enter(id, "")
	}
	if err := b.relay.Stop(context.Background()); err != nil {
		t.Error(err)
	}
	for _, c := range all {
		c.closed(1012, "is restarting")
	}
	b.dial(id, nil).closed(1012, "is restarting")
	if _, err := b.relay.Create(context.Background(), "a client", "", "script"); !errors.Is(err, roomhttp.ErrStopping) {
		t.Errorf("a new room: %v", err)
	}
}

// TestMetrics reads the figures.
func TestMetrics(t *testing.T) {
	b := start(t, Config{})
	id := b.create()
	one := b.enter(id, "")
	one.say("a", "!over")
	one.closed(frame.CloseNoRoom, "")
	b.enter(b.create(), "")
	r := bytes.NewBufferString("\n")
	b.relay.WriteMetrics(r)
	for _, line := range []string{
		"parley_rooms_created_total 2", "parley_rooms_ended_total 1", "parley_rooms_kept 1", "parley_rooms_awake 1",
		`parley_connections_closed_total{code="4004"} 1`, "parley_frames_received_total 2",
		"parley_room_store_seconds_count ",
	} {
		if !strings.Contains(r.String(), "\n"+line) {
			t.Errorf("there is no line %q in\n%.2000s", line, r.String())
		}
	}
}

func TestARoomIsWokenWheneverItAsks(t *testing.T) {
	b := start(t, Config{})
	one := b.enter(b.create(), "")
	for range 2 {
		one.say("!wake")
		one.expect("woken")
	}
}
