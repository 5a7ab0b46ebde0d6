package relay

import (
	"bytes"
	"context"
	"errors"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"parley/consensus/hosting"
	"parley/server/limit"
	"parley/server/room"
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

// TestStop checks that those in a room are told, that it is stored, and that nobody comes
// in any more.
func TestStop(t *testing.T) {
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
		c.closed(1012, "restarts")
	}
	b.dial(id, nil).closed(1012, "restarts")
	if _, err := b.relay.Create(context.Background(), "a client", "script"); !errors.Is(err, roomhttp.ErrStopping) {
		t.Errorf("a new room: %v", err)
	}
}

// TestMetrics reads the figures.
func TestMetrics(t *testing.T) {
	b := start(t, Config{})
	id := b.create()
	one := b.enter(id, "")
	one.say("a", "!over")
	one.closed(hosting.CloseNoRoom, "")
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

// Processor time is shared by visitor, not by room. When one room has used up the share of its maker, all rooms of that
// maker wait for other busy rooms. The rooms of others do not.
func TestEffortIsShared(t *testing.T) {
	b := start(t, Config{})
	busy := b.enter(b.create(), "")
	busy.say("!work")
	busy.expect("worked")
	busy.say("a") // the next step counts the work
	busy.expect("a")
	b.relay.mu.Lock()
	if b.relay.hasEffortLeft(limit.VisitorOf("a client")) {
		t.Error("the maker of a busy room has effort left")
	}
	b.relay.mu.Unlock()
	class, _ := b.relay.Create(t.Context(), "teacher", "script")
	for range max(1, runtime.GOMAXPROCS(0)/2) {
		b.relay.throttledRooms.Enter(func() int64 { return 0 }, 0, nil)
		defer b.relay.throttledRooms.Leave()
	}
	pupil := b.enter(class.ID, "")
	pupil.say("a")
	pupil.expect("a")
}

// Making a room can be costly too, so it needs a slot. It ends with its request.
func TestANewRoomTakesItsTurn(t *testing.T) {
	b := start(t, Config{})
	b.relay.throttledRooms = limit.NewQueue(0)
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Millisecond)
	defer cancel()
	if _, err := b.relay.Create(ctx, "a client", "script"); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("without a free slot, Create returns %v", err)
	}
}

// awaitTurnAfter charges a room's effort so far, and waits for its next turn.
func (r *runner) awaitTurnAfter(totalEffort int) {
	r.chargeMaker(totalEffort)
	r.awaitTurn()
}

// A long turn without a slot is charged in full, even if another room has used up the share meanwhile.
func TestOnlyWorkInASlotMakesNoDebt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for hadSlot, wantsEffortLeft := range map[bool]bool{true: true, false: false} {
			r, maker := newAwakeRooms(1000), limit.VisitorOf("192.0.2.1")
			r.startedAt = time.Now()
			r.spendEffort(maker, effortRate.Burst+1, false)
			r.spendEffort(maker, effortRate.Burst, hadSlot)
			if time.Sleep(time.Second); r.hasEffortLeft(maker) != wantsEffortLeft {
				t.Errorf("a second after a turn (in a slot: %v), effort is left: %v", hadSlot, !wantsEffortLeft)
			}
		}
	})
}

// Work that the rules do not count is charged by the processor time that it takes.
func TestProcessorTimeCountsAsEffort(t *testing.T) {
	r := newAwakeRooms(1000)
	r.startedAt, r.throttledRooms = time.Now(), limit.NewQueue(1)
	awake := r.open("192.0.2.1", 1, 1)
	stop := awake.startMeasuring()
	if stop(); awake.unchargedCPUTime <= 0 {
		t.Errorf("the runner has measured %v", awake.unchargedCPUTime)
	}
	if awake.awaitTurnAfter(0); awake.turn.hasSlot {
		t.Error("a room is busy after a moment of work")
	}
	awake.endTurn()
	awake.unchargedCPUTime = time.Minute
	if awake.awaitTurnAfter(0); !awake.turn.hasSlot || awake.unchargedCPUTime != 0 {
		t.Error("a room is not busy after a minute of work")
	}
}

// The long computations of two makers take turns. They do not wait for throttled rooms.
func TestLongComputationsTakeTurns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newAwakeRooms(1000)
		r.startedAt, r.throttledRooms, r.computingRooms = time.Now(), limit.NewQueue(0), limit.NewQueue(1)
		first, second := r.open("192.0.2.1", 1, 1), r.open("198.51.100.1", 1, 1)
		first.isComputing, second.isComputing = true, true
		first.awaitTurn()
		begun := make(chan struct{})
		go func() {
			second.awaitTurn()
			close(begun)
		}()
		if synctest.Wait(); isClosed(begun) {
			t.Error("both compute at once")
		}
		first.endTurn()
		if synctest.Wait(); !isClosed(begun) {
			t.Error("the second room still waits")
		}
	})
}

