package relay

import (
	"context"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/coder/websocket"

	"parley/live/room"
)

// TestAHoarderEndsOneRoomOnly has a room take all memory of a program that has little, while it says that it takes none. The program
// ends that room before the system ends the program, and no other one notices.
func TestAHoarderEndsOneRoomOnly(t *testing.T) {
	const child = "PARLEY_TEST_HOARD"
	if os.Getenv(child) == "" {
		cmd := exec.Command(os.Args[0], "-test.run=^TestAHoarderEndsOneRoomOnly$", "-test.v")
		cmd.Env = append(os.Environ(), child+"=1", "GOMEMLIMIT=200MiB")
		if said, err := cmd.CombinedOutput(); err != nil {
			t.Errorf("%v\n%s", err, said)
		}
		return
	}
	b := start(t, Config{Limits: DefaultLimits().FitToMemory(200 << 20)})
	id, other := b.create(), b.create()
	one, beside := b.enter(id, ""), b.enter(other, "")
	beside.say(strings.Repeat("x", 30<<10)) // so it takes more than the hoarder, by what they say
	beside.expect(strings.Repeat("x", 30<<10))
	for mib := 0; ; mib++ {
		if mib > 2000 {
			t.Fatal("a room has taken 2 GB")
		}
		if one.ws.Write(context.Background(), websocket.MessageBinary, []byte("!hoard")) != nil {
			break
		}
		if _, _, err := one.ws.Read(context.Background()); err != nil {
			if websocket.CloseStatus(err) != websocket.StatusTryAgainLater {
				t.Errorf("the connection ended with %v", err)
			}
			t.Logf("the room was ended with %d MiB", mib)
			break
		}
	}
	beside.say("y")
	beside.expect("y")
	for memoryInUse() > b.relay.memoryMax()/2 { // the room's memory is free
		runtime.GC()
	}
	if n := strings.Count(b.log.String(), "evicting a room"); n != 1 {
		t.Errorf("%d rooms were ended", n)
	}
}

// The guard evicts one room at a time, the largest first. Recent allocations count, so a low estimate hides nothing.
func TestTheGuardEvictsTheLargestRoom(t *testing.T) {
	r := newAwakeRooms(1000)
	class, large, hoarder := r.open("192.0.2.1", 10), r.open("192.0.2.2", 100), r.open("192.0.2.3", 1)
	hoarder.newAllocBytes.Store(200)
	for range 50 { // so that the order of a map cannot be right by chance
		r.open("192.0.2.4", 1)
	}
	if r.evictIfOverLimit(300, 300) != nil || r.lowOnMemory {
		t.Error("the guard acts within the limit")
	}
	for i, victim := range []*runner{hoarder, large, class} {
		if ended := r.evictIfOverLimit(301, 300); ended != victim.ended || victim.evictionClosure != room.CloseNoMemory || !r.lowOnMemory {
			t.Errorf("room %d is not the next to sleep", i)
		}
	}
}

// A relay over its limit evicts its rooms by itself. Each is stored and freed before the next one has to go.
func TestTheGuardRunsByItself(t *testing.T) {
	collections := func() int { return readMetrics("/gc/cycles/forced:gc-cycles")[0] }
	store := new(gate)
	withFakeClock(t, Config{Store: store, Limits: limits(func(l *Limits) { l.ProgramMemoryBytes = 1 })}, func(b *bench) {
		store.begun, store.let = make(chan bool, 2), make(chan bool)
		defer close(store.let)
		id, unused := b.create(), b.create()
		one, largest := b.enter(id, ""), b.runnerOf(id)
		one.say("!unsaved")
		one.expect("noted")
		largest.newAllocBytes.Store(1 << 30)

		advance(3 * memoryCheckInterval)
		if _, err := b.relay.Find(b.Context(), unused); err != nil || len(store.begun) != 1 {
			b.Fatalf("%d rooms are being stored, and the smaller one is found with %v", len(store.begun), err)
		}

		before := collections()
		store.let <- true
		one.closedNext(1013, "no memory")
		synctest.Wait()
		if _, record, _ := b.relay.readRoom(id); string(record) != "*" || largest.logic != nil || collections() == before {
			b.Errorf("the room has stored %q, or its memory was not freed", record)
		}

		advance(memoryCheckInterval)
		if _, err := b.relay.Find(b.Context(), unused); err == nil {
			b.Error("a room that nobody has entered outlives its eviction")
		}

		before = collections()
		advance(gcInterval)
		if collections() == before {
			b.Error("an idle relay collects no garbage, so it keeps refusing rooms")
		}
	})
}
