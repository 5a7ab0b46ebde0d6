package relay

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/coder/websocket"

	"parley/live/frame"
	"parley/live/room"
)

// gate is a store that can be held up, and can fail.
type gate struct {
	Memory
	begun, let chan bool
}

func (g *gate) Write(id string, content []byte) error {
	if id != probeName && g.begun != nil {
		g.begun <- true
		if !<-g.let {
			return errors.New("the disk is full")
		}
	}
	return g.Memory.Write(id, content)
}

// TestPersistBeforeSend checks that nobody sees what is not stored yet, and that what could not
// be stored has not happened.
func TestPersistBeforeSend(t *testing.T) {
	g := &gate{begun: make(chan bool), let: make(chan bool)}
	b := start(t, Config{Store: g})
	id := b.create()
	one := b.enter(id, "")
	one.say("a")
	<-g.begun
	g.let <- true
	one.expect("a")
	one.say("b")
	<-g.begun
	g.let <- false
	one.closedNext(1011, "cannot save this room")
	two := b.enter(id, "a")
	g.begun = nil // nobody saves now: the room is in order
	two.say("c")
	two.expect("c")
}

// TestSleep checks that a room in which nobody is sleeps, and is woken with all it had.
func TestSleep(t *testing.T) {
	b := start(t, Config{Limits: limits(func(l *Limits) { l.SleepAfter = time.Millisecond })})
	id := b.create()
	said := ""
	for range 5 {
		one := b.enter(id, said)
		one.say("a")
		one.expect("a")
		said += "a"
		_ = one.ws.Close(websocket.StatusNormalClosure, "")
		b.asleep(id)
	}
	if a, err := b.relay.Find(context.Background(), id); err != nil || a != (room.About{Engine: "raft", Title: "Echo", Nodes: 3}) {
		t.Errorf("a room that sleeps is about %v, %v", a, err)
	}
	_ = b.relay.writeRoom(id, summary{}, []byte("damaged"))
	b.dial(id, nil).closed(frame.CloseNoRoom, "another version")
}

// Rooms expire by the time for which the server has run, whatever the clock of the machine says. Their files go with them.
// A room that cannot be read does not stop the start.
func TestExpiry(t *testing.T) {
	store := new(Memory)
	before := &Relay{config: Config{Store: store}}
	_ = before.writeRoom("new", summary{Saved: 30 * room.Hour, Expires: 54 * room.Hour}, nil)
	_ = before.writeRoom("old", summary{Saved: 7 * room.Hour, Expires: 31 * room.Hour}, nil)
	_ = before.writeRoom("expired", summary{Saved: 6 * room.Hour, Expires: 30 * room.Hour}, nil)
	_ = before.writeRoom("in use", summary{}, nil)
	_ = store.Write("unreadable", []byte("?"))
	withFakeClock(t, Config{Store: store}, func(b *bench) {
		b.enter("in use", "")
		advance(expiryCheckInterval)
		names, _ := store.Names()
		slices.Sort(names)
		if rooms := b.relay.usage.rooms.Total(); rooms != 3 || fmt.Sprint(names) != "[in use new old unreadable]" {
			b.Errorf("%d rooms are left, and the files %q", rooms, names)
		}
	})
}

// unlisted is a store whose files cannot be listed.
type unlisted struct{ Memory }

func (*unlisted) Names() ([]string, error) { return nil, syscall.EMFILE }

// A relay that started without its rooms would tell their tabs that they have ended.
func TestNoStartWithoutTheListOfRooms(t *testing.T) {
	if _, err := New(Config{Store: new(unlisted)}); !errors.Is(err, syscall.EMFILE) {
		t.Errorf("got %v", err)
	}
}

// full is a store on a disk that is full at times. Probes succeed, as if it filled up right after them.
type full struct {
	Memory
	is atomic.Bool
}

