package relay

import (
	"errors"
	"fmt"
	"log/slog"
	"math"
	"strings"
	"testing"
	"time"

	"parley/internal/limit"
	"parley/live/frame"
	"parley/live/room"
	"parley/server/roomhttp"
)

// awakeRooms is a relay without goroutines, whose rooms take as much memory as a test says.
type awakeRooms struct{ *Relay }

func newAwakeRooms(memory int) awakeRooms {
	r := &Relay{rooms: map[string]*roomEntry{}, config: Config{Log: slog.New(slog.DiscardHandler), Limits: limits(func(l *Limits) { l.RoomsMemoryBytes = memory })}}
	r.startedAt, r.config.Store, r.metrics = time.Now(), new(Memory), newRelayMetrics(r)
	return awakeRooms{r}
}

func (r awakeRooms) open(creator string, memory int) *runner {
	e := &roomEntry{id: room.NewID(), summary: summary{Creator: limit.ClientOf(creator)}}
	e.runner = &runner{relay: r.Relay, entry: e, workLock: r.workLockOf(e.Creator), evicted: make(chan struct{}), ended: make(chan struct{})}
	r.addRoom(e)
	e.runner.reportMemory(memory)
	return e.runner
}

// The rooms of one client may take a quarter of the memory. The room that grows beyond a cap sleeps, and no other one.
// Only a room that is too large by itself is ended.
func TestMemoryCaps(t *testing.T) {
	r := newAwakeRooms(1000)
	class, student := r.open("192.0.2.1", 200), r.open("192.0.2.1", 50)
	if student.evictionClosure != nil {
		t.Error("a visitor may not take a whole quarter")
	}
	student.reportMemory(51)
	student.reportMemory(52) // a room is evicted only once
	class.reportMemory(200)
	if class.evictionClosure != nil || student.evictionClosure != room.CloseNoMemory {
		t.Errorf("above the quarter, the class is told %v and the pupil %v", class.evictionClosure, student.evictionClosure)
	}
	for i := range 3 {
		if other := r.open(fmt.Sprint("198.51.100.", i), 250); (other.evictionClosure != nil) != (i == 2) {
			t.Errorf("room %d is told %v when all rooms take %d", i, other.evictionClosure, r.usage.memory.Total())
		}
	}
	class.reportMemory(251)
	if class.evictionClosure != room.CloseTooLarge {
		t.Errorf("a room above the quarter is told %v", class.evictionClosure)
	}
}

// An evicted room tells its tabs why, and comes back unless it was too large by itself.
func TestPerClientMemoryLimit(t *testing.T) {
	b := start(t, Config{Limits: limits(func(l *Limits) { l.RoomsMemoryBytes = 6000 })})
	first, second := b.create(), b.create()
	one, two := b.enter(first, ""), b.enter(second, "")
	two.say("!grow")
	two.expect("grown")
	one.say("abc", "!grow")
	one.closed(1013, "no memory")
	two.say("!grow")
	two.expect("grown", "full") // its run is ended
	two.closed(frame.CloseRunTooLarge, "more memory")
	b.dial(second, nil).closedNext(frame.CloseRunTooLarge, "more memory")
	b.enter(first, "abc") // it has only slept
}

// Without a data folder, rooms that sleep are in memory too, and count.
func TestRoomsInTheMemoryStoreCount(t *testing.T) {
	b := start(t, Config{Limits: limits(func(l *Limits) { l.RoomsMemoryBytes, l.SleepAfter = 4*5200, 0 })})
	for range 4 {
		id, text := b.create(), strings.Repeat("x", 1000)
		one := b.enter(id, "")
		one.say(text)
		one.expect(text)
		_ = one.ws.CloseNow()
		b.asleep(id)
	}
	if _, err := b.relay.Create(t.Context(), "a client", "", "script"); !errors.Is(err, roomhttp.ErrFull) {
		t.Errorf("a fifth room: %v", err)
	}
}

// A room that cannot be restored within the limits stays closed. It counts while it is being restored.
func TestALargeRoomIsNotOpened(t *testing.T) {
	store := new(Memory)
	_ = store.Write("large", []byte("{}\nlarge"))
	_ = store.Write("endless", []byte("{}\nendless"))
	b := start(t, Config{Store: store})
	for _, id := range []string{"large", "large", "endless", "endless"} {
		b.dial(id, nil).closed(frame.CloseRunTooLarge, "more memory than the server has")
	}
}

