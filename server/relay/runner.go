package relay

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"runtime/debug"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/coder/websocket"

	"parley/server/cputime"
	"parley/server/limit"
	"parley/server/room"
)

// rules is what a runner needs of a *room.Room. Tests replace it.
type rules interface {
	Connect(now room.Moment, p room.Peer, from room.Visitor)
	Receive(now room.Moment, p room.Peer, b []byte)
	Pinged(now room.Moment, p room.Peer, at room.Moment)
	Drained(now room.Moment, p room.Peer)
	Disconnect(now room.Moment, p room.Peer, orderly bool)
	Tick(now room.Moment)
	EndRun(now room.Moment)
	Next() (room.Moment, bool)
	Unsaved() []byte
	Stop(now room.Moment) []byte
	Outs() []room.Out
	Stats() room.Stats
	Effort() int
	Over(now room.Moment) bool
	About() room.About
}

// runner runs one room that is awake, in one goroutine.
type runner struct {
	relay *Relay
	entry *entry
	mail  chan event    // unbuffered, so each connection offers one message at most, and connections take turns
	wake  chan struct{} // makes the runner check its entry

	ended   chan struct{} // closed when the room is no longer awake
	closure *room.Closure // how its connections are closed; set before ended is closed

	// For the relay, when memory runs out.
	evicted        chan struct{} // closed when the room has to leave the memory
	eviction       *room.Closure // why; set before evicted is closed
	newlyAllocated atomic.Int64  // bytes that the program has allocated while the rules were at work
	allocated      int           // the recent sum of these; guarded by Relay.mu

	// For the runner's goroutine only.
	rules       rules
	peers       map[room.Peer]*conn
	lastPeer    room.Peer
	emptySince  time.Time // when the last connection ended
	entered     bool      // a room that nobody has entered is not stored, so it costs no disk
	stored      bool
	storeMemory int           // bytes that the Memory store holds for this room
	effort      int           // rules.Effort when it was counted last
	written     int           // bytes stored since the effort was counted
	cpuTime     time.Duration // processor time that the rules have used since then
	ownEffort   limit.Bucket  // this room's recent effort; the busy room with the least goes first
	hasTurn     bool          // it has entered Relay.busyRooms
}

// event is something that has happened to a connection.
type event struct {
	kind eventKind
	conn *conn
	data []byte // the message of an eventFrame
}

type eventKind uint8

const (
	eventOpened  eventKind = iota
	eventFrame             // it sent a binary message
	eventPing              // it sent a ping, which was answered
	eventWritten           // a message with reportWritten was written
	eventBroken
	eventClosed // by the client, in good order
)

// writeCost is how many bytes each write to the store counts for, beside its own. Even a small write waits for the
// disk, and delays the writes of other rooms.
const writeCost = 32 << 10

// batchMax is how many events a room takes before it sends frames.
const batchMax = 64

// startRunner wakes a room. If rules is nil, the runner restores the room from the store. The caller holds r.mu.
func (r *Relay) startRunner(e *entry, rules rules) {
	e.runner = &runner{
		relay: r, entry: e, rules: rules, peers: map[room.Peer]*conn{}, emptySince: time.Now(), storeMemory: e.memory,
		mail: make(chan event), wake: make(chan struct{}, 1), ended: make(chan struct{}), evicted: make(chan struct{}),
	}
	r.goroutines.Go(e.runner.run)
}

// post waits until the room takes an event, or has ended.
func (r *runner) post(e event) {
	select {
	case r.mail <- e:
	case <-r.ended:
	}
}

func (r *runner) log(level slog.Level, message string, args ...any) {
	r.relay.config.Log.Log(context.Background(), level, message, append([]any{"room", logName(r.entry.id)}, args...)...)
}

// run runs the room until it is over, sleeps, or the relay stops. A panic is a bug, and closes the connections of this
// room only. The next visitor restores the room from the store.
func (r *runner) run() {
	defer r.finish()
	defer r.endTurn()
	defer func() {
		if p := recover(); p != nil {
			r.relay.metrics.failed.Inc()
			r.log(slog.LevelError, "a room has failed", "panic", fmt.Sprint(p), "stack", string(debug.Stack()))
			r.closure = room.CloseBug
		}
	}()
	if r.rules == nil {
		r.closure = r.restore()
	}
	timer := time.NewTimer(0)
	defer timer.Stop()
	for r.closure == nil {
		r.endTurn()
		var first *event
		select {
		case e := <-r.mail:
			first = &e
		case <-timer.C:
		case <-r.wake:
		case <-r.evicted:
		case <-r.relay.stopping:
		}
		r.awaitTurn(r.rules.Effort())
		r.closure = r.step(first)
		timer.Reset(r.untilNextStep())
	}
}

