package relay

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"runtime/debug"
	"sync/atomic"
	"time"

	"github.com/coder/websocket"

	"parley/live/room"
	"parley/server/internal/errno"
)

// logic holds the state and the logic of a room. It is a *room.Room, except in tests.
type logic interface {
	Connect(now room.RealTime, p room.Peer, from room.ClientAddress)
	Receive(now room.RealTime, p room.Peer, b []byte)
	Pinged(now room.RealTime, p room.Peer, at room.RealTime)
	Drained(now room.RealTime, p room.Peer)
	Disconnect(now room.RealTime, p room.Peer, ending room.Ending)
	Tick(now room.RealTime)
	EndRun(now room.RealTime)
	NextTickTime() (room.RealTime, bool)
	TakeUnsavedRecord() []byte
	Stop(now room.RealTime) []byte
	TakeOuts() []room.Out
	Stats() room.Stats
	Effort() int
	IsOver(now room.RealTime) bool
	About() room.About
}

// runner runs one room that is awake, in one goroutine.
type runner struct {
	relay  *Relay
	entry  *roomEntry
	events chan connEvent // unbuffered, so each connection offers one message at most, and connections take turns
	wake   chan struct{}  // signals that the room has lost a connection

	workLock chan struct{} // full while a room of the same creator works; see effort.go

	ended   chan struct{} // closed when the room is no longer awake
	closure *room.Closure // how its connections are closed; set before ended is closed

	// For the relay, when memory runs out.
	evicted          chan struct{} // closed when the room has to free its memory
	evictionClosure  *room.Closure // set before evicted is closed
	newAllocBytes    atomic.Int64  // allocated by the program while the room logic ran, since the last memory check
	recentAllocBytes int           // a decaying sum of newAllocBytes; guarded by Relay.mu

	// For the runner's goroutine only.
	logic            logic
	connByPeer       map[room.Peer]*conn
	lastPeer         room.Peer // the number that the newest connection got
	emptySince       time.Time // when the last connection ended
	wasEntered       bool      // a room that nobody has entered is not stored, so it costs no disk
	wasStored        bool
	accessChanges    int    // room.Stats.AccessChanges at the last save
	memoryStoreBytes int    // the size of this room's record, if the store is a *Memory
	chargedEffort    int    // logic.Effort at the last charge
	unchargedEffort  int    // not counted by the room logic, since the last charge
	slice            *slice // nil unless the room holds workLock
}

// connEvent is something that has happened to a connection.
type connEvent struct {
	kind   eventKind
	conn   *conn
	data   []byte      // the message of an eventFrame
	ending room.Ending // of eventEnded
}

type eventKind uint8

const (
	eventOpened  eventKind = iota
	eventFrame             // the client sent a binary message
	eventPing              // the client sent a ping, which was answered
	eventWritten           // a message with reportWritten was written
	eventEnded             // the connection has ended
)

// batchEventsMax is how many events a room handles before it sends frames.
const batchEventsMax = 64

// startRunner wakes a room. If logic is nil, the runner restores the room from the store. The caller holds r.mu.
func (r *Relay) startRunner(e *roomEntry, logic logic) {
	e.runner = &runner{
		relay: r, entry: e, logic: logic, connByPeer: map[room.Peer]*conn{},
		emptySince: time.Now(), memoryStoreBytes: e.memoryBytes, workLock: r.workLockOf(e.Creator),
		events: make(chan connEvent), wake: make(chan struct{}, 1), ended: make(chan struct{}), evicted: make(chan struct{}),
	}
	r.goroutines.Go(e.runner.run)
}

// postEvent waits until the room takes an event, or has ended.
func (r *runner) postEvent(e connEvent) {
	select {
	case r.events <- e:
	case <-r.ended:
	}
}

func (r *runner) log(level slog.Level, message string, args ...any) {
	r.relay.config.Log.Log(context.Background(), level, message, append([]any{"room", shortID(r.entry.id)}, args...)...)
}

// run runs the room until it is over, sleeps, or the relay stops. A panic is a bug, and closes the connections of this
// room only. The next client restores the room from the store.
func (r *runner) run() {
	defer r.finish()
	defer r.endSlice(0) // after a panic
	defer func() {
		if p := recover(); p != nil {
			r.relay.metrics.roomsFailed.Inc()
			r.log(slog.LevelError, "room failed", "panic", fmt.Sprint(p), "stack", string(debug.Stack()))
			r.closure = room.CloseBug
		}
	}()
	if r.logic == nil {
		r.closure = r.restore()
	}
	timer := time.NewTimer(0)
	defer timer.Stop()
	for r.closure == nil {
		r.closure = r.step(r.awaitWork(timer))
		timer.Reset(r.untilNextStep())
	}
}

