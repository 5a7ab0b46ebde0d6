package relay

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"time"

	"parley/consensus/frame"
	"parley/server/limit"
	"parley/server/room"
	"parley/server/roomhttp"
)

// entry is a room in the list of the relay. Relay.mu guards its fields, but id and Maker never change.
type entry struct {
	id string
	summary
	runner      *runner // nil while the room sleeps
	connections int
	memory      int  // bytes; while the room sleeps, only those in the Memory store
	entered     bool // somebody has been in it
	tooLarge    bool // it took too much memory, and is not opened again
}

// logName returns how logs name a room. It is too short to enter the room with.
func logName(id string) string { return id[:min(len(id), 6)] }

// Create makes a room; see roomhttp.Rooms.
func (r *Relay) Create(_ context.Context, client, script string) (created roomhttp.Created, err error) {
	defer func() {
		if p := recover(); p != nil {
			r.metrics.failed.Inc()
			r.config.Log.Error("a script has broken the World", "panic", fmt.Sprint(p), "script", script, "stack", string(debug.Stack()))
			err = errors.New("the World cannot be made")
		}
	}()
	for created.ID == "" || r.idOfCode(frame.Code(created.ID)) != "" { // two rooms rarely get the same short code
		created = roomhttp.Created{ID: room.NewID(), Token: room.NewToken()}
	}
	rules, err := r.newRoom(r.roomConfig(), created.ID, script, created.Token, r.now())
	if err != nil {
		return created, &roomhttp.ScriptError{Why: err}
	}
	e := &entry{id: created.ID, summary: summary{About: rules.About(), Maker: limit.VisitorOf(client), Saved: r.now()}}
	r.mu.Lock()
	defer r.mu.Unlock()
	if err := r.reserveSlot(e.Maker); err != nil {
		r.config.Log.Warn("a room was not created", "client", client, "why", err)
		return created, err
	}
	r.add(e)
	r.startRunner(e, rules)
	r.metrics.created.Inc()
	r.config.Log.Info("room created", "room", logName(e.id), "engine", e.Engine)
	return created, nil
}

// reserveSlot returns nil if a visitor may create a room. If the relay has as many rooms as it allows, it removes
// another room. The caller holds r.mu.
func (r *Relay) reserveSlot(maker limit.Visitor) error {
	switch {
	case isClosed(r.stopping):
		return roomhttp.ErrStop
	case r.usage.rooms.Of(maker) >= r.config.Limits.ClientRooms:
		return roomhttp.ErrMany
	case !r.hasMemoryFor(maker):
		return roomhttp.ErrFull
	case len(r.rooms) < r.config.Limits.Rooms:
		return nil
	}
	var victim *entry
	for _, e := range r.rooms {
		if r.mayDisplace(e, maker) && (victim == nil || r.displacesBefore(e, victim)) {
			victim = e
		}
	}
	if victim == nil {
		return roomhttp.ErrFull
	}
	r.remove(victim)
	r.metrics.displaced.Inc()
	return nil
}

// mayDisplace reports whether a room may be removed for a new room of a visitor. A room that has been empty for an hour
// may always be removed. Otherwise its maker must have more rooms than the visitor, and more than a quarter of
// Limits.ClientRooms if somebody is in the room.
func (r *Relay) mayDisplace(e *entry, maker limit.Visitor) bool {
	if e.runner == nil && r.now() > e.Saved+room.Moment(time.Hour) {
		return true
	}
	hasMany := r.usage.rooms.Of(e.Maker) > r.config.Limits.ClientRooms/4
	return r.usage.rooms.More(e.Maker, maker) && (e.connections == 0 || hasMany)
}

// displacesBefore orders the rooms that may be removed. Those of the maker with most rooms go first. Among these, empty
// rooms go first, then those that nobody has entered, and then the oldest.
func (r *Relay) displacesBefore(a, b *entry) bool {
	switch shares := &r.usage.rooms; {
	case shares.Compare(a.Maker, b.Maker) != 0:
		return shares.More(a.Maker, b.Maker)
	case a.connections != b.connections:
		return a.connections < b.connections
	case a.entered != b.entered:
		return b.entered
	}
	return a.Saved < b.Saved
}

// add adds a room to the list. The caller holds r.mu.
func (r *Relay) add(e *entry) {
	r.rooms[e.id] = e
	r.usage.rooms.Add(e.Maker, 1)
}

// remove removes a room from the list and from the store. The caller holds r.mu.
func (r *Relay) remove(e *entry) {
	if r.rooms[e.id] != e {
		return
	}
	delete(r.rooms, e.id)
	r.usage.rooms.Add(e.Maker, -1)
	r.setMemory(e, 0)
	if e.runner != nil {
		notify(e.runner.wake) // the runner may be writing the file, so it removes the file itself
	} else {
		r.goroutines.Go(func() { r.removeFile(e.id) })
	}
}

func (r *Relay) removeFile(id string) {
	if err := r.config.Store.Remove(id); err != nil {
		r.config.Log.Error("a room cannot be removed", "room", logName(id), "error", err)
	}
}

// removeExpired removes the rooms that have been empty for too long.
func (r *Relay) removeExpired() {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, e := range r.rooms {
		if e.runner == nil && r.now() >= e.Expires {
			r.remove(e)
			r.metrics.expired.Inc()
		}
	}
}

// Find says what a room is about; see roomhttp.Rooms.
func (r *Relay) Find(_ context.Context, id string) (room.About, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if e := r.rooms[id]; e != nil {
		return e.About, nil
	}
	return room.About{}, roomhttp.ErrNone
}

// FindByCode finds a room by its short code; see roomhttp.Rooms.
func (r *Relay) FindByCode(_ context.Context, code string) (string, error) {
	if id := r.idOfCode(code); id != "" {
		return id, nil
	}
	return "", roomhttp.ErrNone
}

// idOfCode returns the room that is awake and has this short code, or "". Rooms that sleep are not found, so there are
// few codes to guess.
func (r *Relay) idOfCode(code string) string {
	r.mu.Lock()
	defer r.mu.Unlock()
	for id, e := range r.rooms {
		if e.runner != nil && frame.Code(id) == code {
			return id
		}
	}
	return ""
}
