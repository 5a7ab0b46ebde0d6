package relay

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"net"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"parley/consensus/hosting"
	"parley/server/limit"
	"parley/server/room"
	"parley/server/roomhttp"
)

// awakeRooms is a relay without goroutines, whose rooms take as much memory as a test says.
type awakeRooms struct{ *Relay }

func newAwakeRooms(memory int) awakeRooms {
	r := &Relay{rooms: map[string]*roomEntry{}, config: Config{Log: slog.New(slog.DiscardHandler), Limits: limits(func(l *Limits) { l.RoomsMemoryBytes = memory })}}
	r.metrics = newRelayMetrics(r)
	return awakeRooms{r}
}

func (r awakeRooms) open(maker string, connections, memory int) *runner {
	e := &roomEntry{id: room.NewID(), summary: summary{Maker: limit.VisitorOf(maker)}, connCount: connections}
	e.runner = &runner{relay: r.Relay, entry: e, evicted: make(chan struct{}), ended: make(chan struct{})}
	r.addRoom(e)
	e.runner.reportMemory(memory)
	return e.runner
}

// The rooms of one visitor may take a quarter of the memory. When all is taken, the largest room of whoever takes most has to
// sleep. Only a room that is too large by itself is ended.
func TestMemoryIsSharedWhenItIsScarce(t *testing.T) {
	r := newAwakeRooms(1000)
	teacher, pupil := r.open("192.0.2.1", 30, 200), r.open("192.0.2.1", 1, 50) // behind the same router
	if teacher.evictionClosure != nil || pupil.evictionClosure != nil {
		t.Error("a visitor may not take a whole quarter")
	}
	if teacher.reportMemory(201); teacher.evictionClosure != nil || pupil.evictionClosure != room.CloseNoMemory {
		t.Errorf("above the quarter, the class is told %v and the pupil %v", teacher.evictionClosure, pupil.evictionClosure)
	}
	teacher.reportMemory(200)
	var strangers []*runner
	for i := range 10 { // of one person
		strangers = append(strangers, r.open(fmt.Sprintf("2001:db8:%x::/56", i), 1, 80))
	}
	strangers[7].reportMemory(81)
	for i, s := range strangers {
		if (s.evictionClosure != nil) != (i == 7) {
			t.Errorf("room %d of the stranger is told %v", i, s.evictionClosure)
		}
	}
	if teacher.reportMemory(251); teacher.evictionClosure != room.CloseTooLarge {
		t.Errorf("a room above the quarter is told %v", teacher.evictionClosure)
	}
}

// A class takes more than each of many strangers. It stays awake while they have rooms that everybody has left.
func TestDesertedRoomsSleepFirst(t *testing.T) {
	r := newAwakeRooms(1000)
	class, notEntered := r.open("192.0.2.1", 30, 200), r.open("198.51.100.1", 0, 50)
	for i := range 100 {
		r.open(fmt.Sprint(i+1, ".0.0.1"), 0, 20).entry.wasEntered = true
	}
	if class.evictionClosure != nil || notEntered.evictionClosure != nil || r.usage.memory.Total() > 1000 {
		t.Errorf("the class is told %v, a new room %v, and the rooms take %d",
			class.evictionClosure, notEntered.evictionClosure, r.usage.memory.Total())
	}
}

// Strangers who hold nearly all memory, and stay below every limit, keep no teacher from opening a room.
func TestHeldMemoryIsShared(t *testing.T) {
	r := newAwakeRooms(1000)
	for i := range 4 {
		r.open(fmt.Sprint(i+1, ".0.0.1"), 1, 249)
	}
	if r.hasMemoryFor(limit.VisitorOf("1.0.0.1")) || !r.hasMemoryFor(limit.VisitorOf("192.0.2.1")) {
		t.Fatal("a stranger gets another room, or the teacher gets none")
	}
	if class := r.open("192.0.2.1", 30, 20); class.evictionClosure != nil || r.usage.memory.Total() != 3*249+20 {
		t.Errorf("the class is told %v, and the rooms take %d", class.evictionClosure, r.usage.memory.Total())
	}
	if r.open("192.0.2.1", 2, 80); !r.hasMemoryFor(limit.VisitorOf("192.0.2.1")) {
		t.Error("a class that works in groups gets no further room")
	}
}

