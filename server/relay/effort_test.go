package relay

import (
	"testing"
	"testing/synctest"
	"time"

	"parley/live/room"
)

// When one room has used up the effort of its creator, all rooms of that creator pause. The rooms of others do not, and
// neither does the relay when it stops.
func TestEffortIsLimitedForEachCreator(t *testing.T) {
	b := start(t, Config{Limits: limits(func(l *Limits) { l.CloseTimeout = time.Millisecond })})
	busy, siblingID := b.enter(b.create(), ""), b.create()
	sibling := b.enter(siblingID, "")
	busy.say("!work")
	busy.expect("worked")
	sibling.say("a")
	class, _ := b.relay.Create(t.Context(), "teacher", "", "script")
	student := b.enter(class.ID, "")
	student.say("b")
	student.expect("b")
	if err := b.relay.Stop(t.Context()); err != nil {
		t.Fatal(err)
	}
	if _, record, err := b.relay.readRoom(siblingID); err != nil || len(record) > 0 {
		t.Errorf("another room of the busy maker has handled %q, %v", record, err)
	}
}

// Each kind of work is bounded by the one rate, whether the room logic counts it or not.
func TestWhatCountsAsEffort(t *testing.T) {
	for name, c := range map[string]struct {
		perSecond int
		work      func(*runner)
	}{
		"events":        {50, func(r *runner) { r.endSlice(2000) }},
		"slow slices":   {50, func(r *runner) { time.Sleep(10 * time.Millisecond); r.endSlice(0) }},
		"small records": {200, func(r *runner) { r.endSlice(0); _ = r.save([]byte("x")) }},
		"large records": {6, func(r *runner) { r.endSlice(0); _ = r.save(make([]byte, 1<<20)) }},
		"socket events": {16_666, func(r *runner) {
			r.handleEvent(connEvent{kind: eventPing, conn: new(conn)})
			r.endSlice(r.takeEffort(0))
		}},
		"restored records": {6, func(r *runner) { r.entry.recordBytes = 1 << 20; r.restore() }},
		"small frames": {16_666, func(r *runner) {
			r.connByPeer = map[room.Peer]*conn{1: {relay: r.relay}}
			r.deliver(room.Out{Peer: 1, Frame: []byte("x")})
			r.endSlice(r.takeEffort(0))
		}},
		"sent bytes": {49, func(r *runner) {
			r.connByPeer = map[room.Peer]*conn{1: {relay: r.relay}}
			r.deliver(room.Out{Peer: 1, Frame: make([]byte, 1<<20)})
			r.connByPeer[1].dropQueue()
			r.endSlice(r.takeEffort(0))
		}},
	} {
		synctest.Test(t, func(t *testing.T) {
			r := newAwakeRooms(1 << 30)
			awake, times := r.open("192.0.2.1", 1), 0
			awake.logic = new(echo)
			r.spendEffort(awake.entry.Creator, r.config.Limits.effortRate().Burst)
			for begun := time.Now(); time.Since(begun) < time.Second && times < 2*c.perSecond; times++ {
				awake.beginSlice()
				c.work(awake)
			}
			if times < c.perSecond || times > c.perSecond+3 {
				t.Errorf("%s: %d in a second, want %d", name, times, c.perSecond)
			}
		})
	}
}

// Effort is charged afterwards. Rooms of one creator that begin at the same moment still take only one processor.
func TestRoomsOfACreatorWorkOneAtATime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newAwakeRooms(1000)
		first, second, other := r.open("192.0.2.1", 1), r.open("192.0.2.1", 1), r.open("192.0.2.2", 1)
		first.beginSlice()
		other.beginSlice()
		go second.beginSlice()
		synctest.Wait()
		if second.slice != nil {
			t.Error("two rooms of a maker work at once")
		}
		first.endSlice(0)
		synctest.Wait()
		if second.slice == nil {
			t.Error("the second room still waits")
		}
	})
}