func (f *full) Write(id string, content []byte) error {
	if f.is.Load() && id != probeName {
		return fmt.Errorf("write: %w", syscall.ENOSPC)
	}
	return f.Memory.Write(id, content)
}

// TestAFullDisk checks that clients are told of it, that it is logged, and that rooms go on when
// there is space again, also those that were never stored.
func TestAFullDisk(t *testing.T) {
	store := new(full)
	b := start(t, Config{Store: store})
	id := b.create()
	store.is.Store(true)
	for _, said := range []string{"", "a"} {
		one := b.enter(id, said)
		one.say("a")
		one.closedNext(1011, "The server's disk is full. Tell the person who runs the server.")
	}
	if log := b.log.String(); !strings.Contains(log, "no space left on device") {
		t.Errorf("the log says\n%s", log)
	}
	store.is.Store(false)
	two := b.enter(id, "aa") // it was never stored, and has all that it had in memory
	two.say("b")
	two.expect("b")
}

// flaky is a store whose files cannot be read at times.
type flaky struct {
	Memory
	fails atomic.Bool
}

func (f *flaky) Read(id string) ([]byte, error) {
	if f.fails.Load() {
		return nil, syscall.EMFILE
	}
	return f.Memory.Read(id)
}

// If the file of cannot read room, tabs are told to connect again, and find the room later. If the file is gone, so is
// the room.
func TestARoomWhoseFileCannotBeRead(t *testing.T) {
	store := new(flaky)
	_ = store.Write("class", []byte("{}\nabc"))
	_ = store.Write("gone", []byte("{}\n"))
	b := start(t, Config{Store: store})
	store.fails.Store(true)
	b.dial("class", nil).closed(1011, "cannot read this room right now")
	if log := b.log.String(); !strings.Contains(log, "too many open files") {
		t.Errorf("the log says\n%s", log)
	}
	store.fails.Store(false)
	b.enter("class", "abc")
	_ = store.Remove("gone")
	b.dial("gone", nil).closed(frame.CloseNoRoom, "There is no such room")
	if _, err := b.relay.Find(t.Context(), "gone"); err == nil {
		t.Error("a room without a file is found")
	}
}

// What the relay says about a room follows its last record, also after a restart. The last record is that of Stop.
func TestARoomIsListedAsItWasStoredLast(t *testing.T) {
	c := Config{Store: new(Memory)}
	b := start(t, c)
	id := b.create()
	one := b.enter(id, "")
	one.say("!rename", "!unsaved")
	one.expect("renamed", "noted")
	_ = one.ws.CloseNow()
	_ = b.relay.Stop(t.Context())
	after := start(t, c)
	for _, relay := range []*Relay{b.relay, after.relay} {
		relay.removeExpired()
		if about, err := relay.Find(t.Context(), id); about.Title != "Renamed" {
			t.Errorf("the room is %+v, %v", about, err)
		}
	}
	after.enter(id, "*")
}

// An empty room that cannot be stored stays in memory, so nothing is lost. Once it was restored, it goes back to its record.
func TestARoomSleepsOnlyWhenItIsStored(t *testing.T) {
	store := new(full)
	withFakeClock(t, Config{Store: store, Limits: limits(func(l *Limits) { l.SleepAfter = time.Second })}, func(b *bench) {
		id := b.create()
		one := b.enter(id, "")
		one.say("!unsaved")
		one.expect("noted")
		store.is.Store(true)
		_ = one.ws.CloseNow()
		advance(2 * time.Second)
		if tries := strings.Count(b.log.String(), "cannot store room"); tries != 2 {
			b.Errorf("the room has tried to sleep %d times, want once a second", tries)
		}

		store.is.Store(false)
		advance(time.Second)
		if b.runnerOf(id) != nil || b.relay.usage.memory.Total() != 0 {
			b.Error("a room that is on the disk still takes memory")
		}

		two := b.enter(id, "*")
		store.is.Store(true)
		two.say("a")
		two.closedNext(1011, "disk is full")
		b.enter(id, "*")
	})
}