// awaitWork waits until the room has something to do. It returns the event, or nil if something else ended the wait.
func (r *runner) awaitWork(timer *time.Timer) *connEvent {
	select {
	case e := <-r.events:
		return &e
	case <-timer.C:
	case <-r.wake:
	case <-r.evicted:
	case <-r.relay.stopping:
	}
	return nil
}

// takeEffort returns the effort since the last call. total is the current logic.Effort.
func (r *runner) takeEffort(total int) int {
	effort := max(total-r.chargedEffort, 0) + r.unchargedEffort
	r.chargedEffort, r.unchargedEffort = total, 0
	return effort
}

// restoringBytesPerRecordByte is how much memory a room takes while it is restored, for each byte of its record. It
// holds the record, its decoded form, and the actions that it has not replayed yet.
const restoringBytesPerRecordByte = 4

// restore makes the room logic from the stored room. If that fails, it returns how to close the connections.
func (r *runner) restore() *room.Closure {
	config := r.relay.roomConfig()
	recordMemory := min(restoringBytesPerRecordByte*r.entry.recordBytes, config.Limits.MemoryBytes)
	config.OnRestoreProgress = func(effort, memory int) bool {
		r.endSlice(r.takeEffort(effort))
		r.reportMemory(max(memory, recordMemory))
		return r.beginSlice()
	}
	config.OnReplayFailed = func(err error) {
		r.log(slog.LevelWarn, "cannot replay the room's run: it begins again", "error", err)
	}

	r.unchargedEffort = r.entry.recordBytes / storedBytesPerEffort
	if !config.OnRestoreProgress(0, 0) { // counts the record before it is read
		return r.handleRestoreError(nil)
	}

	stored, record, err := r.relay.readRoom(r.entry.id)
	if err == nil {
		r.logic, err = r.relay.restoreRoom(config, r.entry.id, record, r.relay.now())
	}
	r.endSlice(r.takeEffort(r.chargedEffort))
	if err != nil {
		return r.handleRestoreError(err)
	}

	r.reportMemory(r.logic.Stats().MemoryBytes)
	r.wasEntered, r.wasStored = true, true
	r.chargedEffort = min(r.chargedEffort, r.logic.Effort())
	r.relay.metrics.roomsRestored.Inc()
	r.log(slog.LevelInfo, "room restored", "events", stored.Events)
	return nil
}

// handleRestoreError logs an error that concerns the operator, and returns how to close the connections.
func (r *runner) handleRestoreError(err error) *room.Closure {
	switch {
	case isClosed(r.evicted):
		return r.evictionClosure
	case isClosed(r.relay.stopping):
		return room.CloseRestart
	case errors.Is(err, room.ErrTooLarge):
		r.log(slog.LevelWarn, "room not restored: it needs too much memory")
		return room.CloseTooLarge
	case errors.Is(err, fs.ErrNotExist):
		return room.CloseNoRoom
	case errors.Is(err, errStoreRead):
		r.log(slog.LevelError, "cannot read room", "error", err)
		return room.CloseReadFailed
	}
	r.log(slog.LevelError, "cannot restore room", "error", err)
	return room.CloseOtherVersion
}

// isAbandoned reports whether the room has had connections and has none now.
func (r *runner) isAbandoned() bool { return r.wasEntered && len(r.connByPeer) == 0 }

// untilNextStep returns how long the room can wait for the next event.
func (r *runner) untilNextStep() time.Duration {
	wait := time.Hour
	if at, ok := r.logic.NextTickTime(); ok {
		wait = time.Duration(at - r.relay.now())
	}
	if r.isAbandoned() {
		wait = min(wait, r.relay.config.Limits.SleepAfter-time.Since(r.emptySince))
	}
	return wait
}

// step passes the waiting events to the room logic, stores the room and sends its frames. It returns nil if the room
// stays awake, and otherwise how to close its connections.
func (r *runner) step(firstEvent *connEvent) *room.Closure {
	if r.beginSlice() {
		r.runLogic(firstEvent)
		r.endSlice(r.takeEffort(r.logic.Effort()))
		r.reportMemory(r.logic.Stats().MemoryBytes)
	}
	if isClosed(r.evicted) {
		return r.endEvicted()
	}
	if closure := r.saveAndSend(); closure != nil {
		return closure
	}
	return r.endOrSleepIfDue()
}

