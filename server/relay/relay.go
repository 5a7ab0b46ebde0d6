package relay

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"parley/server/limit"
	"parley/server/room"
)

// Config configures a Relay.
type Config struct {
	Store  Store
	Limits Limits
	// Origins are other sites whose pages may connect, such as "https://example.org". Pages of this site always may,
	// and so may programs, which send no Origin.
	Origins []string
	// Client returns the address of the visitor who sent a request.
	Client func(*http.Request) string
	// Log gets what happens to rooms, and why connections were closed.
	Log *slog.Logger
}

// Relay runs rooms until it is stopped. It is safe for concurrent use.
type Relay struct {
	config  Config
	started time.Time
	epoch   room.Moment // the latest moment in the store when the relay started
	metrics *meters

	// newRoom and restoreRoom are room.New and room.Restore, except in tests.
	newRoom     func(c room.Config, id, script, key string, now room.Moment) (rules, error)
	restoreRoom func(c room.Config, id string, record []byte, now room.Moment) (rules, error)

	queued     atomic.Int64  // bytes in the queues of all connections
	busyRooms  *limit.Queue  // rooms whose maker has used up their share of the processors wait here
	refusals   chan struct{} // a semaphore for refused sockets that are being told why
	stopping   chan struct{} // closed by Stop, with mu held
	goroutines sync.WaitGroup

	mu          sync.Mutex
	rooms       map[string]*entry // by ID
	conns       map[*conn]struct{}
	usage       usage
	lowOnMemory bool // set by guardMemory
}

// usage is what visitors take of the relay. A room counts for the visitor who has made it.
type usage struct {
	joins, effort, pieces      limit.Table
	connections, rooms, memory limit.Shares
}

// New starts a relay. The error says what is wrong with its store.
func New(c Config) (*Relay, error) {
	r := &Relay{
		config: c, started: time.Now(), rooms: map[string]*entry{}, conns: map[*conn]struct{}{},
		busyRooms: limit.NewQueue(max(1, runtime.GOMAXPROCS(0)/2)),
		refusals:  make(chan struct{}, refusalsMax),
		stopping:  make(chan struct{}),
		newRoom: func(c room.Config, id, script, key string, now room.Moment) (rules, error) {
			return room.New(c, id, script, key, now)
		},
		restoreRoom: func(c room.Config, id string, record []byte, now room.Moment) (rules, error) {
			return room.Restore(c, id, record, now)
		},
	}
	if err := r.listStoredRooms(); err != nil {
		return nil, fmt.Errorf("read the stored rooms: %w", err)
	}
	r.metrics = newMeters(r)
	r.every(time.Minute, r.removeExpired)
	r.every(guardEvery, r.guardMemory)
	r.every(5*time.Second, r.collectGarbage)
	return r, nil
}

// now returns the time of the relay. It passes only while the server runs. So no room expires because the server was
// off, or because the clock of the machine has jumped.
func (r *Relay) now() room.Moment { return r.epoch + room.Moment(time.Since(r.started)) }

// every calls f regularly until the relay stops.
func (r *Relay) every(interval time.Duration, f func()) {
	r.goroutines.Go(func() {
		ticks := time.Tick(interval)
		for {
			select {
			case <-r.stopping:
				return
			case <-ticks:
				f()
			}
		}
	})
}

// Stop stores all rooms and closes their connections with 1012. It returns when all have ended, or when ctx ends.
func (r *Relay) Stop(ctx context.Context) error {
	r.mu.Lock()
	if !isClosed(r.stopping) {
		close(r.stopping)
	}
	r.mu.Unlock()
	done := make(chan struct{})
	go func() {
		r.goroutines.Wait()
		close(done)
	}()
	select {
	case <-done:
		return nil
	case <-ctx.Done():
		return fmt.Errorf("stop the rooms: %w", ctx.Err())
	}
}

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

// notify wakes the goroutine that waits on a channel with a buffer of one.
func notify(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
