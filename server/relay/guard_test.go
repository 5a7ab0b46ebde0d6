package relay

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"testing"

	"github.com/coder/websocket"

	"parley/consensus/hosting"
	"parley/server/room"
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
			// A room that grows slowly, as on a busy machine, is only suspected. So it is put to sleep.
			if code := websocket.CloseStatus(err); code != hosting.CloseRunTooLarge && code != websocket.StatusTryAgainLater {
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
	if n := strings.Count(b.log.String(), "a room is evicted"); n != 1 {
		t.Errorf("%d rooms were ended", n)
	}
}

// TestTheGuardSparesAClass has the figures of an attack. A small class was charged with what others had allocated while its
// rules were at work.
func TestTheGuardSparesAClass(t *testing.T) {
	const mib = 1 << 20
	r := newAwakeRooms(130 * mib)
	open := func(address string, memory, allocated int) *runner {
		awake := r.open(address, 1, memory)
		awake.newAllocBytes.Store(int64(allocated))
		return awake
	}
	class := open("198.51.100.1", mib/2, 28*mib)
	class.entry.connCount = 30
	if r.evictIfOverLimit(303*mib, 300*mib) != nil {
		t.Error("the only room is evicted for memory that is outside of rooms")
	}
	for i := range 10 {
		open(fmt.Sprint("203.0.113.", i), 4*mib, 2*mib)
	}
	if r.evictIfOverLimit(303*mib, 300*mib) == nil || class.evictionClosure != nil {
		t.Error("no room of the attackers is evicted")
	}
	hoarder := open("192.0.2.1", mib/2, 200*mib)
	if r.evictIfOverLimit(303*mib, 300*mib); hoarder.evictionClosure != room.CloseTooLarge {
		t.Error("the room that has allocated most of the memory is not ended")
	}
	for r.evictIfOverLimit(360*mib, 300*mib) != nil {
	}
	if class.evictionClosure != room.CloseNoMemory {
		t.Errorf("when the program is close to its end, the class is told %v", class.evictionClosure)
	}
}

// A stranger's room has slowly taken memory that its estimate misses. The guard evicts it, and not the larger room of a class.
func TestTheGuardDoesNotTrustEstimates(t *testing.T) {
	const mib = 1 << 20
	r := newAwakeRooms(130 * mib)
	class, hoarder := r.open("198.51.100.1", 30, 8*mib), r.open("192.0.2.1", 1, mib)
	if r.evictIfOverLimit(303*mib, 300*mib); hoarder.evictionClosure == nil || class.evictionClosure != nil {
		t.Errorf("the hoarder is told %v, and the class %v", hoarder.evictionClosure, class.evictionClosure)
	}
}

// Strangers with large rooms do not look like a class by opening many connections.
func TestConnectionsHideNoMemory(t *testing.T) {
	const mib = 1 << 20
	r := newAwakeRooms(133 * mib)
	class := r.open("198.51.100.1", 30, 5*mib)
	for n := range 10 {
		r.open(fmt.Sprintf("%d.0.0.1", 1+n), 150, 12*mib)
	}
	if r.evictIfOverLimit(303*mib, 300*mib) == nil || class.evictionClosure != nil {
		t.Errorf("no room is evicted, or the class is told %v", class.evictionClosure)
	}
}

// Strangers have tiny rooms, and take the memory with their connections. One of their rooms sleeps, and not the class.
func TestConnectionsCountAsMemory(t *testing.T) {
	const mib = 1 << 20
	r := newAwakeRooms(133 * mib)
	class := r.open("198.51.100.1", 30, 6*mib)
	for n := range 8 {
		r.open(fmt.Sprintf("%d.0.0.1", 1+n), 200, mib)
	}
	if r.evictIfOverLimit(310*mib, 300*mib) == nil || class.evictionClosure != nil {
		t.Errorf("no room is evicted, or the class is told %v", class.evictionClosure)
	}
}