// awaitTurn counts what the room has done, given its effort so far. If its maker has used up their share, it waits until few
// other such rooms are at work. The room that has done least goes first, so a class hardly waits for a heavy room with the
// same maker.
func (r *runner) awaitTurn(effort int) {
	spent := max(effort-r.effort, int(r.cpuTime/timePerEffort)) + r.written/room.BytesPerEffort
	r.effort, r.written, r.cpuTime = effort, 0, 0
	r.ownEffort.Spend(int64(r.relay.now()), effortRate, spent)
	r.hasTurn = r.relay.spendEffort(r.entry.Maker, spent) && r.relay.busyRooms.Enter(func() int64 { return int64(r.ownEffort) }, r.evicted)
}

// endTurn lets the next busy room work.
func (r *runner) endTurn() {
	if r.hasTurn {
		r.hasTurn = false
		r.relay.busyRooms.Leave()
	}
}

// reportMemory tells the relay how many bytes the rules take. That may evict this room, or others.
func (r *runner) reportMemory(bytes int) {
	relay, e := r.relay, r.entry
	relay.mu.Lock()
	defer relay.mu.Unlock()
	if relay.rooms[e.id] == e && !isClosed(r.evicted) {
		relay.setMemory(e, bytes+r.storeMemory)
		relay.limitMemory(e.Maker)
	}
}

// measure begins to measure what the rules really cost: processor time, and the bytes that the program allocates
// meanwhile. The function that it returns ends the measurement.
func (r *runner) measure() (stop func()) {
	allocated, watch := totalAllocated(), cputime.Start()
	return func() {
		r.cpuTime += watch.Stop()
		r.newlyAllocated.Add(int64(totalAllocated() - allocated))
	}
}

// restore makes the rules from the stored room. If that fails, it returns how to close the connections.
func (r *runner) restore() *room.Closure {
	r.awaitTurn(0)
	s, record, err := r.relay.readRoom(r.entry.id)
	if err == nil {
		c, stopMeasuring := r.relay.roomConfig(), r.measure()
		c.Restoring = func(effort, memory int) bool {
			stopMeasuring()
			r.reportMemory(memory)
			r.endTurn()
			r.awaitTurn(effort)
			stopMeasuring = r.measure()
			return !isClosed(r.evicted)
		}
		r.written = len(record)
		r.rules, err = r.relay.restoreRoom(c, r.entry.id, record, r.relay.now())
		stopMeasuring()
	}
	switch {
	case err != nil && isClosed(r.evicted):
		return r.eviction
	case errors.Is(err, room.ErrLarge):
		r.log(slog.LevelWarn, "a room is not restored, since it takes too much memory")
		return room.CloseTooLarge
	case errors.Is(err, fs.ErrNotExist):
		return room.CloseNoRoom
	case errors.Is(err, errStoreRead):
		r.log(slog.LevelError, "a room cannot be read", "error", err)
		return room.CloseReadFailed
	case err != nil:
		r.log(slog.LevelError, "a room cannot be restored", "error", err)
		return room.CloseOtherVersion
	}
	r.entered, r.stored, r.effort = true, true, min(r.effort, r.rules.Effort())
	r.relay.metrics.restored.Inc()
	r.log(slog.LevelInfo, "room restored", "events", s.Events)
	return nil
}

// untilNextStep returns how long the room can wait for the next event.
func (r *runner) untilNextStep() time.Duration {
	wait := time.Hour
	if at, ok := r.rules.Next(); ok {
		wait = time.Duration(at - r.relay.now())
	}
	if r.entered && len(r.peers) == 0 {
		wait = min(wait, r.relay.config.Limits.Sleep-time.Since(r.emptySince))
	}
	return wait
}

// step passes the waiting events to the rules, and carries out what follows. It returns nil if the room stays awake,
// and otherwise how to close its connections.
func (r *runner) step(first *event) *room.Closure {
	r.runRules(first)
	r.reportMemory(r.rules.Stats().Memory)
	r.relay.mu.Lock()
	removed, empty, eviction := r.relay.rooms[r.entry.id] != r.entry, r.entry.connections == 0, r.eviction
	r.relay.mu.Unlock()
	if eviction == room.CloseTooLarge {
		r.rules.EndRun(r.relay.now())
	}
	if failed := r.flush(); failed != nil {
		return failed
	}
	switch {
	case removed || r.rules.Over(r.relay.now()) || eviction != nil && !r.entered:
		r.relay.metrics.ended.Inc()
		r.log(slog.LevelInfo, "room ended")
		return room.CloseNoRoom
	case eviction != nil:
		r.saveBeforeSleep()
		return eviction
	case isClosed(r.relay.stopping):
		r.saveBeforeSleep()
		return room.CloseRestart
	case r.entered && len(r.peers) == 0 && time.Since(r.emptySince) >= r.relay.config.Limits.Sleep:
		if empty && r.saveBeforeSleep() {
			return room.CloseRestart // a tab that comes at this moment connects again
		}
		r.emptySince = time.Now() // it is tried again later
	}
	return nil
}