// Guests have made a class work hard for a long time. Then a stranger keeps many rooms waiting, whose last turns were
// light. The class waits for only one of their turns.
func TestNoRoomStarves(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newAwakeRooms(1000)
		r.startedAt, r.throttledRooms = time.Now(), limit.NewQueue(1)
		class, effort := r.open("192.0.2.1", 30, 1), 0
		for range 100 {
			effort += 1_000_000
			class.awaitTurnAfter(effort)
			time.Sleep(time.Second / 10)
			class.endTurn()
		}
		var strangerTurns atomic.Int64
		var stop atomic.Bool
		var strangers sync.WaitGroup
		for range 48 {
			strangers.Go(func() {
				for !stop.Load() {
					turn := r.beginTurn(limit.VisitorOf("198.51.100.1"), 0, true, nil)
					strangerTurns.Add(1)
					time.Sleep(50 * time.Millisecond)
					r.endTurn(turn)
				}
			})
		}
		time.Sleep(time.Second + time.Millisecond)
		before := strangerTurns.Load()
		class.awaitTurnAfter(effort + 1_000_000)
		if waited := strangerTurns.Load() - before; !class.turn.hasSlot || waited > 1 {
			t.Errorf("the class has waited for %d turns of the stranger; throttled: %v", waited, class.turn.hasSlot)
		}
		stop.Store(true)
		class.endTurn()
		strangers.Wait()
	})
}

// Work is charged afterwards. A maker's rooms that all begin at the same moment still take only a few processors.
func TestRoomsThatBeginTogetherTakeTurns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newAwakeRooms(1000)
		r.startedAt, r.throttledRooms = time.Now(), limit.NewQueue(1)
		var begun atomic.Int64
		var rooms sync.WaitGroup
		for range 10 {
			awake := r.open("192.0.2.1", 1, 1)
			rooms.Go(func() {
				awake.awaitTurnAfter(0)
				begun.Add(1)
				time.Sleep(time.Second)
				awake.endTurn()
			})
		}
		if synctest.Wait(); begun.Load() != unthrottledRoomsMax+1 {
			t.Errorf("%d rooms work at once", begun.Load())
		}
		neighbour := r.open("192.0.2.2", 30, 1)
		if neighbour.awaitTurn(); !neighbour.turn.unthrottled {
			t.Error("the rooms that wait throttle a class in the same network")
		}
		neighbour.endTurn()
		rooms.Wait()
	})
}

// A pupil behind the router of a class uses up the share of both. The class still goes before all heavy rooms.
func TestALightRoomGoesFirst(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newAwakeRooms(1000)
		r.startedAt, r.throttledRooms = time.Now(), limit.NewQueue(0)
		var order []int
		for _, effort := range []int{900_000, 800_000, 10} {
			awake := r.open("192.0.2.1", 1, 1)
			go func() {
				awake.awaitTurnAfter(effort)
				order = append(order, effort)
				awake.endTurn()
			}()
			synctest.Wait()
		}
		r.throttledRooms.Leave()
		if synctest.Wait(); !slices.Equal(order, []int{10, 800_000, 900_000}) {
			t.Errorf("the rooms with these efforts went in this order: %v", order)
		}
	})
}

// Disks, setups and the events of a room that plays fill the network as a long run does.
func TestAllFramesCountAsPieces(t *testing.T) {
	b := start(t, Config{})
	c := b.dial(b.create(), from("stranger"))
	c.expect("so far ")
	c.say("!much")
	for range 8 {
		c.expect(strings.Repeat("x", 64<<10))
	}
	b.relay.mu.Lock()
	defer b.relay.mu.Unlock()
	if b.relay.usage.pieces.TimeUntilFull(0, limit.VisitorOf("stranger")) == 0 {
		t.Error("512 KiB were not counted")
	}
}

// A class gets a long run at once, and nobody gets it again and again without waiting.
func TestPiecesAreLimited(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := &Relay{startedAt: time.Now()}
		waitFor := func(address string, pieces int) time.Duration {
			c, begun := &conn{relay: r, visitor: limit.VisitorOf(address)}, time.Now()
			for range 4 * pieces {
				c.throttle(room.PieceSize/4, nil)
			}
			return time.Since(begun)
		}
		atOnce, further, other := waitFor("192.0.2.1", room.PieceRate.Burst), waitFor("192.0.2.1", 10), waitFor("198.51.100.1", 10)
		if atOnce != 0 || further != time.Duration(10*room.PieceRate.Every) || other != 0 {
			t.Errorf("a visitor waits %v for the first pieces and %v for ten more, and another one %v", atOnce, further, other)
		}
	})
}

func TestARoomIsWokenWheneverItAsks(t *testing.T) {
	b := start(t, Config{})
	one := b.enter(b.create(), "")
	for range 2 {
		one.say("!wake")
		one.expect("woken")
	}
}
