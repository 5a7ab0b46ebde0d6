package relay

import (
	"errors"
	"io/fs"
	"log/slog"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"parley/server/roomhttp"
)

// scripted is a store whose writes wait for their results.
type scripted struct {
	Memory
	results chan error
}

func (s *scripted) Write(id string, content []byte) error {
	return errors.Join(<-s.results, s.Memory.Write(id, content))
}

func TestHealthFollowsTheStore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := &scripted{results: make(chan error, 1)}
		r := &Relay{config: Config{Store: store, Log: slog.New(slog.DiscardHandler)}}
		for _, step := range []struct{ write, want error }{
			{nil, nil}, {syscall.ENOSPC, roomhttp.ErrDiskFull}, {fs.ErrPermission, roomhttp.ErrStorage}, {nil, nil},
		} {
			store.results <- step.write
			for range 2 { // both share one write
				if err := r.CheckHealth(); !errors.Is(err, step.want) {
					t.Errorf("a write returns %v: got %v, want %v", step.write, err, step.want)
				}
			}
			<-time.After(probeInterval)
		}
		if names, _ := store.Names(); len(names) > 0 {
			t.Errorf("probes left %q behind", names)
		}
		if err := r.CheckHealth(); !errors.Is(err, roomhttp.ErrStorage) {
			t.Errorf("a write hangs: got %v", err)
		}
		if hanging := r.probe; r.CheckHealth() == nil || r.probe != hanging {
			t.Error("writes pile up behind one that hangs")
		}
		close(store.results)
	})
}
