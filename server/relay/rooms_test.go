package relay

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"parley/consensus/frame"
	"parley/consensus/hosting"
	"parley/server/limit"
	"parley/server/room"
	"parley/server/roomhttp"
)

// TestABadScriptTakesNoRoom checks that a refused script is not counted.
func TestABadScriptTakesNoRoom(t *testing.T) {
	b := start(t, Config{Limits: limits(func(l *Limits) { l.Rooms = 1 })})
	for range 3 {
		var wrong *roomhttp.ScriptError
		if _, err := b.relay.Create(context.Background(), "a client", "bad"); !errors.As(err, &wrong) {
			t.Errorf("a bad script: %v", err)
		}
	}
	if _, err := b.relay.Create(context.Background(), "a client", "panic"); err == nil {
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
	one.closed(hosting.CloseNoRoom, "has ended")
	if names, _ := b.relay.config.Store.Names(); len(names) > 0 {
		t.Error("it is still stored")
	}
	b.dial(id, nil).closed(hosting.CloseNoRoom, "There is no such room")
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
	if log := b.log.String(); strings.Contains(log, "cannot be stored") {
		t.Errorf("the log says\n%s", log)
	}
}

// TestPlacesAreShared checks that whoever makes rooms without end, from as many addresses as one person can have, loses their own
// rooms, and that nobody else is refused.
func TestPlacesAreShared(t *testing.T) {
	b := start(t, Config{Limits: limits(func(l *Limits) { l.Rooms = 100 })})
	create := func(client string) (string, error) {
		made, err := b.relay.Create(context.Background(), client, "script")
		return made.ID, err
	}
	first, err := create("192.0.2.1") // a teacher, with an empty room for tomorrow
	if err != nil {
		t.Fatal(err)
	}
	for i := range 1000 {
		_, _ = create(fmt.Sprintf("2001:db8:0:%x00::/56", i%256))
	}
	for i := range 20 { // other teachers
		id, err := create(fmt.Sprintf("198.%d.100.1", i))
		if err != nil {
			t.Fatalf("teacher %d gets no room: %v", i, err)
		}
		b.enter(id, "")
	}
	b.enter(first, "")
	b.relay.mu.Lock()
	defer b.relay.mu.Unlock()
	if len(b.relay.rooms) != 100 {
		t.Errorf("%d rooms are kept", len(b.relay.rooms))
	}
}

// A stranger who stays in all their rooms, or whose rooms were stored before a restart, does not keep others out.
func TestHeldPlacesAreShared(t *testing.T) {
	c := Config{Store: new(Memory), Limits: limits(func(l *Limits) { l.Rooms, l.RoomsPerVisitor, l.CloseTimeout = 4, 4, time.Millisecond })}
	b := start(t, c)
	for range 4 {
		b.enter(b.create(), "")
	}
	for _, teacher := range []string{"192.0.2.1", "198.51.100.1"} {
		if _, err := b.relay.Create(t.Context(), teacher, "script"); err != nil {
			t.Errorf("%s gets no room: %v", teacher, err)
		}
		if err := b.relay.Stop(t.Context()); err != nil {
			t.Fatal(err)
		}
		b = start(t, c)
	}
	if n := b.relay.usage.rooms.AmountOf(limit.VisitorOf("a client")); n != 2 {
		t.Errorf("the stranger has %d rooms", n)
	}
}

// Of the rooms of one maker, those go first that nobody has entered, then empty ones, the oldest first.
func TestTheOrderOfEviction(t *testing.T) {
	r := &Relay{config: Config{Store: new(Memory), Limits: DefaultLimits()}, rooms: map[string]*roomEntry{}, startedAt: time.Now()}
	r.metrics, r.config.Limits.RoomsPerVisitor = newRelayMetrics(r), 2
	order := []*roomEntry{
		{id: "never entered", summary: summary{Saved: 4}},
		{id: "old", summary: summary{Saved: 2}, wasEntered: true},
		{id: "new", summary: summary{Saved: 3}, wasEntered: true},
		{id: "in use", summary: summary{Saved: 1}, wasEntered: true, connCount: 1},
	}
	for _, e := range order {
		r.addRoom(e)
	}
	for _, e := range order {
		r.config.Limits.Rooms = len(r.rooms)
		if err := r.makeSpaceForRoom(limit.VisitorOf("teacher")); err != nil || r.rooms[e.id] != nil || len(r.rooms) != r.config.Limits.Rooms-1 {
			t.Fatalf("the room %q is not the next to go: %v", e.id, err)
		}
	}
}

func TestAShortCodeFindsOnlyARoomThatIsAwake(t *testing.T) {
	b := start(t, Config{Limits: limits(func(l *Limits) { l.SleepAfter = 0 })})
	first, second := b.create(), b.create()
	one := b.enter(first, "")
	for _, id := range []string{first, second} {
		if found, err := b.relay.FindByCode(t.Context(), frame.Code(id)); found != id {
			t.Errorf("the code of %s finds %q, %v", id, found, err)
		}
	}
	_ = one.ws.CloseNow()
	b.asleep(first)
	if found, err := b.relay.FindByCode(t.Context(), frame.Code(first)); !errors.Is(err, roomhttp.ErrNotFound) {
		t.Errorf("the code of a room that sleeps finds %q, %v", found, err)
	}
}

func TestWhichRoomsMayBeDisplaced(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const many = 26 // more than a quarter of Limits.RoomsPerVisitor
		for name, c := range map[string]struct {
			room      roomEntry
			age       room.RealTime
			its, ours int // the rooms of its maker, and of the visitor who wants another one
			may       bool
		}{
			"empty for an hour":       {roomEntry{}, room.Hour, 1, 1, false},
			"empty for longer":        {roomEntry{}, room.Hour + 1, 1, 9, true},
			"paused for longer":       {roomEntry{runner: new(runner), connCount: 1}, room.Hour + 1, 1, 1, false},
			"empty, maker has more":   {roomEntry{}, 0, 2, 1, true},
			"in use, maker has more":  {roomEntry{connCount: 1}, 0, many - 1, 0, false},
			"in use, maker has many":  {roomEntry{connCount: 1}, 0, many, 0, true},
			"in use, we have as many": {roomEntry{connCount: 1}, 0, many, many, false},
		} {
			r, we := newAwakeRooms(1000), limit.VisitorOf("198.51.100.1")
			r.startedAt, r.clockStart, c.room.Maker = time.Now(), c.age, limit.VisitorOf("192.0.2.1")
			r.usage.rooms.Add(c.room.Maker, c.its)
			r.usage.rooms.Add(we, c.ours)
			if r.mayDisplace(&c.room, we) != c.may {
				t.Errorf("%s: it may be displaced: %t", name, !c.may)
			}
		}
	})
}