// A room counts for its record before that is read. So waking many rooms at once takes no more memory than is allowed.
func TestWakingRoomsCountAtOnce(t *testing.T) {
	const recordBytes = 100 << 10
	store := new(Memory)
	_ = (&Relay{config: Config{Store: store}}).writeRoom("asleep", summary{}, make([]byte, recordBytes))
	b := start(t, Config{Store: store})
	counted := make(chan int, 1)
	b.relay.restoreRoom = func(room.Config, string, []byte, room.RealTime) (logic, error) {
		counted <- b.relay.usage.memory.Total()
		return nil, errors.New("the test is over")
	}
	b.dial("asleep", nil)
	if bytes := <-counted; bytes < recordBytes*restoringBytesPerRecordByte {
		t.Errorf("the room counts %d bytes", bytes)
	}
}

// A room counts for whoever has made it, not for whoever wakes it. Otherwise a stranger could wake the room of a class,
// and end its run by using up their own memory.
func TestWakingTakesNoRoomOver(t *testing.T) {
	store := new(Memory)
	_ = (&Relay{config: Config{Store: store}}).writeRoom("class", summary{Creator: limit.ClientOf("teacher")}, []byte("abc"))
	b := start(t, Config{Store: store})
	b.dial("class", from("stranger")).expect("so far abc")
	b.relay.mu.Lock()
	defer b.relay.mu.Unlock()
	if used := &b.relay.usage.memory; used.Of(limit.ClientOf("stranger")) != 0 || used.Of(limit.ClientOf("teacher")) == 0 {
		t.Errorf("the memory is counted as %+v", used)
	}
}

// A guest can make a run grow. That must end the run, and not the room with its members and its key.
func TestARunEndsBeforeItsRoomIsTooLarge(t *testing.T) {
	b := start(t, Config{Limits: DefaultLimits().FitToMemory(400 << 20)})
	newRoom := b.relay.newRoom
	b.relay.newRoom = func(c room.Config, id, script, key string, now room.RealTime) (logic, error) {
		if most := c.Limits.MemoryBytes + frame.EffectsMax; most > b.relay.config.Limits.clientMemoryMax() {
			t.Errorf("a room may take %d MiB, which is more than its maker may", most>>20)
		}
		return newRoom(c, id, script, key, now)
	}
	b.create()
}

func TestLimitsWithinTheMemoryOfTheProgram(t *testing.T) {
	small, large := DefaultLimits(), DefaultLimits()
	small.ProgramMemoryBytes, small.RoomsMemoryBytes, small.Connections, small.AllQueueBytes = 288<<20, 128<<20, 1536, 48<<20
	large.ProgramMemoryBytes = 3 << 29
	large.RoomsMemoryBytes = (2 << 30) / 3
	for memory, want := range map[int64]Limits{384 << 20: small, 2 << 30: large, math.MaxInt64: DefaultLimits()} {
		if got := DefaultLimits().FitToMemory(memory); got != want {
			t.Errorf("within %d bytes the limits are %+v, want %+v", memory, got, want)
		}
	}
}

// The last quarter of each cap is for rooms that are awake. When it is reached, or the program is low on memory, no room
// is created or woken. Rooms that are awake can still be entered.
func TestWhoGetsMemoryForARoom(t *testing.T) {
	const creator = "192.0.2.1"
	for _, c := range []struct {
		own, others int
		low, may    bool
	}{{600, 1800, false, true}, {601, 0, false, false}, {0, 2401, false, false}, {0, 0, true, false}} {
		r := newAwakeRooms(3200)
		r.usage.memory.Add(limit.ClientOf(creator), c.own)
		r.usage.memory.Add(limit.ClientOf("others"), c.others)
		r.lowOnMemory = c.low
		if err := r.admitRoom(limit.ClientOf(creator)); (err == nil) != c.may {
			t.Errorf("%+v: a new room gets %v", c, err)
		}
		r.config.Limits.Connections = 0 // so a connection that gets memory is refused for another reason
		awake := &roomEntry{id: "awake", summary: summary{Creator: limit.ClientOf(creator)}, runner: new(runner)}
		r.addRoom(awake)
		r.addRoom(&roomEntry{id: "asleep", summary: awake.summary})
		for id, may := range map[string]bool{"awake": true, "asleep": c.may} {
			if why := r.admitConn(new(conn), id); (why != room.CloseNoMemory) != may {
				t.Errorf("%+v: a room that is %s gets %v", c, id, why)
			}
		}
	}
}
