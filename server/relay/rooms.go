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

// roomEntry is a room in the list of the relay. Relay.mu guards its fields, but id and Maker never change.
type roomEntry struct {
	id string
	summary
	runner      *runner // nil while the room sleeps
	connCount   int
	memoryBytes int // while the room sleeps, only the bytes in the Memory store
	recordBytes int // the size of the stored record
	wasEntered  bool
	tooLarge    bool // it took too much memory, and is not opened again
}

// shortID returns the prefix of a room's ID that is written to logs. A reader of the logs cannot join the room with it.
func shortID(id string) string {
	const prefixLength = 6
	return id[:min(len(id), prefixLength)]
}

// Create makes a room; see roomhttp.Rooms.
func (r *Relay) Create(ctx context.Context, clientAddress, script string) (created roomhttp.Created, err error) {
	defer func() {
		if p := recover(); p != nil {
			r.metrics.roomsFailed.Inc()
			r.config.Log.Error("a script has broken the World",
				"panic", fmt.Sprint(p), "script", script, "stack", string(debug.Stack()))
			err = errors.New("the World cannot be made")
		}
	}()
	created = roomhttp.Created{ID: r.newRoomID(), Token: room.NewToken()}
	maker := limit.VisitorOf(clientAddress)
	rules, err := r.newRulesInTurn(ctx, maker, created, script)
	if ctx.Err() != nil {
		return created, ctx.Err()
	}
	if err != nil {
		return created, &roomhttp.ScriptError{Err: err}
	}
	e := &roomEntry{
		id:      created.ID,
		summary: summary{About: rules.About(), Maker: maker, Saved: r.now()},
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if err := r.makeSpaceForRoom(e.Maker); err != nil {
		r.config.Log.Warn("a room was not created", "client", clientAddress, "why", err)
		return created, err
	}
	r.addRoom(e)
	r.startRunner(e, rules)
	r.metrics.roomsCreated.Inc()
	r.config.Log.Info("room created", "room", shortID(e.id), "engine", e.Engine)
	return created, nil
}

// newRulesInTurn makes the rules of a new room. It takes turns with the rooms that wake up, and charges the maker. So if
// a script costs more than its checks expect, that cost is not multiplied by the number of requests.
func (r *Relay) newRulesInTurn(ctx context.Context, maker limit.Visitor, c roomhttp.Created, script string) (rules, error) {
	const lastEffort, needsSlot = 0, true
	t := r.beginTurn(maker, lastEffort, needsSlot, ctx.Done())
	defer r.endTurn(t)
	if !t.hasSlot {
		return nil, ctx.Err()
	}
	return r.newRoom(r.roomConfig(), c.ID, script, c.Token, r.now())
}

// newRoomID returns a random ID whose short code is not in use. It rarely needs a second try.
func (r *Relay) newRoomID() string {
	for {
		if id := room.NewID(); r.idOfCode(frame.Code(id)) == "" {
			return id
		}
	}
}

// makeSpaceForRoom returns nil if a visitor may create a room. If the relay has as many rooms as it allows, it removes
// another room. The caller holds r.mu.
func (r *Relay) makeSpaceForRoom(visitor limit.Visitor) error {
	switch {
	case isClosed(r.stopping):
		return roomhttp.ErrStopping
	case r.usage.rooms.AmountOf(visitor) >= r.config.Limits.RoomsPerVisitor:
		return roomhttp.ErrClientQuota
	case !r.hasMemoryFor(visitor):
		return roomhttp.ErrFull
	case len(r.rooms) < r.config.Limits.Rooms:
		return nil
	}
	var victim *roomEntry
	for _, e := range r.rooms {
		if r.mayDisplace(e, visitor) && (victim == nil || r.shouldDisplaceFirst(e, victim)) {
			victim = e
		}
	}
	if victim == nil {
		return roomhttp.ErrFull
	}
	r.removeRoom(victim)
	r.metrics.roomsDisplaced.Inc()
	return nil
}

// mayDisplace reports whether a room may be removed for a new room of a visitor. There are two cases:
//   - The room has slept for an hour, and the visitor is its maker or has few rooms.
//   - Its maker has more rooms than the visitor. If the room has connections, the maker must also have many rooms.
func (r *Relay) mayDisplace(e *roomEntry, visitor limit.Visitor) bool {
	shares := &r.usage.rooms
	hasMany := func(v limit.Visitor) bool { return shares.AmountOf(v) > r.config.Limits.RoomsPerVisitor/4 }
	isStale := e.runner == nil && r.now() > e.Saved+room.RealTime(time.Hour)
	if isStale && (e.Maker == visitor || !hasMany(visitor)) {
		return true
	}
	return shares.HasMore(e.Maker, visitor) && (e.connCount == 0 || hasMany(e.Maker))
}

// shouldDisplaceFirst reports whether a should be removed before b. The rooms of the visitor with the most rooms go first.
// Among these, rooms with fewer connections go first, then those that nobody has entered, and then the oldest.
func (r *Relay) shouldDisplaceFirst(a, b *roomEntry) bool {
	switch shares := &r.usage.rooms; {
	case shares.Compare(a.Maker, b.Maker) != 0:
		return shares.HasMore(a.Maker, b.Maker)
	case a.connCount != b.connCount:
		return a.connCount < b.connCount
	case a.wasEntered != b.wasEntered:
		return b.wasEntered
	}
	return a.Saved < b.Saved
}

// addRoom adds a room to the list. The caller holds r.mu.
func (r *Relay) addRoom(e *roomEntry) {
	r.rooms[e.id] = e
	r.usage.rooms.Add(e.Maker, 1)
}

// removeRoom removes a room from the list and from the store. The caller holds r.mu.
func (r *Relay) removeRoom(e *roomEntry) {
	if r.rooms[e.id] != e {
		return
	}
	delete(r.rooms, e.id)
	r.usage.rooms.Add(e.Maker, -1)
	r.setMemory(e, 0)
	if e.runner != nil {
		e.runner.evict(room.CloseNoRoom) // the runner may be writing the file, so it removes the file itself
	} else {
		r.goroutines.Go(func() { r.removeFile(e.id) })
	}
}

func (r *Relay) removeFile(id string) {
	if err := r.config.Store.Remove(id); err != nil {
		r.config.Log.Error("a room cannot be removed", "room", shortID(id), "error", err)
	}
}

// removeExpired removes the rooms that have been empty for too long.
func (r *Relay) removeExpired() {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, e := range r.rooms {
		if e.runner == nil && r.now() >= e.Expires {
			r.removeRoom(e)
			r.metrics.roomsExpired.Inc()
		}
	}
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
func (r *Relay) FindByCode(_ context.Context, code string) (string, error) {
	if id := r.idOfCode(code); id != "" {
		return id, nil
	}
	return "", roomhttp.ErrNotFound
}

// idOfCode returns the ID of the room that is awake and has this short code, or "". Rooms that sleep are not found,
// so there are few codes to guess.
func (r *Relay) idOfCode(code string) string {
	r.mu.Lock()
	defer r.mu.Unlock()
	found := ""
	for id, e := range r.rooms {
		if e.runner == nil || e.Code != code {
			continue
		}
		if found != "" {
			return "" // a changed code can collide with another by chance; never send people to the wrong room
		}
		found = id
	}
	return found
}