// TestOneVisitorTakesNotAll checks the bounds of what one client takes.
func TestOneVisitorTakesNotAll(t *testing.T) {
	b := start(t, Config{Limits: limits(func(l *Limits) { l.RoomsPerVisitor, l.RoomsMemoryBytes = 2, 6000 })})
	first, second := b.create(), b.create()
	if _, err := b.relay.Create(context.Background(), "a client", "script"); !errors.Is(err, roomhttp.ErrClientQuota) {
		t.Errorf("a third room: %v", err)
	}
	if _, err := b.relay.Create(context.Background(), "another", "script"); err != nil {
		t.Errorf("a room of somebody else: %v", err)
	}
	one, two := b.enter(first, ""), b.enter(second, "")
	one.say("abc", "!grow")
	one.expect("abc", "grown")
	two.say("!grow")
	one.closed(1013, "no memory")
	two.say("!grow")
	two.expect("grown", "grown", "full") // its run is ended
	two.closed(hosting.CloseRunTooLarge, "more memory")
	b.enter(first, "abc") // it has only slept
}

// Without a data folder, rooms that sleep are in memory too. They count, and are removed when they take too much.
func TestRoomsInTheMemoryStoreCount(t *testing.T) {
	b := start(t, Config{Limits: limits(func(l *Limits) { l.RoomsMemoryBytes, l.SleepAfter = 4*5500, 0 })})
	for range 10 {
		id, text := b.create(), strings.Repeat("x", 1000)
		one := b.enter(id, "")
		one.say(text)
		one.expect(text)
		_ = one.ws.CloseNow()
		b.until(func() bool { return b.relay.rooms[id] == nil || b.relay.rooms[id].runner == nil })
	}
	_ = b.relay.Stop(t.Context())
	if names, _ := b.relay.config.Store.Names(); len(names) == 0 || len(names) > 5 {
		t.Errorf("%d rooms of 1000 bytes are kept in 5500", len(names))
	}
}

// A room that cannot be restored within the limits stays closed. It counts while it is being restored.
func TestALargeRoomIsNotOpened(t *testing.T) {
	store := new(Memory)
	_ = store.Write("large", []byte("{}\nlarge"))
	_ = store.Write("endless", []byte("{}\nendless"))
	b := start(t, Config{Store: store})
	for _, id := range []string{"large", "large", "endless", "endless"} {
		b.dial(id, nil).closed(hosting.CloseRunTooLarge, "more memory than the server has")
	}
}

// A stranger wakes many rooms at once. They are read one after the other, and each counts for its record before the next.
func TestWakingRoomsCountAtOnce(t *testing.T) {
	const rooms, recordBytes = 8, 100 << 10
	store := new(Memory)
	for i := range rooms {
		_ = (&Relay{config: Config{Store: store}}).writeRoom(strconv.Itoa(i), summary{Maker: limit.VisitorOf("stranger")}, make([]byte, recordBytes))
	}
	b := start(t, Config{Store: store})
	b.relay.throttledRooms = limit.NewQueue(1)
	var reading, read atomic.Int32
	allRead := make(chan struct{})
	defer close(allRead)
	b.relay.restoreRoom = func(c room.Config, _ string, _ []byte, _ room.RealTime) (rules, error) {
		if reading.Add(1) > 1 {
			t.Error("two rooms are read at once")
		}
		runtime.Gosched()
		reading.Add(-1)
		c.OnRestoreProgress(0, 1)
		for read.Add(1); !isClosed(allRead); time.Sleep(time.Millisecond) {
			c.OnRestoreProgress(0, 1) // others get their turns
		}
		return nil, errors.New("the test is over")
	}
	b.relay.throttledRooms.Enter(func() int64 { return 0 }, 0, nil)
	for i := range rooms {
		b.dial(strconv.Itoa(i), from("stranger"))
	}
	if read.Load() > 0 {
		t.Error("a room was read without a turn")
	}
	b.relay.throttledRooms.Leave()
	b.until(func() bool { return read.Load() == rooms })
	b.relay.mu.Lock()
	defer b.relay.mu.Unlock()
	if counted := b.relay.usage.memory.Total(); counted < rooms*recordBytes*restoringBytesPerRecordByte {
		t.Errorf("the rooms count %d bytes", counted)
	}
}