// endEvicted stores an evicted room, and returns how to close its connections.
func (r *runner) endEvicted() *room.Closure {
	if !r.wasEntered { // a room that nobody has entered is never stored
		return r.end()
	}
	if r.evictionClosure == room.CloseTooLarge {
		r.logic.EndRun(r.relay.now())
	}
	if closure := r.saveAndSend(); closure != nil {
		return closure
	}
	if r.logic.IsOver(r.relay.now()) {
		return r.end()
	}
	r.saveBeforeSleep()
	return r.evictionClosure
}

// end counts and logs a room that has ended permanently, and returns how to close its connections.
func (r *runner) end() *room.Closure {
	r.relay.metrics.roomsEnded.Inc()
	r.log(slog.LevelInfo, "room ended")
	return room.CloseNoRoom
}

// endOrSleepIfDue decides whether the room ends or goes to sleep, and stores it before it sleeps. Its result is that of step.
func (r *runner) endOrSleepIfDue() *room.Closure {
	switch {
	case r.logic.IsOver(r.relay.now()):
		return r.end()
	case isClosed(r.relay.stopping):
		r.saveBeforeSleep()
		return room.CloseRestart
	case r.isAbandoned() && time.Since(r.emptySince) >= r.relay.config.Limits.SleepAfter:
		if !r.hasSockets() && r.saveBeforeSleep() {
			return room.CloseRestart // a tab that comes at this moment connects again
		}
		r.emptySince = time.Now() // try to sleep again later
	}
	return nil
}

// hasSockets reports whether the relay has sockets for the room. They may be opening or closing.
func (r *runner) hasSockets() bool {
	r.relay.mu.Lock()
	defer r.relay.mu.Unlock()
	return r.entry.connCount != 0
}

// runLogic runs the room logic for one time slice. It handles firstEvent, if any, then pending events, then a due tick.
func (r *runner) runLogic(firstEvent *connEvent) {
	effortLimit := r.logic.Effort() + room.SliceEffort
	deadline := r.relay.now() + room.SliceTime

	if firstEvent != nil {
		r.handleEvent(*firstEvent)
	}
	for range batchEventsMax - 1 {
		if r.logic.Effort() >= effortLimit || r.relay.now() >= deadline {
			break
		}
		if handled := r.handlePendingEvent(); !handled {
			break
		}
	}

	if at, ok := r.logic.NextTickTime(); ok && at <= r.relay.now() {
		r.logic.Tick(r.relay.now())
	}
}

// handlePendingEvent handles the next event, and returns false if there is none.
func (r *runner) handlePendingEvent() bool {
	select {
	case e := <-r.events:
		r.handleEvent(e)
		return true
	default:
		return false
	}
}

// handleEvent passes an event to the room logic.
func (r *runner) handleEvent(e connEvent) {
	now, c := r.relay.now(), e.conn
	r.unchargedEffort += socketEffort
	switch {
	case e.kind == eventOpened:
		r.lastPeer++
		c.peer = r.lastPeer
		r.connByPeer[c.peer] = c
		r.wasEntered = true
		r.logic.Connect(now, c.peer, c.client)
	case r.connByPeer[c.peer] != c: // the room has closed the connection
	case e.kind == eventFrame:
		r.logic.Receive(now, c.peer, e.data)
	case e.kind == eventPing:
		r.logic.Pinged(now, c.peer, now)
	case e.kind == eventWritten:
		r.logic.Drained(now, c.peer)
	default:
		r.disconnect(c, e.ending)
	}
}

// disconnect removes a connection from the runner and from the room logic.
func (r *runner) disconnect(c *conn, ending room.Ending) {
	delete(r.connByPeer, c.peer)
	r.emptySince = time.Now()
	r.logic.Disconnect(r.relay.now(), c.peer, ending)
}

// saveAndSend stores the room if the room logic asks for that, and then sends its frames. It returns nil if the room stays
// awake, and otherwise how to close its connections.
func (r *runner) saveAndSend() *room.Closure {
	if !r.wasEntered {
		return nil
	}
	for { // delivering can disconnect a client, for which the room logic makes more frames
		if err := r.save(r.logic.TakeUnsavedRecord()); err != nil {
			return r.handleSaveError(err)
		}
		outs := r.logic.TakeOuts()
		if len(outs) == 0 {
			return nil
		}
		for _, out := range outs {
			r.deliver(out)
		}
	}
}