// runRules lets the rules work for one slice: on the first event, which may be nil, on those that wait, and on what is due.
func (r *runner) runRules(first *event) {
	stopMeasuring := r.measure()
	defer stopMeasuring()
	effortEnd, deadline := r.rules.Effort()+room.SliceEffort, r.relay.now()+room.SliceTime
	if first != nil {
		r.handle(*first)
	}
	for range batchMax - 1 {
		if r.rules.Effort() >= effortEnd || r.relay.now() >= deadline || !r.handleWaiting() {
			break
		}
	}
	if at, ok := r.rules.Next(); ok && at <= r.relay.now() {
		r.rules.Tick(r.relay.now())
	}
}

// handleWaiting handles the next event, and returns false if none waits.
func (r *runner) handleWaiting() bool {
	select {
	case e := <-r.mail:
		r.handle(e)
		return true
	default:
		return false
	}
}

// handle passes an event to the rules.
func (r *runner) handle(e event) {
	now, c := r.relay.now(), e.conn
	switch {
	case e.kind == eventOpened:
		r.lastPeer++
		c.peer, r.peers[r.lastPeer], r.entered = r.lastPeer, c, true
		r.rules.Connect(now, c.peer, c.visitor)
	case r.peers[c.peer] != c: // the room has closed the connection
	case e.kind == eventFrame:
		r.rules.Receive(now, c.peer, e.data)
	case e.kind == eventPing:
		r.rules.Pinged(now, c.peer, now)
	case e.kind == eventWritten:
		r.rules.Drained(now, c.peer)
	default:
		r.disconnect(c, e.kind == eventClosed)
	}
}

// disconnect forgets a connection, and tells the rules.
func (r *runner) disconnect(c *conn, orderly bool) {
	delete(r.peers, c.peer)
	r.emptySince = time.Now()
	r.rules.Disconnect(r.relay.now(), c.peer, orderly)
}

// flush stores the room if the rules ask for that, and then sends its frames. If the room cannot be stored, nobody may
// see these frames, since a restart would undo them. Then flush returns how to close the connections, and the room is
// restored from its last record.
func (r *runner) flush() *room.Closure {
	for r.entered {
		if err := r.save(r.rules.Unsaved()); err != nil {
			failed := room.CloseStoreFailed
			if errors.Is(err, syscall.ENOSPC) {
				failed = room.CloseDiskFull
			}
			if r.stored {
				return failed
			}
			for _, c := range r.peers { // a room that was never stored stays in memory
				c.close(failed)
				r.disconnect(c, false)
			}
			r.rules.Outs()
			break
		}
		outs := r.rules.Outs()
		if len(outs) == 0 {
			break
		}
		for _, out := range outs {
			r.send(out)
		}
		r.relay.limitQueues()
	}
	return nil
}

// send carries out what the rules want for a connection.
func (r *runner) send(out room.Out) {
	switch c := r.peers[out.Peer]; {
	case c == nil:
	case out.Frame != nil && !c.send(outgoing{websocket.MessageBinary, out.Frame, out.ReportDrained}):
		c.abort(room.CloseTooSlow)
		r.disconnect(c, false)
	case out.Close != 0:
		c.close(&room.Closure{Code: out.Close, Reason: out.Why})
		delete(r.peers, c.peer)
		r.emptySince = time.Now()
	}
}

// save stores a record of the room, unless it is nil. It returns when the record is durable.
func (r *runner) save(record []byte) error {
	if record == nil {
		return nil
	}
	defer r.relay.metrics.storeTime.UpdateDuration(time.Now())
	now, stats := r.relay.now(), r.rules.Stats()
	s := summary{About: r.rules.About(), Maker: r.entry.Maker, Events: stats.Events, Saved: now, Expires: now + stats.Keep}
	if err := r.relay.writeRoom(r.entry.id, s, record); err != nil {
		r.log(slog.LevelError, "a room cannot be stored", "error", err)
		return err
	}
	r.stored, r.written = true, r.written+len(record)+writeCost
	if _, inMemory := r.relay.config.Store.(*Memory); inMemory {
		r.storeMemory = len(record)
	}
	r.relay.mu.Lock()
	defer r.relay.mu.Unlock()
	e := r.entry
	e.About, e.Events, e.Saved, e.Expires = s.About, s.Events, s.Saved, s.Expires
	return nil
}

// saveBeforeSleep stores the room before it leaves the memory, and reports whether that has worked.
func (r *runner) saveBeforeSleep() bool {
	if r.save(r.rules.Stop(r.relay.now())) != nil {
		return false
	}
	r.log(slog.LevelInfo, "room stored")
	return true
}

// finish frees the room and closes its connections. Later connections find the room as it is in the store.
func (r *runner) finish() {
	relay, e := r.relay, r.entry
	relay.mu.Lock()
	if r.closure == room.CloseNoRoom {
		relay.remove(e)
	}
	removed := relay.rooms[e.id] != e
	e.runner, e.tooLarge = nil, r.closure == room.CloseTooLarge
	if !removed {
		relay.setMemory(e, r.storeMemory)
		relay.limitMemory(e.Maker)
	}
	relay.mu.Unlock()
	if removed {
		relay.removeFile(e.id)
	}
	r.rules = nil // its memory is free, however long the connections take to close
	for _, c := range r.peers {
		c.close(r.closure)
	}
	close(r.ended)
}