// Many clients that do not read hold no more than all queues may. Whoever reads stays.
func TestQueuesAreShared(t *testing.T) {
	b := start(t, Config{Limits: limits(func(l *Limits) { l.QueueBytes, l.AllQueueBytes, l.WriteTimeout = 1<<30, 4<<20, time.Hour })})
	id := b.create()
	for range 4 {
		b.dial(id, from("stranger")).expect("so far ")
	}
	reader := b.dial(id, from("reader"))
	reader.expect("so far ")
	reader.flood("one lost")
	if waiting := b.relay.queuedBytes.Load(); waiting > 8<<20 { // a step of the room may be adding more just now
		t.Errorf("%d bytes wait", waiting)
	}
}

// Ten strangers hold nearly all bytes that queues may have. Then a class is sent more than any of them holds. It loses no tab.
func TestAFreshBroadcastCutsNoClassOff(t *testing.T) {
	r := newAwakeRooms(1 << 30).Relay
	r.conns, r.config.Limits.AllQueueBytes = map[*conn]limit.Visitor{}, 1000<<10
	queue := func(address string, kib int, age time.Duration) *conn {
		socket, _ := net.Pipe()
		c := &conn{relay: r, tcp: &meteredConn{batchingConn: batchingConn{Conn: socket}}, visitor: limit.VisitorOf(address)}
		c.enqueue(outgoingMessage{data: make([]byte, kib<<10)})
		c.backlogSince, r.conns[c] = c.backlogSince.Add(-age), c.visitor
		return c
	}
	for n := range 100 {
		queue(fmt.Sprintf("%d.0.0.1", 1+n%10), 9, 2*time.Second)
	}
	class := []*conn{queue("192.0.2.1", 20, 3*time.Second)} // a slow phone
	for range 30 {
		class = append(class, queue("192.0.2.1", 4, 0))
	}
	r.enforceQueueLimit()
	if left := r.queuedBytes.Load() >> 10; slices.ContainsFunc(class, (*conn).isClosing) || left > 750 || left < 700 {
		t.Errorf("a tab of the class was cut off, or %d KiB are left where 750 may be", left)
	}
	clear(r.conns)
	r.queuedBytes.Store(0)
	phone := queue("192.0.2.1", 10, time.Second)
	for n := range 3 { // a sudden flood
		queue(fmt.Sprintf("%d.0.0.1", 1+n), 350, 0)
	}
	if r.enforceQueueLimit(); phone.isClosing() {
		t.Error("a fresh flood has cut a slow phone off")
	}
}

// The writer of an aborted connection holds its message until the client reads it or the time is over.
func TestAMessageCountsUntilItIsWritten(t *testing.T) {
	socket, _ := net.Pipe()
	c := &conn{relay: &Relay{config: Config{Limits: DefaultLimits()}}, tcp: &meteredConn{batchingConn: batchingConn{Conn: socket}}, wakeWriter: make(chan struct{}, 1)}
	c.enqueue(outgoingMessage{data: make([]byte, 1000)})
	c.enqueue(outgoingMessage{data: make([]byte, 50)})
	beingWritten, _ := c.dequeue()
	if c.abort(&room.Closure{}); c.relay.queuedBytes.Load() != int64(beingWritten.size()) {
		t.Errorf("%d bytes count, and the writer holds %d", c.relay.queuedBytes.Load(), beingWritten.size())
	}
}

// A room counts for whoever has made it, not for whoever wakes it. Otherwise a stranger could wake the room of a class,
// and end its run by using up their own memory.
func TestWakingTakesNoRoomOver(t *testing.T) {
	store := new(Memory)
	_ = (&Relay{config: Config{Store: store}}).writeRoom("class", summary{Maker: limit.VisitorOf("teacher")}, []byte("abc"))
	b := start(t, Config{Store: store})
	b.dial("class", from("stranger")).expect("so far abc")
	b.relay.mu.Lock()
	defer b.relay.mu.Unlock()
	if used := &b.relay.usage.memory; used.AmountOf(limit.VisitorOf("stranger")) != 0 || used.AmountOf(limit.VisitorOf("teacher")) == 0 {
		t.Errorf("the memory is counted as %+v", used)
	}
}

