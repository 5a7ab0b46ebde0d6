package relay

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"parley/internal/limit"
	"parley/live/frame"
	"parley/live/room"
	"parley/server/roomhttp"
)

// TestABadScriptTakesNoRoom checks that a refused script is not counted.
func TestABadScriptTakesNoRoom(t *testing.T) {
	b := start(t, Config{Limits: limits(func(l *Limits) { l.Rooms = 1 })})
	for range 3 {
		var wrong *roomhttp.ScriptError
		if _, err := b.relay.Create(context.Background(), "a client", "", "bad"); !errors.As(err, &wrong) {
			t.Errorf("a bad script: %v", err)
		}
	}
	if _, err := b.relay.Create(context.Background(), "a client", "", "panic"); err == nil {
		t.Error("a script that breaks the World: no error")
	}
	b.create()
}

// TestOver checks that a room that has ended is no more.
func TestOver(t *testing.T) {
	b := start(t, Config{Limits: limits(func(l *Limits) { l.Rooms = 1 })})
	id := b.create()
	one := b.enter(id, "")
	one.say("a")
	one.expect("a")
	one.say("!over")
	one.closed(frame.CloseNoRoom, "has ended")
	if names, _ := b.relay.config.Store.Names(); len(names) > 0 {
		t.Error("it is still stored")
	}
	b.dial(id, nil).closed(frame.CloseNoRoom, "There is no such room")
	if _, err := b.relay.Find(context.Background(), id); !errors.Is(err, roomhttp.ErrNotFound) {
		t.Errorf("it is found: %v", err)
	}
	b.create() // there is room for another one
}

// A room that nobody enters is never stored, and goes soon.
func TestARoomThatNobodyEnters(t *testing.T) {
	store := new(full)
	store.is.Store(true)
	b := start(t, Config{Store: store, Limits: limits(func(l *Limits) { l.Rooms, l.Room.UnusedRetention = 1, room.Millisecond })})
	for range 3 {
		b.removed(b.create())
	}
	if log := b.log.String(); strings.Contains(log, "cannot store room") {
		t.Errorf("the log says\n%s", log)
	}
}

// One client cannot take all rooms, not even with the help of a restart. A full relay refuses, and keeps the rooms it has.
func TestPerClientRoomLimit(t *testing.T) {
	c := Config{Store: new(Memory), Limits: limits(func(l *Limits) { l.Rooms, l.RoomsPerClient, l.CloseTimeout = 3, 2, time.Millisecond })}
	b := start(t, c)
	first := b.create()
	b.enter(first, "")
	b.enter(b.create(), "")
	if err := b.relay.Stop(t.Context()); err != nil {
		t.Fatal(err)
	}
	b = start(t, c)
	for _, try := range []struct {
		client string
		want   error
	}{{"a client", roomhttp.ErrClientQuota}, {"teacher", nil}, {"another teacher", roomhttp.ErrFull}} {
		if _, err := b.relay.Create(t.Context(), try.client, "", "script"); !errors.Is(err, try.want) {
			t.Errorf("%s gets %v, want %v", try.client, err, try.want)
		}
	}
	b.enter(first, "")
}

func TestAShortCodeWorksAsLongAsItsRoomExists(t *testing.T) {
	const site = "https://friend.example/course/"
	c := Config{Store: new(Memory), Limits: limits(func(l *Limits) { l.SleepAfter = 0 })}
	b := start(t, c)
	made, _ := b.relay.Create(t.Context(), "a client", site, "script")
	check := func(when, wantID, wantSite string) {
		if id, site, err := b.relay.FindByCode(t.Context(), frame.Code(made.ID)); id != wantID || site != wantSite {
			t.Errorf("%s, the code finds %q at %q, %v", when, id, site, err)
		}
	}
	one := b.enter(made.ID, "")
	one.say("a")
	one.expect("a")
	check("while the room is awake", made.ID, site)
	_ = one.ws.CloseNow()
	b.asleep(made.ID)
	check("while it sleeps", made.ID, site)
	b = start(t, c)
	check("after a restart", made.ID, site)
	one = b.enter(made.ID, "a")
	one.say("!over")
	one.closed(frame.CloseNoRoom, "has ended")
	check("after its end", "", "")
}

func TestDisposableRoomsGiveWay(t *testing.T) {
	c := Config{Store: new(Memory), Limits: limits(func(l *Limits) { l.Rooms, l.RoomsPerClient, l.SleepAfter = 5, 4, 0 })}
	b := start(t, c)
	abandon := func(client, record string) string {
		made, err := b.relay.Create(t.Context(), client, "", "script")
		if err != nil {
			t.Fatal(err)
		}
		one := b.enter(made.ID, "")
		one.say(record)
		one.expect(record)
		_ = one.ws.CloseNow()
		b.asleep(made.ID)
		return made.ID
	}
	foreign := abandon("home", "solo")
	abandon("school", "class")
	occupied, older := abandon("school", "solo"), abandon("school", "solo")
	b = start(t, c) // a restart
	newer := abandon("school", "solo")
	b.enter(occupied, "solo")
	for i, try := range []struct {
		client, removes string
		want            error
	}{
		{"school", older, nil}, {"school", newer, nil}, {"school", "", roomhttp.ErrClientQuota},
		{"college", foreign, nil}, {"college", "", roomhttp.ErrFull},
	} {
		if _, err := b.relay.Create(t.Context(), try.client, "", "script"); !errors.Is(err, try.want) {
			t.Errorf("request %d gets %v, want %v", i, err, try.want)
		}
		if _, err := b.relay.Find(t.Context(), try.removes); err == nil {
			t.Errorf("request %d did not remove the room that was empty longest", i)
		}
	}
}

// A client at its quota loses its oldest disposable room even if the relay has space, and is no longer charged for it.
func TestARoomThatGivesWayStopsCounting(t *testing.T) {
	r, creator := newAwakeRooms(1<<20), limit.ClientOf("school")
	quota := r.config.Limits.RoomsPerClient
	var entries []*roomEntry
	for i := range quota {
		e := r.open("school", 1).entry
		e.runner, e.Disposable, e.Saved = nil, true, room.RealTime(i)
		entries = append(entries, e)
	}

	if err := r.admitRoom(creator); err != nil || r.rooms[entries[0].id] != nil {
		t.Errorf("the oldest room has not given way: %v", err)
	}
	if rooms, bytes := r.usage.rooms.Of(creator), r.usage.memory.Of(creator); rooms != quota-1 || bytes != quota-1 {
		t.Errorf("the client is charged for %d rooms and %d bytes, want %d of each", rooms, bytes, quota-1)
	}
}

// Scripts are loaded one at a time. A client that hangs up while it waits does not get around that.
func TestACanceledRequestCreatesNoRoom(t *testing.T) {
	b := start(t, Config{})
	b.relay.creating.TryAcquire(1)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := b.relay.Create(ctx, "a client", "", "script"); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v", err)
	}
}