// The tabs of a room that is displaced are told that it has ended. Nothing of it is left.
func TestADisplacedRoomLeavesNothing(t *testing.T) {
	b := start(t, Config{Limits: limits(func(l *Limits) { l.Rooms, l.RoomsPerVisitor = 1, 1 })})
	one := b.dial(b.create(), from("pupil"))
	one.say("a")
	one.expect("so far ", "a")
	if _, err := b.relay.Create(t.Context(), "teacher", "script"); err != nil {
		t.Fatal(err)
	}
	one.closed(hosting.CloseNoRoom, "has ended")
	_ = b.relay.Stop(t.Context())
	maker, used := limit.VisitorOf("a client"), &b.relay.usage
	if names, _ := b.relay.config.Store.Names(); len(names) != 1 || used.rooms.AmountOf(maker)+used.memory.AmountOf(maker)+used.connections.Total() != 0 || b.relay.queuedBytes.Load() != 0 {
		t.Errorf("the files are %q, and the relay counts %+v", names, used)
	}
}

// A removed room is no longer counted. So it has to free its memory at once, even if other rooms hold all slots.
func TestARemovedRoomDoesNotWaitForItsTurn(t *testing.T) {
	b := start(t, Config{})
	b.relay.throttledRooms = limit.NewQueue(1)
	id := b.create()
	b.relay.throttledRooms.Enter(func() int64 { return 0 }, 0, nil)
	one := b.enter(id, "")
	one.say("!work")
	one.expect("worked")
	one.say("!panic") // this is never handled
	b.until(func() bool { return !b.relay.hasEffortLeft(limit.VisitorOf("a client")) })
	b.relay.mu.Lock()
	b.relay.removeRoom(b.relay.rooms[id])
	b.relay.mu.Unlock()
	one.closed(hosting.CloseNoRoom, "has ended")
}

// A teacher has prepared a room for tomorrow. It makes way for another teacher, but not for a stranger who has most rooms.
func TestAStaleRoomDoesNotGoToWhoeverHasMost(t *testing.T) {
	r := newAwakeRooms(1000)
	r.startedAt = time.Now().Add(-2 * time.Hour)
	prepared := &roomEntry{id: "prepared", summary: summary{Maker: limit.VisitorOf("teacher")}}
	r.addRoom(prepared)
	for range 70 {
		r.open("stranger", 0, 1)
	}
	if r.mayDisplace(prepared, limit.VisitorOf("stranger")) || !r.mayDisplace(prepared, limit.VisitorOf("another teacher")) {
		t.Error("the room goes to the stranger, or not to the other teacher")
	}
}
