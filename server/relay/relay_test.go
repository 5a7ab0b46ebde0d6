package relay

import (
	"bytes"
	"context"
	"errors"
	"strings"
	"sync"
	"testing"
	"time"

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

// TestStop checks that those in a room are told, that the relay does not wait forever for them, and that nobody comes in
// any more.
func TestStop(t *testing.T) {
	withFakeClock(t, Config{}, func(b *bench) {
		id := b.create()
		one := b.enter(id, "")
		b.dial(id, nil) // this one never reads
		var reader sync.WaitGroup
		defer reader.Wait()
		reader.Go(func() { one.closed(1012, "is restarting") })

		ctx, cancel := context.WithTimeout(b.Context(), DefaultLimits().CloseTimeout+time.Second)
		defer cancel()
		if err := b.relay.Stop(ctx); err != nil {
			b.Error(err)
		}

		late := b.dial(id, nil)
		if n := b.relay.usage.connections.Total(); n > 0 {
			b.Errorf("the relay has admitted %d connections", n)
		}
		late.closedNext(1012, "is restarting")
		if _, err := b.relay.Create(b.Context(), "a client", "", "script"); !errors.Is(err, roomhttp.ErrStopping) {
			b.Errorf("a new room: %v", err)
		}
	})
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