// A guest can make a run grow. That must end the run, and not the room with its members and its key.
func TestARunEndsBeforeItsRoomIsTooLarge(t *testing.T) {
	b := start(t, Config{Limits: DefaultLimits().FitToMemory(400 << 20)})
	newRoom := b.relay.newRoom
	b.relay.newRoom = func(c room.Config, id, script, key string, now room.RealTime) (rules, error) {
		if most := c.Limits.MemoryBytes + hosting.EffectsMax; most > b.relay.config.Limits.visitorMemoryMax() {
			t.Errorf("a room may take %d MiB, which is more than its maker may", most>>20)
		}
		return newRoom(c, id, script, key, now)
	}
	b.create()
}

func TestLimitsWithinTheMemoryOfTheProgram(t *testing.T) {
	small, large := DefaultLimits(), DefaultLimits()
	small.ProgramMemoryBytes, small.RoomsMemoryBytes, small.Connections, small.AllQueueBytes = 288<<20, 128<<20, 1536, 24<<20
	large.ProgramMemoryBytes = 3 << 29
	large.RoomsMemoryBytes = (2 << 30) / 3
	for memory, want := range map[int64]Limits{384 << 20: small, 2 << 30: large, math.MaxInt64: DefaultLimits()} {
		if got := DefaultLimits().FitToMemory(memory); got != want {
			t.Errorf("within %d bytes the limits are %+v, want %+v", memory, got, want)
		}
	}
}

// The last quarter of the memory is for visitors who take little, or half as much as another. When the program is low on memory, no room is created or
// woken, and rooms that are awake can still be entered.
func TestWhoGetsMemoryForARoom(t *testing.T) {
	const maker = "192.0.2.1"
	for _, c := range []struct {
		own, others, total int // others: what each other visitor takes
		low, may           bool
	}{
		{101, 201, 2400, false, true}, {101, 201, 2401, false, false}, {101, 202, 2401, false, true},
		{100, 100, 3200, false, true}, {0, 0, 0, true, false},
	} {
		r := newAwakeRooms(3200)
		r.usage.memory.Add(limit.VisitorOf(maker), c.own)
		for n, rest := 1, c.total-c.own; rest > 0; n, rest = n+1, rest-c.others {
			r.open(fmt.Sprint(n, ".0.0.1"), 1, min(rest, c.others))
		}
		r.lowOnMemory = c.low
		if err := r.makeSpaceForRoom(limit.VisitorOf(maker)); (err == nil) != c.may {
			t.Errorf("%+v: a new room gets %v", c, err)
		}
		r.config.Limits.Connections = 0 // so a connection that gets memory is refused for another reason
		awake := &roomEntry{id: "awake", summary: summary{Maker: limit.VisitorOf(maker)}, runner: new(runner)}
		r.addRoom(awake)
		r.addRoom(&roomEntry{id: "asleep", summary: awake.summary})
		for id, may := range map[string]bool{"awake": true, "asleep": c.may} {
			if why := r.admitConn(new(conn), id); (why != room.CloseNoMemory) != may {
				t.Errorf("%+v: a room that is %s gets %v", c, id, why)
			}
		}
	}
}

// When all queues together hold too much, the longest ones of the visitor who holds most are cut, until a quarter is free.
func TestWhichQueuesAreCut(t *testing.T) { synctest.Test(t, cutQueuesOfOneAge) }

func cutQueuesOfOneAge(t *testing.T) {
	r := newAwakeRooms(1000)
	r.conns, r.config.Limits.AllQueueBytes = map[*conn]limit.Visitor{}, 1000
	var all []*conn
	for _, c := range []struct {
		address string
		bytes   int
		closed  string
	}{
		{"192.0.2.1", 350, "-"}, {"198.51.100.1", 100, "--"}, {"198.51.100.1", 240, "---"}, {"198.51.100.1", 230, "----"},
		{"198.51.100.1", 80, "-----"}, {"203.0.113.1", 64, "--xx--"},
	} {
		raw, _ := net.Pipe()
		added := &conn{relay: r.Relay, visitor: limit.VisitorOf(c.address), tcp: &meteredConn{batchingConn: batchingConn{Conn: raw}}}
		added.enqueue(outgoingMessage{data: make([]byte, c.bytes-outgoingOverhead)})
		all, r.conns[added] = append(all, added), added.visitor
		r.enforceQueueLimit()
		closed := ""
		for _, conn := range all {
			closed += map[bool]string{false: "-", true: "x"}[conn.isClosing()]
		}
		if closed != c.closed {
			t.Errorf("after %+v the closed connections are %s", c, closed)
		}
	}
}
