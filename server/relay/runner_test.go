package relay

import (
	"io/fs"
	"testing"
	"testing/synctest"

	"parley/live/room"
)

// idleRunner returns a runner with one connection and without a goroutine, so that a test decides the order of events.
func idleRunner() (*runner, *echo, *conn) {
	rooms := newAwakeRooms(1 << 30)
	rooms.stopping = make(chan struct{})
	r, e := rooms.open("192.0.2.1", 1), &echo{peers: map[room.Peer]bool{}}
	r.logic, r.connByPeer, r.events = e, map[room.Peer]*conn{}, make(chan connEvent, 1)

	c := &conn{relay: r.relay, closure: room.CloseIdle} // a closing connection needs no socket
	r.handleEvent(connEvent{kind: eventOpened, conn: c})
	return r, e, c
}

func frameEvent(c *conn, word string) *connEvent {
	return &connEvent{kind: eventFrame, conn: c, data: []byte(word)}
}

func TestASliceEndsAtItsEffortOrItsTime(t *testing.T) {
	for first, want := range map[string]string{"a": "ab", "!work": "", "!slow": ""} {
		synctest.Test(t, func(t *testing.T) {
			r, e, c := idleRunner()
			r.events <- *frameEvent(c, "b")
			r.step(frameEvent(c, first))
			if string(e.record) != want {
				t.Errorf("the slice that begins with %q has handled %q, want %q", first, e.record, want)
			}
		})
	}
}

func TestAClientThatWasSentAwayIsNotHeard(t *testing.T) {
	r, e, c := idleRunner()
	r.step(frameEvent(c, "!close"))
	r.step(frameEvent(c, "a"))
	if len(e.record) > 0 {
		t.Errorf("the room has handled %q", e.record)
	}
}

// A lock is confirmed only if both copies have it.
func TestBothWritesOfALockMustSucceed(t *testing.T) {
	for _, results := range [][2]error{{fs.ErrPermission, nil}, {nil, fs.ErrPermission}} {
		r, e, _ := idleRunner()
		store := &scripted{results: make(chan error, 2)}
		store.results <- results[0]
		store.results <- results[1]
		r.relay.config.Store, e.accessChanges = store, 1
		if r.save([]byte("locked")) == nil {
			t.Errorf("the writes return %v, and the room counts as stored", results)
		}
	}
}

func TestAnEvictionBringsNoEndedRoomBack(t *testing.T) {
	r, e, _ := idleRunner()
	e.over = true
	r.evict(room.CloseNoMemory)
	if got := r.step(nil); got != room.CloseNoRoom {
		t.Errorf("the tabs are told %v", got)
	}
}

// A room that is interrupted while it waits for its turn is not restored. Its tabs are told to come back, and the other
// rooms of its creator can work.
func TestAnInterruptedRestore(t *testing.T) {
	for want, interrupt := range map[*room.Closure]func(*runner){
		room.CloseNoMemory: func(r *runner) { r.evict(room.CloseNoMemory) },
		room.CloseRestart:  func(r *runner) { close(r.relay.stopping) },
	} {
		synctest.Test(t, func(t *testing.T) {
			r, e, _ := idleRunner()
			r.relay.restoreRoom = func(room.Config, string, []byte, room.RealTime) (logic, error) { return e, nil }
			_ = r.save([]byte("abc"))
			r.relay.spendEffort(r.entry.Creator, 1<<30)

			closure := make(chan *room.Closure)
			go func() { closure <- r.restore() }()
			synctest.Wait()
			interrupt(r)
			if got := <-closure; got != want || len(r.workLock) > 0 {
				t.Errorf("the tabs are told %v, want %v; the room keeps its turn: %v", got, want, len(r.workLock) > 0)
			}
		})
	}
}

// The limits of memory see what a room allocates, its record in a Memory store, and what its next restore will read.
func TestWhatCountsAsMemory(t *testing.T) {
	r, _, c := idleRunner()
	_ = r.save(make([]byte, 1000))
	r.step(frameEvent(c, "!hoard"))
	if e := r.entry; r.newAllocBytes.Load() < 1<<20 || e.memoryBytes < 1000 || e.recordBytes != 1000 {
		t.Errorf("the room has allocated %d bytes, takes %d, and has stored %d", r.newAllocBytes.Load(), e.memoryBytes, e.recordBytes)
	}
}