// handleSaveError keeps clients from seeing the frames of a state that is not stored, since a restart would undo them.
// If the room has an earlier record, it returns how to close the connections, and the room is later restored from that
// record. A room that was never stored loses its connections, but stays awake; then the result is nil.
func (r *runner) handleSaveError(err error) *room.Closure {
	closure := room.CloseStoreFailed
	if errno.IsDiskFull(err) {
		closure = room.CloseDiskFull
	}
	if r.wasStored {
		return closure
	}
	for _, c := range r.connByPeer {
		c.close(closure)
		r.disconnect(c, room.Dropped)
	}
	r.logic.TakeOuts() // discards the frames
	return nil
}

// deliver queues a frame of the room logic for its connection, and closes the connection if the room logic asks for that.
func (r *runner) deliver(out room.Out) {
	c := r.connByPeer[out.Peer]
	if c == nil { // the connection has ended
		return
	}
	if out.Frame != nil {
		r.unchargedEffort += len(out.Frame) / sentBytesPerEffort
		if c.backlog() == 0 { // otherwise the frame shares a system call
			r.unchargedEffort += socketEffort
		}
		message := outgoingMessage{kind: websocket.MessageBinary, data: out.Frame, reportWritten: out.ReportDrained}
		if enqueued := c.enqueue(message); !enqueued {
			c.abort(room.CloseTooSlow)
			r.disconnect(c, room.Dropped)
			return
		}
	}
	if out.Close != 0 {
		c.close(&room.Closure{Code: out.Close, Reason: out.CloseReason})
		delete(r.connByPeer, c.peer)
		r.emptySince = time.Now()
	}
}

// save stores a record of the room, unless it is nil. It returns when the record is durable.
func (r *runner) save(record []byte) error {
	if record == nil {
		return nil
	}

	defer r.relay.metrics.storeDuration.UpdateDuration(time.Now())
	now, stats := r.relay.now(), r.logic.Stats()
	s := summary{
		About: r.logic.About(), Creator: r.entry.Creator, Site: r.entry.Site, Events: stats.Events, Saved: now, Expires: now + stats.Retention,
		Disposable: stats.Disposable,
	}

	writes, err := 1, r.relay.writeRoom(r.entry.id, s, record)
	if err == nil && stats.AccessChanges != r.accessChanges {
		// If a file is damaged, the store returns the previous version. That must not undo a lock or a removal.
		writes, err = 2, r.relay.writeRoom(r.entry.id, s, record)
	}
	if err != nil {
		r.log(slog.LevelError, "cannot store room", "error", err)
		return err
	}

	r.wasStored, r.accessChanges = true, stats.AccessChanges
	r.relay.spendEffort(r.entry.Creator, writes*(writeEffort+len(record)/storedBytesPerEffort))
	if _, inMemory := r.relay.config.Store.(*Memory); inMemory {
		r.memoryStoreBytes = len(record)
	}

	r.relay.mu.Lock()
	defer r.relay.mu.Unlock()
	e := r.entry
	e.About, e.Events, e.Saved, e.Expires = s.About, s.Events, s.Saved, s.Expires
	e.Disposable = s.Disposable
	e.recordBytes = len(record)
	return nil
}

// saveBeforeSleep stores the room before its memory is freed, and reports whether that succeeded.
func (r *runner) saveBeforeSleep() bool {
	if r.save(r.logic.Stop(r.relay.now())) != nil {
		return false
	}
	r.log(slog.LevelInfo, "room stored")
	return true
}

// finish frees the room and closes its connections. Later connections find the room as it is in the store.
func (r *runner) finish() {
	relay, e := r.relay, r.entry
	relay.mu.Lock()
	e.runner = nil
	e.tooLarge = r.closure == room.CloseTooLarge
	relay.setMemory(e, r.memoryStoreBytes)
	removed := r.closure == room.CloseNoRoom
	if removed {
		relay.removeRoom(e)
	}
	relay.mu.Unlock()
	if removed {
		relay.removeFile(e.id)
	}
	r.logic = nil // its memory is free, however long the connections take to close
	for _, c := range r.connByPeer {
		c.close(r.closure)
	}
	close(r.ended)
}
