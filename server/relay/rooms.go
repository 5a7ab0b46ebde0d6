package relay

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"

	"parley/internal/limit"
	"parley/live/frame"
	"parley/live/room"
	"parley/server/roomhttp"
)

// roomEntry is a room in the list of the relay. Relay.mu guards its fields, but id, Creator and Site never change.
type roomEntry struct {
	id string
	summary
	runner      *runner // nil while the room sleeps
	connCount   int
	memoryBytes int  // while the room sleeps, only the bytes in the Memory store
	recordBytes int  // the size of the stored record
	tooLarge    bool // it took too much memory, and is not opened again
}

// shortID returns the prefix of a room's ID that is written to logs. A reader of the logs cannot join the room with it.
func shortID(id string) string {
	const prefixLength = 6
	return id[:min(len(id), prefixLength)]
}

// Create makes a room; see roomhttp.Rooms.
func (r *Relay) Create(ctx context.Context, clientAddress, site, script string) (created roomhttp.Created, err error) {
	defer func() {
		if p := recover(); p != nil {
			r.metrics.roomsFailed.Inc()
			r.config.Log.Error("a script crashed the World",
				"panic", fmt.Sprint(p), "script", script, "stack", string(debug.Stack()))
			err = errors.New("cannot create the World")
		}
	}()

	if err := r.CheckHealth(); err != nil {
		return created, err
	}

	created = roomhttp.Created{ID: r.newRoomID(), Token: room.NewToken()}
	if err := r.creating.Acquire(ctx, 1); err != nil {
		return created, err
	}
	defer r.creating.Release(1)
	logic, err := r.newRoom(r.roomConfig(), created.ID, script, created.Token, r.now())
	if err != nil {
		return created, &roomhttp.ScriptError{Err: err}
	}

	e := &roomEntry{
		id:      created.ID,
		summary: summary{About: logic.About(), Creator: limit.ClientOf(clientAddress), Site: site, Saved: r.now()},
	}

	// The limits are checked only now, because admitRoom may remove another room. A bad script must not cause that.
	r.mu.Lock()
	defer r.mu.Unlock()
	if err := r.admitRoom(e.Creator); err != nil {
		r.config.Log.Warn("cannot create room", "client", clientAddress, "why", err)
		return created, err
	}

	r.addRoom(e)
	r.startRunner(e, logic)
	r.metrics.roomsCreated.Inc()
	r.config.Log.Info("room created", "room", shortID(e.id), "engine", e.Engine)
	return created, nil
}

// newRoomID returns a random ID whose short code is not in use. It rarely needs a second try.
func (r *Relay) newRoomID() string {
	for {
		if id := room.NewID(); len(r.roomsWithCode(frame.Code(id))) == 0 {
			return id
		}
	}
}

// admitRoom returns nil if a client may create a room. At a limit, it removes a disposable room to make space.
// The caller holds r.mu.
func (r *Relay) admitRoom(creator limit.Client) error {
	atQuota := r.usage.rooms.Of(creator) >= r.config.Limits.RoomsPerClient
	isFull := len(r.rooms) >= r.config.Limits.Rooms
	var oldest *roomEntry
	for _, e := range r.rooms {
		// A room sleeps only after Limits.SleepAfter, so reloading its last tab does not put it at risk.
		makesSpace := e.Disposable && e.runner == nil && (!atQuota || e.Creator == creator)
		if makesSpace && (oldest == nil || e.Saved < oldest.Saved) {
			oldest = e
		}
	}
	switch {
	case isClosed(r.stopping):
		return roomhttp.ErrStopping
	case atQuota && oldest == nil:
		return roomhttp.ErrClientQuota
	case isFull && oldest == nil || !r.hasMemoryFor(creator):
		return roomhttp.ErrFull
	case atQuota || isFull:
		r.expireRoom(oldest)
	}
	return nil
}

// addRoom adds a room to the list. The caller holds r.mu.
func (r *Relay) addRoom(e *roomEntry) {
	r.rooms[e.id] = e
	r.usage.rooms.Add(e.Creator, 1)
}

// removeRoom removes a room from the list. The caller holds r.mu, and removes the file after releasing it.
func (r *Relay) removeRoom(e *roomEntry) {
	delete(r.rooms, e.id)
	r.usage.rooms.Add(e.Creator, -1)
	r.setMemory(e, 0)
}

func (r *Relay) removeFile(id string) {
	if err := r.config.Store.Remove(id); err != nil {
		r.config.Log.Error("cannot remove room", "room", shortID(id), "error", err)
	}
}

// removeExpired removes the rooms that have been empty for too long.
func (r *Relay) removeExpired() {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, e := range r.rooms {
		if e.runner == nil && r.now() >= e.Expires {
			r.expireRoom(e)
		}
	}
}

// expireRoom removes a sleeping room and its file. The caller holds r.mu.
func (r *Relay) expireRoom(e *roomEntry) {
	r.removeRoom(e)
	r.goroutines.Go(func() { r.removeFile(e.id) })
	r.metrics.roomsExpired.Inc()
}

// Find returns the description of a room; see roomhttp.Rooms.
func (r *Relay) Find(_ context.Context, id string) (room.About, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if e := r.rooms[id]; e != nil {
		return e.About, nil
	}
	return room.About{}, roomhttp.ErrNotFound
}

// FindByCode finds a room by its short code; see roomhttp.Rooms.
func (r *Relay) FindByCode(_ context.Context, code string) (id, site string, err error) {
	found := r.roomsWithCode(code)
	if len(found) != 1 { // a changed code can collide with another by chance; never send people to the wrong room
		return "", "", roomhttp.ErrNotFound
	}
	return found[0].id, found[0].Site, nil
}

// roomsWithCode returns the rooms that have a short code, including those that sleep.
func (r *Relay) roomsWithCode(code string) (found []*roomEntry) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, e := range r.rooms {
		if e.Code == code {
			found = append(found, e)
		}
	}
	return found
}
