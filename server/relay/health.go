package relay

import (
	"errors"
	"time"

	"parley/server/internal/errno"
	"parley/server/roomhttp"
)

const (
	probeName     = "probe"     // not a valid room ID
	probeBytes    = 16 << 10    // about the size of a stored room
	probeInterval = time.Second // anyone can ask for a probe, so its result is reused for this long
	probeTimeout  = 10 * time.Second
)

// probe is a test write to the store. The writes of rooms would not do: an idle server makes none, and overwriting a
// file can succeed on a full disk.
type probe struct {
	started time.Time
	done    chan struct{}
	err     error // set before done is closed
}

// CheckHealth returns nil if the store accepts a new file, and otherwise roomhttp.ErrDiskFull or roomhttp.ErrStorage.
// The result may be a second old. A write that takes more than ten seconds counts as a failure.
func (r *Relay) CheckHealth() error {
	r.mu.Lock()
	if r.probe == nil || isClosed(r.probe.done) && time.Since(r.probe.started) >= probeInterval {
		r.probe = &probe{started: time.Now(), done: make(chan struct{})}
		go r.runProbe(r.probe)
	}
	p := r.probe
	r.mu.Unlock()
	select {
	case <-p.done:
		return p.err
	case <-time.After(probeTimeout - time.Since(p.started)):
		return roomhttp.ErrStorage
	}
}

func (r *Relay) runProbe(p *probe) {
	defer close(p.done)
	store := r.config.Store
	if err := errors.Join(store.Write(probeName, make([]byte, probeBytes)), store.Remove(probeName)); err != nil {
		r.config.Log.Error("storage is failing", "error", err) // only the log may show paths
		p.err = roomhttp.ErrStorage
		if errno.IsDiskFull(err) {
			p.err = roomhttp.ErrDiskFull
		}
	}
}
